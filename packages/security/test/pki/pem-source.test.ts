import { chmod, mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { parseClusterName } from '@nodosum/kernel'
import { beforeAll, describe, expect, it } from 'vitest'
import { requireAbilities } from '../../../../tools/test-support/src/system-programs.ts'
import {
  type IdentitySource,
  loadIdentity,
  pemFileBytesMax,
  readPemSource,
} from '../../src/pki/load-identity.ts'
import { type Issued, issue, nowMs, shopUri } from '../certificates.ts'
import { errorOf } from '../errors.ts'
import { temporaryDirectory } from '../temporary-directory.ts'

const context = { cluster: parseClusterName('shop'), wallMs: nowMs }
const invalid = 'ERR_NODOSUM_CONFIG_INVALID'

let ca: Issued
let good: Issued

beforeAll(async () => {
  ca = await issue({ ca: true })
  good = await issue({ issuer: ca })
})

async function files() {
  const directory = await temporaryDirectory()
  const certificateFile = join(directory, 'tls.crt')
  const keyFile = join(directory, 'tls.key')
  const caFile = join(directory, 'ca.crt')
  await writeFile(certificateFile, good.pem)
  await writeFile(keyFile, good.keyPem, { mode: 0o600 })
  await writeFile(caFile, ca.pem)
  return { certificateFile, keyFile, caFile, match: 'node' } as const satisfies IdentitySource
}

/** Runs as an unprivileged user, because root can read every file. */
async function asOrdinaryUser<T>(run: () => Promise<T>): Promise<T> {
  if (process.geteuid?.() !== 0) return run()
  process.seteuid?.(65_534)
  try {
    return await run()
  } finally {
    process.seteuid?.(0)
  }
}

describe('an identity from files', () => {
  it('loads, even if PEM text replaces one of the files', async () => {
    const source = await files()
    expect(await loadIdentity(source, context)).toMatchObject({ nodeId: 'shop-1', uri: shopUri })
    const mixed = { ...source, caFile: undefined, ca: ca.pem }
    expect(await loadIdentity(mixed, context)).toMatchObject({ nodeId: 'shop-1' })
  })

  it('is not cached, so the next load picks up a renewed certificate', async () => {
    const source = await files()
    await loadIdentity(source, context)
    const next = await issue({ issuer: ca, notAfterMs: nowMs + 5_000 })
    await writeFile(source.certificateFile, next.pem)
    await writeFile(source.keyFile, next.keyPem)
    expect((await loadIdentity(source, context)).notAfterMs).toBe(nowMs + 5_000)
  })

  it('is the same in any encoding and line format that an editor or shell produces', async () => {
    const source = await files()
    const names = [source.certificateFile, source.keyFile, source.caFile]
    const texts = await Promise.all(names.map((name) => readFile(name, 'utf8')))
    const windows = (text: string): string => `\uFEFF${text.replaceAll('\n', '\r\n')}`
    for (const saved of [
      (text: string) => Buffer.from(windows(text)),
      (text: string) => Buffer.from(windows(text), 'utf16le'),
      (text: string) => Buffer.from(windows(text), 'utf16le').swap16(),
      (text: string) => Buffer.from(text.replaceAll('\n', '\r')),
      (text: string) => Buffer.from(`subject=CN = Zürich\n${text}`, 'latin1'),
      // As in an environment variable, in YAML, and pasted into one line.
      (text: string) => Buffer.from(text.replaceAll('\n', '\\n')),
      (text: string) => Buffer.from(text.replaceAll('\n', '\n    ')),
      (text: string) => Buffer.from(text.replaceAll('\n', ' ')),
    ]) {
      await Promise.all(names.map((name, at) => writeFile(name, saved(texts[at] as string))))
      expect(await loadIdentity(source, context)).toMatchObject({ nodeId: 'shop-1' })
    }
  })

  it('is rejected as UTF-16 without a byte order mark, or as a mix of encodings', async () => {
    const source = await files()
    const ca = await readFile(source.caFile, 'utf8')
    const [plain, marked] = [Buffer.from(ca), Buffer.from(`\uFEFF${ca}`, 'utf16le')]
    for (const [parts, cause] of [
      [[marked.subarray(2)], 'save UTF-16 as UTF-8'],
      [[plain, marked.subarray(2)], 'a mix of UTF-16 and UTF-8'],
      [[marked, plain], 'a mix of UTF-16 and UTF-8'],
    ] as const) {
      await writeFile(source.caFile, Buffer.concat(parts))
      expect((await errorOf(() => loadIdentity(source, context))).message).toContain(cause)
    }
  })

  it('is rejected with a description of the unexpected file content', async () => {
    const source = await files()
    const swapped = { ...source, keyFile: source.certificateFile }
    const error = await errorOf(() => loadIdentity(swapped, context))
    expect(error.message).toContain('is not a private key in PEM form')
    expect(error.message).toContain('found "CERTIFICATE"')
    await writeFile(source.certificateFile, good.der)
    const binary = await errorOf(() => loadIdentity(source, context))
    expect(binary.message).toContain('it is binary: convert DER or PKCS #12 to PEM')
    await writeFile(source.certificateFile, '\n')
    const empty = await errorOf(() => loadIdentity(source, context))
    expect(empty.message).toContain('it is empty')
  })

  it('is rejected, naming both files, if key and certificate do not match', async () => {
    const source = await files()
    await writeFile(source.keyFile, (await issue({ issuer: ca })).keyPem)
    const error = await errorOf(() => loadIdentity(source, context))
    expect(error.code).toBe(invalid)
    expect(error.message).toContain(source.keyFile)
    expect(error.message).toContain(source.certificateFile)
  })
})

describe('a file', () => {
  it('that is missing is reported with its name and a remedy', async () => {
    const source = await files()
    await rm(source.caFile)
    const error = await errorOf(() => loadIdentity(source, context))
    expect(error.code).toBe(invalid)
    expect(error.message).toContain(
      `identity.caFile (${source.caFile}) cannot be read: the file does not exist`,
    )
    expect(error.details).toEqual({ file: source.caFile, reason: 'ENOENT' })
  })

  it('that is a directory is rejected', async () => {
    const source = await files()
    await rm(source.keyFile)
    await mkdir(source.keyFile)
    const error = await errorOf(() => loadIdentity(source, context))
    expect(error.message).toContain(`${source.keyFile}) cannot be read: it is a directory`)
  })

  it('without read permission is rejected with a remedy', async () => {
    requireAbilities('permissions and links of files')
    const source = await files()
    await chmod(source.keyFile, 0)
    const read = () => readPemSource('key', source.keyFile, undefined)
    const error = await asOrdinaryUser(() => errorOf(read))
    expect(error.code).toBe(invalid)
    expect(error.message).toContain(`${source.keyFile}) cannot be read: permission denied`)
  })

  it('whose parent is not a directory is rejected with the system error', async () => {
    const source = await files()
    const error = await errorOf(() => readPemSource('ca', `${source.caFile}/ca.crt`, undefined))
    expect(error.message).toContain('ENOTDIR')
  })

  it('of up to 1 MiB is read completely, and one byte more is rejected', async () => {
    const file = join(await temporaryDirectory(), 'ca.crt')
    await writeFile(file, '#'.repeat(pemFileBytesMax))
    expect((await readPemSource('ca', file, undefined)).text.length).toBe(pemFileBytesMax)
    await writeFile(file, '#'.repeat(pemFileBytesMax + 1))
    const error = await errorOf(() => readPemSource('ca', file, undefined))
    expect([error.code, error.message]).toEqual([invalid, expect.stringContaining('1 MiB')])
  })
})

describe('a source', () => {
  it('is rejected if both or neither of file and text are given', async () => {
    const both = await errorOf(() => readPemSource('key', '/tls.key', 'text'))
    expect([both.code, both.message]).toEqual([
      invalid,
      'Set either identity.keyFile or identity.key (PEM text): both are set.',
    ])
    const neither = await errorOf(() => readPemSource('ca', undefined, undefined))
    expect(neither.message).toContain('neither is set')
  })

  it('is rejected if its text is longer than 1 MiB', async () => {
    const long = await errorOf(() => readPemSource('ca', undefined, 'x'.repeat(1_048_577)))
    expect([long.code, long.message]).toEqual([invalid, 'identity.ca is longer than 1 MiB.'])
  })
})

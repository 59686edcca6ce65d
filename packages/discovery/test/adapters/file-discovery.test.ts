// @module-tag ci
import { execFileSync } from 'node:child_process'
import { rename, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import {
  requireAbilities,
  requirePrograms,
} from '../../../../tools/test-support/src/system-programs.ts'
import { fileDiscovery } from '../../src/adapters/file-discovery.ts'
import type { Found } from '../../src/discovery.ts'
import type { DiscoveryOptions } from '../../src/options.ts'
import { errorOf } from '../errors.ts'
import { temporaryDirectory } from '../temporary-directory.ts'

const noSignal = new AbortController().signal
const defaultPort = 6_969

async function written(text: string | Uint8Array): Promise<string> {
  const file = join(await temporaryDirectory(), 'seeds')
  await writeFile(file, text)
  return file
}

function look(file: string, options?: Partial<DiscoveryOptions>): Promise<Found> {
  const lookup = async (): Promise<string[]> => ['10.0.0.7']
  return fileDiscovery({ file, defaultPort, lookup, options }).find(noSignal)
}

describe('fileDiscovery', () => {
  const addresses = [
    { host: '10.0.0.1', port: 6_969 },
    { host: '10.0.0.7', port: 7_000 },
    { host: 'fd00::1', port: 1 },
  ]

  it.each([
    ['one entry per line', '# seeds\n10.0.0.1\r\n\n  shop:7000 # the shop\n[fd00::1]:1\n'],
    ['one entry per line, IPv6 first', '[fd00::1]:1\n10.0.0.1\nshop:7000'],
    ['JSON texts', '["10.0.0.1", "shop:7000", "[fd00::1]:1"]'],
    [
      'JSON objects',
      ' [\n{"host":"10.0.0.1","port":6969}, "shop:7000", {"host":"fd00::1","port":1}]',
    ],
  ])('reads %s', async (_, text) => {
    const found = await look(await written(text))
    const byHost = (a: { host: string }, b: { host: string }): number => (a.host < b.host ? -1 : 1)
    expect([...found.addresses].sort(byHost)).toEqual(addresses)
    expect(found.reason).toBeNull()
    expect(found.detail).toContain('3 addresses from 3 of 3 entries of /')
  })

  it.each([
    '10.0.0.1\r\n# Zürich\r\nshop:7000\r\n[fd00::1]:1\r\n',
    ' ["10.0.0.1", "shop:7000", "[fd00::1]:1"]',
  ])('reads any encoding and line ending: %j', async (text) => {
    const marked = Buffer.from(`\uFEFF${text}`, 'utf16le')
    const saved = [`\uFEFF${text}`, text.replaceAll('\r\n', '\r'), marked, marked.swap16()]
    for (const bytes of [...saved, Buffer.from(text, 'latin1')]) {
      const found = await look(await written(bytes))
      expect(found.addresses).toEqual(expect.arrayContaining(addresses))
      expect(found.mistakes).toBeUndefined()
    }
  })

  it('accepts a port as a string and falls back to the default port', async () => {
    const entries = [
      { host: '10.0.0.1', port: '7001' },
      { host: '10.0.0.2' },
      { host: '[fd00::1]' },
    ]
    const found = await look(await written(JSON.stringify(entries)))
    expect(found.addresses).toEqual([
      { host: '10.0.0.1', port: 7_001 },
      { host: '10.0.0.2', port: defaultPort },
      { host: 'fd00::1', port: defaultPort },
    ])
  })

  it('reports the encoding when it makes a line invalid', async () => {
    const found = await look(await written(Buffer.from('10.0.0.1\nZürich:1\n', 'latin1')))
    expect(found.detail).toContain('characters that are not UTF-8: save it as UTF-8 text; line 2')
    const unseen = await look(await written('10.0.0.1\u200b'))
    expect(unseen.detail).toContain('"10.0.0.1\\u200b" has')
  })

  it('re-reads the file on every lookup, however it was replaced', async () => {
    const file = await written('10.0.0.1')
    const discovery = fileDiscovery({ file, defaultPort })
    const hosts = async (): Promise<string[]> =>
      (await discovery.find(noSignal)).addresses.map(({ host }) => host)
    expect(await hosts()).toEqual(['10.0.0.1'])
    await writeFile(file, '10.0.0.2')
    expect(await hosts()).toEqual(['10.0.0.2'])
    await writeFile(`${file}.next`, '10.0.0.3')
    await rename(`${file}.next`, file)
    expect(await hosts()).toEqual(['10.0.0.3'])
    requireAbilities('permissions and links of files')
    await writeFile(`${file}.real`, '10.0.0.4')
    await symlink(`${file}.real`, `${file}.link`)
    await rename(`${file}.link`, file)
    expect(await hosts()).toEqual(['10.0.0.4'])
  })

  it('skips and reports an invalid line', async () => {
    const found = await look(await written('10.0.0.1\nhttps://x\n0.0.0.0\n'))
    expect(found.addresses).toEqual([{ host: '10.0.0.1', port: 6_969 }])
    expect(found.detail).toContain('line 2: "https://x" is a URL')
    expect(found.detail).toContain('line 3: "0.0.0.0" is a wildcard')
    expect(found.mistakes).toEqual([
      expect.stringMatching(/^line 2: /),
      expect.stringMatching(/^line 3: /),
    ])
  })

  it.each([
    ['is empty', '', 'empty', 'no address from 0 of 0 entries'],
    ['has only comments', '# nobody yet\n', 'empty', ''],
    ['has only invalid lines', 'a b\n', 'malformed', 'line 1'],
    ['is broken JSON', '["10.0.0.1", ', 'malformed', 'invalid JSON'],
    ['is JSON of another form', '{"seeds": []}', 'malformed', 'expected a JSON array'],
    ['is an empty array', '[]', 'empty', ''],
    ['is too large', 'x'.repeat(65), 'tooLarge', 'larger than 64 bytes'],
  ])('reports a file that %s', async (_, text, reason, words) => {
    const found = await look(await written(text), { fileBytesMax: 64 })
    expect([found.addresses, found.reason]).toEqual([[], reason])
    expect(found.detail).toContain(words)
  })

  it('reports a path that is not a regular file, without blocking', async () => {
    const directory = await temporaryDirectory()
    const missing = await look(join(directory, 'missing'))
    expect([missing.reason, missing.detail]).toEqual([
      'notFound',
      expect.stringContaining('the file does not exist'),
    ])
    expect((await look(directory)).reason).toBe('malformed')
    requirePrograms('mkfifo')
    execFileSync('mkfifo', [join(directory, 'pipe')])
    expect((await look(join(directory, 'pipe'))).reason).toBe('malformed')
    const endless = await look('/dev/zero')
    expect(endless.reason).toBe('malformed')
  })

  it('uses only the first addressesMax lines', async () => {
    const lines = Array.from({ length: 50_000 }, (_, at) => `10.0.${at >> 8}.${at & 255}`)
    const found = await look(await written(lines.join('\n')), { addressesMax: 10 })
    expect(found.addresses.length).toBe(10)
    expect(found.detail).toContain('skipped 49990 more entries (layers.discovery.addressesMax)')
  })

  it('requires a path', async () => {
    const error = await errorOf(() => fileDiscovery({ file: '', defaultPort }))
    expect(error.code).toBe('ERR_NODOSUM_CONFIG_INVALID')
  })
})

// @module-tag ci
import {
  copyFileSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { message } from '../src/conformance/messages.ts'
import { openSqliteStore } from '../src/index.ts'
import { scratch } from './scratch.ts'

const pageBytes = 4_096
const frameBytes = pageBytes + 24
const ids = Array.from({ length: 1_000 }, (_, index) => `id ${index}`)

/**
 * Fixture files with 1,000 messages and 100 idempotency keys: closed cleanly, or killed with most rows still
 * in the log. In the file `early`, the key table was added after the messages.
 */
const directory = mkdtempSync(join(tmpdir(), 'nodosum-damaged-'))
afterAll(() => rmSync(directory, { recursive: true }))
beforeAll(async () => {
  const path = join(directory, 'early.db')
  await (await openSqliteStore(path, {}, 1)).close()
  const database = new DatabaseSync(path)
  database.exec('DROP TABLE keys')
  database.close()
  const store = await openSqliteStore(path, {}, 1)
  // Reuses the pages that held the keys.
  await store.append({ ...message('large'), payload: new Uint8Array(10 * pageBytes) })
  await store.close()
  await fill(path)
  await fill(join(directory, 'closed.db'))
})

async function fill(path: string): Promise<void> {
  const store = await openSqliteStore(path, {}, 1)
  for (let at = 0; at < ids.length; at += 10) {
    await store.recordKey(keyOf(at), { nowMs: 1, sinceMs: 0 })
    // One transaction.
    const some = ids.slice(at, at + 10)
    await Promise.all(
      some.map((id) => store.append({ ...message(id), payload: new Uint8Array(200) })),
    )
  }
  for (const part of ['', '-wal']) copyFileSync(path + part, join(directory, `killed.db${part}`))
  await store.close()
}

const keyOf = (at: number) => ({ application: 'shop', key: `key ${at}`, fingerprint: `${at}` })

/** Copies a fixture file so that a test can damage it. */
function filled(end: 'closed' | 'killed' | 'early'): string {
  const path = join(scratch(), 'messages.db')
  for (const part of end === 'killed' ? ['', '-wal'] : ['']) {
    copyFileSync(join(directory, `${end}.db${part}`), path + part)
  }
  return path
}

function change(path: string, edit: (bytes: Buffer) => Buffer | undefined): void {
  const bytes = readFileSync(path)
  writeFileSync(path, edit(bytes) ?? bytes)
}

/** Opens the file and compares its contents with the fixture. */
async function opened(path: string) {
  const store = await openSqliteStore(path, {}, 5)
  const wanted = { nowMs: 10_000, untilMs: 20_000, limit: 5_000, bytesMax: 1e9 }
  const found = new Set((await store.claimForHandoff(wanted)).map(({ id }) => id))
  await store.append(message('new'))
  let keys = 0
  for (let at = 0; at < ids.length; at += 10) {
    if ((await store.fingerprintOf('shop', `key ${at}`, 0)) === `${at}`) keys += 1
  }
  await store.close()
  const { code, message: text = '', details } = store.problem ?? {}
  return { missing: ids.filter((id) => !found.has(id)).length, keys, code, text, details }
}

describe('a damaged file', () => {
  it('loses only the messages in the damaged page', async () => {
    const path = filled('closed')
    // Only a row of the table has the application right after the id; no index does.
    const page = Math.floor(readFileSync(path).indexOf('id 250shop') / pageBytes)
    change(path, (bytes) => bytes.fill(7, page * pageBytes, (page + 1) * pageBytes))
    const damaged = readFileSync(path)
    const { missing, code, text, details } = await opened(path)
    expect(code).toBe('ERR_NODOSUM_STORE_CORRUPT')
    expect(missing).toBeGreaterThan(0)
    expect(missing).toBeLessThan(30)
    const aside = `${path}.damaged-5`
    expect(details).toMatchObject({ aside, saved: 1_000 - missing })
    expect(text).toContain(`recovered ${1_000 - missing} jobs`)
    expect(readFileSync(aside)).toEqual(damaged)
    expect(statSync(aside).mode & 0o777).toBe(0o600)
    expect(readdirSync(join(path, '..')).sort()).toEqual([
      'messages.db',
      'messages.db-reserve',
      'messages.db.damaged-5',
    ])
    expect(await opened(path)).toMatchObject({ missing, code: undefined })
  })

  it.each([
    ['header', 0, 100],
    ['first page', 0, pageBytes],
    ['end', -pageBytes, undefined],
  ])('is recovered when its %s is destroyed', async (_, from, to) => {
    const path = filled('closed')
    change(path, (bytes) => void bytes.subarray(from, to).fill(7))
    const { missing, keys, code } = await opened(path)
    expect(code).toBe('ERR_NODOSUM_STORE_CORRUPT')
    expect(missing).toBeLessThan(30)
    expect(keys).toBeGreaterThan(from < 0 ? 0 : 99)
  })

  it.each(['closed', 'early'] as const)('keeps its idempotency keys: %s', async (end) => {
    const path = filled(end)
    change(path, (bytes) => bytes.fill(7, 30 * pageBytes, 31 * pageBytes))
    expect(await opened(path)).toMatchObject({ code: 'ERR_NODOSUM_STORE_CORRUPT', keys: 100 })
    // Without its schema table, recovery uses that of a new file.
    const other = filled(end)
    change(other, (bytes) => bytes.fill(7, 0, pageBytes))
    expect(await opened(other)).toMatchObject({ missing: 0, keys: end === 'closed' ? 100 : 0 })
  })

  it.each([
    ['frame', 32 + 200 * frameBytes + 1_000, 1],
    ['frame header', 32 + 200 * frameBytes, 24],
    ['header', 0, 32],
  ])('is recovered when a %s of the write-ahead log is damaged', async (_, at, length) => {
    const path = filled('killed')
    change(`${path}-wal`, (bytes) => void bytes.fill(bytes.readUInt8(at) ^ 1, at, at + length))
    const { missing, keys, code, text } = await opened(path)
    expect(keys).toBeGreaterThan(50)
    expect({ code, text }).toEqual({
      code: 'ERR_NODOSUM_STORE_CORRUPT',
      text: expect.stringContaining('the write-ahead log is damaged'),
    })
    expect(missing).toBeLessThan(30)
    expect(existsSync(`${path}.damaged-5-wal`)).toBe(true)
  })

  it('is not reported for a last transaction torn by a power failure', async () => {
    const path = filled('killed')
    change(`${path}-wal`, (bytes) => bytes.subarray(0, -1_000))
    expect(await opened(path)).toMatchObject({ missing: 10, code: undefined })
  })

  it('is not reported after the process was killed', async () => {
    expect(await opened(filled('killed'))).toMatchObject({ missing: 0, code: undefined })
  })
})

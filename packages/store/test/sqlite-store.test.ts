// @module-tag ci
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  closeSync,
  openSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { promisify } from 'node:util'
import type { Worker } from 'node:worker_threads'
import { describe, expect, it, vi } from 'vitest'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { requireNamespaces } from '../../../tools/test-support/src/system-programs.ts'
import { packageFlags } from '../../../tools/test-support/src/test-mode.ts'
import { claimDue, message } from '../src/conformance/messages.ts'
import { openSqliteStore, type SqliteStore } from '../src/index.ts'
import { scratch } from './scratch.ts'

const all = { nowMs: 10_000, untilMs: 20_000, limit: 1_000_000, bytesMax: 1_000_000_000 }

async function idsIn(store: SqliteStore): Promise<string[]> {
  return (await store.claimForHandoff(all)).map(({ id }) => id)
}

describe('the jobs of an event', () => {
  const placement = { route: '', priority: 0, isRunning: false }
  const queued = (id: string, bytes = 8) => ({
    ...message(id),
    placement,
    payload: new Uint8Array(bytes),
  })

  it('are all refused if a later one fails, while their transaction commits', async () => {
    const store = await openSqliteStore(join(scratch(), 'messages.db'))
    const outcomes = await Promise.allSettled([
      store.appendAll([queued('a'), queued('b')]),
      store.appendAll([queued('c'), { ...queued('d'), application: null as never }]),
      store.append(queued('e')),
    ])
    expect(outcomes.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled'])
    expect(await idsIn(store)).toEqual(['a', 'b', 'e'])
    await store.close()
  })

  it('are stored once if the worker of a nearly full store exits before its reply', async () => {
    const started = once(process, 'worker')
    const store = await openSqliteStore(join(scratch(), 'messages.db'), { bytesMax: 1_048_576 })
    const [thread] = (await started) as [Worker]
    thread.removeAllListeners('message').once('message', () => void thread.terminate())
    await store.appendAll([queued('a', 600_000), queued('b')])
    expect(store.figures).toMatchObject({ pending: 2, restarts: 1 })
    expect(await idsIn(store)).toEqual(['a', 'b'])
    await store.close()
  })
})

describe('the SQLite store', () => {
  it('counts a message once if the worker exits between the write and the reply', async () => {
    const started = once(process, 'worker')
    const store = await openSqliteStore(join(scratch(), 'messages.db'))
    const [thread] = (await started) as [Worker]
    thread.removeAllListeners('message').once('message', () => void thread.terminate())
    await store.append(message('one'))
    expect(store.figures).toMatchObject({ pending: 1, restarts: 1 })
    await store.close()
  })

  it('reports which ack in a batch was a duplicate', async () => {
    const store = await openSqliteStore(join(scratch(), 'messages.db'))
    const ids = Array.from({ length: 43 }, (_, at) => `m${at}`)
    const positions = await Promise.all(ids.map((id) => store.append(message(id))))
    const settle = (position: number) => store.settle(position, { kind: 'delivered' })
    await settle(positions[11] as number)
    const wasNew = await Promise.all(positions.slice(0, 26).map(settle))
    expect(wasNew).toEqual(Array.from({ length: 26 }, (_, at) => at !== 11))
    expect(store.figures.pending).toBe(17)
    const left = await claimDue(store, all)
    expect(left.map(({ id, payload }) => `${id}: ${Buffer.from(payload)}`)).toEqual(
      ids.slice(26).map((id) => `${id}: payload of ${id}`),
    )
    await store.close()
  })

  it('keeps every confirmed message when the process is killed', async () => {
    const directory = scratch()
    const path = join(directory, 'messages.db')
    const journal = join(directory, 'journal')
    writeFileSync(journal, '')
    const confirmed = (): string[] => readFileSync(journal, 'utf8').split('\n').slice(0, -1)
    const program = join(import.meta.dirname, 'writing-process.ts')
    for (let kill = 1; kill <= 5; kill += 1) {
      const words = [...packageFlags, program, path, journal, `run ${kill}`]
      const child = spawn(process.execPath, words, { stdio: 'inherit' })
      await vi.waitUntil(() => confirmed().length > 500 * kill, { timeout: patienceMs })
      child.kill('SIGKILL')
      await once(child, 'close')
    }
    const store = await openSqliteStore(path)
    const kept = new Set(await idsIn(store))
    expect(confirmed().filter((id) => !kept.has(id))).toEqual([])
    await store.close()
  })

  it('creates its file and backups with owner-only permissions', async () => {
    const directory = scratch()
    const store = await openSqliteStore(join(directory, 'messages.db'))
    await store.append(message('a'))
    await store.backUp(join(directory, 'copy.db'))
    const modes = readdirSync(directory).map((name) => statSync(join(directory, name)).mode & 0o777)
    expect(modes.length).toBeGreaterThan(1)
    expect(new Set(modes)).toEqual(new Set([0o600]))
    await store.close()
  })

  it('releases the claims of a dead process on open', async () => {
    const path = join(scratch(), 'messages.db')
    const first = await openSqliteStore(path, {}, 1_000)
    await first.append(message('a'))
    await first.append({ ...message('for later'), dueMs: 90_000 })
    await claimDue(first, { ...all, untilMs: Number.MAX_SAFE_INTEGER })
    await first.close()
    const second = await openSqliteStore(path, {}, 2_000)
    const found = await claimDue(second, { ...all, nowMs: 2_000 })
    expect(found).toMatchObject([{ id: 'a', attempts: 2 }])
    await second.close()
  })

  it('rejects a second process with a clear error', async () => {
    const path = join(scratch(), 'messages.db')
    const store = await openSqliteStore(path)
    await expect(openSqliteStore(path)).rejects.toMatchObject({
      code: 'ERR_NODOSUM_STORE_FAILED',
      message: expect.stringContaining('in use by another process'),
    })
    await store.append(message('a'))
    await store.close()
  })

  it('rejects new messages when full, and accepts them again once others are acknowledged', async () => {
    const path = join(scratch(), 'messages.db')
    const store = await openSqliteStore(path, { bytesMax: 1_048_576 })
    const payload = new Uint8Array(10_000)
    const positions: number[] = []
    const refused = await (async () => {
      for (;;) positions.push(await store.append({ ...message('a'), payload }))
    })().catch((error: unknown) => error)
    expect(refused).toMatchObject({
      code: 'ERR_NODOSUM_STORE_FULL',
      message: expect.stringContaining('layers.store.bytesMax'),
    })
    expect(positions.length).toBeGreaterThan(50)
    expect(store.figures.bytes).toBeGreaterThan(900_000)
    // Other messages in the same transaction are still stored.
    const small = { ...message('b'), payload: new Uint8Array(10) }
    const results = await Promise.allSettled([
      store.append({ ...message('a'), payload: new Uint8Array(500_000) }),
      store.append(small),
      ...positions.slice(0, 20).map((position) => store.settle(position, { kind: 'delivered' })),
    ])
    expect(results.slice(1).every(({ status }) => status === 'fulfilled')).toBe(true)
    expect(await store.append({ ...message('a'), payload })).toBeGreaterThan(0)
    await store.close()
  })

  it('reports a full disk, loses nothing, and recovers when space is freed', async () => {
    requireNamespaces('mounts')
    const program = join(import.meta.dirname, 'full-disk.ts')
    const { stdout } = await promisify(execFile)('unshare', [
      ...['--map-root-user', '--mount', '--', process.execPath, ...packageFlags],
      ...[program, scratch()],
    ])
    const { code, confirmed, missing, after } = JSON.parse(stdout)
    expect({ code, missing, after }).toEqual({
      code: 'ERR_NODOSUM_STORE_FULL',
      missing: [],
      after: 'taken',
    })
    expect(confirmed).toBeGreaterThan(10)
  })

  it('rejects messages beyond waitingBytesMax', async () => {
    const path = join(scratch(), 'messages.db')
    const store = await openSqliteStore(path, { waitingBytesMax: 65_536 })
    const payload = new Uint8Array(40_000)
    const results = await Promise.allSettled(
      ['a', 'b', 'c'].map((id) => store.append({ ...message(id), payload })),
    )
    expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'fulfilled', 'rejected'])
    expect(results[2]).toMatchObject({ reason: { code: 'ERR_NODOSUM_LIMIT_PENDING' } })
    await store.append(message('d'))
    await store.close()
  })

  it('replaces a damaged file, and reports the cause and the path of the original', async () => {
    const directory = scratch()
    const path = join(directory, 'messages.db')
    const first = await openSqliteStore(path)
    expect(first.problem).toBeNull()
    for (let count = 0; count < 100; count += 1) await first.append(message(`id ${count}`))
    await first.close()
    const bytes = readFileSync(path)
    bytes.fill(7, 4_096, 12_288)
    writeFileSync(path, bytes)
    const second = await openSqliteStore(path, {}, 5)
    expect(second.problem).toMatchObject({
      code: 'ERR_NODOSUM_STORE_CORRUPT',
      details: { aside: `${path}.damaged-5` },
    })
    expect(readFileSync(`${path}.damaged-5`)).toEqual(bytes)
    expect(second.figures.pending).toBe(0)
    await second.append(message('a'))
    await second.close()
  })

  it('dead-letters a corrupt message and delivers the others', async () => {
    const path = join(scratch(), 'messages.db')
    const first = await openSqliteStore(path)
    for (const id of ['a', 'b', 'c']) await first.append(message(id))
    await first.close()
    const at = readFileSync(path).indexOf('payload of b')
    expect(at).toBeGreaterThan(0)
    const file = openSync(path, 'r+')
    writeSync(file, 'q', at)
    closeSync(file)
    const second = await openSqliteStore(path)
    expect(await idsIn(second)).toEqual(['a', 'c'])
    const letters = await second.deadLetters({}, { after: 0, limit: 10 })
    expect(letters).toMatchObject([{ id: 'b', reason: 'ERR_NODOSUM_STORE_CORRUPT' }])
    await second.close()
  })

  it('does not modify a file from a newer release or another program', async () => {
    const directory = scratch()
    const path = join(directory, 'messages.db')
    await (await openSqliteStore(path)).close()
    for (const [pragma, code] of [
      ['user_version = 99', 'ERR_NODOSUM_VERSION_INCOMPATIBLE'],
      ['application_id = 5', 'ERR_NODOSUM_STORE_FAILED'],
    ] as const) {
      const database = new DatabaseSync(path)
      database.exec(`PRAGMA ${pragma}`)
      database.close()
      await expect(openSqliteStore(path)).rejects.toMatchObject({ code })
    }
    expect(readdirSync(directory)).toEqual(['messages.db', 'messages.db-reserve'])
  })

  it('adds the key table to a first-release file on demand, without changing its version', async () => {
    const path = join(scratch(), 'messages.db')
    const look = (change = ''): unknown[] => {
      const database = new DatabaseSync(path)
      database.exec(change)
      const tables = database.prepare("SELECT name FROM sqlite_schema WHERE type = 'table'").all()
      const version = database.prepare('PRAGMA user_version').get()
      database.close()
      return [...tables.map(({ name }) => name), version?.user_version]
    }
    const first = await openSqliteStore(path)
    await first.append(message('a'))
    await first.close()
    expect(look('DROP TABLE keys')).toEqual(['messages', 1])
    const second = await openSqliteStore(path)
    const a = { application: 'shop', key: 'a', fingerprint: 'tea' }
    expect(await second.recordKey(a, { nowMs: 1_000, sinceMs: 0 })).toBeNull()
    expect(await idsIn(second)).toEqual(['a'])
    await second.close()
    expect(look()).toEqual(['messages', 'keys', 1])
  })

  it('deletes expired keys as new ones are recorded', async () => {
    const path = join(scratch(), 'messages.db')
    const store = await openSqliteStore(path)
    const record = (count: number, nowMs: number) =>
      Promise.all(
        Array.from({ length: count }, (_, index) => {
          const key = { application: 'shop', key: `${nowMs} ${index}`, fingerprint: 'tea' }
          return store.recordKey(key, { nowMs, sinceMs: nowMs - 500 })
        }),
      )
    await record(100, 1_000)
    await record(30, 2_000)
    await store.close()
    const database = new DatabaseSync(path)
    const times = database.prepare('SELECT handled_ms, count(*) AS count FROM keys').all()
    database.close()
    expect(times).toEqual([{ handled_ms: 2_000, count: 30 }])
  })

  it('takes an online backup that opens with all messages', async () => {
    const directory = scratch()
    const store = await openSqliteStore(join(directory, 'messages.db'))
    const payload = new Uint8Array(2_000)
    const append = (id: string) => store.append({ ...message(id), payload })
    const before = Array.from({ length: 2_000 }, (_, index) => `before ${index}`)
    await Promise.all(before.map(append))
    const copy = join(directory, 'copy.db')
    let isDone = false
    const backup = store.backUp(copy).then(() => {
      isDone = true
    })
    let during = 0
    while (!isDone) {
      await append(`during ${during}`)
      during += 1
    }
    await backup
    expect(during).toBeGreaterThan(0)
    await expect(store.backUp(join(directory, 'none', 'copy.db'))).rejects.toMatchObject({
      code: 'ERR_NODOSUM_STORE_FAILED',
    })
    await store.close()
    const restored = await openSqliteStore(copy)
    const kept = new Set(await idsIn(restored))
    expect(before.filter((id) => !kept.has(id))).toEqual([])
    await restored.close()
  })
})

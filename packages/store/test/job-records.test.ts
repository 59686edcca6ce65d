import { join } from 'node:path'
import type { MessageStore, ScheduleRow, SharedJobs } from '@nodosum/kernel'
import { describe, expect, it, onTestFinished } from 'vitest'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { message } from '../src/conformance/messages.ts'
import {
  createPostgresTables,
  encryptedStore,
  openSqliteStore,
  postgresStore,
} from '../src/index.ts'
import { sharedMemoryStore } from '../src/memory/memory-store.ts'
import { scratch } from './scratch.ts'

const server = onePostgres()
const later = 10_000_000
let schemas = 0

const stores = {
  memory: () => sharedMemoryStore(30_000)(() => false).open(),
  SQLite: () => openSqliteStore(join(scratch(), 'messages.db'), { bytesMax: 1_048_576 }),
  PostgreSQL: async () => {
    const [{ pool }, schema] = [await server(), `records_${++schemas}`]
    await createPostgresTables(pool, { schema })
    return await postgresStore(pool, { schema }).open({ cluster: 'shop' })
  },
}

async function open(kind: keyof typeof stores) {
  const store: MessageStore = await stores[kind]()
  onTestFinished(() => store.close())
  const records = store.records
  const write = (id: string, name: string, expiresMs: number, value = 'a') =>
    records.write({ id, name, value, expiresMs }, false)
  const namesOf = async (id: string) => (await records.read(id)).map(({ name }) => name)
  return { store, records, shared: store.shared as SharedJobs, write, namesOf }
}

it.each(['memory', 'SQLite', 'PostgreSQL'] as const)(
  '%s keeps the records of stored jobs, and deletes the others in time',
  async (kind) => {
    const { store, records, write, namesOf } = await open(kind)
    expect(await namesOf('pending')).toEqual([])
    const position = await store.append(message('pending'))
    await store.settle(await store.append(message('dead')), {
      kind: 'dead',
      diedMs: 1,
      reason: 'x',
      failures: [],
    })
    for (const id of ['pending', 'dead', 'gone']) await write(id, 'progress', 10)
    await write('done', 'outcome', 1_000, 'first')
    await write('done', 'outcome', 1_000, 'second')
    const left = async (nowMs: number) => {
      await records.prune(nowMs)
      return await Promise.all(['pending', 'dead', 'gone', 'done'].map(namesOf))
    }
    expect(await left(100)).toEqual([['progress'], ['progress'], [], ['outcome']])
    expect(await records.read('done')).toMatchObject([{ value: 'first' }])
    await store.settle(position, { kind: 'delivered' })
    expect(await left(later)).toEqual([[], ['progress'], [], []])
  },
)

it('kept results never fill a SQLite store', async () => {
  const { store, write, namesOf } = await open('SQLite')
  for (let index = 0; index < 200; index++)
    await write(`job ${index}`, 'outcome', later + index, 'x'.repeat(8_000))
  await store.append(message('new'))
  expect([await namesOf('job 0'), await namesOf('job 199')]).toEqual([[], ['outcome']])
})

describe.each(['memory', 'PostgreSQL'] as const)('%s', (kind) => {
  it("knows an id's latest job and its steps for as long as its outcome", async () => {
    const { records, shared, write } = await open(kind)
    await shared.appendUnique(message('key~1'), { key: 'key~', replaces: false, expiresMs: 10 })
    for (const name of ['step z', 'step a']) await write('key~1', name, 10)
    await write('key~1', 'outcome', 1_000)
    await shared.change(['key~1'], null)
    await records.prune(100)
    expect([await shared.latestOf('key~'), await shared.steps('key~1', 9)]).toMatchObject([
      'key~1',
      [{ name: 'step z' }, { name: 'step a' }],
    ])
    await records.prune(1_000)
    expect([await shared.latestOf('key~'), await shared.steps('key~1', 9)]).toEqual([null, []])
  })

  it('fires a tick once, and not with a payload that has been changed since its claim', async () => {
    const { shared } = await open(kind)
    const row = { key: 'a', timing: 'hourly', value: 'old', tickMs: 100, revision: '1' }
    const fire = async (id: string, [schedule]: readonly ScheduleRow[]) => {
      await shared.fire([{ schedule: schedule as ScheduleRow, nextMs: later, job: message(id) }])
      return (await shared.find(id, 0)).length
    }
    await shared.setSchedule(row, 0)
    const stale = await shared.claimSchedules(100, 200, 9)
    expect(await shared.claimSchedules(100, 200, 9)).toEqual([])
    await shared.setSchedule(
      { ...row, timing: 'daily', value: 'new', tickMs: 900, revision: '2' },
      150,
    )
    const [slow, next] = [
      await shared.claimSchedules(150, 200, 9),
      await shared.claimSchedules(200, 300, 9),
    ]
    expect(next).toMatchObject([{ value: 'new', tickMs: 100 }])
    expect([
      await fire('stale', stale),
      await fire('next', next),
      await fire('slow', slow),
    ]).toEqual([0, 1, 0])
  })
})

it("an encrypted result cannot be read as another job's", async () => {
  const { store, records, write } = await open('memory')
  const secret = Buffer.alloc(32, 1)
  const sealed = encryptedStore(
    store,
    { current: () => ({ id: 'k', secret }), byId: () => secret },
    'a',
  ).records
  await sealed?.write({ id: 'mine', name: 'outcome', value: 'private', expiresMs: later }, false)
  await write('yours', 'outcome', later, (await records.read('mine'))[0]?.value)
  expect(await sealed?.read('mine')).toMatchObject([{ value: 'private' }])
  await expect(sealed?.read('yours')).rejects.toMatchObject({ code: 'ERR_NODOSUM_STORE_CORRUPT' })
})

it('a stack is stored as part of the message of its failure', async () => {
  const { store } = await open('memory')
  const wrapped = encryptedStore(store, null, 'a')
  const failures = [{ atMs: 1, code: 'x', message: 'a\n\x1eb', stack: 'private' }]
  await wrapped.settle(await store.append(message('a')), {
    kind: 'dead',
    diedMs: 1,
    reason: 'x',
    failures,
  })
  const read = async (from: MessageStore) =>
    (await from.deadLetters({}, { after: 0, limit: 1 }))[0]?.failures
  expect(await read(store)).toEqual([
    { atMs: 1, code: 'x', message: expect.stringContaining('private') },
  ])
  expect(await read(wrapped)).toEqual(failures)
})

it('a tick fires although a rival holds its row for a moment, and its neighbour fires only once', async () => {
  const [{ pool }, schema] = [await server(), `records_${++schemas}`]
  await createPostgresTables(pool, { schema })
  const rival = await pool.connect()
  onTestFinished(() => rival.release())
  const query = async (text: string, values?: unknown[]) => {
    const result = await pool.query(text, values)
    await rival.query('ROLLBACK')
    return result
  }
  const store = await postgresStore({ query }, { schema }).open({ cluster: 'shop' })
  onTestFinished(() => store.close())
  const shared = store.shared as SharedJobs
  for (const key of ['a', 'b'])
    await shared.setSchedule({ key, timing: 'hourly', value: '', tickMs: 100, revision: '1' }, 0)
  const claimed = await shared.claimSchedules(100, 200, 9)
  await rival.query(`BEGIN; SELECT FROM ${schema}.schedules WHERE key = 'a' FOR UPDATE`)
  await shared.fire(
    claimed.map((schedule) => ({ schedule, nextMs: later, job: message(schedule.key) })),
  )
  const { rows } = await pool.query(`SELECT id FROM ${schema}.messages ORDER BY id`)
  expect(rows).toEqual([{ id: 'a' }, { id: 'b' }])
})

it.each(['SQLite', 'PostgreSQL'] as const)(
  '%s counts a kept job once if it has finished again after a crash',
  async (kind) => {
    const { records, store } = await open(kind)
    for (const [id, finishedMs] of [
      ['a.1', 1],
      ['a.1', 2],
      ['a.2', 2],
    ] as const) {
      const expiresMs = later + finishedMs
      const entries = [{ id: 'all', name: `${finishedMs}.${id}`, value: 'all', expiresMs }]
      const attached = { details: [], entries }
      await records.write({ id, name: 'outcome', value: '{}', expiresMs, attached }, false)
    }
    expect((await store.queues.countWithKept(0, 'al')).kept).toEqual([['all', 2]])
  },
)

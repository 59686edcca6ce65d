// @module-tag ci
/** The store's own statements beside the locks that its calls take in an app's transaction. */
import type {
  DatabaseClient,
  JobQueues,
  JobRecords,
  SharedJobs,
  StoredMessage,
} from '@nodosum/kernel'
import type pg from 'pg'
import { expect, it, onTestFinished } from 'vitest'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { message } from '../src/conformance/messages.ts'
import { createPostgresTables, postgresStore } from '../src/index.ts'
import { poolOn } from './postgres-set-up.ts'

const server = onePostgres()
const hourMs = 3_600_000
const schedule = { key: 'daily', timing: '', value: '', tickMs: 1, revision: '1' }
const record = (id: string, name: string) => ({ id, name, value: 'x', expiresMs: 1 })
let schemas = 0

async function shop() {
  const [{ pool }, schema] = [await server(), `locks_${schemas++}`]
  await createPostgresTables(pool, { schema })
  const source = postgresStore(poolOn(await server(), { max: 4 }), { schema })
  const store = await source.open({ cluster: 'shop' })
  onTestFinished(() => store.close())
  const [shared, queues] = [store.shared as SharedJobs, store.queues as JobQueues]
  /** The id `a~1` is the first job of the own id `a`. */
  const job = (id: string, dueMs = 0) => ({
    ...{ ...message(id), application: 'mail', dueMs, expiresMs: Date.now() + hourMs },
    placement: { route: '', priority: 0, orderingKey: id.replace(/~.*/, '~'), isRunning: false },
  })
  const enqueue = async (id: string, replaces = false, client?: DatabaseClient, dueMs = 0) => {
    const unique = { key: id.replace(/~.*/, '~'), replaces, expiresMs: 1 }
    return (await shared.appendUnique(job(id, dueMs), unique, client)).status
  }
  const claim = async () => {
    const nowMs = Date.now()
    const [queue] = (await queues.poll(nowMs)).ready
    const terms = { nowMs, untilMs: nowMs + 60_000, limit: 99, bytesMax: 9_999 }
    return queue ? await store.due({ queue, ...terms }) : []
  }
  const begin = async (level = 'READ COMMITTED') => {
    const client = await pool.connect()
    onTestFinished(() => client.release(true))
    await client.query(`BEGIN ISOLATION LEVEL ${level}`)
    return client
  }
  const ends = {
    ack: ({ position }: StoredMessage) => store.settle(position, { kind: 'delivered' }),
    retry: ({ position }: StoredMessage) =>
      store.settle(position, {
        kind: 'postponed',
        attempts: 1,
        failures: [],
        dueMs: Date.now() + hourMs,
      }),
    deadLetter: ({ position }: StoredMessage) =>
      store.settle(position, { kind: 'dead', diedMs: 1, reason: 'failed', failures: [] }),
  }
  const records = store.records as JobRecords
  const claimIds = async () => (await claim()).map(({ id }) => id)
  return { schema, store, shared, queues, records, job, enqueue, claim, claimIds, begin, ends }
}

type Call = (on: Awaited<ReturnType<typeof shop>>, client: pg.PoolClient) => Promise<unknown>

const calls: Record<string, Call> = {
  'an ordering key': ({ store, job }, client) => store.append(job('a~3'), client),
  'a kept id': ({ enqueue }, client) => enqueue('a~3', false, client),
  'a kept id before migration 7': ({ schema }, client) =>
    client.query(`SELECT FROM ${schema}.messages WHERE id = 'a~2' FOR SHARE`),
  replace: ({ enqueue }, client) => enqueue('a~3', true, client),
  cancel: ({ shared }, client) => shared.change(['a~2'], null, client),
  reschedule: ({ shared }, client) => shared.change(['a~2'], 1, client),
  setSchedule: ({ shared }, client) => shared.setSchedule(schedule, 1, client),
  removeSchedule: ({ shared }, client) => shared.removeSchedule('daily', client),
  'a step': ({ shared }, client) => shared.beginStep(record('a~1', 'step 1'), client),
  'an outcome': ({ records }, client) => records.write(record('a~2', 'outcome'), false, client),
  firstTime: async ({ store }, client) =>
    await store.transactions?.firstTime(client, 'mail', 'a~1'),
  'an idempotency key': ({ store }, client) =>
    store.recordKey(
      { application: 'mail', key: 'k', fingerprint: '' },
      { nowMs: 1, sinceMs: 1 },
      client,
    ),
}

it.each(Object.keys(calls))(
  'all shared work goes on beside a transaction with %s',
  async (name) => {
    const on = await shop()
    const { store, shared, queues, records, enqueue, claim, ends } = on
    for (const id of ['a~1', 'b~1', 'c~1', 'd~1']) await enqueue(id)
    const [a, b, c, d] = (await claim()) as [
      StoredMessage,
      StoredMessage,
      StoredMessage,
      StoredMessage,
    ]
    for (const id of ['a~2', 'b~2']) await enqueue(id, true)
    expect(await claim()).toEqual([])
    await shared.setSchedule(schedule, 1)
    const client = await on.begin()
    await calls[name]?.(on, client)
    expect((await client.query('SHOW lock_timeout')).rows).toEqual([{ lock_timeout: '0' }])

    const mayWait = [
      records.write(record('a~1', 'step 1'), true),
      records.write(record('a~2', 'outcome'), false),
      shared.resumeStep(record('a~1', 'step 1')),
    ]
    await Promise.all([
      shared.resumeStep(record('b~1', 'step 2')),
      records.write(record('b~1', 'step 1'), true),
      records.write(record('b~1', 'outcome'), false),
    ])
    const ended = [ends.ack(a), ends.ack(b), ends.retry(c), ends.deadLetter(d)]
    expect(await Promise.all(ended)).toEqual([true, true, true, true])
    const started: string[] = []
    const startMore = async () => {
      started.push(...(await on.claimIds()))
      return started
    }
    await expect.poll(startMore).toContain('b~2')
    await shared.claimSchedules(2, 3, 9)
    await shared.fire([{ schedule, nextMs: 9, job: on.job('tick') }])
    await Promise.all([
      shared.queues.recoverKeys(Date.now()),
      queues.raisePriority('mail', ['a~2'], 1),
      records.prune(Date.now()),
      store.forgetKeys(0),
    ])
    if (/kept|replace|cancel|reschedule/.test(name)) expect(await startMore()).not.toContain('a~2')

    await client.query('ROLLBACK')
    await Promise.all(mayWait)
    await expect.poll(startMore).toContain('a~2')
  },
)

it.each(['ack', 'retry', 'deadLetter'] as const)(
  'a running job that is locked delays only its own %s',
  async (name) => {
    const { schema, enqueue, claim, begin, ends } = await shop()
    for (const id of ['a~1', 'b~1']) await enqueue(id)
    const jobs = await claim()
    const client = await begin()
    // A call that races with a claim keeps its lock, although the row no longer matches.
    await client.query(`SELECT FROM ${schema}.messages WHERE id = 'a~1' FOR UPDATE`)
    const [locked, free] = jobs.map(ends[name])
    expect(await free).toBe(true)
    await client.query('COMMIT')
    expect(await locked).toBe(true)
  },
)

it('enqueues of locked ids leave the pool to other work', async () => {
  const { enqueue, claimIds, begin } = await shop()
  const [client, ids] = [await begin(), ['a', 'b', 'c', 'd', 'e', 'f']]
  for (const id of ids) await enqueue(`${id}~1`, false, client)
  const duplicates = ids.map((id) => enqueue(`${id}~2`))
  expect([await enqueue('z~1'), await claimIds()]).toEqual(['added', ['z~1']])
  await client.query('COMMIT')
  expect(await Promise.all(duplicates)).toEqual(ids.map(() => 'kept'))
})

it.each([
  { replaces: false, dueMs: 1, level: 'READ COMMITTED' },
  { replaces: true, dueMs: 0, level: 'READ COMMITTED' },
  { replaces: true, dueMs: 1, level: 'READ COMMITTED' },
  { replaces: false, dueMs: 0, level: 'SERIALIZABLE' },
])(
  'an id that is always in a transaction runs, and again after the last commit: %o',
  async ({ replaces, dueMs, level }) => {
    const { enqueue, claim, begin, ends } = await shop()
    const client = await begin(level)
    const started: StoredMessage[] = []
    let count = 0
    await expect
      .poll(async () => {
        await client.query('COMMIT AND CHAIN')
        await enqueue(`a~${count++}`, replaces, client, dueMs)
        return started.push(...(await claim()))
      })
      .toBe(1)
    await ends.ack(started[0] as StoredMessage)
    expect(await claim()).toEqual([])
    await client.query('COMMIT')
    expect(await claim()).toHaveLength(1)
  },
)

it('serializable transactions with different ids commit, whatever the state of their jobs', async () => {
  const { enqueue, claim, claimIds, begin, ends } = await shop()
  const clients = [await begin('SERIALIZABLE'), await begin('SERIALIZABLE')]
  let round = 0
  const expectBoth = async (replaces: boolean, status: string) => {
    round += 1
    // Only a write after the other transaction's read is a conflict, so each enqueues twice.
    for (const [index, client] of [...clients, ...clients].entries())
      expect(await enqueue(`${index}~${round}`, replaces, client)).toBe(status)
    for (const client of clients) await client.query('COMMIT AND CHAIN')
  }
  await expectBoth(false, 'added')
  await expectBoth(false, 'kept')
  await expectBoth(true, 'replaced')
  await Promise.all((await claim()).map(ends.ack))
  await expectBoth(false, 'added')
  const running = await claim()
  await expectBoth(false, 'kept')
  await expectBoth(true, 'added')
  await Promise.all(running.map(ends.ack))
  expect(await claimIds()).toEqual(['0~6', '1~6', '2~6', '3~6'])
})

it('a job that parks behind an uncommitted cancel starts after the commit', async () => {
  const { store, shared, job, begin, claimIds } = await shop()
  for (const id of ['a~1', 'a~2']) await store.append(job(id))
  const client = await begin()
  await shared.change(['a~1'], null, client)
  expect(await claimIds()).toEqual([])
  await client.query('COMMIT')
  await expect.poll(claimIds).toEqual(['a~2'])
})

it('a claim cannot change a job that a rescuer has requeued with the same attempts', async () => {
  const { store, enqueue, claim, ends } = await shop()
  await enqueue('a~1')
  const [job] = (await claim()) as [StoredMessage]
  await ends.retry(job)
  const stale = {
    failures: [],
    claim: { id: job.id, attempts: 1, untilMs: Number.MAX_SAFE_INTEGER, isRunning: true },
  }
  expect([
    await store.settle(job.position, { ...stale, kind: 'postponed', attempts: 0, dueMs: 0 }),
    await store.settle(job.position, { ...stale, kind: 'dead', diedMs: 1, reason: 'failed' }),
  ]).toEqual([false, false])
})

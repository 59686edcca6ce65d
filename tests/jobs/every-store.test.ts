// @module-tag release

import {
  type DeadLetter,
  ownerOf,
  PermanentError,
  RetryAfterError,
  type StoreSource,
} from 'nodosum'
import { describe, expect, it } from 'vitest'
import { createPostgresTables, postgresStore } from '../../packages/store/src/index.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { customStore } from './custom-store.ts'
import {
  jobCluster,
  mail,
  numbered,
  postgresStores,
  type Stores,
  sqliteStores,
  work,
} from './job-cluster.ts'

const server = onePostgres()
const customStores: Stores = async () => {
  const sources = new Map<string, StoreSource>()
  return (id) => sources.getOrInsertComputed(id, customStore)
}
const oneSlot = { handlerConcurrencyMax: 1 }

describe.each([
  ['memory, on virtual time', undefined],
  ['SQLite', sqliteStores],
  ['a custom store', customStores],
  ['PostgreSQL', postgresStores(server)],
  ['PostgreSQL that only the senders use', postgresStores(server, /^web/)],
])('jobs in %s', (kind, stores) => {
  it('go to free slots only, so that neither a long job nor a backlog delays others', async () => {
    const nodes = ['web', 'worker-1', 'worker-2']
    const { cluster, send, started, runs, names } = await jobCluster({
      nodes,
      stores,
      limits: oneSlot,
    })
    await send(numbered('absent', 50), { to: 'nobody' })
    await send(['held 1'])
    await started(1)
    await send(numbered('short', 30))
    await started(31)
    expect(names().slice(1)).toEqual(numbered('short', 30))
    expect(runs.filter(({ node }) => node === runs[0]?.node)).toHaveLength(1)
    await send(numbered('held', 1_100))
    await started(32)
    await cluster.run(cluster.node('web').send(mail.run, 'mail'))
    await started(33)
    expect(names().slice(31)).toEqual(['held 0', 'mail'])
    expect(runs.at(-1)?.context.from).toBe('web')
    const counts = await cluster.run(cluster.node('worker-1').jobs.count({ application: 'work' }))
    expect(counts).toMatchObject([{ waiting: 1_149, running: 2 }])
  })

  it('keep their order and attempts when a burst of short ones ends in long ones', async () => {
    const { cluster, send, started, runs, running, names } = await jobCluster({
      nodes: ['web', 'worker'],
      stores,
      limits: { handlerConcurrencyMax: 50 },
    })
    const all = [...numbered('short', 600), ...numbered('held', 50), ...numbered('last', 100)]
    await send(all)
    await started(650)
    await cluster.advance(300)
    await expect
      .poll(() => cluster.run(cluster.node('web').jobs.count()))
      .toMatchObject([{ running: 50, waiting: 100 }])
    for (const run of running()) run.finish()
    await started(750)
    expect(names()).toEqual(all)
    expect(runs.filter(({ context }) => context.attempt > 1 || context.redelivered).length).toBe(0)
  })

  it('start by priority and then by age, and not after they have expired', async () => {
    const { cluster, send, started, runs, names, settled } = await jobCluster({
      nodes: ['web', 'worker'],
      stores,
      limits: oneSlot,
    })
    await send(['held'])
    await started(1)
    await send(['low'], { priority: -1 })
    await send(['first', 'second'])
    await cluster.run(cluster.node('web').send(work.once, 'by method'))
    await send(['high'], { priority: 5 })
    // These are in other queues.
    await send(['keyed low'], { priority: -2, idempotencyKey: 'low' })
    await send(['keyed high'], { priority: 4, idempotencyKey: 'high' })
    await send(['named'], { priority: 1, to: 'worker' })
    const dead: DeadLetter[] = []
    for (const node of cluster.nodes) node.on('dead-letter', (letter) => void dead.push(letter))
    const [messageId] = await send(['expired'], { expiresInMs: 20 })
    await cluster.until('the job has expired', () => dead.length > 0)
    runs[0]?.finish()
    await settled()
    expect(names()).toEqual([
      'held',
      'high',
      'keyed high',
      'by method',
      'named',
      'first',
      'second',
      'low',
      'keyed low',
    ])
    expect(dead).toMatchObject([
      { messageId, method: 'run', reason: 'ERR_NODOSUM_EXPIRED', attempts: 0 },
    ])
  })

  it('share an exact limit with plain messages, whatever the number of senders', async () => {
    const nodes = ['web', 'web-2', 'web-3', 'worker']
    const jobs = await jobCluster({
      nodes,
      stores,
      limits: oneSlot,
      handle: (): unknown => jobs.sleep(3),
    })
    const sends = jobs.cluster.nodes.flatMap((node) =>
      [work.run, work.plain].flatMap((method) =>
        numbered(node.id, 5).map((name) => node.send(method, name)),
      ),
    )
    await jobs.cluster.run(Promise.all(sends))
    await jobs.started(40)
    expect(jobs.runs.filter(({ beside }) => beside.length > 0).length).toBe(0)
  })

  it('keep running when their sender is replaced, and its backlog moves', async () => {
    const nodes = ['web', 'web-2', 'worker-1', 'worker-2']
    const { cluster, send, started, runs, running, names, settled } = await jobCluster({
      nodes,
      stores,
      limits: { handlerConcurrencyMax: 2 },
    })
    const [held = ''] = await send(numbered('held', 4), { deliveriesMax: 1 })
    await started(4)
    await send(numbered('waiting', 20), { deliveriesMax: 1 })
    await cluster.run(cluster.node('web').drain({ deadlineMs: 2_000 }))
    await cluster.run(cluster.node('web').close())
    expect(running()).toHaveLength(4)
    expect(await cluster.run(cluster.node('web-2').jobs.cancel(held))).toBe(false)
    for (const run of runs) run.finish()
    expect(await settled('web-2')).toEqual([])
    expect(names().sort()).toEqual([...numbered('held', 4), ...numbered('waiting', 20)].sort())
    expect(new Set(runs.map(({ context }) => context.attempt))).toEqual(new Set([1]))
  })

  it('are retried, timed out or dead-lettered as their options and handlers say', async () => {
    const { send, runs, settled } = await jobCluster({
      ...{ nodes: ['web', 'worker'], stores },
      handle: ({ name, context }) => {
        if (name === 'permanent') throw new PermanentError('no such address')
        if (name === 'later' && context.attempt === 1) throw new RetryAfterError(300)
        if (name === 'backoff' && context.attempt === 1) throw new Error('busy')
      },
    })
    await send(['permanent', 'later'], { redeliveryMinMs: 3_600_000 })
    await send(['backoff'], { redeliveryMinMs: 300 })
    await send(['held'], { handlerTimeoutMs: 30, deliveriesMax: 2, idempotencyKey: 'hangs' })
    expect(await settled()).toMatchObject([
      { attempts: 1, failures: [{ message: expect.stringContaining('no such address') }] },
      { attempts: 2, failures: [{ message: expect.stringContaining('timed out after 30 ms') }] },
    ])
    const of = (wanted: string) => runs.filter(({ name }) => name === wanted)
    expect(of('held').map(({ context }) => context.signal.aborted)).toEqual([true, true])
    for (const [first, second] of [of('later'), of('backoff')]) {
      expect((second?.atMs ?? 0) - (first?.atMs ?? 0)).toBeGreaterThan(295)
    }
  })

  it('can be found, listed, cancelled and rescheduled from any node', async () => {
    const { cluster, send, started, names } = await jobCluster({
      ...{ nodes: ['web', 'web-2', 'worker'], stores },
      handle: ({ name }) => name === 'fails' && Promise.reject(new Error('busy')),
    })
    const { jobs } = cluster.node('worker')
    const inDays = (days: number) =>
      new Date(Math.ceil(cluster.scheduler.wallMs()) + days * 86_400_000)
    const [held = '', fails = ''] = await send(['held', 'fails'], { redeliveryMinMs: 3_600_000 })
    const [cancelled = '', early = ''] = await send(['cancelled', 'early'], {
      notBefore: inDays(1),
      to: ownerOf('a'),
    })
    const [moved = ''] = await send(['moved'], { notBefore: inDays(1) }, 'web-2')
    await expect
      .poll(() => cluster.run(jobs.count()))
      .toMatchObject([{ running: 1, retrying: 1, delayed: 3, waiting: 0 }])
    expect(await cluster.run(jobs.get(fails))).toMatchObject({
      state: 'retrying',
      method: 'run',
      attempts: 1,
    })
    expect(await cluster.run(jobs.get(held))).toMatchObject({ state: 'running', runAtMs: null })
    const first = await cluster.run(jobs.list({ state: 'delayed', limit: 2 }))
    const rest = await cluster.run(jobs.list({ state: 'delayed', after: first.next ?? '' }))
    expect([...first.jobs, ...rest.jobs].map(({ messageId }) => messageId)).toEqual([
      cancelled,
      early,
      moved,
    ])

    const nextMonth = inDays(30)
    const changes = [
      jobs.cancel(held),
      jobs.cancel('none'),
      jobs.cancel(cancelled),
      jobs.reschedule(moved, nextMonth),
      jobs.runNow(early),
      jobs.runNow(fails),
    ]
    expect(await cluster.run(Promise.all(changes))).toEqual([false, false, true, true, true, true])
    await started(4)
    expect(names().slice(2).sort()).toEqual(['early', 'fails'])
    expect(await cluster.run(jobs.get(cancelled))).toBeNull()
    const runAtMs = nextMonth.getTime()
    expect(await cluster.run(jobs.get(moved))).toMatchObject({
      runAtMs,
      expiresMs: null,
    })
  })

  it('stay within one concurrency limit and one rate across workers', async () => {
    const limits = { clusterConcurrencyMax: 2, clusterRate: { max: 6, perMs: 300 } }
    const jobs = await jobCluster({
      nodes: ['web', 'web-2', 'worker-1', 'worker-2', 'worker-3'],
      stores,
      limits,
      handle: (): unknown => jobs.sleep(10),
    })
    await jobs.send(['held'])
    await jobs.started(1)
    await jobs.send(numbered('any', 10))
    await jobs.send(numbered('named', 10), { to: 'worker-3' }, 'web-2')
    await jobs.started(21)
    expect(Math.max(...jobs.runs.map(({ beside }) => beside.length + 1))).toBe(2)
    // The clock is read a moment after the start.
    expect(
      Math.min(
        ...jobs.runs.slice(6).map(({ atMs }, index) => atMs - (jobs.runs[index]?.atMs ?? 0)),
      ),
    ).toBeGreaterThan(250)
  })

  it('with one ordering key run in order, also through a retry, or are rejected up front', async () => {
    const jobs = await jobCluster({
      nodes: ['web', 'worker-1', 'worker-2'],
      stores,
      sharedStore: stores === undefined,
      handle: async ({ name, context }): Promise<void> => {
        await jobs.sleep(2)
        if (name === 'a 3' && context.attempt === 1) throw new Error('busy')
      },
    })
    const blocked = jobs.send(['held', 'never'], { orderingKey: 'stuck\0' })
    if (kind === 'SQLite' || kind === 'a custom store')
      return await expect(blocked).rejects.toThrow(
        /orderingKey requires a store that all nodes share/,
      )
    await blocked
    for (const key of ['a', 'b']) await jobs.send(numbered(key, 10), { orderingKey: key })
    await jobs.started(22)
    expect(jobs.names().filter((name) => name.startsWith('a'))).toEqual(
      numbered('a', 10).toSpliced(3, 0, 'a 3'),
    )
    expect(jobs.names().filter((name) => name.startsWith('b'))).toEqual(numbered('b', 10))
    expect(
      jobs.runs.filter(({ name, beside }) => beside.some((one) => one.name[0] === name[0])).length,
    ).toBe(0)
  })

  it('are authorized as calls of their sender', async () => {
    const rules = ['work', 'nodosum.admin'].map((application) => ({ application, from: ['web-2'] }))
    const { cluster, send, names, settled } = await jobCluster({
      nodes: ['web', 'web-2', 'worker'],
      stores,
      options: { access: { rules } },
    })
    const notBefore = new Date(cluster.scheduler.wallMs() + 100)
    const [denied = ''] = await send(['denied'], { notBefore })
    await send(numbered('allowed', 5), { notBefore }, 'web-2')
    expect(await settled('web-2')).toMatchObject([
      { messageId: denied, failures: [{ code: 'ERR_NODOSUM_ACL_DENIED' }] },
    ])
    expect(names().sort()).toEqual(numbered('allowed', 5))
    expect(await settled('web')).toEqual([])
    await expect(cluster.run(cluster.node('web').jobs.cancel(denied))).rejects.toMatchObject({
      code: 'ERR_NODOSUM_ACL_DENIED',
    })
  })
})

it('delivers a job although a node without the right always claims it first', async () => {
  const { pool } = await server()
  const options = { schema: 'denied_first' }
  await createPostgresTables(pool, options)
  const distant = {
    query: (text: string, values: unknown[]) =>
      pool.query('SELECT pg_sleep(0.1)').then(() => pool.query(text, values)),
  }
  const { cluster, send, names } = await jobCluster({
    nodes: ['web', 'web-2', 'worker'],
    stores: async () => (id) =>
      id === 'worker' ? undefined : postgresStore(id === 'web' ? pool : distant, options),
    options: { access: { rules: [{ application: 'work', from: ['web-2'] }] } },
  })
  await send(['allowed'], { notBefore: new Date(cluster.scheduler.wallMs() + 1_000) }, 'web-2')
  await expect.poll(names).toEqual(['allowed'])
})

it('runs jobs with one idempotency key once on PostgreSQL, also if its owner changes', async () => {
  const { cluster, send, started, runs, names, settled } = await jobCluster({
    nodes: ['web', 'worker-1', 'worker-2'],
    stores: postgresStores(server),
  })
  await send(['held'], { idempotencyKey: 'order' })
  await started(1)
  void cluster.node(runs[0]?.node ?? '').drain()
  await cluster.until(
    'the key has moved',
    () => cluster.node('web').application('work').nodes().length === 1,
  )
  await send(['held'], { idempotencyKey: 'order' })
  await send(['later'], { idempotencyKey: 'other' })
  await cluster.until('a later job has run', () => names().includes('later'))
  for (const run of runs) run.finish()
  await settled()
  expect(names()).toEqual(['held', 'later'])
})

it('leaves a job with its worker when its lease lapses, as in a database outage', async () => {
  const { pool } = await server()
  await createPostgresTables(pool)
  const { send, started, runs, settled } = await jobCluster({
    nodes: ['web', 'worker-1', 'worker-2'],
    stores: async () => () => postgresStore(pool),
  })
  await send(numbered('held', 6))
  await started(6)
  const renewed = 'SELECT FROM nodosum.messages WHERE due_ms > 1 AND running AND attempts = 1'
  for (let outage = 0; outage < 3; outage++) {
    await pool.query('UPDATE nodosum.messages SET due_ms = 1')
    await expect.poll(async () => (await pool.query(renewed)).rowCount).toBe(6)
  }
  for (const run of runs) run.finish()
  await settled()
  expect(runs.map(({ context }) => context.signal.aborted)).toEqual(Array(6).fill(false))
})

// @module-tag ci
import {
  contract,
  createJobClient,
  type JobContext,
  job,
  PermanentError,
  RetryAfterError,
} from 'nodosum'
import { createPostgresTables, postgresStore } from 'nodosum/postgres'
import { createTestCluster, type TestCluster } from 'nodosum/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { numbered, sqliteStores } from './job-cluster.ts'
import { coded, inTransaction } from './report-cluster.ts'

const postgres = onePostgres()
const importsWith = (groupConcurrencyMax?: number) =>
  contract('imports', {
    page: job({ payload: z.string(), groupConcurrencyMax }),
    image: job({ payload: z.string(), groupConcurrencyMax }),
  })
const imports = importsWith(2)
let schemas = 0

interface Setup {
  readonly handle?: (name: string, context: JobContext<never>) => unknown
  readonly options?: object
  /** Of each of the two workers. */
  readonly slots?: number
  readonly prepare?: (schema: string) => Promise<unknown>
}

/** The first word of a payload is its tenant. A job runs until `finish`, unless `handle` is given. */
async function tenants(kind: string, { handle, options, prepare, slots = 256 }: Setup = {}) {
  const schema = `tenants_${++schemas}`
  const pool = kind === 'PostgreSQL' ? (await postgres()).pool : undefined
  if (pool) await createPostgresTables(pool, { schema })
  await prepare?.(schema)
  const started: string[] = []
  const attempts: number[] = []
  const nodes: string[] = []
  const running = new Map<string, () => void>()
  const most: Record<string, number> = {}
  const handlerOf = (node: string) => async (name: string, context: JobContext<never>) => {
    const [tenant = ''] = name.split(' ')
    const { promise, resolve } = Promise.withResolvers<void>()
    started.push(name)
    attempts.push(context.attempt)
    nodes.push(node)
    running.set(name, resolve)
    const count = [...running.keys()].filter((one) => one.startsWith(`${tenant} `)).length
    most[tenant] = Math.max(most[tenant] ?? 0, count)
    try {
      await (handle ? handle(name, context) : promise)
    } finally {
      running.delete(name)
    }
  }
  const cluster: TestCluster = await createTestCluster({
    nodes: ['web', 'worker-1', 'worker-2'],
    time: pool ? 'real' : 'virtual',
    options: (id) => ({
      ...options,
      ...(pool && { store: postgresStore(pool, { schema, migrate: prepare === undefined }) }),
      applications:
        id === 'web'
          ? []
          : [
              imports.implement(
                { page: handlerOf(id), image: handlerOf(id) },
                { handlerConcurrencyMax: slots },
              ),
            ],
    }),
  })
  onTestFinished(async () => {
    for (const finish of running.values()) finish()
    await cluster.close()
  })
  const web = cluster.node('web')
  const run = <Value>(work: Promise<Value>) => cluster.run(work)
  const until = (what: string, test: () => boolean) => cluster.until(what, test)
  return {
    ...{ cluster, web, run, until, schema, started, attempts, nodes, running, most },
    add: (group: string, count: number, given = {}) =>
      run(web.enqueueMany(imports.page, numbered(group, count), { group, ...given })),
    starts: (count: number) => until(`${count} jobs have started`, () => started.length >= count),
    sleep: (ms: number) => new Promise<void>((end) => void cluster.scheduler.after(ms, end)),
  }
}

describe.each(['one store in memory', 'PostgreSQL'])('on %s', (kind) => {
  it('a limited backlog waits in order, uses no attempt, and lets other tenants pass', async () => {
    const { web, run, add, starts, started, attempts, running, most } = await tenants(kind)
    await add('big', 50)
    await add('small', 1)
    await starts(3)
    expect(started.toSorted()).toEqual(['big 0', 'big 1', 'small 0'])
    const waiting = async () =>
      (await run(web.jobs.list({ application: 'imports', state: 'waiting' }))).jobs
    await expect.poll(waiting).toHaveLength(48)
    expect((await waiting()).map((one) => one.attempts)).toEqual(Array(48).fill(0))
    for (let index = 0; index < 48; index++) {
      running.get(`big ${index}`)?.()
      await starts(index + 4)
    }
    expect(started.slice(3)).toEqual(numbered('big', 50).slice(2))
    expect([most.big, new Set(attempts)]).toEqual([2, new Set([1])])
  })

  it('a limited tenant does not go behind all newer jobs', async () => {
    const { web, run, add, starts, started, running } = await tenants(kind, { slots: 1 })
    await add('old', 4, { groupConcurrencyMax: 1 })
    await starts(1)
    await run(web.enqueueMany(imports.page, numbered('new', 150)))
    await starts(2)
    while (!started.includes('old 3')) {
      const count = started.length
      for (const finish of running.values()) finish()
      await starts(count + 1)
    }
    expect(started.indexOf('old 3')).toBeLessThan(100)
  })

  it('a new tenant does not wait for the backlogs of busy ones', async () => {
    const { add, starts, started, running } = await tenants(kind, { slots: 1 })
    for (const tenant of ['a', 'b', 'c']) await add(tenant, 30, { groupConcurrencyMax: 1 })
    await add('new', 1)
    await starts(2)
    while (!started.includes('new 0')) {
      const count = started.length
      for (const finish of running.values()) finish()
      await starts(count + 1)
    }
    expect(started.indexOf('new 0')).toBeLessThan(45)
  })

  it('a group alone is a label, a job without one has no limit, and a call can set its own', async () => {
    const { web, run, add, starts, most } = await tenants(kind)
    await add('gold', 9, { groupConcurrencyMax: 5 })
    await run(web.enqueueMany(importsWith().page, numbered('label', 6), { group: 'label' }))
    await run(web.enqueueMany(imports.page, numbered('nobody', 6)))
    await starts(17)
    expect(most).toEqual({ gold: 5, label: 6, nobody: 6 })
    await expect(run(web.enqueue(imports.page, 'x', { groupConcurrencyMax: 1 }))).rejects.toThrow(
      /groupConcurrencyMax requires a group/,
    )
    await expect(run(web.send(imports.page, 'x', { groupConcurrencyMax: 1 }))).rejects.toThrow(
      /groupConcurrencyMax requires a group/,
    )
  })

  it('holds with ids, ordering keys, targets, retries, postponements and replays', async () => {
    const [seen, done] = [new Set<string>(), new Set<string>()]
    const { cluster, web, run, until, sleep, most } = await tenants(kind, {
      handle: async (name, context) => {
        await sleep(5)
        const [isFirst, index] = [!seen.has(name), Number(name.split(' ')[1])]
        seen.add(name)
        if (isFirst && index % 5 === 0) throw new RetryAfterError(1)
        if (isFirst && index % 5 === 1) context.postpone(1)
        if (isFirst && index % 5 === 2) throw new PermanentError('no')
        done.add(name)
      },
    })
    let dead = 0
    for (const id of ['worker-1', 'worker-2']) cluster.node(id).on('dead-letter', () => void dead++)
    const each = (name: string, index: number) =>
      [
        { id: name },
        { orderingKey: `key ${index % 3}` },
        { to: `worker-${1 + (index % 8 > 3 ? 1 : 0)}` },
        {},
      ][index % 4] as object
    await run(web.enqueueMany(imports.page, numbered('acme', 60), { group: 'acme', each }))
    await until('the first round is over', () => done.size === 48 && seen.size === 60)
    await until('12 have died', () => dead === 12)
    await run(web.deadLetters.replay({ perSecond: 1_000 }))
    await until('all are done', () => done.size === 60)
    expect(most.acme).toBe(2)
  })

  it('runNow keeps a waiting job in its place, and a job that postpones itself goes behind', async () => {
    const gates = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    const { web, run, add, starts, started } = await tenants(kind, {
      handle: async (name, context) => {
        await gates[['acme 0', 'acme 1'].indexOf(name)]?.promise
        if (name === 'acme 0' && !started.includes('acme 1')) context.postpone(1)
      },
    })
    // Only a poll starts a delayed job, and it has then made all due jobs ready.
    const poll = async () => {
      const count = started.length
      await run(web.enqueue(imports.page, 'poll', { delayMs: 50 }))
      await starts(count + 1)
    }
    const [, , third] = await add('acme', 5, { groupConcurrencyMax: 1 })
    await starts(1)
    await run(web.jobs.runNow(third?.messageId as string))
    await poll()
    gates[0]?.resolve()
    await starts(3)
    await poll()
    gates[1]?.resolve()
    await starts(8)
    expect(started.join()).toBe('acme 0,poll,acme 1,poll,acme 2,acme 3,acme 4,acme 0')
  })

  it('a job that a deploy interrupts keeps its place in its group', async () => {
    const polled = Promise.withResolvers<void>()
    const { cluster, web, run, add, starts, started, nodes } = await tenants(kind, {
      handle: async (name, { draining }) => {
        if (name === 'poll') return polled.resolve()
        // The next job may start before a poll has made the interrupted one ready.
        if (started.length > 1) return await polled.promise
        await new Promise((end) => draining.addEventListener('abort', end))
        draining.throwIfAborted()
      },
    })
    await add('acme', 4, { groupConcurrencyMax: 1 })
    await starts(1)
    await run(cluster.node(nodes[0] as string).drain())
    await run(web.enqueue(imports.page, 'poll', { delayMs: 600 }))
    await starts(6)
    expect(started.slice(-2)).toEqual(['acme 2', 'acme 3'])
  })

  it('a paused method does not stall its tenant', async () => {
    const { web, run, until, sleep, add, started, most } = await tenants(kind, {
      handle: () => sleep(5),
    })
    await run(web.jobs.pause(imports.page))
    await add('acme', 10)
    await run(web.enqueueMany(imports.image, numbered('acme image', 10), { group: 'acme' }))
    await until('the images are done', () => started.length === 10)
    expect(started.every((name) => name.includes('image'))).toBe(true)
    await run(web.jobs.resume(imports.page))
    await until('the pages are done', () => started.length === 20)
    expect(most.acme).toBe(2)
  })

  it('refreshOptions gives delayed jobs a new limit', async () => {
    const { web, run, add, starts, most } = await tenants(kind)
    await add('acme', 12, { delayMs: 3_600_000 })
    await run(web.jobs.retryAll(importsWith(7).page, { state: 'delayed', refreshOptions: true }))
    await starts(7)
    await add('other', 1)
    await starts(8)
    expect(most.acme).toBe(7)
  })

  it('refreshOptions raises or removes the limit of a backlog, and keeps its order', async () => {
    const { web, run, add, starts, started } = await tenants(kind)
    await add('acme', 12)
    await starts(2)
    const waiting = { state: 'waiting' } as const
    await expect(run(web.jobs.retryAll(imports, waiting))).rejects.toMatchObject(
      coded('CONFIG_INVALID'),
    )
    await expect.poll(async () => (await run(web.jobs.list(waiting))).jobs).toHaveLength(10)
    await run(web.jobs.retryAll(importsWith(7), { ...waiting, refreshOptions: true }))
    await starts(7)
    await add('other', 1)
    await starts(8)
    expect(started.toSorted()).toEqual([...numbered('acme', 7), 'other 0'])
    await run(web.jobs.retryAll(importsWith(), { ...waiting, refreshOptions: true }))
    await starts(13)
  })

  it('the jobs of a stored schedule count', async () => {
    const { web, run, add, starts, started, running } = await tenants(kind)
    await add('acme', 2)
    await starts(2)
    const schedule = { id: 'nightly', cron: '0 3 1 1 *', group: 'acme' }
    await run(web.jobs.setSchedule(imports.page, 'acme tick', schedule))
    await run(web.jobs.runSchedule(imports.page, 'nightly'))
    await add('other', 1)
    await starts(3)
    running.get('acme 0')?.()
    await starts(4)
    expect(started.slice(2)).toEqual(['other 0', 'acme tick'])
  })

  it('a limited backlog is no health problem', async () => {
    const options = { layers: { messaging: { backlogToleratedMs: 1_500 } } }
    const { cluster, web, run, add, starts } = await tenants(kind, { options })
    const check = () => web.health().checks.find(({ name }) => name === 'jobs')
    const ageOf = async () => {
      const [counts] = await run(web.jobs.count())
      return counts?.oldestDueMs ? Date.now() - counts.oldestDueMs : 0
    }
    await add('acme', 10)
    await starts(2)
    await cluster.advance(4_000)
    expect([check()?.status, check()?.detail]).toEqual(['ok', '1 application'])
    if (kind === 'PostgreSQL') expect(await ageOf()).toBe(0)
  })
})

describe('on PostgreSQL', () => {
  const blocked = async (schema: string) => {
    const sql = `SELECT due_ms FROM ${schema}.messages WHERE due_ms = blocked_until_ms ORDER BY position`
    return (await (await postgres()).pool.query(sql)).rows.map(({ due_ms }) => Number(due_ms))
  }

  it('holds for job clients, transactions and encrypted jobs, and stores no name', async () => {
    const { pool } = await postgres()
    const secret = Buffer.alloc(32, 7)
    const payloadKeys = { current: async () => ({ id: 'k', secret }), byId: async () => secret }
    const { web, schema, starts, most } = await tenants('PostgreSQL', { options: { payloadKeys } })
    const store = postgresStore(pool, { schema })
    const client = createJobClient({ cluster: web.cluster, store, payloadKeys })
    for (const name of numbered('acme client', 3))
      await client.enqueue(imports.page, name, { group: 'acme' })
    await inTransaction(pool, (transaction) =>
      web.enqueueMany(imports.page, numbered('acme', 3), { group: 'acme', transaction }),
    )
    await expect.poll(() => blocked(schema)).toHaveLength(4)
    await starts(2)
    expect(most.acme).toBe(2)
    const { rows } = await pool.query(`SELECT m::text FROM ${schema}.messages AS m`)
    expect(JSON.stringify(rows)).not.toContain('acme')
  })

  it('a group goes on although nothing has woken it, and stays blocked past its due time', async () => {
    const { pool } = await postgres()
    const { web, run, schema, add, starts, started } = await tenants('PostgreSQL')
    await add('acme', 6)
    await starts(2)
    await expect.poll(() => blocked(schema)).toHaveLength(4)
    expect(Math.max(...(await blocked(schema)))).toBeLessThanOrEqual(Date.now() + 540_000)
    const { rows: before } = await pool.query(
      `UPDATE ${schema}.messages SET due_ms = $1, blocked_until_ms = $1 WHERE NOT running RETURNING position, claimed`,
      [Date.now()],
    )
    await expect
      .poll(async () => Math.min(...(await blocked(schema))))
      .toBeGreaterThan(Date.now() + 59_000)
    const after = await pool.query(
      `SELECT position, claimed FROM ${schema}.messages WHERE NOT running`,
    )
    expect(new Set(after.rows)).toEqual(new Set(before))
    // A node that crashes after deleting its finished jobs wakes none.
    await pool.query(`DELETE FROM ${schema}.messages WHERE running`)
    await starts(4)
    expect(started.slice(2).toSorted()).toEqual(['acme 2', 'acme 3'])
    expect((await run(web.jobs.count()))[0]).toMatchObject({ waiting: 2, running: 2 })
  })

  it('a job that an earlier release has stored without its limit gets it before it starts', async () => {
    const { pool } = await postgres()
    const { web, run, schema, add, most } = await tenants('PostgreSQL')
    await run(web.jobs.pause(imports))
    await add('acme', 6)
    await pool.query(`UPDATE ${schema}.messages SET group_key = NULL, group_max = NULL`)
    await run(web.jobs.resume(imports))
    await expect.poll(() => blocked(schema)).toHaveLength(4)
    await expect.poll(() => most.acme).toBe(2)
  })

  it('new jobs do not overtake the blocked ones', async () => {
    const { web, run, until, sleep, add, started } = await tenants('PostgreSQL', {
      handle: () => sleep(3),
    })
    await add('acme', 30, { groupConcurrencyMax: 1 })
    for (let count = 0; started.length < 30 && count < 2_000; count++)
      await run(
        web.enqueue(imports.page, `acme new ${count}`, { group: 'acme', groupConcurrencyMax: 1 }),
      )
    await until('30 have started', () => started.length >= 30)
    expect(started.slice(0, 30)).toEqual(numbered('acme', 30))
  })
})

it('SQLite refuses a limit that it cannot keep for the cluster', async () => {
  const storeOf = await sqliteStores()
  const cluster = await createTestCluster({
    nodes: ['web'],
    time: 'real',
    options: (id) => ({ store: storeOf(id) }),
  })
  onTestFinished(() => cluster.close())
  const enqueued = cluster.node('web').enqueue(imports.page, 'acme 0', { group: 'acme' })
  await expect(enqueued).rejects.toMatchObject(coded('CONFIG_INVALID'))
  await expect(enqueued).rejects.toThrow(
    /groupConcurrencyMax requires a store that all nodes share/,
  )
})

// @module-tag ci
import { contract, createJobClient, type JobContext, job, PermanentError } from 'nodosum'
import { createPostgresTables, movePostgresJobs, postgresStore } from 'nodosum/postgres'
import { createTestCluster } from 'nodosum/testing'
import pg from 'pg'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { Hook, hooksWith, hourMs, ratedCluster } from './rated-cluster.ts'
import { coded, inTransaction } from './report-cluster.ts'

const postgres = onePostgres()
const hourly = (max: number) => ({ groupRate: { max, perMs: hourMs } })
const upTo = (length: number) => Array.from({ length }, (_, at) => at)
const numbers = (runs: readonly Hook[]) => runs.map(({ n }) => n)
const sorted = (runs: readonly Hook[]) => numbers(runs).sort((one, other) => one - other)

type Setup = Omit<Parameters<typeof ratedCluster>[0], 'pool'>

describe.each(['one store in memory', 'PostgreSQL'])('on %s', (kind) => {
  const start = async (setup: Setup) =>
    await ratedCluster({
      pool: kind === 'PostgreSQL' ? (await postgres()).pool : undefined,
      ...setup,
    })

  it('runs each job once, never early, and also while earlier ones are still running', async () => {
    const [max, perMs] = [5, 300]
    const held = Promise.withResolvers<void>()
    const { cluster, add, starts, of } = await start({
      terms: { groupRate: { max, perMs } },
      handle: () => held.promise,
    })
    onTestFinished(() => held.resolve())
    const beganMs = cluster.nowMs()
    await add('acme', 20)
    await starts('acme', 20)
    const runs = of('acme')
    expect([sorted(runs), new Set(runs.map(({ attempt }) => attempt))]).toEqual([
      upTo(20),
      new Set([1]),
    ])
    const early = runs.filter(({ atMs }, at) => atMs < beganMs + Math.floor(at / max) * perMs - 2)
    expect(early).toEqual([])
    if (kind !== 'PostgreSQL')
      expect(Number(runs.at(-1)?.atMs) - beganMs).toBeLessThan(3 * perMs + 600)
  })

  it('gives the starts of racing workers to the first jobs of each tenant, and lets others pass', async () => {
    const { web, cluster, hooks, add, of, settles } = await start({ terms: hourly(7) })
    const tenants = upTo(10).map((at) => `tenant ${at}`)
    await cluster.run(web.jobs.pause(hooks))
    for (const tenant of tenants) await add(tenant, 30)
    await cluster.run(web.jobs.resume(hooks))
    await settles(230)
    expect(tenants.map((tenant) => sorted(of(tenant)))).toEqual(tenants.map(() => upTo(7)))
    const { jobs } = await cluster.run(web.jobs.list({ group: 'tenant 0', state: 'waiting' }))
    expect(jobs.map(({ attempts }) => attempts)).toEqual(Array(23).fill(0))
  })

  it('counts retries, postponed runs and replayed dead letters', async () => {
    const { web, cluster, add, starts, of, settles } = await start({
      terms: { ...hourly(2), redeliveryMinMs: 1 },
      handle: ({ tenant }, { postpone }) => {
        if (tenant === 'fails') throw new Error('again')
        if (tenant === 'dies') throw new PermanentError('no')
        if (tenant === 'sleeps') postpone(1)
      },
    })
    for (const tenant of ['fails', 'sleeps', 'dies']) await add(tenant, 1)
    for (const count of [1, 2]) {
      await starts('dies', count)
      while ((await cluster.run(web.deadLetters.replay({}))) === 0) await cluster.advance(20)
    }
    await settles(3)
    expect(['fails', 'sleeps', 'dies'].map((tenant) => of(tenant).length)).toEqual([2, 2, 2])
  })

  it("shares a count between a contract's jobs, of which each obeys its own max and period", async () => {
    const { add, starts, of, settles } = await start({ terms: hourly(2) })
    await add('raised', 2)
    await starts('raised', 2)
    await add('raised', 4, hourly(5))
    await add('moved', 2)
    await starts('moved', 2)
    await add('moved', 3, { groupRate: { max: 2, perMs: 2 * hourMs } })
    await settles(2)
    expect([of('raised').length, of('moved').length]).toEqual([5, 4])
  })

  it('starts the waiting jobs by priority, and one at a time with groupConcurrencyMax', async () => {
    const { web, cluster, hooks, add, starts, of } = await start({
      terms: { groupRate: { max: 2, perMs: 200 }, groupConcurrencyMax: 1 },
    })
    await cluster.run(web.jobs.pause(hooks))
    await add('acme', 6, { each: ({ n }: Hook) => ({ priority: n === 4 ? 1 : 0 }) })
    await cluster.run(web.jobs.resume(hooks))
    await starts('acme', 6)
    expect(numbers(of('acme'))).toEqual([4, 0, 1, 2, 3, 5])
  })

  it('gives waiting jobs a new rate with refreshOptions', async () => {
    const { web, cluster, add, starts, of, settles } = await start({ terms: hourly(2) })
    await add('acme', 9)
    await settles(7)
    const refresh = (terms: object) =>
      cluster.run(web.jobs.retryAll(hooksWith(terms), { state: 'waiting', refreshOptions: true }))
    await refresh(hourly(5))
    await starts('acme', 5)
    await settles(4)
    expect(of('acme')).toHaveLength(5)
    await refresh({})
    await starts('acme', 9)
  })

  it('holds the whole group back after wholeGroup, and runs the refused job first', async () => {
    const pauseMs = { north: 700, south: hourMs } as Record<string, number>
    const refusedMs: Record<string, number> = {}
    const { cluster, add, starts, of, settles } = await start({
      terms: { groupRate: { max: 100, perMs: 1_000 }, groupConcurrencyMax: 1, attempts: 1 },
      handle: ({ tenant, n }, { postpone }) => {
        if (n !== 2 || tenant in refusedMs || !(tenant in pauseMs)) return
        refusedMs[tenant] = cluster.nowMs()
        postpone(pauseMs[tenant] as number, { wholeGroup: true })
      },
    })
    for (const tenant of ['south', 'north']) await add(tenant, 5)
    await starts('north', 6)
    await settles(3)
    expect([numbers(of('north')), numbers(of('south'))]).toEqual([
      [0, 1, 2, 2, 3, 4],
      [0, 1, 2],
    ])
    expect(Number(of('north')[3]?.atMs) - Number(refusedMs.north)).toBeGreaterThanOrEqual(698)
  })

  it('postpones only the job itself if it has no rate, and refuses an unknown option', async () => {
    const errors: unknown[] = []
    const handle = ({ n }: Hook, { postpone }: JobContext<never>) => {
      for (const options of [{ group: true }, { wholeGroup: 'yes' }, true])
        try {
          postpone(1, options as never)
        } catch (error) {
          errors.push((error as { code: string }).code)
        }
      if (n === 0) postpone(hourMs, { wholeGroup: true })
    }
    const { add, starts, of } = await start({ terms: { groupConcurrencyMax: 1 }, handle })
    await add('acme', 3)
    await starts('acme', 3)
    expect(numbers(of('acme'))).toEqual([0, 1, 2])
    expect(errors).toEqual(Array(9).fill('ERR_NODOSUM_CONFIG_INVALID'))
  })

  it('keeps its count when all workers are killed', async () => {
    const { cluster, names, add, of, settles } = await start({ terms: hourly(3), workers: 2 })
    await add('acme', 5)
    await settles(2)
    for (const name of names) await cluster.kill(name)
    for (const name of names) await cluster.restart(name)
    await add('acme', 1)
    await settles(3)
    expect(of('acme')).toHaveLength(3)
  })

  it('leaves a job without a group alone, and refuses a rate that it cannot apply', async () => {
    const { web, cluster } = await start({ terms: {}, workers: 1 })
    let count = 0
    const plain = contract('plain', { run: job({ payload: Hook, ...hourly(1) }) })
    web.implement(plain.implement({ run: () => void count++ }))
    const hook = { tenant: 'a', n: 0 }
    await cluster.run(web.enqueueMany(plain.run, [hook, hook, hook]))
    await cluster.until('all have run', () => count === 3)
    await expect(web.enqueue(plain.run, hook, hourly(1))).rejects.toThrow(
      'groupRate requires a group',
    )
    for (const groupRate of [
      5,
      null,
      { max: 0, perMs: 1 },
      { max: 1, duration: 1 },
      { max: 1, perMs: 25 * hourMs },
    ])
      await expect(
        web.enqueue(plain.run, hook, { group: 'a', groupRate } as never),
      ).rejects.toMatchObject(coded('CONFIG_INVALID'))
  })
})

it('a test cluster reaches a daily rate on virtual time', async () => {
  const { cluster, add, of, settles } = await ratedCluster({
    terms: { groupRate: { max: 2, perMs: 24 * hourMs } },
  })
  await add('acme', 5)
  await settles(3)
  await cluster.skip(23 * hourMs)
  expect(of('acme')).toHaveLength(2)
  await cluster.skip(hourMs)
  await settles(1)
  expect(of('acme')).toHaveLength(4)
})

it('a local store refuses a rate', async () => {
  const cluster = await createTestCluster({ nodes: ['web'], time: 'real', sharedStore: false })
  onTestFinished(() => cluster.close())
  await expect(
    cluster.node('web').enqueue(hooksWith(hourly(1)).deliver, { tenant: 'a', n: 0 }),
  ).rejects.toThrow('groupRate requires a store that all nodes share')
})

describe('PostgreSQL', () => {
  const start = async (setup: Setup) =>
    await ratedCluster({ pool: (await postgres()).pool, ...setup })

  it('counts the first starts of a large import before it blocks the rest', async () => {
    const { web, cluster, hooks, add, starts, of, settles } = await start({
      terms: { groupRate: { max: 20, perMs: 1_000 } },
    })
    await cluster.run(web.jobs.pause(hooks))
    await add('acme', 15_000)
    await cluster.run(web.jobs.resume(hooks))
    await starts('acme', 41)
    const times = of('acme').map(({ atMs }) => atMs)
    expect(Number(times[20]) - Number(times[0])).toBeGreaterThan(500)
    await cluster.run(web.jobs.pause(hooks))
    await cluster.run(web.jobs.cancelAll(hooks))
    await cluster.run(web.jobs.resume(hooks))
    await settles(0)
  })

  it('takes over the waits of a node that has gone, whatever the number of groups', async () => {
    const { pool } = await postgres()
    const { cluster, web, hooks, schema, of, runs } = await start({ terms: hourly(1), workers: 2 })
    // So many put the next regular check 20 s away, and the last ones on a later page.
    const tenants = upTo(1_000).map((at) => `tenant ${at}`)
    for (const n of [0, 1]) {
      await web.enqueueMany(
        hooks.deliver,
        tenants.map((tenant) => ({ tenant, n })),
      )
      await cluster.until('each has run once', () => runs.length >= tenants.length)
    }
    const blocked = `SELECT count(*)::int AS count FROM ${schema}.messages WHERE due_ms = blocked_until_ms`
    await expect
      .poll(async () => (await pool.query(blocked)).rows[0].count, { timeout: 20_000 })
      .toBe(1_000)
    // No timer knows of this, as none of the survivors would know of a dead node's.
    await pool.query(`DELETE FROM ${schema}.job_records WHERE id LIKE 'rate %'`)
    await cluster.kill('worker-2')
    await cluster.until('each has run twice', () => runs.length === 2 * tenants.length)
    expect(numbers(of('tenant 999'))).toEqual([0, 1])
  })

  it.each(['repeatable read', 'serializable'])(
    'is exact with %s as the default, and encrypted',
    async (level) => {
      const options = `-c default_transaction_isolation=${level.replace(' ', '\\ ')}`
      const pool = new pg.Pool({ connectionString: (await postgres()).url(), options })
      onTestFinished(() => pool.end())
      const secret = Buffer.alloc(32, 7)
      const payloadKeys = { current: () => ({ id: 'k', secret }), byId: () => secret }
      const { add, of, settles, schema } = await ratedCluster({
        pool,
        terms: hourly(9),
        options: { payloadKeys },
      })
      await Promise.all([add('acme', 30), add('zenith', 30)])
      await settles(42)
      expect([sorted(of('acme')), sorted(of('zenith'))]).toEqual([upTo(9), upTo(9)])
      const { rows } = await pool.query(`SELECT id, value FROM ${schema}.job_records`)
      expect(JSON.stringify(rows)).not.toMatch(/acme|zenith/)
    },
  )

  it('runs other jobs without the migration, and needs no restart after it', async () => {
    const { pool } = await postgres()
    const { web, hooks, schema, add, starts, of, settles } = await start({
      terms: { groupConcurrencyMax: 1 },
      prepare: (name) =>
        pool.query(
          `ALTER TABLE ${name}.messages DROP group_rate; DELETE FROM ${name}.migrations WHERE number = 14`,
        ),
    })
    await add('plain', 3)
    await starts('plain', 3)
    const client = createJobClient({ cluster: web.cluster, store: postgresStore(pool, { schema }) })
    const hook = { tenant: 'acme', n: 0 }
    const rated = hooksWith(hourly(2)).deliver
    for (const call of [
      () => web.enqueue(rated, hook),
      () => client.enqueue(rated, hook),
      () => web.jobs.setSchedule(rated, hook, { id: 'a', everyMs: hourMs }),
    ])
      await expect(call()).rejects.toMatchObject({
        ...coded('STORE_FAILED'),
        message: expect.stringContaining('014-rates.sql'),
      })
    await createPostgresTables(pool, { schema })
    await inTransaction(pool, async (transaction) => {
      for (const n of upTo(5))
        await client.enqueue(hooks.deliver, { ...hook, n }, { ...hourly(2), transaction })
    })
    await settles(3)
    expect(of('acme')).toHaveLength(2)
  })

  it('moves the counts together with the jobs', async () => {
    const { pool } = await postgres()
    const { web, schema, add, settles } = await start({ terms: hourly(1), workers: 1 })
    await add('acme', 2)
    await settles(1)
    await movePostgresJobs(pool, { schema, from: web.cluster, to: 'green' })
    const counts = async (cluster: string) =>
      (
        await pool.query(
          `SELECT name, value FROM ${schema}.job_records WHERE id LIKE 'rate ${cluster} %' ORDER BY 2`,
        )
      ).rows
    expect(await counts('green')).toHaveLength(2)
    expect(await counts('green')).toEqual(await counts(web.cluster))
  })
})

it('warns once of jobs that their rate cannot limit, and quotes a bad rate', async () => {
  const warn = vi.fn()
  const logger = { debug: vi.fn(), info: vi.fn(), error: vi.fn(), warn, child: () => logger }
  const terms = { ...hourly(1), groupBy: undefined }
  const { add, starts } = await ratedCluster({ terms, options: { logger } })
  await add('acme', 3)
  await starts('acme', 3)
  const warnings = warn.mock.calls.filter(([{ event }]) => event === 'job.rate_unused')
  expect(warnings).toEqual([[expect.anything(), expect.stringContaining('set groupBy')]])
  expect(() => hooksWith({ groupRate: { max: '5', perMs: 1 } })).toThrow(
    'not { max: "5", perMs: 1 }',
  )
})

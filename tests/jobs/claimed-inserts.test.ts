// @module-tag ci
/** A worker inserts a single job for itself as claimed. That must only save time. */
import { describe, expect, it } from 'vitest'
import { createPostgresTables, postgresStore } from '../../packages/store/src/index.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { type JobClusterOptions, jobCluster, numbered, work } from './job-cluster.ts'

const server = onePostgres()
let schemas = 0

type Answer = <Result>(run: () => Promise<Result>) => Promise<Result>

async function workers(options: Partial<JobClusterOptions> = {}) {
  const [{ pool }, schema] = [await server(), `claimed_${schemas++}`]
  await createPostgresTables(pool, { schema })
  const seen = { claimedInserts: 0, isDeaf: false, answer: ((run) => run()) as Answer }
  const query = async (text: string, values: unknown[]) => {
    // Without polls, a node knows only of its own jobs.
    while (seen.isDeaf && text.includes('AS newest')) await new Promise((end) => setTimeout(end, 5))
    if (!/INSERT INTO.*starts/s.test(text)) return await pool.query(text, values)
    const result = await seen.answer(() => pool.query(text, values))
    seen.claimedInserts += Number(result.rows[0].attempts)
    return result
  }
  const stores = async () => () => postgresStore({ query }, { schema, queryTimeoutMs: 2_000 })
  const parts = await jobCluster({ nodes: ['worker-1'], stores, ...options })
  const send = (names: string[], given = {}) => parts.send(names, given, 'worker-1')
  const rows = async () => (await pool.query(`TABLE ${schema}.messages`)).rows
  // The first jobs may precede the first poll. A permit of a cluster limit need not be at hand in time.
  const needsPermits = options.limits?.clusterRate ?? options.limits?.clusterConcurrencyMax
  while (seen.claimedInserts === 0 && !(needsPermits && parts.runs.length > 0)) {
    await send(['warm-up'])
    await expect.poll(rows).toEqual([])
  }
  const first = parts.runs.length
  seen.claimedInserts = 0
  const names = () => parts.names().slice(first)
  const started = (count: number) => parts.started(first + count)
  const node = parts.cluster.node('worker-1')
  return { ...parts, node, pool, schema, seen, send, rows, names, started }
}

it('the job is stored as running, with its worker and its first attempt', async () => {
  const { node, send, seen, started, runs } = await workers()
  const [id] = await send(['held'])
  expect(seen.claimedInserts).toBe(1)
  expect(await node.jobs.get(id as string)).toMatchObject({ state: 'running', worker: 'worker-1' })
  await started(1)
  expect(runs.at(-1)?.context).toMatchObject({ attempt: 1, redelivered: false })
})

it.each([
  { priority: 0, order: ['older', 'newer'] },
  { priority: 1, order: ['newer', 'older'] },
])("it overtakes another sender's job only with a higher priority: %o", async (wanted) => {
  const limits = { handlerConcurrencyMax: 1 }
  const { node, pool, schema, seen, send, names, started } = await workers({ limits })
  const [id] = await send(['older'], { notBefore: new Date(Date.now() + 3_600_000) })
  seen.isDeaf = true
  await node.jobs.count()
  const ready = `UPDATE ${schema}.messages SET due_ms = 0, run_at_ms = accepted_ms WHERE id = $1`
  await pool.query(ready, [id])
  await send(['newer'], { priority: wanted.priority })
  seen.isDeaf = false
  await started(2)
  expect(names()).toEqual(wanted.order)
})

it.each([
  ['handlerConcurrencyMax', { handlerConcurrencyMax: 1 }],
  ['clusterConcurrencyMax', { clusterConcurrencyMax: 1 }],
])('it obeys %s', async (_name, limits) => {
  const { node, send, runs, names, started } = await workers({ limits })
  await send(['held'])
  await started(1)
  const [id] = await send(['next'])
  expect(await node.jobs.get(id as string)).toMatchObject({ state: 'waiting', attempts: 0 })
  runs.at(-1)?.finish()
  await started(2)
  expect([names(), runs.at(-1)?.beside]).toEqual([['held', 'next'], []])
})

it('it obeys clusterRate', async () => {
  const limits = { clusterRate: { max: 2, perMs: 300 } }
  const { send, runs, started, rows } = await workers({ limits })
  for (const name of numbered('job', 5)) {
    await send([name])
    await expect.poll(rows, { interval: 2 }).toEqual([])
  }
  await started(5)
  const gaps = runs.slice(2).map(({ atMs }, index) => atMs - Number(runs[index]?.atMs))
  expect(Math.min(...gaps)).toBeGreaterThan(250)
})

it.each([work, work.run])('it obeys a pause: %#', async (queue) => {
  const { node, send, rows } = await workers()
  await node.jobs.pause(queue)
  await send(['paused'])
  expect(await rows()).toMatchObject([{ running: false, attempts: 0 }])
})

it('a draining worker leaves the job to another', async () => {
  const { node, send, runs, started, seen } = await workers({ nodes: ['worker-1', 'worker-2'] })
  await node.drain()
  await send(['late'])
  await started(1)
  expect([runs.at(-1)?.node, seen.claimedInserts]).toEqual(['worker-2', 0])
})

it('a worker that closes right after the call costs the job no attempt, and no lease', async () => {
  const { node, runs, started, rows, seen } = await workers({ nodes: ['worker-1', 'worker-2'] })
  await node.send(work.run, 'last')
  await node.close()
  await started(1)
  await expect.poll(rows, { timeout: 10_000 }).toEqual([])
  expect([seen.claimedInserts, runs.at(-1)?.context.attempt]).toEqual([1, 1])
})

it('a burst, a loop and a job with one attempt are claimed as usual', async () => {
  const { node, send, seen, started, rows } = await workers()
  await send(numbered('burst', 5))
  await expect.poll(rows).toEqual([])
  await node.send(work.once, 'fragile')
  await expect.poll(rows).toEqual([])
  expect(seen.claimedInserts).toBe(0)
  for (const name of numbered('loop', 10)) await node.send(work.run, name)
  await started(16)
  expect(seen.claimedInserts).toBe(1)
})

describe('an insert that commits although its caller gets an error', () => {
  const late: Answer = async (run) => {
    await new Promise((end) => setTimeout(end, 3_500))
    return await run()
  }
  const lost: Answer = async (run) => {
    await run()
    throw Object.assign(new Error('read ECONNRESET'), { code: 'ECONNRESET' })
  }

  it.each([
    ['late', late],
    ['lost', lost],
  ])('runs as a first attempt if the response is %s', async (_name, answer) => {
    const { send, seen, runs, names } = await workers()
    seen.answer = answer
    await expect(send(['job'])).rejects.toMatchObject({ code: 'ERR_NODOSUM_STORE_FAILED' })
    // Its lease would last 30 s.
    await expect.poll(names, { timeout: 20_000 }).toEqual(['job'])
    expect(runs.at(-1)?.context).toMatchObject({ attempt: 1, redelivered: false })
  })
})

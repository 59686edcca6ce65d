// @module-tag ci
/** How many statements a job costs the database. */
import { expect, it } from 'vitest'
import { createPostgresTables, postgresStore } from '../../packages/store/src/index.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { jobCluster, numbered } from './job-cluster.ts'

const server = onePostgres()
let schemas = 0

async function counting(nodes: readonly string[], handlerConcurrencyMax = 10) {
  const [{ pool }, schema] = [await server(), `counted_${schemas++}`]
  await createPostgresTables(pool, { schema })
  const seen = { writes: 0 }
  const query = (text: string, values: unknown[]) => {
    if (/(INSERT INTO|UPDATE|DELETE FROM) \S+messages/.test(text)) seen.writes += 1
    return pool.query(text, values)
  }
  const stores = async () => () => postgresStore({ query }, { schema })
  const isEmpty = async () => (await pool.query(`TABLE ${schema}.messages`)).rowCount === 0
  const emptied = () => expect.poll(isEmpty, { interval: 2 }).toBe(true)
  return {
    seen,
    emptied,
    ...(await jobCluster({ nodes, stores, limits: { handlerConcurrencyMax } })),
  }
}

it.each([
  { from: 'worker-1', isKeyed: false, writes: 2 },
  { from: 'web', isKeyed: false, writes: 3 },
  { from: 'worker-1', isKeyed: true, writes: 4 },
])('a single job takes $writes writes: %o', async ({ from, isKeyed, writes }) => {
  const { seen, send, emptied } = await counting(['web', 'worker-1', 'worker-2'])
  const costs: number[] = []
  for (const name of numbered('job', 21)) {
    const before = seen.writes
    await send([name], isKeyed ? { orderingKey: name } : {}, from)
    await emptied()
    costs.push(seen.writes - before)
  }
  // Polls and housekeeping add to some jobs.
  expect(costs.sort((one, other) => one - other)[7]).toBe(writes)
})

it('a job in a backlog takes one write, even with a single slot', async () => {
  const { seen, send, emptied, runs } = await counting(['web', 'worker-1'], 1)
  await send(numbered('job', 60))
  await emptied()
  expect(runs.length).toBe(60)
  expect(seen.writes).toBeLessThan(90)
})

// @module-tag ci
/** The periodic tasks that every node runs on a shared store. */
import { expect, it, onTestFinished } from 'vitest'
import { canLogIn, onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { createPostgresTables, movePostgresJobs, postgresStore } from '../src/index.ts'
import { poolOn, runningOutbox } from './postgres-set-up.ts'

const server = onePostgres()
const job = { application: 'mail', payload: Uint8Array.of(1) }
/** Shortens the interval of the housekeeping. */
const often = { idempotencyWindowMs: 1_000 }

async function setUp(schema: string) {
  const { pool } = await server()
  await createPostgresTables(pool, { schema })
  const addDeadLetters = (cluster: string, first: number, last: number) =>
    pool.query(
      `INSERT INTO ${schema}.dead_letters SELECT n, 'id-' || n, 'mail', '{"deliveriesMax":1}', '', 0, 0, 1, '[]', $1, 'x', $2
      FROM generate_series($3::int, $4::int) n`,
      [Date.now(), cluster, first, last],
    )
  return { pool, addDeadLetters, source: postgresStore(pool, { schema }) }
}

it('keeps the newest deadLettersMax of a cluster, however many nodes prune', async () => {
  const { pool, source, addDeadLetters } = await setUp('pruned')
  await addDeadLetters('shop', 1, 150)
  await addDeadLetters('other', 151, 160)
  // Each node has counted 150 before the first one deletes any.
  const stores = await Promise.all([1, 2, 3].map(() => source.open({ cluster: 'shop' })))
  for (const store of stores) {
    const { outbox } = await runningOutbox({ open: async () => store }, { deadLettersMax: 100 })
    await expect
      .poll(async () => (await pool.query('TABLE pruned.dead_letters')).rowCount)
      .toBeLessThanOrEqual(110)
    await expect.poll(() => outbox.snapshot().dead).toBeLessThanOrEqual(100)
    await outbox.close()
  }
  const { rows } = await pool.query(
    'SELECT count(*)::int, min(position)::int FROM pruned.dead_letters',
  )
  expect(rows).toEqual([{ count: 110, min: 51 }])
})

it('logs a task that keeps failing and degrades health, while the other tasks run', async () => {
  const { pool, addDeadLetters } = await setUp('denied')
  await addDeadLetters('shop', 1, 3)
  await pool.query(`CREATE ROLE keeper ${canLogIn}; GRANT USAGE ON SCHEMA denied TO keeper;
    GRANT ALL ON ALL TABLES IN SCHEMA denied TO keeper; REVOKE DELETE ON denied.handled FROM keeper`)
  const source = postgresStore(poolOn(await server(), { user: 'keeper' }), { schema: 'denied' })
  const { outbox, lines } = await runningOutbox(source, { ...often, deadLettersMax: 1 })
  await expect.poll(() => outbox.health().detail).toMatch(/records: .*permission denied/)
  expect(lines.filter((line) => line.startsWith('store.failed'))).toEqual([
    'store.failed: cannot delete old idempotency records',
  ])
  expect(await outbox.deadLetters.list()).toHaveLength(1)
  await pool.query('GRANT DELETE ON denied.handled TO keeper')
  await expect.poll(() => outbox.health().status).toBe('ok')
})

it('reports the jobs of a stopped cluster, and runs them once they are moved', async () => {
  const { pool, source, addDeadLetters } = await setUp('colours')
  const register = async (cluster: string) => {
    const registry = source.openRegistry?.({ cluster })
    onTestFinished(() => registry?.close())
    const self = { bootId: '1', nodeId: 'a', hosts: ['::1'], port: 1, keyIds: [], isMember: true }
    await registry?.renew(self)
    return registry
  }
  const blueRow = await register('blue')
  await register('green')
  const blue = await runningOutbox(source, { cluster: 'blue' })
  const notBeforeMs = Date.now() + 86_400_000
  const delayed = await blue.outbox.enqueue({ ...job, call: { deliveriesMax: 1, notBeforeMs } })
  await blue.outbox.close()
  const ready = await blue.outbox.enqueue(job)
  await addDeadLetters('blue', 1_000, 1_000)
  const store = await source.open({ cluster: 'green' })
  expect(await store.shared?.queues.abandoned(Date.now())).toEqual([])

  await blueRow?.close()
  const green = await runningOutbox({ open: async () => store }, often)
  const problems = () => green.outbox.jobHealth()[0]?.problems ?? []
  await expect
    .poll(problems)
    .toMatchObject([{ detail: expect.stringMatching(/2 jobs of .* blue/) }])
  expect(green.lines).toEqual([expect.stringMatching(/^message.stranded.*movePostgresJobs/)])

  const move = { from: 'blue', to: 'green', schema: 'colours' }
  expect(await movePostgresJobs(pool, move)).toEqual({ jobs: 2, deadLetters: 1 })
  await expect.poll(() => green.handled).toEqual([ready])
  await expect.poll(problems).toEqual([])
  expect(
    await store.jobs?.({ id: delayed, nowMs: Date.now() }, { after: 0, limit: 1 }),
  ).toMatchObject([{ state: 'delayed', runAtMs: notBeforeMs }])
  expect(await green.outbox.deadLetters.list()).toHaveLength(1)
  await expect(movePostgresJobs(pool, { ...move, to: 'blue' })).rejects.toThrow(/both blue/)
})

it('without a table of nodes in use, reports another cluster only when its jobs are overdue', async () => {
  const { source } = await setUp('seeded')
  const blue = await runningOutbox(source, { cluster: 'blue' })
  await blue.outbox.close()
  await blue.outbox.enqueue({
    ...job,
    call: { deliveriesMax: 1, notBeforeMs: Date.now() + 60_000 },
  })
  const green = await source.open({ cluster: 'green' })
  onTestFinished(() => green.close())
  expect(await green.shared?.queues.abandoned(Date.now())).toEqual([])
  expect(await green.shared?.queues.abandoned(Date.now() + 3_600_000)).toEqual([
    { cluster: 'blue', count: 1 },
  ])
})

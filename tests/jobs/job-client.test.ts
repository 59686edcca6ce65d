// @module-tag ci

import { createJobClient } from 'nodosum'
import pg from 'pg'
import { expect, it, onTestFinished, vi } from 'vitest'
import { movePostgresJobs, postgresStore } from '../../packages/store/src/index.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { coded, inTransaction, reportCluster, reports } from './report-cluster.ts'

const postgres = onePostgres()

const secret = Buffer.alloc(32, 7)
const payloadKeys = { current: () => ({ id: 'k', secret }), byId: () => secret }

/** Does to the database what a server without keys does. */
async function startAndStopServer(schema: string, cluster: string): Promise<void> {
  const { pool } = await postgres()
  await (await postgresStore(pool, { schema }).open({ cluster, hasPayloadKeys: false })).close()
}

it('a client with only the database uses jobs, and all that they store is encrypted', async () => {
  const { pool } = await postgres()
  const { web, schema, started } = await reportCluster({
    store: postgres,
    options: {
      payloadKeys,
      access: { rules: [{ application: 'reports', from: ['database-client'] }] },
    },
    handle: async ({ context }) => {
      context.progress(50)
      const value = await context.step('load', () => 'private step')
      if (context.attempt === 1) throw new Error('private error')
      return value
    },
  })
  const options = { cluster: web.cluster, store: postgresStore(pool, { schema }) }
  const { enqueue, jobs } = createJobClient({ ...options, payloadKeys })
  expect(await enqueue(reports.export, 'held', { id: 'private id' })).toMatchObject({
    status: 'added',
  })
  const { end, context } = await started(2)
  expect(context.from).toBe('database-client')
  const stored = await pool.query(`SELECT m::text FROM ${schema}.messages AS m`)
  expect(stored.rows).toEqual([{ m: expect.not.stringContaining('private') }])
  expect(await jobs.result(reports.export, 'private id', { onProgress: () => end.resolve() })).toBe(
    'private step',
  )
  expect((await jobs.get(reports.export, 'private id'))?.failures[0]?.stack).toContain(
    'private error',
  )
  await jobs.setSchedule(reports.mail, 'private tick', { id: 'a', everyMs: 1_000 })
  expect((await started(3)).name).toBe('private tick')
  const { rows } = await pool.query(`SELECT DISTINCT name, left(value, 14) FROM (
    SELECT name, value FROM ${schema}.job_records UNION SELECT 'schedule', value FROM ${schema}.schedules) AS kept
    WHERE name !~ '^(latest|[0-9]{14}[.])' AND value <> '' ORDER BY name`)
  expect(rows).toEqual(
    ['outcome', 'progress', 'schedule', 'step load'].map((name) => ({
      name,
      left: 'nodosum-sealed',
    })),
  )
  await expect(
    createJobClient(options).jobs.result(reports.export, 'private id'),
  ).rejects.toMatchObject(coded('PAYLOAD_KEY_MISSING'))
})

it('a client without the keys stores nothing while the servers encrypt, even if it may only insert', async () => {
  const { pool, config } = await postgres()
  const { web, schema } = await reportCluster({ store: postgres, options: { payloadKeys } })
  await pool.query(`CREATE ROLE keyless; GRANT USAGE ON SCHEMA ${schema} TO keyless;
    GRANT INSERT, SELECT (position) ON ${schema}.messages TO keyless`)
  const single = new pg.Pool({ ...config, max: 1, options: '-c role=keyless' })
  onTestFinished(() => single.end())
  const clientOf = (own: pg.Pool, cluster: string = web.cluster) =>
    createJobClient({ cluster, store: postgresStore(own, { schema }) })
  const [producer, { enqueue, jobs }] = [clientOf(single), clientOf(pool)]
  const later = { delayMs: 3_600_000 }
  const refused = (call: Promise<unknown>) => expect(call).rejects.toThrow(/no payloadKeys/)
  await inTransaction(single, async (transaction) => {
    await refused(producer.enqueue(reports.mail, 'private', { ...later, transaction }))
    await transaction.query('SELECT 1')
  })
  await refused(producer.enqueue(reports.mail, 'private', later))
  await refused(enqueue(reports.export, 'private', { ...later, id: 'a' }))
  await refused(jobs.setSchedule(reports.mail, 'private', { id: 'a', everyMs: 60_000 }))
  const stored = `SELECT FROM ${schema}.messages UNION ALL SELECT FROM ${schema}.schedules`
  expect((await pool.query(stored)).rowCount).toBe(0)

  await startAndStopServer(schema, 'other')
  await clientOf(single, 'other').enqueue(reports.mail, 'public', later)
  await pool.query(`UPDATE ${schema}.known_clusters SET is_encrypted = false`)
  await producer.enqueue(reports.mail, 'public', later)
})

it('a method that keeps nothing leaves no row, and a client can name a worker', async () => {
  const [{ web, schema, started }, { pool }] = [
    await reportCluster({ store: postgres }),
    await postgres(),
  ]
  const { enqueue, jobs } = createJobClient({
    cluster: web.cluster,
    store: postgresStore(pool, { schema }),
  })
  await inTransaction(
    pool,
    (transaction) => enqueue(reports.mail, 'rolled back', { transaction }),
    'ROLLBACK',
  )
  const { id } = await enqueue(reports.mail, 'a', { to: 'worker-1' })
  expect((await started(1)).name).toBe('a')
  await expect.poll(() => jobs.get(id)).toBeNull()
  expect((await pool.query(`SELECT FROM ${schema}.job_records`)).rowCount).toBe(0)
  await expect(enqueue(reports.mail, 1 as never)).rejects.toMatchObject(coded('PAYLOAD_INVALID'))
  await expect(enqueue(reports.mail, 'x'.repeat(1_048_570))).rejects.toMatchObject(
    coded('MESSAGE_TOO_LARGE'),
  )
  expect(() => createJobClient({ cluster: 'a' } as never)).toThrow('requires store')
})

it('schedules and own ids move to another cluster with its jobs', async () => {
  const [{ web, schema }, { pool }] = [await reportCluster({ store: postgres }), await postgres()]
  await startAndStopServer(schema, 'blue')
  const blue = createJobClient({ cluster: 'blue', store: postgresStore(pool, { schema }) })
  await blue.enqueue(reports.export, 'a', { id: 'a' })
  await blue.jobs.setSchedule(reports.mail, 'a', { id: 'a', cron: '0 0 1 7 *' })
  expect(await web.jobs.get(reports.export, 'a')).toBeNull()
  await movePostgresJobs(pool, { from: 'blue', to: web.cluster, schema })
  await expect.poll(() => web.jobs.get(reports.export, 'a')).toMatchObject({ result: 'A' })
  expect([await blue.jobs.listSchedules(), await web.jobs.listSchedules()]).toMatchObject([
    { schedules: [] },
    { schedules: [{ id: 'a' }] },
  ])
})

it('a job that a client stored eight days ago still runs, unless it has an expiry', async () => {
  const { pool } = await postgres()
  const { web, schema, started } = await reportCluster({ store: postgres })
  const { enqueue } = createJobClient({
    cluster: web.cluster,
    store: postgresStore(pool, { schema }),
  })
  const dayMs = 86_400_000
  await inTransaction(pool, async (transaction) => {
    // The client reads the clock at the call once its store is open, so no node sees the moved clock.
    await enqueue(reports.mail, 'later', { delayMs: dayMs, transaction })
    const clock = vi.spyOn(Date, 'now').mockReturnValue(Date.now() - 8 * dayMs)
    const stored = [
      enqueue(reports.mail, 'stale', { expiresInMs: dayMs, transaction }),
      enqueue(reports.mail, 'patient', { transaction }),
    ]
    clock.mockRestore()
    await Promise.all(stored)
  })
  expect((await started(1)).name).toBe('patient')
  await expect.poll(async () => (await web.jobs.list({ state: 'dead' })).jobs).toHaveLength(1)
})

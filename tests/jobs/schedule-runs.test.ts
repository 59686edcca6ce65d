// @module-tag ci

import { createJobClient } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { movePostgresJobs, postgresStore } from '../../packages/store/src/index.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { inTransaction, reportCluster, reports, type Setup } from './report-cluster.ts'

const postgres = onePostgres()
const id = 'tenant/ü'
const rarely = { id, cron: '0 9 29 2 *' }

async function start(
  setup: Setup,
  method: typeof reports.mail | typeof reports.export = reports.mail,
) {
  const parts = await reportCluster(setup)
  const { cluster, web, run } = parts
  const get = () => run(web.jobs.getSchedule(method, id))
  const last = async () => (await get())?.lastRun
  const becomes = async (state: string) => {
    const next = () => cluster.advance(setup.store === 'shared' ? 500 : 0).then(last)
    await expect.poll(next).toMatchObject({ state })
    return await last()
  }
  const runNow = async () => String(await run(web.jobs.runSchedule(method, id)))
  return { ...parts, jobs: web.jobs, get, last, becomes, runNow }
}

describe.each([
  ['one store in memory', 'shared'],
  ['PostgreSQL', postgres],
] as const)('on %s', (_, store) => {
  it('a schedule shows its newest job, although its method keeps nothing', async () => {
    const { cluster, jobs, run, started, get, last, becomes, runNow } = await start({ store })
    expect(await run(jobs.runSchedule(reports.mail, id))).toBeNull()
    await run(jobs.setSchedule(reports.mail, 'held', rarely))
    const before = await get()
    expect(before).not.toHaveProperty('lastRun')
    const olderId = await runNow()
    const older = await started(1)
    expect(older.context.schedule?.id).toBe(id)
    expect(await get()).toMatchObject({
      ...before,
      lastRun: { messageId: olderId, state: 'running' },
    })
    const messageId = await runNow()
    await run(jobs.stop(messageId))
    older.end.resolve()
    while ((await run(jobs.get(olderId))) !== null) await cluster.advance(20)
    expect(await last()).toMatchObject({ messageId, state: 'cancelled' })

    await run(jobs.setSchedule(reports.mail, 'tick', { id, everyMs: 1_000 }))
    await becomes('completed')
    await run(jobs.setSchedule(reports.mail, 'other', rarely))
    const tick = await becomes('completed')
    expect([Number(tick?.plannedMs) % 1_000, tick?.durationMs]).toEqual([0, expect.any(Number)])
    await run(jobs.removeSchedule(reports.mail, id))
    await run(jobs.setSchedule(reports.mail, 'other', rarely))
    expect(await last()).toBeUndefined()
  })

  it('a pause outlasts setting the schedule again, and keeps its last run', async () => {
    const { cluster, jobs, run, get, last, becomes, runNow } = await start({ store })
    expect(await run(jobs.pauseSchedule(reports.mail, id))).toBe(false)
    expect(await run(jobs.resumeSchedule(reports.mail, id))).toBe(false)
    await run(jobs.setSchedule(reports.mail, 'a', rarely))
    const active = await get()
    expect(await run(jobs.pauseSchedule(reports.mail, id))).toBe(true)
    await run(jobs.setSchedule(reports.mail, 'a', rarely))
    expect(await get()).toEqual({ ...active, isPaused: true })

    await run(jobs.setSchedule(reports.mail, 'a', { id, everyMs: 1_000 }))
    await run(jobs.setSchedule(reports.mail, 'b', { id: 'other', everyMs: 1_000 }))
    const otherRun = async () => {
      await cluster.advance(store === 'shared' ? 500 : 0)
      return (await run(jobs.getSchedule(reports.mail, 'other')))?.lastRun
    }
    await expect.poll(otherRun).toBeDefined()
    expect(await last()).toBeUndefined()

    const messageId = await runNow()
    await becomes('completed')
    await run(jobs.setSchedule(reports.mail, 'a', rarely))
    expect(await run(jobs.resumeSchedule(reports.mail, id))).toBe(true)
    expect(await run(jobs.resumeSchedule(reports.mail, id))).toBe(true)
    expect(await get()).toEqual({ ...active, lastRun: expect.objectContaining({ messageId }) })
    await runNow()
    await run(jobs.pauseSchedule(reports.mail, id))
    await run(jobs.resumeSchedule(reports.mail, id))
    expect(await last()).toBeDefined()
  })

  it('a dead run can be retried, and outlasts its dead letter', async () => {
    let fails = true
    const handle = () => (fails ? Promise.reject(new Error('no')) : undefined)
    const options = { layers: { messaging: { deliveriesMax: 1 } } }
    const { web, jobs, run, last, becomes, runNow } = await start({ store, handle, options })
    await run(jobs.setSchedule(reports.mail, 'a', rarely))
    await runNow()
    const dead = await becomes('dead')
    expect(dead?.errorCode).toMatch(/^ERR_NODOSUM_/)
    await run(web.deadLetters.purge({}))
    expect(await last()).toEqual(dead)
    await runNow()
    await becomes('dead')
    fails = false
    await run(jobs.retryAll(reports))
    expect(await becomes('completed')).not.toHaveProperty('errorCode')
  })
})

it("a run has its schedule's group, and its duration covers all attempts", async () => {
  const { cluster, jobs, run, started, get, becomes, runNow } = await start({ store: 'shared' })
  await run(jobs.setSchedule(reports.mail, 'held', { ...rarely, group: 'acme' }))
  const job = await run(jobs.get(reports.mail, await runNow()))
  expect([job, await get()]).toMatchObject([{ group: 'acme', scheduleId: id }, { group: 'acme' }])
  const first = await started(1)
  await cluster.advance(5_000)
  first.end.reject(new Error('no'))
  const second = await started(2)
  second.end.resolve()
  expect((await becomes('completed'))?.durationMs).toBeGreaterThanOrEqual(5_000)
})

it('claims no outcome for a run whose end, or whose successor, was not recorded', async () => {
  const { pool } = await postgres()
  const { jobs, schema, last, runNow } = await start({ store: postgres })
  await jobs.setSchedule(reports.mail, 'a', rarely)
  await jobs.pause(reports)
  const messageId = await runNow()
  await pool.query(`DELETE FROM ${schema}.messages`)
  expect(await last()).toEqual({ messageId, plannedMs: expect.any(Number), state: 'unknown' })
  await pool.query(`UPDATE ${schema}.schedules SET tick_ms = tick_ms + 1`)
  expect(await last()).toBeUndefined()
})

it('finds an unrecorded outcome in the kept job, also in the cluster to which it has moved', async () => {
  const { pool } = await postgres()
  const { web, jobs, schema, becomes, runNow } = await start({ store: postgres }, reports.export)
  await jobs.setSchedule(reports.export, 'a', rarely)
  const messageId = await runNow()
  await becomes('completed')
  await web.close()
  await pool.query(
    `UPDATE ${schema}.job_records SET value = value::jsonb - 'state' WHERE name = 'latest-run'`,
  )
  await movePostgresJobs(pool, { schema, from: web.cluster, to: 'green' })
  const green = createJobClient({ cluster: 'green', store: postgresStore(pool, { schema }) })
  expect((await green.jobs.listSchedules()).schedules).toMatchObject([
    { lastRun: { messageId, state: 'completed' } },
  ])
})

it('a transaction that has cancelled a run does not hold up the next one', async () => {
  const { pool } = await postgres()
  const store = postgresStore(pool, { schema: (await start({ store: postgres })).schema })
  // A server of this cluster has started once, and none runs now.
  await (await store.open({ cluster: 'idle', hasPayloadKeys: false })).close()
  const { jobs } = createJobClient({ cluster: 'idle', store })
  await jobs.setSchedule(reports.mail, 'a', rarely)
  const first = String(await jobs.runSchedule(reports.mail, id))
  const messageId = await inTransaction(pool, async (transaction) => {
    expect(await jobs.cancel(reports.mail, first, { transaction })).toBe(true)
    return await jobs.runSchedule(reports.mail, id)
  })
  expect((await jobs.getSchedule(reports.mail, id))?.lastRun).toMatchObject({
    messageId,
    state: 'waiting',
  })
})

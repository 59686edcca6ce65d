// @module-tag ci
import { describe, expect, it } from 'vitest'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { numbered } from './job-cluster.ts'
import { coded, hourMs, reportCluster, reports } from './report-cluster.ts'

const postgres = onePostgres()

describe.each([
  ['one store in memory', 'shared'],
  ['PostgreSQL', postgres],
] as const)('on %s', (_, store) => {
  it("a paused method waits through a restart, and does not hold up its application's other jobs", async () => {
    const { cluster, web, run, names, started } = await reportCluster({ store })
    for (const name of numbered('mail', 30))
      await run(web.enqueue(reports.mail, name, { delayMs: hourMs }))
    const queue = { application: 'reports', method: 'mail' }
    expect(await run(web.jobs.pause(queue))).toEqual({ ignoredBy: [], unconfirmed: [] })
    expect(await run(web.jobs.retryAll(queue, { state: 'delayed' }))).toBe(30)
    await run(cluster.node('worker-1').close())
    await cluster.restart('worker-1')
    const { id } = await run(web.enqueue(reports.export, 'export'))
    await run(web.jobs.result(reports.export, id))
    expect([names(), await run(web.jobs.paused())]).toEqual([['export'], [queue]])
    expect(await run(web.jobs.resume(reports))).toBe(false)
    expect(await run(web.jobs.resume(reports.mail))).toBe(true)
    expect((await started(31)).context.attempt).toBe(1)
  })

  it('a stored schedule enqueues each tick once while all nodes set it again and again', async () => {
    const { cluster, web, run, runs } = await reportCluster({ store })
    const id = 'tenant/ü'
    while (runs.length < 3) {
      await run(
        Promise.all(
          cluster.nodes.map(({ jobs }) =>
            jobs.setSchedule(reports.mail, 'digest', { id, everyMs: 1_000 }),
          ),
        ),
      )
      await cluster.advance(150)
    }
    const ticks = runs
      .map(({ context }) => Number(context.schedule?.plannedAt))
      .sort()
      .slice(0, 3)
    expect(ticks.map((ms) => ms - Number(ticks[0]))).toEqual([0, 1_000, 2_000])
    expect(runs[0]).toMatchObject({ name: 'digest', context: { schedule: { id } } })
    const timing = { cron: '0 9 1 7 *', timeZone: 'Asia/Tokyo' }
    await run(web.jobs.setSchedule(reports.mail, 'yearly', { id: 'a', ...timing }))
    const first = await run(
      web.jobs.listSchedules({ application: 'reports', method: 'mail', limit: 1 }),
    )
    expect(first.schedules).toMatchObject([
      { id: 'a', payload: 'yearly', everyMs: null, ...timing },
    ])
    expect(new Date(Number(first.schedules[0]?.nextMs)).toISOString()).toContain('-07-01T00:00')
    expect(await run(web.jobs.listSchedules({ after: String(first.next) }))).toMatchObject({
      schedules: [{ id }],
      next: null,
    })
    expect(await run(web.jobs.removeSchedule(reports.mail, id))).toBe(true)
    expect(await run(web.jobs.removeSchedule(reports.mail, id))).toBe(false)
    expect(await run(web.jobs.getSchedule(reports.mail, id))).toBeNull()
  })
})

describe.each([
  ['SQLite', 'sqlite'],
  ['PostgreSQL', postgres],
] as const)('on %s', (_, store) => {
  it('a stop aborts a hung job and frees its slot', async () => {
    const options = { layers: { messaging: { handlerConcurrencyMax: 1 } } }
    const { web, names, started } = await reportCluster({ store, options })
    const { id } = await web.enqueue(reports.export, 'held')
    const { context } = await started(1)
    const next = await web.enqueue(reports.export, 'next')
    expect([await web.jobs.stop(reports.export, id), context.signal.aborted]).toEqual([true, true])
    await expect(web.jobs.result(reports.export, id)).rejects.toMatchObject(coded('JOB_CANCELLED'))
    await web.jobs.result(reports.export, next.id)
    expect([await web.jobs.stop(id), names(), await web.jobs.count()]).toEqual([
      false,
      ['held', 'next'],
      [],
    ])
  })

  it('any node cancels all jobs of a method, across pages', async () => {
    const { cluster, web } = await reportCluster({ store })
    const later = { delayMs: hourMs }
    await web.enqueue(reports.mail, 'stays', later)
    const [one] = await Promise.all(
      numbered('job', 600).map((name) => web.enqueue(reports.export, name, later)),
    )
    const { jobs } = cluster.node('worker-1')
    expect(await jobs.cancelAll(reports, { dryRun: true })).toBe(601)
    expect(await jobs.cancelAll(reports.export)).toBe(600)
    expect((await jobs.list()).jobs).toMatchObject([{ method: 'mail' }])
    expect(await jobs.get(reports.export, String(one?.id))).toMatchObject({ state: 'cancelled' })
  })
})

it('health names a pause as the cause of a backlog, and a misspelt queue is rejected', async () => {
  const { cluster, web, run, runs } = await reportCluster({
    options: { layers: { messaging: { backlogToleratedMs: 1_000 } } },
  })
  for (const queue of [{ application: 'report' }, { application: 'reports', method: 'mails' }])
    for (const verb of ['pause', 'retryAll', 'cancelAll'] as const)
      await expect(run<unknown>(web.jobs[verb](queue))).rejects.toThrow('check the name')
  await run(web.jobs.pause(reports))
  await run(web.enqueue(reports.mail, 'a'))
  await cluster.advance(20_000)
  expect(JSON.stringify(web.health())).toContain('Jobs of reports are paused')
  expect(runs).toEqual([])
})

it('a pause and a stop name the worker that has not confirmed them', async () => {
  const { cluster, web, run, started } = await reportCluster()
  const { id } = await run(web.enqueue(reports.export, 'held'))
  const { context } = await started(1)
  cluster.partition(['web'], ['worker-1'])
  const [paused, error] = await run(
    Promise.all([web.jobs.pause(reports), web.jobs.stop(id).catch((thrown) => thrown)]),
  )
  expect(paused.unconfirmed).toEqual(['worker-1'])
  expect(error.message).toContain('may still be running on worker-1')
  await cluster.until(
    'the worker has learnt of the stop from the store',
    () => context.signal.aborted,
    { withinMs: 15_000 },
  )
})

it('a stop does not claim to have reached a frozen worker, which frees the slot when it wakes', async () => {
  const options = { layers: { messaging: { handlerConcurrencyMax: 1 } } }
  const { cluster, web, run, started } = await reportCluster({
    options,
    nodes: ['web', 'web-2', 'worker-1'],
  })
  const { id } = await run(web.enqueue(reports.export, 'held'))
  await started(1)
  cluster.pause('worker-1')
  await cluster.until('it counts as failed', () =>
    web.members().some(({ state }) => state === 'failed'),
  )
  await expect(run(web.jobs.stop(id))).rejects.toThrow('may still be running on worker-1')
  cluster.resume('worker-1')
  await run(web.enqueue(reports.export, 'next'))
  expect((await started(2)).name).toBe('next')
})

it('a schedule continues after its hung tick is stopped', async () => {
  const { cluster, web, run } = await reportCluster()
  const ticks: string[] = []
  web.schedule('restock', { everyMs: 10_000 }, async ({ messageId }) => {
    if (ticks.push(messageId) === 1) await new Promise(() => {})
  })
  await cluster.advance(60_000)
  expect(ticks).toHaveLength(1)
  expect(await run(web.jobs.stop(String(ticks[0])))).toBe(true)
  await cluster.advance(30_000)
  expect(new Set(ticks).size).toBeGreaterThan(2)
})

it('after an outage, a stored schedule runs only the last of its missed ticks', async () => {
  const { cluster, web, run, runs } = await reportCluster()
  await run(web.jobs.setSchedule(reports.mail, 'a', { id: 'a', everyMs: hourMs }))
  const { nextMs = 0 } = (await run(web.jobs.getSchedule(reports.mail, 'a'))) ?? {}
  for (const id of ['web', 'worker-1']) await cluster.kill(id)
  await cluster.advance(nextMs - cluster.scheduler.wallMs() + 3.5 * hourMs)
  await cluster.restart('worker-1')
  await cluster.advance(10_000)
  expect(runs.map(({ context }) => Number(context.schedule?.plannedAt))).toEqual([
    nextMs + 3 * hourMs,
  ])
})

it('a node without the right to send a job can neither read nor change it', async () => {
  const rules = ['reports', 'nodosum.admin'].map((application) => ({ application, from: ['web'] }))
  const { cluster, web, run } = await reportCluster({
    nodes: ['web', 'guest', 'worker-1'],
    options: { access: { rules } },
  })
  const schedule = { id: 'a', cron: '0 0 1 7 *' }
  const { messageId } = await run(web.enqueue(reports.export, 'a', { id: 'a', delayMs: hourMs }))
  await run(web.jobs.setSchedule(reports.mail, 'a', schedule))
  const { jobs, enqueue } = cluster.node('guest')
  const calls: (() => Promise<unknown>)[] = [
    () => enqueue(reports.export, 'b', { id: 'a', replace: true }),
    () => jobs.get(reports.export, 'a'),
    () => jobs.result(reports.export, 'a'),
    () => jobs.cancel(reports.export, 'a'),
    () => jobs.stop(messageId),
    () => jobs.cancelAll(reports),
    () => jobs.pause(reports),
    () => jobs.setSchedule(reports.mail, 'b', schedule),
    () => jobs.getSchedule(reports.mail, 'a'),
    () => jobs.removeSchedule(reports.mail, 'a'),
    () => jobs.runSchedule(reports.mail, 'a'),
    () => jobs.pauseSchedule(reports.mail, 'a'),
    () => jobs.resumeSchedule(reports.mail, 'a'),
  ]
  for (const call of calls) await expect(run(call())).rejects.toMatchObject(coded('ACL_DENIED'))
  expect((await run(jobs.listSchedules())).schedules).toEqual([])
  await run(web.jobs.runNow(reports.export, 'a'))
  expect(await run(web.jobs.result(reports.export, 'a'))).toBe('A')
})

it('a pause is confirmed only after the jobs that a busy worker has taken have started', async () => {
  const { promise: isBusy, resolve } = Promise.withResolvers<void>()
  const { web, runs } = await reportCluster({
    store: postgres,
    options: { layers: { messaging: { handlerTurnMs: 1 } } },
    // The fast jobs earn the worker many slots. Each later one takes a turn of the event loop.
    handle: () => {
      if (runs.length < 100) return
      resolve()
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2)
    },
  })
  await Promise.all(numbered('mail', 400).map((name) => web.enqueue(reports.mail, name)))
  await isBusy
  expect(await web.jobs.pause(reports)).toEqual({ ignoredBy: [], unconfirmed: [] })
  const started = runs.length
  await expect.poll(async () => (await web.jobs.count())[0]?.running ?? 0).toBe(0)
  expect(runs.length).toBe(started)
})

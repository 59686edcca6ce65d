// @module-tag ci

import { PermanentError } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { numbered } from './job-cluster.ts'
import { coded, hourMs, inTransaction, reportCluster, reports } from './report-cluster.ts'

const postgres = onePostgres()

const id = "Zoë's 📈\0report"

describe.each([
  ['one store in memory', 'shared'],
  ['PostgreSQL', postgres],
] as const)('on %s', (_, store) => {
  it('concurrent enqueues of an id store one job, and the id is free once that has finished', async () => {
    const { cluster, web, run, names, runs } = await reportCluster({ store })
    const all = await run(
      Promise.all(
        numbered('copy', 10).flatMap(() =>
          cluster.nodes.map((node) =>
            node.enqueue(reports.export, 'first', { id, delayMs: hourMs }),
          ),
        ),
      ),
    )
    expect(all.map(({ status }) => status).sort()).toEqual(['added', ...Array(19).fill('kept')])
    expect(new Set(all.map(({ messageId }) => messageId)).size).toBe(1)
    expect(await run(web.jobs.runNow(reports.mail, id))).toBe(false)
    expect(await run(web.jobs.runNow(reports.export, id))).toBe(true)
    expect(await run(web.jobs.result(reports.export, id))).toBe('FIRST')
    expect(await run(web.enqueue(reports.export, 'second', { id }))).toMatchObject({
      id,
      status: 'added',
    })
    expect(await run(web.jobs.result(reports.export, id))).toBe('SECOND')
    expect([names(), runs[0]?.context.jobId]).toEqual([['first', 'second'], id])
  })

  it('the last of many replacements runs, and a waiter follows it', async () => {
    const { web, run, names } = await reportCluster({ store })
    const replace = (name: string) =>
      web.enqueue(reports.export, name, { id, replace: true, delayMs: hourMs })
    await run(replace('first'))
    const result = web.jobs.result(reports.export, id)
    const all = await run(Promise.all(numbered('edit', 20).map(replace)))
    expect(all.map(({ status }) => status)).toEqual(Array(20).fill('replaced'))
    expect(await run(web.jobs.reschedule(reports.export, id, new Date(0)))).toBe(true)
    expect([await run(result), names()]).toEqual(['EDIT 19', ['edit 19']])
  })

  it.each(['resolve', 'reject'] as const)(
    'a change that arrives during a run waits for it to %s',
    async (how) => {
      const { web, run, names, started } = await reportCluster({ store })
      await run(web.enqueue(reports.export, 'held', { id, redeliveryMinMs: hourMs }))
      const { end } = await started(1)
      expect(await run(web.jobs.cancel(reports.export, id))).toBe(false)
      for (const name of ['stale', 'changed'])
        await run(web.enqueue(reports.export, name, { id, replace: true }))
      await run(web.enqueue(reports.export, 'later'))
      await started(2)
      end[how]()
      expect(await run(web.jobs.result(reports.export, id))).toBe('CHANGED')
      expect(names()).toEqual(['held', 'later', 'changed'])
      expect((await run(web.jobs.list())).jobs.filter(({ state }) => state !== 'running')).toEqual(
        [],
      )
    },
  )

  it('a retry, and the replay of a dead letter, continue after the last finished step', async () => {
    const steps: string[] = []
    const { web, run, runs, reaches } = await reportCluster({
      store,
      handle: async ({ context: { step } }) => {
        const date = await step(id, () => new Date(steps.push('read')))
        await step('write', () => void steps.push('write'))
        await step('send', () =>
          runs.length < 3 ? Promise.reject(new Error('down')) : steps.push('send'),
        )
        return `${date.getTime()}`
      },
    })
    await run(web.enqueue(reports.export, 'a', { id, attempts: 2 }))
    await reaches(id, 'dead')
    expect(await run(web.jobs.retryAll(reports))).toBe(1)
    expect(await run(web.jobs.result(reports.export, id))).toBe('1')
    expect(steps).toEqual(['read', 'write', 'send'])
  })
})

it('a drain moves a job on between two steps', async () => {
  const steps: string[] = []
  const { cluster, web, run, started } = await reportCluster({
    nodes: ['web', 'worker-1', 'worker-2'],
    handle: async ({ context }) => {
      for (const name of numbered('page', 20))
        await context.step(
          name,
          () =>
            new Promise<void>((done) => steps.push(name) && cluster.scheduler.after(10_000, done)),
        )
    },
  })
  await run(web.enqueue(reports.export, 'a', { id, attempts: 1 }))
  const { node } = await started(1)
  await cluster.advance(135_000)
  expect(await run(cluster.node(node).drain())).toMatchObject({ complete: true })
  expect(await run(web.jobs.result(reports.export, id))).toBe('A')
  expect(steps).toEqual(numbered('page', 20))
})

it('a step with a used name or an unstorable result fails for good', async () => {
  const { web, run, started } = await reportCluster()
  await run(web.enqueue(reports.export, 'held'))
  const { step } = (await started(1)).context
  const first = step('page', () => 1)
  await expect(step('page', () => 2)).rejects.toThrow('two steps named')
  await first
  await expect(step('page', () => 2)).rejects.toThrow(PermanentError)
  await expect(step('large', () => 'x'.repeat(140_000))).rejects.toThrow('over the limit of 131072')
  await expect(step('', () => 1)).rejects.toMatchObject(coded('CONFIG_INVALID'))
})

describe("in the caller's transaction", () => {
  it('an id is enqueued, looked up, rescheduled and cancelled only if it commits', async () => {
    const [{ web }, { pool }] = [await reportCluster({ store: postgres }), await postgres()]
    const { jobs } = web
    const notBefore = new Date(Date.now() + hourMs)
    await inTransaction(pool, async (transaction) => {
      await web.enqueue(reports.export, 'a', { id, transaction })
      expect(await jobs.reschedule(reports.export, id, notBefore, { transaction })).toBe(true)
      expect(await jobs.get(reports.export, id, { transaction })).toMatchObject({
        state: 'delayed',
      })
      expect(await jobs.get(reports.export, id)).toBeNull()
    })
    const cancel = (end: string) =>
      inTransaction(pool, (transaction) => jobs.cancel(reports.export, id, { transaction }), end)
    expect(await cancel('ROLLBACK')).toBe(true)
    expect(await jobs.get(reports.export, id)).toMatchObject({
      state: 'delayed',
      runAtMs: notBefore.getTime(),
    })
    expect(await cancel('COMMIT')).toBe(true)
    expect(await jobs.get(reports.export, id)).toMatchObject({ state: 'cancelled' })
  })

  it('an id makes only its own duplicates wait for the commit', async () => {
    const [{ web }, { pool }] = [await reportCluster({ store: postgres }), await postgres()]
    const enqueue = (options: object) =>
      web.enqueue(reports.export, 'a', { id, delayMs: hourMs, ...options })
    const { duplicate } = await inTransaction(pool, async (transaction) => {
      await enqueue({ transaction })
      const waiting = enqueue({})
      expect(await enqueue({ id: 'other' })).toMatchObject({ status: 'added' })
      return { duplicate: waiting }
    })
    expect(await duplicate).toMatchObject({ status: 'kept' })
  })

  it('a step takes effect once, even beside an attempt that has timed out', async () => {
    const [{ web, started, schema }, { pool }] = [
      await reportCluster({ store: postgres }),
      await postgres(),
    ]
    await pool.query(`CREATE TABLE ${schema}.charges (n int)`)
    await web.enqueue(reports.export, 'held', { id })
    const first = await started(1)
    first.end.reject(new Error('timed out'))
    const second = await started(2)
    const charge = ({ context }: typeof first, end?: string) =>
      inTransaction(
        pool,
        (transaction) => {
          const insert = async () =>
            (await transaction.query(`INSERT INTO ${schema}.charges VALUES (1)`)).rowCount
          return context.step('charge', insert, { transaction })
        },
        end,
      )
    await expect(second.context.step('charge', () => 1, { transaction: pool })).rejects.toThrow(
      'outside a transaction',
    )
    await charge(second, 'ROLLBACK')
    expect(await Promise.all([charge(first), charge(second)])).toEqual([1, 1])
    expect((await pool.query(`SELECT n FROM ${schema}.charges`)).rows).toHaveLength(1)
    second.end.resolve()
    await web.jobs.result(reports.export, id)
    await expect(first.context.step('late', () => 1)).rejects.toMatchObject(coded('JOB_CANCELLED'))
  })
})

it('a dead letter never runs after its id was enqueued again, but a job whose replacement was cancelled does', async () => {
  const { web, run, started, reaches, runs } = await reportCluster()
  const enqueue = (options: object) =>
    run(web.enqueue(reports.export, 'held', { id, replace: true, ...options }))
  await enqueue({ attempts: 1 })
  ;(await started(1)).end.reject()
  await reaches(id, 'dead')
  await enqueue({})
  const { end } = await started(2)
  await enqueue({})
  expect(await run(web.jobs.cancel(reports.export, id))).toBe(true)
  end.reject()
  const retry = await started(3)
  expect(retry.context.attempt).toBe(2)
  retry.end.resolve()
  // With no job left, the id shows its newest one.
  await reaches(id, 'cancelled')
  expect([await run(web.jobs.retryAll(reports)), await run(web.deadLetters.replay({}))]).toEqual([
    0, 0,
  ])
  expect(runs).toHaveLength(3)
})

it('a step that ends while the database is down is stored when it is back', async () => {
  const [{ web, started }, server] = [await reportCluster({ store: postgres }), await postgres()]
  await web.enqueue(reports.export, 'held', { id, attempts: 1 })
  const { context, end } = await started(1)
  const crashed = Promise.withResolvers<() => Promise<void>>()
  context
    .step('mail', async () => crashed.resolve(await server.crash()))
    .then(end.resolve, end.reject)
  const restart = await crashed.promise
  await expect(web.jobs.get(reports.export, id)).rejects.toMatchObject(coded('STORE_FAILED'))
  await restart()
  expect(await web.jobs.result(reports.export, id)).toBe('HELD')
})

// @module-tag ci

import { getEventListeners } from 'node:events'
import { createJobClient } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { expect, it } from 'vitest'
import { postgresStore } from '../../packages/store/src/index.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { numbered } from './job-cluster.ts'
import { coded, hourMs, reportCluster, reports } from './report-cluster.ts'

const postgres = onePostgres()

/** A cluster, and a job client that awaits `spy.onRows` after each statement. */
async function withClient() {
  const setup = await reportCluster({ store: postgres })
  const { pool } = await postgres()
  const spy = { onRows: (_rows: unknown[]): unknown => undefined }
  const query = async (text: string, values?: unknown[]) => {
    const result = await pool.query(text, values)
    await spy.onRows(result.rows)
    return result
  }
  const store = postgresStore({ query }, { schema: setup.schema })
  const { jobs } = createJobClient({ cluster: setup.web.cluster, store })
  await jobs.get(reports.export, 'opens the store')
  return { ...setup, jobs, spy }
}

it('an id is found although its job is replaced after each statement of the lookup', async () => {
  const { web, jobs, spy } = await withClient()
  await web.enqueue(reports.export, 'a', { id: 'one' })
  await web.jobs.result(reports.export, 'one')
  spy.onRows = () => web.enqueue(reports.export, 'b', { id: 'one', replace: true, delayMs: hourMs })
  expect(await jobs.get(reports.export, 'one')).toMatchObject({ result: 'A' })
  expect(await jobs.get(reports.export, 'one')).toMatchObject({ state: 'delayed' })
})

it('waiters share a poll that reads no unfinished job, and one listener on their signal', async () => {
  const { cluster, web, jobs, spy } = await withClient()
  const ids = numbered('job', 300)
  await Promise.all(ids.map((id) => web.enqueue(reports.export, id, { id, delayMs: hourMs })))
  const counts: number[] = []
  spy.onRows = (rows) => counts.push(rows.length)
  const controller = new AbortController()
  const { signal } = controller
  const results = ids.map((id) =>
    jobs.result(reports.export, id, { signal }).catch((error) => error),
  )
  await cluster.until(
    'five statements have run',
    () => counts.length >= 5 && counts.reduce((a, b) => a + b) >= 300,
  )
  expect(counts.reduce((a, b) => a + b)).toBe(300)
  expect(getEventListeners(signal, 'abort')).toHaveLength(1)
  await web.enqueue(reports.export, 'new', { id: 'job 299', replace: true })
  expect(await results[299]).toBe('NEW')
  controller.abort()
  expect(await results[0]).toMatchObject(coded('CANCELLED'))
  expect(getEventListeners(signal, 'abort')).toEqual([])
})

it('a statement reads at most 128 results, and an outage fails the lookups behind it at once', async () => {
  const { web, jobs, spy } = await withClient()
  const ids = numbered('job', 300)
  await Promise.all(ids.map((id) => web.enqueue(reports.export, id, { id })))
  await Promise.all(ids.map((id) => web.jobs.result(reports.export, id)))
  const getAll = () => ids.map(async (id) => (await jobs.get(reports.export, id))?.result)
  const counts: number[] = []
  spy.onRows = (rows) => counts.push(rows.length)
  expect(await Promise.all(getAll())).toEqual(numbered('JOB', 300))
  spy.onRows = () => Promise.reject(new Error(`statement ${counts.push(0)} has timed out`))
  expect((await Promise.allSettled(getAll())).at(-1)).toMatchObject({
    reason: coded('STORE_FAILED'),
  })
  expect(counts).toEqual([128, 128, 44, 0])
})

it('all waiters of one job get its large result without waiting for a poll', async () => {
  const { cluster, web, run, started } = await reportCluster({ handle: () => 'x'.repeat(130_000) })
  const { id } = await run(web.enqueue(reports.export, 'held'))
  const { end } = await started(1)
  let bytes = 0
  for (let count = 0; count < 20; count++)
    void web.jobs.result(reports.export, id).then(({ length }) => {
      bytes += length
    })
  await cluster.advance(10_100)
  end.resolve()
  await cluster.advance(200)
  expect(bytes).toBe(20 * 130_000)
})

it.each([
  ['PostgreSQL', postgres, {}],
  ['separate stores', 'separate', {}],
  ['a named worker', 'shared', { to: 'worker-1' }],
] as const)(
  "with %s, a repeated idempotency key leads to the first job's result",
  async (_, store, target) => {
    const { cluster, run, runs } = await reportCluster({
      store,
      handle: (): string => `receipt ${runs.length}`,
    })
    const pay = async (from: string, idempotencyKey: string) => {
      const node = cluster.node(from)
      const { id } = await node.enqueue(reports.export, 'a', { idempotencyKey, ...target })
      return await node.jobs.result(reports.export, id)
    }
    expect(await run(Promise.all([pay('web', 'one'), pay('worker-1', 'one')]))).toEqual([
      'receipt 1',
      'receipt 1',
    ])
    expect(await run(pay('web', 'two'))).toBe('receipt 2')
    await cluster.restart('worker-1')
    expect(await run(pay('web', 'one'))).toBe('receipt 1')
  },
)

it.each([
  ['parents fill the slots', { handlerConcurrencyMax: 2 }, ['parent', 'parent'], true],
  ['parents hold all permits', { clusterConcurrencyMax: 2 }, ['parent', 'parent'], true],
  ['one slot does other work', { handlerConcurrencyMax: 2 }, ['parent', 'slow'], false],
  ['the awaited jobs are not due', { handlerConcurrencyMax: 2 }, ['early', 'early'], false],
])('health tells whether a queue awaits itself when %s', async (_, limits, names, isBlocked) => {
  const allStarted = Promise.withResolvers<void>()
  const mail = async (name: string): Promise<void> => {
    await (name === 'slow' ? new Promise(() => undefined) : allStarted.promise)
    const { id } = await node.enqueue(reports.export, 'a', {
      delayMs: name === 'early' ? hourMs : 0,
    })
    await node.jobs.result(reports.export, id)
  }
  const applications = [reports.implement({ export: (name) => name, mail }, limits)]
  await using cluster = await createTestCluster({ nodes: 1, time: 'virtual', applications })
  const node = cluster.node('node-1')
  const isNamed = () => JSON.stringify(node.health()).includes('reports await their own queue')
  const [first] = await cluster.run(
    Promise.all(names.map((name) => node.enqueue(reports.mail, name))),
  )
  await cluster.advance(5_000)
  allStarted.resolve()
  await cluster.advance(20_000)
  expect(isNamed()).toBe(isBlocked)
  await cluster.run(node.jobs.stop(String(first?.id)))
  await cluster.advance(3_000)
  expect(isNamed()).toBe(false)
})

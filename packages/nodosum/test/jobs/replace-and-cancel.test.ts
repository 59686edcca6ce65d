// @module-tag ci
import { describe, expect, it } from 'vitest'
import { onePostgres } from '../../../../tools/test-support/src/postgres-server.ts'
import { numbered } from './job-cluster.ts'
import { hourMs, inTransaction, reportCluster, reports } from './report-cluster.ts'

const postgres = onePostgres()
const id = 'report'

describe.each([
  ['one store in memory', 'shared'],
  ['PostgreSQL', postgres],
] as const)('on %s', (_, store) => {
  it.each([
    { before: undefined, after: undefined, order: ['a', 'new', 'b'] },
    { before: 'key', after: 'key', order: ['a', 'new', 'b'] },
    { before: 'other', after: 'key', order: ['a', 'b', 'new'] },
  ])(
    'a replacement from the key $before to $after runs as $order',
    async ({ before, after, order }) => {
      const { web, run, names, started } = await reportCluster({ store })
      await run(web.jobs.pause(reports))
      await run(web.enqueue(reports.export, 'a', { orderingKey: after }))
      await run(web.enqueue(reports.export, 'old', { id, orderingKey: before, delayMs: hourMs }))
      await run(web.enqueue(reports.export, 'b', { orderingKey: after }))
      await run(web.enqueue(reports.export, 'new', { id, orderingKey: after, replace: true }))
      await run(web.jobs.resume(reports))
      await started(3)
      expect(names()).toEqual(order)
    },
  )

  it('a postponed job finishes, while its replacement is replaced', async () => {
    const { web, run, names, runs, reaches } = await reportCluster({
      store,
      handle: async ({ context }) => {
        if (runs.length > 1) return
        await web.enqueue(reports.export, 'second', { id, replace: true })
        context.postpone(hourMs)
      },
    })
    await reaches((await run(web.enqueue(reports.export, 'first', { id }))).messageId, 'delayed')
    await run(web.enqueue(reports.export, 'third', { id, replace: true }))
    await run(web.jobs.runNow(reports.export, id))
    await reaches(id, 'completed')
    expect(names()).toEqual(['first', 'first', 'third'])
  })

  it('each job behind a busy ordering key can be cancelled, and is found meanwhile', async () => {
    const { web, run, started } = await reportCluster({ store })
    await run(web.enqueue(reports.export, 'held', { orderingKey: 'key' }))
    await started(1)
    for (const name of numbered('next', 30)) {
      await run(web.enqueue(reports.export, name, { id: name, orderingKey: 'key' }))
      const cancelled = web.jobs.cancel(reports.export, name)
      for (let state = 'waiting'; state !== 'cancelled'; ) {
        expect(state).toBe('waiting')
        state = (await run(web.jobs.get(reports.export, name)))?.state ?? 'unknown'
      }
      expect(await run(cancelled)).toBe(true)
    }
  })

  it('cancelAll empties a method whose jobs are still moving to their paused queue', async () => {
    const { web, run, runs } = await reportCluster({ store })
    await run(web.jobs.pause(reports))
    await run(Promise.all(numbered('mail', 1_200).map((name) => web.enqueue(reports.mail, name))))
    await run(web.jobs.pause(reports.mail))
    await run(web.jobs.resume(reports))
    expect(await run(web.jobs.cancelAll(reports.mail))).toBe(1_200)
    expect([await run(web.jobs.count()), runs.length]).toEqual([[], 0])
  })
})

it('a cancel that has found a running job takes the replacement that arrives meanwhile', async () => {
  const { promise: replaced, resolve } = Promise.withResolvers<void>()
  const { web, started, reaches } = await reportCluster({
    store: postgres,
    handle: ({ context }) => replaced.then(() => context.postpone(hourMs)),
  })
  const { messageId } = await web.enqueue(reports.export, 'first', { id })
  await started(1)
  await inTransaction((await postgres()).pool, async (client) => {
    let isFirstLookup = true
    const query = async (text: string, values: unknown[]) => {
      const result = await client.query(text, values)
      if (isFirstLookup && result.rows[0]?.state === 'running') {
        isFirstLookup = false
        await web.enqueue(reports.export, 'second', { id, replace: true })
        resolve()
        await reaches(messageId, 'delayed')
      }
      return result
    }
    expect(await web.jobs.cancel(reports.export, id, { transaction: { query } })).toBe(true)
  })
  expect((await web.jobs.list()).jobs).toMatchObject([{ messageId }])
})

it('a crashed job finishes before its replacement', async () => {
  const { cluster, web, run, names, started } = await reportCluster({
    nodes: ['web', 'worker-1', 'worker-2'],
  })
  await run(web.enqueue(reports.export, 'held', { id }))
  const { node } = await started(1)
  await run(web.enqueue(reports.export, 'new', { id, replace: true }))
  await cluster.kill(node)
  ;(await started(2)).end.resolve()
  await run(web.jobs.result(reports.export, id))
  expect(names()).toEqual(['held', 'held', 'new'])
})

it.each([
  ['the replacement', 0],
  ['the retry', hourMs],
])(
  'a job that fails before its replacement commits gives way when %s is due',
  async (_, delayMs) => {
    const { web, names, started, reaches } = await reportCluster({ store: postgres })
    const { messageId } = await web.enqueue(reports.export, 'held', { id, redeliveryMinMs: hourMs })
    const { end } = await started(1)
    await inTransaction((await postgres()).pool, async (transaction) => {
      await web.enqueue(reports.export, 'new', { id, replace: true, delayMs, transaction })
      end.reject()
      await reaches(messageId, 'retrying')
    })
    if (delayMs > 0) await web.jobs.runNow(messageId)
    await reaches(messageId, undefined)
    await web.jobs.runNow(reports.export, id)
    await reaches(id, 'completed')
    expect(names()).toEqual(['held', 'new'])
  },
)

it('a job that expires during its backoff gains no attempt', async () => {
  const { web, reaches, runs } = await reportCluster({
    store: postgres,
    handle: () => Promise.reject(new Error('down')),
  })
  await web.enqueue(reports.export, 'a', { id, expiresInMs: 1_000, redeliveryMinMs: hourMs })
  await reaches(id, 'dead')
  expect((await web.jobs.get(reports.export, id))?.attempts).toBe(runs.length)
})

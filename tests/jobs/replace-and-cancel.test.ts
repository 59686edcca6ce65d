// @module-tag ci
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { PostgresSharedJobs } from '../../packages/store/src/postgres/postgres-shared-jobs.ts'
import { collectingLogger } from '../../packages/store/test/postgres-set-up.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { numbered } from './job-cluster.ts'
import { coded, hourMs, inTransaction, reportCluster, reports } from './report-cluster.ts'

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

  it('a postponed job with a finished step finishes, while its replacement is replaced', async () => {
    const { web, run, names, runs, reaches } = await reportCluster({
      store,
      handle: async ({ context }) => {
        if (runs.length > 1) return
        await context.step('plan', () =>
          web.enqueue(reports.export, 'second', { id, replace: true }),
        )
        context.postpone(hourMs)
      },
    })
    await reaches((await run(web.enqueue(reports.export, 'first', { id }))).messageId, 'delayed')
    await run(web.enqueue(reports.export, 'third', { id, replace: true }))
    await run(web.jobs.runNow(reports.export, id))
    await reaches(id, 'completed')
    expect(names()).toEqual(['first', 'first', 'third'])
  })

  it('a failed job that gives way is logged and listed as cancelled, and its waiter follows the replacement', async () => {
    const { logger, lines } = collectingLogger()
    const { web, run, started } = await reportCluster({ store, options: { logger } })
    const { messageId } = await run(web.enqueue(reports.export, 'held', { id, group: 'acme' }))
    const { end } = await started(1)
    const result = web.jobs.result(reports.export, id)
    await run(web.jobs.get(reports.export, id))
    await run(web.enqueue(reports.export, 'second', { id, replace: true }))
    end.reject(new Error('the gateway is down'))
    expect(await run(result)).toBe('SECOND')

    const failures = [{ message: expect.stringContaining('the gateway is down') }]
    const failed = { id, messageId, state: 'cancelled', attempts: 1, group: 'acme', failures }
    const cancelled = async () =>
      (await run(web.jobs.list({ state: 'cancelled', group: 'acme' }))).jobs
    await expect.poll(cancelled).toMatchObject([failed])
    expect(await run(web.jobs.get(reports.export, messageId))).toBeNull()
    expect(await run(web.jobs.get(reports.export, id))).toMatchObject({ state: 'completed' })
    expect(lines.filter((line) => /^(job.replaced|message.dead)/.test(line))).toEqual([
      'job.replaced: a job of reports is not retried after attempt 1, because it has a replacement',
    ])
    expect(await run(web.jobs.purge(reports, { state: 'cancelled' }))).toBe(1)
    expect(await cancelled()).toEqual([])
  })

  it.each(['is not due', 'was cancelled'])(
    'a failed job is retried if its replacement %s',
    async (reason) => {
      const { web, run, started } = await reportCluster({ store })
      await run(web.enqueue(reports.export, 'held', { id, redeliveryMinMs: 1 }))
      const { end } = await started(1)
      const delayMs = reason === 'is not due' ? hourMs : 0
      await run(web.enqueue(reports.export, 'second', { id, replace: true, delayMs }))
      if (reason === 'was cancelled') await run(web.jobs.cancel(reports.export, id))
      end.reject(new Error('the gateway is down'))
      const retry = await started(2)
      expect([retry.name, retry.context.attempt]).toEqual(['held', 2])
      retry.end.resolve()
    },
  )

  it('a failed job gives way during its backoff, once its replacement is due', async () => {
    const { web, run, names, started, reaches } = await reportCluster({ store })
    const { messageId } = await run(
      web.enqueue(reports.export, 'held', { id, redeliveryMinMs: hourMs }),
    )
    const { end } = await started(1)
    await run(web.enqueue(reports.export, 'second', { id, replace: true, delayMs: hourMs }))
    end.reject(new Error('the gateway is down'))
    await reaches(messageId, 'retrying')
    await run(web.jobs.runNow(reports.export, id))
    await reaches(id, 'completed')
    await reaches(messageId, undefined)
    expect(names()).toEqual(['held', 'second'])
  })

  it('a waiter whose replacement is cancelled does not go back to the earlier job', async () => {
    const { web, run, started } = await reportCluster({ store })
    await run(web.enqueue(reports.export, 'held', { id }))
    const { end } = await started(1)
    await run(web.enqueue(reports.export, 'second', { id, replace: true }))
    const signal = AbortSignal.timeout(10_000)
    const result = web.jobs.result(reports.export, id, { signal }).catch((error) => error)
    await run(web.jobs.get(reports.export, id))
    await run(web.enqueue(reports.export, 'third', { id, replace: true }))
    await run(web.jobs.cancel(reports.export, id))
    expect(await run(result)).toMatchObject(coded('JOB_CANCELLED'))
    expect(await run(web.jobs.get(reports.export, id))).toMatchObject({ state: 'running' })
    end.resolve()
  })

  it('a waiter follows a replacement that has started, although a later one is cancelled', async () => {
    const { cluster, web, run, started } = await reportCluster({
      store,
      handle: ({ context }) => context.progress(1),
    })
    await run(web.enqueue(reports.export, 'first', { id, delayMs: hourMs }))
    const onProgress = vi.fn()
    const result = web.jobs.result(reports.export, id, { onProgress }).catch((error) => error)
    await run(web.jobs.get(reports.export, id))
    await run(web.enqueue(reports.export, 'held', { id, replace: true }))
    const { end } = await started(1)
    await run(web.enqueue(reports.export, 'third', { id, replace: true }))
    await run(web.jobs.cancel(reports.export, id))
    await cluster.until('the waiter follows', () => onProgress.mock.calls.length > 0)
    end.resolve()
    expect(await run(result)).toBe('HELD')
  })

  it('a job that postpones itself gives way to a replacement that is due', async () => {
    const { web, run, names, started } = await reportCluster({ store })
    await run(web.enqueue(reports.export, 'held', { id }))
    const { context, end } = await started(1)
    const result = web.jobs.result(reports.export, id)
    await run(web.enqueue(reports.export, 'second', { id, replace: true }))
    expect(() => context.postpone(hourMs)).toThrow()
    end.resolve()
    expect([await run(result), ...names()]).toEqual(['SECOND', 'held', 'second'])
  })

  it.each(['is not due', 'was cancelled', 'would cut off the steps of an earlier run'])(
    'a job that postpones itself goes on if its replacement %s',
    async (reason) => {
      const { web, run, started } = await reportCluster({ store })
      const postpone = async (count: number) => {
        const { context, end } = await started(count)
        expect(() => context.postpone(10)).toThrow()
        end.resolve()
        return (await started(count + 1)).name
      }
      await run(web.enqueue(reports.export, 'held', { id }))
      const { context } = await started(1)
      if (reason.includes('steps')) await run(context.step('charge', () => 1))
      await postpone(1)
      const delayMs = reason === 'is not due' ? hourMs : 0
      await run(web.enqueue(reports.export, 'second', { id, replace: true, delayMs }))
      if (reason === 'was cancelled') await run(web.jobs.cancel(reports.export, id))
      expect(await postpone(2)).toBe('held')
    },
  )

  it('a job without steps that a deploy moves finishes before its replacement', async () => {
    const nodes = ['web', 'worker-1', 'worker-2']
    const { cluster, web, run, started } = await reportCluster({ store, nodes })
    await run(web.enqueue(reports.export, 'held', { id }))
    const { node, context, end } = await started(1)
    await run(web.enqueue(reports.export, 'second', { id, replace: true }))
    context.draining.addEventListener('abort', () => end.reject(context.draining.reason))
    await run(cluster.node(node).drain())
    expect((await started(2)).name).toBe('held')
  })

  it('each job behind a busy ordering key can be cancelled, and is found meanwhile', async () => {
    const { web, run, started } = await reportCluster({ store })
    await run(web.enqueue(reports.export, 'held', { orderingKey: 'key' }))
    await started(1)
    for (const name of numbered('next', 30)) {
      await run(web.enqueue(reports.export, name, { id: name, orderingKey: 'key' }))
      const cancelled = web.jobs.cancel(reports.export, name)
      for (let state = 'waiting'; state !== 'cancelled';) {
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
    handle: ({ context }) =>
      context.step('wait', () => replaced).then(() => context.postpone(hourMs)),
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

it('a job that fails before its replacement commits gives way', async () => {
  const { web, names, started, reaches } = await reportCluster({ store: postgres })
  const { messageId } = await web.enqueue(reports.export, 'held', { id, redeliveryMinMs: hourMs })
  const { end } = await started(1)
  await inTransaction((await postgres()).pool, async (transaction) => {
    await web.enqueue(reports.export, 'new', { id, replace: true, transaction })
    end.reject()
    await reaches(messageId, 'retrying')
  })
  await reaches(messageId, undefined)
  const cancelled = async () => (await web.jobs.list({ state: 'cancelled' })).jobs
  await expect.poll(cancelled).toContainEqual(expect.objectContaining({ messageId, attempts: 1 }))
  await reaches(id, 'completed')
  expect(names()).toEqual(['held', 'new'])
})

it('a job that expires during its backoff gains no attempt', async () => {
  const { web, reaches, runs } = await reportCluster({
    store: postgres,
    handle: () => Promise.reject(new Error('down')),
  })
  await web.enqueue(reports.export, 'a', { id, expiresInMs: 1_000, redeliveryMinMs: hourMs })
  await reaches(id, 'dead')
  expect((await web.jobs.get(reports.export, id))?.attempts).toBe(runs.length)
})

it('runNow says that it has woken a failed job, although its replacement goes away meanwhile', async () => {
  const { web, started, reaches } = await reportCluster({ store: postgres })
  const { messageId } = await web.enqueue(reports.export, 'held', { id, redeliveryMinMs: hourMs })
  const { end } = await started(1)
  await web.enqueue(reports.export, 'second', { id, replace: true, delayMs: hourMs })
  end.reject(new Error('the gateway is down'))
  await reaches(messageId, 'retrying')
  const change = vi.spyOn(PostgresSharedJobs.prototype, 'change')
  onTestFinished(() => change.mockRestore())
  change.mockImplementationOnce(async function (this: PostgresSharedJobs, ...terms) {
    const changed = await this.change(...terms)
    await web.jobs.cancel(reports.export, id)
    await started(2)
    return changed
  })
  expect(await web.jobs.runNow(reports.export, id)).toBe(true)
  ;(await started(2)).end.resolve()
})

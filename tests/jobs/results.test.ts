// @module-tag ci

import { contract, job } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { coded, hourMs, reportCluster, reports } from './report-cluster.ts'

const postgres = onePostgres()

describe.each([
  ['one store in memory', 'shared'],
  ['SQLite', 'sqlite'],
  ['PostgreSQL', postgres],
] as const)('on %s', (_, store) => {
  it('a third node follows the progress of a job, and gets its result, also after a restart', async () => {
    const { cluster, web, run, started } = await reportCluster({
      store,
      nodes: ['web', 'api', 'worker-1'],
    })
    const { id } = await run(web.enqueue(reports.export, 'held'))
    const { context, end } = await started(1)
    const seen: number[] = []
    context.progress(10)
    const { jobs } = cluster.node('api')
    const result = jobs.result(reports.export, id, { onProgress: (value) => seen.push(value) })
    await cluster.until('the first report has arrived', () => seen.length === 1)
    const running = await run(jobs.get(reports.export, id))
    expect(running).toMatchObject({ state: 'running', worker: 'worker-1', finishedMs: null })
    expect(Math.abs(Number(running?.startedMs) - Number(running?.acceptedMs))).toBeLessThan(30_000)
    context.progress(90)
    end.resolve()
    expect(await run(result)).toBe('HELD')
    expect(seen).toEqual([10, 90])
    const restarted = await cluster.restart('api')
    await cluster.converge()
    expect(await run(restarted.jobs.result(reports.export, id))).toBe('HELD')
    expect(await run(web.jobs.get(reports.export, id))).toMatchObject({
      id,
      state: 'completed',
      result: 'HELD',
      progress: 90,
      attempts: 1,
    })
    expect(await run(web.jobs.get(reports.mail, id))).toBeNull()
    expect(await run(web.jobs.get(id))).toBeNull()
  })

  it('each failure has its type, stack and causes, and the handler knows its last attempt', async () => {
    const { web, run, runs } = await reportCluster({
      store,
      handle: function callWebhook() {
        const refused = Object.assign(new Error('refused'), {
          code: 'ECONNREFUSED',
          token: 'secret',
        })
        throw new TypeError('fetch failed', { cause: new AggregateError([refused, { status: 7 }]) })
      },
    })
    const { id } = await run(web.enqueue(reports.export, 'a', { attempts: 2 }))
    const failure = {
      name: 'TypeError',
      stack: expect.stringMatching(
        /^TypeError: fetch failed\n.*callWebhook.*Caused by: Error \[ECONNREFUSED\].*status: 7/s,
      ),
    }
    const error = await run(web.jobs.result(reports.export, id).catch((thrown) => thrown))
    expect(error).toMatchObject(coded('JOB_FAILED'))
    expect(error.cause.stack).toEqual(failure.stack)
    expect(error.cause.stack).not.toContain('secret')
    expect(await run(web.jobs.get(reports.export, id))).toMatchObject({
      state: 'dead',
      failures: [failure, failure],
    })
    expect(runs.map(({ context }) => context.isLastAttempt)).toEqual([false, true])
  })

  it('a waiter learns that its job is cancelled or unknown', async () => {
    const { web, run } = await reportCluster({ store })
    const { id } = await run(web.enqueue(reports.export, 'a', { delayMs: hourMs }))
    const waiting = web.jobs.result(reports.export, id).catch((error) => error)
    expect(await run(web.jobs.get(reports.export, id))).toMatchObject({ state: 'delayed' })
    expect(await run(web.jobs.cancel(id))).toBe(true)
    expect(await run(waiting)).toMatchObject(coded('JOB_CANCELLED'))
    await expect(run(web.jobs.result(reports.export, 'other'))).rejects.toMatchObject(
      coded('JOB_NOT_FOUND'),
    )
  })
})

describe.each(['shared', 'separate'] as const)('with %s stores on virtual time', (store) => {
  it('progress and the result arrive within milliseconds', async () => {
    const { cluster, web, run, started } = await reportCluster({
      store,
      nodes: ['web', 'api', 'worker-1'],
    })
    const { id } = await run(web.enqueue(reports.export, 'held'))
    const seen: unknown[] = []
    const record = (value: unknown) => seen.push(value)
    void cluster.node('api').jobs.result(reports.export, id, { onProgress: record }).then(record)
    const { context, end } = await started(1)
    await cluster.advance(200)
    context.progress(0)
    await cluster.advance(20)
    expect(seen).toEqual([0])
    for (let done = 1; done <= 5_000; done++) context.progress(done)
    await cluster.advance(150)
    expect(seen.at(-1)).toBe(5_000)
    expect(seen.length).toBeLessThan(30)
    end.resolve()
    await cluster.advance(20)
    expect(seen.at(-1)).toBe('HELD')
  })

  it('the result of a job that ends while its sender is dead is not lost', async () => {
    const { cluster, web, run, started, runs } = await reportCluster({
      store,
      nodes: ['web', 'api', 'worker-1'],
    })
    const { id } = await run(web.enqueue(reports.export, 'held'))
    const result = cluster.node('api').jobs.result(reports.export, id)
    const { end } = await started(1)
    await cluster.advance(100)
    await cluster.kill('web')
    end.resolve()
    await cluster.advance(20_000)
    const late = cluster.node('api').jobs.result(reports.export, id)
    await cluster.restart('web')
    expect(await run(Promise.all([result, late]))).toEqual(['HELD', 'HELD'])
    expect(runs).toHaveLength(1)
  })

  it('a postponed job uses no attempt and reports no error, even if the handler catches it', async () => {
    const errors: unknown[] = []
    const { web, run, runs } = await reportCluster({
      store,
      options: { onError: (error) => void errors.push(error) },
      handle: ({ context }) => {
        try {
          if (runs.length < 3) context.postpone(runs.length === 1 ? 0 : 90_000)
        } catch {}
      },
    })
    const { id } = await run(web.enqueue(reports.export, 'a', { attempts: 1, expiresInMs: 10_000 }))
    expect(await run(web.jobs.result(reports.export, id))).toBe('A')
    const status = await run(web.jobs.get(reports.export, id))
    expect(status).toMatchObject({ attempts: 1, failures: [] })
    expect(Number(status?.startedMs) - Number(status?.acceptedMs)).toBeGreaterThan(90_000)
    expect([runs.length, errors]).toEqual([3, []])
  })

  it('a handler that stops for a drain continues elsewhere, without using an attempt', async () => {
    const { cluster, web, run, started } = await reportCluster({
      store,
      nodes: ['web', 'worker-1', 'worker-2'],
    })
    const { id } = await run(web.enqueue(reports.export, 'held', { attempts: 1 }))
    const { node, context, end } = await started(1)
    context.draining.onabort = () =>
      end.reject(new Error('aborted', { cause: context.draining.reason }))
    expect(await run(cluster.node(node).drain())).toMatchObject({ complete: true })
    const second = await started(2)
    second.end.resolve()
    expect(second.node).not.toBe(node)
    expect(await run(web.jobs.result(reports.export, id))).toBe('HELD')
  })
})

it.each([
  ['invalid', 7, /result does not fit reports.export/],
  ['too large', 'x'.repeat(800_000), /result has 800005 bytes, over the limit of 786432/],
])(
  'a result that is %s dead-letters the job without repeating its work',
  async (_, result, reason) => {
    const { web, run, runs } = await reportCluster({ handle: () => result })
    const { id } = await run(web.enqueue(reports.export, 'a'))
    const error = await run(web.jobs.result(reports.export, id).catch((thrown) => thrown))
    expect(error.cause.message).toMatch(reason)
    expect(runs).toHaveLength(1)
  },
)

it('a wait ends with its signal, its listener or its node, and the job continues', async () => {
  const { web, run, started } = await reportCluster()
  const { id } = await run(web.enqueue(reports.export, 'held'))
  const { context } = await started(1)
  expect(() => context.progress('half' as never)).toThrow('progress does not fit reports.export')
  context.progress(1)
  const controller = new AbortController()
  const aborting = { signal: controller.signal, onProgress: () => controller.abort() }
  await expect(run(web.jobs.result(reports.export, id, aborting))).rejects.toMatchObject(
    coded('CANCELLED'),
  )
  const onProgress = () => Promise.reject(new Error('the socket is closed'))
  await expect(run(web.jobs.result(reports.export, id, { onProgress }))).rejects.toThrow(
    'the socket is closed',
  )
  const waiting = web.jobs.result(reports.export, id).catch((error) => error)
  await run(web.close())
  expect(await waiting).toMatchObject(coded('SHUT_DOWN'))
  expect(context.signal.aborted).toBe(false)
})

it('a finished job is known for its keepMs, with the outputs of asynchronous schemas', async () => {
  const doubled = z.number().transform(async (value) => 2 * value)
  const sums = contract('sums', {
    add: job({ payload: doubled, result: doubled, progress: doubled, keepMs: 100_000 }),
  })
  const add = sums.implement({
    add: (value, { progress }) => {
      progress(5)
      return value
    },
  })
  await using cluster = await createTestCluster({ nodes: 1, time: 'virtual', applications: [add] })
  const { jobs, enqueue } = cluster.node('node-1')
  await cluster.run(enqueue(sums.add, 1, { id: 'one' }))
  await cluster.advance(95_000)
  expect(await cluster.run(jobs.get(sums.add, 'one'))).toMatchObject({ result: 4, progress: 10 })
  await cluster.advance(30_000)
  expect(await cluster.run(jobs.get(sums.add, 'one'))).toBeNull()
})

it('mistakes are rejected up front, with the remedy', async () => {
  const { web, run, started } = await reportCluster({ store: 'separate' })
  await run(web.enqueue(reports.mail, 'held'))
  const { context } = await started(1)
  const enqueue = (options: object) => () => web.enqueue(reports.export, 'a', options)
  const payload = z.string()
  const mistakes: [() => unknown, string][] = [
    [enqueue({ id: 'a' }), 'postgresStore(pool)'],
    [() => context.step('a', () => 1), 'postgresStore(pool)'],
    [() => web.jobs.pause(reports), 'postgresStore(pool)'],
    [
      () => web.jobs.cancel(reports.export, 'a', { transaction: {} as never }),
      'postgresStore(pool)',
    ],
    [
      () => web.jobs.setSchedule(reports.mail, 'a', { id: 'a', everyMs: 1_000 }),
      'postgresStore(pool)',
    ],
    [enqueue({ id: 7 }), 'id takes a string'],
    [enqueue({ replace: true }), 'replace requires id'],
    [enqueue({ id: 'a', idempotencyKey: 'a' }), 'either id or idempotencyKey'],
    [enqueue({ delayMs: 1, notBefore: new Date() }), 'either delayMs or notBefore'],
    [enqueue({ delayMs: Number.NaN }), 'delayMs takes'],
    [enqueue({ attempts: 1, deliveriesMax: 2 }), 'give only one'],
    [enqueue({ to: ['web'] }), 'cannot be a list'],
    [() => web.jobs.result(reports.mail, 'a'), 'reports.mail keeps nothing'],
    [() => web.jobs.result('a' as never, 'a'), 'expects a job method'],
    [() => web.jobs.cancelAll({} as never), 'expects a contract'],
    [() => context.progress(1), 'requires a schema'],
    [() => context.postpone('1s' as never), 'number of milliseconds'],
    [() => job({ payload, result: payload, keepMs: 0 }), 'keepMs above 0'],
    [() => job({ payload, result: 'url' as never }), 'Standard Schema'],
  ]
  for (const [call, remedy] of mistakes) {
    await expect(run((async () => await call())())).rejects.toMatchObject({
      ...coded('CONFIG_INVALID'),
      message: expect.stringContaining(remedy),
    })
  }
})

it.each([0, 5])(
  'the result of a job that ends %i ms after its sender began to close is not lost',
  async (afterMs) => {
    const { cluster, web, run, started, runs } = await reportCluster({
      store: 'sqlite',
      nodes: ['web', 'worker-1'],
    })
    const { id } = await run(web.enqueue(reports.export, 'held', { attempts: 1 }))
    const { end } = await started(1)
    await cluster.advance(100)
    const closing = web.close()
    await cluster.advance(afterMs)
    end.resolve()
    await run(closing)
    await cluster.restart('web')
    expect(await run(cluster.node('web').jobs.result(reports.export, id))).toBe('HELD')
    expect(runs).toHaveLength(1)
  },
)

/** A job's signal says why it has aborted. */
import { once } from 'node:events'
import { contract, job } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'

const videos = contract('videos', { encode: job({ payload: z.string(), attempts: 1 }) })

/** Returns a worker whose handler waits for its abort, and then throws the reason. */
async function start(options: { handlerTimeoutMs?: number } = {}, sharedStore = true) {
  const signals: AbortSignal[] = []
  const worker = videos.implement({
    encode: async (_name, { signal }) => {
      signals.push(signal)
      await once(signal, 'abort')
      signal.throwIfAborted()
    },
  })
  const cluster = await createTestCluster({
    nodes: ['web', 'worker', 'other'],
    time: 'virtual',
    seed: 1,
    sharedStore,
    options: (id) => ({ applications: id === 'worker' ? [worker] : [] }),
  })
  onTestFinished(() => cluster.close())
  const { jobs } = cluster.node('web')
  const { id } = await cluster.run(cluster.node('web').enqueue(videos.encode, 'intro', options))
  await cluster.until('the job has started', () => signals.length > 0)
  const reason = async () => {
    await cluster.until('the abort', () => signals[0]?.aborted === true, { withinMs: 120_000 })
    return signals[0]?.reason as unknown
  }
  return { cluster, jobs, id, reason }
}

function expectAbort(reason: unknown, code: string, message: RegExp): void {
  expect(reason).toBeInstanceOf(DOMException)
  expect(reason).toMatchObject({
    name: 'AbortError',
    code: DOMException.ABORT_ERR,
    message: expect.stringMatching(message),
    cause: { code },
  })
}

it('names a stop', async () => {
  const { cluster, jobs, id, reason } = await start()
  await cluster.run(jobs.stop(videos.encode, id))
  expectAbort(await reason(), 'ERR_NODOSUM_JOB_CANCELLED', /stopped/)
})

it('names a stop that has missed the worker, which only finds its claim gone', async () => {
  const { cluster, jobs, id, reason } = await start()
  cluster.partition(['web'], ['worker', 'other'])
  await cluster.advance(60_000)
  // The caller is told that the worker has not confirmed the stop.
  await cluster.run(jobs.stop(videos.encode, id).catch(() => undefined))
  expectAbort(await reason(), 'ERR_NODOSUM_JOB_CANCELLED', /stopped/)
})

it('names the timeout, which still uses the attempt', async () => {
  const { cluster, jobs, reason } = await start({ handlerTimeoutMs: 2_000 })
  expectAbort(await reason(), 'ERR_NODOSUM_JOB_TIMEOUT', /2000 ms \(handlerTimeoutMs\)/)
  await cluster.advance(2_000)
  expect((await cluster.run(jobs.list({ state: 'dead' }))).jobs).toHaveLength(1)
})

it.each([true, false])('names a shutdown, with a drain: %s', async (drains) => {
  const { cluster, jobs, reason } = await start()
  const worker = cluster.node('worker')
  if (drains) await cluster.run(worker.drain({ deadlineMs: 1_000 }))
  await cluster.run(worker.close())
  expectAbort(await reason(), 'ERR_NODOSUM_SHUT_DOWN', /shutting down/)
  await cluster.advance(2_000)
  if (drains) expect((await cluster.run(jobs.list({ state: 'dead' }))).jobs).toEqual([])
})

it('names a lost lease', async () => {
  const { cluster, reason } = await start({}, false)
  cluster.partition(['worker'], ['web', 'other'])
  expectAbort(await reason(), 'ERR_NODOSUM_JOB_LEASE_LOST', /lease/)
})

it('gives the ticks of a stored schedule only the headers of setSchedule', async () => {
  const seen: unknown[] = []
  const cluster = await createTestCluster({
    nodes: ['a'],
    time: 'virtual',
    applications: [
      videos.implement({ encode: (name, { headers }) => void seen.push([name, headers.tenant]) }),
    ],
    options: {
      outgoingMiddleware: [
        (call, next) => {
          call.headers = { tenant: 'middleware' }
          return next()
        },
      ],
    },
  })
  onTestFinished(() => cluster.close())
  const node = cluster.node('a')
  await cluster.run(node.enqueue(videos.encode, 'job'))
  await cluster.run(node.jobs.setSchedule(videos.encode, 'bare', { id: 'bare', everyMs: 5_000 }))
  await cluster.run(
    node.jobs.setSchedule(videos.encode, 'own', {
      id: 'own',
      everyMs: 5_000,
      headers: { tenant: 'acme' },
    }),
  )
  await cluster.until('the ticks', () => seen.length >= 3)
  expect(seen).toEqual(
    expect.arrayContaining([
      ['job', 'middleware'],
      ['bare', undefined],
      ['own', 'acme'],
    ]),
  )
})

it('names the timeout to the tick of a declared schedule', async () => {
  const cluster = await createTestCluster({ nodes: ['a'], time: 'virtual', seed: 1 })
  onTestFinished(() => cluster.close())
  const reasons: unknown[] = []
  cluster
    .node('a')
    .schedule('report', { everyMs: 5_000, handlerTimeoutMs: 1_000 }, async ({ signal }) => {
      await once(signal, 'abort')
      reasons.push(signal.reason)
    })
  await cluster.until('the abort', () => reasons.length > 0)
  expectAbort(reasons[0], 'ERR_NODOSUM_JOB_TIMEOUT', /handlerTimeoutMs/)
})

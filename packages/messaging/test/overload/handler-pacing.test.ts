import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { contract, message, request, streaming } from '../../src/index.ts'
import { TestCluster } from '../cluster.ts'
import { VirtualEventLoop } from './virtual-event-loop.ts'

const jobs = contract('jobs', {
  run: message({ payload: z.null() }),
  call: request({ input: z.null(), output: z.null() }),
  produce: streaming({ input: z.number(), item: z.null() }),
})

const options = { to: 'b', timeoutMs: 60_000 }

/** A caller and a worker on a virtual event loop. Every method of the worker does `work`. */
async function twoNodes(work: (loop: VirtualEventLoop) => Promise<void>) {
  const loop = new VirtualEventLoop()
  const cluster = new TestCluster()
  cluster.nodeScheduler = loop
  const a = cluster.node('a', { streamsPerPeerMax: 256 })
  const b = cluster.node('b', { streamsPerPeerMax: 256 })
  const seen = { done: 0 }
  const run = async (): Promise<void> => {
    await work(loop)
    seen.done += 1
  }
  b.service.implement(
    jobs.implement({
      run,
      call: () => run().then(() => null),
      async *produce(items) {
        for (let each = 0; each < items; each++) yield run().then(() => null)
      },
    }),
  )
  await cluster.ensure(a, 'b')
  const { calls } = a.service
  const read = async (items: number, timeoutMs: number): Promise<void> => {
    for await (const item of calls.stream(jobs.produce, items, { ...options, timeoutMs })) {
      expect(item).toBeNull()
    }
  }
  const call = {
    messages: () => calls.send(jobs.run, null, options),
    broadcasts: () => calls.broadcast(jobs.run, null),
    requests: () => calls.request(jobs.call, null, options),
    streams: () => read(1, options.timeoutMs),
  }
  const runUntil = (isDone: () => boolean): Promise<void> =>
    loop.runUntil(
      () => isDone() || loop.nowMs() > 30_000,
      () => new Promise((resolve) => setImmediate(resolve)),
    )
  return { loop, b, seen, call, read, runUntil }
}

describe.each(['messages', 'broadcasts', 'requests', 'streams'] as const)('%s', (kind) => {
  it.each([
    [0, 500],
    [2, 500],
    [500, 3_000],
  ])('whose handlers wait %i ms and then compute do not stall the node', async (waitMs, turnMs) => {
    const { loop, seen, call, runUntil } = await twoNodes(async (on) => {
      await (waitMs === 0 ? Promise.resolve() : on.sleep(waitMs))
      on.compute(50)
    })
    const outcomes = Array.from({ length: 120 }, (): Promise<unknown> => call[kind]())
    await runUntil(() => seen.done === 120)
    expect(loop.longestTurnMs).toBeLessThan(turnMs)
    expect(loop.nowMs()).toBeLessThan(1.3 * 120 * 50 + waitMs)
    void Promise.allSettled(outcomes)
  })

  it('whose handlers meet at a barrier reach full concurrency within a second', async () => {
    const barrier = Promise.withResolvers<void>()
    let arrived = 0
    const { loop, seen, call, runUntil } = await twoNodes(() => {
      if (++arrived === 256) barrier.resolve()
      return barrier.promise
    })
    void Promise.allSettled(Array.from({ length: 256 }, (): Promise<unknown> => call[kind]()))
    await runUntil(() => seen.done === 256)
    expect(loop.nowMs()).toBeLessThan(1_000)
  })
})

it('does not start every expensive handler while their dependency stalls', async () => {
  const { loop, seen, call, runUntil } = await twoNodes(async (on) => {
    await on.sleep(on.nowMs() > 1_000 && on.nowMs() < 8_000 ? 8_000 - on.nowMs() : 2)
    on.compute(50)
  })
  for (let each = 0; each < 200; each++) void call.messages()
  await runUntil(() => seen.done === 200)
  expect(seen.done).toBe(200)
  expect(loop.longestTurnMs).toBeLessThan(2_500)
})

it('yields to the event loop between the items of a generator that never waits', async () => {
  const { loop, seen, read, runUntil } = await twoNodes(async (on) => on.compute(50))
  void read(40, 60_000)
  await runUntil(() => seen.done === 40)
  expect(seen.done).toBe(40)
  expect(loop.longestTurnMs).toBeLessThanOrEqual(100)
})

it('rejects, counts and logs streams that would not end in time', async () => {
  const { loop, b, read, runUntil } = await twoNodes(async (on) => {
    await on.sleep(2)
    on.compute(10)
  })
  const outcomes: unknown[] = []
  const record = (error?: { code: string }): unknown => outcomes.push(error?.code ?? 'ended')
  // Three times the capacity of 25 streams a second.
  for (let each = 0; each < 450; each++) {
    loop.after((each * 1_000) / 75, () => void read(4, 2_000).then(() => record(), record))
  }
  await runUntil(() => outcomes.length === 450)
  const count = (outcome: string): number => outcomes.filter((each) => each === outcome).length
  expect(count('ended')).toBeGreaterThan(0.8 * 6 * 25)
  expect(count('ERR_NODOSUM_OVERLOAD')).toBeGreaterThan(200)
  expect(b.service.snapshot().jobs?.requestsShed).toBe(count('ERR_NODOSUM_OVERLOAD'))
  expect(b.logged).toMatchObject([{ event: 'request.shed', method: 'produce' }])
})

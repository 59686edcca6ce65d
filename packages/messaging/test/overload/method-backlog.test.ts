import { TableSizes } from '@nodosum/kernel/internal'
import { describe, expect, it, vi } from 'vitest'
import type { HandlerPacer } from '../../src/overload/handler-pacer.ts'
import { MethodQueue, type QueuedRequest } from '../../src/overload/method-queue.ts'

function request(fields: Partial<QueuedRequest> = {}): QueuedRequest {
  return {
    rank: 1,
    sinceMs: 0,
    waitedMs: 0,
    timeoutMs: 1_000,
    hasThrown: false,
    ...fields,
  } as QueuedRequest
}

function setup(isNested = false) {
  const pacer = { running: 1, isCpuBound: false, isInSlowStart: false, isOpen: (): boolean => true }
  const slots = { lend: vi.fn(), reclaim: vi.fn() }
  return { pacer, slots, queue: new MethodQueue(isNested, pacer as unknown as HandlerPacer, slots) }
}

describe('the order of a MethodQueue', () => {
  function mixed(): MethodQueue {
    const { queue } = setup()
    for (const rank of [2, 4]) queue.offer(request({ rank }), 0)
    for (const rank of [5, 1, 6, 3]) queue.offer(request({ rank }), 0, true)
    return queue
  }
  const drain = (queue: MethodQueue) =>
    Array.from({ length: queue.size }, () => {
      const { head } = queue
      queue.poll(0)
      return head?.rank
    })

  it('is that of arrival, also for requests that were held', () => {
    expect(drain(mixed())).toEqual([1, 2, 3, 4, 5, 6])
  })

  it('survives a filter, which sees each position among the kept requests', () => {
    const queue = mixed()
    const removed = queue.filter(({ rank }, position) => rank !== 2 && position < 3, 0)
    expect(removed.map(({ rank }) => rank)).toEqual([2, 5, 6])
    expect(drain(queue)).toEqual([1, 3, 4])
  })
})

describe('a request behind ten others, of which one is answered every 10 ms', () => {
  /** A handler and its reply take 10 ms, and 50 ms of the timeout are kept in reserve. */
  function backlog() {
    const all = setup()
    for (let rank = 0; rank < 10; rank++) all.queue.offer(request({ rank }), 0)
    for (const nowMs of [10, 20]) all.queue.measure(request({ sinceMs: nowMs - 8 }), nowMs, false)
    return all
  }

  /** Returns the least remaining time with which a request is accepted, rounded. */
  function neededMs(queue: MethodQueue, nowMs: number): number {
    return Array.from({ length: 1_000 }).findIndex((_, leftMs) =>
      queue.accepts(request({ untilMs: nowMs + leftMs + 0.5 }), nowMs),
    )
  }

  it.each([
    [0, 99],
    [93, 100],
    [160, 200],
    [160, 5_000],
  ])('needs %i ms when the backlog is %i ms old', (expectedMs, nowMs) => {
    expect(neededMs(backlog().queue, nowMs)).toBe(expectedMs)
  })

  it.each([
    [160, 1_000],
    [610, 1_001],
    [610, 1_499],
    [160, 1_500],
  ])('needs %i ms at %i ms if another was shed at 500 ms', (expectedMs, nowMs) => {
    const { queue } = backlog()
    queue.shed(500)
    expect(neededMs(queue, nowMs)).toBe(expectedMs)
  })

  it('needs 10 ms less for each of them that leaves the queue', () => {
    const { queue } = backlog()
    queue.poll(300)
    queue.filter(({ rank }) => rank !== 5, 400)
    expect(neededMs(queue, 500)).toBe(140)
  })

  it('is accepted during the first two seconds of slow start', () => {
    const { queue, pacer } = backlog()
    pacer.isInSlowStart = true
    expect([neededMs(queue, 1_999), neededMs(queue, 2_000)]).toEqual([0, 160])
  })

  it('is accepted for longer during the slow start of slow handlers', () => {
    const { queue, pacer } = setup()
    pacer.isInSlowStart = true
    for (let rank = 0; rank < 10; rank++) queue.offer(request({ rank }), 0)
    for (const nowMs of [900, 1_000]) queue.measure(request({ sinceMs: nowMs - 900 }), nowMs, false)
    const isAccepted = (nowMs: number) => queue.accepts(request({ untilMs: nowMs + 500 }), nowMs)
    expect([3_599, 3_600].map(isAccepted)).toEqual([true, false])
  })

  it('needs less time if handlers overlap, unless they compete for the CPU', () => {
    const { queue, pacer } = backlog()
    pacer.running = 2
    expect(neededMs(queue, 500)).toBe(100)
    pacer.isCpuBound = true
    expect(neededMs(queue, 500)).toBe(160)
  })

  it.each([
    [0, 10],
    [3, 40],
  ])('is in time at position %i with exactly %i ms left', (position, leftMs) => {
    const { queue } = backlog()
    const queued = request({ untilMs: 500 + leftMs })
    expect([500, 501].map((nowMs) => queue.isInTime(queued, position, nowMs))).toEqual([
      true,
      false,
    ])
  })
})

describe('a backlog', () => {
  it('accepts every request until its drain rate is known', () => {
    const { queue } = setup()
    queue.offer(request(), 0)
    expect(queue.accepts(request({ untilMs: 501 }), 500)).toBe(true)
  })

  it('is reported among the table sizes', () => {
    const { queue } = setup()
    const tables = new TableSizes()
    queue.offer(request(), 0)
    queue.countTables(tables)
    expect(tables.snapshot().method_requests?.entries).toBe(1)
  })

  it('counts as shedding for the longest timeout that it has rejected', () => {
    const { queue } = setup()
    queue.offer(request(), 0)
    queue.rejected(request({ timeoutMs: 5_000 }), 100)
    queue.rejected(request(), 200)
    queue.offer(request(), 3_000)
    expect([queue.isShedding(5_099), queue.isShedding(5_100)]).toEqual([true, false])
  })

  it.each<[string, (queue: MethodQueue) => unknown]>([
    ['started', (queue) => queue.poll(2_000)],
    ['been removed', (queue) => queue.filter(() => false, 2_000)],
  ])('ends one second after its last request has %s', (_, empty) => {
    const isSheddingAt = (nowMs: number): boolean => {
      const { queue } = setup()
      queue.offer(request(), 0)
      queue.rejected(request({ timeoutMs: 9_000 }), 0)
      empty(queue)
      queue.filter(() => false, 2_500)
      queue.measure(request({ sinceMs: 2_490 }), 2_500, false)
      queue.offer(request(), nowMs)
      return queue.isShedding(nowMs)
    }
    expect([2_999, 3_000].map(isSheddingAt)).toEqual([true, false])
  })
})

describe('handlers that slow down with their concurrency', () => {
  /** They finish 100 requests a second, however many run. */
  function pooled({
    isNested = false,
    isAsync = true,
    ...fields
  }: Partial<QueuedRequest> & { isAsync?: boolean } = {}) {
    const { queue, pacer, slots } = setup(isNested)
    for (const rank of [1, 1, 8, 8])
      queue.measure(request({ rank, sinceMs: 100 - 10 * rank, ...fields }), 100, isAsync)
    const canStartBeside = (running: number): boolean => {
      pacer.running = running
      return queue.canStart(request())
    }
    return { queue, pacer, slots, canStartBeside }
  }

  it.each([
    ['are limited', {}, true],
    ['are not limited if they are synchronous', { isAsync: false }, false],
    ['are not limited for quick failures', { hasThrown: true }, false],
    ['are limited for slow failures', { hasThrown: true, timeoutMs: 40 }, true],
  ])('%s', (_, fields, isLimited) => {
    expect(pooled(fields).queue.isLimited).toBe(isLimited)
  })

  it('get a lower limit when a request is shed, and a higher one when none finishes', () => {
    const { queue, canStartBeside } = pooled()
    expect(canStartBeside(50)).toBe(true)
    queue.shed(100)
    expect(canStartBeside(50)).toBe(false)
    queue.relaxLimit(1_000)
    expect(canStartBeside(50)).toBe(true)
  })

  it('do not start while the event loop is busy', () => {
    const { pacer, canStartBeside } = pooled()
    pacer.isOpen = () => false
    expect(canStartBeside(0)).toBe(false)
  })

  it.each([true, false])(
    'do not count while they may be awaiting this queue (nested: %s)',
    (isNested) => {
      const { queue, slots, canStartBeside } = pooled({ isNested })
      queue.shed(100)
      queue.lend()
      expect(canStartBeside(34)).toBe(isNested)
      queue.reclaim()
      expect(canStartBeside(34)).toBe(false)
      queue.untracked = 1
      expect(canStartBeside(34)).toBe(true)
      expect(slots.lend).toHaveBeenCalledOnce()
      expect(slots.reclaim).toHaveBeenCalledOnce()
    },
  )
})

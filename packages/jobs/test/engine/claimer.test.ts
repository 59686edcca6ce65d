import { type MessageStore, type StoredMessage, silentLogger } from '@nodosum/kernel'
import { sleep } from '@nodosum/kernel/internal'
import { describe, expect, it, vi } from 'vitest'
import { memoryStore, sharedMemoryStore } from '../../../store/src/memory/memory-store.ts'
import type { Claim } from '../../src/engine/claim-queue.ts'
import { Claimer } from '../../src/engine/claimer.ts'
import { Lease } from '../../src/engine/lease.ts'
import { OutboxState } from '../../src/engine/outbox-state.ts'
import type { Route } from '../../src/engine/workers.ts'
import { defaults, job, storeFailure } from '../fixtures.ts'
import { virtualTime } from '../virtual-time.ts'

const mebibyte = 1_048_576
const upTo = (last: number) => Array.from({ length: last }, (_, index) => index + 1)

const usual = {
  /** Free slots, which all queues share. The route `nobody` has no workers, and `busy` gets no slots. */
  slots: 0,
  reusesSlots: true,
  mode: 'slots' as ReturnType<Route['mode']>,
  /** How long a claim, a handler and putting a job back take. */
  claimMs: 0,
  runMs: 10,
  returnMs: 0,
  /** The size that every claimed payload reports. */
  bytes: 1,
  leaseMs: null as number | null,
  deliveringMax: 1_024,
  onlyEnqueues: false,
}
type World = typeof usual

/** A claimer on a memory store. Tests name jobs by position, and may change `world` at any time. */
async function claiming(given: Partial<World> = {}) {
  const world = { ...usual, ...given }
  const { scheduler, advance, nowMs } = virtualTime(1_000)
  const take = async (ms: number) => ms > 0 && (await sleep(scheduler, ms))
  const inner = await memoryStore().open()
  const due = vi.fn<MessageStore['due']>(async (wanted) => {
    const limit = Math.min(wanted.limit, Math.ceil(wanted.bytesMax / world.bytes))
    const [messages] = await Promise.all([inner.due({ ...wanted, limit }), take(world.claimMs)])
    return messages.map((one) => ({ ...one, payload: { length: world.bytes } as Uint8Array }))
  })
  const { shared } = await sharedMemoryStore(world.leaseMs ?? 0)(() => false).open()
  const store = { ...inner, due, shared: world.leaseMs === null ? null : shared }
  const state = new OutboxState(store, silentLogger, scheduler)
  const demands: Record<string, number> = {}
  const notify = vi.fn()
  const release = () => {
    if (world.reusesSlots) world.slots += 1
  }
  const open = ({ route }: { route: string }): Route => ({
    mode: () => (route === 'nobody' ? 'none' : world.mode),
    acquire: (max) => {
      const slots = upTo(route === 'busy' ? 0 : Math.min(max, world.slots)).map(() => ({ release }))
      world.slots -= slots.length
      return slots
    },
    demand: (jobs) => Object.assign(demands, { [route]: jobs }),
    notify,
  })
  const started: number[] = []
  const examined: number[] = []
  const dispatch = async ({ position }: StoredMessage, { mode, slot, route }: Claim) => {
    if (mode === 'reroute' || mode === 'sweep') examined.push(position)
    if (mode === 'prefetch' || mode === 'sweep') {
      // The first job is the slowest to return, so that later ones could overtake it.
      if (position === started.length + 1) await take(world.returnMs)
      await store.settle(position, { kind: 'postponed', dueMs: 0, attempts: 0, failures: [] })
      return claimer.wake(route.text, 1)
    }
    if (mode === 'start') started.push(position)
    await take(world.runMs)
    slot?.release()
    await store.settle(position, { kind: 'delivered' })
  }
  const poll = async () => {
    const end = claimer.beginPoll()
    const { ready } = await store.queues.poll(nowMs())
    end()
    for (const head of ready) claimer.wake(head.route, undefined, head)
    claimer.schedule()
  }
  const dependencies = {
    ...{ store, scheduler, state, nowMs, dispatch, workers: { open } },
    options: { ...defaults, deliveringMax: world.deliveringMax },
    lease: new Lease({ store, scheduler, nowMs, onError: state.reportError }),
    self: 'worker-1',
    onlyEnqueues: () => world.onlyEnqueues,
  }
  const claimer: Claimer = new Claimer('mail', dependencies, {
    staleRank: () => void scheduler.after(10, () => void poll()),
    claimed: () => undefined,
  })
  /** Stores jobs without telling the claimer. */
  const write = (count: number, route = 'any', priority = 0) => {
    for (const _ of upTo(count))
      void store.append({ ...job, placement: { route, priority, isRunning: false } })
  }
  return {
    ...{ claimer, world, scheduler, advance, state, due, demands, notify, examined, poll, write },
    add: (count: number, route = 'any', priority = 0) => {
      write(count, route, priority)
      claimer.added(route, { count, priority, isUncommitted: false })
    },
    offer: (slots: number) => {
      world.slots += slots
      claimer.schedule()
    },
    startedAfter: (ms: number) => advance(ms).then(() => [...started]),
    limits: () => due.mock.calls.map(([{ limit }]) => limit),
    counts: async () => (await store.queues.count(nowMs()))?.[0],
  }
}

/** The first 100 jobs have finished at once. Each further one needs a slot from `offer`. */
async function prefetching(jobs: number) {
  const parts = await claiming({ slots: 100, reusesSlots: false, runMs: 0 })
  parts.add(jobs)
  await parts.advance()
  return parts
}

describe('Claimer', () => {
  it('claims as many jobs as there are slots, oldest first, and asks for the missing slots', async () => {
    const { add, startedAfter, demands, counts, limits, state, world } = await claiming({
      slots: 2,
    })
    for (const _ of upTo(5)) add(1)
    expect(await startedAfter(9)).toEqual([1, 2])
    expect(await counts()).toMatchObject({ running: 2, waiting: 3 })
    expect([demands.any, state.inFlight]).toEqual([3, 2])
    expect(await startedAfter(100)).toEqual(upTo(5))
    expect([demands.any, state.inFlight, world.slots, limits()]).toEqual([0, 0, 2, [2, 2, 1]])
  })

  it('releases the slots that a claim has found no jobs for, and stops claiming', async () => {
    const { claimer, write, startedAfter, world, limits } = await claiming({ slots: 5 })
    write(2)
    claimer.wake('any')
    expect([await startedAfter(0), world.slots]).toEqual([[1, 2], 3])
    await startedAfter(100)
    expect([limits(), claimer.shortClaims]).toEqual([[5], 1])
  })

  it.each(['slots', 'open'] as const)(
    'keeps to deliveringMax across queues in mode %s',
    async (mode) => {
      const { add, startedAfter, demands } = await claiming({ mode, slots: 9, deliveringMax: 3 })
      add(2)
      add(5, 'other')
      expect([await startedAfter(0), demands.other]).toEqual([upTo(3), 0])
      expect(await startedAfter(10)).toEqual(upTo(6))
    },
  )

  it('stops at 32 MiB of payloads in flight, and continues as they finish', async () => {
    const { add, startedAfter } = await claiming({ mode: 'open', bytes: 16 * mebibyte })
    add(5)
    expect([await startedAfter(9), await startedAfter(1), await startedAfter(10)]).toEqual(
      [2, 4, 5].map(upTo),
    )
  })

  it.each<[Partial<World>, number]>([
    [{}, 2],
    [{ leaseMs: 300 }, 1],
    [{ mode: 'open' }, 1],
  ])('limits the concurrent claims with %o to %i', async (world, claims) => {
    const { add, advance, limits, startedAfter } = await claiming({
      slots: 9,
      claimMs: 5,
      ...world,
    })
    for (const _ of upTo(3)) {
      add(1)
      await advance(1)
    }
    expect(limits()).toHaveLength(claims)
    expect(await startedAfter(10)).toEqual(upTo(3))
  })

  it.each([1, undefined])(
    'does not miss a job that arrives during an empty claim (count: %s)',
    async (count) => {
      const { claimer, write, advance, startedAfter } = await claiming({ slots: 1, claimMs: 5 })
      claimer.wake('any')
      await advance(1)
      write(1)
      claimer.wake('any', count)
      expect(await startedAfter(10)).toEqual([1])
    },
  )

  it.each([1, undefined])(
    'does not miss a job that arrives during an empty poll (count: %s)',
    async (count) => {
      const { claimer, advance, demands } = await claiming()
      for (const route of ['any', 'emptied']) {
        claimer.wake(route)
        claimer.wake(route, 1)
      }
      const end = claimer.beginPoll()
      claimer.wake('any', count)
      end()
      await advance()
      expect(demands).toEqual({ any: Number.POSITIVE_INFINITY, emptied: 0 })
    },
  )

  it('looks further if a job without a wake-up has used up the count of another', async () => {
    const { write, add, startedAfter } = await claiming({ slots: 2, leaseMs: 300 })
    write(1)
    add(1)
    expect(await startedAfter(1)).toEqual([1, 2])
  })

  it('keeps claiming until the job of an open transaction appears', async () => {
    const { claimer, write, advance, startedAfter } = await claiming({ slots: 1 })
    claimer.added('any', { count: 1, priority: 0, isUncommitted: true })
    await advance(20)
    expect(claimer.prune()).toBe(false)
    write(1)
    expect(await startedAfter(15)).toEqual([1])
  })

  it('reports a failed claim, frees its slots, and repeats it after 500 ms', async () => {
    const { add, due, startedAfter, state, world } = await claiming({ slots: 2 })
    due.mockRejectedValueOnce(storeFailure())
    add(2)
    expect([await startedAfter(499), world.slots, state.problem]).toEqual([[], 2, storeFailure()])
    expect([await startedAfter(1), state.problem]).toEqual([[1, 2], null])
  })

  it.each([
    [[10, 20, 30], 60],
    [[10, 400, 400], 510],
  ])('adds the pauses %j up to %i ms', async (pauses, totalMs) => {
    const { claimer, add, startedAfter } = await claiming({ slots: 1 })
    for (const ms of pauses) claimer.pause(ms)
    expect(claimer.prune()).toBe(false)
    add(1)
    expect([await startedAfter(totalMs - 1), await startedAfter(1)]).toEqual([[], [1]])
  })

  it.each([
    [{ mode: 'none' }, {}],
    [{ onlyEnqueues: true }, {}],
    [{}, { isPaused: true }],
    [{}, { isClosed: true }],
  ] as const)('claims nothing with %o in the state %o', async (world, flags) => {
    const { claimer, add, advance, limits, state, demands } = await claiming({ slots: 1, ...world })
    Object.assign(state, flags)
    expect(claimer.tryClaimNew('any', 1, false)).toBeNull()
    add(1)
    await advance(100)
    expect([limits(), demands.any ?? 0]).toEqual([[], 0])
  })

  it.each([
    ['any', { isAttempt: true, untilMs: 1_300, limit: 1 }],
    ['lost', { isAttempt: false, untilMs: 1_300, limit: 256 }],
    ['unrouted', { isAttempt: false, untilMs: 31_000, limit: 256 }],
  ])('claims from the queue "%s" with %o', async (route, terms) => {
    const { claimer, advance, due } = await claiming({ slots: 1, leaseMs: 300 })
    claimer.wake(route)
    await advance()
    expect(due.mock.calls).toMatchObject([[terms]])
  })

  it('sweeps a queue once, without slots, and keeps the order of the jobs that stay', async () => {
    const { claimer, add, startedAfter, examined, world } = await claiming({
      slots: 2,
      returnMs: 5,
    })
    add(260)
    claimer.sweep('any')
    expect([await startedAfter(4), world.slots]).toEqual([[], 2])
    expect([await startedAfter(1), examined]).toEqual([[1, 2], upTo(256)])
  })

  it('does not sweep while a claim is in flight', async () => {
    const { claimer, add, advance, limits } = await claiming({ slots: 1, claimMs: 5 })
    add(3)
    await advance()
    claimer.sweep('any')
    claimer.schedule()
    await advance(4)
    expect(limits()).toEqual([1])
  })

  it('withdraws its demand for a queue that it forgets', async () => {
    const { claimer, advance, poll, demands } = await claiming()
    claimer.wake('any')
    await advance()
    await poll()
    expect([claimer.prune(), demands.any]).toEqual([true, 0])
  })

  it('has work until its last job has started, and keeps the queue until that job has finished', async () => {
    const { claimer, add, offer, advance } = await claiming({ claimMs: 5 })
    const after = (ms: number) =>
      advance(ms).then(() => ({ hasWork: claimer.hasWork, isEmpty: claimer.prune() }))
    add(1, 'nobody')
    expect(await after(0)).toEqual({ hasWork: false, isEmpty: true })
    add(1)
    expect(await after(0)).toEqual({ hasWork: true, isEmpty: false })
    offer(1)
    expect(await after(4)).toEqual({ hasWork: true, isEmpty: false })
    expect(await after(1)).toEqual({ hasWork: false, isEmpty: false })
    expect(await after(10)).toEqual({ hasWork: false, isEmpty: true })
  })

  it('withdraws its demand and leaves no timer when it closes', async () => {
    const { claimer, add, advance, state, scheduler, demands, world } = await claiming({ slots: 1 })
    claimer.added('other', { count: 1, priority: 0, isUncommitted: true })
    await advance()
    world.slots = 0
    add(1)
    await advance()
    claimer.pause(100)
    state.isClosed = true
    claimer.close()
    claimer.schedule()
    expect([demands.any, scheduler.pendingTimers]).toEqual([0, 0])
  })

  it('finishes the jobs of a claim that is in flight when it closes', async () => {
    const { claimer, add, advance, startedAfter, state } = await claiming({ slots: 1, claimMs: 5 })
    add(2)
    await advance()
    state.isClosed = true
    claimer.close()
    const onIdle = vi.fn()
    void state.idle().then(onIdle)
    await advance(14)
    expect(onIdle).not.toHaveBeenCalled()
    expect(await startedAfter(100)).toEqual([1])
    expect(onIdle).toHaveBeenCalled()
  })

  it('wakes the workers on other nodes', async () => {
    const { claimer, notify } = await claiming()
    const jobs = { count: 2, priority: 1, isUncommitted: false }
    for (const route of ['any', 'lost']) claimer.notify(route, jobs, true)
    expect(notify).toHaveBeenCalledExactlyOnceWith(jobs, true)
  })
})

describe('Claimer, with several queues', () => {
  it.each([1, 2, 9])('starts jobs by priority with %i slots', async (slots) => {
    const { add, startedAfter, poll } = await claiming({ slots, claimMs: 1 })
    add(1, 'c', 1)
    add(1, 'b', 5)
    add(2, 'a', 9)
    add(1, 'a', 3)
    add(1, 'nobody', 7)
    await poll()
    expect(await startedAfter(200)).toEqual([3, 4, 2, 5, 1])
  })

  it('starts with the oldest job among equal priorities', async () => {
    const { claimer, write, poll, startedAfter } = await claiming({ slots: 1 })
    write(1, 'a')
    write(1, 'b')
    claimer.wake('b')
    await poll()
    expect(await startedAfter(100)).toEqual([1, 2])
  })

  it('leaves its less urgent jobs while a queue of equal rank waits', async () => {
    const { add, startedAfter } = await claiming({ slots: 2 })
    add(1, 'a', 5)
    add(1, 'a', 1)
    add(1, 'b', 5)
    expect(await startedAfter(0)).toEqual([1, 3])
  })

  it.each([
    ['keeps a new slot for an urgent queue whose claim is in flight', 2, 10],
    ['gives a new slot away at once if the urgent queue needs no more', 1, 5],
  ])('%s', async (_, urgent, ms) => {
    const { add, advance, offer, startedAfter } = await claiming({
      slots: 1,
      claimMs: 5,
      leaseMs: 300,
    })
    add(urgent, 'a', 9)
    add(1, 'b', 1)
    await advance()
    offer(1)
    expect(await startedAfter(ms)).toEqual([1, 2])
  })

  it.each([1, undefined])(
    'keeps the rank of a queue that gets an urgent job during a short claim (count: %s)',
    async (count) => {
      const { claimer, add, write, advance, startedAfter } = await claiming({
        slots: 2,
        claimMs: 5,
      })
      add(1, 'a', 9)
      add(1, 'a', 1)
      add(1, 'b', 5)
      await advance()
      write(1, 'a', 9)
      claimer.wake('a', count, { priority: 9 })
      expect(await startedAfter(100)).toEqual([1, 4, 3, 2])
    },
  )

  it('does not rank a queue by a poll that began before its short claim', async () => {
    const { claimer, add, advance, startedAfter } = await claiming({ slots: 9 })
    add(1, 'a', 9)
    add(1, 'a', 3)
    add(1, 'b', 5)
    const end = claimer.beginPoll()
    await advance()
    end()
    add(1, 'c', 1)
    expect(await startedAfter(100)).toEqual([1, 3, 2, 4])
  })

  it('lets a queue that has run empty delay no other', async () => {
    const { claimer, add, advance, startedAfter, limits } = await claiming({ slots: 1 })
    add(1, 'a', 9)
    await advance(10)
    add(1, 'a', 1)
    add(1, 'b', 5)
    expect([await startedAfter(20), limits()]).toEqual([
      [1, 3, 2],
      [1, 1, 1],
    ])
    expect(claimer.tryClaimNew('b', 1, false)).not.toBeNull()
  })

  it('does not wait for a more urgent queue whose workers are busy', async () => {
    const { add, startedAfter } = await claiming({ slots: 1 })
    add(1, 'busy', 9)
    add(1, 'a', 1)
    expect(await startedAfter(0)).toEqual([2])
  })

  it('ranks a queue by its most urgent job', async () => {
    const { add, startedAfter } = await claiming({ slots: 1 })
    add(1, 'b', 5)
    for (const priority of [1, 9, 2]) add(1, 'a', priority)
    expect(await startedAfter(200)).toEqual([3, 1, 4, 2])
  })
})

describe('Claimer, for a new job', () => {
  it('starts jobs in the order of their positions once they are stored, without reading the store', async () => {
    const { claimer, startedAfter, limits, world, state } = await claiming({ slots: 2 })
    for (const position of [2, 1])
      claimer.stored({ ...job, position }, claimer.tryClaimNew('any', 1, false) as Claim, true)
    expect([world.slots, claimer.hasWork]).toEqual([0, true])
    expect(await startedAfter(10)).toEqual([1, 2])
    expect([limits(), world.slots, state.inFlight]).toEqual([[], 2, 0])
  })

  it.each(['slots', 'open'] as const)(
    'frees what it has reserved if the write fails in mode %s',
    async (mode) => {
      const { claimer, startedAfter } = await claiming({ mode, slots: 1, deliveringMax: 1 })
      const payload = { length: 32 * mebibyte } as Uint8Array
      const claim = claimer.tryClaimNew('any', payload.length, false) as Claim
      expect(claimer.tryClaimNew('any', 1, true)).toBeNull()
      claimer.stored({ ...job, payload }, claim, false)
      expect(await startedAfter(0)).toEqual([])
      expect(claimer.tryClaimNew('any', 1, false)).toMatchObject({ mode: 'start' })
    },
  )

  it.each<[string, Partial<World>, string]>([
    ['no slot is free', { slots: 0 }, 'nobody'],
    ['the store is shared', { leaseMs: 300 }, 'nobody'],
    ['the node only enqueues', { onlyEnqueues: true }, 'nobody'],
    ['an older job needs the slot', {}, 'any'],
    ['an older job waits and needs no slot', { mode: 'open' }, 'any'],
    ['a job of another queue waits', {}, 'other'],
  ])('claims only an urgent job if %s', async (_, world, waitingIn) => {
    const { claimer, add } = await claiming({ slots: 1, ...world })
    add(1, waitingIn)
    expect(claimer.tryClaimNew('any', 1, false)).toBeNull()
    expect(claimer.tryClaimNew('any', 1, true)).toMatchObject({
      mode: 'start',
      slot: undefined,
    })
  })

  it.each([1, 2])(
    'claims it beside an older job only if both fit (deliveringMax: %i)',
    async (deliveringMax) => {
      const { claimer, add } = await claiming({ slots: 2, deliveringMax })
      add(1, 'nobody')
      add(1)
      expect(claimer.tryClaimNew('any', 1, false) !== null).toBe(deliveringMax === 2)
    },
  )
})

describe('Claimer, with fast handlers', () => {
  it('claims ahead, but starts each job only with a slot', async () => {
    const { counts, offer, startedAfter, demands } = await prefetching(300)
    expect([await counts(), demands.any]).toMatchObject([{ running: 100, waiting: 100 }, 200])
    offer(3)
    expect(await startedAfter(0)).toEqual(upTo(103))
  })

  it('puts prefetched jobs back when the handlers slow down, and lets no job overtake them', async () => {
    const { claimer, advance, counts, offer, startedAfter, world } = await prefetching(102)
    world.returnMs = 5
    await advance(200)
    expect(await counts()).toMatchObject({ running: 1, waiting: 1 })
    offer(20)
    expect(claimer.tryClaimNew('any', 1, false)).toBeNull()
    expect(await startedAfter(5)).toEqual(upTo(102))
  })

  it('keeps young prefetched jobs although the rate has dropped', async () => {
    const { add, advance, counts } = await prefetching(100)
    await advance(150)
    add(5)
    await advance(199)
    expect(await counts()).toMatchObject({ running: 5, waiting: 0 })
    await advance(100)
    expect(await counts()).toMatchObject({ running: 0, waiting: 5 })
  })

  it('does not start jobs that were claimed while earlier ones were being put back', async () => {
    const { advance, offer, startedAfter, world } = await prefetching(250)
    await advance(100)
    world.claimMs = 300
    offer(10)
    await advance(299)
    world.claimMs = 0
    offer(200)
    expect(await startedAfter(50)).toEqual(upTo(250))
  })

  it.each(['isPaused', 'isClosed'] as const)(
    'puts prefetched jobs back once the outbox %s',
    async (flag) => {
      const { claimer, state, offer, startedAfter, counts } = await prefetching(110)
      state[flag] = true
      offer(5)
      if (state.isClosed) claimer.close()
      expect(await startedAfter(0)).toHaveLength(100)
      expect(await counts()).toMatchObject({ running: 0, waiting: 10 })
    },
  )

  it('gives a free slot to a prefetched job rather than to a new one', async () => {
    const { claimer, offer } = await prefetching(200)
    offer(1)
    expect(claimer.tryClaimNew('any', 1, false)).toBeNull()
  })

  it('continues after a pause has put its prefetched jobs back', async () => {
    const { claimer, offer, startedAfter } = await prefetching(110)
    claimer.pause(5)
    offer(10)
    expect([await startedAfter(4), await startedAfter(1)]).toEqual([100, 110].map(upTo))
  })

  it('neither holds nor asks for slots after a short claim', async () => {
    const { claimer, write, offer, startedAfter, world, demands } = await prefetching(100)
    write(2)
    offer(5)
    claimer.wake('any')
    expect([await startedAfter(0), world.slots, demands.any]).toEqual([upTo(102), 3, 0])
  })

  it.each(['close', 'prune'] as const)('leaves no timer after %s', async (method) => {
    const { claimer, scheduler } = await prefetching(100)
    claimer[method]()
    expect(scheduler.pendingTimers).toBe(0)
  })

  it('starts its prefetched jobs when the workers no longer need slots', async () => {
    const { claimer, world, startedAfter } = await prefetching(110)
    world.mode = 'open'
    claimer.schedule()
    expect(await startedAfter(0)).toEqual(upTo(110))
  })

  it('does not claim ahead once that is forbidden', async () => {
    const { claimer, add, advance, counts } = await prefetching(100)
    claimer.forbidPrefetch('any')
    add(5)
    await advance()
    expect(await counts()).toMatchObject({ running: 0, waiting: 5 })
  })

  it('claims new jobs ahead, and asks for slots only for those that were stored', async () => {
    const { claimer, offer, startedAfter, demands } = await prefetching(100)
    for (const isStored of [false, true])
      claimer.stored(
        { ...job, position: 101 },
        claimer.tryClaimNew('any', 1, false) as Claim,
        isStored,
      )
    expect([await startedAfter(0), demands.any]).toEqual([upTo(100), 1])
    offer(1)
    expect([await startedAfter(0), demands.any]).toEqual([upTo(101), 0])
  })
})

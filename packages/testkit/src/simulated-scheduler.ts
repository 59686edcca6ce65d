import type { Scheduler, TimerHandle } from '@nodosum/kernel'
import { type HeapTimer, invariant, TimerHeap } from '@nodosum/kernel/internal'

/** Maximum timers fired per run, to detect infinite loops. */
const timersPerRunMax = 1_000_000_000
/** Maximum timers fired at one instant, to detect loops in which no time passes. */
const timersPerMomentMax = 10_000_000

/** A `Scheduler` on virtual time, which advances only when the test advances it. */
export interface SimulatedScheduler extends Scheduler {
  /** Moves the wall clock without running timers, as a suspended machine finds it on waking. */
  stepWallClock(ms: number): void
  /** Timers that have not fired and were not cancelled. */
  readonly pendingTimers: number
  /**
   * Advances time by `durationMs` and fires the timers that become due, including newly created ones. Timers
   * fire in time order, with ties in creation order.
   */
  runFor(durationMs: number): void
  /**
   * Advances to the next timer and fires it, if it is due within `withinMs`. If `soon` callbacks are pending,
   * runs only those instead.
   *
   * @returns false if nothing was due; time does not advance then
   */
  runNext(withinMs: number): boolean
  /**
   * Fires timers one by one until the condition holds.
   *
   * @returns the elapsed simulated time in milliseconds
   * @throws if `limitMs` passes first or no timer is left
   */
  runUntil(condition: () => boolean, limitMs: number): number
}

/** Options of `simulatedScheduler`. */
export interface SimulatedSchedulerOptions {
  /** Initial value of the monotonic clock, in milliseconds; default 0. */
  readonly startMs?: number
  /** Initial value of the wall clock, in milliseconds since the Unix epoch; default 2026-01-01T00:00:00Z. */
  readonly wallStartMs?: number
  /**
   * `simulated` (default): `immediate` and `soon` callbacks run when time is advanced, even by 0. `real`:
   * they run on Node's event loop while timers stay frozen.
   */
  readonly turns?: 'simulated' | 'real'
}

/** Creates a clock and timers that advance only when the test advances them. */
export function simulatedScheduler(options: SimulatedSchedulerOptions = {}): SimulatedScheduler {
  return new VirtualTime(options)
}

class Timer implements TimerHandle, HeapTimer {
  dueMs = 0
  index = -1
  readonly order: number
  run: (() => void) | null
  readonly #heap: TimerHeap<Timer>

  constructor(heap: TimerHeap<Timer>, order: number, run: () => void) {
    this.#heap = heap
    this.order = order
    this.run = run
  }

  cancel(): void {
    // Release the callback for garbage collection.
    this.run = null
    this.#heap.remove(this)
  }
}

class VirtualTime implements SimulatedScheduler {
  #nowMs: number
  #created = 0
  #atThisMoment = 0
  readonly #startMs: number
  #wallStartMs: number
  readonly #turns: 'simulated' | 'real'
  readonly #heap = new TimerHeap<Timer>()
  /** Callbacks queued by `soon`. They run before any timer. */
  #soon: (() => void)[] = []

  constructor(options: SimulatedSchedulerOptions) {
    this.#startMs = options.startMs ?? 0
    this.#nowMs = this.#startMs
    this.#wallStartMs = options.wallStartMs ?? 1_767_225_600_000
    this.#turns = options.turns ?? 'simulated'
  }

  get pendingTimers(): number {
    return this.#heap.size
  }

  nowMs(): number {
    return this.#nowMs
  }

  stepWallClock(ms: number): void {
    this.#wallStartMs += ms
  }

  wallMs(): number {
    return this.#wallStartMs + (this.#nowMs - this.#startMs)
  }

  after(delayMs: number, run: () => void): TimerHandle {
    if (!Number.isFinite(delayMs)) invariant(false, `a timer needs a finite delay, not ${delayMs}`)
    const atMs = delayMs > 0 ? this.#nowMs + delayMs : this.#nowMs
    const timer = new Timer(this.#heap, this.#created++, run)
    this.#heap.move(timer, atMs)
    return timer
  }

  immediate(run: () => void): TimerHandle {
    if (this.#turns === 'simulated') return this.after(0, run)
    const immediate = setImmediate(run)
    return { cancel: () => clearImmediate(immediate) }
  }

  soon(run: () => void): void {
    if (this.#turns === 'simulated') this.#soon.push(run)
    else process.nextTick(run)
  }

  runFor(durationMs: number): void {
    const untilMs = this.#nowMs + durationMs
    for (let fired = 0; this.#fireNext(untilMs); fired++) {
      invariant(fired < timersPerRunMax, 'too many timers fired; probably an infinite loop')
    }
    this.#nowMs = untilMs
  }

  runNext(withinMs: number): boolean {
    return this.#fireNext(this.#nowMs + withinMs)
  }

  runUntil(condition: () => boolean, limitMs: number): number {
    const startedMs = this.#nowMs
    const untilMs = startedMs + limitMs
    for (let fired = 0; !condition(); fired++) {
      invariant(fired < timersPerRunMax, 'too many timers fired; probably an infinite loop')
      if (this.#fireNext(untilMs)) continue
      const why = this.#heap.size === 0 ? 'no timer is left' : `${limitMs} ms have passed`
      throw new Error(`the condition does not hold and ${why} (now ${this.#nowMs} ms)`)
    }
    return this.#nowMs - startedMs
  }

  /** Returns false if nothing is due by `untilMs`. */
  #fireNext(untilMs: number): boolean {
    if (this.#soon.length > 0) {
      for (const run of this.#soon.splice(0)) run()
      return true
    }
    const next = this.#heap.first
    if (next === undefined || next.dueMs > untilMs) return false
    const { run, dueMs } = next
    next.cancel()
    this.#atThisMoment = dueMs > this.#nowMs ? 0 : this.#atThisMoment + 1
    invariant(this.#atThisMoment < timersPerMomentMax, 'timers fire without time passing')
    if (dueMs > this.#nowMs) this.#nowMs = dueMs
    run?.()
    return true
  }
}

import type { Scheduler, TimerHandle } from '@nodosum/kernel'
import { type CallEntry, CallTable } from '../base/call-table.ts'

/** A call that has a deadline. */
export interface TimedCall extends CallEntry {
  readonly untilMs: number
  /** True while the call has not been sent, so that no response can have arrived. */
  readonly isQueued?: boolean
}

/** Tolerance for floating-point rounding in durations. */
const roundingMs = 0.001

/** Only deadlines that expire within this time are sorted. */
const horizonMs = 100

/** The resolution of the scheduler's shared timer. */
const coarseMs = 1_000

/**
 * Turns of the event loop between a deadline and the expiry. Timers run before sockets are read, so the response may
 * have arrived while this process was blocked. Each turn reads at most 32 datagrams.
 */
const readingTurns = 4

/**
 * In-flight calls, with one shared timer for their deadlines.
 *
 * Nearly every call finishes long before its deadline, so adding one creates no timer and does no sorting.
 * Only deadlines within the next 100 ms are sorted, in one pass over all calls.
 */
export class TimedCalls<Call extends TimedCall> {
  readonly #calls = new CallTable<Call>()
  readonly #scheduler: Scheduler
  readonly #expire: (call: Call) => void
  #timer: TimerHandle | null = null
  #wakeMs = Number.POSITIVE_INFINITY
  /** Calls with a deadline up to `#sortedUntilMs`, latest first. May include finished calls. */
  #soon: Call[] = []
  #sortedUntilMs = Number.NEGATIVE_INFINITY

  /** @param expire called for each call whose deadline has passed, after it is removed */
  constructor(scheduler: Scheduler, expire: (call: Call) => void) {
    this.#scheduler = scheduler
    this.#expire = expire
  }

  get size(): number {
    return this.#calls.size
  }

  /** All open calls, in no particular order. */
  all(): Call[] {
    return this.#calls.all()
  }

  /** @param inMs the time until the call's deadline */
  add(call: Call, inMs: number): void {
    this.#calls.add(call)
    if (call.untilMs <= this.#sortedUntilMs) this.#insert(call)
    if (call.untilMs < this.#wakeMs) this.#wakeAt(call.untilMs, inMs)
  }

  /** Removes and returns a call, or null if it has ended. Only the code that removes a call may settle it. */
  take(sequence: number): Call | null {
    const call = this.#calls.take(sequence)
    if (this.#calls.size === 0) this.#sleep()
    return call
  }

  clear(): Call[] {
    this.#sleep()
    return this.#calls.clear()
  }

  #wakeAt(untilMs: number, inMs: number): void {
    this.#timer?.cancel()
    this.#wakeMs = untilMs
    // A distant deadline waits on the shared timer until it is near, so that a lone call arms no timer of its own.
    this.#timer =
      (inMs >= 2 * coarseMs ? this.#scheduler.coarse?.(inMs - coarseMs, this.#wake) : undefined) ??
      this.#scheduler.after(inMs, this.#wake)
  }

  #sleep(): void {
    if (this.#timer === null) return
    this.#timer.cancel()
    this.#timer = null
    this.#wakeMs = Number.POSITIVE_INFINITY
    this.#soon = []
    this.#sortedUntilMs = Number.NEGATIVE_INFINITY
  }

  readonly #wake = (): void => this.#expireDue(false)

  #expireAfter(turns: number): void {
    if (turns === 0) return this.#expireDue(true)
    this.#timer?.cancel()
    this.#timer = this.#scheduler.immediate(() => this.#expireAfter(turns - 1))
    // No call that is added meanwhile may replace the immediate.
    this.#wakeMs = Number.NEGATIVE_INFINITY
  }

  #expireDue(hasRead: boolean): void {
    const dueMs = this.#scheduler.nowMs() + roundingMs
    // Reset first, so that a call added by `expire` can re-arm the timer.
    this.#wakeMs = Number.POSITIVE_INFINITY
    const laterMs =
      dueMs > this.#sortedUntilMs ? this.#sort(dueMs + horizonMs) : this.#sortedUntilMs
    for (let call = this.#soon.at(-1); call !== undefined; call = this.#soon.at(-1)) {
      const isOpen = this.#calls.get(call.sequence) === call
      if (isOpen && call.untilMs > dueMs) break
      if (isOpen && !hasRead && call.isQueued !== true) return this.#expireAfter(readingTurns)
      this.#soon.pop()
      if (isOpen && this.take(call.sequence) !== null) this.#expire(call)
    }
    if (this.#calls.size === 0) return
    const nextMs = this.#soon.at(-1)?.untilMs ?? laterMs
    if (nextMs < this.#wakeMs) this.#wakeAt(nextMs, nextMs - this.#scheduler.nowMs())
  }

  /** Sorts the deadlines up to `untilMs`. Returns the earliest deadline after `untilMs`. */
  #sort(untilMs: number): number {
    let laterMs = Number.POSITIVE_INFINITY
    this.#soon = []
    for (const call of this.#calls.all()) {
      if (call.untilMs <= untilMs) this.#soon.push(call)
      else laterMs = Math.min(laterMs, call.untilMs)
    }
    this.#soon.sort((a, b) => b.untilMs - a.untilMs || b.sequence - a.sequence)
    this.#sortedUntilMs = untilMs
    return laterMs
  }

  #insert(call: Call): void {
    let low = 0
    let high = this.#soon.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((this.#soon[middle] as Call).untilMs > call.untilMs) low = middle + 1
      else high = middle
    }
    this.#soon.splice(low, 0, call)
  }
}

import type { Scheduler } from '@nodosum/kernel'
import { isSeverelyStarved } from './starvation.ts'

/** Number of handlers per turn that each trigger a clock read. After that, only every eighth does. */
const readAlways = 8

/** Maximum number of deferred callbacks that run in one turn. */
const resumesMax = 64

/**
 * Limits the time that handlers of all applications may spend in one turn of the event loop. A blocking
 * handler cannot be interrupted, but later handlers are deferred to the next turn so that acks, rejections,
 * membership and timers are not starved.
 */
export class HandlerTimeSlice {
  readonly #scheduler: Scheduler
  readonly #maxMs: number
  readonly #waiting = new Set<() => void>()
  #isOpen = false
  /** Whether the time slice of this turn is exhausted. */
  isOver = false
  #handlers = 0
  #startedMs = 0
  /** The thread's times when a slice last ran out, and whether it was starved then. Null if this slice has not. */
  #times = { ranMs: 0, starvedMs: 0 }
  #isStarved: boolean | null = null

  constructor(scheduler: Scheduler, maxMs: number) {
    this.#scheduler = scheduler
    this.#maxMs = maxMs
  }

  /** Call before running a handler. */
  begin(): void {
    if (this.#isOpen) return
    this.#isOpen = true
    this.#handlers = 0
    this.#isStarved = null
    this.#startedMs = this.#scheduler.nowMs()
    this.#scheduler.immediate(this.#end)
  }

  /** Call after a handler returns. Returns true if the time slice is exhausted. */
  returned(): boolean {
    const count = this.#handlers++
    if (count < readAlways || count % readAlways === 0) {
      this.returnedAt(this.#scheduler.nowMs())
    }
    return this.isOver
  }

  /** Like `returned`, for a caller that has read the clock anyway. */
  returnedAt(nowMs: number): void {
    if (this.#isOpen) this.isOver = nowMs - this.#startedMs >= this.#maxMs && !this.#isExtended()
  }

  /**
   * A starved thread loses its slice by waiting for a CPU, and would start one handler in each of its long turns.
   * So one that waits for longer than it runs gets one more slice, of CPU time (benchmark `cold-50-quic`).
   */
  #isExtended(): boolean {
    if (this.isOver || this.#isStarved === false) return false
    const now = this.#scheduler.threadTimes?.()
    if (!now) return false
    const ranMs = now.ranMs - this.#times.ranMs
    if (this.#isStarved === true) return ranMs < this.#maxMs || isSeverelyStarved(this.#times, now)
    this.#isStarved = now.starvedMs - this.#times.starvedMs > ranMs
    this.#times = now
    return this.#isStarved
  }

  /** Whether work that has run since `startedMs` has had an equal share of a slice with those who wait. */
  isShareUsed(startedMs: number): boolean {
    const others = this.#waiting.size
    return others > 0 && this.#scheduler.nowMs() - startedMs >= this.#maxMs / (others + 1)
  }

  /** Calls `resume` once, in the next turn or a later one. */
  whenNext(resume: () => void): void {
    this.begin()
    this.#waiting.add(resume)
  }

  forget(resume: () => void): void {
    this.#waiting.delete(resume)
  }

  readonly #end = (): void => {
    // Yield once more, so that pending writes are flushed and incoming data is read before the next handler.
    if (this.#waiting.size === 0) return this.#close()
    this.#scheduler.immediate(this.#next)
    // Each callback gets its own immediate, so that the microtasks it queues run before the next one.
    const others = Math.min(this.#waiting.size, resumesMax) - 1
    for (let each = 0; each < others; each++) this.#scheduler.immediate(this.#resumeFirst)
  }

  readonly #next = (): void => {
    this.#close()
    this.#resumeFirst()
  }

  /** Callbacks that do not fit in this turn of the event loop run first in the next turn. */
  readonly #resumeFirst = (): void => {
    const [resume] = this.#waiting
    if (resume === undefined || this.isOver) return
    this.#waiting.delete(resume)
    resume()
    // Schedule the remaining callbacks to run after this turn ends.
    if (this.#waiting.size > 0) this.begin()
  }

  #close(): void {
    this.#isOpen = false
    this.isOver = false
  }
}

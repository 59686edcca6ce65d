import type { Scheduler } from '@nodosum/kernel'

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

  constructor(scheduler: Scheduler, maxMs: number) {
    this.#scheduler = scheduler
    this.#maxMs = maxMs
  }

  /** Call before running a handler. */
  begin(): void {
    if (this.#isOpen) return
    this.#isOpen = true
    this.#handlers = 0
    this.#startedMs = this.#scheduler.nowMs()
    this.#scheduler.immediate(this.#end)
  }

  /** Call after a handler returns. Returns true if the time slice is exhausted. */
  returned(): boolean {
    const count = this.#handlers++
    if (count < readAlways || count % readAlways === 0) {
      this.isOver = this.#scheduler.nowMs() - this.#startedMs >= this.#maxMs
    }
    return this.isOver
  }

  /** Like `returned`, for a caller that has read the clock anyway. */
  returnedAt(nowMs: number): void {
    if (this.#isOpen) this.isOver = nowMs - this.#startedMs >= this.#maxMs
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

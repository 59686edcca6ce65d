import type { Scheduler, TimerHandle } from './clock.ts'

const tickMs = 100

/** A longer gap between two ticks counts as this much. It is above 0, so that a busy process still times out. */
const gapMsMax = 2 * tickMs

/**
 * A clock for the deadlines of a start, which stops while the event loop is blocked. An application that is
 * loading can block it for longer than any timeout, and the other side is not at fault for that.
 *
 * Unlike `afterListening`, it hardly stretches a long timeout under slight lag. In return it ticks until it is stopped.
 */
export class UnblockedClock {
  readonly #scheduler: Scheduler
  #tickedMs: number
  #blockedMs = 0
  #timer: TimerHandle

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
    this.#tickedMs = scheduler.nowMs()
    this.#timer = scheduler.after(tickMs, () => this.#tick())
  }

  /** The time that this clock has left out so far. */
  get blockedMs(): number {
    return this.#blockedMs + Math.max(0, this.#scheduler.nowMs() - this.#tickedMs - gapMsMax)
  }

  nowMs(): number {
    return this.#scheduler.nowMs() - this.blockedMs
  }

  /** Cancel the timer when you stop the clock. */
  after(delayMs: number, run: () => void): TimerHandle {
    const dueMs = this.nowMs() + delayMs
    const check = (): void => {
      const leftMs = dueMs - this.nowMs()
      if (leftMs < 1) run()
      else timer = this.#scheduler.after(leftMs, check)
    }
    let timer = this.#scheduler.after(delayMs, check)
    return { cancel: () => timer.cancel() }
  }

  stop(): void {
    this.#timer.cancel()
  }

  #tick(): void {
    this.#blockedMs = this.blockedMs
    this.#tickedMs = this.#scheduler.nowMs()
    this.#timer = this.#scheduler.after(tickMs, () => this.#tick())
  }
}

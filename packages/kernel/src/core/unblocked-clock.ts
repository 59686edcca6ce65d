import type { Scheduler, TimerHandle } from './clock.ts'
import { blockedAfterMs, loopMeterOf, type MeteredTimer } from './loop-meter.ts'

const tickMs = 100

/** The start of each block still counts as time, so that a busy process times out in the end. */
const leftOutMs = (lateMs: number): number => Math.max(0, lateMs - blockedAfterMs)

/**
 * A clock for the deadlines of a start, which stops while the event loop is blocked. An application that is
 * loading can block it for longer than any timeout, and the other side is not at fault for that.
 *
 * Unlike `afterListening`, it hardly stretches a long timeout under slight lag. In return it ticks until it is stopped.
 */
export class UnblockedClock {
  readonly #scheduler: Scheduler
  #blockedMs = 0
  readonly #timer: MeteredTimer

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
    this.#timer = loopMeterOf(scheduler).every(tickMs, (lateMs) => {
      this.#blockedMs += leftOutMs(lateMs)
    })
  }

  /** The time that this clock has left out so far. */
  get blockedMs(): number {
    return this.#blockedMs + leftOutMs(this.#timer.lateMs)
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
}

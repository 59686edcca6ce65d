import type { Clock, TimerHandle, Timers } from './clock.ts'

/** Lets the continuations of finished work start the next, and limits how often a busy node checks its conditions. */
const settleMs = 1

/** Nothing notifies of a timeout, such as that of a silent peer, so a condition is also checked after this long. */
export const idleTickMs = 100

/** A condition variable: the parts of a node tell a drain or a close that what it waits for may have ended. */
export class IdleWatch {
  readonly #timers: Pick<Clock & Timers, 'after' | 'nowMs'>
  readonly #waiters = new Set<() => void>()
  /** False without waiters, and while they are about to be woken. */
  #isListening = false
  #waking: TimerHandle | null = null

  constructor(timers: Pick<Clock & Timers, 'after' | 'nowMs'>) {
    this.#timers = timers
  }

  /** Does nothing unless something waits. */
  notify(): void {
    if (!this.#isListening) return
    this.#isListening = false
    this.#waking = this.#timers.after(settleMs, this.#wake)
  }

  /** Resolves when the condition is false, or no time is left. Both are read again after each notification. */
  async waitWhile(isWaiting: () => boolean, leftMs: () => number): Promise<void> {
    let woken = Promise.withResolvers<void>()
    const waiter = (): void => woken.resolve()
    this.#waiters.add(waiter)
    this.#isListening = this.#waking === null
    try {
      while (isWaiting() && leftMs() > 0) {
        woken = Promise.withResolvers()
        const tick = this.#timers.after(Math.min(Math.ceil(leftMs()), idleTickMs), waiter)
        await woken.promise
        tick.cancel()
      }
    } finally {
      this.#waiters.delete(waiter)
      if (this.#waiters.size === 0) this.#rest()
    }
  }

  /** Resolves when the condition is false, or after `timeoutMs`. */
  waitAtMost(timeoutMs: number, isWaiting: () => boolean): Promise<void> {
    const untilMs = this.#timers.nowMs() + timeoutMs
    return this.waitWhile(isWaiting, () => untilMs - this.#timers.nowMs())
  }

  /** Resolves when nothing is pending, or the count has not reached a new low for `stalledMs`. */
  waitWhileFalling(pending: () => number, stalledMs: number): Promise<void> {
    let [fewest, untilMs] = [Infinity, 0]
    const isWaiting = (): boolean => {
      const count = pending()
      if (count < fewest) [fewest, untilMs] = [count, this.#timers.nowMs() + stalledMs]
      return count > 0
    }
    return this.waitWhile(isWaiting, () => untilMs - this.#timers.nowMs())
  }

  readonly #wake = (): void => {
    this.#waking = null
    this.#isListening = true
    for (const waiter of this.#waiters) waiter()
  }

  #rest(): void {
    this.#waking?.cancel()
    this.#waking = null
    this.#isListening = false
  }
}

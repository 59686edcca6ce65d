import type { Scheduler, TimerHandle } from '@nodosum/kernel'
import { simulatedScheduler } from '@nodosum/testkit'

const quotaPeriodMs = 100

/** A model of Node's event loop on virtual time, in which computing takes time and delays everything else. */
export class VirtualEventLoop implements Scheduler {
  /** The process is frozen for the rest of every 100 ms, as under a CPU quota. */
  awakeMs: number = quotaPeriodMs
  longestTurnMs = 0
  readonly #timers = simulatedScheduler()
  #immediates: (() => void)[] = []
  #nowMs = 0
  #idleMs = 0
  #starvedMs = 0

  nowMs(): number {
    return this.#nowMs
  }

  wallMs(): number {
    return this.#nowMs
  }

  idleMs(): number {
    return this.#idleMs
  }

  threadTimes(): { ranMs: number; starvedMs: number } {
    return { ranMs: this.#nowMs - this.#idleMs - this.#starvedMs, starvedMs: this.#starvedMs }
  }

  /** Other processes have the CPU. */
  starve(ms: number): void {
    this.#nowMs += ms
    this.#starvedMs += ms
  }

  after(delayMs: number, run: () => void): TimerHandle {
    return this.#timers.after(this.#nowMs + Math.max(0.01, delayMs) - this.#timers.nowMs(), run)
  }

  immediate(run: () => void): TimerHandle {
    let isCancelled = false
    this.#immediates.push(() => isCancelled || run())
    return {
      cancel: () => {
        isCancelled = true
      },
    }
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.after(ms, resolve))
  }

  compute(ms: number): void {
    const periods = Math.floor(this.#nowMs / quotaPeriodMs)
    const awakeMs = Math.min(this.awakeMs, this.#nowMs - periods * quotaPeriodMs) + ms
    const dueMs = this.#nowMs + ms
    this.#nowMs = (periods + Math.floor(awakeMs / this.awakeMs)) * quotaPeriodMs
    this.#nowMs += awakeMs % this.awakeMs
    this.#starvedMs += this.#nowMs - dueMs
  }

  /**
   * Runs turns until the condition holds.
   *
   * @param poll the I/O phase of a turn
   */
  async runUntil(isDone: () => boolean, poll: () => Promise<void>): Promise<void> {
    while (!isDone()) {
      const startMs = this.#nowMs
      while (this.#timers.runNext(startMs - this.#timers.nowMs())) await flushMicrotasks()
      await poll()
      for (const run of this.#immediates.splice(0)) {
        run()
        await flushMicrotasks()
      }
      this.longestTurnMs = Math.max(this.longestTurnMs, this.#nowMs - startMs)
      if (this.#nowMs > startMs || this.#immediates.length > 0) continue
      this.compute(1)
      this.#idleMs += this.#nowMs - startMs
    }
  }
}

/** Resolves once the microtask queue is empty, at less cost than a turn of the real event loop. */
export function flushMicrotasks(): Promise<void> {
  return new Promise((resolve) => queueMicrotask(() => process.nextTick(resolve)))
}

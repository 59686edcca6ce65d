import type { Scheduler, TimerHandle } from '@nodosum/kernel'

/**
 * Runs all waiting callbacks at the earliest of their deadlines. Periodic operations thus fall into step, and a
 * store sends them in one statement (benchmark `declared-schedules-idle`).
 */
export class TimerGroup {
  readonly #scheduler: Scheduler
  /** At most one per lock. */
  readonly #waiting = new Set<{ readonly run: () => void }>()
  #next: { readonly atMs: number; readonly timer: TimerHandle } | null = null

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  after(delayMaxMs: number, run: () => void): TimerHandle {
    const entry = { run }
    const atMs = this.#scheduler.nowMs() + delayMaxMs
    this.#waiting.add(entry)
    if (this.#next === null || atMs < this.#next.atMs) {
      this.#next?.timer.cancel()
      this.#next = { atMs, timer: this.#scheduler.after(delayMaxMs, this.#runAll) }
    }
    return {
      cancel: () => {
        if (!this.#waiting.delete(entry) || this.#waiting.size > 0) return
        this.#next?.timer.cancel()
        this.#next = null
      },
    }
  }

  readonly #runAll = (): void => {
    this.#next = null
    for (const entry of [...this.#waiting]) if (this.#waiting.delete(entry)) entry.run()
  }
}

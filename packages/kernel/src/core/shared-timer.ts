import type { Scheduler, TimerHandle, Timers } from './clock.ts'

const tickMs = 1_000

/** A callback may run this much too late, so that the drift of a few ticks does not make it a whole tick early. */
const driftMsMax = 50

/**
 * Like `timers.after`, for periodic housekeeping. A delay of whole seconds uses the scheduler's shared timer if
 * it has one, and may then end up to a second early.
 */
export function afterCoarse(timers: Timers, delayMs: number, run: () => void): TimerHandle {
  const isWholeTicks = delayMs >= tickMs && delayMs % tickMs === 0
  return (isWholeTicks ? timers.coarse?.(delayMs, run) : undefined) ?? timers.after(delayMs, run)
}

/**
 * Implements `Timers.coarse` on any scheduler, with one timer that ticks every second while callbacks wait.
 * Each callback runs at the last tick before its deadline, so one that reschedules itself keeps its period.
 */
export class SharedTimer {
  readonly #scheduler: Scheduler
  readonly #waiting = new Set<{ readonly deadlineMs: number; readonly run: () => void }>()
  #timer: TimerHandle | null = null

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  /** @param delayMs a shorter delay than one second counts as one second */
  after(delayMs: number, run: () => void): TimerHandle {
    const entry = { deadlineMs: this.#scheduler.nowMs() + Math.max(tickMs, delayMs), run }
    this.#waiting.add(entry)
    this.#timer ??= this.#scheduler.after(tickMs, this.#tick)
    return {
      cancel: () => {
        if (this.#waiting.delete(entry)) this.#stopIfUnused()
      },
    }
  }

  readonly #tick = (): void => {
    // Rearm first: if a callback throws, the remaining ones run at the next tick.
    this.#timer = this.#scheduler.after(tickMs, this.#tick)
    const dueBeforeMs = this.#scheduler.nowMs() + tickMs - driftMsMax
    for (const entry of this.#waiting) {
      if (entry.deadlineMs >= dueBeforeMs) continue
      this.#waiting.delete(entry)
      entry.run()
    }
    this.#stopIfUnused()
  }

  #stopIfUnused(): void {
    if (this.#waiting.size > 0) return
    this.#timer?.cancel()
    this.#timer = null
  }
}

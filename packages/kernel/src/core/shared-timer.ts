import type { Scheduler, TimerHandle, Timers } from './clock.ts'

const tickMs = 1_000

/** A callback may run this much too late, so that the drift of a few ticks does not make it a whole tick early. */
const driftMsMax = 50

/** An aligned tick waits this much longer, so that the wake-up with which it is aligned comes first. */
const alignSlackMs = 2

/** From this delay on, a second more or less does not matter. */
const longDelayMs = 5_000

/**
 * Like `timers.after`, for periodic housekeeping. A delay of whole seconds, or of at least five, uses the
 * scheduler's shared timer if it has one, and may then end up to a second early.
 */
export function afterCoarse(timers: Timers, delayMs: number, run: () => void): TimerHandle {
  const isShared = delayMs >= longDelayMs || (delayMs > 0 && delayMs % tickMs === 0)
  return (isShared ? timers.coarse?.(delayMs, run) : undefined) ?? timers.after(delayMs, run)
}

/** Adds `coarse` to a real or simulated scheduler. */
export function withSharedTimer(scheduler: Scheduler): Scheduler {
  const shared = new SharedTimer(scheduler)
  return {
    nowMs: scheduler.nowMs.bind(scheduler),
    wallMs: scheduler.wallMs.bind(scheduler),
    idleMs: scheduler.idleMs?.bind(scheduler),
    threadTimes: scheduler.threadTimes?.bind(scheduler),
    after: scheduler.after.bind(scheduler),
    immediate: scheduler.immediate.bind(scheduler),
    soon: scheduler.soon?.bind(scheduler),
    coarse: (delayMs, run) => shared.after(delayMs, run),
    alignCoarse: () => shared.align(),
  }
}

/**
 * One timer that ticks every second while callbacks wait. Each callback runs at the last tick before its
 * deadline, so one that reschedules itself keeps its period.
 */
class SharedTimer {
  readonly #scheduler: Scheduler
  readonly #waiting = new Set<{ readonly deadlineMs: number; readonly run: () => void }>()
  #timer: TimerHandle | null = null
  /** The times of the last two calls of `align`. */
  #offeredMs: readonly number[] = []
  /** When one of those calls last caused a tick. */
  #alignedMs = Number.NEGATIVE_INFINITY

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

  /** Ticks now if the caller also woke a second ago, because it will probably do so again. */
  align(): void {
    const nowMs = this.#scheduler.nowMs()
    const isPeriodic = this.#offeredMs.some((atMs) => Math.abs(nowMs - atMs - tickMs) < driftMsMax)
    this.#offeredMs = [nowMs, ...this.#offeredMs.slice(0, 1)]
    if (!isPeriodic || this.#timer === null) return
    // Following a second periodic wake-up too would run the callbacks twice a second.
    const sinceMs = nowMs - this.#alignedMs
    if (sinceMs >= driftMsMax && sinceMs <= tickMs - driftMsMax) return
    this.#alignedMs = nowMs
    this.#timer.cancel()
    this.#run(tickMs + alignSlackMs)
  }

  readonly #tick = (): void => this.#run(tickMs)

  #run(nextInMs: number): void {
    // Rearm first: if a callback throws, the remaining ones run at the next tick.
    this.#timer = this.#scheduler.after(nextInMs, this.#tick)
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

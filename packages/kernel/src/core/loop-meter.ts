import { busyMsOf, type Scheduler, type TimerHandle } from './clock.ts'
import { afterCoarse } from './shared-timer.ts'

/** A timer that is later than this shows that the event loop was blocked, and that sockets may hold unread data. */
export const blockedAfterMs = 100

/** `unreadMs` may be off by about this much work. */
const resolutionMs = 50

/** A timer of a {@link LoopMeter}. */
export interface MeteredTimer extends TimerHandle {
  /** How overdue the timer is, which shows a block before any timer could fire. 0 unless it is pending. */
  readonly lateMs: number
}

const meters = new WeakMap<Scheduler, LoopMeter>()

/** The scheduler's one meter. It sets no timer until it is asked to. */
export function loopMeterOf(scheduler: Scheduler): LoopMeter {
  const meter = meters.get(scheduler) ?? new LoopMeter(scheduler)
  meters.set(scheduler, meter)
  return meter
}

/**
 * Says for how long the event loop was blocked. Busy time shows a long turn. Only a late timer shows a frozen
 * process, to which the pause looks like idle time, or a pause in virtual time.
 */
export class LoopMeter {
  readonly #scheduler: Scheduler
  readonly #pending = new Set<MeteredTimer>()
  #sampledMs: number
  #sampledBusyMs: number
  /** The start of a block that has ended, until the sockets have been read. */
  #unreadSinceMs = Number.POSITIVE_INFINITY

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
    this.#sampledMs = scheduler.nowMs()
    this.#sampledBusyMs = busyMsOf(scheduler, this.#sampledMs)
  }

  /** For how long, up to now, the sockets may have gone unread. It errs upward, and needs a running `watch`. */
  unreadMs(): number {
    const nowMs = this.#scheduler.nowMs()
    // A late timer does not say when the block began, so it may have been right after the last sample.
    const sinceSampleMs = this.#pending.values().some(({ lateMs }) => lateMs > blockedAfterMs)
      ? nowMs - this.#sampledMs
      : busyMsOf(this.#scheduler, nowMs) - this.#sampledBusyMs
    return Math.max(0, sinceSampleMs, nowMs - this.#unreadSinceMs)
  }

  /** Keeps `unreadMs` accurate. A quiet loop is sampled on the shared timer, and a busy one is awake anyway. */
  watch(): TimerHandle {
    const wait = (delayMs: number): TimerHandle => {
      const busyMs = busyMsOf(this.#scheduler)
      return this.#arm(delayMs, true, () => {
        const isBusy = (busyMsOf(this.#scheduler) - busyMs) / delayMs > resolutionMs / 1_000
        timer = wait(isBusy ? resolutionMs : 1_000)
      })
    }
    let timer = wait(1_000)
    return { cancel: () => timer.cancel() }
  }

  /** Like `scheduler.after`, and tells the callback how late it is. */
  after(delayMs: number, run: (lateMs: number) => void): MeteredTimer {
    return this.#arm(delayMs, false, run)
  }

  /** Repeats until it is cancelled. A period of whole seconds uses the shared timer, and so adds no wake-up. */
  every(periodMs: number, run: (lateMs: number) => void): MeteredTimer {
    const tick = (lateMs: number): void => {
      timer = this.#arm(periodMs, true, tick)
      run(lateMs)
    }
    let timer = this.#arm(periodMs, true, tick)
    return {
      cancel: () => timer.cancel(),
      get lateMs() {
        return timer.lateMs
      },
    }
  }

  #arm(delayMs: number, isCoarse: boolean, run: (lateMs: number) => void): MeteredTimer {
    const [scheduler, pending] = [this.#scheduler, this.#pending]
    const dueMs = scheduler.nowMs() + delayMs
    const fire = (): void => {
      const { lateMs } = metered
      this.#sample()
      pending.delete(metered)
      run(lateMs)
    }
    const timer = isCoarse ? afterCoarse(scheduler, delayMs, fire) : scheduler.after(delayMs, fire)
    const metered: MeteredTimer = {
      cancel: () => {
        pending.delete(metered)
        timer.cancel()
      },
      get lateMs() {
        return pending.has(metered) ? Math.max(0, scheduler.nowMs() - dueMs) : 0
      },
    }
    pending.add(metered)
    return metered
  }

  #sample(): void {
    const unreadMs = this.unreadMs()
    this.#sampledMs = this.#scheduler.nowMs()
    this.#sampledBusyMs = busyMsOf(this.#scheduler, this.#sampledMs)
    if (unreadMs <= resolutionMs || Number.isFinite(this.#unreadSinceMs)) return
    // Timers run before sockets are read, so the callbacks of that read must still learn of the block.
    this.#unreadSinceMs = this.#sampledMs - unreadMs
    this.#scheduler.immediate(() => {
      this.#unreadSinceMs = Number.POSITIVE_INFINITY
    })
  }
}

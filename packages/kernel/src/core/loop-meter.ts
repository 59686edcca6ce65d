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

class PendingTimer implements MeteredTimer {
  readonly #timer: TimerHandle
  readonly #dueMs: number
  readonly #scheduler: Scheduler
  readonly #pending: Set<MeteredTimer>

  constructor(timer: TimerHandle, dueMs: number, scheduler: Scheduler, pending: Set<MeteredTimer>) {
    this.#timer = timer
    this.#dueMs = dueMs
    this.#scheduler = scheduler
    this.#pending = pending
  }

  get lateMs(): number {
    return this.#pending.has(this) ? Math.max(0, this.#scheduler.nowMs() - this.#dueMs) : 0
  }

  cancel(): void {
    this.#pending.delete(this)
    this.#timer.cancel()
  }
}

const meters = new WeakMap<Scheduler, LoopMeter>()

/** The scheduler's one meter. It sets no timer until it is asked to. */
export function loopMeterOf(scheduler: Scheduler): LoopMeter {
  // `createNode` gets here before its version check, and an old Node.js has no `getOrInsertComputed`.
  const meter = meters.get(scheduler) ?? new LoopMeter(scheduler)
  meters.set(scheduler, meter)
  return meter
}

/**
 * Says for how long the event loop was blocked. Busy time shows a long turn. Only a late timer shows a frozen
 * process, to which the pause looks like idle time, or a pause in virtual time.
 */
export class LoopMeter {
  /** When a timer last showed a block, on the monotonic clock. */
  blockedAtMs: number = Number.NEGATIVE_INFINITY
  readonly #scheduler: Scheduler
  readonly #pending = new Set<MeteredTimer>()
  #sampledMs = 0
  #sampledBusyMs = 0
  /** When the blocks began after which the sockets have yet to be read, oldest first. */
  readonly #unreadSinceMs: number[] = []
  readonly #watches = new Set<TimerHandle>()

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  /** For how long, up to now, the sockets may have gone unread. It errs upward, and needs a running `watch`. */
  unreadMs(): number {
    const nowMs = this.#scheduler.nowMs()
    const isLate = [...this.#pending].some(({ lateMs }) => lateMs > blockedAfterMs)
    return Math.max(
      0,
      this.#sinceSampleMs(nowMs, isLate),
      nowMs - (this.#unreadSinceMs[0] ?? nowMs),
    )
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
    const watch = {
      cancel: () => {
        this.#watches.delete(watch)
        timer.cancel()
      },
    }
    if (this.#watches.size === 0) this.#sample(false)
    this.#watches.add(watch)
    let timer = wait(1_000)
    return watch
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
      pending.delete(metered)
      if (lateMs > blockedAfterMs) this.blockedAtMs = scheduler.nowMs()
      if (this.#watches.size > 0) this.#sample(lateMs > blockedAfterMs)
      run(lateMs)
    }
    const timer = isCoarse ? afterCoarse(scheduler, delayMs, fire) : scheduler.after(delayMs, fire)
    const metered: MeteredTimer = new PendingTimer(timer, dueMs, scheduler, pending)
    pending.add(metered)
    return metered
  }

  /** A late timer does not say when the block began, so it may have been right after the last sample. */
  #sinceSampleMs(nowMs: number, isLate: boolean): number {
    return isLate ? nowMs - this.#sampledMs : busyMsOf(this.#scheduler, nowMs) - this.#sampledBusyMs
  }

  #sample(isLate: boolean): void {
    const nowMs = this.#scheduler.nowMs()
    const blockedMs = this.#sinceSampleMs(nowMs, isLate)
    this.#sampledMs = nowMs
    this.#sampledBusyMs = busyMsOf(this.#scheduler, nowMs)
    if (blockedMs <= resolutionMs || this.#watches.size === 0) return
    // Timers run before sockets are read, so the callbacks of that read must still learn of the block.
    this.#unreadSinceMs.push(nowMs - blockedMs)
    this.#scheduler.immediate(() => this.#unreadSinceMs.shift())
  }
}

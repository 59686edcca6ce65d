import type { Scheduler, TimerHandle } from '@nodosum/kernel'
import { loopMeterOf } from '@nodosum/kernel/internal'
import type { MembershipCore } from '../core/membership-core.ts'

/** Minimum wall clock jump that counts as a system suspend rather than a clock adjustment. */
const sleepMinMs = 5_000

/** Ticks the core at its deadlines, and tells it when the process was stalled or the machine suspended. */
export class ProtocolTimer {
  #timer: TimerHandle | null = null
  #dueMs = 0
  #closed = false
  readonly #core: MembershipCore
  readonly #scheduler: Scheduler
  readonly #onTick: () => void
  /** The offset of the wall clock from the monotonic clock. */
  #aheadMs: number

  /** @param onTick performs the effects of a tick, and calls `arm` again */
  constructor(core: MembershipCore, scheduler: Scheduler, onTick: () => void) {
    this.#core = core
    this.#scheduler = scheduler
    this.#onTick = onTick
    this.#aheadMs = scheduler.wallMs() - scheduler.nowMs()
  }

  /** Sets the timer to the core's next deadline. */
  arm(): void {
    const deadlineMs = this.#core.nextDeadlineMs()
    if (this.#timer !== null && deadlineMs === this.#dueMs && deadlineMs > this.#nowMs) return
    this.#timer?.cancel()
    this.#timer = null
    // Nothing is due after this node has left.
    if (!Number.isFinite(deadlineMs)) return
    this.#dueMs = Math.max(this.#nowMs + 1, deadlineMs)
    this.#timer = loopMeterOf(this.#scheduler).after(this.#dueMs - this.#nowMs, this.#tick)
  }

  close(): void {
    this.#closed = true
    this.#timer?.cancel()
  }

  get #nowMs(): number {
    return this.#scheduler.nowMs()
  }

  readonly #tick = (lateMs: number): void => {
    this.#timer = null
    // In a system suspend, the monotonic clock pauses while the wall clock keeps running.
    const aheadMs = this.#scheduler.wallMs() - this.#nowMs
    const sleptMs = aheadMs - this.#aheadMs
    this.#aheadMs = aheadMs
    if (sleptMs >= sleepMinMs) this.#core.slept(this.#nowMs, sleptMs)
    // Use this tick's lateness as the event loop delay; ticks are frequent enough for that.
    this.#core.loopDelayed(lateMs)
    // Node runs timers before it polls sockets, so defer the tick until pending acks have been read.
    this.#scheduler.immediate(() => {
      if (this.#closed) return
      this.#core.tick(this.#nowMs)
      this.#onTick()
      this.#scheduler.alignCoarse?.()
    })
  }
}

import type { HealthCheck, Scheduler } from '@nodosum/kernel'
import {
  Histogram,
  type HistogramSnapshot,
  healthCheck,
  latencyBoundsMs,
  loopMeterOf,
  type MeteredTimer,
} from '@nodosum/kernel/internal'

const intervalMs = 1_000
/** If the event loop is blocked for this long, peers suspect that this node has failed. */
const longPauseMs = 3_000
/** How long the health check stays degraded after the event loop was blocked. */
const pauseReportedMs = 60_000
/** Fewer pauses in a row count as a past incident, not as a current problem. */
const lastingPauses = 3
/** The event loop counts as stuck if no timer runs for this long. */
const stuckMs = 10_000

/** A period in which the event loop was blocked, on the monotonic clock. */
interface Pause {
  readonly lastedMs: number
  readonly endedMs: number
  /** The number of pauses since the check was last ok. */
  readonly inARow: number
}

/** Measures event loop lag with one timer per second. */
export class EventLoopWatch {
  readonly #scheduler: Scheduler
  readonly #timer: MeteredTimer
  #runningSinceMs: number
  #pause: Pause | null = null
  readonly #lagMs = new Histogram(latencyBoundsMs)

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
    this.#runningSinceMs = scheduler.nowMs()
    this.#timer = loopMeterOf(scheduler).every(intervalMs, (lateMs) => this.#tick(lateMs))
  }

  /** Returns the health check, which is degraded for a minute after a long event loop pause. */
  health(): HealthCheck {
    const name = 'event-loop'
    const pause = this.#pause
    if (pause === null || this.#scheduler.nowMs() - pause.endedMs >= pauseReportedMs) {
      return { name, status: 'ok', detail: 'no long pause in the last minute' }
    }
    const seconds = (pause.lastedMs / 1_000).toFixed(1)
    const ended = this.#toDate(pause.endedMs).toISOString()
    const detail = `blocked for ${seconds} s until ${ended}: move long tasks to worker threads`
    return healthCheck(name, '', [
      {
        title: 'The event loop was blocked',
        detail,
        remedy: 'Find the long task with "nodosum profile".',
        severity: pause.inARow >= lastingPauses ? 'major' : 'minor',
      },
    ])
  }

  /** Whether the event loop is stuck, and since when. Only code within the blocking turn can see `true`. */
  get state(): { readonly isStuck: boolean; readonly since: Date } {
    const { lateMs } = this.#timer
    const isStuck = lateMs >= stuckMs
    const sinceMs = isStuck ? this.#scheduler.nowMs() - lateMs : this.#runningSinceMs
    return { isStuck, since: this.#toDate(sinceMs) }
  }

  /** A histogram of event loop lag, sampled once a second. */
  get lagMs(): HistogramSnapshot {
    return this.#lagMs.snapshot()
  }

  close(): void {
    this.#timer.cancel()
  }

  #toDate(atMs: number): Date {
    return new Date(this.#scheduler.wallMs() + atMs - this.#scheduler.nowMs())
  }

  #tick(lastedMs: number): void {
    const nowMs = this.#scheduler.nowMs()
    this.#lagMs.add(lastedMs)
    if (lastedMs >= longPauseMs) {
      const last = this.#pause
      const isRepeat = last !== null && nowMs - lastedMs - last.endedMs < pauseReportedMs
      this.#pause = { lastedMs, endedMs: nowMs, inARow: isRepeat ? last.inARow + 1 : 1 }
    }
    if (lastedMs >= stuckMs) this.#runningSinceMs = nowMs
  }
}

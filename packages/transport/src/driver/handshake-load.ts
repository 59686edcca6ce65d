import type { Scheduler } from '@nodosum/kernel'
import { loopMeterOf, type MeteredTimer } from '@nodosum/kernel/internal'

/** Incoming handshakes that may always be in progress. With 5 % of a core they complete within 2 s. */
const alwaysAdmitted = 8

const sampleMs = 50
/** A sample that is later than this counts as event loop lag. */
const punctualMs = 25
/** With this much accumulated lag, further handshakes would only make all of them time out. */
const lagLimitMs = 500

/**
 * Limits incoming handshakes while the process cannot keep up with them. A fixed rate cannot do that, because
 * it does not know how much CPU time the process gets. The event loop is sampled only during a burst.
 */
export class HandshakeLoad {
  readonly #scheduler: Scheduler
  #inProgress = 0
  #timer: MeteredTimer | null = null
  /** Grows by the lateness of each late sample, and shrinks while samples are punctual. */
  #lagMs = 0

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  /** Whether many handshakes are in progress. */
  get isBurst(): boolean {
    return this.#inProgress >= alwaysAdmitted
  }

  /** Whether a new handshake should be rejected. */
  get isOverloaded(): boolean {
    return this.#timer !== null && this.#lagMs + this.#timer.lateMs >= lagLimitMs
  }

  started(): void {
    this.#inProgress += 1
    if (this.#inProgress !== alwaysAdmitted) return
    this.#timer = loopMeterOf(this.#scheduler).every(sampleMs, (lateMs) => {
      const changeMs = lateMs > punctualMs ? lateMs : -sampleMs
      this.#lagMs = Math.min(Math.max(0, this.#lagMs + changeMs), 2 * lagLimitMs)
    })
  }

  /** Records that a handshake has completed or failed. Call it once for each `started`. */
  ended(): void {
    this.#inProgress -= 1
    if (this.isBurst) return
    this.#timer?.cancel()
    this.#timer = null
    this.#lagMs = 0
  }
}

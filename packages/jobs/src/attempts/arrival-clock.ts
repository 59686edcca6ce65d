import type { JobTerms } from '@nodosum/kernel/internal'

/** How fast the smallest delay is forgotten, as a share of the elapsed time. It covers clock drift. */
const forgetShare = 0.01

/** Tells how long the jobs of one sender have been under way, although the two clocks differ. */
export class ArrivalClock {
  /** The smallest difference between arrival and send time, which stands for no wait at all. */
  #offsetMs = Number.POSITIVE_INFINITY
  #measuredMs = 0

  /** Returns how much longer a job may wait on this node. */
  timeLeftMs({ sentMs, startWithinMs }: JobTerms, nowMs: number): number {
    this.#offsetMs = Math.min(
      nowMs - sentMs,
      this.#offsetMs + forgetShare * (nowMs - this.#measuredMs),
    )
    this.#measuredMs = nowMs
    return startWithinMs - (nowMs - sentMs - this.#offsetMs)
  }
}

import { RollingCounts } from '@nodosum/kernel/internal'

/** Below this many rejections a second, rejecting costs the peer too little to matter. */
export const throttleFromPerSecond = 100

/** Calls that may be sent for each one that the peer handles. More than one, so that its queue stays filled. */
const callsPerReply = 2

/** Enough for the replies that arrive together after a pause, such as one forced by a CPU quota. */
const tokensMax = 1_024

/**
 * Limits the calls of one method to a peer that rejects most of them, because reading and rejecting them takes
 * CPU time from its handlers. This is client-side adaptive throttling, with a token bucket.
 */
export class AdaptiveThrottle {
  readonly #rejections = new RollingCounts(1_000, 10)
  #tokens = 0
  #refilledMs: number

  constructor(nowMs: number) {
    this.#refilledMs = nowMs
  }

  /** Whether the peer has rejected nothing for a second. */
  isIdle(nowMs: number): boolean {
    return this.#rejections.first(nowMs) === 0
  }

  rejected(nowMs: number): void {
    this.#rejections.addFirst(nowMs)
  }

  replied(): void {
    this.#tokens = Math.min(tokensMax, this.#tokens + callsPerReply)
  }

  /** Returns whether a call may be sent. */
  tryTake(nowMs: number): boolean {
    const refill = ((nowMs - this.#refilledMs) * throttleFromPerSecond) / 1_000
    this.#refilledMs = nowMs
    this.#tokens = Math.min(tokensMax, this.#tokens + refill)
    if (this.#tokens < 1) return this.#rejections.first(nowMs) < throttleFromPerSecond
    this.#tokens -= 1
    return true
  }
}

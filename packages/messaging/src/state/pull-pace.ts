import type { Clock } from '@nodosum/kernel'

const firstPageKeys = 40
const doublingsMax = 6
const doublingMs = { withCalls: 1_500, withoutCalls: 100 }
/** After this long, finishing before a drain's deadline matters more than the delay of calls. */
const gentleMs = 4_000
const pauseMaxMs = 15

/**
 * Sizes the pages of one pull. At full speed, a handover takes all the CPU of both nodes, and each call for a
 * moving key waits for two large pages.
 */
export class PullPace {
  readonly #clock: Clock
  readonly #startMs: number
  #pageStartMs: number
  #wasBulk = false

  constructor(clock: Clock) {
    this.#clock = clock
    this.#startMs = clock.nowMs()
    this.#pageStartMs = this.#startMs
  }

  /** Returns the size of the next page. @param wanted undefined if no call has had to wait for this claim */
  nextPageKeys(wanted: readonly string[] | undefined): number {
    this.#pageStartMs = this.#clock.nowMs()
    const ageMs = this.#pageStartMs - this.#startMs
    // Waiting calls get every other page for themselves.
    this.#wasBulk = !(this.#wasBulk && wanted?.length && ageMs < gentleMs)
    if (!this.#wasBulk) return 1
    const periodMs = wanted === undefined ? doublingMs.withoutCalls : doublingMs.withCalls
    return Math.ceil(firstPageKeys * 2 ** Math.min(ageMs / periodMs, doublingsMax))
  }

  /** Returns how long to leave the CPU to the calls, none of which is waiting for a page. */
  pauseMs(wanted: readonly string[] | undefined): number {
    const nowMs = this.#clock.nowMs()
    if (wanted?.length !== 0 || nowMs - this.#startMs >= gentleMs) return 0
    return Math.min(Math.floor(nowMs - this.#pageStartMs), pauseMaxMs)
  }
}

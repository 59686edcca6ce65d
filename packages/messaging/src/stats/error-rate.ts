import { RollingCounts } from '@nodosum/kernel/internal'

/** The window is shorter than a minute, so that a problem clears within one. */
const windowMs = 45_000
const slots = 9
const high = { percent: 10, ms: 60_000, failures: 5 }
/** This is well below the reported rate, so that chance does not restart the minute. */
const low = { share: 0.05, calls: 100 }

/** The share of one method's calls that throw, from a failure until that share is low again. */
export class ErrorRate {
  readonly firstMs: number
  readonly #counts = new RollingCounts(windowMs, slots)
  #lastMs: number
  #failures = 0

  constructor(nowMs: number) {
    this.firstMs = nowMs
    this.#lastMs = nowMs
    this.called(nowMs)
  }

  called(nowMs: number): void {
    this.#counts.addFirst(nowMs)
  }

  failed(nowMs: number): void {
    this.#counts.addSecond(nowMs)
    this.#failures += 1
    this.#lastMs = nowMs
  }

  isLow(nowMs: number): boolean {
    const [calls, failures] = [this.#counts.first(nowMs), this.#counts.second(nowMs)]
    return failures === 0 || (calls >= low.calls && failures < calls * low.share)
  }

  /** Returns the recent counts if the rate is high and the failures have lasted for a minute. */
  excess(nowMs: number): { readonly failures: number; readonly calls: number } | null {
    if (this.#lastMs - this.firstMs < high.ms || this.#failures < high.failures) return null
    const failures = this.#counts.second(nowMs)
    const calls = Math.max(1, failures, this.#counts.first(nowMs))
    return Math.round((100 * failures) / calls) >= high.percent ? { failures, calls } : null
  }
}

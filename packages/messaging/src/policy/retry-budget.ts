import { RollingCounts } from '@nodosum/kernel/internal'
import type { ApplicationOptions } from '../options.ts'

/** Retry budget settings. `retriesPerSecondMin` lets a low-traffic application still retry. */
export type RetryBudgetSettings = Pick<ApplicationOptions, 'retryShare' | 'retriesPerSecondMin'>

/** The window over which requests and retries are counted. */
const windowMs = 10_000

/**
 * Prevents retry storms. Over the last ten seconds, retries are limited to `retryShare` of the requests plus
 * `retriesPerSecondMin` per second.
 */
export class RetryBudget {
  readonly #counts = new RollingCounts(windowMs, 10)
  /** Total number of retries. */
  retries = 0
  /** Retries skipped because the budget was exhausted. */
  refused = 0

  /** Counts a first attempt. */
  requested(nowMs: number): void {
    this.#counts.addFirst(nowMs)
  }

  /** Whether the budget currently allows a retry. */
  allows(nowMs: number, settings: RetryBudgetSettings): boolean {
    const { retryShare, retriesPerSecondMin } = settings
    const allowed =
      this.#counts.first(nowMs) * retryShare + (retriesPerSecondMin * windowMs) / 1_000
    return this.#counts.second(nowMs) + 1 <= allowed
  }

  /** Spends one retry from the budget. Returns false if it is exhausted. */
  tryRetry(nowMs: number, settings: RetryBudgetSettings): boolean {
    if (!this.allows(nowMs, settings)) {
      this.refused += 1
      return false
    }
    this.#counts.addSecond(nowMs)
    this.retries += 1
    return true
  }
}

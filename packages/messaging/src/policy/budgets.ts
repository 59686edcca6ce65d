import { RollingCounts } from '@nodosum/kernel/internal'
import type { ApplicationOptions } from '../options.ts'

type ErrorBudgetSettings = Pick<ApplicationOptions, 'errorBudgetShare'>

/** The current usage of an error budget. */
export interface ErrorBudgetSnapshot {
  readonly windowMs: number
  /** Requests that ended within the window. */
  readonly requests: number
  /** Requests within the window that got no response. */
  readonly failures: number
  /** The fraction of requests that may fail. */
  readonly share: number
  /** Failures divided by allowed failures; 1 means exhausted. 0 if there are fewer than 100 requests. */
  readonly burn: number
}

/** The error budget for one application's requests to one node. Each attempt counts separately. */
export interface PeerErrorBudgetSnapshot extends ErrorBudgetSnapshot {
  readonly peer: string
}

/** Minimum sample size. With fewer requests, a single failure would exhaust the budget. */
const requestsMin = 100

const slots = 60

/** Tracks unanswered requests against the allowed fraction. */
export class ErrorBudget {
  #counts: RollingCounts

  constructor(windowMs: number) {
    this.#counts = new RollingCounts(windowMs, slots)
  }

  /** Resets the counts if the window length has changed. */
  useWindow(windowMs: number): void {
    if (windowMs !== this.#counts.windowMs) this.#counts = new RollingCounts(windowMs, slots)
  }

  ended(nowMs: number, failed: boolean): void {
    this.#counts.addFirst(nowMs)
    if (failed) this.#counts.addSecond(nowMs)
  }

  snapshot(nowMs: number, { errorBudgetShare: share }: ErrorBudgetSettings): ErrorBudgetSnapshot {
    const requests = this.#counts.first(nowMs)
    const failures = this.#counts.second(nowMs)
    const burn = requests < requestsMin ? 0 : failures / (requests * share)
    return { windowMs: this.#counts.windowMs, requests, failures, share, burn }
  }
}

/** Retry budget settings. `retriesPerSecondMin` lets a low-traffic application still retry. */
type RetryBudgetSettings = Pick<ApplicationOptions, 'retryShare' | 'retriesPerSecondMin'>

/** The window over which requests and retries are counted. */
const retryWindowMs = 10_000

/**
 * Prevents retry storms. Over the last ten seconds, retries are limited to `retryShare` of the requests plus
 * `retriesPerSecondMin` per second.
 */
export class RetryBudget {
  readonly #counts = new RollingCounts(retryWindowMs, 10)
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
      this.#counts.first(nowMs) * retryShare + (retriesPerSecondMin * retryWindowMs) / 1_000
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

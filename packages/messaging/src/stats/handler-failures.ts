import type { Clock, HealthProblem } from '@nodosum/kernel'
import { RollingCounts, wallTimeOf } from '@nodosum/kernel/internal'
import { failingHandlerTitle } from '../base/problem-titles.ts'

const windowMs = 300_000
const slots = 10
/** Fewer failures, or a shorter burst of them, are not reported. */
const lasting = { failures: 10, ms: 10_000 }
/** A method has recovered after this many calls, or this long, without a failure. */
const recovery = { calls: 10, ms: 45_000 }
/** A method that is rarely called gets longer to fail again, unless its calls succeed. */
const rare = { intervalMs: 15_000, recoveryMs: 120_000 }

interface FailingMethod {
  /** Calls and failures. */
  readonly counts: RollingCounts
  readonly firstMs: number
  lastMs: number
  /** All failures, because the window of a rarely called method holds too few. */
  total: number
  callsSinceLast: number
}

interface Finding {
  readonly failures: number
  readonly calls: number
  readonly firstMs: number
  readonly note?: string
}

/**
 * Detects methods whose handler throws on most calls for ten seconds, or on a tenth of them for a minute. It tracks a
 * method only from a failure until its recovery.
 */
export class HandlerFailures {
  /** Only methods with a handler can fail, so the contract bounds it. */
  readonly #methods = new Map<string | null, FailingMethod>()
  readonly #rates = new Map<string | null, ErrorRate>()
  readonly #clock: Clock
  readonly #unfinished: () => number

  /** @param unfinished returns the number of calls that may still fail */
  constructor(clock: Clock, unfinished: () => number) {
    this.#clock = clock
    this.#unfinished = unfinished
  }

  called(method: string | null): void {
    if (this.#rates.size > 0) this.#rate(method)?.called(this.#clock.nowMs())
    if (this.#methods.size === 0) return
    const failing = this.#current(method)
    if (failing === undefined) return
    failing.counts.addFirst(this.#clock.nowMs())
    failing.callsSinceLast += 1
  }

  /** @param isRoutine the handler has asked for a retry, which is a problem only if most calls do */
  failed(method: string | null, isRoutine = false): void {
    const nowMs = this.#clock.nowMs()
    if (!isRoutine) {
      const rate = this.#rate(method) ?? new ErrorRate(nowMs)
      rate.failed(nowMs)
      this.#rates.set(method, rate)
    }
    let failing = this.#current(method)
    if (failing === undefined) {
      failing = {
        counts: new RollingCounts(windowMs, slots),
        firstMs: nowMs,
        lastMs: nowMs,
        total: 0,
        callsSinceLast: 0,
      }
      failing.counts.addFirst(nowMs)
      this.#methods.set(method, failing)
    }
    failing.counts.addSecond(nowMs)
    failing.total += 1
    failing.lastMs = nowMs
    failing.callsSinceLast = 0
  }

  /** Omits the error's text, because health is visible without the payloads scope. */
  problems(application: string): HealthProblem[] {
    return [...new Set([...this.#methods.keys(), ...this.#rates.keys()])].flatMap((method) => {
      const found = this.#mostCalls(method) ?? this.#manyCalls(method)
      if (found === null) return []
      const { failures, calls, firstMs, note = '' } = found
      const name = method === null ? application : `${application}/${method}`
      return {
        title: failingHandlerTitle(application, method),
        detail: `${name} threw on ${failures} of its last ${calls} calls${note}`,
        remedy:
          'Fix the error that nodosum methods --errors and the log event handler.failed show, or roll back the last release.',
        sinceMs: wallTimeOf(this.#clock, firstMs),
        subject: { kind: 'application', name: application },
      }
    })
  }

  #mostCalls(method: string | null): Finding | null {
    const nowMs = this.#clock.nowMs()
    const failing = this.#current(method)
    if (failing === undefined || failing.lastMs - failing.firstMs < lasting.ms) return null
    const failures = failing.counts.second(nowMs)
    // Calls that began before the first failure were not counted.
    const calls = Math.max(failures, failing.counts.first(nowMs))
    if (failing.total < lasting.failures || 2 * failures <= calls) return null
    const withoutError = failing.callsSinceLast - this.#unfinished()
    const note =
      withoutError > 0
        ? `, but not on the latest ${withoutError} (this warning clears within a minute)`
        : ''
    return { failures, calls, firstMs: failing.firstMs, note }
  }

  #manyCalls(method: string | null): Finding | null {
    const rate = this.#rate(method)
    const excess = rate?.excess(this.#clock.nowMs())
    return rate && excess ? { ...excess, firstMs: rate.firstMs } : null
  }

  /** Returns the method's error rate, or drops it if it is low. */
  #rate(method: string | null): ErrorRate | undefined {
    const rate = this.#rates.get(method)
    if (!rate?.isLow(this.#clock.nowMs())) return rate
    this.#rates.delete(method)
    return undefined
  }

  /** Returns the method's record, or drops it if the method has recovered. */
  #current(method: string | null): FailingMethod | undefined {
    const failing = this.#methods.get(method)
    if (failing === undefined) return undefined
    const { firstMs, lastMs, total, callsSinceLast } = failing
    const withoutError = callsSinceLast - this.#unfinished()
    // The call that is failing right now has already been counted.
    const isRare = withoutError <= 1 && lastMs - firstMs >= (total - 1) * rare.intervalMs
    const isQuiet = this.#clock.nowMs() - lastMs >= (isRare ? rare.recoveryMs : recovery.ms)
    if (!isQuiet && withoutError < recovery.calls) return failing
    this.#methods.delete(method)
    return undefined
  }
}

/** The window is shorter than a minute, so that a problem clears within one. */
const rateWindowMs = 45_000
const rateSlots = 9
const high = { percent: 10, ms: 60_000, failures: 5 }
/** This is well below the reported rate, so that chance does not restart the minute. */
const low = { share: 0.05, calls: 100 }

/** The share of one method's calls that throw, from a failure until that share is low again. */
class ErrorRate {
  readonly firstMs: number
  readonly #counts = new RollingCounts(rateWindowMs, rateSlots)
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

import type { Clock, HealthProblem } from '@nodosum/kernel'
import { RollingCounts } from '@nodosum/kernel/internal'

const windowMs = 300_000
const slots = 10
/** Fewer failures, or a shorter burst of them, are not reported. */
const lasting = { failures: 10, ms: 10_000 }
/** A method has recovered after this many calls, or this long, without a failure. */
const recovery = { calls: 10, ms: 120_000 }

interface FailingMethod {
  /** Calls and failures. */
  readonly counts: RollingCounts
  readonly firstMs: number
  lastMs: number
  /** All failures, because the window of a rarely called method holds too few. */
  total: number
  callsSinceLast: number
}

/** Detects methods whose handler throws on most calls. It tracks a method only from a failure until its recovery. */
export class HandlerFailures {
  /** Only methods with a handler can fail, so the contract bounds it. */
  readonly #methods = new Map<string | null, FailingMethod>()
  readonly #clock: Clock
  readonly #unfinished: () => number

  /** @param unfinished returns the number of calls that may still fail */
  constructor(clock: Clock, unfinished: () => number) {
    this.#clock = clock
    this.#unfinished = unfinished
  }

  called(method: string | null): void {
    if (this.#methods.size === 0) return
    const failing = this.#current(method)
    if (failing === undefined) return
    failing.counts.addFirst(this.#clock.nowMs())
    failing.callsSinceLast += 1
  }

  failed(method: string | null): void {
    const nowMs = this.#clock.nowMs()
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
    const nowMs = this.#clock.nowMs()
    return [...this.#methods.keys()].flatMap((method) => {
      const failing = this.#current(method)
      if (failing === undefined || failing.lastMs - failing.firstMs < lasting.ms) return []
      const failures = failing.counts.second(nowMs)
      // Calls that began before the first failure were not counted.
      const calls = Math.max(failures, failing.counts.first(nowMs))
      if (failing.total < lasting.failures || 2 * failures <= calls) return []
      const name = method === null ? application : `${application}/${method}`
      const withoutError = failing.callsSinceLast - this.#unfinished()
      const progress =
        withoutError > 0
          ? `, but not on the latest ${withoutError} (this warning clears after ${recovery.calls} calls or ${recovery.ms / 60_000} min without a failure)`
          : ''
      return {
        title: `The handler of ${name} is failing`,
        detail: `${name} threw on ${failures} of its last ${calls} calls${progress}`,
        remedy:
          'Fix the error that the log event handler.failed reports, or roll back the last release.',
      }
    })
  }

  /** Returns the method's record, or drops it if the method has recovered. */
  #current(method: string | null): FailingMethod | undefined {
    const failing = this.#methods.get(method)
    if (failing === undefined) return undefined
    const isQuiet = this.#clock.nowMs() - failing.lastMs >= recovery.ms
    if (!isQuiet && failing.callsSinceLast - this.#unfinished() < recovery.calls) return failing
    this.#methods.delete(method)
    return undefined
  }
}

import type { Clock } from '@nodosum/kernel'
import { backoffMs, LogThrottle } from '@nodosum/kernel/internal'

const firstDelayMs = 1_000
/** The number of failures in a row that counts as a lasting problem. */
const lastingFailures = 3
/** A streak ends after this long without a failure. */
const quietMs = 60_000
const warningIntervalMs = 10_000

/** Turns repeated failures into exponential backoff, warnings and a health problem. */
export class FailureStreak {
  readonly #clock: Clock
  readonly #delayMaxMs: number
  #count = 0
  #last = { problem: '', atMs: 0 }
  readonly #warnings = new LogThrottle(warningIntervalMs)

  constructor(clock: Clock, delayMaxMs: number) {
    this.#clock = clock
    this.#delayMaxMs = delayMaxMs
  }

  get problem(): string | null {
    return this.#failures() >= lastingFailures ? this.#last.problem : null
  }

  record(problem: string): { readonly delayMs: number; readonly isWarningDue: boolean } {
    const atMs = this.#clock.nowMs()
    this.#count = this.#failures() + 1
    this.#last = { problem, atMs }
    const isWarningDue = this.problem !== null && this.#warnings.allows(atMs)
    const delayMs = backoffMs(firstDelayMs, this.#delayMaxMs, this.#count - 1)
    return { delayMs, isWarningDue }
  }

  reset(): void {
    this.#count = 0
  }

  #failures(): number {
    return this.#clock.nowMs() - this.#last.atMs < quietMs ? this.#count : 0
  }
}

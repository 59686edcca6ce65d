import type { HealthCheck } from '@nodosum/kernel'

/** A check converts its monotonic time at each reading, so the same start varies a little. */
const jitterMs = 1_000

/** Dates the problems whose checks do not know when they began. */
export class ProblemStarts {
  /** When each problem of the last reading was first seen, by title. */
  #firstSeenMs = new Map<string, number>()

  date(checks: readonly HealthCheck[], wallMs: number): HealthCheck[] {
    const earlier = this.#firstSeenMs
    this.#firstSeenMs = new Map()
    return checks.map((check) => {
      const problems = check.problems?.map((problem) => {
        const knownMs = earlier.get(problem.title)
        const givenMs = problem.sinceMs ?? knownMs ?? Math.floor(wallMs)
        const sinceMs =
          knownMs !== undefined && Math.abs(givenMs - knownMs) < jitterMs ? knownMs : givenMs
        this.#firstSeenMs.set(problem.title, sinceMs)
        return { ...problem, sinceMs }
      })
      return problems === undefined ? check : { ...check, problems }
    })
  }
}

import type { HealthCheck } from '@nodosum/kernel'

/** Dates the problems whose checks do not know when they began. */
export class ProblemStarts {
  /** When each problem of the last reading was first seen, by title. */
  #firstSeenMs = new Map<string, number>()

  date(checks: readonly HealthCheck[], wallMs: number): HealthCheck[] {
    const earlier = this.#firstSeenMs
    this.#firstSeenMs = new Map()
    return checks.map((check) => {
      const problems = check.problems?.map((problem) => {
        const sinceMs = problem.sinceMs ?? earlier.get(problem.title) ?? Math.floor(wallMs)
        this.#firstSeenMs.set(problem.title, sinceMs)
        return { ...problem, sinceMs }
      })
      return problems === undefined ? check : { ...check, problems }
    })
  }
}

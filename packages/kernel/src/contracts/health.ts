/** One problem that a health check has found. Its texts never contain payloads. */
export interface HealthProblem {
  /** The headline. It has no counts or times, so that the reports of many nodes can be merged by it. */
  readonly title: string
  readonly detail: string
  /** The operator's next step, in full sentences. */
  readonly remedy: string
  /** `critical`: work is rejected or has stopped. `minor`: no work is affected now. Default: `major`. */
  readonly severity?: 'minor' | 'major' | 'critical'
  /** The members whose failure would explain the problem. The cluster status then reports only the failure. */
  readonly peers?: readonly string[]
  /** When the problem began, in ms since the epoch. If the check does not know, a node reports when it first saw it. */
  readonly sinceMs?: number
  /** What is affected, so that a dashboard can link to it. A queue is named after its application. */
  readonly subject?: {
    readonly kind: 'queue' | 'schedule' | 'lock' | 'application'
    readonly name: string
  }
  /** The titles of the problems that this one causes, on any node. The cluster status omits them. */
  readonly explains?: readonly string[]
}

/** The status of one part of a node, with a human-readable explanation. */
export interface HealthCheck {
  readonly name: string
  readonly status: 'ok' | 'degraded' | 'draining' | 'fail'
  readonly detail: string
  /** The reasons for a status of `degraded` or `fail`, at most 20. */
  readonly problems?: readonly HealthProblem[]
}

const listedNamesMax = 10
const problemsMax = 20

/** Builds a check: `degraded` if there are problems, otherwise `ok`. Its detail lists summary and problems. */
export function healthCheck(
  name: string,
  summary: string,
  all: readonly HealthProblem[],
): HealthCheck {
  const effects = new Set(all.flatMap(({ explains = [] }) => explains))
  const found = all.filter(({ title }) => !effects.has(title))
  if (found.length === 0) return { name, status: 'ok', detail: summary }
  const problems = found.slice(0, problemsMax)
  const details = [summary, ...problems.map(({ detail }) => detail)].filter((text) => text !== '')
  if (found.length > problemsMax) details.push(`${found.length - problemsMax} more problems`)
  return { name, status: 'degraded', detail: details.join('; '), problems }
}

/** Rates a check for monitoring systems: 0 is ok or draining, 1 a warning, 2 failing. */
export function healthLevel({ status, problems = [] }: HealthCheck): 0 | 1 | 2 {
  if (status === 'fail' || problems.some(({ severity }) => severity === 'critical')) return 2
  return status === 'degraded' ? 1 : 0
}

/** Formats names for the detail of a check: the first ten, then a count of the rest. */
export function listNames(names: readonly string[]): string {
  const more = names.length - listedNamesMax
  return [...names.slice(0, listedNamesMax), ...(more > 0 ? [`${more} more`] : [])].join(', ')
}

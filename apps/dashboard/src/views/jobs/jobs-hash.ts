import type { FilterName } from '../../live/job-filter.ts'
import { withQuery } from '../../parts/url-query.ts'

type Selection = Partial<Record<FilterName | 'state' | 'job' | 'find', string | null | undefined>>

/** Returns the URL fragment of the jobs view with a changed selection. Null removes a parameter. */
export function jobsHash(change: Selection, current?: URLSearchParams): string {
  return withQuery('#jobs', change, current)
}

import { plural } from '../format/names.ts'

interface Found {
  readonly events?: number
  readonly jobs: number
  readonly methods: number
  readonly hasMore?: boolean | undefined
  readonly missingScope?: string | undefined
}

/** Says what a search has found. "Nothing" is said only if everything was searched. */
export function searchSummary(
  name: string,
  { events = 0, jobs, methods, hasMore, missingScope }: Found,
): string {
  if (hasMore && jobs > 0) return `Showing only the first ${plural(jobs, 'job')} for "${name}".`
  if (hasMore && events === 0) return `The search stopped before it found a job for "${name}".`
  const found = Object.entries({ event: events, job: jobs, method: methods })
    .flatMap(([what, count]) => (count > 0 ? plural(count, what) : []))
    .join(' and ')
  if (missingScope === undefined) return `Found ${found || 'nothing'} for "${name}".`
  const refusal = `Searching events, groups and schedules for "${name}" needs the ${missingScope} scope.`
  return found === '' ? `${refusal} No id or method matches.` : `Found ${found}. ${refusal}`
}

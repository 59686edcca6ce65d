import { plural } from '../format/names.ts'

interface Found {
  readonly jobs: number
  readonly methods: number
  readonly hasMore?: boolean | undefined
  readonly missingScope?: string | undefined
}

/** Says what a search has found. "Nothing" is said only if everything was searched. */
export function searchSummary(
  name: string,
  { jobs, methods, hasMore, missingScope }: Found,
): string {
  if (hasMore) {
    return jobs === 0
      ? `The search stopped before it found a job for "${name}".`
      : `Showing only the first ${plural(jobs, 'job')} for "${name}".`
  }
  const found = [jobs > 0 && plural(jobs, 'job'), methods > 0 && plural(methods, 'method')]
    .filter(Boolean)
    .join(' and ')
  if (missingScope === undefined) return `Found ${found || 'nothing'} for "${name}".`
  const refusal = `Searching groups and schedules for "${name}" needs the ${missingScope} scope.`
  return found === '' ? `${refusal} No id or method matches.` : `Found ${found}. ${refusal}`
}

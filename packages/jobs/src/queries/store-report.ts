/** The figures that a node has of its store without a scan of its own. */
import type { JobReport } from '@nodosum/kernel'
import type { Job } from '@nodosum/kernel/internal'
import type { StoreCount } from '../stats/store-counter.ts'
import { denialOf, isDeniedAdmin } from './job-access.ts'
import type { QueryContext } from './query-context.ts'

export interface ReportRequest {
  /** Includes its completed jobs. */
  readonly application: string | undefined
  readonly withSaved?: true
}

/** Asks the node that counts a shared store for its count. */
export interface CountOf {
  readonly countOf: string | null
  readonly ageMaxMs: number
}

export async function sharedCount(
  { countOf, ageMaxMs }: CountOf,
  context: QueryContext,
): Promise<StoreCount | null> {
  if (countOf === null || countOf !== context.store.shared?.id || isDeniedAdmin(context))
    return null
  return (await context.recentCount?.(ageMaxMs).catch(() => null)) ?? null
}

export async function report(
  { application, withSaved }: ReportRequest,
  context: QueryContext,
): Promise<JobReport | undefined> {
  const own = context.report?.(application)
  const saved = withSaved && (await context.savedActivity?.(application))
  return (
    own && {
      ...permittedPart(own, context),
      ...(saved && { saved: saved.map((one) => permittedPart(one, context)) }),
    }
  )
}

/** Counts are open to all nodes; ids and errors only to those that may manage the jobs. */
function permittedPart<Report extends Pick<JobReport, 'activity'>>(
  report: Report,
  context: QueryContext,
): Report {
  const activity = report.activity.map(({ errors, recent, ...rest }) => {
    const isAllowed = ({ method }: Pick<Job, 'method'>): boolean =>
      denialOf({ application: rest.application, method }, context) === null
    return { ...rest, errors: errors.filter(isAllowed), recent: recent.filter(isAllowed) }
  })
  return { ...report, activity }
}

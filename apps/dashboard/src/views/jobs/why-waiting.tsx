import type { JobPage } from '@nodosum/admin'
import type { JobOverview } from '@nodosum/admin/internal'
import { count } from '../../format/quantities.ts'
import { hasOnly, type JobFilter } from '../../live/job-filter.ts'
import type { Job } from '../../live/jobs.ts'
import { usePolled } from '../../live/polled.ts'
import { useRowLimit } from '../../parts/row-limit.tsx'
import { withQuery } from '../../parts/url-query.ts'
import { waitCauses } from '../../summaries/wait-causes.ts'
import { HeldGroups, useHolds } from './held-groups.tsx'
import { jobsHash } from './jobs-hash.ts'

const shownMax = 6
/** One page of the list, so that a larger backlog costs no more. */
const sampleSize = 1_000
const sampleIntervalMs = 15_000
const samplePauseFactor = 50

interface WhyWaitingProps {
  readonly overview: JobOverview
  readonly filter: JobFilter
  readonly changes: number
  readonly canViewPayloads: boolean
}

/** Says why the jobs of each application wait, and whose they are. */
export function WhyWaiting({ overview, filter, changes, canViewPayloads }: WhyWaitingProps) {
  const waiting = overview.applications
    .filter(({ application }) => application === (filter.application ?? application))
    // The overview of another tab, which stays until this one has loaded, has no limits.
    .filter(({ counts, limits }) => counts?.waiting && limits !== undefined)
    .sort((one, other) => (other.counts?.waiting ?? 0) - (one.counts?.waiting ?? 0))
  const { shown, more } = useRowLimit(waiting, shownMax)
  const holds = useHolds(
    filter,
    waiting.some(({ heldBy }) => heldBy?.group),
  )
  const held = <HeldGroups application={filter.application} holds={holds} />
  if (waiting.length === 0) return null
  // The counts of a whole application would be read as those of the group.
  if (filter.group !== undefined && holds.data?.holds.length)
    return <div class="wait-causes">{held}</div>
  const isOld = overview.stores.some(({ problem }) => problem !== null)
  return (
    <div class="wait-causes">
      <p class="soft">
        {isOld ? 'Why jobs waited at the last count' : 'Why jobs wait'}
        {!hasOnly(filter, 'application') && ', including those that your filters hide'}:
      </p>
      <ul>
        {shown.map((jobs) => (
          <li key={jobs.application}>
            <b>{jobs.application}</b>: {waitCauses(jobs, overview).join(' ')}
          </li>
        ))}
      </ul>
      {more}
      {held}
      {canViewPayloads && hasOnly(filter, 'application', 'method') && (
        <WaitingGroups key={changes} filter={filter} />
      )}
    </div>
  )
}

function WaitingGroups({ filter }: { filter: JobFilter }) {
  const query = { ...filter, state: 'waiting', limit: String(sampleSize), partial: 'true' }
  const path = withQuery('jobs', query)
  const { data, error } = usePolled<JobPage<Job>>(path, sampleIntervalMs, samplePauseFactor)
  const { jobs = [], next = null, missing = [], isRestricted } = data ?? {}
  const groups = [...Map.groupBy(jobs, ({ group }) => group)]
    .flatMap(([group, { length }]) => (group === undefined ? [] : { group, length }))
    .sort((one, other) => other.length - one.length)
  const { shown, more } = useRowLimit(groups, shownMax)
  if (error !== null) return <p class="soft">Cannot count the waiting jobs by group. {error}</p>
  if (groups.length === 0) return null
  return (
    <p class="failing-groups user-text">
      <span class="soft">
        Groups {next === null ? 'with' : `among the first ${count(jobs.length)}`} waiting jobs:
      </span>
      {shown.map(({ group, length }) => (
        <span key={group}>
          <a href={jobsHash({ ...filter, group, state: 'waiting' })}>{group}</a>{' '}
          <b>({count(length)})</b>
        </span>
      ))}
      {more}
      {(isRestricted || missing.length > 0) && (
        <span class="soft">Some jobs were not counted.</span>
      )}
    </p>
  )
}

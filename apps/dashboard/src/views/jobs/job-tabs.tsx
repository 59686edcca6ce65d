import type { JobOverview } from '@nodosum/admin/internal'
import { capital } from '../../format/names.ts'
import { age, count, text } from '../../format/quantities.ts'
import { hasOnly, isKept, type JobFilter, type Tab, tabs } from '../../live/job-filter.ts'
import { type Counts, type GroupCounts, staleAgeMs, useStoreQuery } from '../../live/jobs.ts'
import { withQuery } from '../../parts/url-query.ts'
import { sum } from '../../summaries/jobs.ts'
import { jobsHash } from './jobs-hash.ts'

interface JobTabsProps {
  readonly filter: JobFilter
  readonly state: Tab
  readonly overview: JobOverview
  readonly changes: number
}

/** A link for each state. The stores count only by application and group, so other filters hide the counts. */
export function JobTabs(props: JobTabsProps) {
  const { filter, overview } = props
  if (!hasOnly(filter, 'application', 'group')) return <Tabs {...props} counts={null} />
  if (filter.group) return <GroupTabs {...props} />
  const counts = overview.applications
    .filter(({ application }) => application === (filter.application ?? application))
    .flatMap((one) => one.counts ?? [])
  return <Tabs {...props} counts={counts.length > 0 ? counts : null} />
}

function GroupTabs(props: JobTabsProps) {
  const { data, atMs, error } = useStoreQuery<GroupCounts>(
    withQuery('job-counts', props.filter),
    props.changes,
  )
  const counts = data !== null && error === null ? data.applications : null
  const ageMs = counts && staleAgeMs(atMs)
  return (
    <>
      <Tabs {...props} counts={counts} />
      {ageMs !== null && <p class="small soft">These counts are {text(age(ageMs))} old.</p>}
    </>
  )
}

function Tabs({ filter, state, counts }: JobTabsProps & { counts: readonly Counts[] | null }) {
  const unfinished = (one: Counts): number => one.waiting + one.delayed + one.running + one.retrying
  return (
    <div class="job-tabs">
      {tabs.map((tab) => (
        <a
          key={tab}
          href={jobsHash({ ...filter, state: tab })}
          aria-current={tab === state ? 'true' : undefined}
        >
          {capital(tab)}{' '}
          {!isKept(tab) && (
            <b>
              {counts &&
                count(
                  sum(counts.map((one) => (tab === 'unfinished' ? unfinished(one) : one[tab]))),
                )}
            </b>
          )}
        </a>
      ))}
    </div>
  )
}

import type { JobPage } from '@nodosum/admin'
import { useLayoutEffect, useState } from 'preact/hooks'
import { age, count, text } from '../../format/quantities.ts'
import { clock } from '../../format/times.ts'
import { hasOnly, isKept, type JobFilter, type Tab } from '../../live/job-filter.ts'
import { type ApplicationJobs, type Job, staleAgeMs, useStoreQuery } from '../../live/jobs.ts'
import { useAction } from '../../parts/action.tsx'
import { usePages } from '../../parts/pages.tsx'
import { withQuery } from '../../parts/url-query.ts'
import { Banner } from '../../sections/banner.tsx'
import { missingNotice, restrictedNotice } from '../../summaries/jobs.ts'
import { PollProblem, type ViewProps } from '../view.tsx'
import { BulkActions } from './bulk-actions.tsx'
import { JobActions } from './job-actions.tsx'
import { JobTable } from './job-table.tsx'
import { KeepHint, RecentJobs } from './recent-jobs.tsx'

/** The large page is for changing many jobs at once. */
const pageSizes = [20, 100, 1_000]

interface JobListProps {
  readonly filter: JobFilter
  readonly state: Tab
  /** The completed jobs that the nodes remember. */
  readonly recent: ApplicationJobs['recent']
  /** Counts the actions taken on this page. Each reloads the list. */
  readonly changes: number
  readonly onChange: () => void
  readonly view: ViewProps
}

/** One page of the jobs of a tab, with actions for the selected ones and for all. */
export function JobList({ filter, state, recent, changes, onChange, view }: JobListProps) {
  const { after, buttons } = usePages()
  const [pageSize, setPageSize] = useState(pageSizes[0])
  const action = useAction(view.mayManageJobs, onChange)
  const path = withQuery('jobs', {
    ...filter,
    state: state === 'unfinished' ? null : state,
    previews: view.canViewPayloads ? 'true' : null,
    after,
    limit: String(pageSize),
    partial: 'true',
  })
  const polled = useStoreQuery<JobPage<Job>>(path, changes)
  const { data, atMs, error } = polled
  const [ids, select] = useState<readonly string[]>([])
  // A confirmation holds the jobs that were selected when it opened.
  useLayoutEffect(action.withdraw, [ids, path])
  const isNarrowed = !hasOnly(filter)
  const { jobs = [], next = null, missing = [] } = data ?? {}
  const selected = jobs.filter(({ messageId }) => ids.includes(messageId))
  const canSelect = view.mayManageJobs && state !== 'unfinished' && !isKept(state)
  const remembered = (after === undefined && (data ?? error) !== null ? recent : []).filter(
    ({ method }) =>
      method === (filter.method ?? method) && !jobs.some((job) => job.method === method),
  )
  const none =
    next === null
      ? `No ${after ? 'more ' : ''}${state} jobs${isNarrowed ? ' match these filters' : isKept(state) ? ' are kept' : ''}.`
      : 'No match so far. The search continues on the next page.'
  const notice = missingNotice(missing)
  const ageMs = staleAgeMs(atMs)
  const refresh = (
    <button type="button" class="link" onClick={onChange}>
      Refresh
    </button>
  )
  return (
    <>
      <PollProblem what="the list" polled={polled} />
      {ageMs !== null && (
        <p class="outcome">
          This list is {text(age(ageMs))} old. {refresh}
        </p>
      )}
      {notice !== null && <Banner notice={{ ...notice, text: 'This list may be incomplete.' }} />}
      {data?.isRestricted && <Banner notice={restrictedNotice} />}
      {view.mayManageJobs && (jobs.length > 0 || next !== null) && (
        <div class="buttons">
          {canSelect && (
            <>
              <JobActions jobs={selected} {...{ state, action }} />
              <span class="soft">{count(selected.length)} selected</span>
            </>
          )}
          <BulkActions {...{ filter, state, action }} />
        </div>
      )}
      {action.panel}
      {jobs.length === 0 && error === null && notice === null && (
        <p>
          {data === null ? 'Loading…' : none}{' '}
          {data !== null && next === null && isKept(state) && remembered.length === 0 && (
            <KeepHint />
          )}
        </p>
      )}
      {jobs.length > 0 && (
        <JobTable
          {...{ jobs, selected, view }}
          within={{ ...filter, state }}
          select={canSelect ? select : null}
        />
      )}
      <p class="buttons">
        {buttons(next)}
        {(next !== null || pageSize !== pageSizes[0]) && (
          <select
            class="button"
            aria-label="Page size"
            value={pageSize}
            onChange={({ currentTarget }) => setPageSize(Number(currentTarget.value))}
          >
            {pageSizes.map((size) => (
              <option key={size} value={size}>
                {count(size)} per page
              </option>
            ))}
          </select>
        )}
        {atMs !== null && (
          <span class="soft">
            {isKept(state) ? 'Newest first' : 'Oldest first in each store'}, as of {clock(atMs)}.
          </span>
        )}
        {refresh}
      </p>
      {remembered.length > 0 && <RecentJobs recent={remembered} view={view} />}
    </>
  )
}

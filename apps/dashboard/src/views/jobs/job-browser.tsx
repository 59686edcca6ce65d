import type { JobMethods } from '@nodosum/admin'
import type { JobOverview } from '@nodosum/admin/internal'
import { useEffect, useLayoutEffect } from 'preact/hooks'
import {
  filterOf,
  hasOnly,
  hasValidTimes,
  type JobFilter,
  type Tab,
  tabs,
} from '../../live/job-filter.ts'
import { wasTyped } from '../../live/navigation.ts'
import { Section } from '../../parts/section.tsx'
import { firstState, queueName } from '../../summaries/jobs.ts'
import type { ViewProps } from '../view.tsx'
import { JobFilters } from './job-filters.tsx'
import { JobList } from './job-list.tsx'
import { JobTabs } from './job-tabs.tsx'
import { jobsHash } from './jobs-hash.ts'
import { QueuePause } from './queue-pause.tsx'
import { WhyWaiting } from './why-waiting.tsx'

const id = 'job-list'
const meanings = {
  unfinished: 'These jobs are waiting, delayed, running or retrying.',
  waiting: 'These jobs are due, and have not started.',
  delayed:
    'These jobs are not due yet. They were enqueued for later, or have postponed themselves.',
  running:
    'Workers have started these jobs, and have not reported an outcome. This includes interrupted jobs.',
  retrying: 'These jobs have failed, and are waiting for their next attempt.',
  dead: 'These jobs are dead letters. They run again only if you retry them.',
  completed: "A completed job is kept for its method's keepMs.",
  cancelled: "A cancelled job is kept for its method's keepMs.",
}

interface JobBrowserProps {
  readonly overview: JobOverview
  readonly methods: JobMethods['methods']
  readonly changes: number
  readonly onChange: () => void
  readonly view: ViewProps
}

/** The jobs that match the filters in the URL, with a tab for each state. */
export function JobBrowser({ overview, methods, changes, onChange, view }: JobBrowserProps) {
  const filter = filterOf(view.query)
  const { application, method, group } = filter
  const wanted = tabs.find((tab) => tab === view.query.get('state'))
  const state = wanted ?? firstTab(filter, overview)
  // The choice goes into the URL, so that the tab does not change as the counts do.
  useLayoutEffect(() => {
    if (wanted === undefined) location.replace(jobsHash({ state }, view.query))
  }, [wanted, application])
  useEffect(() => {
    if (!wasTyped()) document.getElementById(id)?.scrollIntoView({ block: 'nearest' })
  }, [application, group, state])
  const queue = application === undefined ? null : { application, method }
  const name = queue && queueName(queue)
  const isWholeQueue = queue !== null && hasOnly(filter, 'application', 'method')
  const { recent = [] } = overview.applications.find((one) => one.application === application) ?? {}
  const note = (
    <>
      {isWholeQueue && (
        <QueuePause
          key={name}
          mayManageJobs={view.mayManageJobs}
          {...{ queue, overview, onChange }}
        />
      )}
      {group && (queue || state !== 'unfinished') && (
        <p>
          <a href={jobsHash({ group, state: 'unfinished' })}>All unfinished jobs of this group</a>
        </p>
      )}
      {!view.canViewPayloads && (
        <p class="small soft">Own ids, groups, schedules and previews need the payloads scope.</p>
      )}
    </>
  )
  return (
    <Section
      id={id}
      title={[group, name].filter(Boolean).join(' in ') || 'All applications'}
      summary={meanings[state]}
      note={note}
    >
      <JobFilters queues={[...overview.applications, ...methods]} {...{ filter, state, view }} />
      <JobTabs {...{ filter, state, overview, changes }} />
      {state === 'waiting' && (
        <WhyWaiting canViewPayloads={view.canViewPayloads} {...{ overview, filter, changes }} />
      )}
      {/* The key discards the cursor, the selection and any open confirmation of another filter. */}
      {hasValidTimes(filter) ? (
        <JobList
          key={jobsHash({ ...filter, state })}
          recent={state === 'completed' && isWholeQueue ? recent : []}
          {...{ filter, state, changes, onChange, view }}
        />
      ) : (
        <p>Complete or clear the time to see the jobs.</p>
      )}
    </Section>
  )
}

function firstTab({ application, group, scheduleId }: JobFilter, overview: JobOverview): Tab {
  if (scheduleId) return 'completed'
  return application && !group ? firstState(overview, application) : 'unfinished'
}

import type { JobMethods, JobOverview } from '@nodosum/admin'
import { useEffect } from 'preact/hooks'
import { capital } from '../../format/names.ts'
import { count, duration } from '../../format/quantities.ts'
import { moment } from '../../format/times.ts'
import { type ApplicationJobs, jobStates } from '../../live/jobs.ts'
import { Amount } from '../../parts/amount.tsx'
import { Section } from '../../parts/section.tsx'
import { Banner } from '../../sections/banner.tsx'
import { firstState, queueName, restrictedNotice } from '../../summaries/jobs.ts'
import type { ViewProps } from '../view.tsx'
import { JobLink } from './job-link.tsx'
import { JobList } from './job-list.tsx'
import { jobsHash } from './jobs-hash.ts'
import { QueuePause } from './queue-pause.tsx'

const id = 'job-list'
const tabs = [...jobStates, 'completed'] as const
const meanings = {
  waiting: 'These jobs are due, and start when a worker has a free slot.',
  delayed: 'The first attempt of these jobs is not due yet.',
  running: 'Workers are running these jobs.',
  retrying: 'These jobs have failed, and are waiting for their next attempt.',
  dead: 'These jobs are dead letters. They run again only if you retry them.',
  completed:
    'The last 20 jobs of the last 15\u00a0min. A job can be opened for as long as its method keeps it.',
}

interface ApplicationSectionProps {
  readonly application: string
  readonly overview: JobOverview
  readonly methods: JobMethods['methods']
  /** Whether `overview` still lacks the completed jobs. */
  readonly isLoading: boolean
  readonly changes: number
  readonly onChange: () => void
  readonly view: ViewProps
}

/** The jobs of one application or method, with a tab for each state. */
export function ApplicationSection(props: ApplicationSectionProps) {
  const { application, overview, methods, isLoading, changes, onChange, view } = props
  const wanted = tabs.find((tab) => tab === view.query.get('state'))
  const state = wanted ?? firstState(overview, application)
  // The choice goes into the URL, so that the tab does not change as the counts do.
  useEffect(() => {
    if (wanted === undefined) location.replace(jobsHash({ state }, view.query))
  }, [wanted, application])
  const method = view.query.get('method')?.trim() || undefined
  const queue = { application, method }
  const name = queueName(queue)
  const { counts, recent = [] } =
    overview.applications.find((one) => one.application === application) ?? {}
  const choices = new Set(
    [...methods, queue].flatMap((one) => (one.application === application && one.method) || []),
  )
  useEffect(() => {
    document.getElementById(id)?.scrollIntoView({ block: 'nearest' })
  }, [application, state])
  return (
    <Section
      id={id}
      title={name}
      summary={meanings[state]}
      note={
        <QueuePause
          key={name}
          mayManageJobs={view.mayManageJobs}
          {...{ queue, overview, onChange }}
        />
      }
    >
      <div class="job-tabs">
        {tabs.map((tab) => (
          <a
            key={tab}
            href={jobsHash({ ...queue, state: tab })}
            aria-current={tab === state ? 'true' : undefined}
          >
            {/* The stores count by application only. */}
            {capital(tab)} {tab !== 'completed' && !method && counts && <b>{count(counts[tab])}</b>}
          </a>
        ))}
        {choices.size > 0 && (
          <select
            class="button at-end"
            aria-label="Method"
            value={method ?? ''}
            onChange={({ currentTarget }) => {
              location.hash = jobsHash({ application, method: currentTarget.value, state })
            }}
          >
            <option value="">All methods</option>
            {[...choices].sort().map((one) => (
              <option key={one} value={one}>
                {one}
              </option>
            ))}
          </select>
        )}
      </div>
      {state === 'completed' && overview.isRestricted && <Banner notice={restrictedNotice} />}
      {state === 'completed' ? (
        !isLoading && <Completed {...{ recent, method, view }} />
      ) : (
        <JobList key={`${state} ${name}`} {...{ queue, state, changes, onChange, view }} />
      )}
    </Section>
  )
}

interface CompletedProps {
  readonly recent: ApplicationJobs['recent']
  readonly method: string | undefined
  readonly view: ViewProps
}

function Completed({ recent, method: wanted, view: { report, query } }: CompletedProps) {
  if (recent.length === 0) return <p>The nodes that responded recorded no completed job.</p>
  const shown = recent.filter(({ method }) => wanted === undefined || method === wanted)
  if (shown.length === 0)
    return <p>The application's last completed jobs are all of other methods.</p>
  return (
    <table>
      <thead>
        <tr>
          <th>Job</th>
          <th class="number wide-only">Attempts</th>
          <th class="number">Took</th>
          <th class="number">Completed</th>
        </tr>
      </thead>
      <tbody>
        {shown.map(({ messageId, method, attempts, runMs, firstStartedMs, atMs }) => (
          <tr key={messageId}>
            <td class="user-text">
              <b>{method}</b> <JobLink job={{ messageId }} query={query} />
            </td>
            <td class="number wide-only">{attempts}</td>
            <td class="number">
              <Amount of={duration(Math.max(runMs, atMs - (firstStartedMs ?? atMs)))} />
            </td>
            <td class="number soft">{moment(atMs, report.atMs)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  )
}

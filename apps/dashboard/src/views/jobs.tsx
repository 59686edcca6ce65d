import type { JobMethods } from '@nodosum/admin'
import type { JobOverview } from '@nodosum/admin/internal'
import { useRef, useState } from 'preact/hooks'
import { plural } from '../format/names.ts'
import { filterOf, hasOnly } from '../live/job-filter.ts'
import { usePolled } from '../live/polled.ts'
import { useRowLimit } from '../parts/row-limit.tsx'
import { SearchForm } from '../parts/search-form.tsx'
import { StateMark } from '../parts/state-mark.tsx'
import { withQuery } from '../parts/url-query.ts'
import { Banner } from '../sections/banner.tsx'
import {
  type JobProblem,
  jobProblems,
  jobsTitle,
  missingNotice,
  queueName,
  stateOfProblem,
  storeNotices,
  stuckRuns,
  sum,
} from '../summaries/jobs.ts'
import { FailingGroups } from './jobs/failing-groups.tsx'
import { JobBrowser } from './jobs/job-browser.tsx'
import { JobDrawer } from './jobs/job-drawer.tsx'
import { JobErrors } from './jobs/job-errors.tsx'
import { jobsHash } from './jobs/jobs-hash.ts'
import { PauseMark } from './jobs/queue-pause.tsx'
import { Queues } from './jobs/queues.tsx'
import { SearchResults } from './jobs/search-results.tsx'
import { PollProblem, ViewLead, type ViewProps } from './view.tsx'

const problemsShown = 4
const methodsIntervalMs = 30_000

/** The jobs of each application, their errors, and the selected list and job. */
export function JobsView(view: ViewProps) {
  const { report, query } = view
  const [application, messageId] = [query.get('application'), query.get('job')]
  const state = query.get('state')
  const polled = usePolled<JobOverview>(
    withQuery('job-overview', {
      recentOf: state === 'completed' ? application : null,
      limits: state === 'waiting' ? 'true' : null,
    }),
  )
  // The page stays in place while the overview of another selection loads.
  const last = useRef(polled.data)
  const overview = polled.data ?? last.current
  last.current = overview
  const [changes, setChanges] = useState(0)
  const onChange = (): void => {
    polled.reload()
    setChanges((count) => count + 1)
  }
  const { methods = [] } = usePolled<JobMethods>('job-methods', methodsIntervalMs).data ?? {}
  const text = query.get('find') ?? ''
  const search = (
    <SearchForm
      label="Group, id or method"
      value={text}
      hashOf={(find) => jobsHash({ find, job: null }, query)}
      onFind={onChange}
    />
  )
  const countedMs = report.atMs - countAgeMs(overview?.stores ?? [])
  const problems =
    overview === null
      ? []
      : [...jobProblems(overview, countedMs), ...stuckRuns(report.verdict.problems)]
  const title = overview === null ? 'Asking the nodes' : jobsTitle(overview, problems)
  const isOld = polled.error !== null
  return (
    <>
      <ViewLead title={isOld ? 'The state of the jobs is unknown' : title}>
        <PollProblem what="the jobs" polled={polled} />
        {overview !== null && !isOld && <Findings {...{ overview, problems }} />}
      </ViewLead>
      {overview !== null && (
        <div class={isOld ? 'is-old' : undefined}>
          <Queues isStale={isOld} {...{ overview, problems, countedMs, methods, search }}>
            <FailingGroups canViewPayloads={view.canViewPayloads} {...{ overview, changes }} />
          </Queues>
          {text !== '' && <SearchResults key={changes} {...{ text, methods, view }} />}
          {/* A search replaces the list, whose actions would cover more than was searched for. */}
          {text === '' && (query.has('state') || !hasOnly(filterOf(query))) && (
            <JobBrowser {...{ overview, methods, changes, onChange, view }} />
          )}
          <JobErrors overview={overview} view={view} />
        </div>
      )}
      {messageId && <JobDrawer key={messageId} {...{ messageId, view, onChange }} />}
    </>
  )
}

/** Ignores failing stores while others work, because their old counts would hide a growing backlog. */
function countAgeMs(stores: JobOverview['stores']): number {
  const working = stores.filter(({ problem }) => problem === null)
  return Math.max(0, ...(working.length > 0 ? working : stores).map((one) => one.countedAgoMs ?? 0))
}

function Findings({
  overview,
  problems,
}: {
  overview: JobOverview
  problems: readonly JobProblem[]
}) {
  const { shown, more } = useRowLimit(problems, problemsShown)
  const pauses = useRowLimit(overview.paused ?? [], problemsShown)
  const completed = sum(overview.applications.flatMap((one) => one.completed))
  const failed = sum(overview.applications.flatMap((one) => one.failed))
  const notices = [
    ...storeNotices(overview),
    missingNotice(overview.missing),
    overview.paused === null && {
      title: 'Cannot read the pauses.',
      text: 'A queue may be paused although it is not marked.',
    },
  ]
  return (
    <>
      <ul class="happened">
        {shown.map(({ application, kind, text }) => (
          <li key={`${kind} ${application}`}>
            <StateMark state={kind === 'backlog' || kind === 'no worker' ? 'suspect' : 'failed'} />
            <a href={jobsHash({ application, state: stateOfProblem[kind] })}>
              <b>{application}</b>
            </a>{' '}
            {text}
          </li>
        ))}
        {pauses.shown.map((queue) => (
          <li key={queueName(queue)}>
            <PauseMark />
            <a href={jobsHash({ ...queue, state: 'waiting' })}>
              <b>{queueName(queue)}</b>
            </a>{' '}
            starts no jobs until it is resumed.
          </li>
        ))}
        {problems.length === 0 && completed + failed > 0 && (
          <li>{`On record for the last 15\u00a0min: ${plural(completed, 'job')} completed and ${plural(failed, 'attempt')} failed.`}</li>
        )}
      </ul>
      {more ?? pauses.more}
      <div role="status">
        {notices.map((notice) => notice && <Banner key={notice.title} notice={notice} />)}
      </div>
    </>
  )
}

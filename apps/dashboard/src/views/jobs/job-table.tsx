import type { ClusterReport } from '@nodosum/admin'
import { useMemo } from 'preact/hooks'
import { duration } from '../../format/quantities.ts'
import { moment } from '../../format/times.ts'
import type { JobFilter, Tab } from '../../live/job-filter.ts'
import type { Job } from '../../live/jobs.ts'
import type { Action } from '../../parts/action.tsx'
import { Amount } from '../../parts/amount.tsx'
import { Name } from '../../parts/node-name.tsx'
import { durationOf, isInterrupted, queueName, stateName } from '../../summaries/jobs.ts'
import type { ViewProps } from '../view.tsx'
import { RetryButton } from './job-actions.tsx'
import { CauseLink, JobLink } from './job-link.tsx'
import { jobsHash } from './jobs-hash.ts'

const colours: Partial<Record<Job['state'], string>> = {
  retrying: 'doubt',
  dead: 'failed',
  cancelled: 'soft',
}

interface JobTableProps {
  readonly jobs: readonly Job[]
  /** The list that the link of a group or a schedule narrows. */
  readonly within?: JobFilter & { readonly state: Tab }
  readonly selected?: readonly Job[]
  readonly select?: ((ids: readonly string[]) => void) | null
  /** The rows have one cause, which they do not repeat. */
  readonly isFamily?: boolean
  /** Gives each failed job a button that retries it. */
  readonly action?: Action
  readonly view: ViewProps
}

/** The rows of a list or a search. A column that no job fills is left out. */
export function JobTable({
  jobs,
  within,
  selected = [],
  select,
  isFamily,
  action,
  view,
}: JobTableProps) {
  // A job may have finished since it was read, so its duration must not keep growing.
  const nowMs = useMemo(() => view.report.atMs, [jobs])
  const checkbox = (label: string, own: readonly Job[]) => {
    const isChecked = own.every((job) => selected.includes(job))
    const toggled = () =>
      jobs.filter((job) => (own.includes(job) ? !isChecked : selected.includes(job)))
    return (
      <td class="select">
        <input
          type="checkbox"
          aria-label={label}
          checked={isChecked}
          onChange={() => select?.(toggled().map(({ messageId }) => messageId))}
        />
      </td>
    )
  }
  const hasGroups = jobs.some(({ group }) => group !== undefined)
  const hasDurations = jobs.some((job) => durationOf(job, nowMs) !== null)
  return (
    <table class="job-table">
      <thead>
        <tr>
          {select && checkbox('Select all on this page', jobs)}
          <th>Job</th>
          {hasGroups && <th>Group</th>}
          <th>State</th>
          <th class="number">Time</th>
          {hasDurations && (
            <th class="number" title="From the first start, with all attempts and waits">
              Total duration
            </th>
          )}
        </tr>
      </thead>
      <tbody>
        {jobs.map((job) => {
          const { group, state } = job
          const durationMs = durationOf(job, nowMs)
          const linkTo = (label: JobFilter): string => jobsHash({ state, ...within, ...label })
          return (
            <tr key={`${job.node} ${job.messageId}`}>
              {select && checkbox(`Select ${job.ownId ?? job.messageId}`, [job])}
              <td class="user-text job">
                <JobLink
                  name={(within?.application && job.method) || queueName(job)}
                  job={job}
                  query={view.query}
                />
                {job.scheduleId && (
                  <span class="soft">
                    {' '}
                    from schedule{' '}
                    <a href={linkTo({ scheduleId: job.scheduleId })}>{job.scheduleId}</a>
                  </span>
                )}
                {job.cause && !isFamily && (
                  <span class="soft">
                    {' '}
                    from <CauseLink cause={job.cause} query={view.query} />
                  </span>
                )}
                {job.preview && <small class="preview">{job.preview}</small>}
                {state !== 'completed' && (
                  <small class={colours[state]}>{job.failures.at(-1)?.message}</small>
                )}
                {action && (state === 'dead' || state === 'retrying') && (
                  <RetryButton jobs={[job]} {...{ state, action }} />
                )}
              </td>
              {hasGroups && (
                <td class="user-text group">{group && <a href={linkTo({ group })}>{group}</a>}</td>
              )}
              <State job={job} nodes={view.report.nodes} />
              <Time {...{ job, nowMs }} />
              {hasDurations && (
                <td class="number">
                  {durationMs !== null && <Amount of={duration(durationMs)} />}
                </td>
              )}
            </tr>
          )
        })}
      </tbody>
    </table>
  )
}

function State({ job, nodes }: { job: Job; nodes: ClusterReport['nodes'] }) {
  const { state, attempts, deliveriesMax, failures, worker } = job
  return (
    <td>
      <span class={isInterrupted(job, nodes) ? 'failed' : colours[state]}>
        {stateName(job, nodes)}
      </span>{' '}
      {state === 'running' && worker !== undefined && (
        <small>
          on <Name name={worker} />{' '}
        </small>
      )}
      {(attempts > 1 || failures.length > 0) && (
        <small class="nowrap">
          attempt {attempts}
          {deliveriesMax !== null && ` of ${deliveriesMax}`}
        </small>
      )}
    </td>
  )
}

function Time({ job: { finishedMs, runAtMs, acceptedMs }, nowMs }: { job: Job; nowMs: number }) {
  return (
    <td class="number">
      <span class="unit">{finishedMs ? 'finished' : 'enqueued'}</span>{' '}
      {moment(finishedMs ?? acceptedMs, nowMs)}{' '}
      {!finishedMs && runAtMs !== null && (
        <small class="nowrap">due {moment(runAtMs, nowMs)}</small>
      )}
    </td>
  )
}

/** The jobs of an event, the children of a job, and the link from a job to its cause. */
import type { JobChildren, JobEvents } from '@nodosum/admin'
import { plural } from '../../format/names.ts'
import { moment } from '../../format/times.ts'
import { type Job, jobPath, useStoreQuery } from '../../live/jobs.ts'
import type { Polled } from '../../live/polled.ts'
import { useAction } from '../../parts/action.tsx'
import { Bar } from '../../parts/bar.tsx'
import { childrenSummary } from '../../summaries/families.ts'
import { queueName } from '../../summaries/jobs.ts'
import { PollProblem, type ViewProps } from '../view.tsx'
import { JobTable } from './job-table.tsx'

/** A row for each subscriber of each event. */
export function EventResults({ polled, view }: { polled: Polled<JobEvents>; view: ViewProps }) {
  const action = useAction(view.mayManageJobs, polled.reload)
  return (
    <>
      <PollProblem what="the events" polled={polled} />
      {polled.data?.events.map(({ event, emittedMs, jobs }) => {
        const known = jobs.filter((job) => job.state !== 'unknown')
        const unknown = jobs.filter((job) => job.state === 'unknown')
        return (
          <div key={`${event} ${emittedMs}`} class="family">
            <h3>
              Event {event}{' '}
              <span class="soft">
                emitted {moment(emittedMs, view.report.atMs)}, to{' '}
                {plural(jobs.length, 'subscriber')}
              </span>
            </h3>
            {known.length > 0 && <JobTable jobs={known} isFamily {...{ view, action }} />}
            {unknown.map((job) => (
              <p key={job.messageId} class="soft">
                <b>{queueName(job)}</b> has left no outcome: it was purged, or its method keeps it
                for less time.
              </p>
            ))}
          </div>
        )
      })}
      {action.panel}
    </>
  )
}

/** The progress of each call of `children`, and its dead children. */
export function JobChildrenPanel({ job, view }: { job: Job; view: ViewProps }) {
  const polled = useStoreQuery<JobChildren>(`${jobPath(job.messageId)}/children`, 0)
  const action = useAction(view.mayManageJobs, polled.reload)
  return (
    <>
      {!polled.isNotFound && <PollProblem what="its children" polled={polled} />}
      {polled.data?.calls.map((call, index) => (
        <div key={index} class="family">
          <h3>
            Children in {queueName(call)} <span class="soft user-text">{call.name}</span>
          </h3>
          <Bar share={(call.states.completed ?? 0) / call.count} />
          <p>{childrenSummary(call)}</p>
          {call.dead.length > 0 && <JobTable jobs={call.dead} isFamily {...{ view, action }} />}
        </div>
      ))}
      {action.panel}
    </>
  )
}

import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks'
import { duration, text } from '../../format/quantities.ts'
import { moment, zone } from '../../format/times.ts'
import { type Job, jobPath } from '../../live/jobs.ts'
import { usePolled } from '../../live/polled.ts'
import { useAction } from '../../parts/action.tsx'
import { useRowLimit } from '../../parts/row-limit.tsx'
import { durationOf, stateName } from '../../summaries/jobs.ts'
import { PollProblem, type ViewProps } from '../view.tsx'
import { JobActions } from './job-actions.tsx'
import { JobOutput, JobPayload, Terms } from './job-data.tsx'
import { JobChildrenPanel } from './job-families.tsx'
import { CauseLink } from './job-link.tsx'
import { jobsHash } from './jobs-hash.ts'
import { RescheduleForm } from './reschedule-form.tsx'

const intervalMs = 2_000
/** A lookup by id costs the store little. */
const pauseFactor = 10
const failuresShown = 3

interface JobDrawerProps {
  readonly messageId: string
  readonly view: ViewProps
  readonly onChange: () => void
}

/** One job with its failures, its data and its actions, in a non-modal side panel. */
export function JobDrawer({ messageId, view, onChange }: JobDrawerProps) {
  const polled = usePolled<Job>(jobPath(messageId), intervalMs, pauseFactor)
  const { data: job, error, reload } = polled
  const closeLink = useCloseLink()
  const action = useAction(view.mayManageJobs && error === null, () => {
    reload()
    onChange()
  })
  const [isRescheduling, setIsRescheduling] = useState(false)
  return (
    <dialog open class="drawer" aria-labelledby="job-title">
      <div class="top">
        <h2 id="job-title">
          {job?.application ?? 'Job'}
          {job?.method && `/${job.method}`}
        </h2>
        <a class="button" ref={closeLink} href={jobsHash({ job: null }, view.query)}>
          Close
        </a>
      </div>
      <p class="small soft">
        <code>{messageId}</code>
      </p>
      {polled.isNotFound && job !== null ? (
        <p class="outcome">
          <b>This job has left the queue.</b> It has completed, or was cancelled or deleted, unless
          the node that stores it has stopped. Only a method with a keepMs keeps finished jobs.
        </p>
      ) : polled.isNotFound ? (
        <p class="outcome">
          <b>No running node stores this job.</b> A job is deleted when it completes or is
          cancelled, unless its method has a keepMs.
        </p>
      ) : (
        <PollProblem what="the job" polled={polled} />
      )}
      {job === null && error === null && <p class="soft">Loading…</p>}
      <div class="buttons">
        {job !== null && <JobActions jobs={[job]} state={job.state} action={action} />}
        {job?.runAtMs != null && action.button('Reschedule…', () => setIsRescheduling(true))}
      </div>
      {isRescheduling && job !== null && (
        <RescheduleForm
          // A time that was filled in for one zone must not be read in the other.
          key={zone()}
          {...{ job, action }}
          nowMs={view.report.atMs}
          onClose={() => setIsRescheduling(false)}
        />
      )}
      {action.panel}
      {job !== null && !polled.isNotFound && (
        <div class={error === null ? undefined : 'is-old'}>
          <Facts {...{ job, view }} />
          <JobChildrenPanel key={job.state} {...{ job, view }} />
          {view.canViewPayloads && <JobOutput key={`${job.state} ${job.attempts}`} job={job} />}
          <Failures job={job} nowMs={view.report.atMs} />
          {view.canViewPayloads ? (
            <JobPayload job={job} />
          ) : (
            <p class="buttons soft">
              Its group, payload, error texts, stacks, progress, steps and result require the
              payloads scope.
            </p>
          )}
        </div>
      )}
    </dialog>
  )
}

/** Focuses the link that closes the drawer, follows it on Escape, and restores the focus afterwards. */
function useCloseLink() {
  const link = useRef<HTMLAnchorElement>(null)
  useLayoutEffect(() => {
    const opener = document.activeElement as HTMLElement | null
    const press = ({ key }: KeyboardEvent): void => {
      if (key === 'Escape') link.current?.click()
    }
    link.current?.focus({ preventScroll: true })
    addEventListener('keydown', press)
    return () => {
      removeEventListener('keydown', press)
      opener?.focus({ preventScroll: true })
    }
  }, [])
  return link
}

function Facts({ job, view: { report, query } }: { job: Job; view: ViewProps }) {
  const { atMs: nowMs, nodes } = report
  const { state, attempts, deliveriesMax, runAtMs, worker, finishedMs, group, scheduleId } = job
  const startedMs = job.firstStartedMs ?? job.startedMs
  // A job may have finished since it was read, so its duration must not keep growing.
  const durationMs = useMemo(() => durationOf(job, nowMs), [job])
  const facts = {
    State: stateName(job, nodes),
    ...(job.cause && { Cause: <CauseLink cause={job.cause} query={query} /> }),
    ...(group && { Group: <a href={jobsHash({ group, state })}>{group}</a> }),
    ...(scheduleId && { Schedule: <a href={jobsHash({ scheduleId, state })}>{scheduleId}</a> }),
    ...(worker !== undefined && { Worker: worker }),
    Attempts: deliveriesMax === null ? attempts : `${attempts} of ${deliveriesMax}`,
    Priority: job.priority,
    Enqueued: moment(job.acceptedMs, nowMs),
    ...(runAtMs !== null && { Due: moment(runAtMs, nowMs) }),
    ...(startedMs && { Started: moment(startedMs, nowMs) }),
    ...(job.startedMs &&
      job.startedMs !== startedMs && { 'Last run started': moment(job.startedMs, nowMs) }),
    ...(finishedMs && { Finished: moment(finishedMs, nowMs) }),
    ...(durationMs !== null && { 'Total duration': text(duration(durationMs)) }),
    ...(state !== 'dead' &&
      !finishedMs && { Expires: job.expiresMs === null ? 'Never' : moment(job.expiresMs, nowMs) }),
    'Read from': job.node,
  }
  return <Terms rows={Object.entries(facts)} />
}

function Failures({ job, nowMs }: { job: Job; nowMs: number }) {
  const { shown, more } = useRowLimit(job.failures.toReversed(), failuresShown)
  if (shown.length === 0) return null
  return (
    <>
      <h3>Failures, newest first</h3>
      {shown.map(({ atMs, message, stack }, index) => (
        <div key={`${atMs} ${job.failures.length - index}`} class="failure">
          <p>
            <span class="soft">{moment(atMs, nowMs)}</span> {message}
          </p>
          {stack !== undefined && (
            <details open={index === 0}>
              <summary>Stack and causes</summary>
              <Stack stack={stack} />
            </details>
          )}
        </div>
      ))}
      {more}
    </>
  )
}

/** The error and its causes stand out from the frames, and the frames of libraries recede. */
function Stack({ stack }: { stack: string }) {
  return (
    <pre class="code-block stack">
      {stack.split('\n').map((line, index) =>
        /^ +at /.test(line) ? (
          <span key={index} class={/node_modules|node:/.test(line) ? 'soft' : undefined}>
            {line.trim()}
          </span>
        ) : (
          <b key={index}>{line}</b>
        ),
      )}
    </pre>
  )
}

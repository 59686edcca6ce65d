import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { capital, plural } from '../../format/names.ts'
import { moment } from '../../format/times.ts'
import { call } from '../../live/admin-api.ts'
import { type Job, jobPath, storePauseFactor } from '../../live/jobs.ts'
import { usePolled } from '../../live/polled.ts'
import { useRowLimit } from '../../parts/row-limit.tsx'
import { PollProblem, type ViewProps } from '../view.tsx'
import { JobActions } from './job-actions.tsx'
import { jobsHash } from './jobs-hash.ts'

const intervalMs = 2_000
const failuresShown = 5
const unchangeable = new Set(['running', 'completed', 'cancelled'])

interface JobDrawerProps {
  readonly messageId: string
  readonly view: ViewProps
  readonly onChange: () => void
}

/** One job with its failures, its payload and its actions, in a non-modal side panel. */
export function JobDrawer({ messageId, view, onChange }: JobDrawerProps) {
  const polled = usePolled<Job>(jobPath(messageId), intervalMs, storePauseFactor)
  const { data: job, error, reload } = polled
  const closeLink = useCloseLink()
  const changed = (): void => {
    reload()
    onChange()
  }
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
      <p class="user-text">
        <code>{messageId}</code>
      </p>
      {polled.isNotFound ? (
        <p class="job-buttons">
          <b>No running node stores this job.</b> A job is deleted when it completes or is
          cancelled.
        </p>
      ) : (
        <PollProblem what="the job" polled={polled} />
      )}
      {job === null && error === null && <p class="soft">Loading…</p>}
      {job !== null && (
        <div class={error === null ? undefined : 'is-old'}>
          <JobActions
            jobs={[job]}
            state={job.state}
            isOffered={view.mayOperate && error === null && !unchangeable.has(job.state)}
            onChange={changed}
          />
          <Facts job={job} nowMs={view.report.atMs} />
          <Failures job={job} nowMs={view.report.atMs} />
          <h3>Payload, {plural(job.payloadBytes, 'byte')}</h3>
          {view.canViewPayloads ? (
            <Payload messageId={messageId} />
          ) : (
            <p class="soft">Viewing payloads requires the payloads scope.</p>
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

function Facts({ job, nowMs }: { job: Job; nowMs: number }) {
  const { state, attempts, deliveriesMax, runAtMs } = job
  const facts = {
    State: capital(state),
    Attempts: deliveriesMax === null ? attempts : `${attempts} of ${deliveriesMax}`,
    Priority: job.priority,
    Enqueued: moment(job.acceptedMs, nowMs),
    ...(runAtMs !== null && { Due: moment(runAtMs, nowMs) }),
    ...(state !== 'dead' && { Expires: moment(job.expiresMs, nowMs) }),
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
      <Terms rows={shown.map(({ atMs, message }) => [moment(atMs, nowMs), message])} />
      {more}
    </>
  )
}

/** Reads the payload once, because each read is audited. */
function Payload({ messageId }: { messageId: string }) {
  type Data = { payload: unknown; headers: Record<string, string>; to: unknown }
  const [data, setData] = useState<Data | string>('Loading…')
  useEffect(() => {
    call<Data>('GET', `${jobPath(messageId)}/payload`).then(setData, (error: Error) =>
      setData(error.message),
    )
  }, [messageId])
  if (typeof data === 'string') return <p class="soft">{data}</p>
  return (
    <>
      <pre class="job-payload">{JSON.stringify(data.payload, null, 2)}</pre>
      <Terms rows={[['Target', JSON.stringify(data.to)], ...Object.entries(data.headers)]} />
    </>
  )
}

function Terms({ rows }: { rows: readonly (readonly [string, string | number])[] }) {
  return (
    <dl class="facts">
      {rows.map(([term, value], index) => (
        <div key={index}>
          <dt>{term}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  )
}

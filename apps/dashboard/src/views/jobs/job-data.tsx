/** The parts of a job that need the payloads scope. Each read of them is audited. */
import type { JobResult } from '@nodosum/admin'
import type { ComponentChildren } from 'preact'
import { plural } from '../../format/names.ts'
import { isKept } from '../../live/job-filter.ts'
import { type Job, jobPath } from '../../live/jobs.ts'
import { once, usePolled } from '../../live/polled.ts'
import { Bar } from '../../parts/bar.tsx'
import { useRowLimit } from '../../parts/row-limit.tsx'
import { PollProblem } from '../view.tsx'

const runningIntervalMs = 5_000
/** The route returns no more than these. */
const stepsMax = 100

/** The job's own id, progress, steps and result. */
export function JobOutput({ job: { messageId, state } }: { job: Job }) {
  const polled = usePolled<JobResult>(
    `${jobPath(messageId)}/result`,
    state === 'running' ? runningIntervalMs : once,
  )
  const { id = messageId, progress, result, steps = [] } = polled.data ?? {}
  const { shown, more } = useRowLimit(steps ?? [])
  const share = shareOf(progress)
  return (
    <>
      {!polled.isNotFound && <PollProblem what="its progress and result" polled={polled} />}
      {id !== messageId && <Terms rows={[['Own id', id]]} />}
      {result !== undefined && (
        <>
          <h3>Result</h3>
          <Json value={result} />
        </>
      )}
      {progress !== undefined && (
        <>
          <h3>{state === 'running' ? 'Progress' : 'Last progress'}</h3>
          {share !== null && <Bar share={share} />}
          <pre class="code-block">{JSON.stringify(progress)}</pre>
        </>
      )}
      {steps === null && (
        <p class="soft">Its steps are in a database that this node does not use.</p>
      )}
      {shown.length > 0 && (
        <>
          <h3>
            {steps?.length === stepsMax ? `Last ${stepsMax} finished steps` : 'Finished steps'}
          </h3>
          <Terms rows={shown.map((step) => [step.name, JSON.stringify(step.result) ?? 'done'])} />
          {more}
        </>
      )}
    </>
  )
}

/** A bare number gets no bar, because it could be a count, a share or a percentage. */
function shareOf(progress: unknown): number | null {
  const { percent, done = percent, total = percent === undefined ? 0 : 100 } = Object(progress)
  return typeof done === 'number' && total > 0 ? done / total : null
}

function targetText(to: unknown): string {
  const text = JSON.stringify(to ?? null)
  return ['null', '{"kind":"any","key":null}'].includes(text) ? 'any worker' : text
}

export function JobPayload({ job }: { job: Job }) {
  type Data = { payload: unknown; headers: Record<string, string>; to: unknown }
  const { data, error } = usePolled<Data>(`${jobPath(job.messageId)}/payload`, once)
  const isDropped = isKept(job.state) && error?.includes('has left the store')
  return (
    <>
      <h3>Payload, {plural(job.payloadBytes, 'byte')}</h3>
      {data === null ? (
        <p class="soft">
          {isDropped
            ? 'A finished job keeps its payload only if its method sets keepPayload.'
            : (error ?? 'Loading…')}
        </p>
      ) : (
        <>
          <Json value={data.payload} />
          <Terms rows={[['Target', targetText(data.to)], ...Object.entries(data.headers)]} />
        </>
      )}
    </>
  )
}

function Json({ value }: { value: unknown }) {
  return <pre class="code-block">{JSON.stringify(value, null, 2)}</pre>
}

export function Terms({ rows }: { rows: readonly (readonly [string, ComponentChildren])[] }) {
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

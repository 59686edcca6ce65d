import type { ScheduleReport } from '@nodosum/admin/internal'
import { useState } from 'preact/hooks'
import { plural } from '../../format/names.ts'
import { age, text } from '../../format/quantities.ts'
import { moment } from '../../format/times.ts'
import { call } from '../../live/admin-api.ts'
import { ConfirmedAction } from '../../parts/confirmed-action.tsx'
import { Cross, StateMark } from '../../parts/state-mark.tsx'
import {
  isOverdue,
  isQueuePaused,
  queueOf,
  type Schedule,
  timingOf,
} from '../../summaries/schedules.ts'

const actions = {
  trigger: {
    verb: 'Run now',
    text: 'Adds one run, even while paused. It waits for unfinished runs unless the schedule allows overlap.',
    done: 'The run is queued. Its result will appear under Last run.',
  },
  pause: {
    verb: 'Pause',
    text: 'Stops new runs on all nodes, also across restarts. Unfinished runs continue.',
  },
  resume: {
    verb: 'Resume',
    text: 'Continues from now. The runs that were due during the pause are skipped.',
  },
} as const

interface CellProps {
  readonly schedule: Schedule
  readonly atMs: number
  readonly paused: ScheduleReport['paused']
}

interface RowProps extends CellProps {
  readonly mayOperate: boolean
  readonly reload: () => void
}

export function ScheduleRow({ mayOperate, reload, ...cell }: RowProps) {
  const { name, nodes, isPaused, current, last } = cell.schedule
  const [open, setOpen] = useState<keyof typeof actions | null>(null)
  const error = current?.failures[0]?.message ?? last?.error
  return (
    <tbody>
      <tr>
        <td>
          <b>{name}</b>
          <small>
            {timingOf(cell.schedule)}, on {plural(nodes.length, 'node')}
          </small>
        </td>
        <LastRun {...cell} />
        <CurrentRun {...cell} />
        <NextRun {...cell} />
        {mayOperate && (
          <td class="schedule-buttons">
            {(['trigger', isPaused ? 'resume' : 'pause'] as const).map((action) => (
              <button
                key={action}
                type="button"
                class="button"
                aria-label={`${actions[action].verb}: ${name}`}
                aria-expanded={open === action}
                onClick={() => setOpen(open === action ? null : action)}
              >
                {actions[action].verb}…
              </button>
            ))}
          </td>
        )}
      </tr>
      {error && (
        <tr>
          <td colSpan={mayOperate ? 5 : 4} class="small">
            {error}
          </td>
        </tr>
      )}
      {mayOperate && open !== null && (
        <tr>
          <td colSpan={5}>
            <ConfirmedAction
              key={open}
              {...actions[open]}
              name={name}
              title={`${actions[open].verb}: ${name}`}
              act={async () => {
                await call('POST', `schedules/${encodeURIComponent(name)}/${open}`).finally(reload)
                // The row itself shows a pause and its end.
                if (open !== 'trigger') setOpen(null)
              }}
            />
            <button type="button" class="link" onClick={() => setOpen(null)}>
              Close
            </button>
          </td>
        </tr>
      )}
    </tbody>
  )
}

function LastRun({ schedule: { name, last }, atMs }: CellProps) {
  if (last === null) return <td class="soft">none yet</td>
  return (
    <td>
      {last.outcome === 'failed' ? (
        <b class="failed-block">
          <Cross />
          <a href={jobsOf(name, { state: 'dead' })}>failed</a>
        </b>
      ) : (
        last.outcome
      )}
      <small>
        {text(age(atMs - last.finishedMs))} ago, {moment(last.finishedMs, atMs)}
      </small>
    </td>
  )
}

function CurrentRun({ schedule: { name, current, unfinished, isStuck }, atMs }: CellProps) {
  const [job, ...later] = unfinished
  if (job === undefined) return <td class="soft">none</td>
  const isFailing = current !== null && current.failures.length > 0
  return (
    <td>
      {(isFailing || isStuck) && <StateMark state="suspect" />}
      <a class={isFailing || isStuck ? 'doubt' : undefined} href={jobsOf(name, { job })}>
        {isStuck ? 'stuck' : (current?.state ?? 'unfinished')}
      </a>
      {current !== null && (
        <small>
          {isFailing && `${plural(current.attempts, 'attempt')}, `}
          queued {text(age(atMs - current.acceptedMs))} ago
        </small>
      )}
      {later.length > 0 && <small>and {later.length} more</small>}
    </td>
  )
}

function NextRun({ schedule, atMs, paused }: CellProps) {
  const { nextMs, isPaused } = schedule
  if (nextMs === null) return <td>{isPaused ? 'paused' : 'not planned yet'}</td>
  const distance = text(age(Math.abs(nextMs - atMs)))
  const onTime = nextMs - atMs < 1_000 ? 'due now' : `in ${distance}`
  return (
    <td>
      {isOverdue(schedule, atMs) ? <b class="doubt">{distance} overdue</b> : onTime}
      <small>{moment(nextMs, atMs)}</small>
      {isQueuePaused(queueOf(schedule), paused) && (
        <small>
          <a href={jobsOf(schedule.name, {})}>its queue is paused</a>
        </small>
      )}
    </td>
  )
}

function jobsOf(schedule: string, query: Readonly<Record<string, string>>): string {
  return `#jobs?${new URLSearchParams({ application: `schedule.${schedule}`, ...query })}`
}

import type { StoredSchedulePage } from '@nodosum/admin'
import type { ScheduleReport } from '@nodosum/admin/internal'
import { useEffect, useMemo, useState } from 'preact/hooks'
import { duration, text } from '../../format/quantities.ts'
import { clock, moment } from '../../format/times.ts'
import { call } from '../../live/admin-api.ts'
import { usePolled } from '../../live/polled.ts'
import { useAction } from '../../parts/action.tsx'
import { usePages } from '../../parts/pages.tsx'
import { SearchForm } from '../../parts/search-form.tsx'
import { Section } from '../../parts/section.tsx'
import { Cross, StateMark } from '../../parts/state-mark.tsx'
import { withQuery } from '../../parts/url-query.ts'
import { Banner } from '../../sections/banner.tsx'
import { queueName, restrictedNotice } from '../../summaries/jobs.ts'
import {
  isOverdue,
  isQueuePaused,
  type ShownSchedules,
  type StoredSchedule,
  timingOf,
} from '../../summaries/schedules.ts'
import { jobsHash } from '../jobs/jobs-hash.ts'
import { PollProblem, type ViewProps } from '../view.tsx'
import { TimingForm } from './timing-form.tsx'

const pageSize = '20'
/** Each read is audited, so the list is read often only while a job is soon due or running. */
const intervalsMs = { busy: 3_000, quiet: 30_000 }

const toggles = {
  pause: {
    verb: 'Pause',
    path: 'stored-schedules/pause',
    text: 'Stops new runs, even if your code sets this schedule again. Jobs that it has already enqueued still run.',
    done: 'Paused',
  },
  resume: {
    verb: 'Resume',
    path: 'stored-schedules/resume',
    text: 'Continues from now. The runs that were due during the pause are skipped.',
    done: 'Resumed',
  },
}

interface StoredSchedulesProps {
  readonly view: ViewProps
  readonly paused: ScheduleReport['paused']
  /** Shares the page with the headline, because each read is audited. */
  readonly onPage: (page: ShownSchedules | null) => void
}

/** The schedules of `jobs.setSchedule`. There can be very many, so the database searches and pages them. */
export function StoredSchedules({ view, paused, onPage }: StoredSchedulesProps) {
  const { query, canViewPayloads } = view
  const application = query.get('application')
  const only = application
    ? ` Only those of ${queueName({ application, method: query.get('method') })} are shown.`
    : ''
  return (
    <Section
      id="stored"
      title="Stored"
      summary={`These were set with jobs.setSchedule(). Each run is a job.${only}`}
      note={
        canViewPayloads && (
          <>
            <SearchForm
              label="Schedule id or method"
              value={query.get('find') ?? ''}
              hashOf={(find) => withQuery('#schedules', { find }, query)}
            />
            {query.size > 0 && (
              <p>
                <a href="#schedules">Show all</a>
              </p>
            )}
          </>
        )
      }
    >
      {canViewPayloads ? (
        <List key={String(query)} {...{ view, paused, onPage }} />
      ) : (
        <p class="soft">Their ids are application data, so the list requires the payloads scope.</p>
      )}
    </Section>
  )
}

function List({ view, paused, onPage }: StoredSchedulesProps) {
  const { application, method, find: search } = Object.fromEntries(view.query)
  const { after, buttons } = usePages()
  const [pace, setPace] = useState<keyof typeof intervalsMs>('quiet')
  // The removed row goes with the next read, so it cannot keep its own outcome.
  const [removed, setRemoved] = useState<readonly StoredSchedule[]>([])
  const onRemoved = (schedule: StoredSchedule): void =>
    setRemoved((all) => [...all.filter((one) => schedules.includes(one)), schedule])
  const polled = usePolled<StoredSchedulePage>(
    withQuery('stored-schedules', { application, method, search, after, limit: pageSize }),
    intervalsMs[pace],
  )
  const { data, atMs, error, reload } = polled
  const { schedules = [], next = null } = data ?? {}
  const readMs = useMemo(() => view.report.atMs, [data])
  useEffect(() => {
    const isAll = !(application || method || search || after || next || data?.isRestricted)
    const left = schedules.filter((one) => !removed.includes(one))
    onPage(data === null || error !== null ? null : { schedules: left, isAll, atMs: readMs })
    setPace(schedules.some((one) => isBusy(one, readMs)) ? 'busy' : 'quiet')
  }, [data, error, removed])
  if (error?.includes('requires a store that all nodes share'))
    return <p class="soft">Stored schedules require PostgreSQL, which this node does not use.</p>
  const none = view.query.size > 0 ? 'No stored schedule matches.' : 'No stored schedules.'
  return (
    <>
      <PollProblem what="the stored schedules" polled={polled} />
      {data?.isRestricted && <Banner notice={restrictedNotice} />}
      {data === null && error === null && <p>Loading…</p>}
      {data !== null && schedules.length === 0 && (
        <p>{after || next ? 'None on this page.' : none}</p>
      )}
      {schedules.length > 0 && (
        <table class={error === null ? undefined : 'is-old'}>
          <thead>
            <tr>
              <th>Schedule</th>
              <th>Timing</th>
              <th>Last run</th>
              <th>Next run</th>
              <th class="schedule-buttons wide-only">
                <span class="for-readers">Actions</span>
              </th>
            </tr>
          </thead>
          {schedules.map((schedule) => (
            <Row
              key={`${queueName(schedule)} ${schedule.id}`}
              {...{ schedule, view, paused, readMs, reload, onRemoved }}
            />
          ))}
        </table>
      )}
      <div role="status">
        {removed.length > 0 && <p class="outcome">Removed {removed.at(-1)?.id}.</p>}
      </div>
      <p class="buttons">
        {buttons(next)}
        {atMs !== null && <span class="soft">As of {clock(atMs)}.</span>}
        <button type="button" class="link" onClick={reload}>
          Refresh
        </button>
      </p>
    </>
  )
}

function isBusy({ isPaused, nextMs, lastRun }: StoredSchedule, atMs: number): boolean {
  const isUnderWay = lastRun?.state === 'waiting' || lastRun?.state === 'running'
  return isUnderWay || (!isPaused && nextMs - atMs < intervalsMs.quiet)
}

function NextRun({ schedule, paused, readMs }: Pick<RowProps, 'schedule' | 'paused' | 'readMs'>) {
  const { application, method, nextMs, isPaused } = schedule
  if (isPaused) return <td>paused</td>
  return (
    <td>
      {moment(nextMs, readMs)}
      {isOverdue(schedule, readMs) && <small class="doubt">overdue</small>}
      {isQueuePaused(schedule, paused) && (
        <small>
          <a href={jobsHash({ application, method })}>its queue is paused</a>
        </small>
      )}
    </td>
  )
}

/** A job that has finished can be opened only while its method keeps it. */
function isStored({ state, isKept }: NonNullable<StoredSchedule['lastRun']>): boolean {
  return isKept === true || !['completed', 'cancelled', 'unknown'].includes(state)
}

/** The list in which the schedule's last job is, or would be kept. */
function runsHash({ application, method, id, lastRun }: StoredSchedule): string {
  const state = lastRun === undefined || lastRun.state === 'unknown' ? 'completed' : lastRun.state
  return jobsHash({ application, method, scheduleId: id, state })
}

function LastRun({ run, atMs }: { run: StoredSchedule['lastRun']; atMs: number }) {
  if (run === undefined) return <span class="soft">none recorded</span>
  const { messageId, state, plannedMs, durationMs, errorCode } = run
  const word = state === 'unknown' ? 'outcome unknown' : state
  return (
    <>
      <span class={state === 'dead' ? 'failed-block' : undefined} title={errorCode}>
        {state === 'dead' && <Cross />}
        {state === 'retrying' && <StateMark state="suspect" />}
        {isStored(run) ? <a href={jobsHash({ job: messageId })}>{word}</a> : word}
      </span>
      {durationMs !== undefined && ` in ${text(duration(durationMs))}`}
      <small>{moment(plannedMs, atMs)}</small>
    </>
  )
}

interface RowProps {
  readonly schedule: StoredSchedule
  readonly view: ViewProps
  readonly paused: ScheduleReport['paused']
  readonly readMs: number
  readonly reload: () => void
  readonly onRemoved: (schedule: StoredSchedule) => void
}

function Row({ schedule, view: { mayManageJobs, report }, reload, onRemoved, ...times }: RowProps) {
  const { application, method, id, group, isPaused, payload } = schedule
  const [isOpen, setIsOpen] = useState(false)
  // A removed row stays until the list is read again, so that the next row does not move under the pointer.
  const [isRemoved, setIsRemoved] = useState(false)
  useEffect(() => setIsRemoved(false), [schedule])
  const action = useAction(mayManageJobs)
  const remove = (): void => {
    setIsOpen(false)
    void action.propose({
      title: `Remove ${id} of ${queueName(schedule)}?`,
      text: 'The schedule and its payload are deleted. Jobs that it has already enqueued still run.',
      verb: 'Remove permanently',
      act: async () => {
        await call('POST', 'stored-schedules/remove', { application, method, id })
        setIsRemoved(true)
        onRemoved(schedule)
        return {}
      },
    })
  }
  const runNow = (): void => {
    setIsOpen(false)
    void action.propose({
      title: `Run ${id} of ${queueName(schedule)} now?`,
      text: 'Enqueues one extra job with its payload. The next run stays as planned.',
      verb: 'Run now',
      act: async () => {
        await call('POST', 'stored-schedules/run', { application, method, id })
        reload()
        return { done: 'The job is enqueued. Open it under Last run to follow it.' }
      },
    })
  }
  const toggle = isPaused ? toggles.resume : toggles.pause
  const pauseOrResume = (): void => {
    setIsOpen(false)
    void action.propose({
      title: `${toggle.verb} ${id} of ${queueName(schedule)}?`,
      text: toggle.text,
      verb: toggle.verb,
      act: async () => {
        await call('POST', toggle.path, { application, method, id }).finally(reload)
        return { done: `${toggle.done} ${id}.` }
      },
    })
  }
  const onSaved = (): void => {
    setIsOpen(false)
    reload()
  }
  return (
    <tbody>
      <tr class={isRemoved ? 'removed' : undefined}>
        <td>
          <b>{id}</b>
          <small>
            <a href={jobsHash({ application, method, state: 'completed' })}>
              {queueName(schedule)}
            </a>
          </small>
          {group !== undefined && group !== id && <small>group {group}</small>}
        </td>
        <td>{timingOf(schedule)}</td>
        <td>
          <LastRun run={schedule.lastRun} atMs={report.atMs} />
          <small>
            <a href={runsHash(schedule)}>Find its runs</a>
          </small>
        </td>
        <NextRun schedule={schedule} {...times} />
        <td class="schedule-buttons">
          {action.button('Run now…', runNow, isRemoved)}
          {action.button(`${toggle.verb}…`, pauseOrResume, isRemoved)}
          <button
            type="button"
            class="button"
            disabled={isRemoved}
            aria-expanded={isOpen}
            onClick={() => setIsOpen(!isOpen)}
          >
            {mayManageJobs ? 'Edit…' : 'Payload'}
          </button>
          {action.button('Remove…', remove, isRemoved)}
        </td>
      </tr>
      <tr>
        <td colSpan={5}>
          {isOpen && !isRemoved && (
            <div class="confirmation">
              {mayManageJobs && (
                <TimingForm {...{ schedule, action, onSaved }} onClose={() => setIsOpen(false)} />
              )}
              <small>Payload</small>
              <pre class="code-block">{JSON.stringify(payload, null, 2)}</pre>
            </div>
          )}
          {action.panel}
        </td>
      </tr>
    </tbody>
  )
}

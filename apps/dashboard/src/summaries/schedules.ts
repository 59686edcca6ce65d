import type { StoredSchedulePage, VerdictProblem } from '@nodosum/admin'
import type { ScheduleReport } from '@nodosum/admin/internal'
import { list, plural } from '../format/names.ts'
import { age, count, text } from '../format/quantities.ts'
import { queueName } from './jobs.ts'

export type Schedule = ScheduleReport['schedules'][number] & { readonly isStuck?: boolean }

export type StoredSchedule = StoredSchedulePage['schedules'][number]

/** The stored schedules on the screen. */
export interface ShownSchedules {
  readonly schedules: readonly StoredSchedule[]
  /** False if a filter, the access rules or other pages may hide some. */
  readonly isAll: boolean
  /** When they were read, by the node's clock. */
  readonly atMs: number
}

/** Only the health checks know how long a run may take. */
export function withStuckRuns(
  report: ScheduleReport,
  problems: readonly Pick<VerdictProblem, 'title'>[],
): ScheduleReport {
  const titles = new Set(problems.map(({ title }) => title))
  const schedules = report.schedules.map((one) => ({
    ...one,
    isStuck: titles.has(`Schedule ${one.name} is stuck`),
  }))
  return { ...report, schedules }
}

/** Longer than a planner's failover with the default lease. */
const overdueAfterMs = 15_000

export const units = [
  ['h', 3_600_000],
  ['min', 60_000],
  ['s', 1_000],
] as const

export function timingOf({
  cron,
  timeZone,
  everyMs,
}: Pick<Schedule, 'cron' | 'timeZone' | 'everyMs'>): string {
  if (cron !== null) return `${cron} (${timeZone})`
  if (everyMs === null) return 'timing unknown'
  const [unit, unitMs] = units.find(([, ms]) => everyMs % ms === 0) ?? ['ms', 1]
  return `every ${text([count(everyMs / unitMs), unit])}`
}

export function isOverdue({ nextMs }: Pick<Schedule, 'nextMs'>, atMs: number): boolean {
  return nextMs !== null && atMs - nextMs > overdueAfterMs
}

export function queueOf({ name }: Schedule): { application: string } {
  return { application: `schedule.${name}` }
}

export function isQueuePaused(
  queue: { readonly application: string; readonly method?: string },
  paused: ScheduleReport['paused'],
): boolean {
  return (paused ?? []).some(
    ({ application, method }) =>
      application === queue.application && (method ?? queue.method) === queue.method,
  )
}

/** Completes a sentence that starts with the schedule's name. Null if nothing is wrong. */
export function problemOf(schedule: Schedule, { atMs, paused }: ScheduleReport): string | null {
  const { last, current, nextMs, isPaused } = schedule
  const queue = queueOf(schedule)
  if (schedule.isStuck) return 'has a run that is stuck'
  if (!isPaused && isQueuePaused(queue, paused))
    return `cannot run, because its queue ${queue.application} is paused`
  if (current !== null && current.failures.length > 0) return 'has a run that is failing'
  if (last?.outcome === 'failed') return 'failed its last run'
  if (nextMs === null) return isPaused ? null : 'has not been planned yet'
  return isOverdue(schedule, atMs) ? `is ${text(age(atMs - nextMs))} overdue` : null
}

function storedProblemOf(
  schedule: StoredSchedule,
  atMs: number,
  paused: ScheduleReport['paused'],
): string | null {
  const { lastRun, nextMs, isPaused } = schedule
  if (!isPaused && isQueuePaused(schedule, paused)) return 'cannot run, because its queue is paused'
  if (lastRun?.state === 'retrying') return 'has a run that is failing'
  if (lastRun?.state === 'dead') return 'failed its last run'
  return !isPaused && isOverdue(schedule, atMs) ? `is ${text(age(atMs - nextMs))} overdue` : null
}

type Lead = { title: string; text: string }

/** @param stored null while the stored schedules cannot be shown */
export function schedulesLead(report: ScheduleReport, stored: ShownSchedules | null = null): Lead {
  const lead = findings(report, stored)
  return { ...lead, text: `${lead.text} ${coverage(report, stored)}`.trim() }
}

/** There can be too many stored schedules to check them all for a page that polls. */
function coverage({ hasStoredSchedules }: ScheduleReport, stored: ShownSchedules | null): string {
  const listed = stored?.schedules.length ?? 0
  if (listed === 0)
    return hasStoredSchedules === false || stored?.isAll ? '' : 'Stored schedules are not included.'
  const some = listed === 1 ? 'stored schedule' : plural(listed, 'stored schedule')
  const included = listed === 1 ? 'is included' : 'are included'
  if (!stored?.isAll) return `Only the ${some} listed below ${included}.`
  return `${listed === 1 ? 'The only' : 'All'} ${some} ${included}.`
}

function findings(report: ScheduleReport, stored: ShownSchedules | null): Lead {
  const { schedules, unknown, unchecked = [], outsiders = [] } = report
  if (unknown.length > 0) {
    return {
      title: 'The state of the schedules is unknown',
      text: `This node has neither voters nor a database. Open the dashboard of a node that declares ${list(unknown)}.`,
    }
  }
  const { schedules: listed = [], atMs = 0 } = stored ?? {}
  const inCode = schedules.flatMap((schedule) => {
    const problem = problemOf(schedule, report)
    return problem === null ? [] : `${schedule.name} ${problem}`
  })
  const inStore = listed.flatMap((schedule) => {
    const problem = storedProblemOf(schedule, atMs, report.paused)
    return problem === null ? [] : `${schedule.id} of ${queueName(schedule)} ${problem}`
  })
  const problems = [...inCode, ...inStore]
  const all = plural(schedules.length, 'schedule')
  if (problems.length > 0) {
    const which =
      inCode.length === 0
        ? plural(inStore.length, 'stored schedule')
        : `${problems.length} of ${plural(schedules.length + listed.length, 'schedule')}`
    const verb = problems.length === 1 ? 'needs' : 'need'
    return { title: `${which} ${verb} attention`, text: `${list(problems)}.` }
  }
  if (outsiders.length > 0) {
    return {
      title: 'Schedules may be missing',
      text: `This node has join.alone, so it cannot list the schedules that only ${list(outsiders)} declare${outsiders.length === 1 ? 's' : ''}.`,
    }
  }
  if (unchecked.length > 0) {
    return {
      title: `The state of ${unchecked.length} of ${all} is unknown`,
      text: `The current run of ${list(unchecked)} could not be looked up.`,
    }
  }
  if (schedules.length + listed.length === 0)
    return {
      title: 'No schedules in code',
      text: 'No live node declares a schedule with node.schedule().',
    }
  const active = schedules.filter(({ isPaused }) => !isPaused).length
  const paused = [
    ...schedules.filter(({ isPaused }) => isPaused).map(({ name }) => name),
    ...listed.filter(({ isPaused }) => isPaused).map(({ id }) => id),
  ]
  const doubtful = listed.filter(({ lastRun }) => lastRun?.state === 'unknown').map(({ id }) => id)
  const runs =
    doubtful.length === 0
      ? 'None is overdue, and no last run has failed.'
      : `None is overdue. The outcome of the last run is unknown for ${list(doubtful)}.`
  return {
    title:
      schedules.length === 0
        ? `Showing ${plural(listed.length, 'stored schedule')}`
        : `${active === schedules.length ? all : `${active} of ${all}`} in code ${active === 1 ? 'is' : 'are'} active`,
    text: `${runs}${paused.length === 0 ? '' : ` Paused: ${list(paused)}.`}`,
  }
}

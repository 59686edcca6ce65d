import type { ApplicationRow, ClusterReport } from '@nodosum/admin'
import type { JobOverview } from '@nodosum/admin/internal'
import { membersOf, presentOf } from '../cluster/members.ts'
import { byName, list, plural } from '../format/names.ts'
import { count } from '../format/quantities.ts'
import type { jobStates } from '../live/jobs.ts'
import { queueName } from './jobs.ts'

const schedulePrefix = 'schedule.'
const namesMax = 6

export interface RunningFact {
  readonly term: string
  readonly href: string
  readonly text: string
}

/** Whether an application is the one that a declared schedule runs as. */
export function isSchedule(application: string): boolean {
  return application.startsWith(schedulePrefix)
}

export function isDrained(row: ApplicationRow, { nodes }: Pick<ClusterReport, 'nodes'>): boolean {
  return row.nodes.length > 0 && row.nodes.every((node) => nodes[node]?.state === 'draining')
}

/** Says what the cluster runs. A feature that is not in use, or whose figures are unknown, is left out. */
export function runningFacts(
  report: ClusterReport,
  jobs: JobOverview | null,
): readonly RunningFact[] {
  const present = presentOf(membersOf(report))
  const served = Object.entries(report.applications).flatMap(([name, { nodes }]) =>
    nodes.length > 0 ? name : [],
  )
  const drained = Object.entries(report.applications).flatMap(([name, row]) =>
    !isSchedule(name) && isDrained(row, report) ? name : [],
  )
  const applications = [
    named(served.filter((name) => !isSchedule(name) && !drained.includes(name))),
    drained.length > 0 &&
      `${named(drained)} ${drained.length === 1 ? 'has' : 'have'} only draining nodes, which start no jobs`,
  ].filter(Boolean)
  const schedules = served.filter(isSchedule).map((name) => name.slice(schedulePrefix.length))
  const stored = jobs?.hasStoredSchedules ? 'stored schedules in the database' : ''
  const locks = sum(
    present.map(({ locksHeld = 0, scheduleLocksHeld = 0 }) => locksHeld - scheduleLocksHeld),
  )
  const atLeast = present.some(({ locksHeld }) => locksHeld === undefined) ? 'at least ' : ''
  const scheduleLocks = sum(present.map(({ scheduleLocksHeld }) => scheduleLocksHeld))
  const share = scheduleLocks === 0 ? '' : `, ${count(scheduleLocks)} of them by schedules`
  const held = `${atLeast}${count(locks + scheduleLocks)} held${share}`
  const keys = sum(Object.values(report.state).map(({ entries }) => entries))
  const features = [
    { term: 'Jobs', href: '#jobs', text: jobs === null ? '' : describeJobs(jobs) },
    {
      term: 'Schedules',
      href: '#schedules',
      text: [named(schedules), stored].filter(Boolean).join(', plus '),
    },
    { term: 'Locks', href: '#locks', text: locks === 0 ? '' : held },
    { term: 'Topics', href: '#topics', text: named(Object.keys(report.topics)) },
    { term: 'State', href: '#state', text: keys === 0 ? '' : `${plural(keys, 'key')} in memory` },
  ].filter(({ text }) => text !== '')
  return [
    {
      term: 'Applications',
      href: '#applications',
      // An app that uses only topics, schedules or locks lacks nothing.
      text: applications.join('; ') || (features.length === 0 ? 'none yet' : ''),
    },
    ...features,
    {
      term: 'Version',
      href: '#nodes',
      text: named(present.flatMap(({ version }) => version ?? [])),
    },
  ].filter(({ text }) => text !== '')
}

function describeJobs({ applications, missing, paused, stores }: JobOverview): string {
  const pauses = paused?.map(queueName) ?? []
  const pause = pauses.length > 0 && `${named(pauses)} ${pauses.length === 1 ? 'is' : 'are'} paused`
  if (applications.length === 0) return pause || ''
  const total = (state: (typeof jobStates)[number]): number =>
    sum(applications.map(({ counts }) => counts?.[state] ?? 0))
  const interrupted = sum(applications.map((one) => one.interrupted?.count))
  const pending = Object.entries({
    running: total('running') - interrupted,
    interrupted,
    waiting: total('waiting'),
    retrying: total('retrying'),
    delayed: total('delayed'),
  }).flatMap(([state, jobs]) => (jobs === 0 ? [] : `${count(jobs)}\u00a0${state}`))
  const completed = sum(applications.flatMap((one) => one.completed))
  const gap = missing.length === 0 ? '' : ` (without ${plural(missing.length, 'node')})`
  const isOld = stores.some(
    ({ problem, countedAgoMs }) => problem !== null || countedAgoMs === null,
  )
  return [
    [...pending, `${count(completed)}\u00a0recorded as completed in the last 15\u00a0min`].join(
      ', ',
    ) + gap,
    isOld && 'not every store has a current count',
    pause,
  ]
    .filter(Boolean)
    .join('; ')
}

function named(names: readonly string[]): string {
  return list([...new Set(names)].sort(byName), namesMax)
}

function sum(values: readonly (number | undefined)[]): number {
  return values.reduce<number>((total, value) => total + (value ?? 0), 0)
}

import type { ClusterReport, VerdictProblem } from '@nodosum/admin'
import type { JobOverview } from '@nodosum/admin/internal'
import { byName, capital, list, plural } from '../format/names.ts'
import { age, count, text } from '../format/quantities.ts'
import { type ApplicationJobs, type Job, jobStates, type Queue } from '../live/jobs.ts'
import type { Notice } from './notices.ts'

const recentMs = 3_000

export interface JobProblem {
  readonly application: string
  readonly kind: 'interrupted' | 'stuck' | 'failing' | 'no worker' | 'backlog' | 'dead'
  readonly title: string
  /** Follows the application's name. */
  readonly text: string
}

/** The most urgent kind comes first. */
export const stateOfProblem = {
  interrupted: 'running',
  stuck: 'running',
  failing: 'retrying',
  'no worker': 'waiting',
  backlog: 'waiting',
  dead: 'dead',
} as const

/** The state that a link without one opens: that of the most urgent problem, or else the first that has jobs. */
export function firstState(
  overview: JobOverview,
  application: string,
): Exclude<Job['state'], 'cancelled'> {
  const jobs = overview.applications.find((one) => one.application === application)
  if (jobs === undefined) return 'waiting'
  const troubled = [...problemsOf(jobs, 0)].map(({ kind }) => stateOfProblem[kind])
  return [...troubled, ...jobStates].find((state) => jobs.counts?.[state] !== 0) ?? 'completed'
}

export const restrictedNotice: Notice = {
  title: 'Access rules limit this list.',
  text: 'It omits the methods that this node may not call. Use a node that a rule for nodosum.admin names.',
}

export function queueName({
  application,
  method,
}: Omit<Queue, 'method'> & { readonly method?: string | null | undefined }): string {
  return method ? `${application}/${method}` : application
}

function isPostponed({ state, firstStartedMs }: Job): boolean {
  return state === 'delayed' && firstStartedMs !== undefined
}

/** The store counts such a job as running until its lease ends. */
export function isInterrupted({ state, worker }: Job, nodes: ClusterReport['nodes']): boolean {
  return state === 'running' && worker !== undefined && nodes[worker]?.state === 'failed'
}

export function stateName(job: Job, nodes: ClusterReport['nodes']): string {
  if (isInterrupted(job, nodes)) return 'Interrupted'
  if (job.isWaitingForChildren) return 'Waiting for children'
  if (job.isSuperseded) return 'Dead, superseded'
  return isPostponed(job) ? 'Postponed' : capital(job.state)
}

/** The time from a job's first start to its end, or until now while it runs or is postponed. */
export function durationOf(job: Job, nowMs: number): number | null {
  const startMs = job.firstStartedMs ?? job.startedMs
  const diedMs = job.state === 'dead' ? job.failures.at(-1)?.atMs : undefined
  const endMs = job.state === 'running' || isPostponed(job) ? nowMs : (job.finishedMs ?? diedMs)
  return startMs === undefined || endMs == null ? null : Math.max(0, endMs - startMs)
}

export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0)
}

/** Returns the problems of all applications, the most urgent kind and then the largest first. @param countedMs when the jobs were counted */
export function jobProblems(
  { applications, paused, outsiders }: JobOverview,
  countedMs: number,
): JobProblem[] {
  const all = applications
    // A process outside the cluster may be the worker.
    .map((one) => (outsiders && one.workers === 0 ? { ...one, workers: null } : one))
    .flatMap((one) => [...problemsOf(one, countedMs)])
    .filter(
      ({ application, kind }) =>
        kind !== 'no worker' || !paused?.some((one) => queueName(one) === application),
    )
  const counts = new Map(applications.map((one) => [one.application, one.counts]))
  const size = ({ application, kind }: JobProblem): number =>
    counts.get(application)?.[stateOfProblem[kind]] ?? 0
  return Object.keys(stateOfProblem).flatMap((kind) =>
    all.filter((one) => one.kind === kind).sort((one, other) => size(other) - size(one)),
  )
}

/** The `schedules` health check reports a stuck run, so the job overview does not. */
export function stuckRuns(problems: readonly Pick<VerdictProblem, 'title'>[]): JobProblem[] {
  return problems.flatMap(({ title }): JobProblem | [] => {
    const [, name] = /^Schedule (.+) is stuck$/.exec(title) ?? []
    if (name === undefined) return []
    return {
      application: `schedule.${name}`,
      kind: 'stuck',
      title,
      text: 'has a run that does not finish.',
    }
  })
}

function* problemsOf(jobs: ApplicationJobs, countedMs: number): Generator<JobProblem> {
  const { application, counts, workers, verdicts = [], stuckOn = [], interrupted } = jobs
  if (interrupted !== undefined) {
    yield {
      application,
      kind: 'interrupted',
      title: `Jobs of ${application} were interrupted`,
      text: `had ${plural(interrupted.count, 'job')} running when ${list(interrupted.nodes)} failed. Such a job counts as running until its lease ends.`,
    }
  }
  if (stuckOn.length > 0) {
    yield {
      application,
      kind: 'stuck',
      title: `Jobs of ${application} are stuck`,
      text: `has running jobs that do not finish${stuckOn.length === workers ? '' : ` on ${list(stuckOn)}`}.`,
    }
  }
  if (verdicts.includes('failing')) {
    const failed = sum(jobs.failed)
    yield {
      application,
      kind: 'failing',
      title: `Jobs of ${application} are failing`,
      text: `failed ${count(failed)} of ${plural(failed + sum(jobs.completed), 'attempt')} on record for the last 15\u00a0min.`,
    }
  }
  if (counts === null) return
  const waitedMs = countedMs - (counts.oldestDueMs ?? countedMs)
  const waiting = `has ${plural(counts.waiting, 'waiting job')}`
  if (counts.waiting > 0 && workers === 0) {
    yield {
      application,
      kind: 'no worker',
      title: `${application} has no worker`,
      text: `${waiting}, and no node accepts its jobs.`,
    }
  } else if (verdicts.includes('backlog') && stuckOn.length === 0) {
    yield {
      application,
      kind: 'backlog',
      title: `${application} has a backlog`,
      text: `${waiting}; the oldest has waited at least ${text(age(waitedMs))}.`,
    }
  }
  if (counts.dead > 0) {
    const dead = `has ${plural(counts.dead, 'dead job')}`
    yield {
      application,
      kind: 'dead',
      title: `${application} ${dead}`,
      text: `${dead} to retry or delete.`,
    }
  }
}

/** The headline. It gives totals only if every store is included. */
export function jobsTitle(overview: JobOverview, problems: readonly JobProblem[]): string {
  const { applications, stores, missing } = overview
  const failing = stores.find(({ problem }) => problem !== null)
  if (failing !== undefined) return `Cannot read ${storeName(failing, stores)}`
  if (problems[0] !== undefined) return problems[0].title
  if (missing.length > 0) return `No job data from ${plural(missing.length, 'node')}`
  if (stores.some(({ countedAgoMs }) => countedAgoMs === null)) return 'Counting the jobs'
  if (overview.paused?.length) {
    const [first, ...others] = overview.paused.map(queueName)
    return others.length === 0 ? `${first} is paused` : `${others.length + 1} queues are paused`
  }
  const totals = (['running', 'waiting', 'retrying', 'delayed'] as const)
    .map((state) => ({ state, total: sum(applications.map(({ counts }) => counts?.[state] ?? 0)) }))
    .filter(({ total }) => total > 0)
    .map(({ state, total }, at) => `${at === 0 ? plural(total, 'job') : count(total)} ${state}`)
  return totals.join(', ') || 'No jobs are pending'
}

/** Names the stores whose counts are old or absent. */
export function storeNotices({ stores }: JobOverview): Notice[] {
  const failing = stores.filter(({ problem }) => problem !== null)
  const uncounted = stores.filter(({ countedAgoMs }) => countedAgoMs === null)
  const notices: Notice[] = []
  if (failing.length > 0) {
    notices.push({
      title: `No current counts from ${list(failing.map((one) => storeName(one, stores)))}.`,
      text: String(failing[0]?.problem),
    })
  }
  if (uncounted.length > 0) {
    notices.push({
      title: `No count yet of ${list(uncounted.map((one) => storeName(one, stores)))}.`,
      text: 'The jobs there are not included.',
    })
  }
  return notices
}

export function missingNotice(missing: JobOverview['missing']): Notice | null {
  if (missing.length === 0) return null
  const names = [...Map.groupBy(missing, ({ reason }) => reason)].map(
    ([reason, same]) => `${list(same.map(({ node }) => node).sort(byName))} (${reason})`,
  )
  return {
    title: `No data from ${list(names)}.`,
    text: 'Jobs stored only there, and attempts dispatched from there, are not included.',
  }
}

/** Says where the counts come from, and how old they are. */
export function countsSummary({ stores, applications, missing }: JobOverview): string {
  const ages = stores.flatMap(({ countedAgoMs }) => countedAgoMs ?? [])
  const isWhole =
    missing.length === 0 &&
    ages.length === stores.length &&
    stores.every(({ problem }) => problem === null)
  if (isWhole && applications.length === 0)
    return 'No unfinished or dead jobs. Those that you enqueue appear here.'
  const [first] = stores
  if (first === undefined || ages.length === 0) return 'No counts are available.'
  const where = stores.length === 1 ? storeName(first, stores) : plural(ages.length, 'store')
  const ageMs = Math.max(...ages)
  return `${plural(applications.length, 'application')} in ${where}, counted ${ageMs < recentMs ? 'just now' : `${text(age(ageMs))} ago`}.`
}

function storeName(store: JobOverview['stores'][number], all: JobOverview['stores']): string {
  if (!store.isShared) return `the store of ${store.node}`
  const hasOthers = all.some((other) => other.isShared && other !== store)
  return hasOthers ? `the database of ${store.node}` : 'the database'
}

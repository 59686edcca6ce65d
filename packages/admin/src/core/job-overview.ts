import type { JobCounts, JobReport } from '@nodosum/kernel'
import type { MissingNode } from '@nodosum/kernel/internal'
import type { Queue } from './job.ts'
import { sumBuckets } from './latency.ts'
import { isDisposed, type MemberState, type ProcessFacts } from './node-report.ts'
import { sumOf } from './samples.ts'

const errorsMax = 5
const recentMax = 20

type Activity = JobReport['activity'][number]
export type NodeJobReport = JobReport & { readonly node: string }

/** One application's stored jobs, and its attempts of the last 15 minutes. */
export interface ApplicationJobs extends Omit<Activity, 'errors'> {
  /** The nodes that run it and take work; null for an internal application. */
  readonly workers: number | null
  /** Null if no store has been counted. */
  readonly counts: Omit<JobCounts, 'application'> | null
  /** The time from which a waiting job exceeds the `backlogToleratedMs` of its store; null if no job is waiting. */
  readonly backlogFromMs: number | null
  /** What the `jobs` health check of any node says of it. Absent if none names it. */
  readonly verdicts?: readonly ('failing' | 'backlog')[] | undefined
  /** The nodes on which its jobs hang. Absent if there are none. */
  readonly stuckOn?: readonly string[] | undefined
  /** The waiting jobs behind their group's limit, and behind their ordering key. Absent if none are known. */
  readonly heldBy?: { readonly group: number; readonly orderingKey: number } | undefined
  /** The absent nodes that waiting jobs are addressed to. */
  readonly goneNodes?: readonly string[] | undefined
  /** The jobs that count as running although their worker has failed. Absent if none are known. */
  readonly interrupted?: { readonly count: number; readonly nodes: readonly string[] } | undefined
  /** On request: for each worker that has answered, the limit that keeps it from taking a job, or null. */
  readonly limits?: readonly (string | null)[] | undefined
  readonly errors: readonly (Omit<Activity['errors'][number], 'group'> & {
    readonly node: string
  })[]
}

/** The jobs of the whole cluster. */
export interface JobOverview {
  /** Set if the access rules limit this node to the jobs that it may send. Others are only counted. */
  readonly isRestricted?: true | undefined
  readonly applications: readonly ApplicationJobs[]
  /** Each store once, with the node whose counts are used. */
  readonly stores: readonly (Pick<NodeJobReport, 'node' | 'countedAgoMs' | 'problem'> & {
    readonly isShared: boolean
  })[]
  readonly missing: readonly MissingNode[]
  /** The paused queues of this node's store. Absent if there are none; null if they could not be read. */
  readonly paused?: readonly Queue[] | null | undefined
  /** Absent unless a stored schedule was found in this node's store. */
  readonly hasStoredSchedules?: boolean | undefined
  /** The processes outside the cluster, whose workers and attempts are missing. Absent if there are none. */
  readonly outsiders?: readonly string[] | undefined
}

interface Member extends ProcessFacts {
  readonly nodeId: string
  readonly state: MemberState
  readonly applications: readonly string[]
}

export function takesWork({ state }: Pick<Member, 'state'>): boolean {
  return state === 'alive' || state === 'suspect'
}

/** Sums the reports of the nodes. A shared store contributes only its latest count. */
export function mergeJobReports(
  reports: readonly NodeJobReport[],
  missing: readonly MissingNode[],
  members: readonly Member[],
): JobOverview {
  const working = members.filter(takesWork)
  const asked = new Set([...reports, ...missing].map(({ node }) => node))
  // A failed node is not queried, but may have jobs on its disk.
  const failed = members.filter(
    (one) => one.state === 'failed' && !isDisposed(one) && !asked.has(one.nodeId),
  )
  const down = new Set(members.flatMap(({ nodeId, state }) => (state === 'failed' ? nodeId : [])))
  const ageOf = (report: JobReport): number => report.countedAgoMs ?? Number.MAX_SAFE_INTEGER
  const latestFirst = reports.toSorted((one, other) => ageOf(one) - ageOf(other))
  const byStore = Map.groupBy(latestFirst, ({ sharedId, node }) => sharedId ?? `@${node}`)
  const stores = [...byStore.values()].flatMap((all) => all.slice(0, 1))
  const isCounted = stores.some(({ countedAgoMs }) => countedAgoMs !== null)
  const counts = byApplication(stores.flatMap((store) => store.counts))
  const backlogs = backlogTimes(byStore.values())
  const verdicts = byApplication(reports.flatMap((report) => report.verdicts))
  const stuck = byApplication(
    reports.flatMap((report) =>
      report.stuck.map((application) => ({ application, node: report.node })),
    ),
  )
  const activity = byApplication(
    reports.flatMap(({ node, activity }) => activity.map((one) => ({ ...one, node }))),
  )
  return {
    applications: [...new Set([...counts.keys(), ...activity.keys()])]
      .sort()
      .map((application) => ({
        application,
        workers: application.startsWith('nodosum.')
          ? null
          : working.filter(({ applications }) => applications.includes(application)).length,
        counts: isCounted ? sumCounts(counts.get(application) ?? []) : null,
        backlogFromMs: backlogs.get(application) ?? null,
        ...(verdicts.has(application) && {
          verdicts: [...new Set(verdicts.get(application)?.map(({ verdict }) => verdict))],
        }),
        ...(stuck.has(application) && { stuckOn: stuck.get(application)?.map(({ node }) => node) }),
        ...sumHolds(counts.get(application) ?? [], down),
        ...sumActivity(activity.get(application) ?? []),
      })),
    stores: stores.map(({ node, sharedId, countedAgoMs, problem }) => ({
      node,
      isShared: sharedId !== null,
      countedAgoMs,
      problem,
    })),
    missing: [...missing, ...failed.map(({ nodeId }) => ({ node: nodeId, reason: 'failed' }))],
  }
}

function byApplication<Row extends { readonly application: string }>(
  rows: readonly Row[],
): Map<string, Row[]> {
  return Map.groupBy(rows, ({ application }) => application)
}

/** @param stores the reports of each store, latest first. As in the health checks, its strictest node decides. */
function backlogTimes(stores: Iterable<readonly JobReport[]>): Map<string, number> {
  const times = new Map<string, number>()
  for (const reports of stores) {
    const toleratedMs = Math.min(...reports.map(({ backlogToleratedMs }) => backlogToleratedMs))
    for (const { application, oldestDueMs } of reports[0]?.counts ?? []) {
      if (oldestDueMs === null) continue
      const fromMs = oldestDueMs + toleratedMs
      times.set(application, Math.min(fromMs, times.get(application) ?? fromMs))
    }
  }
  return times
}

function sumCounts(all: readonly JobCounts[]): ApplicationJobs['counts'] {
  const dueTimes = all.flatMap(({ oldestDueMs }) => oldestDueMs ?? [])
  return {
    waiting: sumOf(all, 'waiting'),
    delayed: sumOf(all, 'delayed'),
    running: sumOf(all, 'running'),
    retrying: sumOf(all, 'retrying'),
    dead: sumOf(all, 'dead'),
    oldestDueMs: dueTimes.length === 0 ? null : Math.min(...dueTimes),
  }
}

function sumHolds(
  all: readonly JobCounts[],
  down: ReadonlySet<string>,
): Pick<ApplicationJobs, 'heldBy' | 'goneNodes' | 'interrupted'> {
  const holds = all.flatMap((one) => one.holds ?? [])
  const heldBy = { group: sumOf(holds, 'group'), orderingKey: sumOf(holds, 'orderingKey') }
  const goneNodes = [...new Set(all.flatMap((one) => one.goneNodes ?? []))]
  const lost = holds.flatMap(({ workers }) => workers).filter(([node]) => down.has(node))
  const nodes = [...new Set(lost.map(([node]) => node))]
  return {
    ...(heldBy.group + heldBy.orderingKey > 0 && { heldBy }),
    ...(goneNodes.length > 0 && { goneNodes }),
    ...(nodes.length > 0 && { interrupted: { count: sumOf(lost, 1), nodes } }),
  }
}

function sumActivity(
  all: readonly (Activity & { readonly node: string })[],
): Omit<ApplicationJobs, 'application' | 'workers' | 'counts' | 'backlogFromMs'> {
  const errors = all.flatMap(({ node, errors }) => errors.map((error) => ({ ...error, node })))
  const groups = Map.groupBy(errors.sort(newestFirst), ({ group }) => group)
  return {
    completed: sumBuckets(all.map(({ completed }) => completed)),
    failed: sumBuckets(all.map(({ failed }) => failed)),
    errors: [...groups.values()]
      .map((same) => {
        // The group is omitted, because it quotes the message, which may have to be redacted.
        const { group: _, ...latest } = same[0] as (typeof same)[number]
        return { ...latest, count: sumOf(same, 'count') }
      })
      .sort((one, other) => other.count - one.count)
      .slice(0, errorsMax),
    recent: all
      .flatMap(({ recent }) => recent)
      .sort(newestFirst)
      .slice(0, recentMax),
  }
}

function newestFirst(one: { readonly atMs: number }, other: { readonly atMs: number }): number {
  return other.atMs - one.atMs
}

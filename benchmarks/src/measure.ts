/** Runs compared cases in interleaved rounds, so that machine noise affects all of them equally. */
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { Case } from './case.ts'
import { brief, scaled } from './cases.ts'
import { clusterRound } from './cluster.ts'
import { CallCluster } from './jobs/call-cluster.ts'
import { JobCluster } from './jobs/job-cluster.ts'
import { PageCluster } from './jobs/page-cluster.ts'
import { ScheduleCluster } from './jobs/schedule-cluster.ts'
import { SharedPostgres } from './jobs/servers.ts'
import { SparseCluster } from './jobs/sparse-cluster.ts'
import { TenantCluster } from './jobs/tenant-cluster.ts'
import { LaneCluster } from './lanes.ts'
import { Pair, type Round } from './pair.ts'
import { topFunctions } from './profile.ts'
import { WebCluster } from './redis/web-cluster.ts'
import type { Schedule } from './schedule.ts'
import { startRound } from './start.ts'
import { type CaseResult, resultOf, valueOfRound } from './statistics.ts'
import type { Work } from './subject.ts'

export interface MeasureOptions {
  readonly schedule: Schedule
  /** Smoke test: only checks that the cases run. */
  readonly isBrief: boolean
  /** Whether pairs run the built packages instead of their sources. */
  readonly isBuilt: boolean
  /** The folder for the CPU profiles of an extra round. */
  readonly profiles: string | null
  progress(text: string): void
  failed(name: string, error: unknown): void
}

const functionsShown = 25
/** Seconds of load before the first round. Requests reach their steady rate after about four. */
const warmUpRounds = { oneway: 1.5, other: 4.5 }
/**
 * Cases take turns during the warm-up. Otherwise the first ones would sit idle until the last one is warm, and V8
 * shrinks the young generation of an idle process, which slows it down for many seconds.
 */
const warmUpSlices = 9

/** The processes of a case, which stay for all its rounds. */
type Processes =
  | Pair
  | JobCluster
  | SparseCluster
  | WebCluster
  | ScheduleCluster
  | PageCluster
  | CallCluster
  | TenantCluster
  | LaneCluster

interface Running {
  readonly one: Case
  /** Null for workloads that start new processes in each round. */
  processes: Processes | null
  readonly done: Round[]
  hasFailed: boolean
}

/** A failed case is reported and has no result; the others continue. */
export async function measure(
  cases: readonly Case[],
  options: MeasureOptions,
): Promise<CaseResult[]> {
  const running = cases.map(
    (one): Running => ({ one, processes: null, done: [], hasFailed: false }),
  )
  const { starts } = options.schedule
  for (let start = 1; start <= starts; start++) {
    await runRounds(running, start === starts ? options : { ...options, profiles: null })
  }
  return running.filter(({ hasFailed }) => !hasFailed).map(({ one, done }) => resultOf(one, done))
}

/** Starts the processes of all cases, runs their rounds, and stops them. */
async function runRounds(
  running: readonly Running[],
  { schedule, isBrief, isBuilt, profiles, progress, failed }: MeasureOptions,
): Promise<void> {
  const pairs = new Map<string, Pair>()
  const jobClusters = new Map<string, JobCluster>()
  const sparseClusters = new Map<string, SparseCluster>()
  const webClusters = new Map<string, WebCluster>()
  const others = new Map<string, Processes>()
  const postgres = new SharedPostgres()
  const forEach = async (
    runs: readonly Running[],
    step: (run: Running) => Promise<void>,
  ): Promise<void> => {
    for (const run of runs.filter(({ hasFailed }) => !hasFailed)) {
      try {
        await step(run)
      } catch (error) {
        run.hasFailed = true
        failed(run.one.name, error)
      }
    }
  }
  try {
    await forEach(running, async (run) => {
      const { name, subject, link, work } = run.one
      if (work.kind === 'cluster' || work.kind === 'start' || work.kind === 'subscriptions') return
      // Process start-up dominates a brief run, so there the cases of a subject share their processes.
      // So do the sizes of orders, as in an application.
      const key = isBrief || work.kind === 'orders' ? `${subject} ${link}` : name
      if (work.kind === 'jobs') {
        run.processes = jobClusters.get(key) ?? (await JobCluster.start(subject, isBuilt, postgres))
        jobClusters.set(key, run.processes)
        if (!isBrief) await run.processes.warmUp(work)
        return
      }
      if (work.kind === 'sparse-jobs') {
        run.processes = sparseClusters.get(subject) ?? (await SparseCluster.start(subject, isBuilt))
        sparseClusters.set(subject, run.processes)
        if (!isBrief) await run.processes.warmUp(work)
        return
      }
      if (work.kind === 'job-calls') {
        run.processes = await CallCluster.start(subject, isBuilt)
        others.set(name, run.processes)
        if (!isBrief) await run.processes.round({ ...work, size: Math.min(work.size, 10_000) })
        return
      }
      const start = starterOf(work, isBuilt)
      if (start !== null) {
        run.processes = others.get(subject) ?? (await start())
        others.set(subject, run.processes)
        if (!isBrief) await run.processes.round(work)
        return
      }
      if (work.kind === 'web') {
        run.processes = webClusters.get(key) ?? (await WebCluster.start(subject, isBuilt))
        webClusters.set(key, run.processes)
        return
      }
      run.processes = pairs.get(key) ?? (await Pair.start(subject, { link, isBuilt }))
      pairs.set(key, run.processes)
      // Warm up the JIT and the flow-control windows.
      await run.processes.round(brief(warmUpWork(work)))
    })
    // All clusters idle at the same time, and one that has crashed fails only its own cases.
    await Promise.all(
      running.map((run) =>
        forEach([run], async ({ processes }) => {
          if (processes instanceof SparseCluster && !isBrief) await processes.measureIdle()
        }),
      ),
    )
    for (let slice = 0; slice < warmUpSlices && !isBrief; slice++) {
      await forEach(running, async ({ one, processes }) => {
        if (!(processes instanceof Pair || processes instanceof WebCluster)) return
        const load = warmUpWork(one.work)
        // A workload without a duration cannot be sliced.
        if (slice > 0 && !('ms' in load)) return
        const rounds = load.kind === 'oneway' ? warmUpRounds.oneway : warmUpRounds.other
        await processes.round(scaled(load, rounds / warmUpSlices))
      })
    }
    for (let at = 0; at < schedule.rounds; at++) {
      // The order alternates, so that no case always inherits the garbage collection of the same neighbour.
      await forEach(at % 2 === 0 ? running : running.toReversed(), async (run) => {
        const { one, done } = run
        // A queue that has idled through the other cases' rounds runs at a fraction of its speed at first.
        if (one.work.kind === 'jobs' && !isBrief)
          await roundOf(run, scaled(one.work, 0.75), isBuilt)
        const result = await roundOf(run, scaled(one.work, schedule.length), isBuilt)
        done.push(result)
        const value = Number(valueOfRound(one, result).toPrecision(4)).toLocaleString('en')
        const round = `${done.length}/${schedule.starts * schedule.rounds}`
        progress(`round ${round}  ${one.name.padEnd(34)} ${value} ${one.unit}`)
      })
    }
    if (profiles !== null) {
      mkdirSync(profiles, { recursive: true })
      await forEach(running, async ({ one, processes }) => {
        if (processes === null || !('profile' in processes)) return
        const files = await processes.profile(one.work, join(profiles, one.name))
        for (const file of files) progress(`\n${topFunctions(file, functionsShown)}`)
      })
    }
  } finally {
    const all = [...pairs.values(), ...jobClusters.values(), ...webClusters.values()]
    await Promise.all(
      [...all, ...sparseClusters.values(), ...others.values()].map((one) => one.close()),
    )
    await postgres.close()
  }
}

/** For the workloads that need no other warm-up than one round. */
function starterOf(work: Work, isBuilt: boolean): (() => Promise<Processes>) | null {
  switch (work.kind) {
    case 'schedules':
      return () => ScheduleCluster.start(work, isBuilt)
    case 'job-page':
      return () => PageCluster.start(work, isBuilt)
    case 'tenants':
      return () => TenantCluster.start(isBuilt)
    case 'lanes':
      return () => LaneCluster.start(work)
    default:
      return null
  }
}

/** Sending one at a time makes too few calls for the JIT to optimise them, and open-loop rounds are long. */
function warmUpWork(work: Work): Work {
  if (work.kind === 'latency' && work.perSecond !== undefined) return { ...work, ms: 1_000 }
  if (work.kind === 'latency')
    return { kind: 'request', ms: 1_000, bytes: work.bytes, inFlight: 64 }
  if (work.kind !== 'alone') return work
  const { ms, bytes, isRequest } = work
  return isRequest ? { kind: 'request', ms, bytes, inFlight: 64 } : { kind: 'oneway', ms, bytes }
}

function roundOf(
  { one: { name }, processes }: Running,
  work: Work,
  isBuilt: boolean,
): Promise<Round> {
  if (work.kind === 'cluster') return clusterRound(work)
  if (work.kind === 'start') return startRound(work)
  if (work.kind === 'subscriptions') return WebCluster.subscriptionsRound(work.count, isBuilt)
  if (processes === null) throw new Error(`${name} has no processes`)
  return processes.round(work)
}

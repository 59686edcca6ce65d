import { afterCoarse, type JobCounts, type JobReport, type TimerHandle } from '@nodosum/kernel'
import {
  BoundedMap,
  Histogram,
  type HistogramSnapshot,
  noJobs,
  type TableSizes,
} from '@nodosum/kernel/internal'
import type { OutboxDependencies } from '../ports.ts'
import { BacklogTrend } from './backlog-trend.ts'
import type { StoreCounter } from './store-counter.ts'
import type { TaskFailures } from './task-failures.ts'

const countTask = 'count the jobs'

const runBoundsMs = [5, 25, 100, 500, 1_000, 5_000, 30_000, 120_000, 600_000, 3_600_000]
const applicationsMax = 4_096

/** Counting reads every row, so the interval grows with their number: five minutes for a million. */
const countIntervalMinMs = 1_000
const countIntervalPerRowMs = 0.3
/** While a dashboard shows the counts: one minute for a million. */
const watchedIntervalPerRowMs = 0.06
/** A count also reads the rows that await vacuum, but faster (benchmark `postgres-snapshot-jobs`). */
const scannedBytesPerRow = 4_000
/** Other nodes can change a shared store at any time. */
const idleCountIntervalMs = 10_000

/** One application's jobs. The counts by state are of the whole store, as last counted. */
export interface JobSnapshot extends JobCounts {
  /** Totals of the attempts that this node has dispatched. */
  readonly completed: number
  readonly retried: number
  readonly deadLettered: number
  readonly runMs: HistogramSnapshot
}

/** The input of an application's health check. */
export interface QueueProgress extends JobCounts {
  /** The age of the oldest waiting job at the last count. A stale count must not look like a growing backlog. */
  readonly waitedMs: number
  /** Failed attempts since this node last saw one succeed, and the time since the first of them. */
  readonly failedInARow: number
  readonly failingMs: number
  /** Whether the application, or one of its methods, is paused. */
  readonly isPaused?: boolean | undefined
  readonly pausedQueues?: readonly string[] | undefined
  readonly isRateLimited?: boolean | undefined
  /** Whether a worker that has no limit of the user's is using all its slots. */
  readonly isAtDefaultLimit?: boolean | undefined
  readonly isGrowing?: boolean | undefined
  readonly isShrinking?: boolean | undefined
  /** How long jobs have waited while no member has run the application. */
  readonly noWorkerMs?: number | undefined
}

interface Totals {
  failedInARow: number
  failingSinceMs: number
  completed: number
  retried: number
  deadLettered: number
  readonly runMs: Histogram
}

interface JobStatsDependencies extends Pick<OutboxDependencies, 'store' | 'scheduler'> {
  readonly failures: TaskFailures
  hasStoreProblem(): boolean
}

function hasActiveJobs({ waiting, running, retrying }: JobCounts): boolean {
  return waiting + running + retrying > 0
}

/** Keeps the stats of each application, and recounts the store in the background. */
export class JobStats {
  /** The outbox sets this before its first poll. */
  counter!: StoreCounter
  readonly #dependencies: JobStatsDependencies
  readonly #totals = new BoundedMap<string, Totals>(applicationsMax)
  #counts: ReadonlyMap<string, JobCounts> = new Map()
  /** Holds only the applications that had waiting jobs at the last count. */
  #trends: ReadonlyMap<string, BacklogTrend> = new Map()
  #countedMs = Number.NEGATIVE_INFINITY
  #countedWallMs = 0
  #countedRows = 0
  #succeededMs: number | null = null
  #countError: string | null = null
  #isWatched = false
  #timer: TimerHandle | null = null
  #isCounting = false
  #isStale = false
  #changedMs = Number.NEGATIVE_INFINITY
  #isClosed = false

  constructor(dependencies: JobStatsDependencies) {
    this.#dependencies = dependencies
  }

  of(application: string): Totals {
    let totals = this.#totals.get(application)
    if (totals === undefined) {
      totals = {
        failedInARow: 0,
        failingSinceMs: 0,
        completed: 0,
        retried: 0,
        deadLettered: 0,
        runMs: new Histogram(runBoundsMs),
      }
      this.#totals.set(application, totals)
    }
    return totals
  }

  snapshot(): readonly JobSnapshot[] {
    return [...this.#totals.entries()].map(
      ([application, { runMs, completed, retried, deadLettered }]) => {
        const { holds: _, ...counts } = this.#counts.get(application) ?? noJobs(application)
        return { ...counts, completed, retried, deadLettered, runMs: runMs.snapshot() }
      },
    )
  }

  /** @param attempts of the job so far, including those of other nodes and earlier processes */
  retried(application: string, attempts: number): void {
    const totals = this.of(application)
    totals.retried += 1
    if (totals.failedInARow === 0) totals.failingSinceMs = this.#dependencies.scheduler.nowMs()
    totals.failedInARow = Math.max(totals.failedInARow + 1, totals.completed === 0 ? attempts : 0)
  }

  progress(): readonly QueueProgress[] {
    const nowMs = this.#dependencies.scheduler.nowMs()
    return [...this.#counts.values()].map((counts) => {
      const { failedInARow, failingSinceMs } = this.of(counts.application)
      const waitedMs = this.#countedWallMs - (counts.oldestDueMs ?? this.#countedWallMs)
      const { isShrinking, isGrowing } = this.#trends.get(counts.application) ?? {}
      return {
        ...counts,
        waitedMs,
        isShrinking,
        isGrowing,
        failedInARow,
        failingMs: nowMs - failingSinceMs,
      }
    })
  }

  latest(): Pick<JobReport, 'counts' | 'countedAgoMs' | 'problem'> {
    const nowMs = this.#dependencies.scheduler.nowMs()
    const countedAgoMs = this.#succeededMs === null ? null : Math.round(nowMs - this.#succeededMs)
    return { counts: [...this.#counts.values()], countedAgoMs, problem: this.#countError }
  }

  /** Schedules one count after the shorter interval. */
  watched(): void {
    this.#isWatched = true
    this.#schedule()
  }

  polled(): void {
    const { store, scheduler } = this.#dependencies
    const isOld = scheduler.nowMs() - this.#countedMs >= idleCountIntervalMs
    const isActive = [...this.#counts.values()].some(hasActiveJobs)
    if (isOld || isActive || (store.figures.pending > 0 && this.#counts.size === 0))
      this.#schedule()
  }

  /** Schedules a count that includes what this node has just written. */
  changed(): void {
    this.#changedMs = this.#dependencies.scheduler.nowMs()
    this.#schedule()
  }

  #schedule(): void {
    const { scheduler } = this.#dependencies
    this.#isStale = true
    if (this.#timer !== null || this.#isCounting || this.#isClosed) return
    this.#timer = afterCoarse(scheduler, countIntervalMinMs, () => void this.#count())
  }

  countTables(tables: TableSizes): void {
    tables.add('job_caches', this.#totals)
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
  }

  async #count(): Promise<void> {
    const { store, scheduler, failures } = this.#dependencies
    const { pending, dead } = store.figures
    this.#timer = null
    // In a shared store, `pending` also has the jobs that other nodes have finished since the last count.
    const rows = Math.max(
      Math.min(this.#countedRows, pending + dead),
      (store.shared?.queues.scannedBytes ?? 0) / scannedBytesPerRow,
    )
    const intervalMs = rows * (this.#isWatched ? watchedIntervalPerRowMs : countIntervalPerRowMs)
    const spacingMs = this.#isWatched ? 0 : this.counter.spacingMs
    if (scheduler.nowMs() - this.#countedMs >= Math.max(intervalMs, spacingMs)) {
      this.#isCounting = true
      this.#isWatched = false
      this.#isStale = false
      try {
        const { counts, ageMs, tookMs } = await (this.#sharesCount()
          ? this.counter.shared(Math.max(countIntervalMinMs, intervalMs, spacingMs / 2))
          : this.counter.own())
        this.#countedMs = scheduler.nowMs() - ageMs
        this.#countedWallMs = Math.floor(scheduler.wallMs() - ageMs - tookMs)
        // A count that began for another node may lack this node's latest writes.
        this.#isStale ||= this.#changedMs > this.#countedMs - tookMs
        this.#counts = new Map(counts.map((one) => [one.application, one]))
        this.#updateTrends(counts)
        for (const { application } of counts) this.of(application)
        // The failing jobs may have been cancelled, dead-lettered or completed by another node.
        for (const [application, totals] of this.#totals.entries()) {
          if (!hasActiveJobs(this.#counts.get(application) ?? noJobs(application)))
            totals.failedInARow = 0
        }
        this.#succeededMs = this.#countedMs
        this.#countError = null
        failures.succeeded(countTask)
      } catch (error) {
        this.#countError = (error as Error).message
        if (!this.#isClosed) failures.failed(countTask, error)
        this.#isStale = true
        this.#countedMs = scheduler.nowMs()
      }
      this.#countedRows = store.figures.pending + store.figures.dead
      this.#isCounting = false
    }
    if (this.#isStale) this.#schedule()
  }

  #updateTrends(counts: readonly JobCounts[]): void {
    const trends = new Map<string, BacklogTrend>()
    for (const queue of counts.filter(({ waiting }) => waiting > 0)) {
      const trend = this.#trends.get(queue.application) ?? new BacklogTrend()
      trend.counted(this.#countedMs, queue)
      trends.set(queue.application, trend)
    }
    this.#trends = trends
  }

  /** An idle node must not wake another, and a peer's count must not hide that this node cannot read the store. */
  #sharesCount(): boolean {
    const canCount = this.#succeededMs !== null && this.#countError === null
    const isBusy =
      this.#changedMs > this.#countedMs || [...this.#counts.values()].some(hasActiveJobs)
    return isBusy && canCount && !this.#dependencies.hasStoreProblem()
  }
}

import type { HealthProblem, JobCounts, StoredMessage, TimerHandle } from '@nodosum/kernel'
import { BoundedMap, formatAge, listNames } from '@nodosum/kernel/internal'
import { parseRecord } from '../json-checks.ts'
import type { Envelope, OutboxDependencies } from '../ports.ts'
import {
  ProcessRecord,
  type ProcessRecordDependencies,
  saveIntervalMs,
} from '../records/process-record.ts'
import type { RunHistory } from '../records/run-history.ts'

/** Each overdue job costs a lookup per check, and a few are enough to name the problem. */
const jobsPerMethodMax = 10
const jobsMax = 200
const applicationsMax = 4_096
/** By the next check, a process that has just left has saved its jobs. */
const checkIntervalMs = saveIntervalMs + 500
/** How long after a job's due time its next run may take to name it again. */
const keepAfterDueMs = 900_000

/** Times are milliseconds since the Unix epoch. */
interface PostponedJob {
  readonly id: string
  readonly application: string
  readonly method: string
  /** Its last progress, or else its first start. */
  readonly sinceMs: number
  readonly overdueMs: number
  readonly dueMs: number
}

interface Watched {
  job: PostponedJob
  /** Its stored progress and last step. Set once the store has confirmed that the job is overdue. */
  progress?: string
}

type Dependencies = ProcessRecordDependencies & Pick<OutboxDependencies, 'workerStatus'>

/**
 * Watches the jobs that postpone themselves past their expected duration without progress. Any node may run or
 * cancel them next, so only the store decides when the problem ends.
 */
export class PostponedJobs {
  readonly #dependencies: Dependencies
  readonly #watched = new Map<string, Watched>()
  readonly #record: ProcessRecord<PostponedJob[]>
  /** The workers of each application, as last seen. */
  readonly #workers = new BoundedMap<string, string>(applicationsMax)
  #wantsOthers = false
  #timer: TimerHandle | null = null
  #isClosed = false

  constructor(dependencies: Dependencies) {
    this.#dependencies = dependencies
    const snapshot = () => {
      const value = [...this.#watched.values()].map(({ job }) => job)
      const delays = value.map(({ dueMs }) => dueMs - dependencies.scheduler.wallMs())
      return { value, keepMs: Math.max(0, ...delays) + keepAfterDueMs }
    }
    this.#record = new ProcessRecord('postponed', snapshot, dependencies)
  }

  /** Call after a run without progress has postponed its job until `dueMs`. */
  add({ id, application }: StoredMessage, call: Envelope, expectedMs: number, dueMs: number): void {
    const sinceMs = progressedMs(call.runHistory)
    if (sinceMs === undefined || dueMs < sinceMs + expectedMs) return
    const method = `${application}/${call.method}`
    this.#watch({ id, application, method, sinceMs, overdueMs: sinceMs + expectedMs, dueMs })
    this.#record.changed()
    this.#checkLater()
  }

  /** Takes over the jobs of other processes when the workers have changed, as the next run may be hours away. */
  update(queues: readonly JobCounts[]): void {
    for (const { application, delayed, retrying } of queues) {
      if (delayed + retrying === 0) continue
      const workers = String(this.#dependencies.workerStatus?.workersOf?.(application).toSorted())
      if (workers === this.#workers.get(application)) continue
      this.#workers.setNewest(application, workers)
      this.#wantsOthers = true
      this.#checkLater()
    }
  }

  problems(): HealthProblem[] {
    const overdue = [...this.#watched.values()].flatMap(({ job, progress }) =>
      progress ? job : [],
    )
    return [...Map.groupBy(overdue, (job) => job.application)].map(([application, jobs]) => {
      const { id, sinceMs } = jobs.reduce((one, next) => (next.sinceMs < one.sinceMs ? next : one))
      const methods = listNames([...new Set(jobs.map(({ method }) => method))])
      const age = formatAge(this.#dependencies.scheduler.wallMs() - sinceMs)
      return {
        title: `Postponed jobs of ${application} are stuck`,
        detail:
          jobs.length === 1
            ? `the job ${id} of ${methods} has postponed itself without progress for ${age}`
            : `at least ${jobs.length} jobs of ${methods} have postponed themselves without progress, ${id} for ${age}`,
        remedy: `Check what the job is waiting for: "nodosum jobs show ${id}". If the wait is normal, raise expectedDurationMs.`,
        sinceMs,
        subject: { kind: 'queue', name: application },
      }
    })
  }

  close(): Promise<void> {
    this.#isClosed = true
    this.#timer?.cancel()
    return this.#record.close()
  }

  #watch(job: PostponedJob): void {
    const known = this.#watched.get(job.id)
    if (known !== undefined && known.job.sinceMs >= job.sinceMs) {
      if (known.job.sinceMs === job.sinceMs && known.job.dueMs < job.dueMs) known.job = job
      return
    }
    this.#watched.set(job.id, { job })
    const all = [...this.#watched.values()].map((one) => one.job)
    const rivals = all.length > jobsMax ? all : all.filter(({ method }) => method === job.method)
    if (rivals.length <= jobsPerMethodMax) return
    this.#watched.delete(
      rivals.reduce((one, next) => (next.overdueMs < one.overdueMs ? one : next)).id,
    )
  }

  #checkLater(): void {
    if (this.#isClosed || (this.#watched.size === 0 && !this.#wantsOthers)) return
    this.#timer ??= this.#dependencies.scheduler.after(checkIntervalMs, () => void this.#checkAll())
  }

  /** While the store fails, the verdicts stay as they are. Its own check reports the failure. */
  async #checkAll(): Promise<void> {
    if (this.#wantsOthers) {
      this.#wantsOthers = false
      const others = await this.#record.readOthers().catch(() => null)
      this.#wantsOthers ||= others === null
      for (const job of [...(others?.values() ?? [])].flat()) this.#watch(job)
    }
    // One at a time, because the pool is the application's.
    for (const watched of [...this.#watched.values()]) {
      const { id, overdueMs } = watched.job
      if (this.#isClosed || this.#dependencies.scheduler.wallMs() < overdueMs) continue
      const isStuck = await this.#isStuck(watched).catch(() => true)
      if (isStuck || this.#watched.get(id) !== watched) continue
      this.#watched.delete(id)
      this.#record.changed()
    }
    this.#timer = null
    this.#checkLater()
  }

  async #isStuck(watched: Watched): Promise<boolean> {
    const { store, scheduler } = this.#dependencies
    const [{ id, sinceMs }, nowMs] = [watched.job, Math.floor(scheduler.wallMs())]
    const [job] = await store.jobs({ id, nowMs }, { after: 0, limit: 1 })
    const history = job && (parseRecord(job.envelope).runHistory as RunHistory | undefined)
    if (progressedMs(history) !== sinceMs) return false
    if (watched.progress !== undefined && job?.state === 'delayed') return true
    // The envelope does not show the progress of a run that is still going on, or that has failed.
    const record = (await store.records.read(id)).find(({ name }) => name === 'progress')
    const [step] = (await store.shared?.steps(id, 1)) ?? []
    const progress = JSON.stringify([record && parseRecord(record.value).progress, step?.name])
    watched.progress ??= progress
    return watched.progress === progress
  }
}

function progressedMs(history: RunHistory | undefined): number | undefined {
  return history?.progressedMs ?? history?.firstStartedMs
}

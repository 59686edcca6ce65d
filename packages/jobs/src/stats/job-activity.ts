import type { JobReport, Scheduler, StoredMessage } from '@nodosum/kernel'
import {
  BoundedMap,
  errorPattern,
  shortText,
  type TableSizes,
  within,
} from '@nodosum/kernel/internal'
import type { DeliveryFailure, Envelope } from '../ports.ts'
import { ProcessRecord, type ProcessRecordDependencies } from '../records/process-record.ts'
import { type CountsByAge, MinuteCounter, perMinute, windowMs } from './minute-counter.ts'

const applicationsMax = 4_096
/** Per application. */
const errorsMax = 20
/** Twice as many as the overview shows, because an error that is frequent in the cluster can be rare here. */
const errorsReported = 10
const recentMax = 20
const messageLengthMax = 300

type Reported = JobReport['activity'][number]
type Attempt = Pick<StoredMessage, 'id' | 'application' | 'attempts'>

interface ErrorGroup {
  readonly counter: MinuteCounter
  readonly latest: Omit<Reported['errors'][number], 'count'>
}

interface Activity {
  readonly completed: MinuteCounter
  readonly failed: MinuteCounter
  readonly errors: BoundedMap<string, ErrorGroup>
  /** A ring, whose times are monotonic. */
  readonly recent: Reported['recent'][number][]
  nextRecent: number
}

/** One process's activity, as it is saved. Times are milliseconds since the Unix epoch. */
export interface ActivitySnapshot {
  readonly atMs: number
  readonly applications: readonly {
    readonly application: string
    readonly completed: CountsByAge
    readonly failed: CountsByAge
    readonly errors: readonly (ErrorGroup['latest'] & { readonly counts: CountsByAge })[]
    readonly recent: Reported['recent']
  }[]
}

/** With less time between saves, most jobs of a large and quiet cluster would cost a further write. */
const saveSpacingMs = 10_000
/** The overview must load while the database hangs. It then shows what was read last. */
const readTimeoutMs = 400

/** Records the outcomes of recent attempts in memory, because the store deletes a job once it completes. */
export class JobActivity {
  onChange: (() => void) | null = null
  readonly #scheduler: Scheduler
  readonly #applications = new BoundedMap<string, Activity>(applicationsMax)

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  completed({ id, application, attempts }: Attempt, call: Envelope, startedMs: number): void {
    const [activity, atMs] = [this.#of(application), this.#scheduler.nowMs()]
    activity.completed.add(atMs)
    const method = call.method ?? null
    const job = { messageId: id, method, attempts, runMs: atMs - startedMs, atMs }
    activity.recent[activity.nextRecent] = call.runHistory
      ? { ...job, firstStartedMs: call.runHistory.firstStartedMs }
      : job
    activity.nextRecent = (activity.nextRecent + 1) % recentMax
    this.onChange?.()
  }

  failed({ id, application }: Attempt, call: Envelope, failure: DeliveryFailure): void {
    // A job that a busy or draining worker has returned has not failed.
    if (failure.isExcused || (!failure.mayHaveRun && failure.retryAfterMs !== undefined)) return
    const [{ failed, errors }, nowMs] = [this.#of(application), this.#scheduler.nowMs()]
    if (failure.mayHaveRun) failed.add(nowMs)
    const { code, atMs } = failure
    const method = call.method ?? null
    const message = shortText(failure.message, messageLengthMax)
    // A handler's error begins with the name of its node.
    const group = [method, code, errorPattern(message.replace(/^\S+: /, ''))].join(' ')
    const counter = errors.get(group)?.counter ?? new MinuteCounter()
    counter.add(nowMs)
    errors.setNewest(group, {
      counter,
      latest: { group, method, code, message, messageId: id, atMs },
    })
    this.onChange?.()
  }

  /** @param detailed the application whose completed jobs to include */
  report(detailed: string | undefined): JobReport['activity'] {
    const snapshot = this.snapshot()
    return reportActivity(snapshot, snapshot.atMs, detailed)
  }

  snapshot(): ActivitySnapshot {
    const [nowMs, atMs] = [this.#scheduler.nowMs(), this.#scheduler.wallMs()]
    const applications = [...this.#applications.entries()]
      .map(([application, { completed, failed, errors, recent }]) => ({
        application,
        completed: completed.ages(nowMs),
        failed: failed.ages(nowMs),
        errors: [...errors.values()]
          .map((group) => ({ ...group, count: group.counter.total(nowMs) }))
          .filter(({ count }) => count > 0)
          .sort((one, other) => other.count - one.count)
          .slice(0, errorsReported)
          .map(({ latest, counter }) => ({ ...latest, counts: counter.ages(nowMs) })),
        recent: recent.map((job) => ({ ...job, atMs: Math.round(atMs - nowMs + job.atMs) })),
      }))
      .filter(({ completed, errors }) => errors.length + completed.length > 0)
    return { atMs, applications }
  }

  /** Lists the methods of the application's latest errors. */
  failedMethods(application: string): (string | null)[] {
    const errors = this.#applications.get(application)?.errors.values() ?? []
    return [...new Set([...errors].map(({ latest }) => latest.method))]
  }

  countTables(tables: TableSizes): void {
    tables.add('job_caches', this.#applications)
    for (const { errors } of this.#applications.values()) tables.add('job_caches', errors)
  }

  #of(application: string): Activity {
    let activity = this.#applications.get(application)
    if (activity === undefined) {
      const [completed, failed] = [new MinuteCounter(), new MinuteCounter()]
      const errors = new BoundedMap<string, ErrorGroup>(errorsMax)
      activity = { completed, failed, errors, recent: [], nextRecent: 0 }
      this.#applications.setNewest(application, activity)
    }
    return activity
  }
}

/** @param detailed the application whose completed jobs to include */
export function reportActivity(
  snapshot: ActivitySnapshot,
  wallMs: number,
  detailed: string | undefined,
): JobReport['activity'] {
  // The clock of the process that has saved it may be ahead.
  const elapsedMs = Math.max(0, wallMs - snapshot.atMs)
  return snapshot.applications
    .map(({ application, completed, failed, errors, recent }) => ({
      application,
      completed: perMinute(completed, elapsedMs),
      failed: perMinute(failed, elapsedMs),
      errors: errors
        .map(({ counts, ...latest }) => ({
          ...latest,
          count: perMinute(counts, elapsedMs).reduce((sum, count) => sum + count),
        }))
        .filter(({ count }) => count > 0),
      recent: application === detailed ? recent.filter(({ atMs }) => wallMs - atMs < windowMs) : [],
    }))
    .filter(({ completed, errors }) => errors.length > 0 || completed.some(Boolean))
}

/** Keeps each process's activity in the store, so that the overview still counts it after the process has ended. */
export class SavedActivity {
  readonly #record: ProcessRecord<ActivitySnapshot>
  readonly #scheduler: Scheduler
  #others = new Map<string, ActivitySnapshot>()
  #reading: Promise<void> | null = null

  constructor(activity: JobActivity, dependencies: ProcessRecordDependencies) {
    const snapshot = () => ({ value: activity.snapshot(), keepMs: windowMs })
    this.#record = new ProcessRecord('activity', snapshot, dependencies, saveSpacingMs)
    this.#scheduler = dependencies.scheduler
    activity.onChange = () => this.#record.changed()
  }

  /** Reports what the other processes have saved, whether or not they are still running. */
  async report(detailed: string | undefined): Promise<NonNullable<JobReport['saved']>> {
    this.#reading ??= this.#read()
    await within(this.#scheduler, readTimeoutMs, this.#reading)
    return [...this.#others].map(([processId, snapshot]) => ({
      processId,
      activity: reportActivity(snapshot, this.#scheduler.wallMs(), detailed),
    }))
  }

  close(): Promise<void> {
    return this.#record.close()
  }

  async #read(): Promise<void> {
    this.#others = await this.#record.readOthers().catch(() => this.#others)
    this.#reading = null
  }
}

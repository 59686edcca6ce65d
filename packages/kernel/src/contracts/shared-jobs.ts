/** The part of a message store that a local store lacks. */

import type { Families } from './families.ts'
import type { HealthProblem } from './health.ts'
import type { JobCounts, QueueName } from './job-queues.ts'
import type { JobRecord } from './job-records.ts'
import type { DatabaseClient } from './sql-client.ts'
import type { DeadLetter, MessageToStore, StoredJob } from './stored-messages.ts'

/** What a store has of one job at one moment. */
export interface JobSnapshot {
  /** A dead letter may be left out if the job has an outcome. */
  readonly job: StoredJob | DeadLetter | undefined
  /** Its outcome, labels and progress. */
  readonly records: readonly JobRecord[]
}

/** The terms of a job with the caller's own id. */
export interface UniqueKey {
  /** Ends with `~`. The message ids of all jobs with this key start with it. */
  readonly key: string
  /** Takes the place of the key's newest job unless that is running, instead of keeping it. */
  readonly replaces: boolean
  /** `latestOf` knows the job at least until then. */
  readonly expiresMs: number
}

/** A schedule that is stored as a row. */
export interface ScheduleRow {
  readonly key: string
  /** Equal texts mean equal ticks. */
  readonly timing: string
  readonly value: string
  /** The next tick, or 0 while paused. That counts as due, so setting the schedule again keeps it. */
  readonly tickMs: number
  /** Changes whenever the schedule is set. */
  readonly revision: string
}

/** A due schedule, and what becomes of it. */
export interface ScheduleTick {
  readonly schedule: ScheduleRow
  readonly nextMs: number
  readonly job: MessageToStore
  /** Later than the schedule's `tickMs` if ticks were missed. */
  readonly plannedMs?: number | undefined
}

/** How a job of a stored schedule has ended. It holds no application data but the key, and is not encrypted. */
export interface RunEnd {
  /** The key of the schedule. */
  readonly key: string
  readonly messageId: string
  readonly state: 'completed' | 'cancelled' | 'dead'
  readonly finishedMs?: number | undefined
  readonly durationMs?: number | undefined
  readonly errorCode?: string | undefined
}

/** The last recorded job of a stored schedule. */
export interface StoredRun extends Omit<RunEnd, 'key' | 'state'> {
  /** Absent if the job is gone, and its end was not recorded. c972ca16 stores `unknown` when it retries a dead run. */
  readonly state?: StoredJob['state'] | RunEnd['state'] | 'unknown' | undefined
  readonly plannedMs: number
  /** The schedule's timing and next tick when the job was enqueued. */
  readonly timing: string
  readonly nextMs: number
}

/** What the queues of a shared store add to `JobQueues`. */
export interface SharedQueues {
  /** What the last count had to read, including the rows of finished jobs that await vacuum. */
  readonly scannedBytes: number
  /** The jobs whose claim committed after its deadline, and is being undone. */
  readonly unclaimingIds: readonly string[]
  /** Extends the claims of running jobs. Resolves with the ids that others have taken or stopped. */
  renew(
    claims: readonly {
      readonly position: number
      readonly id: string
      readonly attempts: number
    }[],
    untilMs: number,
    /** The ids of the jobs that may have another attempt. Such a job counts as taken if that attempt has completed it. */
    contested: readonly string[],
  ): Promise<readonly string[]>
  /** Sets the listener for jobs that this process makes ready because their ordering key or group has room. */
  watchKeys(onReady: (job: QueueName & { readonly priority: number }) => void): void
  /** Makes the first job of each ordering key or group ready if its wake-up was lost. */
  recoverKeys(nowMs: number): Promise<void>
  /** Wakes the groups that have room, and takes over the waits for a rate. Call it when a process of the store has gone. */
  recoverGroups(): Promise<void>
  /** Returns null if claims obey the `rate` of a group's limit. Otherwise it looks again, and rejects unless they do by now. */
  requireRates(transaction?: DatabaseClient): Promise<void> | null
  /** Uses up a group's rate for the period `perMs` until `forMs` have passed. */
  pauseGroup(
    group: { readonly application: string; readonly key: string; readonly perMs: number },
    nowMs: number,
    forMs: number,
  ): Promise<void>
  /** Finds up to `limit` groups that have jobs which their limit holds back. */
  heldGroups(
    filter: { readonly application?: string | undefined; readonly key?: string | undefined },
    nowMs: number,
    limit: number,
  ): Promise<
    readonly {
      /** The message id of the first such job. */
      readonly id: string
      /** When its rate next lets it start. Null if that is not what it waits for. */
      readonly untilMs: number | null
      readonly isPaused: boolean
    }[]
  >
  /** Makes claims leave at most `max` jobs of an application running, counting those of all processes. */
  limitRunning(application: string, max: number): void
  /** Starts the background work that is due. It is called after each poll. */
  maintain(): void
  /** Updates the store's figures from a count that another node has made. */
  adoptCount(counts: readonly JobCounts[], bytes: number, scannedBytes: number): void
  /** Counts the jobs of the store's other clusters that have no running node. */
  abandoned(nowMs: number): Promise<readonly { readonly cluster: string; readonly count: number }[]>
  /** Reports what keeps the database from reclaiming the rows of finished jobs. `nowMs` is on a monotonic clock. */
  checkVacuum(nowMs: number): Promise<HealthProblem | null>
}

/** All that needs one store for the whole cluster. */
export interface SharedJobs {
  /** The same for all nodes that share the store. */
  readonly id: string
  /** How long a claim excludes other nodes unless it is renewed. */
  readonly leaseMs: number
  readonly queues: SharedQueues
  readonly families: Families
  /** Inserts a job unless its key has an unfinished one. Resolves with the message id of the job that stays. */
  appendUnique(
    message: MessageToStore,
    unique: UniqueKey,
    transaction?: DatabaseClient,
  ): Promise<{ readonly id: string; readonly status: 'added' | 'kept' | 'replaced' }>
  /** Returns the message id of the last job that was stored with a key. */
  latestOf(key: string, transaction?: DatabaseClient): Promise<string | null>
  /** Atomically reads the job with a message id. A unique key stands for its newest pending job, or else its last. */
  snapshot(id: string, nowMs: number, transaction?: DatabaseClient): Promise<JobSnapshot>
  /** Returns those of the message ids that have no pending job. */
  ended(ids: readonly string[]): Promise<readonly string[]>
  /** Finds the pending jobs with a message id or a unique key, oldest first. */
  find(id: string, nowMs: number, transaction?: DatabaseClient): Promise<readonly StoredJob[]>
  /** Reads pending jobs with their payloads. */
  withPayloads(ids: readonly string[], transaction?: DatabaseClient): Promise<readonly StoredJob[]>
  /** Reschedules the jobs that are not running, or deletes them if `dueMs` is null. Resolves with their ids. */
  change(
    ids: readonly string[],
    dueMs: number | null,
    transaction?: DatabaseClient,
    deletion?: {
      /** Each is written together with the deletion of its job. */
      readonly records?: readonly JobRecord[]
      /** Like `records`, for the jobs of stored schedules. */
      readonly runs?: readonly RunEnd[] | undefined
      /** Deletes running jobs too. */
      readonly stops?: boolean | undefined
    },
  ): Promise<readonly string[]>
  /** Deletes a job that has failed or postponed itself, if a later one with its key is due. */
  giveWay(id: string, attempts: number, nowMs: number): Promise<boolean>
  /** Sets the listener for the jobs, with their payloads, that give way in that call or in a claim. Both await it. */
  watchReplaced(listener: (job: StoredJob) => Promise<void>): void
  /**
   * Locks a step's record until the transaction ends. Resolves with its value, which is empty if the step has not
   * finished, or with null if the job is not pending.
   */
  beginStep(step: Omit<JobRecord, 'value'>, transaction?: DatabaseClient): Promise<string | null>
  /** Like `beginStep`. For a step that was begun before and has not finished, it also reads the record `failed <name>`. */
  resumeStep(
    step: Omit<JobRecord, 'value'>,
    transaction?: DatabaseClient,
  ): Promise<{ readonly value: string; readonly failed: string } | null>
  /** Stores a step's value unless it has one. Resolves with the value that stays. */
  finishStep(step: JobRecord, transaction?: DatabaseClient): Promise<string>
  /** Reads a page of a job's finished steps, oldest first. It omits those that it cannot decrypt. `next` is the next page's offset. */
  finishedSteps(
    id: string,
    offset: number,
  ): Promise<{ readonly steps: readonly JobRecord[]; readonly next: number | null }>
  /** Lists the record names of all steps that a job has begun, in the order in which it has begun them. */
  begunSteps(id: string, transaction?: DatabaseClient): Promise<readonly string[]>
  /** Reads the last finished steps of a job, oldest first. */
  steps(id: string, limit: number): Promise<readonly JobRecord[]>
  /** Lists the paused queues: an application, or an application and a method with a space between them. */
  pauses(): Promise<readonly string[]>
  setPaused(name: string, isPaused: boolean): Promise<void>
  /**
   * Records a server's list of subscribers, and may restore it from then on. Null ends that, and leaves the record.
   * A store may ignore a process that was not opened as a server in production.
   */
  recordSubscribers(list: string | null): Promise<void>
  /** Returns the recorded list as this process last saw it, or null if there was none. */
  knownSubscribers(): string | null
  /**
   * Updates `knownSubscribers`, or returns null if that is at most a minute old. With a transaction, it waits for no
   * other connection, and rejects only if it has aborted that transaction.
   */
  refreshSubscribers(transaction?: DatabaseClient): Promise<void> | null
  /** Keeps the next tick of an existing schedule if the timing is the same, or if that tick is due. */
  setSchedule(schedule: ScheduleRow, nowMs: number, transaction?: DatabaseClient): Promise<void>
  removeSchedule(key: string, transaction?: DatabaseClient): Promise<boolean>
  /** Like `setSchedule`, but keeps the value. Resolves with the next tick, or null if there is no such row. */
  retimeSchedule(schedule: Omit<ScheduleRow, 'value'>, nowMs: number): Promise<number | null>
  /** Also voids a claimed tick. Resolves with false if there is no such row. */
  pauseSchedule(key: string): Promise<boolean>
  /** Gives a paused schedule its next tick. Resolves with false unless it is paused and still has this timing. */
  resumeSchedule(schedule: Pick<ScheduleRow, 'key' | 'timing' | 'tickMs'>): Promise<boolean>
  /** Writes the value and ends any claim, unless the stored row no longer has `schedule.revision`. */
  rewriteSchedule(schedule: ScheduleRow, newRevision: string): Promise<boolean>
  /**
   * Lists schedules by key. Both ends of the range are included.
   *
   * @param pattern a regular expression that the keys must match, ignoring case
   */
  schedules(
    from: string,
    to: string,
    limit: number,
    pattern?: string,
  ): Promise<readonly ScheduleRow[]>
  /** Returns due schedules, and hides them from other claims until `untilMs`. */
  claimSchedules(nowMs: number, untilMs: number, limit: number): Promise<readonly ScheduleRow[]>
  /** Advances each schedule and inserts its job atomically, unless the row has changed since it was claimed. */
  fire(ticks: readonly ScheduleTick[]): Promise<void>
  /** Inserts a job as a schedule's last run, and leaves its next tick. Resolves with false if there is no such row. */
  startRun(key: string, job: MessageToStore): Promise<boolean>
  /** Does nothing if the run has completed, or is no longer its schedule's last. Call it before the job leaves its queue. */
  endRun(end: RunEnd): Promise<void>
  /** Atomically reads the last runs of schedules, by key. */
  lastRuns(keys: readonly string[], nowMs: number): Promise<ReadonlyMap<string, StoredRun>>
}

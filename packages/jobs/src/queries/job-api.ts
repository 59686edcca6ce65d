/** The types of `node.jobs`. */
import type { AbortSignal, DatabaseClient, JobCounts, JobState } from '@nodosum/kernel'
import type {
  BulkOptions,
  EventReport,
  Job,
  JobLabels,
  KeptState,
  StoredSchedule,
} from '@nodosum/kernel/internal'
import type { JobStatus, ListedJob } from '../records/job-status.ts'

/** The part of a Standard Schema that carries its types. */
interface Typed<Input, Output> {
  readonly '~standard': {
    readonly types?: { readonly input: Input; readonly output: Output } | undefined
  }
}

/** A job or message method of a contract, such as `reports.export`. */
export interface QueuedMethod<Payload = unknown, Result = unknown, Progress = unknown> {
  readonly kind: 'message'
  readonly application: string
  readonly name: string
  readonly payload: Typed<Payload, unknown>
  readonly result?: Typed<unknown, Result> | undefined
  readonly progress?: Typed<unknown, Progress> | undefined
  readonly keepMs?: number | undefined
}

export interface InTransaction {
  /** Runs the call in your PostgreSQL transaction. */
  readonly transaction?: DatabaseClient | undefined
}

/** A contract, one of its methods, or their names. A `method` that is `undefined` is rejected. */
export type JobQueue =
  | { readonly id: string; readonly implement: unknown }
  | QueuedMethod
  | { readonly application: string; readonly method?: string }

/** Selects the jobs that match all of its fields. A field that is `undefined` is rejected. */
export interface JobSelection {
  /** The caller's own id. */
  readonly id?: string
  /** The `group` of a job's `enqueue` or stored schedule. */
  readonly group?: string
  /** The id of the stored schedule that has enqueued a job. */
  readonly scheduleId?: string
  /** Compared with the time at which a job finished, or else was enqueued. */
  readonly since?: Date
  /** Like `since`, but this time itself is excluded. */
  readonly until?: Date
}

/** The filters and the page of `jobs.list`. Only `id`, `group` and `scheduleId` reject `undefined`. */
export interface JobListOptions<State = JobState | KeptState>
  extends Omit<JobSelection, 'since' | 'until'> {
  /** As in `JobSelection`. */
  readonly since?: Date | undefined
  readonly until?: Date | undefined
  readonly application?: string | undefined
  readonly method?: string | undefined
  /** Default: `waiting`, `delayed`, `running` and `retrying`. */
  readonly state?: State | undefined
  /**
   * Merges all stores and states by the time at which a job finished, or else was enqueued. The unfinished jobs of one
   * store stay in the reverse order of their insertion.
   */
  readonly newestFirst?: boolean | undefined
  /** Adds each job's `payload`, unless the job finishes during the call. A page ends early after 16 MiB. */
  readonly withPayloads?: boolean | undefined
  /** Default: 100; at most 1,000. */
  readonly limit?: number | undefined
  /** The `next` of the previous page. */
  readonly after?: string | undefined
}

/** Like `JobListOptions`, but also for several states. */
export interface JobPageOptions<State = JobState | KeptState>
  extends Omit<JobListOptions, 'state'> {
  /** Default: `waiting`, `delayed`, `running` and `retrying`. Without `newestFirst`, one state follows another. */
  readonly state?: State | readonly State[] | undefined
}

export interface JobCountOptions {
  readonly application?: string | undefined
  /** `undefined` is rejected. */
  readonly group?: string
  /** Adds `completed` and `cancelled`: the jobs that have finished within their method's `keepMs`. */
  readonly withKept?: boolean | undefined
}

/** A page of `jobs.list`. */
export interface JobList<State = JobState | KeptState> {
  readonly jobs: readonly ListedJob<State>[]
  /** Null on the last page. */
  readonly next: string | null
  /** Set if access rules have hidden entries from this page. */
  readonly isRestricted?: true | undefined
}

/** The timing of a stored schedule: either `cron` or `everyMs`. Its jobs have the options of their method. */
export interface StoredScheduleOptions extends InTransaction {
  /** Unique within the method, such as a tenant's id. */
  readonly id: string
  /** A cron expression of five fields, or six with leading seconds. */
  readonly cron?: string | undefined
  /** The IANA time zone of `cron`. Default: `UTC`. */
  readonly timeZone?: string | undefined
  /** An interval from a second to a year. Ticks fall on its multiples since the Unix epoch. */
  readonly everyMs?: number | undefined
  /** The group of its jobs, as in `enqueue`. */
  readonly group?: string | undefined
  /** Ticks with the same key run one at a time, in order. */
  readonly orderingKey?: string | undefined
  readonly headers?: Readonly<Record<string, string>> | undefined
}

/** The result of `jobs.ofEvent`. */
export type EventStatus = EventReport<Omit<JobStatus, 'result' | 'progress'>>

/** The calls for single jobs and stored schedules. An `id` is the one that `enqueue` resolved with. */
export interface JobLookups {
  /** `withPayload` adds the payload, which is not validated. A completed or cancelled job has it only with `keepPayload`. */
  get<Result, Progress, Payload = unknown>(
    method: QueuedMethod<Payload, Result, Progress>,
    id: string,
    options: InTransaction & { readonly withPayload: boolean | undefined },
  ): Promise<(JobStatus<Result, Progress> & { readonly payload?: Payload | undefined }) | null>
  /** Resolves with null if the job is unknown, or has finished longer ago than its method's `keepMs`. */
  get<Result, Progress>(
    method: QueuedMethod<unknown, Result, Progress>,
    id: string,
    options?: InTransaction,
  ): Promise<JobStatus<Result, Progress> | null>
  /** Resolves with null if the job has finished, was cancelled or never existed. */
  get(messageId: string): Promise<(Job & JobLabels) | null>
  /**
   * Resolves with the job's result, however many attempts it takes, and waits through outages of the store.
   *
   * @throws `JOB_FAILED`, `JOB_CANCELLED`, `JOB_NOT_FOUND`; `CANCELLED` when `signal` aborts; an error of `onProgress`
   */
  result<Result, Progress>(
    method: QueuedMethod<unknown, Result, Progress>,
    id: string,
    options?: {
      readonly signal?: AbortSignal | undefined
      /** Gets the current progress, and then each change. It may miss values, but never goes back. */
      readonly onProgress?: ((progress: Progress) => unknown) | undefined
    },
  ): Promise<Result>
  /** Shows each subscriber's job for an `emit` with this `id`. Resolves with null if it is unknown, or older than the event's `keepMs`. */
  ofEvent(
    event: { readonly kind: 'event'; readonly name: string },
    id: string,
  ): Promise<EventStatus | null>
  /** Deletes a job with its waiting descendants, or the replacement of a running one. Resolves with false if nothing was waiting. */
  cancel(method: QueuedMethod, id: string, options?: InTransaction): Promise<boolean>
  cancel(messageId: string): Promise<boolean>
  /** Sets the time of a job's next attempt. A later time defers its expiry too. Resolves like `cancel`. */
  reschedule(
    method: QueuedMethod,
    id: string,
    notBefore: Date,
    options?: InTransaction,
  ): Promise<boolean>
  reschedule(messageId: string, notBefore: Date): Promise<boolean>
  /** Ends a job's delay or backoff. Resolves like `cancel`. If the job is running, that attempt's `postpone` is due at once. */
  runNow(method: QueuedMethod, id: string, options?: InTransaction): Promise<boolean>
  runNow(messageId: string): Promise<boolean>
  /** Creates or changes a schedule that enqueues a job at each tick. Setting it again never adds or skips a tick. */
  setSchedule<Payload>(
    method: QueuedMethod<Payload>,
    payload: NoInfer<Payload>,
    options: StoredScheduleOptions,
  ): Promise<void>
  /** Resolves with false if the schedule is unknown. The jobs of its past ticks stay. */
  removeSchedule(method: QueuedMethod, id: string, options?: InTransaction): Promise<boolean>
  /** Enqueues a schedule's job now, and leaves its next tick. Resolves with the message id, or null if the schedule is unknown. */
  runSchedule(method: QueuedMethod, id: string): Promise<string | null>
  /** Stops a schedule's ticks, even if it is set again. Resolves with false if the schedule is unknown. */
  pauseSchedule(method: QueuedMethod, id: string): Promise<boolean>
  /** Continues from now, without the ticks of the pause. Resolves with false if the schedule is unknown. */
  resumeSchedule(method: QueuedMethod, id: string): Promise<boolean>
  getSchedule<Payload>(
    method: QueuedMethod<Payload>,
    id: string,
  ): Promise<StoredSchedule<Payload> | null>
  /** Lists stored schedules by method and id. `next` is null on the last page. */
  listSchedules(page?: {
    readonly application?: string | undefined
    /** With `application`. */
    readonly method?: string | undefined
    /** Default: 100; at most 1,000. */
    readonly limit?: number | undefined
    /** The `next` of the previous page. */
    readonly after?: string | undefined
  }): Promise<{
    readonly schedules: readonly StoredSchedule[]
    readonly next: string | null
    /** Set if access rules have hidden entries from this page. */
    readonly isRestricted?: true | undefined
  }>
}

/** The calls for an overview of jobs. */
export interface JobOverview {
  /** Without `newestFirst`, it lists store by store: oldest first, but `completed` and `cancelled` jobs newest first. */
  list<State extends JobState | KeptState = JobState>(
    page?: JobPageOptions<State>,
  ): Promise<JobList<JobState | NoInfer<State>>>
  list(page?: JobListOptions<JobState>): Promise<JobList<JobState>>
  /** Counts the jobs of each application that has any. */
  count(
    filter?: JobCountOptions,
  ): Promise<readonly (JobCounts & Partial<Readonly<Record<KeptState, number>>>)[]>
}

/**
 * Looks up and changes the jobs in the stores of all live nodes. A call rejects if a store that may have the job
 * cannot be read, and with `ACL_DENIED` if this node may neither send the job nor use the admin API.
 * Changes must also be allowed by the rules for `nodosum.jobs`.
 */
export interface Jobs extends JobLookups, JobOverview {
  /** Counts jobs by group, and returns the 100 largest groups, largest first. `group` is null for the jobs without one. */
  countGroups(filter?: {
    readonly application?: string | undefined
    readonly method?: string | undefined
    /** Default: `retrying` and `dead`. */
    readonly state?: JobState | undefined
  }): Promise<{
    readonly groups: readonly { readonly group: string | null; readonly count: number }[]
    /** Set if there are more groups, if jobs are hidden or cannot be decrypted, or beyond 100,000 jobs of a store and state. */
    readonly isPartial?: true | undefined
  }>
  /**
   * Like `cancel`, but also for a running job: its handler's `signal` aborts, and its slot is freed.
   *
   * @throws `DELIVERY_UNKNOWN` if the job is deleted, but its worker has not confirmed the abort
   */
  stop(method: QueuedMethod, id: string): Promise<boolean>
  stop(messageId: string): Promise<boolean>
  /** Runs jobs now, and resolves with their count. Default: the `retrying` and the `dead` ones. It skips, and logs, a dead letter that ran a step after `isLastAttempt` was true. */
  retryAll(
    queue: JobQueue,
    options?: BulkOptions<'retrying' | 'dead' | 'delayed' | 'waiting'> & {
      /** Gives these jobs, and the queue's stored schedules, the contract's current options. A call's own options stay. The state `waiting` requires this. */
      readonly refreshOptions?: boolean | undefined
    },
  ): Promise<number>
  /** Deletes jobs, and resolves with their count. Default: all that are neither running nor dead. */
  cancelAll(
    queue: JobQueue,
    options?: BulkOptions<'waiting' | 'retrying' | 'delayed'>,
  ): Promise<number>
  /**
   * Deletes kept jobs with their results before their `keepMs` ends, and resolves with their count.
   * Only `state: 'dead'` deletes dead letters.
   */
  purge(
    queue: JobQueue,
    options?: JobSelection & Omit<BulkOptions<KeptState | 'dead'>, 'group'>,
  ): Promise<number>
  /** Starts no further jobs of the queue on any node, across restarts. Running jobs continue. */
  pause(queue: JobQueue): Promise<{
    /** The nodes that keep starting its jobs, because they have another store. */
    readonly ignoredBy: readonly string[]
    /** The nodes that did not respond. They learn of the pause from the store. */
    readonly unconfirmed: readonly string[]
  }>
  /** Ends a pause. Resolves with false if this very queue was not paused. */
  resume(queue: JobQueue): Promise<boolean>
  /** Lists the paused queues. `method` is absent if the whole application is paused. */
  paused(): Promise<readonly { readonly application: string; readonly method?: string }[]>
}

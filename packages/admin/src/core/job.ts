import type { FailedDelivery, JobState } from '@nodosum/kernel'
import type {
  ChildrenReport,
  EventReport,
  GroupHold,
  JobLabels,
  JobMethod,
  MissingNode,
  Job as UnfinishedJob,
} from '@nodosum/kernel/internal'

/** A failed attempt, without the fields that only its retry needs. */
interface JobFailure extends Pick<FailedDelivery, 'atMs' | 'code' | 'message' | 'name' | 'stack'> {
  readonly privateRanges?: readonly (readonly number[])[] | undefined
}

/** A job without its payload. Its labels, own id and preview need the `payloads` scope. */
export interface Job extends Omit<UnfinishedJob, 'failures'>, JobLabels {
  /** The caller's own id, in a list. */
  readonly ownId?: string | undefined
  /** The payload as one line of at most 120 characters. Only a list with `previews` has it. */
  readonly preview?: string | undefined
  /** A list includes only the last failure, without its stack. */
  readonly failures: readonly JobFailure[]
}

/** A job that is unfinished, or has finished within its method's `keepMs`. */
export interface KeptJob extends Omit<Job, 'state'> {
  readonly state: JobState | 'completed' | 'cancelled'
  /** When the job completed, was cancelled or was dead-lettered. */
  readonly finishedMs?: number | null | undefined
}

/** What a job has produced so far. All of it is application data. */
export interface JobResult {
  /** The caller's own id, or else the message id. */
  readonly id: string
  readonly progress?: unknown
  readonly result?: unknown
  /** The last 100 finished steps, oldest first. Null if they are in a database that this node does not use. */
  readonly steps: readonly { readonly name: string; readonly result?: unknown }[] | null
}

/** The jobs of an application, or of one of its methods. */
export interface Queue {
  readonly application: string
  readonly method?: string | undefined
}

/** One page of the cluster's jobs. */
export interface JobPage<Row = Job> {
  readonly jobs: readonly Row[]
  /** The `after` cursor for the next page; null on the last page. */
  readonly next: string | null
  /** If absent or empty, every store was read. */
  readonly missing?: readonly MissingNode[] | undefined
  /** Set if the access rules limit this node to the jobs that it may send. Others are omitted. */
  readonly isRestricted?: true | undefined
}

/** The number of jobs in each group. */
export interface JobGroups extends Pick<JobPage, 'missing' | 'isRestricted'> {
  /** The largest 100, largest first. Null stands for the jobs without a group. */
  readonly groups: readonly { readonly group: string | null; readonly count: number }[]
  /** Set if some jobs or groups were not counted. */
  readonly isPartial?: boolean | undefined
}

/** The groups whose limit holds jobs back. */
export interface JobHolds extends Pick<JobPage, 'missing' | 'isRestricted'> {
  /** `reason` completes "The group waits …". */
  readonly holds: readonly (GroupHold & { readonly reason: string })[]
  /** Set if there are more. */
  readonly isPartial?: true | undefined
}

/** The events with one id. */
export interface JobEvents extends Pick<JobPage, 'missing' | 'isRestricted'> {
  readonly events: readonly EventReport<KeptJob>[]
}

/** The children of one job. */
export interface JobChildren extends Pick<JobPage, 'isRestricted'> {
  readonly calls: readonly ChildrenReport<KeptJob>[]
}

/** The methods that can have jobs. */
export interface JobMethods extends Pick<JobPage, 'isRestricted'> {
  readonly methods: readonly JobMethod[]
  /** The applications that may have further methods, because no worker has named them. */
  readonly incomplete: readonly string[]
}

/** The jobs with an id, and the latest jobs of the schedule or group of that name. */
export interface JobMatches extends Pick<JobPage, 'missing' | 'isRestricted'> {
  readonly jobs: readonly KeptJob[]
  /** The applications of which some methods may not have been searched for an own id. */
  readonly incomplete: readonly string[]
  /** Set if the schedule or group may have further jobs, which a filtered list finds. */
  readonly hasMore?: true | undefined
  /** Set if groups and schedules were not searched, because the caller lacks this scope. */
  readonly missingScope?: 'payloads' | undefined
}

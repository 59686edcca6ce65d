import type { JobState } from '@nodosum/kernel'

/** A stored at-least-once message, without its payload. Times are Unix milliseconds. */
export interface Job {
  readonly messageId: string
  /** The caller's own id, in a list. It needs the `payloads` scope, as do the next three fields. */
  readonly ownId?: string | undefined
  readonly group?: string | undefined
  /** The id of the stored schedule that has enqueued the job. */
  readonly scheduleId?: string | undefined
  /** The payload as one line of at most 120 characters. Only a list with `previews` has it. */
  readonly preview?: string | undefined
  readonly application: string
  /** Null for an application without a contract. */
  readonly method: string | null
  readonly state: JobState
  /** The node that read the job from its store. */
  readonly node: string
  /** The node that runs the attempt, and when it started. Absent if they are not known. */
  readonly worker?: string | undefined
  readonly startedMs?: number | undefined
  /** When the job's first run started, if it has had several. */
  readonly firstStartedMs?: number | undefined
  readonly priority: number
  readonly attempts: number
  readonly deliveriesMax: number | null
  /** A list includes only the last failure. */
  readonly failures: readonly {
    readonly atMs: number
    readonly code: string
    readonly message: string
    /** The type of the handler's error. */
    readonly name?: string | undefined
    /** With its causes. A list omits it. */
    readonly stack?: string | undefined
    readonly privateRanges?: readonly (readonly number[])[] | undefined
  }[]
  readonly acceptedMs: number
  /** When the next attempt is due, if one is scheduled. */
  readonly runAtMs: number | null
  /** Null if the job never expires. */
  readonly expiresMs: number | null
  readonly payloadBytes: number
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

/** The methods that can have jobs. */
export interface JobMethods extends Pick<JobPage, 'isRestricted'> {
  readonly methods: readonly {
    readonly application: string
    readonly method: string
    /** Whether it is known to have jobs. A `message()` has them only if it is sent at least once. */
    readonly isJob: boolean
  }[]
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

/** A node whose jobs are missing from a result. */
export interface MissingNode {
  readonly node: string
  readonly reason: string
}

/** The application data of a job. */
export interface JobData {
  readonly payload: unknown
  readonly headers: object
  /** A node id or a node selector. */
  readonly to: unknown
}

/** Jobs and dead letters as users see them. The jobs layer provides them, and the admin API shows them. */
import type { ChildState } from './families.ts'
import type { JobState } from './job-queues.ts'
import type { FailedDelivery } from './stored-messages.ts'

/** The event that a job handles, with the `id` of its `emit`, or the message id of its parent. */
export type JobCause =
  { readonly event: string; readonly id?: string | undefined } | { readonly parent: string }

/** A job that has not finished. Times are milliseconds since the Unix epoch. */
export interface Job {
  /** The id that `send` resolved with. */
  readonly messageId: string
  readonly application: string
  /** The contract method; null for an untyped message. */
  readonly method: string | null
  readonly state: JobState
  /** The node that read the job from its store. */
  readonly node: string
  /** For a running job: the node that runs it, and when this attempt started. Absent if they are not known. */
  readonly worker?: string | undefined
  readonly startedMs?: number | undefined
  /** When the job's first run started. Set once a run has failed, or has been postponed or interrupted. */
  readonly firstStartedMs?: number | undefined
  readonly cause?: JobCause | undefined
  /** Set on a delayed job that sleeps in `context.children`. */
  readonly isWaitingForChildren?: true | undefined
  /** Set on a dead job whose own id has been enqueued again. Retrying it would run an old payload after a newer one. */
  readonly isSuperseded?: true | undefined
  readonly priority: number
  /** The attempts so far, including a running one. */
  readonly attempts: number
  /** Null if the job's encryption key is missing. */
  readonly deliveriesMax: number | null
  /** Oldest first. A list has only the last one, without its stack. */
  readonly failures: readonly FailedDelivery[]
  readonly acceptedMs: number
  /** When the next attempt is or was due. Null for a running or dead job. */
  readonly runAtMs: number | null
  /** Null if the job never expires. */
  readonly expiresMs: number | null
  readonly payloadBytes: number
}

/** The states of a job that has finished within its method's `keepMs`. */
export type KeptState = 'completed' | 'cancelled'

/** The names that a job shares with others. They are application data. */
export interface JobLabels {
  /** The `group` of its `enqueue` or stored schedule. */
  readonly group?: string | undefined
  /** The id of the stored schedule that has enqueued it. */
  readonly scheduleId?: string | undefined
}

/** What has become of the jobs of an event with an id. */
export interface EventReport<Status> {
  readonly event: string
  readonly emittedMs: number
  /** One for each subscriber. It is `unknown` if it has left no outcome, as after a purge. */
  readonly jobs: readonly (
    | Status
    | (Pick<Job, 'application' | 'method' | 'messageId'> & { readonly state: 'unknown' })
  )[]
  /** Set if access rules have hidden subscribers. */
  readonly isRestricted?: true | undefined
}

/** The children of one call of `context.children`. */
export interface ChildrenReport<Status> {
  /** The name of the call. It is application data. */
  readonly name?: string | undefined
  readonly application: string
  readonly method: string
  readonly count: number
  readonly states: Readonly<Partial<Record<ChildState, number>>>
  /** The first 20. */
  readonly dead: readonly Status[]
}

export interface BulkOptions<State> {
  /** Only the jobs of this group. `undefined` is rejected, as for `state`. */
  readonly group?: string
  readonly state?: State
  /** Counts the matches without changing them. */
  readonly dryRun?: boolean | undefined
}

/** A job that could not be delivered. Times are milliseconds since the Unix epoch. */
export interface ListedLetter {
  /** The id that `send` resolved with. */
  readonly messageId: string
  readonly application: string
  /** The contract method; null for an untyped message. */
  readonly method: string | null
  /** A node id or a node selector. */
  readonly to: unknown
  /** The code of the error that dead-lettered the message, such as `ERR_NODOSUM_EXPIRED`. */
  readonly reason: string
  /** Number of delivery attempts in which the handler may have run. */
  readonly attempts: number
  /** Failed deliveries, oldest first; at most 100. */
  readonly failures: readonly FailedDelivery[]
  readonly acceptedMs: number
  readonly diedMs: number
  readonly payloadBytes: number
  readonly headers: Readonly<Record<string, string>>
  readonly correlationId: string | null
  /** Set if the encryption key is not in `payloadKeys`: its id. Method, target and headers are unknown. */
  readonly missingKey?: string | undefined
  /** Pagination cursor: pass it as `after` to `list` for the next page. */
  readonly position: number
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

/** A method that can have jobs. */
export interface JobMethod {
  readonly application: string
  readonly method: string
  /** Whether it is known to have jobs. A `message()` has them only if it is sent at least once. */
  readonly isJob: boolean
}

/** The store of one or more live nodes. */
export interface JobStoreNodes {
  /** Null if the store has only one node, or if its node cannot identify it. */
  readonly sharedId: string | null
  /** The nodes to ask, in this order. */
  readonly nodes: readonly string[]
  /** Why none of them can be asked. */
  readonly problem: string | null
}

/** Why the waiting jobs of one application and group do not start. */
export interface GroupHold {
  readonly application: string
  /** Absent if it cannot be decrypted, or the reader may not see it. */
  readonly group?: string | undefined
  /** `pause` follows a `postpone` with `wholeGroup`. */
  readonly waitsFor: 'concurrency' | 'rate' | 'pause'
  /** When the next job may start. Null if that depends on the running jobs, or is now. */
  readonly untilMs: number | null
  /** The limits of the group's first waiting job. */
  readonly groupConcurrencyMax?: number | undefined
  readonly groupRate?: { readonly max: number; readonly perMs: number } | undefined
  /** The node that has read it from its store. */
  readonly node: string
}

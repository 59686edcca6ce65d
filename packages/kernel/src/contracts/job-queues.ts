/** The part of a message store that keeps one queue per application and route. */
import type { DatabaseClient } from './sql-client.ts'

/**
 * Identifies a queue. A route stands for the workers that may run its jobs, and is opaque to the store, except
 * for two: `unrouted` has the jobs that were stored without a route, and `lost` those whose claim has lapsed.
 */
export interface QueueName {
  readonly application: string
  readonly route: string
}

/** The position of a job among the queues. */
export interface Placement {
  readonly route: string
  /** Jobs with a higher priority are claimed first. */
  readonly priority: number
  /** In a shared store: of the jobs of one application with this key, only the oldest can be claimed. */
  readonly orderingKey?: string | undefined
  /** In a shared store: the job starts only while fewer than `max` jobs of its application with this `key` are running. */
  readonly groupLimit?:
    | {
        readonly key: string
        readonly max: number
        /** It also waits until fewer than `max` of those with the same `perMs` have started within that time. */
        readonly rate?: { readonly max: number; readonly perMs: number } | undefined
      }
    | undefined
  /** Whether a worker may be running the job. */
  readonly isRunning: boolean
}

/** A job is `delayed` until its first attempt is due, `retrying` until a later one is, and then `waiting`. */
export type JobState = 'waiting' | 'delayed' | 'running' | 'retrying' | 'dead'

/** The number of an application's jobs in each state. */
export interface JobCounts extends Readonly<Record<JobState, number>> {
  readonly application: string
  /** When the job that has waited longest became due, or was released by its group's limit, in Unix milliseconds. Null if there is none. */
  readonly oldestDueMs: number | null
  /** @internal The absent nodes that waiting jobs are addressed to. A store does not set it. */
  readonly goneNodes?: readonly string[] | undefined
  /** @internal Who has the unfinished jobs, or what hides them from claims. Only PostgreSQL's background count sets it. */
  readonly holds?:
    | {
        /** The waiting jobs behind their group's limit, and behind their ordering key. */
        readonly group: number
        readonly orderingKey: number
        /** The running jobs whose worker is known. */
        readonly workers: readonly (readonly [node: string, count: number])[]
      }
    | undefined
}

/** Queue operations. A job is ready to be claimed when its due time is 0. */
export interface JobQueues {
  /**
   * Makes due jobs ready, moves lapsed claims to `lost` and expired jobs to `unrouted`.
   *
   * @returns the queues with ready jobs, each with its first job's rank, and the next due time
   */
  poll(nowMs: number): Promise<{
    readonly ready: readonly (QueueName & {
      readonly priority: number
      readonly position: number
    })[]
    readonly nextDueMs: number | null
    /** In a shared store: the paused queues and the time of the next stored schedule, if there are any. */
    readonly pauses?: readonly string[] | undefined
    readonly nextTickMs?: number | undefined
    /** The time by the store's own clock, if it has one. Idle nodes take turns to poll by it. */
    readonly clockMs?: number | undefined
  }>
  /**
   * @param isDormant selects the routes whose jobs do not count toward `oldestDueMs`. It marks the background count,
   * which may show another node's changes to many dead letters some seconds late
   */
  count(
    nowMs: number,
    isDormant?: (route: string, application?: string) => boolean,
  ): Promise<readonly JobCounts[]>
  /**
   * Like `count`, but also counts the entries of the `KeptLists` that start with a prefix. A job that finishes during
   * the call is counted once, and so is one that has both its row and its outcome.
   */
  countWithKept(
    nowMs: number,
    prefix: string,
  ): Promise<{
    readonly stored: readonly JobCounts[]
    readonly kept: readonly (readonly [list: string, count: number])[]
  }>
  /** Deletes a job. Resolves with false if it is running, dead or unknown. */
  cancel(id: string): Promise<boolean>
  /** Sets a job's due time, and defers its expiry as much. Resolves like `cancel`. */
  reschedule(id: string, dueMs: number): Promise<boolean>
  /** Resolves with a pending job's priority, which `raisePriority` may have changed, or with null. */
  priorityOf(id: string): Promise<number | null>
  /**
   * Gives those of an application's jobs that are not running at least this priority, until they are next put back.
   * The earlier jobs of their ordering keys get it too, or at least the first of each key, because those have to run first.
   */
  raisePriority(application: string, ids: readonly string[], priority: number): Promise<void>
  /** Marks a job until its next attempt is claimed. See `wokenMs` of a settlement. */
  markWoken(id: string, transaction?: DatabaseClient): Promise<void>
}

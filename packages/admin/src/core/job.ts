import type { JobState } from '@nodosum/kernel'

/** A stored at-least-once message, without its payload. Times are Unix milliseconds. */
export interface Job {
  readonly messageId: string
  readonly application: string
  /** Null for an application without a contract. */
  readonly method: string | null
  readonly state: JobState
  /** The node that read the job from its store. */
  readonly node: string
  readonly priority: number
  readonly attempts: number
  readonly deliveriesMax: number | null
  /** A list includes only the last failure. */
  readonly failures: readonly {
    readonly atMs: number
    readonly code: string
    readonly message: string
  }[]
  readonly acceptedMs: number
  /** When the next attempt is due, if one is scheduled. */
  readonly runAtMs: number | null
  readonly expiresMs: number
  readonly payloadBytes: number
}

/** One page of the cluster's jobs. */
export interface JobPage {
  readonly jobs: readonly Job[]
  /** The `after` cursor for the next page; null on the last page. */
  readonly next: string | null
  /** If absent or empty, every store was read. */
  readonly missing?: readonly MissingNode[] | undefined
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

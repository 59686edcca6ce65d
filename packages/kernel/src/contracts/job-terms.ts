/** What the node that holds a job's claim tells the worker about one attempt. */
export interface JobTerms {
  /** Whether the worker has reserved a slot for the job, and for which isolation. */
  readonly hasSlot: boolean
  readonly isolation: number
  /** The sender's monotonic clock, and how long the job may wait at the worker. */
  readonly sentMs: number
  readonly startWithinMs: number
  /** The handler timeout; 0 for none. */
  readonly timeoutMs: number
  /** The node that enqueued the job, if another node delivers it. `from` is empty if it was not recorded. */
  readonly sender: { readonly from: string; readonly identity: string | null } | null
  /** Whether a failure dead-letters the job. */
  readonly isLast?: boolean | undefined
  /** Whether a crash dead-letters the job. Default: `isLast`. */
  readonly isFragile?: boolean | undefined
  /** How often in a row the job has crashed, up to 7. */
  readonly crashes?: number | undefined
  /** The handler sees the idempotency key as `context.key`, whether or not this worker owns it. */
  readonly isKeyImplied?: boolean | undefined
  /** The name of the event that has caused the job. */
  readonly event?: string | undefined
  /** `id` is the caller's own id or empty. If `plannedMs` is above 0, it is the id of the job's stored schedule. */
  readonly features?:
    | { readonly isKept: boolean; readonly id: string; readonly plannedMs: number }
    | undefined
}

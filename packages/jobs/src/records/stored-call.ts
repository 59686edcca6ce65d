import type { JobCause } from '@nodosum/kernel/internal'
import type { JobOptions, LaneClass, Target } from '@nodosum/messaging'

/** The envelope of a job, stored as JSON beside the payload. */
export interface StoredCall extends Omit<JobOptions, 'expiresInMs'> {
  readonly to: Target
  /** Set if `to` names an owner only because of the idempotency key. */
  readonly isOwnerImplied?: true | undefined
  readonly lane: string
  readonly class: LaneClass
  readonly method: string | null
  /** Whether the payload is CBOR. */
  readonly cbor: boolean
  readonly deliveriesMax: number
  /** Earliest delivery time, in milliseconds since the Unix epoch. */
  readonly notBeforeMs?: number | undefined
  readonly headers?: Readonly<Record<string, string>> | undefined
  readonly correlationId?: string | undefined
  readonly idempotencyKey?: string | undefined
  readonly group?: string | undefined
  readonly orderingKey?: string | undefined
  /** In a shared store: the node that enqueued the message, for the access rules. */
  readonly sender?: { readonly from: string; readonly identity: string | null } | undefined
  /** Set if the message is part of a broadcast, so that the access rules for broadcasts apply. */
  readonly isBroadcast?: true | undefined
  /** Set on the copy for a member without a disk, which nobody needs unless that member returns. */
  readonly isDisposable?: true | undefined
  /** The job options that the call set itself, rather than its contract. Absent in jobs that earlier releases have stored. */
  readonly ownOptions?: readonly string[] | undefined
  readonly features?: JobFeatures | undefined
  /** On the job of an event: the digest of the list that its emitter followed, unless a tag announces it to the workers. */
  readonly subscribers?: string | undefined
}

/** The part of an envelope that marks a job of `job()`, or one with the caller's own id. */
export interface JobFeatures {
  /** How long the finished job is kept. */
  readonly keepMs: number
  readonly hasResult?: true | undefined
  readonly keepsPayload?: true | undefined
  /** The caller's own id. */
  readonly id?: string | undefined
  readonly cause?: JobCause | undefined
  /** In a family: the `keepMs` of the job's method, and that of the family. */
  readonly ownKeepMs?: number | undefined
  readonly familyKeepMs?: number | undefined
  /** For a tick of a stored schedule. */
  readonly schedule?: { readonly id: string; readonly plannedMs: number } | undefined
}

import type { LaneClass } from '../ports.ts'
import type { EventBatch } from './event-batch.ts'
import type { JobOptions } from './job-options.ts'
import type { Target } from './target.ts'

/** Timeout of one delivery attempt. */
export const deliveryMsMax = 86_400_000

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
  /** On the job of an event: the digest of its emitter's subscribers, unless a tag announces it to the workers. */
  readonly subscribers?: string | undefined
}

/** What `job()` and `enqueue` add to the options of a send, once those have been checked. */
export interface JobTicket {
  readonly features?: JobFeatures | undefined
  readonly group?: string | undefined
  readonly ownId?: OwnIdTerms | undefined
  /** Set on the jobs of an event. */
  readonly batch?: EventBatch | undefined
}

/** The part of an envelope that marks a job of `job()`, or one with the caller's own id. */
export interface JobFeatures {
  /** How long the finished job is kept. */
  readonly keepMs: number
  readonly hasResult?: true | undefined
  readonly keepsPayload?: true | undefined
  /** The caller's own id. */
  readonly id?: string | undefined
  /** For a tick of a stored schedule. */
  readonly schedule?: { readonly id: string; readonly plannedMs: number } | undefined
}

/** The terms of one `enqueue` with the caller's own id. The store's answer is written to `status`. */
export interface OwnIdTerms {
  readonly replaces: boolean
  status: 'added' | 'kept' | 'replaced'
}

/** Whether the job is pinned to one of the nodes that share a store. See `MessageStore.due`. */
export function isPinnedId(messageId: string | null): boolean {
  return messageId?.startsWith('pin-') === true
}

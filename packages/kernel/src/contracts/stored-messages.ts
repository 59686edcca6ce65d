/** The rows of a job store. Times are milliseconds since the Unix epoch. */
import type { JobState, Placement } from './job-queues.ts'

/** A message to store until its handler has finished. */
export interface MessageToStore {
  /** Stays the same across redeliveries. The caller must make it unique. */
  readonly id: string
  /** The application that handles the message. */
  readonly application: string
  /** Delivery metadata, opaque to the store. */
  readonly envelope: string
  readonly payload: Uint8Array
  readonly acceptedMs: number
  readonly expiresMs: number
  /** When a poll makes the message ready. 0 if it is ready at once. */
  readonly dueMs: number
  /**
   * Number of delivery attempts started. Pass 1 to deliver the message right away, without claiming it
   * through `due`.
   */
  readonly attempts: number
  /** True if the message replaces one that is deleted afterwards. Size limits must not reject it. */
  readonly isReplacement?: boolean | undefined
  /** Default: the route `unrouted`. */
  readonly placement?: Placement | undefined
  /** The failed attempts on the node that handed the message off. */
  readonly failures?: readonly FailedDelivery[] | undefined
  /** Lets a shared store insert a ready job as claimed by its sender, unless it would overtake another. @internal */
  readonly claimOffer?:
    | {
        /** Call at most once, just before the write. Returns null if the sender has no free slot. */
        take(): { readonly nowMs: number; readonly untilMs: number; readonly worker: string } | null
        /** Call before `append` resolves, if the job has been stored as claimed. */
        confirm(): void
      }
    | undefined
}

/** A failed delivery attempt. */
export interface FailedDelivery {
  readonly atMs: number
  /** An error code. */
  readonly code: string
  readonly message: string
  /** Set if the worker was lost during the attempt. */
  readonly isCrash?: true | undefined
  /** Set on a rejected payload that cost no attempt: hashes of the worker processes that the job now avoids. */
  readonly rejectedBy?: readonly number[] | undefined
  /** For a job with `crashesMax`: its crashes up to and including this attempt. */
  readonly crashes?: number | undefined
  /** The type of the handler's error, such as `TypeError`. */
  readonly name?: string | undefined
  /** The stack trace of the handler's error, followed by those of its causes. */
  readonly stack?: string | undefined
  /** The start and end offsets of the keys, own ids and step names that Nodosum quotes in `message`. Logs hide them. */
  readonly privateRanges?: readonly (readonly [start: number, end: number])[] | undefined
}

/** A message as read from the store. */
export interface StoredMessage extends MessageToStore {
  /**
   * Insertion order: later messages have higher positions. After a failover or a restore, a database can
   * assign the same position to another message, so only `id` identifies a message.
   */
  readonly position: number
  /** Failed attempts, oldest first. */
  readonly failures: readonly FailedDelivery[]
  /** The due time of the latest delay, retry or reschedule. */
  readonly runAtMs?: number | undefined
  /** In a claim: its place among the positions, if it has gone behind later messages. */
  readonly turn?: number | undefined
  /** In a claim: the key of its `Placement.groupLimit`. */
  readonly groupKey?: string | undefined
  /** In a claim: set if that limit has a `rate`. */
  readonly hasGroupRate?: true | undefined
  /** Whether `JobQueues.markWoken` has marked it. A local store tells that in `claimForHandoff`, and when `jobs` finds an `id`. */
  readonly isWoken?: boolean | undefined
}

/** A pending message without its payload. */
export interface StoredJob extends Omit<StoredMessage, 'payload' | 'dueMs'> {
  readonly payloadBytes: number
  /** Only if the query has `withPayload`. */
  readonly payload?: Uint8Array | undefined
  readonly state: JobState
  readonly runAtMs: number
  /** For a running job in a shared store: the `worker` of its claim, and the time of the claim. */
  readonly worker?: string | undefined
  readonly startedMs?: number | undefined
}

/** A message in the dead-letter queue. It is no longer retried. */
export interface DeadLetter extends Omit<StoredMessage, 'payload' | 'dueMs'> {
  readonly payloadBytes: number
  readonly diedMs: number
  /** The code of the error that dead-lettered the message. */
  readonly reason: string
  /** The id of the message's encryption key, if that key is unavailable. `envelope` is then empty. */
  readonly missingKey?: string | undefined
}

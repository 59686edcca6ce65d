/** The storage interface behind the outbox. Times are milliseconds since the Unix epoch. */

import type { Logger } from '../core/logger.ts'
import type { NodosumError } from '../core/nodosum-error.ts'
import type { JobQueues, JobState, Placement, QueueName } from './job-queues.ts'
import type { JobRecords } from './job-records.ts'
import type { LockStore } from './lock-store.ts'
import type { NodeRegistry } from './node-registry.ts'
import type { SharedJobs } from './shared-jobs.ts'
import type { DatabaseClient, SqlClient } from './sql-client.ts'
import type {
  DeadLetter,
  FailedDelivery,
  MessageToStore,
  StoredJob,
  StoredMessage,
} from './stored-messages.ts'

/** Identifies the claim that a settlement belongs to, so that the store can ignore a stale one. */
interface Claim {
  /** The message id. If another message now has the same position, the store must not modify it. */
  readonly id: string
  /** The message's `attempts` when it was claimed. */
  readonly attempts: number
  /** The latest lease expiry that the claimant has requested. */
  readonly untilMs: number
  /** Whether the job is stored as running. Set for a shared store, which checks it together with `attempts`. */
  readonly isRunning?: boolean | undefined
  /**
   * Set if the job was claimed from the route `lost`. A shared store checks that it is still there, because an
   * attempt that was taken back leaves its number to the next one.
   */
  readonly isLost?: true | undefined
  /** Set if the job has a `groupKey`. The store then wakes the next job of that group. */
  readonly group?: { readonly application: string; readonly key: string } | undefined
}

/**
 * The outcome of a delivery attempt: ack, retry or dead-letter. A store must check `claim` if it is shared or
 * can reuse positions. For `delivered`, the stored id must match. For the other kinds, `attempts` must match
 * too, and the stored due time must not be after `untilMs`.
 */
export type Settlement = {
  readonly claim?: Claim | undefined
} /** Ack: the handler has finished, so the message is deleted. */ & (
  | {
      readonly kind: 'delivered'
      /** A call of `due` is likely to follow, so a shared store may write both together. */
      readonly precedesClaim?: boolean | undefined
    }
  /** Retry: the message is due again at `dueMs`, or ready at once if that is 0. */
  | {
      readonly kind: 'postponed'
      readonly dueMs: number
      /** Default: the message stays in its queue. */
      readonly placement?: Placement | undefined
      /** Is added to the expiry. */
      readonly deferredMs?: number | undefined
      /** In a shared store: the job has failed, so a replacement that commits later ends it. */
      readonly givesWay?: boolean | undefined
      /** When it is due, the job goes behind those that are ready then. */
      readonly goesBehind?: boolean | undefined
      /** Replaces `dueMs`, and cancels `deferredMs`, if `JobQueues.markWoken` has marked the job. */
      readonly wokenMs?: number | undefined
      /** Replaces the envelope. */
      readonly envelope?: string | undefined
      readonly attempts: number
      readonly failures: readonly FailedDelivery[]
    }
  /** Moves the message to the dead-letter queue. */
  | {
      readonly kind: 'dead'
      /** Replaces the envelope. */
      readonly envelope?: string | undefined
      /** Deletes the message instead. */
      readonly isDiscarded?: boolean | undefined
      readonly diedMs: number
      readonly reason: string
      readonly failures: readonly FailedDelivery[]
    }
)

/** Selects the dead letters that match all given fields. */
export interface DeadLetterFilter {
  readonly id?: string | undefined
  readonly application?: string | undefined
  /** An error code. */
  readonly reason?: string | undefined
  /** Matches messages that were dead-lettered before this time. */
  readonly beforeMs?: number | undefined
}

/** Describes the rows that the caller of a list wants. A store may use it to skip the others, or ignore it. */
export interface ListHint {
  /** A part of the envelope's JSON. An envelope that is not JSON must not be skipped. */
  readonly text?: string | undefined
  /** The field `group` of the envelope. Set only if it is all that the caller selects by. */
  readonly group?: string | undefined
  /** A message id whose row is wanted even without `text`. */
  readonly id?: string | undefined
  /** Bounds of `acceptedMs`, or of a dead letter's `diedMs`. The upper one is excluded. */
  readonly sinceMs?: number | undefined
  readonly untilMs?: number | undefined
}

/** The rows of a page that have the same application, envelope and state. */
export interface GroupTally {
  readonly application: string
  readonly envelope: string
  readonly state: JobState
  readonly ids: readonly string[]
  readonly firstRunAtMs: number
  readonly lastPosition: number
}

/** Reads a store from its newest rows backwards. */
export interface NewestRows {
  /**
   * Examines the `scanMax` pending jobs with the highest positions that have the application and one of the states, and
   * returns up to `limit` of them, highest first. The hint never skips the last one, so the caller can go on from there.
   */
  jobs(
    filter: {
      readonly nowMs: number
      readonly application: string | undefined
      readonly states: readonly Exclude<JobState, 'dead'>[]
      /** The store may include the payloads of up to this size. */
      readonly payloadBytesMax: number | undefined
      readonly hint: ListHint
    },
    page: { readonly before: number; readonly limit: number; readonly scanMax: number },
  ): Promise<{ readonly rows: readonly StoredJob[]; readonly hasMore: boolean }>
  /** Lists dead letters by `diedMs` and then by position, highest first. */
  deadLetters(
    filter: { readonly application: string | undefined; readonly hint: ListHint },
    page: { readonly before: Pick<DeadLetter, 'diedMs' | 'position'>; readonly limit: number },
  ): Promise<readonly DeadLetter[]>
}

/** The record that an application has handled an idempotency key. */
export interface HandledKey {
  readonly application: string
  readonly key: string
  /** A hash of the call, used to detect reuse of the key for a different call. */
  readonly fingerprint: string
}

/** The last known counts and size of a store. */
export interface StoreStats {
  /** Messages that are waiting or in flight. */
  readonly pending: number
  readonly dead: number
  readonly bytes: number
  /** The size at which new messages are rejected. Other writes still succeed, so `bytes` can exceed it. */
  readonly bytesMax: number
  /** How many times the store's worker thread has been restarted after an unexpected exit. */
  readonly restarts?: number | undefined
  /** An error other than a disk failure that blocks some messages, such as a missing encryption key. */
  readonly problem?: NodosumError | null | undefined
}

/** Receives the sizes of a store's in-memory tables, for the metric `nodosum_map_size`. */
export interface StoreTables {
  add(kind: string, table: { readonly size: number; readonly max: number }): void
}

/** How a store takes part in the caller's transactions. */
export interface StoreTransactions {
  /**
   * Runs `call` synchronously, with a client to pass to the other methods in place of the caller's. They refuse it once
   * the transaction that is open now has ended. A client that is already bound stays as it is.
   * `call` returns a promise. For a pool or a client outside a transaction, the result rejects with `CONFIG_INVALID`.
   */
  bindTransaction<Result>(client: DatabaseClient, call: (bound: DatabaseClient) => Result): Result
  /** Marks a message as handled, for deduplication. Resolves with false if it was already marked. */
  firstTime(transaction: SqlClient, application: string, id: string): Promise<boolean>
  /**
   * Called for a record of `firstTime` or `recordKey` whose handler has failed. A store whose transactions are mocks
   * deletes it. Any other leaves that to the caller's rollback.
   */
  undoMockedRecord(
    application: string,
    record: { readonly id: string } | { readonly key: string },
  ): Promise<void>
}

/** The terms of a claim. */
export interface ClaimTerms {
  readonly nowMs: number
  /** The claimed messages are due again at this time, or when a local store is next opened. */
  readonly untilMs: number
  readonly limit: number
  /** Limits the total payload size. A single message may exceed it. */
  readonly bytesMax: number
}

/**
 * Durable storage for jobs. Once a call has resolved, its effect survives a process crash or a power failure.
 * Every call can reject with `STORE_FAILED`, and with `SHUT_DOWN` after `close`.
 *
 * A store is local or shared. Only one process uses a local store, whose calls take effect in their order. When it
 * opens, it ends the claims of the previous process.
 */
export interface MessageStore {
  readonly figures: StoreStats
  /** Null in a local store. */
  readonly shared: SharedJobs | null
  /** Every shared store has this. Null in a local store, unless it mocks them for tests. */
  readonly transactions: StoreTransactions | null
  readonly queues: JobQueues
  readonly records: JobRecords
  readonly newest: NewestRows
  /** Reports the store's bounded in-memory tables, if it has any. */
  countTables(tables: StoreTables): void
  /** Sums up a page of the rows that may be in a group. With null, the caller lists them instead. */
  tallyGroup(
    filter: {
      readonly nowMs: number
      readonly group: string
      readonly application: string | undefined
      /** Default: all but `dead`. */
      readonly state: JobState | undefined
    },
    page: { readonly after: number; readonly limit: number },
  ): Promise<readonly GroupTally[] | null>
  /** Lists the pending messages after a position, or finds one by `id`. */
  jobs(
    filter: {
      readonly nowMs: number
      readonly id?: string | undefined
      readonly application?: string | undefined
      readonly state?: JobState | undefined
      /** With `id`: includes the payload. */
      readonly withPayload?: boolean | undefined
      /** Without `id`: the store may include the payloads of up to this size. */
      readonly payloadBytesMax?: number | undefined
      readonly hint?: ListHint | undefined
    },
    page: { readonly after: number; readonly limit: number },
  ): Promise<readonly StoredJob[]>
  /**
   * Inserts a message and resolves with its position.
   *
   * @param transaction the caller's transaction. Only a store with `transactions` gets one
   * @throws `STORE_FULL`, `LIMIT_PENDING`
   */
  append(message: MessageToStore, transaction?: SqlClient): Promise<number>
  /** Like `append`, but inserts all messages or none, and resolves with their positions. */
  appendAll(
    messages: readonly MessageToStore[],
    transaction?: SqlClient,
  ): Promise<readonly number[]>
  /** Returns the fingerprint recorded for an idempotency key after `sinceMs`, or null if there is none. */
  fingerprintOf(application: string, key: string, sinceMs: number): Promise<string | null>
  /**
   * Records an idempotency key and resolves with null. If the key was already recorded after `sinceMs`,
   * resolves with the existing fingerprint instead. May delete older records.
   *
   * @param transaction as for `append`
   */
  recordKey(
    handled: HandledKey,
    times: { readonly nowMs: number; readonly sinceMs: number },
    transaction?: SqlClient,
  ): Promise<string | null>
  /** May delete the idempotency keys that were recorded up to `untilMs`. It is called every minute. */
  forgetKeys(untilMs: number): Promise<void>
  /**
   * Claims the ready messages of a queue, by priority and then oldest first. It increments their `attempts`, marks
   * them as running, and removes the mark of `JobQueues.markWoken`.
   */
  due(
    wanted: ClaimTerms & {
      readonly queue: QueueName
      /** Leaves the messages with a lower priority. */
      readonly priorityMin?: number | undefined
      /** False only hides the messages until `untilMs`, and leaves their attempts and marks. */
      readonly isAttempt?: boolean | undefined
      /** The node that will run the messages, if it is known. */
      readonly worker?: string | undefined
    },
  ): Promise<readonly StoredMessage[]>
  /**
   * Claims messages of any queue, ready or not, which are to move to another store. It increments their `attempts`, and
   * leaves their marks. It skips those whose due time is beyond the range of `Date`, as that of a running job is.
   *
   * @throws `CONFIG_INVALID` in a shared store, whose jobs every node can claim
   */
  claimForHandoff(wanted: ClaimTerms): Promise<readonly StoredMessage[]>
  /**
   * Acks, reschedules or dead-letters a message. Resolves with false if the message is no longer pending or
   * `settlement.claim` is stale.
   */
  settle(position: number, settlement: Settlement): Promise<boolean>
  /** Lists dead letters after a position, in the order in which they were enqueued. */
  deadLetters(
    filter: DeadLetterFilter & { readonly hint?: ListHint | undefined },
    page: { readonly after: number; readonly limit: number },
    transaction?: DatabaseClient,
  ): Promise<readonly DeadLetter[]>
  /**
   * Returns the payload of a dead letter, or null if there is none at this position.
   *
   * @param id the expected message id. A store whose positions can repeat ignores a dead letter with a
   * different id
   */
  payloadOf(position: number, id?: string): Promise<Uint8Array | null>
  /**
   * Requeues a dead letter and resets its attempts. False if there is none at this position.
   *
   * @param id as for `payloadOf`
   */
  revive(
    position: number,
    dueMs: number,
    expiresMs: number,
    id?: string,
    /** The queue that the job belongs in. Default: the route `unrouted`. */
    queue?: Pick<Placement, 'route' | 'priority'>,
  ): Promise<boolean>
  /** Replaces the envelope and priority of a dead letter, or of a job that is not running. False if there is none. */
  rewrite(job: {
    readonly id: string
    readonly position: number
    readonly isDead: boolean
    readonly envelope: string
    readonly priority: number
    readonly groupLimit?: Placement['groupLimit']
  }): Promise<boolean>
  /** Permanently deletes the matching dead letters and resolves with the count. */
  purge(filter: DeadLetterFilter): Promise<number>
  /**
   * Deletes the dead letters at these positions and resolves with the count.
   *
   * @param ids the expected message ids, as for `payloadOf`
   */
  remove(positions: readonly number[], ids?: readonly string[]): Promise<number>
  /** Deletes up to `limit` dead letters, oldest first, but never one of the newest `keep`. Resolves with the count. */
  trimDeadLetters(keep: number, limit: number): Promise<number>
  /** Writes an online backup to a new file. @throws `CONFIG_INVALID` if the store's database has its own backups */
  backUp(path: string): Promise<void>
  /** Resolves when all earlier writes are on disk. */
  close(): Promise<void>
}

/** Opens a store on first use. */
export interface StoreSource {
  /**
   * @param scope separates the messages of clusters that share a database
   * @throws `STORE_FAILED` if the store is unavailable; `CONFIG_INVALID` if the process does not match its cluster
   */
  open(scope?: {
    readonly cluster: string
    /** Leaves `figures` at zero, because counting reads every row. */
    readonly skipsCount?: boolean | undefined
    /** Creates the store's tables if the database has none of them. */
    readonly createsTables?: boolean | undefined
    /** For a tool: fails instead of applying a migration, records nothing, and accepts any cluster. */
    readonly skipsMigrations?: boolean | undefined
    /** Leaves optional migrations and indexes to the members. */
    readonly isClient?: boolean | undefined
    /** A member records this for its cluster. Once one has keys, no member starts and no client stores jobs without them. */
    readonly hasPayloadKeys?: boolean | undefined
    /** A member records this too: if true, an empty table of nodes does not show that no member runs. */
    readonly hasOwnDiscovery?: boolean | undefined
    /** Changes nothing that other members have recorded. */
    readonly isDevelopment?: boolean | undefined
    /** Receives warnings about faults that the store can work around. Without it, the store may reject them. */
    readonly logger?: Logger | undefined
    /** With `isClient` and `skipsCount`: reads the schema in this transaction, and takes another connection only to migrate. */
    readonly transaction?: DatabaseClient | undefined
  }): Promise<MessageStore>
  /** See `StoreTransactions.bindTransaction`. This one works before the store is open. */
  bindTransaction?<Result>(client: DatabaseClient, call: (bound: DatabaseClient) => Result): Result
  /** Resolves when the store's server responds. A starting node waits for this. @throws `STORE_FAILED` */
  ping?(signal: { addEventListener(type: 'abort', listener: () => void): void }): Promise<void>
  /** Returns the locks and registers of a store that all nodes share. `timeoutMs` limits each statement. */
  openLocks?(scope: {
    readonly cluster: string
    readonly timeoutMs: number
    readonly isClient?: boolean | undefined
  }): LockStore
  /** Returns the table through which the nodes that share this store find each other. */
  openRegistry?(scope: { readonly cluster: string }): NodeRegistry
}

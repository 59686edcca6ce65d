/** The storage interface behind the outbox. Times are milliseconds since the Unix epoch. */

import type { Logger } from '../core/logger.ts'
import type { NodosumError } from '../core/nodosum-error.ts'
import type { TableSizes } from '../core/table-sizes.ts'
import type { JobQueues, JobState, Placement, QueueName } from './job-queues.ts'
import type { JobRecords, SharedJobs } from './job-records.ts'
import type { LockStore } from './lock-store.ts'
import type { NodeRegistry } from './node-registry.ts'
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
  /** Whether the job is stored as running. If set, a shared store should check it together with `attempts`. */
  readonly isRunning?: boolean | undefined
  /**
   * Set if the job was claimed from the route `lost`. A shared store should check that it is still there, because an
   * attempt that was taken back leaves its number to the next one.
   */
  readonly isLost?: true | undefined
  /** Set if the job has a `groupKey`. The store then wakes the next job of that group. @internal */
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
  /** Retry: the message is due again at `dueMs`. Also renews the lease of an in-flight message. */
  | {
      readonly kind: 'postponed'
      readonly dueMs: number
      /** For a store with `queues`. Default: the message stays in its queue. */
      readonly placement?: Placement | undefined
      /** Is added to the expiry. A custom store may ignore it. */
      readonly deferredMs?: number | undefined
      /** The job has failed, so a replacement that commits later ends it. A custom store may ignore it. */
      readonly givesWay?: boolean | undefined
      /** When it is due, the job goes behind those that are ready then. A custom store may ignore it. */
      readonly goesBehind?: boolean | undefined
      /** Replaces `dueMs`, and cancels `deferredMs`, if `JobQueues.markWoken` has marked the job. @internal */
      readonly wokenMs?: number | undefined
      /** Replaces the envelope. A custom store may ignore it. */
      readonly envelope?: string | undefined
      readonly attempts: number
      readonly failures: readonly FailedDelivery[]
    }
  /** Moves the message to the dead-letter queue. */
  | {
      readonly kind: 'dead'
      /** Replaces the envelope. A custom store may ignore it. */
      readonly envelope?: string | undefined
      /** Deletes the message instead. @internal */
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

/**
 * Durable storage for jobs. Once a call has resolved, its effect survives a process crash or a power failure.
 * Every call can reject with `STORE_FAILED`, and with `SHUT_DOWN` after `close`.
 */
export interface MessageStore {
  readonly figures: StoreStats
  /** Reports the sizes of the store's in-memory tables. */
  countTables?(tables: TableSizes): void
  /** How long a claim excludes other nodes unless it is renewed. Null if only one process uses the store. */
  readonly leaseMs: number | null
  /** Without this, all applications share one queue, whose messages are pushed to the workers. */
  readonly queues?: JobQueues | undefined
  /** Without this, jobs cannot keep a result or progress. */
  readonly records?: JobRecords | undefined
  /** With `records`, in a store that all nodes share. */
  readonly shared?: SharedJobs | undefined
  /** Without this, a list of the newest jobs reads all of them. @internal */
  readonly newest?: NewestRows | undefined
  /** Without `records`: the cause and its remedy, for the errors of the features that need them. */
  readonly recordsObstacle?: string | undefined
  /** Tells the store that a feature has failed for lack of `records`, so that `figures.problem` can report it. */
  reportMissingRecords?(message: string): void
  /** Lets the store start background work that is due. Called after each poll. */
  maintain?(): void
  /** Sums up a page of the rows that may be in a group. With null, the caller lists them instead. */
  tallyGroup?(
    filter: {
      readonly nowMs: number
      readonly group: string
      readonly application: string | undefined
      /** Default: all but `dead`. */
      readonly state: JobState | undefined
    },
    page: { readonly after: number; readonly limit: number },
  ): Promise<readonly GroupTally[] | null>
  /** Lists the pending messages after a position, or finds one by `id`. Required with `queues`. */
  jobs?(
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
   * @param transaction the caller's transaction, for a store that lives in the caller's database. Without
   * `bindTransaction` it is passed on unchanged, so it can be any `DatabaseClient`
   * @throws `STORE_FULL`, `LIMIT_PENDING`
   */
  append(message: MessageToStore, transaction?: SqlClient): Promise<number>
  /**
   * Like `append`, but inserts all messages or none, and resolves with their positions. Each has a `placement`.
   * `emit` requires it, and `queues`.
   */
  appendAll?(
    messages: readonly MessageToStore[],
    transaction?: SqlClient,
  ): Promise<readonly number[]>
  /**
   * Runs `call` synchronously, with a client to pass to the other methods in place of the caller's. They refuse it once
   * the transaction that is open now has ended. A client that is already bound stays as it is.
   * `call` returns a promise. For a pool or a client outside a transaction, the result rejects with `CONFIG_INVALID`.
   */
  bindTransaction?<Result>(client: DatabaseClient, call: (bound: DatabaseClient) => Result): Result
  /**
   * Marks a message as handled within a transaction, for deduplication. Resolves with false if it was already
   * marked. Only stores that live in the caller's database implement this.
   */
  firstTime?(transaction: SqlClient, application: string, id: string): Promise<boolean>
  /**
   * For a store whose transactions are mocks: deletes a record of `firstTime` or `recordKey` when its handler has
   * failed, in place of a rollback.
   */
  undoMockedRecord?(
    application: string,
    record: { readonly id: string } | { readonly key: string },
  ): Promise<void>
  /** Deletes the records that have outlived the store's own retention. The outbox calls it every minute. */
  prune?(): Promise<void>
  /** Returns the fingerprint recorded for an idempotency key after `sinceMs`, or null if there is none. */
  fingerprintOf(application: string, key: string, sinceMs: number): Promise<string | null>
  /**
   * Records an idempotency key and resolves with null. If the key was already recorded after `sinceMs`,
   * resolves with the existing fingerprint instead. May delete older records.
   *
   * @param transaction the caller's transaction, for a store that lives in the caller's database
   */
  recordKey(
    handled: HandledKey,
    times: { readonly nowMs: number; readonly sinceMs: number },
    transaction?: SqlClient,
  ): Promise<string | null>
  /** Deletes idempotency keys recorded up to `untilMs`. Needed if keys count towards `bytesMax`. */
  forgetKeys?(untilMs: number): Promise<void>
  /**
   * Claims due messages, roughly oldest first, and increments their `attempts`. They become due again at
   * `untilMs`, or when the claiming process exits, if the store can detect that.
   *
   * @param bytesMax limit for the total payload size; a single message may exceed it
   * @param pinnedPrefix a shared store skips messages whose id starts with `pin-` but not with this prefix,
   * until they expire: they are pinned to another node
   */
  due(wanted: {
    readonly nowMs: number
    readonly untilMs: number
    readonly limit: number
    readonly bytesMax: number
    readonly pinnedPrefix?: string | undefined
    /** Claims only the ready messages of this queue, by priority and then oldest first. */
    readonly queue?: QueueName | undefined
    /** With `queue`: leaves the messages with a lower priority. */
    readonly priorityMin?: number | undefined
    /** With `queue`: false claims the messages without counting an attempt or marking them as running. */
    readonly isAttempt?: boolean | undefined
    /** With `queue`: the node that will run the messages, if it is known. */
    readonly worker?: string | undefined
  }): Promise<readonly StoredMessage[]>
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
    /** The queue that the job belongs in. A store may ignore it, and leave the job unrouted. */
    queue?: Pick<Placement, 'route' | 'priority'>,
  ): Promise<boolean>
  /** Replaces the envelope and priority of a dead letter, or of a job that is not running. False if there is none. */
  rewrite?(job: {
    readonly id: string
    readonly position: number
    readonly isDead: boolean
    readonly envelope: string
    readonly priority: number
    /** @internal */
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
  /**
   * Deletes up to `limit` dead letters, oldest first, but never one of the newest `keep`. Resolves with the count.
   * A shared store needs this, because a node's `figures` miss what other nodes delete.
   */
  trimDeadLetters?(keep: number, limit: number): Promise<number>
  /** Writes an online backup to a new file. */
  backUp(path: string): Promise<void>
  /** Resolves when all earlier writes are on disk. */
  close(): Promise<void>
}

/** Opens a store on first use. */
export interface StoreSource {
  /**
   * @param scope separates the messages of clusters that share a database
   * @throws `STORE_FAILED` if the store is unavailable
   */
  open(scope?: {
    readonly cluster: string
    /** Leaves `figures` at zero, because counting reads every row. */
    readonly skipsCount?: boolean | undefined
    /** Creates the store's tables if the database has none of them. */
    readonly createsTables?: boolean | undefined
    /** Fails instead of applying a migration. */
    readonly skipsMigrations?: boolean | undefined
    /** Leaves optional migrations and indexes to the members. */
    readonly isClient?: boolean | undefined
    /** A member records this for its cluster. If the members have keys, a client without them cannot store jobs. */
    readonly hasPayloadKeys?: boolean | undefined
    /** Receives warnings about faults that the store can work around. Without it, the store may reject them. */
    readonly logger?: Logger | undefined
    /** With `isClient` and `skipsCount`: reads the schema in this transaction, and takes another connection only to migrate. */
    readonly transaction?: DatabaseClient | undefined
  }): Promise<MessageStore>
  /** See `MessageStore.bindTransaction`. This one works before the store is open. */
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

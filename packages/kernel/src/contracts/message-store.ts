/** What a store of messages owes to those who deliver them. Times are milliseconds since 1970. */

import type { NodosumError } from '../core/nodosum-error.ts'
import type { TableSizes } from '../core/table-sizes.ts'

/**
 * Whatever runs SQL: a pool, a client or a transaction of `pg`, or a function that takes a template, as
 * postgres.js has it. Others are one line: `(text, ...values) => sql(text, ...values).execute(db)` for
 * Kysely, `db.execute(sql(text, ...values))` for Drizzle, `db.$queryRaw(text, ...values)` for Prisma.
 */
export type SqlClient =
  | { query(text: string, values: unknown[]): PromiseLike<unknown> }
  // biome-ignore lint/suspicious/noExplicitAny: libraries say more exactly what they take
  | ((text: TemplateStringsArray, ...values: any[]) => PromiseLike<unknown>)

/** A message to keep until its handler has finished. */
export interface MessageToStore {
  /** The same for all deliveries. Whoever stores the message makes sure that no other has it. */
  readonly id: string
  /** The application that handles it. */
  readonly application: string
  /** How to deliver it; only its writer understands this text. */
  readonly envelope: string
  readonly payload: Uint8Array
  readonly acceptedMs: number
  readonly expiresMs: number
  /** `due` does not give it out earlier. */
  readonly dueMs: number
  /** Deliveries that have begun; 1 if whoever stores it also delivers it, without asking `due`. */
  readonly attempts: number
  /** It replaces a stored message, which can be deleted only afterwards. A size limit must not reject it. */
  readonly isReplacement?: boolean | undefined
}

/** One delivery that did not succeed. */
export interface FailedDelivery {
  readonly atMs: number
  /** An error code. */
  readonly code: string
  readonly message: string
}

/** A message as its store has it. */
export interface StoredMessage extends MessageToStore {
  /**
   * Where it is in the store; later ones have a higher position. After a failover or a restore, a database
   * can assign the same position to another message, so only `id` identifies a message.
   */
  readonly position: number
  /** The oldest first. */
  readonly failures: readonly FailedDelivery[]
}

/** A message that is not delivered any more. */
export interface DeadLetter extends Omit<StoredMessage, 'payload' | 'dueMs'> {
  readonly payloadBytes: number
  readonly diedMs: number
  /** The code of the error that ended its deliveries. */
  readonly reason: string
  /** The key that it is encrypted with, if that is missing. Its envelope is empty then. */
  readonly missingKey?: string | undefined
}

/** The claim under which a message is settled. */
interface Claim {
  /** The id of the message. Another message at the same position stays untouched. */
  readonly id: string
  /** `attempts` of the message when it was claimed. */
  readonly attempts: number
  /** The latest end of the lease that the claimant has asked for. */
  readonly untilMs: number
}

/**
 * How a delivery ended. A store that is shared, or whose positions can repeat, checks `claim`: `delivered` needs
 * the same id; the other kinds also need the same attempts, and a due time that is not after `untilMs`.
 */
export type Settlement = {
  readonly claim?: Claim | undefined
} /** The handler has finished: the message goes. */ & (
  | { readonly kind: 'delivered' }
  /** It is due again later. Also renews the lease of a message that is being delivered. */
  | {
      readonly kind: 'postponed'
      readonly dueMs: number
      readonly attempts: number
      readonly failures: readonly FailedDelivery[]
    }
  /** It becomes a dead letter. */
  | {
      readonly kind: 'dead'
      readonly diedMs: number
      readonly reason: string
      readonly failures: readonly FailedDelivery[]
    }
)

/** Which dead letters are meant: those that fit everything that is given. */
export interface DeadLetterFilter {
  readonly id?: string | undefined
  readonly application?: string | undefined
  /** An error code. */
  readonly reason?: string | undefined
  /** They died before this time. */
  readonly beforeMs?: number | undefined
}

/** What an application has handled with an idempotency key. */
export interface HandledKey {
  readonly application: string
  readonly key: string
  /** Tells what was sent with the key from everything else. */
  readonly fingerprint: string
}

/** How much a store holds, as it last knew. */
export interface StoreFigures {
  /** Messages that wait or are being delivered. */
  readonly pending: number
  readonly dead: number
  readonly bytes: number
  /** From here on new messages are rejected. All other calls must still work, so `bytes` can exceed it. */
  readonly bytesMax: number
  /** How often what has the file open had ended by itself, and was started again. */
  readonly restarts?: number | undefined
  /** Why some messages wait although the disk works, such as a missing key. */
  readonly problem?: NodosumError | null | undefined
}

/**
 * Messages on disk. What a call has resolved for survives the end of the process and of the machine.
 * Every call can reject with `STORE_FAILED`, and with `SHUT_DOWN` after `close`.
 */
export interface MessageStore {
  readonly figures: StoreFigures
  /** Adds its tables. */
  countTables?(tables: TableSizes): void
  /**
   * How long other nodes leave a message to the one that delivers it, unless that renews it. Null: the
   * store belongs to one process.
   */
  readonly leaseMs: number | null
  /**
   * Resolves with the position of the message.
   *
   * @param transaction of the user, for a store that is a part of his database
   * @throws `STORE_FULL`, `LIMIT_PENDING`
   */
  append(message: MessageToStore, transaction?: SqlClient): Promise<number>
  /**
   * Records in a transaction that a message is handled. False if one has recorded it before. Only stores
   * that are a part of a database have this.
   */
  firstTime?(transaction: SqlClient, application: string, id: string): Promise<boolean>
  /** The fingerprint of what was handled with a key after a time; null if nothing was. */
  fingerprintOf(application: string, key: string, sinceMs: number): Promise<string | null>
  /**
   * Records what was handled with a key, unless something was after `sinceMs`: then it resolves with the
   * fingerprint of that, else with null. May forget what is older.
   *
   * @param transaction of the user, for a store that is a part of his database
   */
  recordKey(
    handled: HandledKey,
    times: { readonly nowMs: number; readonly sinceMs: number },
    transaction?: SqlClient,
  ): Promise<string | null>
  /** Deletes the keys recorded up to this time. For stores in which keys count towards `bytesMax`. */
  forgetKeys?(untilMs: number): Promise<void>
  /**
   * Takes messages that are due, roughly the oldest first, and counts one more attempt for each. They are
   * due again at `untilMs`, or when the process that took them has ended, if the store can know that.
   *
   * @param bytesMax of all payloads; a single one may be larger
   * @param pinnedPrefix a shared store leaves a message whose id starts with `pin-`, but not with this prefix, to
   *   the node that it is pinned to, until it has expired
   */
  due(wanted: {
    readonly nowMs: number
    readonly untilMs: number
    readonly limit: number
    readonly bytesMax: number
    readonly pinnedPrefix?: string | undefined
  }): Promise<readonly StoredMessage[]>
  /** False if the message was no longer pending, or `settlement.claim` no longer holds. */
  settle(position: number, settlement: Settlement): Promise<boolean>
  /** Dead letters after a position, in the order in which they were accepted. */
  deadLetters(
    filter: DeadLetterFilter,
    page: { readonly after: number; readonly limit: number },
  ): Promise<readonly DeadLetter[]>
  /**
   * The payload of a dead letter; null if there is none at this position.
   *
   * @param id of the expected letter. A store whose positions can repeat ignores any other
   */
  payloadOf(position: number, id?: string): Promise<Uint8Array | null>
  /**
   * Makes a dead letter due, as if it was new. False if there is none at this position.
   *
   * @param id as for `payloadOf`
   */
  revive(position: number, dueMs: number, expiresMs: number, id?: string): Promise<boolean>
  /** Deletes dead letters for good. Resolves with their number. */
  purge(filter: DeadLetterFilter): Promise<number>
  /**
   * Deletes the dead letters at these positions. Resolves with their number.
   *
   * @param ids of the expected letters, as for `payloadOf`
   */
  remove(positions: readonly number[], ids?: readonly string[]): Promise<number>
  /** Copies everything into a new file, while work goes on. */
  backUp(path: string): Promise<void>
  /** Ends when everything asked for before is on disk. */
  close(): Promise<void>
}

/** Opens a store when it is first needed. */
export interface StoreSource {
  /** @throws `STORE_FAILED` when it cannot be used */
  open(): Promise<MessageStore>
}

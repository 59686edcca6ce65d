import type { DatabaseClient, HandledKey, StoreSource } from '@nodosum/kernel'
import { copyOf } from './copied-options.ts'

/** The part of `JobsPort` that calls and handlers use. */
export interface OutboxPort {
  /** False on a node without `dataDirectory` or `store`. */
  readonly hasStore: boolean
  /** Null until a store with transactions is open. */
  readonly binder: TransactionBinder | null
  /** Opens the store. @throws `CONFIG_INVALID` if no store is configured */
  open(): Promise<unknown>
  /** Marks a message as handled within a transaction. Resolves to false for a duplicate. */
  firstTime(
    transaction: DatabaseClient,
    application: string,
    id: string,
    onMocked?: OnMocked,
  ): Promise<boolean>
  /** Like `firstTime`, for a call with an idempotency key. @throws `IDEMPOTENCY_KEY_REUSED` */
  firstTimeOfKey(
    transaction: DatabaseClient,
    handled: GivenKey,
    onMocked?: OnMocked,
  ): Promise<boolean>
  /** Runs a job's handler and records its idempotency key. Skips a key already recorded. */
  onceForKey(handled: ScopedKey, work: KeyedWork): Promise<void>
}

/** Read `outbox` for each call, because jobs attach after messaging is built. */
export interface OutboxSlot {
  readonly outbox: OutboxPort
}

/** Receives the function that deletes a record of `firstTime`, if its transaction is a mock. */
export type OnMocked = (undo: () => Promise<void>) => void

/** An idempotency key and its scope. */
export interface ScopedKey extends HandledKey {
  /** Scopes the key to this node instead of all nodes that share the store. */
  readonly isPinned: boolean
}

/** A call that is either the first with its key, or a repeat. */
export interface KeyedWork {
  /** Null unless middleware has let the call pass. */
  readonly caller: KeyCaller | null
  run(): unknown
  /**
   * Rejects if the call may not share the first one's outcome.
   *
   * @param firstCaller as much as the key's record says
   * @param first gives that outcome, unless it is a plain success
   */
  repeat(firstCaller: RecordedCaller, first?: () => unknown): unknown
}

/**
 * Who a call with an idempotency key is for. Every record keeps the two hashes apart, because 669b96c8 compares
 * the first as a whole, and would refuse a true repeat. See decision 0073.
 */
export interface KeyCaller {
  /** A hash of the headers and locals that name the caller, or '' if there are none. */
  readonly name: string
  /** A hash of the headers that stand in for a name, or '' if none do. Undefined if any headers may repeat the key. */
  readonly headers: string | undefined
}

/** A repeat need not match a hash that the record lacks. */
export type RecordedCaller = { readonly [Hash in keyof KeyCaller]?: string | undefined }

export interface JobKey extends HandledKey {
  readonly method: string | null
}

/** A key without a scope is not pinned. */
export type GivenKey = HandledKey & {
  readonly isPinned?: boolean
  /** For `firstTime`. See `KeyedWork.caller`. */
  readonly caller?: KeyCaller | null
}

export type TransactionBinder = Pick<StoreSource, 'bindTransaction'>

/**
 * Runs a call with its option `transaction` bound to the transaction that is open now. Every call that takes the
 * option must pass through here before its first await. Invalid options are left for the call to reject.
 */
export function withBoundTransaction<Options, Result>(
  store: TransactionBinder | null,
  options: Options,
  call: (options: Options) => Result,
): Result {
  const given = (options as { readonly transaction?: DatabaseClient } | undefined)?.transaction
  if (given === undefined || store?.bindTransaction === undefined) return call(options)
  return store.bindTransaction(given, (transaction) => {
    if (transaction === given) return call(options)
    // Options may inherit defaults from a prototype.
    return call({ ...copyOf(options as Options & object), transaction })
  })
}

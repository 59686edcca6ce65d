import type { DatabaseClient } from '@nodosum/kernel'
import type { TransactionBinder } from './bind-transaction.ts'
import type { GivenKey, KeyedWork, OnMocked, ScopedKey } from './stored-keys.ts'

/** The part of `JobsPort` that calls and handlers use. */
export interface OutboxPort {
  /** False on a node without `dataDirectory` or `store`. */
  readonly hasStore: boolean
  /** Null until a shared store is open. */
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

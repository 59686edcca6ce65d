import type { NodosumError, StoreStats } from '@nodosum/kernel'
import type { JobSnapshot } from './job-stats.ts'

/** Message counts since the outbox was opened. */
export interface OutboxCounters {
  accepted: number
  delivered: number
  deadLettered: number
  /** Failed deliveries, whether or not they were retried. */
  failed: number
}

/** A snapshot of the outbox and its store. */
export interface StoredSnapshot extends StoreStats, Readonly<OutboxCounters> {
  /** The number of messages in flight. The other pending messages are waiting in the store. */
  readonly delivering: number
  /** The last store error (cleared when the store works again), or the error for a missing encryption key. */
  readonly problem: NodosumError | null
  readonly restarts: number
  /** Whether other nodes use the same store, and so report the same messages. */
  readonly isShared?: boolean
  /** By application. */
  readonly jobs?: readonly JobSnapshot[]
}

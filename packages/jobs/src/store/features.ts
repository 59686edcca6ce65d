/** Rejects the calls that need more than the store has. Each function throws or returns `CONFIG_INVALID`. */
import { invalid } from '../job-errors.ts'
import type { JobStore } from './job-store.ts'

/**
 * @param call names what the caller has asked for
 * @param affectsHealth false for a listing, which the dashboard tries on any store
 */
export function requireShared(
  store: JobStore | null,
  call: string,
  affectsHealth = true,
): JobStore {
  if (store?.has.sharedJobs) return store
  throw store?.missing('sharedJobs', call, affectsHealth) ?? noSharedStoreError(call)
}

export function requireRecords(store: JobStore): void {
  if (!store.has.records)
    throw store.missing('records', 'a job with result, progress or keepMs', true)
}

/** A transaction, if one is given, needs a store in the caller's database. */
export function checkTransaction(store: JobStore | null, transaction: unknown, call: string): void {
  if (transaction !== undefined && !store?.has.transactions) throw noTransactionsError(call)
}

/** Checks the options of a job that decide its place in a queue. */
export function checkPlacement(store: JobStore, priority: number, orderingKey?: string): void {
  if (!store.has.queues && (priority !== 0 || orderingKey !== undefined))
    throw invalid(
      'priority and orderingKey require a store with queues; this one is a custom store, or was not migrated',
    )
  if (orderingKey !== undefined && !store.queues.supportsOrdering)
    throw invalid(
      'orderingKey requires a shared store, because with dataDirectory each sender has its own queue: createNode({ store: postgresStore(pool) })',
    )
}

export function requireGroupLimits(store: JobStore): void {
  const { supportsGroupLimits } = store.queues
  if (supportsGroupLimits === undefined) throw noSharedStoreError('groupConcurrencyMax')
  if (supportsGroupLimits) return
  // A job client has no polls, so only this makes it notice that the migration has been applied.
  store.maintain()
  throw invalid(
    'groupConcurrencyMax requires migration 10 of the PostgreSQL schema: run postgres/schema.sql as the owner of the schema',
  )
}

export function noQueuesError(call: string): Error {
  return invalid(
    `${call} requires a store with queues; this one is a custom store, or was not migrated`,
  )
}

export function noSharedStoreError(call: string): Error {
  return invalid(
    `${call} requires a store that all nodes share: createNode({ store: postgresStore(pool) }), or in tests createTestCluster({ sharedStore: true })`,
  )
}

export function noTransactionsError(call: string): Error {
  return invalid(
    `${call} requires a store in your database: createNode({ store: postgresStore(pool) })`,
  )
}

export function requireEvents(store: JobStore): void {
  if (!store.has.queues) throw noQueuesError('emit')
  if (!store.has.events) throw noEventsError()
}

export function noEventsError(): Error {
  return invalid(
    'emit stores all jobs of an event or none, which this custom store cannot do: implement appendAll',
  )
}

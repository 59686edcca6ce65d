import type { MessageStore, SharedJobs, StoreTransactions } from '@nodosum/kernel'
import { invalid } from '@nodosum/messaging/internal'

/**
 * @param call names what the caller has asked for
 * @throws `CONFIG_INVALID` for a local store
 */
export function requireShared(store: MessageStore | null | undefined, call: string): SharedJobs {
  if (store?.shared) return store.shared
  throw noSharedStoreError(call)
}

/** Like `requireShared`. The local stores of a test cluster may mock transactions. */
export function requireTransactions(store: MessageStore | null, call: string): StoreTransactions {
  if (store?.transactions) return store.transactions
  throw noSharedStoreError(call)
}

function noSharedStoreError(call: string): Error {
  return invalid(
    `${call} requires a store that all nodes share: createNode({ store: postgresStore(pool) }), or in tests createTestCluster({ sharedStore: true })`,
  )
}

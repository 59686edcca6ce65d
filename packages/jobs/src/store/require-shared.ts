import type { MessageStore, SharedJobs } from '@nodosum/kernel'
import { invalid } from '../job-errors.ts'

/**
 * @param call names what the caller has asked for
 * @throws `CONFIG_INVALID` for a local store
 */
export function requireShared(store: MessageStore | null | undefined, call: string): SharedJobs {
  if (store?.shared) return store.shared
  throw invalid(
    `${call} requires a store that all nodes share: createNode({ store: postgresStore(pool) }), or in tests createTestCluster({ sharedStore: true })`,
  )
}

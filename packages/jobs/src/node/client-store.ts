import { type DatabaseClient, isNodosumError, type MessageStore } from '@nodosum/kernel'
import { completeStore } from '../store/complete-store.ts'
import { requireShared } from '../store/features.ts'
import type { JobStore } from '../store/job-store.ts'

/** Opens a job client's store on first use. A call in a transaction waits for no other connection, and gets an open store at once. */
export function clientStore(
  openStore: (transaction?: DatabaseClient) => Promise<MessageStore>,
): (transaction?: DatabaseClient) => JobStore | Promise<JobStore> {
  /** By transaction, because one caller's rollback must not fail the others. The pool's key is the function `open`. */
  const openings = new WeakMap<object, Promise<JobStore>>()
  /** Serves only calls in transactions, because its opening may not have tested the pool's client. */
  let opened: JobStore | null = null

  async function open(transaction?: DatabaseClient): Promise<JobStore> {
    const key = transaction ?? open
    const opening = openings.get(key) ?? openStore(transaction).then(completeStore)
    openings.set(key, opening)
    try {
      opened = requireShared(await opening, 'createJobClient(options)')
      return opened
    } catch (error) {
      openings.delete(key)
      if (key === open || !isNodosumError(error, 'ERR_NODOSUM_CONFIG_INVALID')) throw error
      // Only the pool can serve a wrapper that returns no rows, or migrate the tables.
      return await open()
    }
  }

  return (transaction) =>
    transaction !== undefined && opened !== null ? opened : open(transaction)
}

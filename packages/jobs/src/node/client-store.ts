import type { DatabaseClient, MessageStore } from '@nodosum/kernel'
import { acceptStore } from '@nodosum/kernel/internal'
import { requireShared } from '../store/require-shared.ts'

/** Opens a job client's store on first use. A call in a transaction waits for no other connection, and gets an open store at once. */
export function clientStore(
  openStore: (transaction?: DatabaseClient) => Promise<MessageStore>,
): (transaction?: DatabaseClient) => MessageStore | Promise<MessageStore> {
  /** By transaction, because one caller's rollback must not fail the others. The pool's key is the function `open`. */
  const openings = new WeakMap<object, Promise<MessageStore>>()
  /** Serves only calls in transactions, because its opening may not have tested the pool's client. */
  let opened: MessageStore | null = null

  async function open(transaction?: DatabaseClient): Promise<MessageStore> {
    const key = transaction ?? open
    const opening = openings.get(key) ?? openStore(transaction).then(acceptStore)
    openings.set(key, opening)
    try {
      const store = await opening
      requireShared(store, 'createJobClient(options)')
      opened = store
      return store
    } catch (error) {
      openings.delete(key)
      throw error
    }
  }

  return (transaction) =>
    transaction !== undefined && opened !== null ? opened : open(transaction)
}

import {
  type DatabaseClient,
  isNodosumError,
  type JobQueues,
  type MessageStore,
} from '@nodosum/kernel'

/** A store under test. */
export interface StoreHarness {
  /**
   * Opens the store. The first call must return an empty store. Later calls, made after the test has closed
   * it, must return the same data.
   */
  open(): Promise<MessageStore>
  /** A new file to which the store may write a backup. Default: `backUp` is not tested. */
  readonly backupPath?: string | undefined
  /** Required for a shared store: runs `work` in a transaction of its database, and commits. */
  readonly inTransaction?:
    | ((work: (client: DatabaseClient) => Promise<void>) => Promise<unknown>)
    | undefined
}

/** A conformance test for `MessageStore` that any test framework can run. */
export interface StoreConformanceTest {
  /** The test title, unique in the suite. */
  readonly name: string
  /** Rejects with the expected and actual values if the store does not conform. */
  run(harness: StoreHarness): Promise<void>
}

/** What a check gets: the harness, and the empty store that it has opened first. */
interface Run extends StoreHarness {
  readonly store: MessageStore
  readonly queues: JobQueues
}

/** Defines a conformance test that closes its stores whether it passes or fails. */
export function test(name: string, check: (run: Run) => Promise<void>): StoreConformanceTest {
  return {
    name,
    run: async (harness) => {
      const opened: MessageStore[] = []
      const open = async (): Promise<MessageStore> => {
        const store = await harness.open()
        opened.push(store)
        return store
      }
      try {
        const inTransaction = harness.inTransaction?.bind(harness)
        const { backupPath } = harness
        const store = await open()
        await check({ store, queues: store.queues, open, inTransaction, backupPath })
      } finally {
        for (const store of opened) await store.close()
      }
    },
  }
}

/** Compares two values by their JSON form. */
export function expectEqual(what: string, actual: unknown, expected: unknown): void {
  const [got, wanted] = [JSON.stringify(actual), JSON.stringify(expected)]
  if (got !== wanted) throw new Error(`${what}: expected ${wanted}, got ${got}`)
}

/** Resolves with the code of the call's error, or with `none`. */
export async function codeOf(call: () => Promise<unknown>): Promise<string> {
  return await Promise.try(call).then(
    () => 'none',
    (error: unknown) => (isNodosumError(error) ? error.code : String(error)),
  )
}

import type { LockStore, StoreSource } from '@nodosum/kernel'
import { memoryStore, sharedMemoryStore } from '@nodosum/store/memory'
import type { NodeOptions } from '../config/node-options.ts'
import type { TestClusterConfig } from './test-cluster-options.ts'

/** On virtual time, a lease lasts as long as in PostgreSQL. */
const leaseMs = { virtual: 30_000, real: 3_000 }

/** The in-memory stores of a test cluster. They survive a kill. */
export class TestStores {
  readonly #own = new Map<string, StoreSource>()
  readonly #shared: ReturnType<typeof sharedMemoryStore>
  readonly #mocksTransactions: boolean
  #isShared: boolean | undefined
  #hasJobs = false

  constructor({ sharedStore, time }: TestClusterConfig) {
    this.#shared = sharedMemoryStore(leaseMs[time])
    this.#isShared = sharedStore
    // `false` stands for `dataDirectory`, which rejects transactions in production too.
    this.#mocksTransactions = sharedStore !== false
  }

  sourceOf(
    id: string,
    { applications, subscribers }: NodeOptions,
    isKilled: () => boolean,
    openLocks: () => LockStore,
  ): StoreSource {
    this.#hasJobs ||= subscribers !== undefined
    // The options are not validated yet.
    for (const one of Array.isArray(applications) ? applications : [])
      for (const method of one?.methods?.values() ?? []) this.#hasJobs ||= 'isJob' in method
    const own = this.#own.get(id) ?? memoryStore({ mocksTransactions: this.#mocksTransactions })
    this.#own.set(id, own)
    return {
      // A shared store keeps the budget of `clusterRate` in its registers.
      ...((this.#isShared ?? this.#hasJobs) && { openLocks }),
      open: (scope) => {
        // The nodes start together, so all have named their applications before the first opens its store.
        this.#isShared ??= this.#hasJobs
        return (this.#isShared ? this.#shared(isKilled) : own).open(scope)
      },
    }
  }
}

import { type Clock, type LockStore, NodosumError, type StoreSource } from '@nodosum/kernel'
import { type LockAttempt, type LockClaim, revokedSuffix } from '@nodosum/kernel/internal'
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

/** The locks and registers of a test cluster without voters: a database that every node can reach. */
export class MemoryLocks {
  readonly #clock: Clock
  readonly #locks = new Map<string, LockClaim & { readonly expiresMs: number }>()
  readonly #registers = new Map<string, { readonly version: number; readonly value: Uint8Array }>()
  #token: number
  #deletedVersion = 0

  constructor(clock: Clock) {
    this.#clock = clock
    this.#token = Math.floor(clock.wallMs()) * 1_000
  }

  /** Returns one node's connection. A killed node's locks must expire, so it cannot release them. */
  open(isKilled: () => boolean): LockStore {
    let isClosed = false
    const run = async <Result>(operation: () => Result): Promise<Result> => {
      if (isClosed || isKilled())
        throw new NodosumError('ERR_NODOSUM_SHUT_DOWN', 'this node is closed')
      return operation()
    }
    return {
      description: "the test cluster's memory",
      acquire: (claim) => run(() => this.#acquire(claim)),
      renew: (claim) => run(() => this.#holds(claim) && 'token' in this.#acquire(claim)),
      release: (claim) => run(() => void (this.#holds(claim) && this.#locks.delete(claim.name))),
      revoke: (name, holder) => run(() => this.#revoke(name, holder)),
      check: (claim) => run(() => this.#holds(claim)),
      read: (key) => run(() => this.#registers.get(key) ?? { version: 0, value: null }),
      write: (key, version, value) => run(() => this.#write(key, version, value)),
      delete: (key, version) => run(() => this.#delete(key, version)),
      close: async () => {
        isClosed = true
      },
    }
  }

  #holds({ name, id }: LockClaim): boolean {
    return this.#locks.get(name)?.id === id
  }

  #acquire(claim: LockClaim): LockAttempt {
    const nowMs = this.#clock.nowMs()
    const heldBy = this.#locks.get(claim.name)
    if (heldBy !== undefined && heldBy.id !== claim.id && heldBy.expiresMs > nowMs) {
      return { heldBy, waitMs: heldBy.expiresMs - nowMs }
    }
    this.#locks.set(claim.name, { ...claim, expiresMs: nowMs + claim.leaseMs })
    this.#token += 1
    return { token: this.#token }
  }

  #revoke(name: string, holder: string | undefined): string | null {
    const held = this.#locks.get(name)
    if (held === undefined || held.expiresMs <= this.#clock.nowMs()) return null
    if (held.holder !== (holder ?? held.holder)) return null
    if (!held.id.endsWith(revokedSuffix))
      this.#locks.set(name, { ...held, id: held.id + revokedSuffix })
    return held.holder
  }

  #write(key: string, expected: number, value: Uint8Array): number | null {
    if ((this.#registers.get(key)?.version ?? 0) !== expected) return null
    const version = (expected === 0 ? this.#deletedVersion : expected) + 1
    this.#registers.set(key, { version, value })
    return version
  }

  #delete(key: string, version: number): boolean {
    if (this.#registers.get(key)?.version !== version) return false
    this.#deletedVersion = Math.max(this.#deletedVersion, version)
    return this.#registers.delete(key)
  }
}

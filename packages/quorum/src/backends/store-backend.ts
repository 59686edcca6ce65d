import {
  type DatabaseClient,
  type HealthProblem,
  isNodosumError,
  type LockStore,
  NodosumError,
  type Random,
  type Scheduler,
  type SqlClient,
} from '@nodosum/kernel'
import { fullJitter, type LockClaim, sleep } from '@nodosum/kernel/internal'
import type { Change } from '../core/attempt.ts'
import { driftFactor } from '../core/lease-timing.ts'
import type { QuorumOptions } from '../options.ts'
import type { Backend, BackendProbe, Changed, TimedAttempt } from './backend.ts'
import type { BackendGuard } from './backend-guard.ts'
import { OperationQueue } from './operation-queue.ts'

interface StoreBackendDependencies {
  readonly store: LockStore
  readonly guard: BackendGuard | undefined
  readonly refusal?: (() => string | null) | undefined
  readonly options: QuorumOptions
  readonly scheduler: Scheduler
  readonly random: Random
}

const backoff = { baseMs: 50, maxMs: 400 }
/** Shorter, because a conflict shows that the store works. */
const conflictBackoff = { baseMs: 5, maxMs: 100 }

/** How long a failure degrades health if no later operation succeeds. */
const problemKeptMs = 15_000

type Access = 'read' | 'write'

/** Keeps locks and registers in a shared store, with the error codes of the voters. */
export class StoreBackend implements Backend {
  isUsed = false
  /** The number of register operations in flight. */
  pending = 0
  readonly #dependencies: StoreBackendDependencies
  readonly #queue = new OperationQueue()
  #failure: {
    readonly error: NodosumError
    readonly atMs: number
    readonly access: Access
  } | null = null

  constructor(dependencies: StoreBackendDependencies) {
    this.#dependencies = dependencies
  }

  get description(): string {
    return this.#dependencies.store.description
  }

  get problem(): HealthProblem | null {
    if (this.#failure === null) return null
    const { error, atMs } = this.#failure
    if (this.#dependencies.scheduler.nowMs() - atMs >= problemKeptMs) return null
    return {
      title: 'Locks are unavailable',
      detail: error.message,
      remedy: `Restore access to ${this.description}: locks, singletons and schedules have stopped.`,
      severity: 'critical',
    }
  }

  acquire(claim: LockClaim, isLikelyHeld?: boolean): Promise<TimedAttempt> {
    const { store, scheduler } = this.#dependencies
    const acquire = async (): Promise<TimedAttempt> => {
      await this.#checkAllowed()
      const startMs = scheduler.nowMs()
      return { ...(await store.acquire(withMargin(claim), isLikelyHeld)), startMs }
    }
    // One slow statement takes the whole timeout, as on a new connection of a busy database. That is no outage.
    return this.#retry('write', acquire, 2)
  }

  async renew(claim: LockClaim): Promise<boolean> {
    const { store, guard, refusal } = this.#dependencies
    if (guard?.hasFoundConflict === true || refusal?.()) return false
    return await this.#retry('write', () => store.renew(withMargin(claim)))
  }

  release(claim: LockClaim): Promise<void> {
    return this.#retry('write', () => this.#dependencies.store.release(claim))
  }

  async revoke(name: string, holder?: string): Promise<string | null> {
    await this.#checkAllowed()
    // Never retried: after an unconfirmed success, a retry could revoke the next holder's lease.
    return await this.#dependencies.store.revoke(name, holder)
  }

  check(claim: LockClaim, transaction: DatabaseClient): Promise<boolean> | undefined {
    return this.#dependencies.store.check?.(claim, transaction as SqlClient)
  }

  async change(key: string, change: Change): Promise<Changed> {
    const { options, scheduler } = this.#dependencies
    if (this.pending >= options.pendingMax) {
      const message = `too many pending register operations (layers.quorum.pendingMax is ${options.pendingMax})`
      throw new NodosumError('ERR_NODOSUM_LIMIT_PENDING', message)
    }
    const queuedMs = scheduler.nowMs()
    const { promise: begun, resolve: begin } = Promise.withResolvers<void>()
    const queued = { key, isUrgent: false, begin }
    this.pending += 1
    this.#queue.add(queued)
    try {
      await begun
      // Queued operations share a failure, instead of each waiting for its own timeout.
      const failure = this.#failure
      if (failure !== null && failure.atMs - queuedMs > options.attemptMs) throw failure.error
      return await this.#change(key, change)
    } finally {
      this.pending -= 1
      this.#queue.remove(queued)
    }
  }

  /** Renews a lock that does not exist. Unlike a read, this also fails on a read-only replica. */
  async probe(): Promise<BackendProbe> {
    const claim = { name: 'nodosum.probe', id: 'probe', holder: '', leaseMs: 0 }
    const problem = await this.#dependencies.store.renew(claim).then(
      () => null,
      (error: Error) => error.message,
    )
    return { store: this.description, voters: [], problem }
  }

  close(): Promise<void> {
    return this.#dependencies.store.close()
  }

  async #change(key: string, change: Change): Promise<Changed> {
    const { store, options, scheduler, random } = this.#dependencies
    const deadlineMs = scheduler.nowMs() + options.timeoutMs
    for (let conflicts = 0; ; conflicts++) {
      const current = await this.#retry('read', async () => {
        await this.#checkAllowed()
        return { ...(await store.read(key)), writers: [] }
      })
      const value = change(current)
      if (value === undefined) return { now: current, changedTo: null }
      if (conflicts > 1 && scheduler.nowMs() >= deadlineMs) {
        const message = `${key}: ${conflicts} writes in a row lost to other writers (layers.quorum.timeoutMs is ${options.timeoutMs}); nothing changed, so try again`
        throw new NodosumError('ERR_NODOSUM_NO_QUORUM', message, { details: { key } })
      }
      const version = await this.#write(key, current.version, value)
      if (version !== null) return { now: { version, value, writers: [] }, changedTo: version }
      // No pause after the first conflict: a compare-and-set only reads the winner's value and returns.
      if (conflicts === 0) continue
      await sleep(scheduler, fullJitter({ ...conflictBackoff, attempt: conflicts }, random))
    }
  }

  /** Never retried: a retry could not tell its own earlier write from that of another node. */
  async #write(key: string, version: number, value: Uint8Array | null): Promise<number | null> {
    const { store } = this.#dependencies
    try {
      if (value === null && version === 0) return 0
      const written =
        value === null
          ? await store.delete(key, version).then((isDeleted) => (isDeleted ? 0 : null))
          : await store.write(key, version, value)
      this.#failure = null
      return written
    } catch (cause) {
      this.#recordFailure(cause, 'write')
      const message = `${key}: the write was not confirmed and may have taken effect: ${(cause as Error).message}`
      throw new NodosumError('ERR_NODOSUM_QUORUM_UNKNOWN', message, { cause, details: { key } })
    }
  }

  async #retry<Result>(
    access: Access,
    operation: () => Promise<Result>,
    attemptsMin = 1,
  ): Promise<Result> {
    const { options, scheduler, random } = this.#dependencies
    const deadlineMs = scheduler.nowMs() + options.timeoutMs
    this.isUsed = true
    for (let attempt = 1; ; attempt++) {
      try {
        const result = await operation()
        // A read-only database answers reads, so they say nothing about a failed write.
        if (access === 'write' || this.#failure?.access === 'read') this.#failure = null
        return result
      } catch (error) {
        if (isNodosumError(error, 'ERR_NODOSUM_SHUT_DOWN')) throw error
        if (isNodosumError(error, 'ERR_NODOSUM_CONFIG_INVALID')) throw error
        if (attempt >= attemptsMin && scheduler.nowMs() >= deadlineMs)
          throw this.#recordFailure(error, access)
        await sleep(scheduler, fullJitter({ ...backoff, attempt }, random))
      }
    }
  }

  #checkAllowed(): Promise<void> | undefined {
    const { guard, refusal } = this.#dependencies
    const reason = refusal?.() ?? null
    if (reason !== null) throw new NodosumError('ERR_NODOSUM_NO_QUORUM', reason)
    return guard?.check()
  }

  #recordFailure(cause: unknown, access: Access): NodosumError {
    const message = `locks and registers are unavailable: ${(cause as Error).message}`
    const error = new NodosumError('ERR_NODOSUM_NO_QUORUM', message, { cause })
    this.#failure = { error, access, atMs: this.#dependencies.scheduler.nowMs() }
    return error
  }
}

/** The store keeps a lease longer than its holder counts on it, in case their clocks run at different rates. */
function withMargin(claim: LockClaim): LockClaim {
  return { ...claim, leaseMs: Math.ceil(claim.leaseMs * driftFactor) }
}

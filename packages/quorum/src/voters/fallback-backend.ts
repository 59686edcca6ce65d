import { type Clock, isNodosumError, type Logger } from '@nodosum/kernel'
import type { LockClaim } from '@nodosum/kernel/internal'
import type { Backend, Changed, TimedAttempt } from '../backends/backend.ts'
import type { StoreBackend } from '../backends/store-backend.ts'
import type { Change } from '../core/attempt.ts'
import { driftFactor } from '../core/lease-timing.ts'
import type { QuorumOptions } from '../options.ts'
import type { Voting } from './voting.ts'

interface FallbackDependencies {
  readonly self: string
  readonly voting: Pick<Voting, 'backend' | 'isVoter'>
  readonly store: StoreBackend
  readonly options: QuorumOptions
  readonly scheduler: Clock
  readonly logger: Logger
  /** Called when a voter ends the fallback. */
  onConflict(): void
}

/** For development: uses a store while none of the configured voters is running. */
export class FallbackBackend implements Backend {
  isActive = false
  readonly #dependencies: FallbackDependencies
  /** The members that have not left. A failed voter stays, because it may only be partitioned. */
  readonly #members: Set<string>
  #allowedFromMs = Number.NEGATIVE_INFINITY

  constructor(dependencies: FallbackDependencies) {
    this.#dependencies = dependencies
    this.#members = new Set([dependencies.self])
  }

  memberAppeared(member: string): void {
    this.#members.add(member)
    this.#current()
  }

  memberDeparted(member: string, hasLeft: boolean): void {
    const { voting, scheduler, options } = this.#dependencies
    if (voting.isVoter(member)) {
      if (!hasLeft) return
      this.#allowedFromMs = scheduler.nowMs() + options.leaseMs * driftFactor
    }
    this.#members.delete(member)
  }

  acquire(claim: LockClaim): Promise<TimedAttempt | null> {
    return this.#run(async (backend) => {
      const attempt = await backend.acquire(claim)
      return backend === this.#current() ? attempt : null
    })
  }

  renew(claim: LockClaim): Promise<boolean> {
    return this.#current().renew(claim)
  }

  release(claim: LockClaim): Promise<void> {
    return this.#current().release(claim)
  }

  revoke(name: string, holder?: string): Promise<string | null> {
    return this.#run((backend) => backend.revoke(name, holder))
  }

  change(key: string, change: Change): Promise<Changed> {
    return this.#run((backend) => backend.change(key, change))
  }

  #current(): Backend {
    const { store, voting, onConflict } = this.#dependencies
    if (this.isActive && this.#hasVoter()) {
      this.isActive = false
      onConflict()
    }
    return this.isActive ? store : voting.backend
  }

  #hasVoter(): boolean {
    return [...this.#members].some((member) => this.#dependencies.voting.isVoter(member))
  }

  /** Tries the voters first: they may be about to start, or have been replaced by `changeVoters`. */
  async #run<Result>(operation: (backend: Backend) => Promise<Result>): Promise<Result> {
    const { store, voting, scheduler, logger } = this.#dependencies
    if (this.#current() === store) return await operation(store)
    try {
      return await operation(voting.backend)
    } catch (error) {
      const isAllowed = !this.#hasVoter() && scheduler.nowMs() >= this.#allowedFromMs
      if (!isAllowed || !isNodosumError(error, 'ERR_NODOSUM_NO_QUORUM')) throw error
    }
    if (!this.isActive) {
      const message = `none of the voters is running, so locks and registers use ${store.description}; outside development they would fail`
      logger.warn({ event: 'lock.fallback' }, message)
    }
    this.isActive = true
    return await operation(store)
  }
}

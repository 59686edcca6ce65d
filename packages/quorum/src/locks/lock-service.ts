import { type AbortSignal, type HealthProblem, NodosumError } from '@nodosum/kernel'
import {
  type IdleWatch,
  type LockActivity,
  newAbortController,
  type TableSizes,
  within,
} from '@nodosum/kernel/internal'
import type { LockHint } from '../core/hints.ts'
import type { HeldLease, Lease } from './lease.ts'
import { releaseEach } from './lease-set.ts'
import { inviteNext, LockQueue, type LockQueueDependencies, type Waiter } from './lock-queue.ts'
import { stuckLockProblems } from './stuck-locks.ts'

/** A held lock, as listed by `Locks.held`. */
export interface HeldLock {
  readonly name: string
  readonly token: number
  readonly sinceMs: number
}

interface LockServiceDependencies
  extends Omit<LockQueueDependencies, 'newClaim' | 'onIdle' | 'onProgress'> {
  /** A name that is unique to this process, such as a boot id. */
  readonly process: string
}

/** The locks that one node holds or waits for, on any back end. */
export class LockService {
  /** Notified when `isBusy` may have changed. */
  idleWatch: IdleWatch | null = null
  readonly #dependencies: LockQueueDependencies
  readonly #queues = new Map<string, LockQueue>()
  /** The leases of callers that still need further locks. A shutdown treats these callers as waiters, not as holders. */
  readonly #partial = new Set<Lease>()
  #waiting = 0
  #claims = 0
  #isDraining = false
  #isClosed = false
  #closeByMs = Number.POSITIVE_INFINITY

  constructor(dependencies: LockServiceDependencies) {
    const { self: holder, process, options } = dependencies
    this.#dependencies = {
      ...dependencies,
      newClaim: (name) => {
        this.#claims += 1
        return { name, id: `${process}.${this.#claims}`, holder, leaseMs: options.leaseMs }
      },
      onIdle: (name) => this.#queues.delete(name),
      onProgress: () => this.idleWatch?.notify(),
    }
  }

  /** A release and a first attempt count too, so that a loop over several locks has no idle moment. */
  get isBusy(): boolean {
    return this.#queues
      .values()
      .some((queue) => this.#hasHolder(queue) || (queue.isAsking && queue.waiters.size > 0))
  }

  held(): readonly HeldLock[] {
    return this.#leases().map(({ name, token, sinceMs }) => ({ name, token, sinceMs }))
  }

  /** @param singletons the problem of each singleton, by lock name. One that is backing off has no queue. */
  activity(singletons: ReadonlyMap<string, string | null>): LockActivity[] {
    const { scheduler } = this.#dependencies
    const wallOffsetMs = scheduler.wallMs() - scheduler.nowMs()
    return [...new Set([...singletons.keys(), ...this.#queues.keys()])]
      .map((name) => {
        const { lease, waiters, blockedBy = null } = this.#queues.get(name) ?? {}
        const [first] = waiters ?? []
        return {
          name,
          lease: lease?.isHeld === true ? { token: lease.token, sinceMs: lease.sinceMs } : null,
          waiters: waiters?.size ?? 0,
          waitingSinceMs: first === undefined ? null : Math.floor(first.sinceMs + wallOffsetMs),
          blockedBy,
          problem: singletons.get(name) ?? null,
        }
      })
      .filter(({ name, lease, waiters }) => lease !== null || waiters > 0 || singletons.has(name))
  }

  problems(): HealthProblem[] {
    const { self, scheduler } = this.#dependencies
    return stuckLockProblems(this.#queues, self, scheduler)
  }

  countTables(tables: TableSizes): void {
    tables.add('lock_waiters', {
      size: this.#waiting,
      max: 2 * this.#dependencies.options.pendingMax,
    })
  }

  /** @param onBusy called whenever another caller turns out to hold the lock */
  acquire(name: string, signal?: AbortSignal, onBusy?: () => void): Promise<Lease> {
    return this.#enqueue(name, signal, onBusy) as Promise<Lease>
  }

  /** Resolves with null if another caller holds the lock. */
  tryAcquire(name: string, signal?: AbortSignal): Promise<Lease | null> {
    // The last poll of other waiters may be outdated.
    this.released(name)
    return this.#enqueue(name, signal, (stopWaiting) => stopWaiting())
  }

  /**
   * Acquires all the locks or none. Every node takes them in the same order, so two such calls cannot wait for each
   * other, and a caller keeps what it has while it waits, so callers of single locks cannot starve it.
   */
  async acquireAll(
    names: Iterable<string>,
    signal: AbortSignal | undefined,
    ifBusy: 'wait' | 'give up',
  ): Promise<Lease[] | null> {
    const sorted = [...new Set(names)].sort()
    for (;;) {
      const leases: Lease[] = []
      const loss = newAbortController()
      const onLost = (): void => loss.abort()
      try {
        for (const name of sorted) {
          const lease = await (ifBusy === 'wait'
            ? this.#enqueue(name, signal, undefined, loss.signal)
            : this.tryAcquire(name, signal))
          if (lease === null) break
          leases.push(lease)
          this.#partial.add(lease)
          lease.signal.addEventListener('abort', onLost, { once: true })
          if (lease.signal.aborted) onLost()
          if (loss.signal.aborted) break
        }
        // Reading the signals notices a lease that has expired during a pause.
        if (leases.some((lease) => lease.signal.aborted)) continue
        if (leases.length < sorted.length) return null
        for (const lease of leases) this.#partial.delete(lease)
        return leases
      } finally {
        for (const lease of leases) lease.signal.removeEventListener('abort', onLost)
        const unused = leases.filter((lease) => this.#partial.delete(lease))
        if (unused.length > 0) await releaseEach(unused)
      }
    }
  }

  /** Reports that a lock may be free. */
  released(name: string): void {
    this.#queues.get(name)?.wake()
  }

  // The back end renames the claim, so the holder need not cooperate: its next renewal fails, even if it is a
  // client or cannot be reached. Deleting the lock would admit the next holder while
  // the first still counts on its lease. The cost is a wait of up to one lease.
  async revoke(name: string, expectedHolder?: string): Promise<string | null> {
    const { backend, self, logger, sendHint } = this.#dependencies
    const holder = await backend.revoke(name, expectedHolder)
    if (holder === null) return null
    const fields = { event: 'lock.revoked', lock: name, peer_id: holder }
    logger.warn(fields, `lock ${name} of ${holder} was revoked`)
    // A holder that misses the hint finds out at its next renewal.
    if (holder === self) this.revoked(name)
    else sendHint(holder, ['revoked', name])
    return holder
  }

  /** Reports that this node's lease may have been revoked. */
  revoked(name: string): void {
    this.#queues.get(name)?.lease?.verify()
  }

  receive(hint: LockHint): void {
    const [, name, nodes] = hint
    if (this.#queues.get(name)?.receive(hint) !== true) inviteNext(name, nodes, this.#dependencies)
  }

  /** Asks the current and future holders to release their locks. */
  drain(): void {
    this.#isDraining = true
    for (const lease of this.#leases()) lease.requestStop()
  }

  undrain(): void {
    this.#isDraining = false
  }

  loseAll(cause: string): void {
    for (const lease of this.#leases()) lease.lose(cause)
  }

  /** A denied lease is left to expire, because its holder may still be running. */
  reauthorize(authorize: (name: string) => NodosumError | null): void {
    for (const [name, queue] of this.#queues) {
      const denial = authorize(name)
      if (denial === null) continue
      for (const waiter of queue.waiters) waiter.reject(denial)
      queue.lease?.lose(denial.message)
    }
  }

  async releaseAll(): Promise<void> {
    await releaseEach(this.#leases())
  }

  /** Rejects all waiting and future callers. */
  rejectCallers(): void {
    this.#isClosed = true
    for (const [name, queue] of this.#queues) {
      for (const waiter of queue.waiters) waiter.reject(nodeClosed(name))
      queue.wake()
    }
    void releaseEach([...this.#partial])
  }

  /** Aborts the holders' signals and waits for their releases. A lock that is still in use then expires. */
  async close(waitMs: number): Promise<void> {
    if (this.#isClosed) return
    this.rejectCallers()
    const leftMs = this.#closeByMs - this.#dependencies.scheduler.nowMs()
    await this.#abort([...this.#queues.values()], Math.min(waitMs, leftMs))
    this.loseAll('the node closed before lease.release(), so the lock stays taken until it expires')
  }

  /**
   * Aborts the signals of the held locks, and waits up to `waitMs` for their release. New locks are still granted.
   *
   * @param closeByMs the time on the monotonic clock beyond which `close` waits for no holder
   */
  abortHolders(waitMs: number, closeByMs: number): Promise<void> {
    this.#closeByMs = closeByMs
    return this.#abort(
      [...this.#queues.values()].filter((queue) => this.#hasHolder(queue)),
      waitMs,
    )
  }

  async #abort(queues: readonly LockQueue[], waitMs: number): Promise<void> {
    for (const { lease } of queues) {
      if (lease?.isHeld === true) lease.abort(`lock ${lease.name}: this node is closing`)
    }
    if (waitMs <= 0 || queues.length === 0) return
    await within(this.#dependencies.scheduler, waitMs, Promise.all(queues.map(({ idle }) => idle)))
  }

  /** @param giveUp resolves the call with null when it aborts */
  #enqueue(
    name: string,
    signal: AbortSignal | undefined,
    onBusy: ((stopWaiting: () => void) => void) | undefined,
    giveUp?: AbortSignal,
  ): Promise<Lease | null> {
    return new Promise((resolve, reject) => {
      this.#admit(name, signal)
      const queue = this.#queues.get(name) ?? new LockQueue(name, this.#dependencies)
      const leave = (): void => {
        if (queue.waiters.delete(waiter)) this.#waiting -= 1
        signal?.removeEventListener('abort', cancel)
        giveUp?.removeEventListener('abort', cancel)
        if (queue.waiters.size === 0) queue.wake()
      }
      const cancel = (): void =>
        giveUp?.aborted === true ? settle(null) : waiter.reject(lockCancelled(name, signal))
      const settle = (lease: HeldLease | null): void => {
        leave()
        if (this.#isDraining) lease?.requestStop()
        resolve(lease)
      }
      const waiter: Waiter = {
        sinceMs: this.#dependencies.scheduler.nowMs(),
        signal,
        resolve: settle,
        reject: (error) => {
          leave()
          reject(error as Error)
        },
        onBusy: onBusy && (() => onBusy(() => settle(null))),
      }
      signal?.addEventListener('abort', cancel, { once: true })
      giveUp?.addEventListener('abort', cancel, { once: true })
      this.#waiting += 1
      this.#queues.set(name, queue)
      queue.add(waiter)
      this.idleWatch?.notify()
    })
  }

  #admit(name: string, signal: AbortSignal | undefined): void {
    const { pendingMax } = this.#dependencies.options
    if (this.#isClosed) throw nodeClosed(name)
    if (signal?.aborted === true) throw lockCancelled(name, signal)
    if (this.#waiting < pendingMax) return
    // A lock's first waiter has a reserve, so that the waiters of one lock cannot keep its holder from another.
    if (this.#waiting < 2 * pendingMax && !this.#queues.has(name)) return
    const message = `lock ${name}: too many callers are waiting for locks (layers.quorum.pendingMax is ${pendingMax})`
    throw new NodosumError('ERR_NODOSUM_LIMIT_PENDING', message)
  }

  #hasHolder({ lease }: LockQueue): boolean {
    return lease !== null && !this.#partial.has(lease)
  }

  #leases(): HeldLease[] {
    return [...this.#queues.values()].flatMap(({ lease }) => (lease?.isHeld === true ? lease : []))
  }
}

function nodeClosed(name: string): NodosumError {
  return new NodosumError('ERR_NODOSUM_SHUT_DOWN', `lock ${name}: this node is closed`)
}

function lockCancelled(name: string, signal: AbortSignal | undefined): NodosumError {
  const message = `lock ${name}: cancelled by the caller`
  return new NodosumError('ERR_NODOSUM_CANCELLED', message, { cause: signal?.reason })
}

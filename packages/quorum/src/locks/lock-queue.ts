import type { AbortSignal, Random } from '@nodosum/kernel'
import type { LockClaim } from '@nodosum/kernel/internal'
import { inRootContext } from '@nodosum/kernel/node/internal'
import type { TimedAttempt } from '../backends/backend.ts'
import type { Hint, LockHint } from '../core/hints.ts'
import type { TimerGroup } from '../core/timer-group.ts'
import type { QuorumOptions } from '../options.ts'
import { HeldLease, type LeaseDependencies } from './lease.ts'

/** A caller that is waiting for a lock. Settling it removes it from its queue. */
export interface Waiter {
  readonly sinceMs: number
  readonly signal: AbortSignal | undefined
  resolve(lease: HeldLease): void
  reject(error: unknown): void
  /** Called whenever another caller turns out to hold the lock. */
  readonly onBusy: (() => void) | undefined
}

export interface LockQueueDependencies extends LeaseDependencies {
  readonly self: string
  readonly options: QuorumOptions
  readonly random: Random
  newClaim(name: string): LockClaim
  /** Returns false if the hint was not sent. */
  sendHint(node: string, hint: Hint): boolean
  onReleased?(name: string): void
  onIdle(name: string): void
  /** Called when `isAsking` or `lease` may have changed. */
  onProgress(): void
}

/** How long a node that has passed a lock on leaves it to its successor. */
const yieldMs = 250

/** Maximum number of nodes in a queue. Further ones rely on their polls. */
const nodesMax = 128

/**
 * The callers of one lock on this node, which share one poll and are served in order. Waiting nodes queue at
 * the holder, and the queue moves with the lock. Hints affect only order and latency, so they may get lost.
 */
export class LockQueue {
  readonly waiters: Set<Waiter> = new Set()
  /** Set until the release has finished. */
  lease: HeldLease | null = null
  /** The signal with which the holder of `lease` has asked for it. */
  holderSignal: AbortSignal | undefined = undefined
  /** The holder that the last poll found, unless the poll acquired the lock or failed. */
  blockedBy: string | null = null
  /** Whether the first poll for a caller is in flight, so that no other holder is known to be in its way. */
  isAsking = false
  /** Since when callers have been waiting without seeing the lock change hands. */
  stalledSinceMs = 0
  readonly #name: string
  readonly #dependencies: LockQueueDependencies
  #nodes: string[] = []
  /** The node that this one is yielding to. */
  #successor: string | null = null
  #running: Promise<void> | null = null
  #isWoken = false
  #interrupt: (() => void) | null = null

  constructor(name: string, dependencies: LockQueueDependencies) {
    this.#name = name
    this.#dependencies = dependencies
  }

  /** Resolves when the queue has no waiter and no lease. */
  get idle(): Promise<void> {
    return this.#running ?? Promise.resolve()
  }

  add(waiter: Waiter): void {
    if (this.waiters.size === 0) this.stalledSinceMs = waiter.sinceMs
    this.waiters.add(waiter)
    if (this.lease?.isHeld === true) return waiter.onBusy?.()
    this.#queueAtSuccessor()
    // The queue outlives its first caller, so it must not retain the caller's AsyncLocalStorage stores.
    this.#running ??= inRootContext(() => this.#run())
  }

  /** Polls now, or again after the poll in flight. */
  wake(): void {
    this.#isWoken = true
    this.#interrupt?.()
  }

  /** Returns false if this node neither holds the lock nor is about to, so that the nodes must poll. */
  receive([kind, , nodes]: LockHint): boolean {
    if (kind === 'wait' && this.#interrupt !== null) return false
    const queued = new Set(
      kind === 'next' ? [...nodes, ...this.#nodes] : [...this.#nodes, ...nodes],
    )
    queued.delete(this.#dependencies.self)
    this.#nodes = [...queued].slice(0, nodesMax)
    if (kind === 'next') this.wake()
    return true
  }

  async #run(): Promise<void> {
    do {
      await this.#acquire()
      this.#successor = inviteNext(this.#name, this.#nodes.splice(0), this.#dependencies)
      if (this.#successor === null) continue
      // Also without waiters: a caller that locks again right after its release would win every race.
      if (this.waiters.size > 0) this.#queueAtSuccessor()
      await this.#sleep(yieldMs)
      this.#successor = null
    } while (this.waiters.size > 0 || this.#nodes.length > 0)
    this.#dependencies.onIdle(this.#name)
  }

  /** Polls until a waiter gets the lock, and resolves when that lease ends or no waiter is left. */
  async #acquire(): Promise<void> {
    const { self, scheduler, newClaim, sendHint, onProgress } = this.#dependencies
    const claim = newClaim(this.#name)
    let queuedAt: string | undefined
    let holdingClaim: string | undefined
    this.isAsking = this.waiters.size > 0
    while (this.waiters.size > 0) {
      const isLikelyHeld = holdingClaim !== undefined && !this.#isWoken
      this.#isWoken = false
      const attempt = await this.#poll(claim, isLikelyHeld)
      this.isAsking = false
      onProgress()
      this.blockedBy = attempt && 'heldBy' in attempt ? (attempt.heldBy?.holder ?? null) : null
      if (attempt === null) continue
      const found = 'token' in attempt ? claim.id : (attempt.heldBy?.id ?? holdingClaim)
      if (found !== holdingClaim) this.stalledSinceMs = attempt.startMs
      holdingClaim = found
      if ('token' in attempt) {
        // After a pause, too little of the lease may be left to renew it in time. The next poll renews it.
        const isStale = scheduler.nowMs() - attempt.startMs > claim.leaseMs * 0.9
        if (isStale && this.waiters.size > 0) continue
        return await this.#hold(claim, attempt)
      }
      this.#reportBusy()
      if (this.#isWoken || this.waiters.size === 0) continue
      const { heldBy, waitMs } = attempt
      // Once per claim and poll interval: a restarted holder would reply with `next` every time.
      if (heldBy !== null && heldBy.id !== queuedAt && heldBy.holder !== self) {
        sendHint(heldBy.holder, ['wait', this.#name, [self, ...this.#nodes.splice(0)]])
      }
      await this.#sleepUntilPoll(waitMs)
      queuedAt = this.#isWoken ? heldBy?.id : undefined
    }
  }

  async #poll(claim: LockClaim, isLikelyHeld: boolean): Promise<TimedAttempt | null> {
    const { backend, scheduler, options } = this.#dependencies
    const startMs = scheduler.nowMs()
    try {
      return await backend.acquire(claim, isLikelyHeld)
    } catch (error) {
      // A caller that has only just arrived gets a poll of its own.
      const untilMs = Math.max(startMs, scheduler.nowMs() - options.attemptMs)
      for (const waiter of this.waiters) if (waiter.sinceMs <= untilMs) waiter.reject(error)
      return null
    }
  }

  #hold(claim: LockClaim, grant: { token: number; startMs: number }): Promise<void> {
    return new Promise((resolve) => {
      const lease = new HeldLease(claim, grant, this.#dependencies, (isReleased) => {
        this.lease = null
        this.holderSignal = undefined
        resolve()
        this.#dependencies.onProgress()
        if (isReleased) this.#dependencies.onReleased?.(this.#name)
      })
      this.lease = lease
      const [first] = this.waiters
      if (first === undefined) return void lease.release()
      this.holderSignal = first.signal
      first.resolve(lease)
      this.#reportBusy()
    })
  }

  #reportBusy(): void {
    for (const waiter of this.waiters) waiter.onBusy?.()
  }

  #queueAtSuccessor(): void {
    const { self, sendHint } = this.#dependencies
    if (this.#successor !== null) sendHint(this.#successor, ['wait', this.#name, [self]])
    this.#successor = null
  }

  #sleepUntilPoll(expiresInMs: number): Promise<void> {
    const { options, random, groups } = this.#dependencies
    // A group would always get the shortest of its random delays, so it uses their mean.
    const delayMs = options.waitMaxMs * (groups ? 0.75 : 0.5 + random.float() / 2)
    return expiresInMs < delayMs ? this.#sleep(expiresInMs) : this.#sleep(delayMs, groups?.polls)
  }

  #sleep(delayMs: number, group?: TimerGroup): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        timer.cancel()
        this.#interrupt = null
        resolve()
      }
      const timer = (group ?? this.#dependencies.scheduler).after(Math.ceil(delayMs), end)
      this.#interrupt = end
    })
  }
}

/** Passes a queue to its first reachable node, and returns that node. */
export function inviteNext(
  name: string,
  nodes: readonly string[],
  { self, sendHint }: Pick<LockQueueDependencies, 'self' | 'sendHint'>,
): string | null {
  const invite = (node: string, index: number): boolean =>
    node !== self && sendHint(node, ['next', name, nodes.slice(index + 1)])
  return nodes.find(invite) ?? null
}

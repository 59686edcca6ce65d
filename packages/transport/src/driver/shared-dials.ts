import {
  type Connection,
  isNodosumError,
  type Logger,
  type NodeId,
  NodosumError,
  type Scheduler,
  type TimerHandle,
} from '@nodosum/kernel'
import type { PeerBreakers } from '@nodosum/kernel/breaker'
import { afterListening, notNeeded, sleep, TokenBucket } from '@nodosum/kernel/internal'
import { DialQueue, type QueuedTask } from '../adapters/dial-queue.ts'
import { DialLimit, quickMs } from '../core/dial-limit.ts'
import { dialOrder } from '../core/dial-order.ts'
import type { DialRoute } from '../core/dial-plan.ts'
import type { PoolSettings } from '../options.ts'
import type { DialBreaker } from './dial-breaker.ts'
import { cancelled, dialsFull, shutDown } from './pool-errors.ts'

/** A dial that runs longer than this gives up its concurrency slot, because its peer may be down. */
const overdueAfterMs = 1_000

/**
 * After a slow dial, the next dial waits until the event loop has been responsive for this long, so that an
 * overloaded process first finishes the sessions it has started. If the dial was slow only because of network
 * latency, this delay is negligible.
 */
const catchUpMs = 20

/**
 * Only a queue of this many dials is slowed down by `catchUpMs`. On a saturated machine the pause lasts twice as
 * long as the dial, so it would turn a few waiting calls into a backlog (everyday traffic, 50 processes).
 */
const burstDials = 32

export interface SharedDialsDependencies {
  readonly self: NodeId
  readonly settings: PoolSettings
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly breakers: PeerBreakers<DialBreaker>
  /** Reserves a connection slot and returns its release function, or rejects with LIMIT_CONNECTIONS. */
  readonly reserve: (peer: NodeId, signal: AbortSignal) => Promise<() => void>
  /** Dials the peer. Rejects only after the attempts on all transports have stopped. */
  readonly connect: (
    peer: NodeId,
    routes: readonly DialRoute[],
    signal: AbortSignal,
  ) => Promise<Connection>
  /** Called with a new connection before any waiting caller receives it. */
  readonly connected: (peer: NodeId, connection: Connection) => void
}

/** Why a dial was requested. If both purposes share a dial, the `caller` gets the connection. */
export type DialPurpose = 'caller' | 'replacement'

interface Waiter {
  readonly purpose: DialPurpose
  readonly resolve: (connection: Connection) => void
  readonly reject: (error: NodosumError) => void
}

interface Attempt {
  readonly peer: NodeId
  readonly routes: readonly DialRoute[]
  readonly waiters: Set<Waiter>
  readonly abort: AbortController
  readonly askedMs: number
  /** Resolves when the attempt has fully stopped. */
  readonly ended: PromiseWithResolvers<void>
  /** The previous attempt, if it was cancelled but has not stopped yet. */
  readonly previous: Promise<void> | undefined
  state: 'waiting' | 'dialing'
  task: QueuedTask | null
}

/** The state of one dial. */
export interface DialSnapshot {
  readonly peer: NodeId
  readonly state: 'waiting' | 'dialing'
  /** Number of callers waiting for the dial. */
  readonly waiters: number
  readonly ageMs: number
}

/**
 * Shares one dial per peer among concurrent callers. Limits the concurrency, the rate and the queue length,
 * and fails fast after failed dials.
 */
export class SharedDials {
  readonly #dependencies: SharedDialsDependencies
  readonly #attempts = new Map<NodeId, Attempt>()
  /** Cancelled attempts that have not stopped yet. */
  readonly #ending = new Map<NodeId, Promise<void>>()
  readonly #queue: DialQueue
  readonly #limit: DialLimit
  readonly #rate: TokenBucket
  /** Running dials that released their slot because they are slow. */
  #overdue = 0
  /** Timers that hold the slots of finished dials for `catchUpMs`. */
  readonly #catchingUp = new Set<TimerHandle>()
  #isClosed = false

  constructor(dependencies: SharedDialsDependencies) {
    this.#dependencies = dependencies
    const { dialsMax, dialsPerSecond, dialBurst } = dependencies.settings
    this.#limit = new DialLimit(dialsMax)
    this.#queue = new DialQueue(this.#limit.now)
    this.#rate = new TokenBucket({
      ratePerSecond: dialsPerSecond,
      burst: dialBurst,
      nowMs: dependencies.scheduler.nowMs(),
    })
  }

  /** Number of queued and running dials. */
  get pending(): number {
    return this.#attempts.size
  }

  /** Number of queued dials. */
  get waiting(): number {
    return this.#queue.waiting
  }

  has(peer: NodeId): boolean {
    return this.#attempts.has(peer)
  }

  isWaiting(peer: NodeId): boolean {
    return this.#attempts.get(peer)?.state === 'waiting'
  }

  /** Joins the pending dial to the peer. If there is none, starts one over these routes. */
  dial(
    peer: NodeId,
    routes: readonly DialRoute[],
    options: { signal: AbortSignal | undefined; purpose: DialPurpose },
  ): Promise<Connection> {
    const refusal = this.#refusal(peer, options.signal)
    if (refusal !== null) return Promise.reject(refusal)
    const attempt = this.#attempts.get(peer) ?? this.#start(peer, routes)
    if (attempt === null) {
      const { dialsMax, dialQueueMax } = this.#dependencies.settings
      return Promise.reject(dialsFull(peer, dialsMax, dialQueueMax))
    }
    return this.#join(attempt, options.purpose, options.signal)
  }

  snapshot(): DialSnapshot[] {
    const nowMs = this.#dependencies.scheduler.nowMs()
    return [...this.#attempts.values()].map(({ peer, state, waiters, askedMs }) => ({
      peer,
      state,
      waiters: waiters.size,
      ageMs: nowMs - askedMs,
    }))
  }

  /** Fails every dial with SHUT_DOWN and rejects new ones. Resolves when all have stopped. */
  async close(): Promise<void> {
    this.#isClosed = true
    for (const timer of this.#catchingUp) timer.cancel()
    const all = [...this.#attempts.values()]
    for (const attempt of all) this.#cancel(attempt, shutDown())
    await Promise.all([...this.#ending.values()])
  }

  #refusal(peer: NodeId, signal: AbortSignal | undefined): NodosumError | null {
    if (this.#isClosed) return shutDown()
    if (signal?.aborted === true) return cancelled(peer)
    return this.#attempts.has(peer)
      ? null
      : (this.#dependencies.breakers.get(peer)?.refusal() ?? null)
  }

  #start(peer: NodeId, routes: readonly DialRoute[]): Attempt | null {
    const { dialsMax, dialQueueMax } = this.#dependencies.settings
    const { running, waiting } = this.#queue
    if (this.#overdue + running + waiting >= dialsMax + dialQueueMax) return null
    const attempt: Attempt = {
      peer,
      routes,
      waiters: new Set(),
      abort: new AbortController(),
      askedMs: this.#dependencies.scheduler.nowMs(),
      ended: Promise.withResolvers<void>(),
      previous: this.#ending.get(peer),
      state: 'waiting',
      task: null,
    }
    // Register the attempt before queueing it, because the queue may start it synchronously.
    this.#attempts.set(peer, attempt)
    const order = dialOrder(this.#dependencies.self, peer, attempt.askedMs)
    attempt.task = this.#queue.add(() => this.#holdSlot(this.#run(attempt)), order)
    return attempt
  }

  /** Resolves when the dial's slot can be reused: when the dial has ended or is overdue. */
  #holdSlot(run: Promise<void>): Promise<void> {
    const { scheduler } = this.#dependencies
    const startedMs = scheduler.nowMs()
    return new Promise((resolve) => {
      let isOver = false
      let isOverdue = false
      const timer = afterListening(scheduler, overdueAfterMs, () => {
        if (isOver || this.#overdue + 1 >= this.#dependencies.settings.dialsMax) return
        isOverdue = true
        this.#overdue += 1
        this.#limit.unanswered()
        this.#adjust()
        resolve()
      })
      void run.then(() => {
        isOver = true
        timer.cancel()
        if (isOverdue) this.#overdue -= 1
        if (this.#attempts.size === 0) this.#limit.paused()
        this.#adjust()
        if (this.#queue.waiting < burstDials || scheduler.nowMs() - startedMs <= quickMs) resolve()
        else this.#catchUp(resolve)
      })
    })
  }

  #catchUp(done: () => void): void {
    const timer = afterListening(this.#dependencies.scheduler, catchUpMs, () => {
      this.#catchingUp.delete(timer)
      done()
    })
    this.#catchingUp.add(timer)
  }

  #adjust(): void {
    this.#queue.concurrency = Math.min(
      this.#limit.now,
      this.#dependencies.settings.dialsMax - this.#overdue,
    )
  }

  #join(
    attempt: Attempt,
    purpose: DialPurpose,
    signal: AbortSignal | undefined,
  ): Promise<Connection> {
    const { promise, resolve, reject } = Promise.withResolvers<Connection>()
    const waiter: Waiter = { purpose, resolve, reject }
    attempt.waiters.add(waiter)
    if (signal === undefined) return promise
    const onAbort = (): void => {
      if (!attempt.waiters.delete(waiter)) return
      reject(cancelled(attempt.peer))
      if (attempt.waiters.size === 0) this.#cancel(attempt, cancelled(attempt.peer))
    }
    signal.addEventListener('abort', onAbort, { once: true })
    return promise.finally(() => signal.removeEventListener('abort', onAbort))
  }

  /** Never rejects: errors go to the waiting callers. */
  async #run(attempt: Attempt): Promise<void> {
    const { peer, abort } = attempt
    try {
      await this.#waitToStart(attempt)
      if (abort.signal.aborted) throw cancelled(peer)
      const release = await this.#dependencies.reserve(peer, abort.signal)
      let connection: Connection
      try {
        connection = await this.#connect(attempt)
      } finally {
        release()
      }
      this.#succeeded(attempt, connection)
    } catch (cause) {
      this.#failed(attempt, cause)
    } finally {
      attempt.ended.resolve()
    }
  }

  /** Waits for the rate limit, and for a cancelled previous attempt to stop. */
  async #waitToStart(attempt: Attempt): Promise<void> {
    const { scheduler } = this.#dependencies
    const { signal } = attempt.abort
    while (!this.#rate.tryTake(scheduler.nowMs())) {
      const waitMs = this.#rate.msUntil(scheduler.nowMs())
      await sleep(scheduler, waitMs, signal)
      if (signal.aborted) throw cancelled(attempt.peer)
    }
    await attempt.previous
  }

  async #connect(attempt: Attempt): Promise<Connection> {
    const { peer, routes, abort } = attempt
    if (abort.signal.aborted) throw cancelled(peer)
    attempt.state = 'dialing'
    const { breakers, connect, scheduler } = this.#dependencies
    const startedMs = scheduler.nowMs()
    const connection = await breakers.of(peer).run(() => connect(peer, routes, abort.signal))
    this.#limit.succeeded(startedMs, scheduler.nowMs())
    return connection
  }

  #succeeded(attempt: Attempt, connection: Connection): void {
    const { peer, waiters } = attempt
    if (waiters.size === 0) {
      // Every caller cancelled while the connection was being established.
      void connection.close({ reason: 'the dial was cancelled' })
      return
    }
    this.#dependencies.connected(peer, connection)
    const hasCaller = [...waiters].some(({ purpose }) => purpose === 'caller')
    this.#settle(attempt, (waiter) => {
      if (!hasCaller || waiter.purpose === 'caller') waiter.resolve(connection)
      else waiter.reject(cancelled(peer))
    })
  }

  #failed(attempt: Attempt, cause: unknown): void {
    const { peer } = attempt
    const error = isNodosumError(cause)
      ? cause
      : new NodosumError('ERR_NODOSUM_CONNECTION_LOST', `dialing ${peer} failed`, { cause })
    if (attempt.waiters.size > 0) {
      const fields = { event: 'dial.failed', peer_id: peer, error_code: error.code }
      this.#dependencies.logger.debug(fields, error.message)
    }
    this.#settle(attempt, (waiter) => waiter.reject(error))
  }

  /** Cancels an attempt, because all its callers have cancelled or the pool is closing. */
  #cancel(attempt: Attempt, error: NodosumError): void {
    this.#settle(attempt, (waiter) => waiter.reject(error))
    attempt.task?.cancel()
    attempt.abort.abort(notNeeded)
    if (attempt.state === 'waiting' && attempt.task?.hasStarted !== true) {
      attempt.ended.resolve()
      return
    }
    const { peer } = attempt
    const ended = attempt.ended.promise
    this.#ending.set(peer, ended)
    void ended.then(() => {
      if (this.#ending.get(peer) === ended) this.#ending.delete(peer)
    })
  }

  #settle(attempt: Attempt, notify: (waiter: Waiter) => void): void {
    if (this.#attempts.get(attempt.peer) === attempt) this.#attempts.delete(attempt.peer)
    const waiters = [...attempt.waiters]
    attempt.waiters.clear()
    for (const waiter of waiters) notify(waiter)
  }
}

import {
  BoundedQueue,
  type Connection,
  type Logger,
  type Scheduler,
  type TimerHandle,
} from '@nodosum/kernel'
import type { TableSizes } from '@nodosum/kernel/internal'
import { sourceOf } from '@nodosum/kernel/internal'
import { Admission, type Occupancy, type RefusedBy } from '../core/admission.ts'
import { leastRecentlyUsed } from '../core/least-recently-used.ts'
import { refusalCodes } from '../core/refusal-codes.ts'
import type { PoolSettings } from '../options.ts'
import { refusalText } from './pool-errors.ts'
import type { PoolCounters } from './pool-snapshot.ts'
import type { PooledConnection } from './pooled-connection.ts'

export interface AcceptGateDependencies {
  readonly settings: PoolSettings
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly counters: PoolCounters
  readonly connections: () => Iterable<PooledConnection>
  /** Number of connections plus dials in flight. */
  readonly size: () => number
  /** Adds a connection to the pool, where it waits to be admitted. */
  readonly add: (connection: Connection) => PooledConnection
  /** Closes an idle connection and reserves its slot. Resolves with the function that releases the slot. */
  readonly reserve: () => Promise<() => void>
  /** Called when a connection is admitted. */
  readonly take: (pooled: PooledConnection) => void
}

/** Admits accepted connections in order, within the caps and the rate limit. */
export class AcceptGate {
  readonly #dependencies: AcceptGateDependencies
  readonly #admission: Admission
  readonly #queue: BoundedQueue<PooledConnection>
  #timer: TimerHandle | null = null
  #isClosed = false

  constructor(dependencies: AcceptGateDependencies) {
    this.#dependencies = dependencies
    this.#admission = new Admission(dependencies.settings, dependencies.scheduler.nowMs())
    this.#queue = new BoundedQueue(dependencies.settings.acceptQueueMax)
  }

  /** Number of queued connections. */
  get waiting(): number {
    return this.#queue.size
  }

  countTables(tables: TableSizes): void {
    tables.add('waiting_connections', this.#queue)
  }

  /** Admits, queues or rejects a connection that a transport has accepted. */
  accept(connection: Connection): void {
    const { scheduler, counters, connections, add, take } = this.#dependencies
    if (this.#isClosed) return void connection.close({ reason: 'shutting down' })
    const occupancy = this.#occupancy(sourceOf(connection.remote.host))
    const decision = this.#admission.decide(scheduler.nowMs(), occupancy)
    if (decision.kind === 'refuse') {
      const canEvict =
        decision.by === 'connectionsMax' && leastRecentlyUsed(connections()) !== undefined
      return canEvict ? this.#makeRoom(connection) : this.#reject(connection, decision.by)
    }
    counters.accepted += 1
    const pooled = add(connection)
    if (pooled.state === 'closing') return
    if (decision.kind === 'take') return take(pooled)
    this.#queue.offer(pooled)
    this.#arm()
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
    this.#timer = null
    this.#queue.clear()
  }

  #occupancy(source: string): Occupancy {
    const { connections, size } = this.#dependencies
    let fromSource = 0
    let halfOpen = 0
    for (const pooled of connections()) {
      if (pooled.connection.role === 'dialer') continue
      if (sourceOf(pooled.connection.remote.host) === source) fromSource += 1
      if (pooled.isHalfOpen) halfOpen += 1
    }
    return { total: size(), fromSource, halfOpen, queued: this.waiting }
  }

  /** A rejection would make the peer back off, and another peer would take the freed slot meanwhile. */
  #makeRoom(connection: Connection): void {
    this.#dependencies.reserve().then(
      (release) => {
        release()
        this.accept(connection)
      },
      () => this.#reject(connection, 'connectionsMax'),
    )
  }

  #reject(connection: Connection, by: RefusedBy): void {
    const { settings, logger, counters } = this.#dependencies
    if (by === 'connectionsMax') counters.refusedConnectionLimit += 1
    else if (by === 'connectionsPerSourceMax') counters.refusedSourceLimit += 1
    else if (by === 'halfOpenMax') counters.refusedHalfOpenLimit += 1
    else counters.refusedRate += 1
    const { limitConnections, rateLimited } = refusalCodes
    const code = by === 'acceptQueueMax' ? rateLimited : limitConnections
    const { host, port } = connection.remote
    logger.warn(
      { event: 'connection.refused', remote: `${host}:${port}`, limit: by },
      `rejected a connection: the limit ${by} (${settings[by]}) is reached`,
    )
    void connection.close({ code, reason: refusalText(by, settings) })
  }

  #arm(): void {
    if (this.#timer !== null || this.#queue.size === 0) return
    const { scheduler } = this.#dependencies
    const waitMs = this.#admission.msUntilNext(scheduler.nowMs())
    this.#timer = scheduler.after(waitMs, () => {
      this.#timer = null
      this.#pass()
    })
  }

  #pass(): void {
    for (;;) {
      const next = this.#queue.peek()
      if (next === undefined) return
      if (next.state !== 'waiting') {
        // A connection that closed while queued does not consume a rate-limit token.
        this.#queue.poll()
      } else if (this.#admission.mayTakeNext(this.#dependencies.scheduler.nowMs())) {
        this.#queue.poll()
        this.#dependencies.take(next)
      } else {
        this.#arm()
        return
      }
    }
  }
}

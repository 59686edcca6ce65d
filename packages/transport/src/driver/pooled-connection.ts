import type {
  Connection,
  ConnectionStats,
  ConnectionTraffic,
  HostPort,
  NodeId,
  Scheduler,
} from '@nodosum/kernel'
import { ConnectionHealth, type PingStats } from '../core/connection-health.ts'
import { ageLimit, type Replacement, type ReplacementReason } from '../core/replacement.ts'
import type { PoolSettings } from '../options.ts'
import type { ConnectionUse } from '../ports.ts'

/**
 * `waiting`: accepted and queued by the rate limit. `open`: handed over but not in use yet. `active`: in use.
 * `retiring`: both ends are agreeing whether to close it. `replacing`: its replacement is being dialed.
 * `closing`: close has been requested.
 */
export type PooledState = 'waiting' | 'open' | 'active' | 'retiring' | 'replacing' | 'closing'

const remeasureMs = 10_000

/** The state of one pooled connection. */
export interface PooledConnectionSnapshot {
  /** The peer's id; null until it is known from the certificate or the layer above. */
  readonly peer: NodeId | null
  readonly kind: Connection['kind']
  /** True if this node dialed the transport to suit the link's load and loss, not as a fallback. */
  readonly isChosen: boolean
  readonly role: Connection['role']
  readonly remote: HostPort
  readonly state: PooledState
  readonly ageMs: number
  /** Time since the last traffic, accurate to `sweepMs`; 0 until the connection is in use. */
  readonly idleMs: number
  /** Whether this end has work in flight on the connection. */
  readonly isBusy: boolean
  readonly pings: PingStats
  /** Time since the last reply to a ping; null before the first. */
  readonly rttAgeMs: number | null
  /** The transport's statistics: RTT, loss, bytes and streams. */
  readonly stats: ConnectionStats
  /** Why the connection is being replaced; null when it is not. */
  readonly replacement: ReplacementReason | null
  /** Number of credential reloads before this connection was established. */
  readonly credentials: number
}

/** The pool's record of one connection. */
export class PooledConnection {
  readonly connection: Connection
  readonly openedMs: number
  readonly ageLimitMs: number
  readonly credentials: number
  readonly health: ConnectionHealth
  state: PooledState
  use: ConnectionUse | null = null
  replacement: Replacement | null = null
  /** True when the accepting peer has asked for a replacement. */
  isAsked = false
  isChosen = false
  /** Whether the transport has left its keep-alives to the pool. */
  needsKeepAlive = false
  /** Whether the pool has tried to pass them on to the kernel. */
  hasOfferedKernel = false
  lastUsedMs: number
  /** Sweeps skip the connection until this time. */
  restsUntilMs: number = Number.NEGATIVE_INFINITY
  /** Cached traffic counters. Each check refreshes them. */
  traffic: ConnectionTraffic
  /** The peer that this node dialed; null for an accepted connection. */
  readonly dialed: NodeId | null
  readonly #clock: Pick<Scheduler, 'nowMs'>
  #activity = -1

  constructor(options: {
    connection: Connection
    state: PooledState
    dialed: NodeId | null
    settings: PoolSettings
    clock: Pick<Scheduler, 'nowMs'>
    /** A random number from 0 to 1 that adds jitter to the connection's age limit. */
    ageDraw: number
    credentials: number
  }) {
    const { connection, settings, clock } = options
    const nowMs = clock.nowMs()
    this.#clock = clock
    this.connection = connection
    this.state = options.state
    this.dialed = options.dialed
    this.openedMs = nowMs
    this.lastUsedMs = nowMs
    this.traffic = this.readTraffic()
    this.credentials = options.credentials
    this.ageLimitMs = ageLimit(connection.role, settings.connectionAgeMaxMs, options.ageDraw)
    this.health = new ConnectionHealth(settings, nowMs)
  }

  get peer(): NodeId | null {
    return this.use?.peer ?? this.dialed ?? this.connection.peer.nodeId
  }

  /** Whether the connection is in use but has no work in flight. */
  get isIdle(): boolean {
    return this.state === 'active' && this.use?.isIdle() === true
  }

  /** Whether the session can change its transport now. A move would break the relayed connections it carries. */
  get isMovable(): boolean {
    return this.state === 'active' && this.use?.carriesRelayed?.() !== true
  }

  /** Whether this is an accepted connection that is not in use yet. */
  get isHalfOpen(): boolean {
    return this.connection.role === 'acceptor' && this.use === null
  }

  /** Makes the next sweep check the connection. */
  readonly wake = (): void => {
    this.restsUntilMs = Number.NEGATIVE_INFINITY
  }

  /** Pings the peer and records the round trip. Resolves with whether the peer has answered. */
  ping(): Promise<boolean> {
    this.health.pinged(this.#clock.nowMs())
    return this.connection.ping().then(
      (rttMs) => {
        this.health.answered(this.#clock.nowMs(), rttMs, this.readTraffic().receivedBytes)
        return true
      },
      () => {
        this.health.failed()
        return false
      },
    )
  }

  /** Pings unless the round trip is recent. The first one does not count, because the peer may have been starting. */
  measure(): void {
    const { isPingOut, pingedMs, pings } = this.health
    if (this.state !== 'active' || isPingOut) return
    if (pings.answered < 2 || this.#clock.nowMs() - pingedMs >= remeasureMs) void this.ping()
  }

  readTraffic(): ConnectionTraffic {
    return this.connection.traffic?.() ?? this.connection.stats()
  }

  /** Updates `lastUsedMs` and returns whether there was traffic since the last call. */
  noticeUse(nowMs: number): boolean {
    const activity = this.use?.activity() ?? this.#activity
    if (activity === this.#activity) return false
    this.#activity = activity
    this.lastUsedMs = nowMs
    return true
  }

  snapshot(nowMs: number): PooledConnectionSnapshot {
    const { connection, use } = this
    return {
      peer: this.peer,
      kind: connection.kind,
      isChosen: this.isChosen,
      role: connection.role,
      remote: connection.remote,
      state: this.state,
      ageMs: nowMs - this.openedMs,
      idleMs: use === null ? 0 : nowMs - this.lastUsedMs,
      isBusy: use !== null && !use.isIdle(),
      pings: this.health.pings,
      rttAgeMs: this.health.answeredMs === null ? null : nowMs - this.health.answeredMs,
      stats: connection.stats(),
      replacement: this.replacement?.reason ?? null,
      credentials: this.credentials,
    }
  }
}

import type {
  CloseReason,
  Connection,
  Listener,
  Logger,
  NodeId,
  NodosumError,
  PeerIdentity,
  Random,
  Scheduler,
  Transport,
  TransportCredentials,
} from '@nodosum/kernel'
import { PeerBreakers } from '@nodosum/kernel/breaker'
import { ErrorCounts, Histogram, lifetimeBoundsMs, type TableSizes } from '@nodosum/kernel/internal'
import type { DialRoute, PeerAddress } from '../core/dial-plan.ts'
import { leastRecentlyUsed } from '../core/least-recently-used.ts'
import type { WatchPort } from '../core/port-state.ts'
import { type PoolOptions, type PoolSettings, parsePoolOptions } from '../options.ts'
import type { ConnectionUse } from '../ports.ts'
import { AcceptGate } from './accept-gate.ts'
import { DialBreaker } from './dial-breaker.ts'
import { followMembers, type PoolMembership } from './follow-members.ts'
import { PathMonitor } from './path-monitor.ts'
import { PeerDialer } from './peer-dialer.ts'
import { cancelled, poolFull, shutDown } from './pool-errors.ts'
import { PoolMaintenance } from './pool-maintenance.ts'
import { newPoolCounters, type PoolSnapshot } from './pool-snapshot.ts'
import { PooledConnection, type PooledState } from './pooled-connection.ts'
import { ProcessWatch } from './process-watch.ts'
import { Replacer } from './replacer.ts'
import { type DialPurpose, SharedDials } from './shared-dials.ts'
import { TransportMover } from './transport-mover.ts'
import { Watchdog } from './watchdog.ts'

/** Dependencies and options of a {@link ConnectionPool}. */
export interface PoolDependencies {
  /** This node's id. Used to decide which node dials first when two nodes dial each other. */
  readonly self?: NodeId
  /** At least one transport, in order of preference. The caller must close them after the pool. */
  readonly transports: readonly Transport[]
  /** The transports used for dialing, in order of preference; default: all. The pool always listens on every transport. */
  readonly dialsOver?: readonly Transport['kind'][] | undefined
  /** Returns a peer's current addresses; empty when none is known. */
  readonly addressesOf: (peer: NodeId) => readonly PeerAddress[]
  /** Whether certificates carry node ids. If true, a certificate must name the peer that was dialed. */
  readonly expectIdentity: boolean
  /** Total datagrams that the UDP socket has dropped, which must not count as packet loss on a path. */
  readonly socketDrops?: () => number
  /**
   * Probes a peer's TCP port; pass `watchTcpPort`. With it, the pool keeps its connections to a busy or paused
   * process. Without it, every silent connection counts as broken.
   */
  readonly watchPort?: WatchPort | undefined
  /** Set for a pool of relayed connections. `mayProbe` returns whether a peer's host may be contacted. */
  readonly relayed?: { readonly mayProbe: (peer: NodeId) => boolean } | undefined
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  readonly options?: PoolOptions
}

/** Maximum eviction attempts for one slot, since peers may decline to close an idle connection. */
const evictionAttemptsMax = 8

/**
 * Manages a node's connections over all its transports. It shares one dial among concurrent callers,
 * rate-limits accepts, enforces limits, detects stalls, closes idle connections and replaces old ones.
 *
 * If there are two connections to one peer, the layer above picks one and closes the other. The pool never
 * overrides that choice.
 */
export class ConnectionPool {
  /**
   * Returns whether the rest of the cluster gets no response from a peer either. If it does get responses, a
   * silent connection is broken, whatever the TCP probe shows.
   */
  isSuspected: ((peer: NodeId) => boolean) | null = null
  /** Whether a failure detector watches the peer. @internal */
  isMember: (peer: NodeId) => boolean = () => false
  /** How late a peer's responses are expected to be. A failure detector is slow to suspect a peer that is late. */
  expectedDelayMs: (peer: NodeId) => number = () => 0
  /** Asks a peer for a gossip packet. The function that it returns tells whether one has arrived since. */
  askForGossip: (peer: NodeId) => () => boolean = () => () => false
  /** Whether a peer has most likely ended for good. Dials to it are not counted, and its breaker is not reported. */
  isGone: (peer: NodeId) => boolean = () => false
  /** Checks each connection as it enters the pool, because `expel` misses those that are still in their handshake. */
  refusalOf: (peer: PeerIdentity) => NodosumError | null = () => null
  readonly #dependencies: PoolDependencies
  readonly #settings: PoolSettings
  readonly #connections = new Map<object, PooledConnection>()
  readonly #breakers: PeerBreakers<DialBreaker>
  readonly #dialer: PeerDialer
  readonly #dials: SharedDials
  readonly #gate: AcceptGate
  readonly #maintenance: PoolMaintenance
  readonly #watchdog: Watchdog
  readonly #replacer: Replacer
  readonly #mover: TransportMover
  readonly #paths: PathMonitor
  readonly #counters = newPoolCounters()
  readonly #errors = new ErrorCounts()
  readonly #lifetimeMs = new Histogram(lifetimeBoundsMs)
  #listeners: Listener[] = []
  #onConnection: ((connection: Connection) => void) | null = null
  /** Slots reserved by dials in flight. */
  #reserved = 0
  #credentials = 0
  /** The value of `#credentials` (the reload count) when each connection's dial started. */
  readonly #dialedWith = new WeakMap<Connection, number>()
  #closing: Promise<void> | null = null

  /** @throws ERR_NODOSUM_CONFIG_INVALID for options out of range */
  constructor(dependencies: PoolDependencies) {
    this.#dependencies = dependencies
    this.#settings = parsePoolOptions(dependencies.options)
    const { scheduler, random, logger } = dependencies
    const settings = this.#settings
    this.#breakers = new PeerBreakers(
      settings.breakersMax,
      (peer) => new DialBreaker(peer, settings, scheduler, random),
    )
    const { transports, dialsOver, addressesOf, expectIdentity } = dependencies
    const isLate = (peer: NodeId): boolean => this.expectedDelayMs(peer) > 0
    this.#dialer = new PeerDialer({
      settings,
      transports,
      kinds: dialsOver ?? transports.map(({ kind }) => kind),
      addressesOf,
      expectIdentity,
      scheduler,
      logger,
      counters: this.#counters,
      errors: this.#errors,
      isSuspected: (peer) => this.isSuspected?.(peer) === true,
      isLate,
    })
    this.#dials = new SharedDials({
      self: dependencies.self ?? ('' as NodeId),
      settings,
      scheduler,
      logger,
      breakers: this.#breakers,
      reserve: (peer, signal) => this.#reserve({ peer, signal }),
      connect: (peer, routes, signal) => this.#connect(peer, routes, signal),
      connected: (peer, connection) => this.#add(connection, 'open', peer),
    })
    this.#replacer = new Replacer({
      settings,
      scheduler,
      random,
      logger,
      counters: this.#counters,
      dial: (peer, signal) => this.#dial(peer, signal, 'replacement'),
    })
    this.#mover = new TransportMover({
      ...dependencies,
      settings,
      counters: this.#counters,
      hasCapacity: () => this.#closing === null && this.size < settings.connectionsMax,
      open: (dial) => this.#openForMove(dial),
    })
    this.#paths = new PathMonitor({
      kinds: dialsOver ?? transports.map(({ kind }) => kind),
      sweepMs: settings.sweepMs,
      scheduler,
      socketDrops: dependencies.socketDrops ?? (() => 0),
      move: (pooled, isOverloaded) => void this.#mover.move(pooled, isOverloaded),
    })
    this.#gate = new AcceptGate({
      settings,
      scheduler,
      logger,
      counters: this.#counters,
      connections: () => this.#connections.values(),
      size: () => this.size,
      add: (connection) => this.#add(connection, 'waiting', null),
      reserve: () => this.#reserve(),
      take: (pooled) => this.#admit(pooled),
    })
    this.#watchdog = new Watchdog({
      settings,
      scheduler,
      logger,
      counters: this.#counters,
      isLate,
      watch: (peer, isKnownSlow) => this.#watch(peer, isKnownSlow),
      abandon: (pooled, error) => this.#abandon(pooled, error),
    })
    this.#maintenance = new PoolMaintenance({
      settings,
      scheduler,
      counters: this.#counters,
      random,
      connections: () => this.#connections.values(),
      credentials: () => this.#credentials,
      isMember: (peer) => this.isMember(peer),
      doubt: (pooled, doubt) => this.#watchdog.probe(pooled, doubt),
      retire: (pooled) => void this.#retire(pooled, 'closedIdle'),
      replace: (pooled) => void this.#replacer.replace(pooled),
      used: (pooled, nowMs) => this.#paths.check(pooled, nowMs),
    })
  }

  /** Number of connections plus dials in flight. At most `connectionsMax`. */
  get size(): number {
    return this.#connections.size + this.#reserved
  }

  /** Number of queued dials. */
  get waitingDials(): number {
    return this.#dials.waiting
  }

  /** Whether a dial to this peer is queued. */
  isDialWaiting(peer: NodeId): boolean {
    return this.#dials.isWaiting(peer)
  }

  /** Whether the peer has answered the dial in flight, and seems only busy. */
  isDialAnswered(peer: NodeId): boolean {
    return this.#dialer.isAnswered(peer)
  }

  /**
   * Accepts connections on every transport and passes each to `onConnection`.
   *
   * @throws ERR_NODOSUM_LISTEN_FAILED when any transport cannot listen; the others then stop listening
   */
  async listen(onConnection: (connection: Connection) => void): Promise<void> {
    this.#onConnection = onConnection
    try {
      for (const transport of this.#dependencies.transports) {
        this.#listeners.push(await transport.listen((connection) => this.#gate.accept(connection)))
      }
    } catch (error) {
      await this.#stopListening()
      throw error
    }
  }

  /**
   * Resolves to a new connection to the peer. Concurrent callers get the same connection.
   *
   * @throws ERR_NODOSUM_NOT_CONNECTED while the peer's breaker is open (details: lastError, retryInMs) or the
   * peer has no known address; LIMIT_CONNECTIONS when the dial queue is full or every connection is in use;
   * CANCELLED; SHUT_DOWN; or the transport's error
   */
  dial(peer: NodeId, options: { readonly signal?: AbortSignal } = {}): Promise<Connection> {
    return this.#dial(peer, options.signal, 'caller')
  }

  /**
   * Marks a connection as in use, once the layer above has identified the peer. The pool monitors it from
   * then on. Unknown connections are ignored.
   *
   * @param connection a connection from `dial` or `listen`
   */
  takeIntoUse(connection: object, use: ConnectionUse): void {
    const pooled = this.#connections.get(connection)
    if (pooled === undefined) return
    pooled.use = use
    pooled.state = 'active'
    pooled.noticeUse(this.#dependencies.scheduler.nowMs())
    this.#breakers.get(use.peer)?.succeeded()
    this.#paths.add(pooled)
    // Without a failure detector, a transport's own frequent keep-alives are what finds a dead peer.
    pooled.needsKeepAlive = this.isSuspected !== null && pooled.connection.keepAlive?.() === true
  }

  /** Handles a report that the peer's pool has sent through `ConnectionUse.path`. */
  pathReported(connection: object, report: Uint8Array): void {
    const pooled = this.#connections.get(connection)
    if (pooled !== undefined) this.#paths.received(pooled, report)
  }

  /**
   * Records the peer's request to replace this connection, because the peer reloaded its certificate or hit
   * its packet limit. The dialer does the replacing, so that the two ends never do it at once.
   *
   * @param connection a connection from `dial`; others are ignored
   */
  replacementAsked(connection: object): void {
    const pooled = this.#connections.get(connection)
    if (pooled?.connection.role === 'dialer') pooled.isAsked = true
    pooled?.wake()
  }

  /**
   * Pings the connections to a peer that is reported as failed or unreachable. Closes each connection that
   * receives nothing within `probeTimeoutMs`, unless the peer's process is only busy.
   */
  probe(peer: NodeId): void {
    for (const pooled of this.#connections.values()) {
      const { state } = pooled
      if (pooled.peer === peer && state !== 'waiting' && state !== 'closing') {
        this.#watchdog.probe(pooled, 'failed')
      }
    }
  }

  /** Refreshes old round-trip times for someone who is looking at them. An idle connection is rarely pinged. */
  measure(): void {
    for (const pooled of this.#connections.values()) pooled.measure()
  }

  /**
   * Closes the connections to peers that are no longer allowed.
   *
   * @param refusalOf returns the reason to reject a peer, or null to keep it
   * @returns the peers whose connections were in use, each with its reason
   */
  expel(refusalOf: (peer: PeerIdentity) => NodosumError | null): Map<NodeId, NodosumError> {
    const expelled = new Map<NodeId, NodosumError>()
    for (const pooled of [...this.#connections.values()]) {
      const refusal = refusalOf(pooled.connection.peer)
      if (refusal === null) continue
      if (pooled.use !== null) expelled.set(pooled.use.peer, refusal)
      this.#drop(pooled, refusal)
    }
    return expelled
  }

  /** Clears the peer's failure history: the next dial starts at once, with the preferred transport. */
  forget(peer: NodeId): void {
    this.#breakers.delete(peer)
    this.#dialer.forget(peer)
    this.#mover.forget(peer)
  }

  /** Subscribes to membership, which then answers `isSuspected` and the other questions about a peer. @internal */
  follow(membership: PoolMembership): void {
    followMembers(this, membership, this.#dependencies.relayed === undefined)
  }

  /** Clears the peer's dial backoff, and briefly shortens the delay before a fallback transport is tried. */
  resetBackoff(peer: NodeId): void {
    this.#breakers.delete(peer)
    this.#dialer.recordStall()
  }

  /**
   * Uses these credentials for new connections. Existing connections are replaced within `replaceWithinMs`.
   *
   * @throws ERR_NODOSUM_CONFIG_INVALID when any transport cannot use them; all then keep the old ones
   */
  reloadCredentials(credentials: TransportCredentials): void {
    const commits = this.#dependencies.transports.map((transport) =>
      transport.prepareCredentials?.(credentials),
    )
    for (const commit of commits) commit?.()
    this.#credentials += 1
    for (const pooled of this.#connections.values()) pooled.wake()
    this.#counters.credentialsReloaded += 1
  }

  /**
   * Why the handshake over the preferred transport failed, if the peer responded and a fallback connected.
   * @internal
   */
  fallbackReasonOf(peer: NodeId): string | undefined {
    return this.#dialer.fallbackReasonOf(peer)
  }

  /** Returns only the connections and breakers: cheaper than `snapshot`, for frequent callers. */
  links(): Pick<PoolSnapshot, 'connections' | 'breakers'> {
    const nowMs = this.#dependencies.scheduler.nowMs()
    return {
      connections: [...this.#connections.values()].map((pooled) => pooled.snapshot(nowMs)),
      breakers: [...this.#breakers]
        .flatMap(([peer, breaker]) => (this.isGone(peer as NodeId) ? [] : [breaker]))
        .filter((breaker) => !breaker.isPristine)
        .map((breaker) => breaker.snapshot()),
    }
  }

  snapshot(): PoolSnapshot {
    return {
      ...this.links(),
      transports: this.#dependencies.transports.map((transport) => transport.snapshot()),
      dials: this.#dials.snapshot(),
      dialsWaiting: this.#dials.waiting,
      acceptsWaiting: this.#gate.waiting,
      counters: { ...this.#counters },
      errors: this.#errors.snapshot(),
      lifetimeMs: this.#lifetimeMs.snapshot(),
    }
  }

  /** Adds the sizes of all tables of the pool and its transports. */
  countTables(tables: TableSizes): void {
    const { connectionsMax, dialsMax, dialQueueMax } = this.#settings
    tables.add('connections', { size: this.size, max: connectionsMax })
    tables.add('dials', { size: this.#dials.pending, max: dialsMax + dialQueueMax })
    // Dials to a busy peer wait in their handshakes, so this table stays empty. Its metrics keep their series.
    tables.add('held_dials', { size: 0, max: dialQueueMax })
    this.#gate.countTables(tables)
    tables.add('connection_breakers', this.#breakers)
    this.#dialer.countTables(tables)
    this.#mover.countTables(tables)
    for (const transport of this.#dependencies.transports) transport.countTables?.(tables)
  }

  /** Stops listening and dialing, and closes every connection gracefully. Idempotent. */
  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  async #close(): Promise<void> {
    this.#maintenance.stop()
    this.#gate.close()
    await Promise.all([this.#stopListening(), this.#dials.close()])
    const all = [...this.#connections.values()]
    await Promise.all(all.map(({ connection }) => connection.close({ reason: 'shutting down' })))
    this.#maintenance.stop()
    this.#watchdog.stop()
    this.#paths.stop()
    this.#breakers.clear()
  }

  async #stopListening(): Promise<void> {
    const listeners = this.#listeners
    this.#listeners = []
    await Promise.all(listeners.map((listener) => listener.close()))
  }

  #watch(peer: NodeId, isKnownSlow: boolean): ProcessWatch | null {
    const { watchPort, relayed, addressesOf } = this.#dependencies
    if (watchPort === undefined) return null
    const [first] = relayed?.mayProbe(peer) === false ? [] : addressesOf(peer)
    const address = first?.tcpPort ? { host: first.host, port: first.tcpPort } : undefined
    if (address === undefined && relayed === undefined) return null
    return new ProcessWatch({
      settings: this.#settings,
      watchPort,
      address,
      isSuspected: () => this.isSuspected?.(peer) ?? true,
      isKnownSlow: () => isKnownSlow || this.expectedDelayMs(peer) >= this.#settings.probeTimeoutMs,
      hasGossiped: this.askForGossip(peer),
      isRelayed: relayed !== undefined,
    })
  }

  #dial(peer: NodeId, signal: AbortSignal | undefined, purpose: DialPurpose): Promise<Connection> {
    if (this.#closing !== null) return Promise.reject(shutDown())
    const routes = this.#dialer.routes(peer)
    if ('code' in routes) return Promise.reject(routes)
    return this.#dials.dial(peer, routes, { signal, purpose })
  }

  async #connect(
    peer: NodeId,
    routes: readonly DialRoute[],
    signal: AbortSignal,
  ): Promise<Connection> {
    const credentials = this.#credentials
    const connection = await this.#dialer.connect(peer, routes, signal, !this.isGone(peer))
    this.#dialedWith.set(connection, credentials)
    return connection
  }

  /** Adds the connection without a dialed peer, so that its failure does not open the peer's breaker. */
  async #openForMove(dial: () => Promise<Connection>): Promise<PooledConnection> {
    const credentials = this.#credentials
    this.#reserved += 1
    const connection = await dial().finally(() => {
      this.#reserved -= 1
    })
    if (this.#closing !== null) {
      await connection.close({ reason: 'shutting down' })
      throw shutDown()
    }
    this.#dialedWith.set(connection, credentials)
    return this.#add(connection, 'open', null)
  }

  /** Reserves a slot for one connection, evicting the least recently used idle connection if necessary. */
  async #reserve(dial?: { peer: NodeId; signal: AbortSignal }): Promise<() => void> {
    const { connectionsMax } = this.#settings
    for (let tries = 0; this.size >= connectionsMax; tries++) {
      const victim = leastRecentlyUsed(this.#connections.values())
      if (victim === undefined || tries === evictionAttemptsMax) throw poolFull(connectionsMax)
      if (await this.#retire(victim, 'closedForRoom')) await victim.connection.closed
      if (dial?.signal.aborted) throw cancelled(dial.peer)
    }
    this.#reserved += 1
    return () => {
      this.#reserved -= 1
    }
  }

  #admit(pooled: PooledConnection): void {
    pooled.state = 'open'
    this.#onConnection?.(pooled.connection)
  }

  #add(connection: Connection, state: PooledState, dialed: NodeId | null): PooledConnection {
    const pooled = new PooledConnection({
      connection,
      state,
      dialed,
      settings: this.#settings,
      clock: this.#dependencies.scheduler,
      ageDraw: this.#dependencies.random.float(),
      credentials: this.#dialedWith.get(connection) ?? this.#credentials,
    })
    this.#connections.set(connection, pooled)
    this.#counters.opened += 1
    this.#maintenance.start()
    void connection.closed.then((reason) => this.#remove(pooled, reason))
    const refusal = this.refusalOf(connection.peer)
    if (refusal !== null) this.#drop(pooled, refusal)
    return pooled
  }

  #remove(pooled: PooledConnection, reason: CloseReason): void {
    pooled.state = 'closing'
    this.#connections.delete(pooled.connection)
    this.#counters.closed += 1
    this.#lifetimeMs.add(this.#dependencies.scheduler.nowMs() - pooled.openedMs)
    if (reason.error !== null) this.#errors.add(reason.error)
    if (this.#connections.size === 0) this.#maintenance.stop()
    // A dial counts as failed if its connection was rejected or lost before its first use.
    const isWasted = pooled.dialed !== null && pooled.use === null && reason.error !== null
    if (isWasted && this.#closing === null) {
      void this.#breakers.of(pooled.dialed).failed(reason.error)
    }
  }

  #abandon(pooled: PooledConnection, error: NodosumError): void {
    if (pooled.state === 'closing') return
    this.#counters.stalled += 1
    this.#dialer.recordStall()
    this.#drop(pooled, error)
  }

  #drop(pooled: PooledConnection, error: NodosumError): void {
    if (pooled.state === 'closing') return
    pooled.state = 'closing'
    if (pooled.use === null) void pooled.connection.close({ reason: error.code })
    else pooled.use.abandon(error)
  }

  /** Tries to close an idle connection. Resolves to true if both ends agree. */
  async #retire(
    pooled: PooledConnection,
    counter: 'closedIdle' | 'closedForRoom',
  ): Promise<boolean> {
    pooled.state = 'retiring'
    const isClosing = (await pooled.use?.retire()) ?? false
    if (isClosing) {
      pooled.state = 'closing'
      this.#counters[counter] += 1
    } else if (pooled.state === 'retiring') {
      // The peer still needs the connection.
      pooled.state = 'active'
      pooled.lastUsedMs = this.#dependencies.scheduler.nowMs()
    }
    return isClosing
  }
}

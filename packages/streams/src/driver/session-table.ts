import {
  type BootId,
  isNodosumError,
  type Logger,
  type NodeId,
  NodosumError,
  type Random,
  type Scheduler,
} from '@nodosum/kernel'
import { errorFields, notNeeded, paceCollections, type TableSizes } from '@nodosum/kernel/internal'
import { Attachment } from '../core/attachment.ts'
import { type BudgetsSnapshot, NodeBudgets } from '../core/byte-budget.ts'
import { LaneCounts, type LaneCountsSnapshot } from '../core/lane-counts.ts'
import { SlabPool } from '../core/slab-pool.ts'
import {
  firstWindowBytes,
  handshakeTimeoutMs,
  messageLimitOf,
  type StreamsOptions,
} from '../options.ts'
import type { Connection, Dial, PortAnswer, Refuses, SessionMembership } from '../ports.ts'
import { type Hello, sessionIdBytes } from '../wire/hello.ts'
import type { AttachedConnection } from './attached-connection.ts'
import { FlushQueue } from './flush-queue.ts'
import {
  type Answer,
  acceptHandshake,
  dialHandshake,
  duplicateCode,
  type Established,
  type HandshakeOptions,
  refusalOf,
  type Self,
} from './handshake.ts'
import { LaneReaper, type ReaperCounters } from './lane-reaper.ts'
import { localSession } from './local-session.ts'
import { MemberSessions } from './member-sessions.ts'
import {
  attachedSession,
  awaitSession,
  createOffer,
  currentSession,
  PeerEntries,
  type PeerEntry,
  respondToHello,
} from './peer-entry.ts'
import { Redialer } from './redialer.ts'
import { Session, type SessionDependencies } from './session.ts'
import type { SessionRoute } from './session-route.ts'
import type { SessionSnapshot } from './session-snapshot.ts'

/** Reset code for a tunnel without a consumer: "TUNN". */
const tunnelRefusedCode = 0x5455_4e4e

/** Abort reason for a dial that is restarted. Its callers keep waiting. */
const dialAgain = new NodosumError('ERR_NODOSUM_CANCELLED', 'a new dial replaces this one')

/** All sessions of one node, one for each peer. */
export class SessionTable {
  /** Called for each new session. Set its `handler` before returning. */
  onSession: ((session: Session) => void) | null = null
  /** Called when a session ends because of a protocol violation by the peer. */
  onBroken: ((peer: NodeId) => void) | null = null
  /** Called whenever a session gets a new active connection. */
  onAttached: ((session: Session, attached: AttachedConnection) => void) | null = null
  /** Called when data arrives from a peer, at most every 100 ms per peer. */
  onHeard: ((peer: NodeId) => void) | null = null
  /** Returns the 16 bytes that an accepted peer gets as `peerKeysDigest`, if any. */
  keysDigest: (() => Uint8Array | undefined) | null = null
  /** Probes a peer's TCP port, so that a session can redial as soon as the port reopens. Must not reject. */
  probePort: ((peer: NodeId) => Promise<PortAnswer>) | null = null
  /** Called before a dial that must bypass the backoff from earlier failures. */
  onRedial: ((peer: NodeId) => void) | null = null
  /** Called when a dial or its handshake fails, also if a session redialed by itself. */
  onDialFailed: ((peer: NodeId, error: unknown) => void) | null = null
  readonly #self: Self
  readonly #dial: Dial
  readonly #refuses: Refuses
  readonly #answer: Answer | null
  readonly #random: Random
  readonly #logger: Logger
  readonly #shared: SessionDependencies
  readonly #redialer: Redialer
  readonly #peers: PeerEntries
  readonly #reaper: LaneReaper
  readonly #routes: SessionRoute[] = []
  #local: Session | null = null
  #members: MemberSessions | null = null
  #closed = false
  #lanesOpened = 0

  constructor(options: {
    self: Self
    dial: Dial
    /** Decides which peers to refuse. By default, every peer with a valid certificate gets a session. */
    refuses?: Refuses
    /** Handles one-off queries from processes that open no session. By default, queries are rejected. */
    answer?: Answer
    scheduler: Scheduler
    /** Must be cryptographic in production. */
    random: Random
    logger: Logger
    options: StreamsOptions
  }) {
    this.#self = options.self
    this.#dial = options.dial
    this.#refuses = options.refuses ?? (() => null)
    this.#answer = options.answer ?? null
    this.#random = options.random
    this.#logger = options.logger
    this.#peers = new PeerEntries(options.options.sessionsMax)
    this.#reaper = new LaneReaper(options.scheduler, options.logger, options.options)
    this.#shared = {
      scheduler: options.scheduler,
      options: options.options,
      budgets: new NodeBudgets(options.options),
      pool: new SlabPool(allocate, options.options.pooledBuffersMax),
      flushes: new FlushQueue(options.scheduler),
      laneCounts: new LaneCounts(),
      nextSerial: () => ++this.#lanesOpened,
      onHeard: (peer) => this.onHeard?.(peer),
      onDetached: (session, lastedMs) => this.#detached(session, lastedMs),
      redial: (session) => this.#redial(session),
      probePort: async (peer) => (await this.probePort?.(peer)) ?? 'silent',
      onClosed: (session) => this.#ended(session),
      onTunnel: (session, tunnel) => {
        const isTaken = this.#routes.some((route) => route.takeTunnel?.(session, tunnel))
        if (!isTaken) tunnel.bytes.reset(tunnelRefusedCode)
      },
    }
    this.#redialer = new Redialer({
      scheduler: options.scheduler,
      random: options.random,
      logger: options.logger,
      backoffMaxMs: options.options.redialMaxMs,
      ensure: (peer) => this.ensure(peer),
    })
  }

  /** Subscribes to membership, and reports the peers' signs of life to it. Sets `onHeard` and `probePort`. @internal */
  follow(membership: SessionMembership): void {
    this.#members = new MemberSessions(this, membership)
  }

  /** The session with a peer, connected or not; null when there is none. */
  get(peer: NodeId): Session | null {
    if (peer === this.#self.nodeId) return this.#localSession()
    const entry = this.#peers.get(peer)
    return entry === undefined ? null : currentSession(entry)
  }

  /** The memory that all sessions use, and its limits. */
  get budgets(): BudgetsSnapshot {
    return this.#shared.budgets.snapshot()
  }

  /** Connected sessions with other nodes. */
  *sessions(): IterableIterator<Session> {
    for (const entry of this.#peers.values()) {
      if (entry.session?.attached != null) yield entry.session
    }
  }

  /** Reports the sizes of all session and lane tables. */
  countTables(tables: TableSizes): void {
    this.#peers.countTables(tables)
  }

  /** Counts of leaked resources that were closed, by kind. */
  get reaped(): ReaperCounters {
    return this.#reaper.counters
  }

  /** Cumulative lane counters of all sessions. */
  get laneCounts(): LaneCountsSnapshot & {
    /** Number of leaked lanes, byte streams and sessions that were closed. */
    readonly leaked: number
  } {
    const { lanes, byteStreams, sessions } = this.#reaper.counters
    return { ...this.#shared.laneCounts.snapshot(), leaked: lanes + byteStreams + sessions }
  }

  /** Lists every session, with at most `lanesMax` lanes in total. */
  snapshots(lanesMax = 1_000): SessionSnapshot[] {
    return this.#reaper.snapshots(lanesMax)
  }

  /**
   * Reports that membership saw the peer restart. Only the new process's HELLO ends the old session. Until it
   * arrives, `get` returns null and `ensure` dials, so that new work does not go to the old process.
   */
  peerRestarted(peer: NodeId, bootId: BootId): void {
    const entry = this.#peers.get(peer)
    if (entry === undefined || entry.bootId === bootId) return
    entry.reportedBootId = bootId
    if (entry.session !== null) entry.session.isSuperseded = true
  }

  /** Reports that membership has declared the peer failed, or alive again. */
  peerFailed(peer: NodeId, hasFailed: boolean): void {
    const entry = this.#peers.get(peer)
    if (entry === undefined) return
    const hasReturned = !hasFailed && entry.failedMs !== null
    entry.failedMs = hasFailed ? (entry.failedMs ?? this.#shared.scheduler.nowMs()) : null
    entry.session?.peerFailed(entry.failedMs)
    if (hasReturned) currentSession(entry)?.peerAlive()
  }

  /** Reports that the peer's process has announced its shutdown. */
  peerLeft(peer: NodeId, bootId: BootId): void {
    const session = this.#peers.get(peer)?.session
    if (session?.peerBootId === bootId) session.peerLeft()
  }

  /**
   * Reports that the port of a failed or departed peer refuses connections. If the peer has left the cluster,
   * the session ends. Otherwise the session notifies its handler, and resumes if the same process returns.
   */
  peerRefused(peer: NodeId, bootId: BootId): void {
    const session = this.#peers.get(peer)?.session
    if (session?.peerBootId === bootId) session.peerRefused()
  }

  /** Reports that the peer's process has definitely exited. For a refused connection, use `peerRefused`. */
  peerEnded(peer: NodeId, bootId: BootId): void {
    const session = this.#peers.get(peer)?.session
    if (session?.peerBootId === bootId) session.peerEnded()
  }

  /**
   * Returns a connected session with a peer, and dials when there is none. Concurrent calls share one
   * attempt.
   *
   * @throws the error of the dial or the handshake; `LIMIT_CONNECTIONS` above `sessionsMax`;
   *   `SHUT_DOWN` after `close`
   */
  ensure(peer: NodeId): Promise<Session> {
    if (peer === this.#self.nodeId) {
      const local = this.#localSession()
      return local === null ? Promise.reject(shutDown()) : Promise.resolve(local)
    }
    if (this.#closed) return Promise.reject(shutDown())
    const entry = this.#peers.take(peer)
    if (entry === null) return Promise.reject(tooManySessions(this.#shared.options.sessionsMax))
    const present = attachedSession(entry)
    if (present !== null) return Promise.resolve(present)
    if (entry.isAccepting)
      return this.#awaitInbound(peer, entry).then((session) => session ?? this.ensure(peer))
    return entry.dial ?? this.#trackDial(peer, entry, this.#connect(peer, entry))
  }

  /**
   * Moves a session to another connection that this node has dialed. If the result is false, the caller still
   * owns the connection.
   */
  async moveTo(session: Session, connection: Connection): Promise<boolean> {
    const { peer } = session
    const entry = this.#peers.get(peer)
    const isBusy = entry === undefined || entry.dial !== null || entry.isAccepting
    if (isBusy || entry.session !== session || this.#closed) return false
    const before = session.attached
    try {
      await this.#trackDial(peer, entry, this.#sendHello(peer, entry, connection))
    } catch (error) {
      this.#logger.warn(
        { event: 'session.move_failed', peer_id: peer, ...errorFields(error) },
        `cannot move the session with ${peer}; it stays on its old connection`,
      )
    }
    const { attached } = session
    return attached !== null && attached !== before && attached.connection === connection
  }

  /** Performs the handshake on a connection that the transport has accepted. */
  accept(connection: Connection): void {
    if (this.#closed) return void connection.close({ reason: 'shutting down' })
    this.#members?.watch(connection, connection.peer.nodeId)
    let accepted: { readonly peer: NodeId; readonly entry: PeerEntry } | null = null
    const decide = (hello: Hello) => {
      const refusal = this.#refusalOf(hello.nodeId, hello.bootId)
      if (refusal !== null) return refusalOf(refusal)
      const entry = this.#peers.take(hello.nodeId)
      if (entry === null) return refusalOf(tooManySessions(this.#shared.options.sessionsMax))
      const { uri } = connection.peer
      const reply = respondToHello(hello, uri, entry, this.#newId)
      if (!('code' in reply)) {
        accepted = { peer: hello.nodeId, entry }
        entry.isAccepting = true
        // Cancel this end's own dial, which is now redundant.
        entry.dialAbort?.abort(notNeeded)
      } else if (reply.code === duplicateCode && entry.offered !== null) entry.isAwaited = true
      return reply
    }
    acceptHandshake({ ...this.#handshake(connection), decide, answer: this.#answer })
      .finally(() => {
        if (accepted !== null) accepted.entry.isAccepting = false
      })
      .then((established) => {
        if (established !== null) this.#adopt(established)
      })
      .catch((error: unknown) => {
        const { host, port } = connection.remote
        // Some nodes dial only to identify the node at an address, and then disconnect.
        const hasDisconnected = isNodosumError(error, 'ERR_NODOSUM_CONNECTION_LOST')
        this.#logger[hasDisconnected ? 'info' : 'warn'](
          { event: 'session.refused', remote: `${host}:${port}`, ...errorFields(error) },
          'the handshake of an accepted connection failed',
        )
      })
      .finally(() => {
        if (accepted === null) return
        for (const dialInstead of [...accepted.entry.waiters]) dialInstead(null)
        this.#attemptEnded(accepted.peer, accepted.entry)
      })
  }

  /** Registers hubs or relays. A tunnel that no route takes is reset. @internal */
  addRoute(route: SessionRoute): void {
    this.#routes.push(route)
  }

  async close(): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    const all = this.#local === null ? [] : [this.#local]
    for (const entry of this.#peers.values()) {
      entry.dialAbort?.abort(notNeeded)
      entry.redial?.cancel()
      if (entry.session !== null) all.push(entry.session)
    }
    const close = (session: Session): Promise<void> => session.close('node closed')
    const tunnelled = all.filter((session) => this.#isTunnelled(session))
    if (tunnelled.length > 0) await Promise.all(tunnelled.map(close))
    await Promise.all(all.map(close))
    this.#peers.clear()
    for (const route of this.#routes) route.close?.()
  }

  #isTunnelled(session: Session): boolean {
    const connection = session.attached?.connection
    return connection !== undefined && this.#routes.some((route) => route.carries?.(connection))
  }

  /** Returns why a peer is refused. A quarantined peer may resume its session, so no message is stranded. */
  #refusalOf(peer: NodeId, bootId: BootId | null): NodosumError | null {
    const refusal = this.#refuses(peer, bootId)
    if (refusal?.code !== 'ERR_NODOSUM_PEER_QUARANTINED') return refusal
    const session = this.get(peer)
    const resumes = session !== null && (bootId === null || bootId === session.peerBootId)
    return resumes ? null : refusal
  }

  // Dialing

  /** Dials now. Restarts a dial in flight, because that one may wait seconds on its fallback transport. */
  #redial(session: Session): void {
    const entry = this.#peers.get(session.peer)
    if (entry?.session !== session || !session.needsConnection) return
    this.onRedial?.(session.peer)
    if (entry.dial === null) this.#redialer.dial(session, entry)
    else entry.dialAbort?.abort(dialAgain)
  }

  #trackDial(peer: NodeId, entry: PeerEntry, work: Promise<Session>): Promise<Session> {
    entry.redial?.cancel()
    entry.redial = null
    work.catch((error: unknown) => this.onDialFailed?.(peer, error))
    entry.dial = work.finally(() => {
      entry.dial = null
      entry.dialAbort = null
      entry.offered = null
      const { isAwaited } = entry
      entry.isAwaited = false
      this.#attemptEnded(peer, entry)
      // The peer cannot know that the dial has failed, and its calls would wait for `helloTimeoutMs`.
      if (isAwaited) this.ensure(peer).catch(() => undefined)
    })
    return entry.dial
  }

  async #connect(peer: NodeId, entry: PeerEntry): Promise<Session> {
    const refusal = this.#closed ? shutDown() : this.#refusalOf(peer, null)
    if (refusal !== null) throw refusal
    const abort = new AbortController()
    entry.dialAbort = abort
    let connection: Connection | null = null
    try {
      for (const route of this.#routes) connection ??= route.dial?.(peer) ?? null
      connection = await (connection ?? this.#dial(peer, abort))
    } catch (error) {
      if (this.#closed) throw shutDown()
      if (!entry.isAccepting && attachedSession(entry) === null) {
        // The dial was restarted, or cancelled for a handshake of the peer that has failed since.
        if (abort.signal.aborted) return await this.#connect(peer, entry)
        throw error
      }
    }
    if (this.#closed) {
      void connection?.close()
      throw shutDown()
    }
    // The peer's dial may have completed first.
    const present = attachedSession(entry)
    if (connection !== null && present === null && !entry.isAccepting) {
      return await this.#sendHello(peer, entry, connection)
    }
    void connection?.close({ reason: duplicateCode })
    return present ?? (await this.#yieldToPeer(peer, entry))
  }

  async #sendHello(peer: NodeId, entry: PeerEntry, connection: Connection): Promise<Session> {
    this.#members?.watch(connection, peer)
    const offer = createOffer(peer, entry, this.#newId)
    entry.offered = new Attachment(offer.attachment, this.#self.nodeId)
    // A crossing dial can win, be used and lose its connection while this HELLO is on a slower route.
    let isOvertaken = false
    const established = await dialHandshake({
      ...this.#handshake(connection),
      offer,
      rejected: ({ attachment }) => {
        entry.attachment = Math.max(entry.attachment, attachment)
      },
      isOvertaken: (accepted) => {
        isOvertaken =
          entry.session !== null && ![offer.session, accepted].includes(entry.session.id)
        return isOvertaken
      },
    })
    entry.offered = null
    if (isOvertaken) return attachedSession(entry) ?? (await this.#connect(peer, entry))
    if (established === null) return await this.#yieldToPeer(peer, entry)
    return this.#adopt(established) ?? (await this.#yieldToPeer(peer, entry))
  }

  /** Dials again if the peer's handshake fails, because the peer may have yielded to this end too. */
  async #yieldToPeer(peer: NodeId, entry: PeerEntry): Promise<Session> {
    return (await this.#awaitInbound(peer, entry)) ?? (await this.#connect(peer, entry))
  }

  #awaitInbound(peer: NodeId, entry: PeerEntry): Promise<Session | null> {
    return awaitSession(peer, entry, this.#shared.scheduler, this.#shared.options.helloTimeoutMs)
  }

  /** Cleans up after a connection attempt. The session may have lost its connection in the meantime. */
  #attemptEnded(peer: NodeId, entry: PeerEntry): void {
    const { session } = entry
    if (session?.needsConnection === true) this.#detached(session, 0)
    this.#peers.forgetWhenIdle(peer, entry)
  }

  /** Schedules a redial for a disconnected session. */
  #detached(session: Session, lastedMs: number): void {
    const entry = this.#peers.get(session.peer)
    if (entry?.session === session && !this.#closed)
      this.#redialer.schedule(session, entry, lastedMs)
  }

  // Sessions

  #adopt(established: Established): Session | null {
    const { peer, connection } = established
    // The peer may have been revoked since the handshake began. A quarantine lets open sessions continue.
    const refusal = this.#refuses(peer.nodeId, peer.bootId)
    if (refusal !== null && refusal.code !== 'ERR_NODOSUM_PEER_QUARANTINED') {
      void connection.close({ reason: refusal.code })
      throw refusal
    }
    const entry = this.#peers.take(peer.nodeId)
    if (entry === null || this.#closed) {
      void connection.close({ reason: 'shutting down' })
      return null
    }
    const { session: previous } = entry
    entry.reportedBootId = null
    entry.attachment = Math.max(entry.attachment, established.attachment.number)
    const isSame = previous !== null && previous.peerBootId === peer.bootId
    if (isSame && previous.attached?.attachment.yieldsTo(established.attachment) === false) {
      void connection.close({ reason: duplicateCode })
      return previous
    }
    entry.bootId = peer.bootId
    let session = previous
    if (session === null || !isSame || !session.takeId(established.session)) {
      const why = isSame ? 'the peer does not know the session' : 'the peer has restarted'
      if (!isSame) previous?.peerEnded()
      previous?.endWithoutPeer(`${peer.nodeId}: ${why}`)
      session = this.#open(entry, established)
    }
    session.attach(established)
    if (session.attached !== null) {
      const { attached } = session
      for (const route of this.#routes) route.attached?.(session, attached)
      this.onAttached?.(session, attached)
      this.#members?.attached(session.peer)
      for (const found of [...entry.waiters]) found(session)
    }
    return session
  }

  #open(entry: PeerEntry, established: Established): Session {
    const { nodeId } = established.peer
    const session = new Session(established, this.#self.nodeId, this.#shared)
    entry.session = session
    if (entry.failedMs !== null) session.peerFailed(entry.failedMs)
    this.#logger.info(
      { event: 'session.opened', peer_id: nodeId, transport: established.connection.kind },
      `session with ${nodeId} open`,
    )
    this.#opened(session)
    return session
  }

  #opened(session: Session): void {
    this.#reaper.add(session)
    this.onSession?.(session)
  }

  #ended(session: Session): void {
    this.#reaper.remove(session)
    const { peer } = session
    if (session.isBroken) this.onBroken?.(peer)
    const entry = this.#peers.get(peer)
    if (entry?.session !== session) return
    entry.session = null
    entry.redial?.cancel()
    entry.redial = null
    const fields = { event: 'session.closed', peer_id: peer }
    this.#logger.info(fields, `session with ${peer} closed`)
    this.#peers.forgetWhenIdle(peer, entry)
  }

  #localSession(): Session | null {
    if (this.#local !== null || this.#closed) return this.#local
    this.#local = localSession(this.#self, this.#newId(), this.#shared, (session) =>
      this.#opened(session),
    )
    return this.#local
  }

  #handshake(connection: Connection): HandshakeOptions {
    const { scheduler, options } = this.#shared
    return {
      connection,
      self: this.#self,
      scheduler,
      timeoutMs: handshakeTimeoutMs(options),
      windowBytes: firstWindowBytes(options),
      messageLimit: messageLimitOf(options),
      keysDigest: this.keysDigest,
    }
  }

  readonly #newId = (): string => this.#random.bytes(sessionIdBytes).toHex()
}

/** Allocates uninitialized memory outside the V8 heap. */
function allocate(bytes: number): Uint8Array {
  paceCollections(bytes)
  return Buffer.allocUnsafeSlow(bytes)
}

function shutDown(): NodosumError {
  return new NodosumError('ERR_NODOSUM_SHUT_DOWN', 'this node is closed')
}

function tooManySessions(sessionsMax: number): NodosumError {
  return new NodosumError(
    'ERR_NODOSUM_LIMIT_CONNECTIONS',
    `this node has too many sessions (layers.streams.sessionsMax is ${sessionsMax})`,
  )
}

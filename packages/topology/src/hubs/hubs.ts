import {
  afterCoarse,
  type CloseReason,
  type Logger,
  type NodeId,
  NodosumError,
  type PeerIdentity,
  type Random,
  type Scheduler,
  type TimerHandle,
} from '@nodosum/kernel'
import { errorFields, listNames, type TableSizes } from '@nodosum/kernel/internal'
import { mayBeHub, usesHubs } from '../core/hub-choice.ts'
import type { TopologyOptions } from '../options.ts'
import type { Dial, DirectLinks } from '../ports.ts'
import {
  type Frame,
  frameType,
  type HubRecord,
  isTrunkHead,
  recordKind,
} from '../wire/hub-records.ts'
import { Circuit } from './circuit.ts'
import { Circuits } from './circuits.ts'
import { Detours } from './detours.ts'
import { DirectPairs, windowMs } from './direct-pairs.ts'
import { type HubCounters, HubForwarder } from './hub-forwarder.ts'
import { HubLinks } from './hub-links.ts'
import type { HubMembers, HubSession, HubSessions, SessionConnection } from './ports.ts'
import { Probes } from './probes.ts'
import { RouteWatch } from './route-watch.ts'
import type { Trunk } from './trunk.ts'
import { Trunks } from './trunks.ts'

/** How long a member is dialed directly after a hub could not reach it, or it has refused a circuit. */
const unreachedMs = 5_000

/** How long a pair stays direct after a hub has sent it away. */
const sentAwayMs = 60_000

/** A trunk's backlog may exceed `relayedBufferBytesMax` by this much, which leaves room for this node's own messages. */
const ownBacklogBytes = 134_217_728

/** Dependencies of {@link Hubs}. */
export interface HubsDependencies {
  readonly self: NodeId
  /** The hubs take their own tunnels from it. */
  readonly sessions: HubSessions
  /** This node's tags must include those of `hubTags`. */
  readonly members: HubMembers
  /** Dials a member directly. */
  readonly direct: Dial
  /** Takes a connection that a member has opened through a hub. */
  readonly accept: (connection: SessionConnection) => void
  /** Whether only the member's own certificate will do, because the two nodes have rejected each other. */
  readonly isDistrusted?: (peer: NodeId) => boolean
  /** Whether a connection of its own must stay open although the pair is quiet. */
  readonly isNeeded?: (connection: SessionConnection) => boolean
  /** Called for a member that has sent an invalid record. */
  readonly onViolation?: (peer: NodeId) => void
  /** A circuit without messages for this long is closed. Default: never. */
  readonly idleTimeoutMs?: number
  readonly options: TopologyOptions
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
}

/** A node's view of the hubs, and what it has forwarded as one. */
export interface HubsSnapshot extends HubCounters {
  /** The current hubs, sorted. */
  readonly hubs: readonly string[]
  readonly isHub: boolean
  /** The members whose sessions run through a hub. */
  readonly routes: readonly { readonly peer: string; readonly via: string }[]
  /** How often a session has left a stalled route for another hub. */
  readonly rerouted: number
  /** The bytes that wait for slow receivers. */
  readonly waitingBytes: number
  /** `droppedRecords` by reason: the hub had no link to the receiver, its backlog was full, or it does not forward there. */
  readonly droppedByReason: Readonly<Record<'unreachable' | 'backlog' | 'refused', number>>
}

/** What relays need to leave a silent hub to the other hubs. */
export interface DetourSource {
  /** @internal */
  readonly detour?: (peer: NodeId, links: DirectLinks) => Promise<SessionConnection> | undefined
}

/** The part of a pool's `ConnectionUse` that a trunk changes. */
interface LinkUse {
  isIdle(): boolean
  awaitsResponse?(): boolean
  mayBackOffPings?(): boolean
  onNextActivity?(wake: () => void): void
  abandon(error: never): void
}

/**
 * Routes sessions through a few members, so that a cluster needs O(N log N) connections. The views of the members need
 * not agree: any of them forwards for any other, and a pair that no hub can connect is dialed directly.
 */
export class Hubs {
  /** Checks the member at the other end of each new circuit, as a connection pool checks a certificate. */
  refusalOf: (peer: PeerIdentity) => NodosumError | null = () => null
  readonly #deps: HubsDependencies
  readonly #trunks: Trunks
  readonly #links: HubLinks
  readonly #circuits: Circuits
  readonly #forwarder: HubForwarder
  readonly #probes = new Probes()
  readonly #watch: RouteWatch
  readonly #detours: Detours
  readonly #pairs: DirectPairs
  /** The hub for a member's next circuit, after its last route has stalled. Each sweep empties it. */
  readonly #preferred = new Map<NodeId, NodeId>()
  readonly #lastUse = new WeakMap<Circuit, { readonly activity: number; readonly atMs: number }>()
  /** Ends the pool's rest of a link. */
  readonly #wakes = new WeakMap<SessionConnection, () => void>()
  #rerouted = 0
  #sweeps: TimerHandle

  constructor(deps: HubsDependencies) {
    this.#deps = deps
    const { self, sessions, members, options, scheduler } = deps
    const random = deps.random.stream('hubs')
    const trunks = new Trunks({
      ...deps,
      backlogBytesMax: options.relayedBufferBytesMax + ownBacklogBytes,
      abortDial: (peer) => this.#circuits.abortDial(peer),
      onRecord: (trunk, record) => this.#received(trunk, record),
      onInvalid: (trunk, problem) => this.#invalid(trunk, problem),
      onAwaited: ({ connection }) => connection && this.#wakes.get(connection)?.(),
      onLost: (trunk) => {
        this.#links.lost(trunk)
        this.#forwarder.lost(trunk)
        this.#leave(trunk)
        // Without a connection, the trunk has never opened.
        if (trunk.connection === null)
          void this.#detours.linkFailed(trunk.peer, this.#others(trunk.peer))
      },
    })
    this.#trunks = trunks
    this.#detours = new Detours({ probes: this.#probes, scheduler, logger: deps.logger })
    this.#links = new HubLinks({ self, members, trunks, scheduler, random })
    this.#pairs = new DirectPairs({ link: (peer) => trunks.link(peer), options, scheduler })
    this.#forwarder = new HubForwarder({
      ...deps,
      trunks,
      mayForwardTo: (member) =>
        member !== self &&
        mayBeHub(members.get(self)) &&
        (trunks.get(member) !== undefined || usesHubs(members.get(member))),
    })
    this.#watch = new RouteWatch({
      probes: this.#probes,
      othersThan: (trunk) => this.#others(trunk.peer),
      expectedDelayMs: (member) => members.expectedDelayMs(member),
      reroute: (circuit, via) => this.#reroute(circuit, via),
      giveUp: (circuit) => this.#reject(circuit),
      scheduler,
    })
    this.#circuits = new Circuits({
      self,
      random,
      scheduler,
      accept: deps.accept,
      mayAccept: (peer, trunk) =>
        peer !== self &&
        deps.isDistrusted?.(peer) !== true &&
        this.refusalOf(trunk.identityOf(peer)) === null,
      addressOf: (peer) => {
        const [address] = members.get(peer)?.addresses ?? []
        return { host: address?.host ?? peer, port: address?.tcpPort ?? 0 }
      },
      onData: (circuit, bytes) => {
        this.#watch.used(circuit)
        this.#pairs.count(circuit, bytes)
      },
      onEnded: (circuit, reason) => this.#ended(circuit, reason),
    })
    sessions.addRoute({
      carries: (connection) => this.carries(connection),
      takeTunnel: (session, tunnel) => {
        if (!isTrunkHead(tunnel.head)) return false
        this.#detours.forget(session.peer)
        trunks.arrived(session, tunnel)
        return true
      },
    })
    members.watch({
      stale: () => this.#links.membersChanged(),
      changed: ({ member: { nodeId, state } }) => {
        const trunk = trunks.get(nodeId)
        if (state === 'alive' || state === 'suspect') return
        this.#detours.forget(nodeId)
        if (trunk !== undefined) this.#leave(trunk)
      },
    })
    this.#links.membersChanged()
    this.#sweeps = afterCoarse(scheduler, windowMs, this.#sweep)
  }

  /** The current hubs, which may include this node. */
  get current(): readonly NodeId[] {
    return this.#links.hubs
  }

  /**
   * Whether a session with this member may be opened before its first call. Links to hubs have their own pace, and a
   * session through a hub needs no TLS handshake.
   */
  mayOpenAhead(peer: NodeId): boolean {
    return !this.#manages(peer)
  }

  /** Whether a quiet session with this member runs through a hub. */
  isBehindHub(peer: NodeId): boolean {
    return this.#manages(peer) && !this.#links.isHub(peer) && !this.#links.isHub(this.#deps.self)
  }

  /** Whether a connection runs through a hub. */
  carries(connection: object | undefined): boolean {
    return connection instanceof Circuit
  }

  /**
   * Opens a connection through a hub. Returns null if the member is to be dialed directly. A new hub
   * is reached through the others too, so that calls do not force its handshakes.
   */
  dial(peer: NodeId): SessionConnection | null {
    if (!this.#manages(peer) || this.#trunks.isLinking(peer) || this.#pairs.has(peer)) return null
    if (this.#deps.isDistrusted?.(peer) === true) return null
    const trunk = this.#links.pick(peer, this.#preferred.get(peer))
    return trunk && this.#circuits.dial(trunk, peer)
  }

  /**
   * Opens a connection to a member whose direct path is silent, through a hub that has just reached it. A search for
   * relays would open a link to each relay, and every member would start one when a hub goes silent.
   * Returns undefined if the member is neither a hub nor suspect or failed, or if no other hub works over a direct connection.
   *
   * @internal
   */
  detour(peer: NodeId, links: DirectLinks): Promise<SessionConnection> | undefined {
    const { members, isDistrusted } = this.#deps
    // A silent hub is still dialed after it has lost its role, and any other silent member would cause the same burst.
    const member = members.get(peer)
    const isSilent = (member?.state === 'failed' || member?.state === 'suspect') && mayBeHub(member)
    if (!(isSilent || this.#links.isHub(peer)) || isDistrusted?.(peer) === true) return undefined
    const others = this.#others(peer).filter(
      ({ connection }) => connection && links.isDirect(connection),
    )
    if (others.length === 0) return undefined
    return this.#detours.find(peer, others).then((via) => {
      if (via?.state === 'open') {
        this.#detours.report(peer, via)
        return this.#circuits.dial(via, peer)
      }
      // This node may be cut off from all hubs. It gets its relays once the pool has given their links up.
      for (const trunk of others) links.reportUnresponsive(trunk.peer)
      throw new NodosumError('ERR_NODOSUM_NO_ROUTE', `no other hub has reached ${peer}`)
    })
  }

  /** Resolves once the member's session does not run through a hub. */
  async link(peer: NodeId): Promise<void> {
    await this.#trunks.link(peer)
  }

  /** Call this when a session has attached to a connection. Returns false if it was a circuit that had to be closed. */
  attached(session: HubSession, connection: object): boolean {
    const trunk = this.#trunks.get(session.peer)
    if (trunk?.state === 'open' && trunk.connection !== connection) trunk.lose()
    if (!(connection instanceof Circuit)) return true
    connection.session = session
    if (this.refusalOf(connection.peer) === null) return true
    this.#reject(connection)
    return false
  }

  /**
   * Closes the circuits to members that are no longer allowed.
   *
   * @param refusalOf returns the reason to reject a member, or null to keep it
   */
  expel(refusalOf: Hubs['refusalOf']): Map<NodeId, NodosumError> {
    const expelled = new Map<NodeId, NodosumError>()
    for (const circuit of this.#circuits.all()) {
      const refusal = circuit.session === null ? null : refusalOf(circuit.peer)
      if (refusal === null) continue
      expelled.set(circuit.peerId, refusal)
      this.#reject(circuit)
      // As after the loss of a direct connection, the failure of this dial gives later calls their error.
      this.#deps.scheduler.immediate(
        () => void this.#deps.sessions.ensure(circuit.peerId).catch(() => undefined),
      )
    }
    return expelled
  }

  /** Wraps a session's `ConnectionUse`, so that the pool keeps a connection with a trunk, and tests it when it is silent. */
  shareConnection<Use extends LinkUse>(use: Use, peer: NodeId, connection: SessionConnection): Use {
    const trunkOf = (): Trunk | undefined => {
      const trunk = this.#trunks.get(peer)
      return trunk?.connection === connection ? trunk : undefined
    }
    const isAwaited = (): boolean => trunkOf()?.isAwaited === true
    return {
      ...use,
      isIdle: () => trunkOf() === undefined && use.isIdle(),
      awaitsResponse: () => isAwaited() || use.awaitsResponse?.() === true,
      mayBackOffPings: () => !isAwaited() && use.mayBackOffPings?.() === true,
      onNextActivity: (wake: () => void) => {
        this.#wakes.set(connection, wake)
        use.onNextActivity?.(wake)
      },
      abandon: (error: never) => {
        trunkOf()?.lose()
        use.abandon(error)
      },
    }
  }

  snapshot(): HubsSnapshot {
    const routes = this.#circuits
      .all()
      .filter((circuit) => circuit.isOpen && circuit.session?.attached?.connection === circuit)
      .map(({ peerId, trunk }) => ({ peer: peerId, via: trunk.peer }))
    return {
      hubs: this.#links.hubs.toSorted(),
      isHub: this.#links.isHub(this.#deps.self),
      routes,
      rerouted: this.#rerouted,
      waitingBytes: this.#trunks.backlog.bytes,
      ...this.#forwarder.counters,
      droppedByReason: { ...this.#forwarder.droppedByReason },
    }
  }

  /** One sentence for a health check. */
  summary(): string {
    const { hubs, routes } = this.snapshot()
    if (hubs.length === 0) return 'no member can be a hub, so all sessions are direct'
    return `${routes.length} sessions run through the hubs ${listNames(hubs)}`
  }

  countTables(tables: TableSizes): void {
    tables.add('hub_circuits', this.#circuits)
  }

  /** Close the sessions first. */
  close(): void {
    this.#sweeps.cancel()
    this.#links.close()
    this.#watch.close()
    this.#trunks.close()
    this.#detours.close()
  }

  /** Returns the trunks of the working hubs other than this member. */
  #others(peer: NodeId): Trunk[] {
    return this.#links.working().filter((trunk) => trunk.peer !== peer)
  }

  /** Whether the hubs decide how this node is connected to the member. Otherwise it is dialed as without them. */
  #manages(peer: NodeId): boolean {
    return usesHubs(this.#deps.members.get(peer)) && this.#links.hubs.length > 0
  }

  #received(trunk: Trunk, { kind, name, frame }: HubRecord): void {
    if (frame === null) {
      if (kind === recordKind.busy) this.#pairs.connect(name, sentAwayMs)
      else if (this.#circuits.gone(trunk, name)) this.#pairs.hold(name, unreachedMs)
    } else if (kind === recordKind.forward) this.#forwarder.forward(trunk, name, frame)
    else if (frame.type === frameType.probed) this.#probes.answered(frame.circuit, trunk)
    else if (frame.type === frameType.probe)
      trunk.send({ kind: recordKind.forward, name, frame: { ...frame, type: frameType.probed } })
    else this.#deliver(trunk, name, frame)
  }

  /** An error in one pair's session must not end the trunk that all the others share. */
  #deliver(trunk: Trunk, peer: NodeId, frame: Frame): void {
    try {
      this.#circuits.receive(trunk, peer, frame)
    } catch (error) {
      const fields = { event: 'hub.circuit_failed', peer_id: peer, ...errorFields(error) }
      this.#deps.logger.error(fields, `closed the connection to ${peer} after an internal error`)
      this.#circuits.gone(trunk, peer)
    }
  }

  /** A hub forwards only valid records, so an invalid one is the fault of the trunk's own member. */
  #invalid({ peer }: Trunk, problem: string): void {
    const { logger, onViolation } = this.#deps
    logger.warn(
      { event: 'hub.record_invalid', peer_id: peer },
      `closed the trunk of ${peer}: ${problem}`,
    )
    onViolation?.(peer)
  }

  #ended({ peerId }: Circuit, { remote, code }: CloseReason): void {
    if (remote && code !== 0) this.#pairs.hold(peerId, unreachedMs)
  }

  /** Closes a circuit that is refused or unanswered. The next dial is direct, and so learns the reason. */
  #reject(circuit: Circuit): void {
    this.#pairs.hold(circuit.peerId, unreachedMs)
    circuit.abort()
  }

  /** The one remedy for a hub that is lost, draining or failed. Its sessions resume through the others. */
  #leave(trunk: Trunk): void {
    for (const circuit of this.#circuits.on(trunk)) circuit.abort()
  }

  #reroute(circuit: Circuit, via: Trunk): void {
    const { peerId, trunk } = circuit
    this.#rerouted += 1
    this.#deps.logger.info(
      { event: 'hub.route_stalled', peer_id: peerId, via: trunk.peer },
      `the route to ${peerId} through the hub ${trunk.peer} has stalled, so the session moves to ${via.peer}`,
    )
    this.#preferred.set(peerId, via.peer)
    circuit.abort()
  }

  /** Closes what this node has dialed and no longer needs. The other end leaves that decision to the dialer. */
  readonly #sweep = (): void => {
    const { self, sessions, scheduler } = this.#deps
    this.#sweeps = afterCoarse(scheduler, windowMs, this.#sweep)
    this.#pairs.startWindow()
    this.#preferred.clear()
    if (this.#links.working().length === 0) return
    for (const session of [...sessions.sessions()]) {
      const { attached } = session
      if (attached?.attachment.dialer !== self) continue
      if (attached.connection instanceof Circuit) this.#sweepCircuit(session, attached.connection)
      else if (this.#isSpare(session, attached.connection) && !session.retire(attached))
        this.#moveToHub(session)
    }
  }

  #sweepCircuit({ activity, isIdle }: HubSession, circuit: Circuit): void {
    const { idleTimeoutMs = Number.POSITIVE_INFINITY, scheduler } = this.#deps
    const nowMs = scheduler.nowMs()
    const last = this.#lastUse.get(circuit)
    if (last?.activity !== activity) this.#lastUse.set(circuit, { activity, atMs: nowMs })
    const isUnused = isIdle && last?.activity === activity && nowMs - last.atMs >= idleTimeoutMs
    if (isUnused || !this.#links.isHub(circuit.trunk.peer)) circuit.abort()
  }

  /** Whether a direct connection leads to a former hub, or belongs to a pair that is quiet again. */
  #isSpare(session: HubSession, connection: SessionConnection): boolean {
    const { isNeeded, isDistrusted, scheduler } = this.#deps
    const { peer } = session
    if (!this.isBehindHub(peer) || !this.#pairs.isQuiet(session, connection)) return false
    const usedMs = this.#trunks.get(peer)?.usedMs ?? Number.NEGATIVE_INFINITY
    const isForwarding = scheduler.nowMs() - usedMs < windowMs / 2
    return !isForwarding && isNeeded?.(connection) !== true && isDistrusted?.(peer) !== true
  }

  /** A session with work in progress keeps its direct connection until the circuit works. */
  #moveToHub(session: HubSession): void {
    const circuit = this.dial(session.peer)
    if (circuit === null) return
    void this.#deps.sessions.moveTo(session, circuit).then((isMoved) => {
      if (isMoved) return
      void circuit.close({ reason: 'not used' })
      this.#pairs.hold(session.peer, sentAwayMs)
    })
  }
}

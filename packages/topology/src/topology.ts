import type {
  Connection,
  HealthCheck,
  HostPort,
  Logger,
  NodeId,
  Random,
  Scheduler,
  Transport,
} from '@nodosum/kernel'
import { listNames, type TableSizes } from '@nodosum/kernel/internal'
import { ConnectLatency } from './core/connect-latency.ts'
import { LoadMonitor } from './core/load-monitor.ts'
import { Overlay } from './core/overlay.ts'
import { RelayChoice } from './core/relay-choice.ts'
import { DirectUpgrades } from './driver/direct-upgrades.ts'
import { LinkOpener } from './driver/link-opener.ts'
import { LinkReferences } from './driver/link-references.ts'
import { NeighbourLinks } from './driver/neighbour-links.ts'
import { PathDialer, type PathDialerDependencies } from './driver/path-dialer.ts'
import { Relay, type RelayCounters } from './driver/relay.ts'
import { RelayTransport } from './driver/relay-transport.ts'
import { SilentLinks } from './driver/silent-links.ts'
import type { TopologyOptions } from './options.ts'
import type { Dial, DirectLinks, Link, Links, OverStreams, RelayMember, Tunnel } from './ports.ts'

/** The connection that currently carries the session with a member. */
export interface ActiveConnection {
  readonly peer: NodeId
  readonly connection: { readonly remote: HostPort }
  /** The number of messages exchanged in the session. */
  activity(): number
}

/** Dependencies of {@link Topology}. */
export interface TopologyDependencies
  extends Pick<PathDialerDependencies, 'knock' | 'isQueued' | 'isAnswered' | 'isSuspected'> {
  readonly self: NodeId
  /** Whether this node forwards connections for other members. */
  readonly isRelay: boolean
  readonly over: OverStreams
  readonly links: Links
  readonly members: () => readonly RelayMember[]
  readonly rttMs: (peer: NodeId) => number | undefined
  /** Dials a member directly. */
  readonly direct: Dial
  /** Dials a member over {@link Topology.transport}, usually through a connection pool. */
  readonly relayed: Dial
  /** Takes the place of `relayed` for a member, unless it returns undefined. @internal */
  readonly detour?: (peer: NodeId, links: DirectLinks) => Promise<Connection> | undefined
  /** Pings the direct and relayed connections to a member and replaces those that do not respond. */
  readonly probe: (peer: NodeId) => void
  /** Returns the connections that carry sessions. */
  readonly carriers: () => Iterable<ActiveConnection>
  /** Moves a member's session to this connection. Resolves to false if the session was not moved. */
  readonly move: (peer: NodeId, connection: Connection) => Promise<boolean>
  /** Replaces a relayed connection, opening the new one before closing the old one. */
  readonly replace: (connection: { readonly remote: HostPort }, peer: NodeId) => void
  /** The cumulative busy time of this process, in milliseconds. */
  readonly busyMs: () => number
  readonly options: TopologyOptions
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
}

/** A member that this node reaches through relays. */
export interface RelayedPeer {
  readonly peer: NodeId
  /** The relays on the route. This node may not know all of them. */
  readonly via: readonly NodeId[]
  /** Whether relaying is expected here, as in a large cluster or between cohorts. */
  readonly isByDesign: boolean
}

/** The size and the gateways of a cohort. */
export interface CohortSnapshot {
  readonly members: number
  readonly gateways: readonly NodeId[]
}

/** A node's view of its relayed connections and of the cohorts. */
export interface TopologySnapshot extends RelayCounters {
  readonly relayed: readonly RelayedPeer[]
  /** Keyed by cohort name. */
  readonly cohorts: Readonly<Record<string, CohortSnapshot>>
  /** The number of connections that this node is forwarding. */
  readonly forwarding: number
  /** Forwarded bytes buffered for slow receivers. */
  readonly waitingBytes: number
}

/** After being overloaded for this long, a node dials new connections directly instead of via relays. */
const shortLoadWindowMs = 1_000

/**
 * Relayed connections are replaced with direct ones only after this much sustained load. After a short load
 * spike, the handshakes would just cause another spike.
 */
const sustainedLoadWindowMs = 10_000

/** Routes each connection directly or through relays. */
export class Topology {
  readonly #deps: TopologyDependencies
  readonly #overlay: Overlay
  readonly #references = new LinkReferences()
  readonly #choice: RelayChoice
  readonly #transport: RelayTransport
  readonly #dialer: PathDialer
  readonly #relay: Relay
  readonly #neighbours: NeighbourLinks
  readonly #upgrades: DirectUpgrades
  readonly #silentLinks: SilentLinks

  constructor(deps: TopologyDependencies) {
    this.#deps = deps
    const { self, links, direct, rttMs, busyMs, options, scheduler, random, logger } = deps
    const base = { options, scheduler, logger }
    const probing = { ...base, knock: deps.knock, rttMs }
    const monitorLoad = (windowMs: number): LoadMonitor =>
      new LoadMonitor(busyMs, options.relayLoadMax, windowMs, scheduler.nowMs())
    const load = monitorLoad(shortLoadWindowMs)
    const sustainedLoad = monitorLoad(sustainedLoadWindowMs)
    const overlay = new Overlay(options.fullMeshMax, options.gateways)
    this.#overlay = overlay
    const isLinked = (member: NodeId): boolean => links.get(member) !== null
    const choice = new RelayChoice({ self, overlay, isLinked, rttMs, random })
    this.#choice = choice
    const linkOpener = new LinkOpener({ ...probing, links })
    const reportUnresponsive = (member: NodeId): void => void this.#silentLinks.report(member)
    const routing = {
      ...base,
      choice,
      linkOpener,
      references: this.#references,
      reportUnresponsive,
    }
    const latency = new ConnectLatency()
    const staysFar = (peer: NodeId): boolean => !linkOpener.isOpening(peer) && this.#isFar(peer)
    // Under load, dial directly: relaying costs the endpoints more CPU time, and triples the cluster's total.
    const isFar = (peer: NodeId): boolean =>
      !this.#dialer.needsRelay(peer) && !load.isHigh(scheduler.nowMs()) && staysFar(peer)
    this.#transport = new RelayTransport({ ...routing, over: deps.over, latency, isFar })
    this.#neighbours = new NeighbourLinks({ self, links, linkOpener, scheduler })
    const directLinks: DirectLinks = {
      isDirect: (connection) => this.routeOf(connection) === null,
      reportUnresponsive,
    }
    this.#dialer = new PathDialer({
      ...probing,
      direct,
      relayed: (peer, dialed) => deps.detour?.(peer, directLinks) ?? deps.relayed(peer, dialed),
      isQueued: deps.isQueued,
      isAnswered: deps.isAnswered,
      isSuspected: deps.isSuspected,
      isFar,
      mayConnect: (peer) => this.mayConnect(peer),
      // Links must be direct. Otherwise each relay asked to reach a dead member would search for more relays.
      hasRelays: (peer) => !linkOpener.isOpening(peer) && choice.hasAny(peer),
      latency,
    })
    this.#relay = new Relay({
      ...routing,
      self,
      isRelay: deps.isRelay,
      links,
      busyMs,
      needsRelayTo: (peer) => this.#dialer.needsRelay(peer) || !this.mayConnect(peer),
      accept: (tunnel, from, passed) => this.#transport.accept(tunnel, from, passed),
    })
    this.#upgrades = new DirectUpgrades({
      ...base,
      random,
      direct,
      move: deps.move,
      mayConnect: (peer) => this.mayConnect(peer),
      isFar: staysFar,
      isOverloaded: () => sustainedLoad.isHigh(scheduler.nowMs()),
      isRelayed: (peer) => this.relayed().some((one) => one.peer === peer),
      activity: (peer) => this.#connectionOf(peer)?.activity() ?? 0,
    })
    this.#silentLinks = new SilentLinks({ ...probing, probe: deps.probe })
  }

  /** Call this when a member has joined, left or changed. */
  membersChanged(): void {
    this.#overlay.update(this.#deps.members())
    this.#neighbours.set(this.#overlay.neighboursOf(this.#deps.self))
    // The gateways may have changed, so try direct connections to relayed peers where that is allowed.
    for (const { peer } of this.relayed()) if (this.mayConnect(peer)) this.#upgrades.start(peer)
  }

  /** Whether this node may connect to a member directly. Across cohorts, only gateways may. */
  mayConnect(peer: NodeId): boolean {
    return this.#overlay.mayConnect(this.#deps.self, peer)
  }

  /**
   * Returns candidate relays to a target, best first.
   *
   * @param passed the members already traversed
   */
  towards(target: NodeId, passed: readonly NodeId[]): readonly NodeId[] {
    return this.#choice.towards(target, this.#deps.options.relaysTried, passed)
  }

  /** The transport of relayed connections. Give it a separate connection pool. */
  get transport(): Transport {
    return this.#transport
  }

  /**
   * Dials a member, directly if possible.
   *
   * @throws the error of the direct dial
   */
  dial(peer: NodeId, options: { readonly signal: AbortSignal }): Promise<Connection> {
    return this.#dialer.dial(peer, options)
  }

  /** Returns a connection's relays (those known to this node), or null for a direct connection. */
  routeOf(connection: { readonly remote: HostPort }): readonly NodeId[] | null {
    return this.#transport.routeOf(connection)
  }

  /** Whether this direct connection carries relayed connections. */
  isUsed(connection: object): boolean {
    return this.#references.isUsed(connection)
  }

  /** Whether this node stays connected to a member even when idle. */
  isKept(peer: NodeId): boolean {
    return this.#neighbours.has(peer)
  }

  /** Whether the cluster is so large that an unused connection to this member should be closed. */
  isSpare(peer: NodeId): boolean {
    return this.#overlay.isSparse && !this.#neighbours.has(peer)
  }

  /** Call this when a member has opened a tunnel over its link to this node. */
  arrived(tunnel: Tunnel, from: Link): void {
    this.#relay.arrived(tunnel, from)
  }

  /** Call this when a member's session has attached to a connection. */
  attached({ peer, connection }: Pick<ActiveConnection, 'peer' | 'connection'>): void {
    const { logger } = this.#deps
    const route = this.routeOf(connection)
    if (route !== null) {
      const via = route.join(', ')
      const fields = { event: 'relay.used', peer_id: peer, via }
      const level = this.#isByDesign(peer) ? 'debug' : 'info'
      logger[level](fields, `${peer} is reached through ${via}`)
      if (this.mayConnect(peer)) this.#upgrades.start(peer)
      return
    }
    this.#dialer.forget(peer)
    this.#upgrades.stop(peer)
  }

  /** Reroutes the connections relayed by a member that is stopping or unresponsive. */
  leaving(member: NodeId): void {
    for (const { peer, connection } of this.#deps.carriers()) {
      if (this.routeOf(connection)?.includes(member) === true) this.#deps.replace(connection, peer)
    }
  }

  /** Forgets that a member needed a relay. Call this when it has restarted. */
  forget(member: NodeId): void {
    this.#dialer.forget(member)
  }

  /** Returns the members that are currently reached through relays. */
  relayed(): readonly RelayedPeer[] {
    return [...this.#deps.carriers()].flatMap(({ peer, connection }) => {
      const via = this.routeOf(connection)
      return via === null ? [] : [{ peer, via, isByDesign: this.#isByDesign(peer) }]
    })
  }

  /** The number of connections that this node is forwarding. */
  get forwarding(): number {
    return this.#relay.forwarder.active
  }

  /** Reports relayed sessions and cohorts in `detail` (empty if there are none). The status is always `ok`. */
  health(): HealthCheck {
    const relayed = this.relayed()
    const cut = relayed.filter(({ isByDesign }) => !isByDesign)
    const routes = cut.map(({ peer, via }) => `${peer} is reached through ${via.join()}`)
    const facts = routes.length > 0 ? [listNames(routes)] : []
    const far = relayed.length - cut.length
    if (far > 0)
      facts.push(
        `${far} sessions are relayed, which is normal in large clusters and between cohorts`,
      )
    for (const [name, { members, gateways }] of Object.entries(this.cohorts)) {
      const state = members === 0 ? 'is gone' : `has the gateways ${listNames(gateways)}`
      facts.push(`cohort ${name} ${state}`)
    }
    return { name: 'relays', status: 'ok', detail: facts.join('; ') }
  }

  snapshot(): TopologySnapshot {
    const { waitingBytes } = this.#relay.forwarder
    const { forwarding, cohorts } = this
    return { relayed: this.relayed(), cohorts, forwarding, waitingBytes, ...this.#relay.counters }
  }

  /** The cohorts, keyed by name. */
  get cohorts(): Readonly<Record<string, CohortSnapshot>> {
    return Object.fromEntries(
      [...this.#overlay.gateways].map(([name, gateways]) => {
        const inside = [...this.#overlay.members()].filter(({ cohort }) => cohort === name)
        return [name, { members: inside.length, gateways: [...gateways] }]
      }),
    )
  }

  /** Reports the sizes of the internal tables. */
  countTables(tables: TableSizes): void {
    this.#dialer.countTables(tables)
  }

  /** Stops accepting connections to forward. Existing ones continue until their endpoints reroute them. */
  drain(): void {
    this.#relay.isDraining = true
  }

  /** Accepts connections to forward again. */
  undrain(): void {
    this.#relay.isDraining = false
  }

  close(): void {
    this.#relay.close()
    this.#neighbours.close()
    this.#upgrades.close()
    this.#silentLinks.close()
  }

  #isByDesign(peer: NodeId): boolean {
    return !this.mayConnect(peer) || this.isSpare(peer)
  }

  /** In a large cluster, a node with enough direct connections uses relays for further members. */
  #isFar(peer: NodeId): boolean {
    if (!this.isSpare(peer) || this.#overlay.get(peer) === undefined) return false
    let direct = 0
    for (const { connection } of this.#deps.carriers()) {
      if (this.routeOf(connection) === null) direct += 1
    }
    return direct >= this.#deps.options.directConnectionsMax
  }

  #connectionOf(peer: NodeId): ActiveConnection | undefined {
    for (const active of this.#deps.carriers()) if (active.peer === peer) return active
    return undefined
  }
}

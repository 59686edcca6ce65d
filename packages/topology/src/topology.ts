import type {
  Connection,
  HostPort,
  Logger,
  NodeId,
  Random,
  Scheduler,
  TableSizes,
  Transport,
} from '@nodosum/kernel'
import { DialTimes } from './core/dial-times.ts'
import { Overlay } from './core/overlay.ts'
import { OwnLoad } from './core/own-load.ts'
import { RelayChoice } from './core/relay-choice.ts'
import { DirectReturns } from './driver/direct-returns.ts'
import type { Knock } from './driver/is-silent.ts'
import { KeptLinks } from './driver/kept-links.ts'
import { LinkUses } from './driver/link-uses.ts'
import { NewLinks } from './driver/new-links.ts'
import { PathDialer } from './driver/path-dialer.ts'
import { Relay, type RelayCounters } from './driver/relay.ts'
import { RelayTransport } from './driver/relay-transport.ts'
import { SilentPaths } from './driver/silent-paths.ts'
import type { TopologyOptions } from './options.ts'
import type { Dial, Link, Links, OverStreams, RelayMember, Tunnel } from './ports.ts'

/** A connection that carries the session with a member. */
export interface Carrier {
  readonly peer: NodeId
  readonly connection: { readonly remote: HostPort }
  /** Whether the member owes an answer for longer than this. */
  isUnanswered(forMs: number): boolean
  /** How many messages have passed in the session. */
  activity(): number
}

/** What topology needs of its surroundings. */
export interface TopologyParts {
  readonly self: NodeId
  /** Whether this node forwards for others. */
  readonly isRelay: boolean
  readonly over: OverStreams
  readonly links: Links
  readonly members: () => readonly RelayMember[]
  readonly rttMs: (peer: NodeId) => number | undefined
  /** Dials a member directly. */
  readonly direct: Dial
  /** Whether the direct dial of a member still waits for its turn. */
  readonly isQueued?: (peer: NodeId) => boolean
  /** Dials a member over `transport`, with what a connection pool does beside that. */
  readonly relayed: Dial
  readonly knock: Knock
  /** Pings the connections of a member, direct or relayed, and replaces those that stay silent. */
  readonly probe: (peer: NodeId) => void
  /** The connections that carry sessions now. */
  readonly carriers: () => Iterable<Carrier>
  /** Moves the session with a member to this connection. False when it stays where it is. */
  readonly move: (peer: NodeId, connection: Connection) => Promise<boolean>
  /** Replaces a relayed connection by another one, which comes up first. */
  readonly replace: (connection: { readonly remote: HostPort }, peer: NodeId) => void
  /** For how long this process has been busy since some start, in milliseconds. */
  readonly busyMs: () => number
  readonly options: TopologyOptions
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
}

/** A member that this node reaches through others. */
export interface RelayedPeer {
  readonly peer: NodeId
  /** The members that forward, as far as this node knows them. */
  readonly via: readonly NodeId[]
  /** Whether that is how it should be, in a large cluster and between cohorts. */
  readonly isByDesign: boolean
}

/** Members that are near each other, and those through which others reach them. */
export interface CohortSnapshot {
  readonly members: number
  readonly gateways: readonly NodeId[]
}

/** The relayed connections and cohorts of a node, as it sees them. */
export interface TopologySnapshot extends RelayCounters {
  readonly relayed: readonly RelayedPeer[]
  /** By name. */
  readonly cohorts: Readonly<Record<string, CohortSnapshot>>
  /** Connections that this node forwards for others now. */
  readonly forwarding: number
  /** Forwarded bytes that wait for slower receivers. */
  readonly waitingBytes: number
}

/** A node that was busy for so long opens new connections directly. */
const peakMs = 1_000

/** Only one that stays busy replaces relayed connections: after each peak, the handshakes would cause the next one. */
const lastingMs = 10_000

/** Which way a connection takes: directly, or through other members. */
export class Topology {
  readonly #parts: TopologyParts
  readonly #overlay: Overlay
  readonly #uses = new LinkUses()
  readonly #choice: RelayChoice
  readonly #transport: RelayTransport
  readonly #dialer: PathDialer
  readonly #relay: Relay
  readonly #kept: KeptLinks
  readonly #returns: DirectReturns
  readonly #paths: SilentPaths

  constructor(parts: TopologyParts) {
    this.#parts = parts
    const { busyMs, options, scheduler } = parts
    const load = new OwnLoad(busyMs, options.relayLoadMax, peakMs, scheduler.nowMs())
    const lastingLoad = new OwnLoad(busyMs, options.relayLoadMax, lastingMs, scheduler.nowMs())
    const uses = this.#uses
    const overlay = new Overlay(options.fullMeshMax, options.gateways)
    this.#overlay = overlay
    const choice = new RelayChoice({
      ...parts,
      overlay,
      isLinked: (member) => parts.links.get(member) !== null,
    })
    this.#choice = choice
    const doubt = (member: NodeId): void => this.#paths.doubt(member)
    const newLinks = new NewLinks(parts)
    const times = new DialTimes()
    const staysFar = (peer: NodeId): boolean => !newLinks.isWanted(peer) && this.#isFar(peer)
    // A relayed connection costs its ends more than a direct one, and the cluster three times as much.
    const isFar = (peer: NodeId): boolean =>
      !this.#dialer.isDetoured(peer) && !load.isHigh(scheduler.nowMs()) && staysFar(peer)
    const transport = new RelayTransport({ ...parts, uses, times, isFar, doubt, choice, newLinks })
    this.#transport = transport
    this.#kept = new KeptLinks({ ...parts, newLinks })
    this.#dialer = new PathDialer({
      ...parts,
      isFar,
      mayConnect: (peer) => this.mayConnect(peer),
      // Else each relay that is asked for a dead process would look for relays itself, and so on.
      hasRelays: (peer) => !newLinks.isWanted(peer) && choice.hasAny(peer),
      times,
    })
    this.#relay = new Relay({
      ...parts,
      uses,
      doubt,
      choice,
      newLinks,
      isCutFrom: (peer) => this.#dialer.isDetoured(peer) || !this.mayConnect(peer),
      accept: (tunnel, from, passed) => transport.accept(tunnel, from, passed),
    })
    this.#returns = new DirectReturns({
      ...parts,
      isFar: staysFar,
      isOverloaded: () => lastingLoad.isHigh(scheduler.nowMs()),
      isRelayed: (peer) => this.relayed().some((one) => one.peer === peer),
      activity: (peer) => this.#carrierOf(peer)?.activity() ?? 0,
    })
    this.#paths = new SilentPaths({
      ...parts,
      unanswered: (forMs) =>
        [...parts.carriers()]
          .filter((carrier) => carrier.isUnanswered(forMs))
          .map(({ peer, connection }) => ({ peer, isRelayed: this.routeOf(connection) !== null })),
    })
  }

  /** Call this when members came, went or changed. */
  membersChanged(): void {
    this.#overlay.update(this.#parts.members())
    this.#kept.set(this.#overlay.neighboursOf(this.#parts.self))
    // The gateways may be others now.
    for (const { peer } of this.relayed()) if (this.mayConnect(peer)) this.#returns.start(peer)
  }

  /** Whether this node may have a direct connection with a member: between cohorts only gateways do. */
  mayConnect(peer: NodeId): boolean {
    return this.#overlay.mayConnect(this.#parts.self, peer)
  }

  /**
   * The members that may forward something towards another one, the best first.
   *
   * @param passed those through which it has come
   */
  towards(target: NodeId, passed: readonly NodeId[]): readonly NodeId[] {
    return this.#choice.towards(target, this.#parts.options.relaysTried, passed)
  }

  /** Connections through others, for a pool of their own. */
  get transport(): Transport {
    return this.#transport
  }

  /**
   * Dials a member, directly if that works.
   *
   * @throws what the direct way failed with
   */
  dial(peer: NodeId, options: { readonly signal: AbortSignal }): Promise<Connection> {
    return this.#dialer.dial(peer, options)
  }

  /** The members that forward a connection, as far as this node knows; null for a direct one. */
  routeOf(connection: { readonly remote: HostPort }): readonly NodeId[] | null {
    return this.#transport.routeOf(connection)
  }

  /** Whether relayed connections go over this direct one. */
  isUsed(connection: object): boolean {
    return this.#uses.isUsed(connection)
  }

  /** Whether this node keeps a connection with a member although there is nothing to say. */
  isKept(peer: NodeId): boolean {
    return this.#kept.has(peer)
  }

  /** Whether the cluster has so many members that a connection with this one shall close if nobody needs it. */
  isSpare(peer: NodeId): boolean {
    return this.#overlay.isSparse && !this.#kept.has(peer)
  }

  /** A member has opened a relayed connection over its link with this node. */
  arrived(tunnel: Tunnel, from: Link): void {
    this.#relay.arrived(tunnel, from)
  }

  /** The session with a member goes on over this connection. */
  attached({ peer, connection }: Pick<Carrier, 'peer' | 'connection'>): void {
    const { logger } = this.#parts
    const route = this.routeOf(connection)
    if (route !== null) {
      const via = route.join(', ')
      const fields = { event: 'relay.used', peer_id: peer, via }
      const level = this.#isByDesign(peer) ? 'debug' : 'info'
      logger[level](fields, `${peer} is reached through ${via}`)
      if (this.mayConnect(peer)) this.#returns.start(peer)
      return
    }
    this.#dialer.forget(peer)
    this.#returns.stop(peer)
  }

  /** A member is about to stop, or does not answer: what it forwards for this node goes elsewhere. */
  leaving(member: NodeId): void {
    for (const { peer, connection } of this.#parts.carriers()) {
      if (this.routeOf(connection)?.includes(member) === true) this.#parts.replace(connection, peer)
    }
  }

  /** Another process of the member may be reached in another way. */
  forget(member: NodeId): void {
    this.#dialer.forget(member)
  }

  /** The members that are reached through others now. */
  relayed(): readonly RelayedPeer[] {
    return [...this.#parts.carriers()].flatMap(({ peer, connection }) => {
      const via = this.routeOf(connection)
      return via === null ? [] : [{ peer, via, isByDesign: this.#isByDesign(peer) }]
    })
  }

  /** Connections that this node forwards for others now. */
  get forwarding(): number {
    return this.#relay.active
  }

  snapshot(): TopologySnapshot {
    const { waitingBytes, counters } = this.#relay
    const { forwarding, cohorts } = this
    return { relayed: this.relayed(), cohorts, forwarding, waitingBytes, ...counters }
  }

  /** By name. */
  get cohorts(): Readonly<Record<string, CohortSnapshot>> {
    return Object.fromEntries(
      [...this.#overlay.gateways].map(([name, gateways]) => {
        const inside = [...this.#overlay.members()].filter(({ cohort }) => cohort === name)
        return [name, { members: inside.length, gateways: [...gateways] }]
      }),
    )
  }

  /** Adds its tables. */
  countTables(tables: TableSizes): void {
    this.#dialer.countTables(tables)
  }

  /** Forwards no further connections. Those that there are go on, until their ends have left. */
  drain(): void {
    this.#relay.drain()
  }

  close(): void {
    this.#relay.close()
    this.#kept.close()
    this.#returns.close()
    this.#paths.close()
  }

  #isByDesign(peer: NodeId): boolean {
    return !this.mayConnect(peer) || (this.#overlay.isSparse && !this.#kept.has(peer))
  }

  /** In a large cluster, whoever has many direct connections reaches further members through others. */
  #isFar(peer: NodeId): boolean {
    const overlay = this.#overlay
    if (!overlay.isSparse || overlay.get(peer) === undefined || this.#kept.has(peer)) return false
    let direct = 0
    for (const { connection } of this.#parts.carriers()) {
      if (this.routeOf(connection) === null) direct += 1
    }
    return direct >= this.#parts.options.fullMeshMax
  }

  #carrierOf(peer: NodeId): Carrier | undefined {
    for (const carrier of this.#parts.carriers()) if (carrier.peer === peer) return carrier
    return undefined
  }
}

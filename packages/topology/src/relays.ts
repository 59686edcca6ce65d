import type {
  Connection,
  ControlChannel,
  HostPort,
  NodeId,
  TimerHandle,
  Transport,
} from '@nodosum/kernel'
import { busyMsOf, cohortTag, type MemberSource } from '@nodosum/kernel/internal'
import { systemScheduler } from '@nodosum/kernel/node'
import { toRelayMember } from './core/relay-tags.ts'
import { GossipForwarding } from './driver/gossip-forwarding.ts'
import type { DetourSource, Hubs } from './hubs/hubs.ts'
import type {
  ClusterMember,
  ClusterMembers,
  Link,
  OverStreams,
  RelayPool,
  RelaySession,
  RelaySessions,
  Tunnel,
} from './ports.ts'
import { Topology, type TopologyDependencies } from './topology.ts'
import { decodeRoute } from './wire/route.ts'

/** Debounce time for member changes, which come in bursts. */
const refreshMs = 50

/** Maximum backoff after a failed relayed dial. It is short because the next route may well work. */
const relayedBackoffMaxMs = 1_000

/** Minimum timeout for a relayed ping, which passes through several processes that may each be busy. */
const relayedProbeMs = 2_000

/** The arguments for the pool of relayed connections. */
interface RelayedPoolSettings {
  readonly transports: readonly Transport[]
  readonly addressesOf: (peer: NodeId) => ClusterMember['addresses']
  /** `mayProbe` is false for members behind gateways, whose hosts this node must not contact. */
  readonly relayed: { readonly mayProbe: (peer: NodeId) => boolean }
  /** Derives this pool's options from those of the direct pool. */
  readonly tune: <T extends Record<'backoffBaseMs' | 'backoffMaxMs' | 'probeTimeoutMs', number>>(
    direct: T,
  ) => T
}

/** Dependencies of {@link Relays}. */
export interface RelaysDependencies<Pool extends RelayPool>
  extends Pick<
    TopologyDependencies,
    'self' | 'isRelay' | 'options' | 'scheduler' | 'random' | 'logger'
  > {
  readonly sessions: RelaySessions
  /** Runs connections over forwarded byte streams. Closed by `close`. */
  readonly over: OverStreams
  readonly members: ClusterMembers
  /** The pool of direct connections. */
  readonly direct: RelayPool
  /** Creates the pool of relayed connections. The caller must start the pool's listener. */
  readonly createPool: (settings: RelayedPoolSettings) => Pool
  /** The node's hubs, if it uses them. A relay needs connections of its own, which a session through a hub lacks. */
  readonly hubs?: () => (Pick<Hubs, 'carries' | 'link'> & DetourSource) | null
  /** Probes a TCP port, like `checkTcpPort` of `@nodosum/membership`. */
  readonly checkPort: (at: HostPort, signal: AbortSignal) => Promise<'open' | 'refused' | 'silent'>
}

/** Connects a {@link Topology} to sessions, connection pools and a member list. It takes the tunnels of relays from `sessions`. */
export class Relays<Pool extends RelayPool = RelayPool> {
  readonly topology: Topology
  /** The pool of relayed connections. */
  readonly pool: Pool
  readonly #deps: RelaysDependencies<Pool>
  #refresh: TimerHandle | null = null

  constructor(deps: RelaysDependencies<Pool>) {
    this.#deps = deps
    const { self, isRelay, over, sessions, members, direct, options, scheduler, random, logger } =
      deps
    const meter = scheduler.idleMs === undefined ? systemScheduler() : scheduler
    this.topology = new Topology({
      self,
      isRelay,
      over,
      links: {
        get: (peer) => this.#linkOf(sessions.get(peer)),
        open: async (peer) => {
          await deps.hubs?.()?.link(peer)
          return this.#linkOf(await sessions.ensure(peer))
        },
      },
      members: () => members.members().flatMap((member) => toRelayMember(member) ?? []),
      rttMs: (peer) => members.rttMs(peer),
      direct: (peer, dialed) => direct.dial(peer, dialed),
      isQueued: (peer) => direct.isDialWaiting?.(peer) === true,
      isAnswered: (peer) => direct.isDialAnswered?.(peer) === true,
      isSuspected: (peer) => members.get(peer)?.state === 'suspect',
      relayed: (peer, dialed) => this.pool.dial(peer, dialed),
      // The result goes only to the sessions, which use no member of a connection that a circuit lacks.
      detour: (peer, links) =>
        deps.hubs?.()?.detour?.(peer, links) as Promise<Connection> | undefined,
      knock: async (peer, signal) => {
        const [address] = members.get(peer)?.addresses ?? []
        if (address === undefined || address.tcpPort === 0) return 'silent'
        return deps.checkPort({ host: address.host, port: address.tcpPort }, signal)
      },
      carriers: function* () {
        for (const session of sessions.sessions()) {
          if (session.attached === null) continue
          const { connection } = session.attached
          yield { peer: session.peer, connection, activity: () => session.activity }
        }
      },
      move: async (peer, connection) => {
        const session = sessions.get(peer)
        return session !== null && (await sessions.moveTo(session, connection))
      },
      probe: (peer) => {
        direct.probe?.(peer)
        this.pool.probe?.(peer)
      },
      replace: (connection, peer) => {
        this.pool.replacementAsked?.(connection)
        // Notify the peer that dialed: only it can replace the connection, but it knows only the first relay.
        const session = sessions.get(peer)
        const hops = this.topology.routeOf(connection)?.length ?? 0
        if (session?.attached?.attachment.dialer !== self && hops > 1) session?.askForRenewal()
      },
      busyMs: () => busyMsOf(meter),
      options,
      scheduler,
      random,
      logger,
    })
    this.pool = deps.createPool({
      transports: [this.topology.transport],
      // The address is only a label: relays route by node id.
      addressesOf: (peer) => {
        const [at] = members.get(peer)?.addresses ?? []
        return at === undefined ? [] : [{ ...at, tcpPort: at.tcpPort || at.udpPort }]
      },
      relayed: { mayProbe: (peer) => this.topology.mayConnect(peer) },
      tune: (own) => ({
        ...own,
        backoffMaxMs: Math.max(own.backoffBaseMs, Math.min(own.backoffMaxMs, relayedBackoffMaxMs)),
        probeTimeoutMs: Math.max(own.probeTimeoutMs, relayedProbeMs),
      }),
    })
    sessions.addRoute({
      carries: (connection) => this.topology.routeOf(connection) !== null,
      takeTunnel: (session, tunnel) => this.#takeTunnel(session, tunnel),
    })
  }

  /** Dials a member, directly or through relays. */
  dial(peer: NodeId, options: { readonly signal: AbortSignal }): Promise<Connection> {
    this.#applyChanges()
    return this.topology.dial(peer, options)
  }

  /** Subscribes to membership. @internal */
  follow(membership: MemberSource): void {
    membership.watch({
      changed: (change) => this.memberChanged(change),
      departed: () => this.topology.membersChanged(),
      settled: () => this.topology.membersChanged(),
    })
  }

  /** Call this for each membership event. */
  memberChanged({ kind, member }: { readonly kind: string; readonly member: ClusterMember }): void {
    // Apply cohort changes before the view settles, to avoid probing members behind a firewall.
    if (member.tags[cohortTag] !== undefined) {
      this.#refresh ??= this.#deps.scheduler.after(refreshMs, () => this.#applyChanges())
    }
    if (member.state !== 'alive') this.topology.leaving(member.nodeId)
    if (kind !== 'joined' && kind !== 'restarted') return
    this.pool.forget?.(member.nodeId)
    this.topology.forget(member.nodeId)
  }

  /** Whether the member at this TCP address may be reached only through gateways. */
  isFarAddress({ host, port }: HostPort): boolean {
    const member = this.#deps.members
      .members()
      .find(({ addresses: [address] }) => address?.host === host && address.tcpPort === port)
    return member !== undefined && !this.topology.mayConnect(member.nodeId)
  }

  /** Starts forwarding membership packets between cohorts. The result is membership's `Forwarding` port. */
  forwardGossip(channel: Pick<ControlChannel, 'trySend' | 'onMessage'>): GossipForwarding {
    const { self, sessions } = this.#deps
    return new GossipForwarding({ self, sessions, topology: this.topology, channel })
  }

  /**
   * Wraps a session's `ConnectionUse`, so that the pool keeps a connection open while relaying needs it.
   *
   * @param hasUserTraffic whether an application has used the session
   */
  shareConnection<Use extends { isIdle(): boolean; retire(): Promise<boolean> }>(
    use: Use,
    session: RelaySession,
    connection: Link['connection'],
    hasUserTraffic: () => boolean,
  ): Use {
    const { topology } = this
    return {
      awaitsResponse: () => session.isUnanswered(0),
      ...use,
      isIdle: () => !topology.isUsed(connection) && !topology.isKept(session.peer) && use.isIdle(),
      carriesRelayed: () => topology.isUsed(connection),
      isSpare: () => topology.isSpare(session.peer) && !hasUserTraffic(),
      // Relayed connections need few pings: the underlying links are pinged, and losing one closes them.
      needsFewPings: () => topology.routeOf(connection) !== null,
      mayBackOffPings: () => !topology.isUsed(connection) && use.isIdle(),
      retire: async () => !topology.isUsed(connection) && (await use.retire()),
    }
  }

  /** Closes the relayed connections. Close the sessions first. */
  async close(): Promise<void> {
    this.#refresh?.cancel()
    this.topology.close()
    await this.pool.close?.()
    await this.topology.transport.close()
  }

  #takeTunnel(session: RelaySession, tunnel: Tunnel): boolean {
    if (decodeRoute(tunnel.head) === null) return false
    this.#applyChanges()
    const link = this.#linkOf(session)
    // Tunnels are allowed only over direct connections.
    if (link === null) tunnel.bytes.reset(0)
    else this.topology.arrived(tunnel, link)
    return true
  }

  /** Applies pending member changes. Call it before choosing a route, which cannot be changed later. */
  #applyChanges(): void {
    if (this.#refresh === null) return
    this.#refresh.cancel()
    this.#refresh = null
    this.topology.membersChanged()
  }

  #linkOf(session: RelaySession | null): Link | null {
    if (session?.attached == null || session.peer === this.#deps.self) return null
    const { connection } = session.attached
    if (this.topology.routeOf(connection) !== null) return null
    if (this.#deps.hubs?.()?.carries(connection) === true) return null
    return { peer: session.peer, connection, openTunnel: (head) => session.openTunnel(head) }
  }
}

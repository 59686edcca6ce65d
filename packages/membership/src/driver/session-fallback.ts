import {
  type ControlChannel,
  type Logger,
  type NodeId,
  NodosumError,
  type Scheduler,
} from '@nodosum/kernel'
import {
  BoundedMap,
  errorFields,
  isBytes,
  type TableSizes,
  TokenBucket,
} from '@nodosum/kernel/internal'
import type { PacketAddress } from '../core/effects.ts'
import { addressOf, type MemberAddress } from '../core/member.ts'
import type { FallbackConnection, FallbackSessions, TcpFallback } from '../ports.ts'

/** Dependencies of {@link SessionFallback}. */
export interface SessionFallbackDependencies {
  readonly sessions: FallbackSessions
  /** Must send to any peer with a session, even one that membership considers failed. */
  readonly channel: Pick<ControlChannel, 'trySend' | 'onMessage'>
  readonly membership: { get(peer: NodeId): { addresses: readonly MemberAddress[] } | undefined }
  /** Resolves to the node id in the certificate that an address presents over TCP. */
  readonly identify: (address: PacketAddress, signal: AbortSignal) => Promise<NodeId | null>
  /** Whether a connection is relayed, so that its remote address is not the peer's. */
  readonly isRelayed: (connection: FallbackConnection) => boolean
  /** Pings a peer and replaces the connection if it does not respond. */
  readonly probe: (peer: NodeId) => void
  readonly scheduler: Scheduler
  readonly logger: Logger
}

/** Maximum number of nodes remembered as identified over TCP, or as recently dialed. */
const peersMax = 256

/** Minimum interval between attempts to open a session with the same peer. */
const reopenAfterMs = 5_000

/**
 * Gossip to a peer stops once the peer has left data unacknowledged for this long (less than it takes to
 * detect a failure). Otherwise the session would buffer packets and deliver them late, and a stale failure
 * report would remove a live member after a partition heals.
 */
const unansweredMs = 1_000

/** Rate limit for opening sessions, to avoid a burst of dials when half of the cluster fails. */
const openLimit = { burst: 8, ratePerSecond: 2 }

/** The TCP fallback: sends membership packets over sessions where UDP is blocked. */
export class SessionFallback implements TcpFallback {
  onPacket: TcpFallback['onPacket'] = null
  readonly #deps: SessionFallbackDependencies
  readonly #identified = new BoundedMap<NodeId, MemberAddress>(peersMax)
  readonly #openedMs = new BoundedMap<NodeId, number>(peersMax)
  readonly #bucket: TokenBucket

  constructor(deps: SessionFallbackDependencies) {
    this.#deps = deps
    this.#bucket = new TokenBucket({ ...openLimit, nowMs: deps.scheduler.nowMs() })
    deps.channel.onMessage((payload, { from }) => {
      if (!isBytes(payload)) return
      const address = this.#sourceOf(from as NodeId)
      if (address !== undefined) this.onPacket?.(payload, { nodeId: from as NodeId, address })
    })
  }

  countTables(tables: TableSizes): void {
    tables.add('introduced_nodes', this.#identified)
    tables.add('detours', this.#recentlyOpened())
  }

  /** Returns a peer's advertised addresses, followed by the one at which it was identified over TCP. */
  addressesOf(peer: NodeId): readonly MemberAddress[] {
    const advertised = this.#deps.membership.get(peer)?.addresses ?? []
    const identified = this.#identified.get(peer)
    return identified === undefined ? advertised : [...advertised, identified]
  }

  send(bytes: Uint8Array, to: NodeId): boolean {
    const session = this.#deps.sessions.get(to)
    if (session?.attached == null || session.isUnanswered(unansweredMs)) return false
    return this.#deps.channel.trySend(to, bytes) === 'accepted'
  }

  bootIdOf(peer: NodeId): string | undefined {
    return this.#deps.sessions.get(peer)?.peerBootId
  }

  open(to: NodeId): void {
    const { scheduler, sessions, probe, logger } = this.#deps
    const session = sessions.get(to)
    // The connection may have died just after its last ping. Probe it now rather than wait for the next ping.
    if (session?.isUnanswered(unansweredMs) === true) return probe(to)
    // An HTTP/2 connection does not depend on UDP, so it can be used as it is.
    if (session?.attached?.connection.kind === 'h2') return
    const nowMs = scheduler.nowMs()
    if (this.#recentlyOpened().has(to) || !this.#bucket.tryTake(nowMs)) return
    this.#openedMs.setNewest(to, nowMs)
    // Probe the QUIC connection: a response shows that UDP works; otherwise HTTP/2 replaces the connection.
    if (session !== null) return probe(to)
    sessions.ensure(to).catch((error: unknown) => {
      const fields = { event: 'detour.failed', peer_id: to, ...errorFields(error) }
      logger.debug(fields, `cannot connect to ${to} for gossip over TCP`)
    })
  }

  async search(to: NodeId, address: MemberAddress, signal: AbortSignal): Promise<void> {
    const { host, tcpPort: port } = address
    // No answer is the expected result.
    const found = await this.#deps.identify({ host, port }, signal).catch(() => undefined)
    if (signal.aborted || (found !== to && found !== null)) return
    this.#identified.setNewest(to, { ...address, udpPort: 0 })
    this.open(to)
  }

  async introduce(address: PacketAddress, signal: AbortSignal): Promise<NodeId> {
    const nodeId = await this.#deps.identify(address, signal)
    if (nodeId === null) {
      throw new NodosumError(
        'ERR_NODOSUM_NOT_CONNECTED',
        'its certificate has no node id (identity.match: cluster), so only gossip over UDP can identify it',
      )
    }
    const { host, port } = address
    this.#identified.setNewest(nodeId, { host, udpPort: 0, tcpPort: port })
    await this.#deps.sessions.ensure(nodeId)
    const fields = { event: 'detour.introduced', peer_id: nodeId, remote: `${host}:${port}` }
    this.#deps.logger.info(fields, `${nodeId} is reachable over TCP but not over UDP`)
    return nodeId
  }

  /** Deletes the older entries, or each killed process would keep one. */
  #recentlyOpened(): BoundedMap<NodeId, number> {
    const fromMs = this.#deps.scheduler.nowMs() - reopenAfterMs
    for (const [peer, atMs] of this.#openedMs) if (atMs <= fromMs) this.#openedMs.delete(peer)
    return this.#openedMs
  }

  /** Returns a sender's address. If the connection is relayed, this works only for known members. */
  #sourceOf(peer: NodeId): PacketAddress | undefined {
    const { sessions, membership, isRelayed } = this.#deps
    const connection = sessions.get(peer)?.attached?.connection
    if (connection === undefined) return undefined
    if (!isRelayed(connection))
      return { host: connection.remote.host, port: connection.remote.port }
    return addressOf(membership.get(peer))
  }
}

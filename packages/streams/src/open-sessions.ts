import {
  type AbortSignal,
  type BootId,
  type Connection,
  type HostPort,
  type Logger,
  type NodeId,
  NodosumError,
  newBootId,
  parseClusterName,
  parseNodeId,
  type Random,
  type Scheduler,
  silentLogger,
  type Transport,
} from '@nodosum/kernel'
import { systemRandom, systemScheduler } from '@nodosum/kernel/node'
import type { Self } from './driver/handshake.ts'
import { SessionTable } from './driver/session-table.ts'
import { type StreamsOptions, streamsOptions } from './options.ts'
import type { SessionMembership } from './ports.ts'

/** Options of {@link openSessions}. */
export interface OpenSessionsOptions {
  readonly cluster: string
  readonly nodeId: string
  /** A transport that is not listening yet. Closing the sessions also closes it. */
  readonly transport: Pick<Transport, 'listen' | 'connect' | 'close'>
  /** Addresses by node id. May include this node, so that all nodes can share one list. */
  readonly peers: Readonly<Record<string, HostPort>>
  readonly options?: Partial<StreamsOptions>
  /** Default: the system's clock and timers. */
  readonly scheduler?: Scheduler
  /** Default: the system's cryptographic generator. */
  readonly random?: Random
  /** Default: no logging. */
  readonly logger?: Logger
}

/** Options of {@link openSessions} for peers that come and go. */
export interface MemberSessionsOptions
  extends Omit<OpenSessionsOptions, 'cluster' | 'nodeId' | 'peers'> {
  /** The result of `openMembership` in `@nodosum/membership`. It names this node, and has the peers' addresses. */
  readonly membership: SessionMembership & {
    readonly self: { readonly cluster: string; readonly nodeId: string; readonly bootId: BootId }
    refusalOf(peer: NodeId, bootId: BootId | null): NodosumError | null
  }
}

/** The sessions of one node. `nodes` and `peers` list its fixed peers. `close` also closes the transport. */
export interface StaticSessions extends SessionTable {
  readonly self: Self
  /** The ids of this node and its peers, sorted. */
  readonly nodes: readonly NodeId[]
  /** The address that the transport listens on. */
  readonly address: HostPort
  readonly options: StreamsOptions
  readonly peers: ReadonlyMap<NodeId, HostPort>
  /** Opens a connection to a peer. Replace it to change the route, as `openRelays` does. */
  dial: (peer: NodeId, options: { readonly signal: AbortSignal }) => Promise<Connection>
}

/**
 * Listens on a transport and dials fixed peers or members on demand. A dialed peer must prove that it is the
 * expected node. Any node with a valid certificate may connect, once `onSession` is set.
 *
 * @throws `CONFIG_INVALID` for an invalid name or option, `LISTEN_FAILED`
 */
export async function openSessions(
  given: OpenSessionsOptions | MemberSessionsOptions,
): Promise<StaticSessions> {
  const { transport, scheduler = systemScheduler(), random = systemRandom() } = given
  const membership = 'membership' in given ? given.membership : null
  const names =
    'membership' in given
      ? { ...given.membership.self, peers: {} }
      : { ...given, bootId: newBootId(random) }
  const nodeId = parseNodeId(names.nodeId)
  const self = { cluster: parseClusterName(names.cluster), nodeId, bootId: names.bootId }
  const peers = new Map(
    Object.entries<HostPort>(names.peers).map(([id, at]) => [parseNodeId(id), at]),
  )
  const options = streamsOptions.parse(given.options ?? {})
  const dial: StaticSessions['dial'] = async (peer, { signal }) => {
    const [at] = membership?.get(peer)?.addresses ?? []
    const address = at ? { host: at.host, port: at.tcpPort || at.udpPort } : peers.get(peer)
    if (address !== undefined) return await transport.connect(address, { signal, expect: peer })
    const hint = membership === null ? 'add it to peers' : 'it is not a member'
    throw new NodosumError('ERR_NODOSUM_NO_TARGET', `unknown peer "${peer}"; ${hint}`)
  }
  const table: SessionTable = new SessionTable({
    self,
    dial: (peer, dialed) => sessions.dial(peer, dialed),
    refuses: (peer, bootId) => membership?.refusalOf(peer, bootId) ?? null,
    scheduler,
    random,
    logger: given.logger ?? silentLogger,
    options,
  })
  if (membership !== null) table.follow(membership)
  const sessions = Object.assign(table, { peers, dial })
  const { address } = await transport.listen((connection) => {
    // A session that opens before `onSession` is set would never get a handler.
    if (table.onSession === null) void connection.close({ reason: 'not ready' })
    else table.accept(connection)
  })
  const closeSessions = table.close.bind(table)
  return Object.assign(sessions, {
    self,
    nodes: [...new Set([nodeId, ...peers.keys()])].sort(),
    address,
    options,
    close: () => closeSessions().then(() => transport.close()),
  })
}

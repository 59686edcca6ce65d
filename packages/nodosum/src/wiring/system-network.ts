import {
  isNodosumError,
  type Logger,
  type NodeId,
  NodosumError,
  type Random,
  type Scheduler,
} from '@nodosum/kernel'
import { type CheckPort, checkTcpPort } from '@nodosum/membership'
import type { NodeSecurity } from '@nodosum/security'
import { ask } from '@nodosum/streams/internal'
import { errorOfReset } from '@nodosum/topology'
import {
  bindUdpPort,
  type Connection,
  ConnectionPool,
  type HostPort,
  type PoolDependencies,
  type Transport,
  type UdpPort,
} from '@nodosum/transport'
import { watchTcpPort } from '@nodosum/transport/internal'
import { createH2OverStreams, createH2Transport, type H2OverStreams } from '@nodosum/transport-h2'
import type { NodeConfig } from '../config/node-options.ts'
import { Cleanup } from './cleanup.ts'
import { atFreePort } from './free-port.ts'
import type { Partition } from './partition.ts'

/** The ports, transports and connections of a node. */
export interface Network {
  readonly udp: UdpPort
  readonly pool: ConnectionPool
  /** The TCP port of HTTP/2, with the same number as the UDP port. */
  readonly tcpPort: number
  /** The transport that a dial tries first. */
  readonly dialsFirst: Connection['kind']
  /** Why QUIC is not available; null if it is. */
  readonly quicProblem: NodosumError | null
  /**
   * Connects over TCP just to read the peer's certificate. Resolves with the node id in it, or null if it has
   * none.
   */
  identify(address: HostPort, signal: AbortSignal): Promise<NodeId | null>
  /** Sends a one-off query over TCP. Resolves with null if the peer takes none. */
  ask(address: HostPort, question: Uint8Array, signal: AbortSignal): Promise<Uint8Array | null>
  /** HTTP/2 over relayed byte streams. Null in a simulated network. */
  readonly overStreams: H2OverStreams | null
  /** Whether each certificate identifies one node. */
  readonly expectIdentity: boolean
  /** Probes a TCP port. */
  readonly checkPort: CheckPort
  close(): Promise<void>
}

export interface NetworkParts {
  readonly self: NodeId
  readonly config: NodeConfig
  readonly listen: { readonly host: string; readonly port: number }
  readonly security: Pick<
    NodeSecurity,
    'credentials' | 'identity' | 'verifyPeer' | 'checkRevocation'
  >
  /** Encrypts QUIC handshakes with the gossip key, so that outsiders cannot start one. */
  readonly handshakes: QuicParts['handshakes']
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  readonly addressesOf: PoolDependencies['addressesOf']
  readonly accept: (connection: Connection) => void
  /** Set by `nodosum dev` to simulate partitions. */
  readonly partition?: Partition | undefined
}

/** Slow keep-alive for relayed connections: pings load every relay, so the pool decides when to ping. */
const relayedTimes = { keepAliveMs: 150_000, idleTimeoutMs: 600_000 }

/** HTTP/2 needs less CPU time on every link without packet loss. See decision 0051. */
const autoOrder = ['h2', 'quic'] as const

/**
 * Binds one port number for UDP and TCP, and listens on every available transport.
 *
 * @throws `LISTEN_FAILED`; `TRANSPORT_UNAVAILABLE` if QUIC was requested and does not load
 */
export async function openNetwork(parts: NetworkParts): Promise<Network> {
  return await atFreePort(parts.listen, parts.random, async (listen) => {
    const cleanup = new Cleanup()
    try {
      return await open({ ...parts, listen }, cleanup)
    } catch (error) {
      await cleanup.run()
      throw error
    }
  })
}

async function open(parts: NetworkParts, cleanup: Cleanup): Promise<Network> {
  const { config, listen, scheduler, random, logger, partition } = parts
  const { identity, verifyPeer, credentials } = parts.security
  const faults = partition && (await import('./partition.ts')).faultsOf(partition)
  const { udpBufferBytes } = config.layers.pool
  const bound = await bindUdpPort({
    ...listen,
    receiveBufferBytes: udpBufferBytes,
    sendBufferBytes: udpBufferBytes,
  })
  cleanup.add(() => bound.close())
  const udp = faults?.port(bound) ?? bound
  const tcpPort = udp.address.port
  const shared = { credentials: identity, verifyPeer, scheduler, logger }

  const { handshakes } = parts
  // These options are validated by the QUIC package, not here, because it may not be installed.
  const quicParts = { ...shared, udp, handshakes, random, options: config.layers.quic }
  const quic = config.client
    ? new NodosumError('ERR_NODOSUM_TRANSPORT_UNAVAILABLE', 'a client uses only HTTP/2')
    : await openQuic(quicParts, config.transport)
  if ('connect' in quic) cleanup.add(() => quic.close())
  const overTcp = createH2Transport({
    ...shared,
    host: listen.host,
    port: tcpPort,
    options: config.layers.h2,
    accepts: faults?.accepts,
  })
  cleanup.add(() => overTcp.close())
  const h2 = faults?.transport(overTcp) ?? overTcp

  const overStreams = createH2OverStreams({
    ...shared,
    resetError: errorOfReset,
    options: { ...config.layers.h2, ...relayedTimes },
  })
  const expectIdentity = credentials.match === 'node'

  const available = 'connect' in quic ? autoOrder : (['h2'] as const)
  const dialsOver = config.transport === 'auto' ? available : ([config.transport] as const)
  const pool = new ConnectionPool({
    self: parts.self,
    transports: 'connect' in quic ? [quic, h2] : [h2],
    dialsOver,
    addressesOf: parts.addressesOf,
    socketDrops: () => udp.stats().droppedBySystem ?? 0,
    watchPort: watchTcpPort,
    expectIdentity,
    scheduler,
    random,
    logger,
    options: config.layers.pool,
  })
  cleanup.add(() => pool.close())
  if (!config.client) await pool.listen(parts.accept)
  return {
    udp,
    pool,
    tcpPort,
    dialsFirst: dialsOver[0],
    quicProblem: 'connect' in quic ? null : quic,
    ...oneOffQueries(h2, parts),
    overStreams,
    expectIdentity,
    checkPort: (address, signal) =>
      checkTcpPort(address, signal, config.layers.membership.tcpProbeTimeoutMs),
    close: async () => {
      const failures = await cleanup.run()
      if (failures.length > 0) throw new AggregateError(failures, 'a component failed to close')
    },
  }
}

/** The queries that open a connection of their own, and close it after the answer. */
export function oneOffQueries(
  transport: Transport,
  { config, scheduler }: NetworkParts,
): Pick<Network, 'identify' | 'ask'> {
  return {
    identify: async (address, signal) => {
      const connection = await transport.connect(address, { signal })
      void connection.close({ reason: 'identity probe' })
      return connection.peer.nodeId
    },
    ask: async (address, question, signal) => {
      const connection = await transport.connect(address, { signal })
      const timeoutMs = config.layers.streams.helloTimeoutMs
      return await ask(question, { connection, scheduler, timeoutMs }).finally(
        () => void connection.close({ reason: 'answered' }),
      )
    },
  }
}

type QuicParts = Parameters<typeof import('@nodosum/transport-quic').createQuicTransport>[0]

/** Opens QUIC, or returns why it is unavailable: some platforms have no native binding. */
async function openQuic(
  parts: QuicParts,
  wanted: NodeConfig['transport'],
): Promise<Transport | NodosumError> {
  try {
    const { createQuicTransport } = await loadQuic()
    return await createQuicTransport(parts)
  } catch (error) {
    const isMissing = isNodosumError(error, 'ERR_NODOSUM_TRANSPORT_UNAVAILABLE')
    if (!isMissing || wanted === 'quic') throw error
    const fields = { event: 'transport.unavailable', transport: 'quic', error_code: error.code }
    const message = `this node uses HTTP/2 only: ${error.message}`
    parts.logger[wanted === 'auto' ? 'warn' : 'info'](fields, message)
    return error
  }
}

async function loadQuic(): Promise<typeof import('@nodosum/transport-quic')> {
  try {
    return await import('@nodosum/transport-quic')
  } catch (cause) {
    const message = 'the package @nodosum/transport-quic is not installed or failed to load'
    throw new NodosumError('ERR_NODOSUM_TRANSPORT_UNAVAILABLE', message, { cause })
  }
}

import { isNodosumError, type NodeId } from '@nodosum/kernel'
import { errorFields } from '@nodosum/kernel/internal'
import { clientRefusal, PeerQuestions } from '@nodosum/membership/internal'
import type { NodeSecurity } from '@nodosum/security'
import { type Connection, SessionTable } from '@nodosum/streams'
import { Relays } from '@nodosum/topology'
import { Hubs } from '@nodosum/topology/internal'
import { ConnectionPool } from '@nodosum/transport'
import { refusalCodes, watchTcpPort } from '@nodosum/transport/internal'
import type { Base } from './base.ts'
import type { Cleanup } from './cleanup.ts'
import type { Membership } from './membership.ts'
import type { NetworkHooks } from './network.ts'
import type { Network } from './system-network.ts'
import { udpPings } from './udp-pings.ts'

export interface Sessions {
  readonly sessions: SessionTable
  /** Null in a simulated network, and for a client. */
  readonly relays: Relays<ConnectionPool> | null
  /** Null without the option `hubs`. */
  readonly hubs: Hubs | null
  /** Opens a session, and logs a failure instead of rejecting. */
  readonly open: (peer: NodeId) => Promise<void>
  readonly accept: (connection: Connection) => void
  /** Cleanup steps that run right after the sessions have closed. */
  readonly afterSessions: Cleanup
}

export async function openSessions(
  base: Base,
  { banOf, protocolViolated, refusalOfNode, ring, trust }: NodeSecurity,
  network: Network,
  hooks: NetworkHooks,
  { membership, admit }: Membership,
): Promise<Sessions> {
  const { config, listen, cluster, nodeId, bootId } = base
  const { scheduler, random, logger, cleanup, tableOwners } = base
  const self = { cluster, nodeId, bootId }
  const runtime = { scheduler, random, logger }
  const dial = async (peer: NodeId, { signal }: { signal: AbortSignal }): Promise<Connection> => {
    const ban = banOf(peer)
    if (ban !== null) throw ban
    return hubs?.dial(peer) ?? (await (relays ?? network.pool).dial(peer, { signal }))
  }
  const accept = (connection: Connection): void => {
    const { nodeId: peer } = connection.peer
    const ban = banOf(peer)
    if (ban !== null) void connection.close({ code: refusalCodes.banned, reason: ban.message })
    else sessions.accept(connection)
  }
  const open = async (peer: NodeId): Promise<void> => {
    await sessions.ensure(peer).catch((error: unknown) => {
      const fields = { event: 'session.failed', peer_id: peer, ...errorFields(error) }
      logger.debug(fields, `could not open a session with ${peer}`)
    })
  }

  const connectedAs = (peer: NodeId): string | undefined => {
    const session = sessions.get(peer)
    return session?.attached ? session.peerBootId : undefined
  }
  const questions = new PeerQuestions({
    clientRefusal: (client, host) =>
      clientRefusal(client, host, { membership, admit, connectedAs }),
    ...self,
    ...udpPings({ cluster, ring, random, host: listen.host }),
    keyIds: () => ring.list().map(({ id }) => id),
    membership,
    checkPort: network.checkPort,
    scheduler,
  })
  const sessions = new SessionTable({
    ...runtime,
    self,
    dial,
    answer: (question, connection) => questions.answer(question, connection),
    refuses: (peer, boot) => membership.refusalOf(peer, boot) ?? refusalOfNode(peer),
    options: config.layers.streams,
  })
  sessions.onDialFailed = (peer, error) => {
    // It is normal that a new process has the address of a dead one.
    const isReplaced =
      isNodosumError(error, 'ERR_NODOSUM_IDENTITY_MISMATCH') &&
      membership.get(peer)?.state !== 'alive'
    if (!isReplaced || trust.refuses(peer)) trust.failed(peer, error)
  }
  const beneathSessions = cleanup.reserve()
  const afterSessions = cleanup.reserve()
  cleanup.add(() => sessions.close())
  tableOwners.add(sessions)

  const { overStreams: over, expectIdentity } = network
  const relays =
    over === null || config.client
      ? null
      : new Relays({
          ...runtime,
          self: nodeId,
          isRelay: config.relay,
          sessions,
          over,
          members: membership,
          direct: network.pool,
          checkPort: network.checkPort,
          createPool: ({ tune, ...relayed }) => {
            const options = tune(config.layers.pool)
            const own = { self: nodeId, expectIdentity, options, watchPort: watchTcpPort }
            return new ConnectionPool({ ...runtime, ...relayed, ...own })
          },
          hubs: () => hubs,
          // Hubs take the place of the neighbours that a node keeps in a large cluster.
          options: {
            ...config.layers.topology,
            ...(config.hubs && { fullMeshMax: Number.POSITIVE_INFINITY }),
          },
        })
  const hubs: Hubs | null = config.hubs
    ? new Hubs({
        ...runtime,
        self: nodeId,
        sessions,
        members: membership,
        direct: (peer, options) => network.pool.dial(peer, options),
        accept,
        isDistrusted: (peer) => trust.refuses(peer),
        isNeeded: (connection) => relays?.topology.isUsed(connection) === true,
        onViolation: protocolViolated,
        idleTimeoutMs: config.layers.pool.idleTimeoutMs,
        options: config.layers.topology,
      })
    : null
  if (hubs !== null) {
    beneathSessions.add(() => hubs.close())
    tableOwners.add(hubs)
  }
  if (relays !== null) {
    beneathSessions.add(() => relays.close())
    tableOwners.add(relays.pool).add(relays.topology)
    await relays.pool.listen((connection) => hooks.accept(connection))
  }
  return { sessions, relays, hubs, open, accept, afterSessions }
}

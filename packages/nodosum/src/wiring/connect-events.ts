import type { PeerIdentity } from '@nodosum/kernel'
import type { PeerSecurity } from '@nodosum/security/internal'
import type { AttachedConnection, Session } from '@nodosum/streams'
import { FullMesh } from '@nodosum/topology/internal'
import type { ConnectionUse } from '@nodosum/transport'
import { isInternal } from '../base/internal-applications.ts'
import type { Constructed } from './constructed.ts'
import type { Sessions } from './sessions.ts'

/** Lets each layer follow membership, and hands each session and its connection to the layers that use them. */
export function connectEvents(node: Constructed, peerSecurity: PeerSecurity): void {
  const { config, nodeId, scheduler, random, cleanup, membership, messaging } = node
  const { sessions, relays, hubs, open } = node
  const { pool } = node.network
  // From the bottom up, so that each layer finds those below it up to date.
  pool.follow(membership)
  relays?.pool.follow(membership)
  relays?.follow(membership)
  sessions.follow(membership)
  const { connectAheadMax, layers } = config
  const mesh = new FullMesh({
    ...{ self: nodeId, membership, open, scheduler, random },
    options: { ...layers.topology, connectAheadMax, connectionsMax: layers.pool.connectionsMax },
    mayDial: (peer) =>
      sessions.get(peer)?.attached == null &&
      !node.security.trust.refuses(peer) &&
      hubs?.mayOpenAhead(peer) !== false &&
      relays?.topology.mayConnect(peer) !== false,
  })
  cleanup.add(() => mesh.close())
  messaging.follow(membership)

  sessions.keysDigest = () => peerSecurity.keysDigest()
  sessions.onSession = (session) => {
    messaging.attach(session)
  }
  sessions.onAttached = (session, attached) => {
    const { connection } = attached
    if (hubs?.attached(session, connection) === false) return
    if (hubs?.carries(connection) === true) peerSecurity.attached(session.peer)
    else takeIntoUse(session, attached)
    // Only one side needs to compare gossip keys.
    if (attached.attachment.dialer === nodeId && !config.client)
      scheduler.immediate(() => peerSecurity.compareKeysSoon(session.peer, attached.peerKeysDigest))
  }
  const takeIntoUse = (session: Session, attached: AttachedConnection): void => {
    const { connection } = attached
    relays?.topology.attached({ peer: session.peer, connection })
    const from = relays?.topology.routeOf(connection) == null ? pool : relays.pool
    session.onRenewal = () => from.replacementAsked(connection)
    session.onPathReport = (report) => from.pathReported(connection, report)
    const use = useOf(session, attached, { sessions, open })
    // A cluster that outgrows the full mesh would otherwise close these connections, and dial them again under traffic.
    const isOfMesh = mesh.isWanted
    const isNeeded = (): boolean => isOfMesh || mesh.isWanted || hasUserTraffic(session)
    const shared = relays?.shareConnection(use, session, connection, isNeeded) ?? use
    from.takeIntoUse(connection, hubs?.shareConnection(shared, session.peer, connection) ?? shared)
    // Sessions pass on the transport's identity, but declare only the fields that they read.
    peerSecurity.attached(session.peer, connection.peer as PeerIdentity)
  }
  sessions.onRedial = (peer) => {
    pool.resetBackoff(peer)
    relays?.pool.resetBackoff(peer)
  }
  // An unknown gossip key means that this node or the sender missed a key rotation.
  membership.onUnknownKey = (from) => {
    const member = membership.memberAt(from)
    if (member !== undefined) peerSecurity.compareKeys(member.nodeId)
  }
}

/** Adapts a session to the interface through which the pool monitors and replaces its connection. */
export function useOf(
  session: Session,
  attached: AttachedConnection,
  { sessions, open }: Pick<Sessions, 'sessions' | 'open'>,
): ConnectionUse {
  const isInUse = (): boolean => session.attached === attached
  return {
    peer: session.peer,
    activity: () => (isInUse() ? session.activity : 0),
    isIdle: () => !isInUse() || session.isIdle,
    awaitsResponse: () => isInUse() && session.awaitsResponse,
    mayBackOffPings: () => session.isIdle,
    onNextActivity: (wake) => {
      if (isInUse()) session.onNextActivity = wake
      else wake()
    },
    // Session flow control guarantees that the peer will read all of these bytes.
    owed: () => ({
      waitingBytes: isInUse() ? attached.waitingBytes : 0,
      movedBytes: attached.movedBytes,
    }),
    retire: async () => session.retire(attached),
    askToReplace: () => session.askForRenewal(),
    abandon: (error) => {
      session.abandon(attached, error)
      void open(session.peer)
    },
    moveTo: (connection) => sessions.moveTo(session, connection),
    path: session,
  }
}

/** Number of lanes to inspect. It exceeds the number of internal lanes in a session. */
const lanesInspected = 64

/** Whether a user application has used a session, judging by its latest lanes. */
function hasUserTraffic(session: Session): boolean {
  return session.snapshot(lanesInspected).lanes.some(({ application }) => !isInternal(application))
}

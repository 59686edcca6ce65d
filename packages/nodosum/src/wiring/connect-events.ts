import type { BootId, PeerIdentity } from '@nodosum/kernel'
import type { MembershipService } from '@nodosum/membership'
import type { NodeSecurity, PeerSecurity } from '@nodosum/security'
import { ConnectAhead } from '@nodosum/topology/internal'
import type { ConnectionPool } from '@nodosum/transport'
import type { Base } from './base.ts'
import { hasUserTraffic, useOf } from './connection-use.ts'
import type { Messaging } from './messaging.ts'
import type { Sessions } from './sessions.ts'

/** Subscribes each layer to the session and membership events that concern it. */
export function connectEvents(
  { config, nodeId, scheduler, random, cleanup }: Base,
  { trust }: NodeSecurity,
  pool: ConnectionPool,
  membership: MembershipService,
  { sessions, relays, open, watch }: Sessions,
  { messaging, directory }: Messaging,
  peerSecurity: PeerSecurity,
): void {
  const { fullMeshMax, directConnectionsMax = 0 } = config.layers.topology
  const directMax = Math.max(fullMeshMax, directConnectionsMax)
  const aheadMax = Math.min(
    config.connectAheadMax,
    directMax,
    config.layers.pool.connectionsMax + 1,
  )
  const connectsAhead = (): boolean => membership.size <= aheadMax
  const dialOrder = random.stream('ahead')
  const ahead = new ConnectAhead({
    // In each pair, the node with the lower id dials.
    isWanted: (peer) =>
      nodeId < peer &&
      connectsAhead() &&
      membership.get(peer)?.state === 'alive' &&
      sessions.get(peer)?.attached == null &&
      !trust.refuses(peer) &&
      relays?.topology.mayConnect(peer) !== false,
    open,
    scheduler,
  })
  cleanup.add(() => ahead.close())

  sessions.onHeard = (peer) => membership.linkActivity(peer)
  sessions.keysDigest = () => peerSecurity.keysDigest()
  sessions.onSession = (session) => {
    messaging.attach(session)
  }
  sessions.onAttached = (session, attached) => {
    const { connection } = attached
    relays?.topology.attached({ peer: session.peer, connection })
    const from = relays?.topology.routeOf(connection) == null ? pool : relays.pool
    session.onRenewal = () => from.replacementAsked(connection)
    session.onPathReport = (report) => from.pathReported(connection, report)
    const use = useOf(session, attached, { sessions, open, watch })
    const isNeeded = (): boolean => connectsAhead() || hasUserTraffic(session)
    const shared = relays?.shareConnection(use, session, connection, isNeeded)
    from.takeIntoUse(connection, shared ?? use)
    // Sessions pass on the transport's identity, but declare only the fields that they read.
    peerSecurity.attached(session.peer, connection.peer as PeerIdentity)
    if (membership.get(session.peer) === undefined) sessions.peerFailed(session.peer, false)
    // Only one side needs to compare gossip keys.
    if (attached.attachment.dialer === nodeId && !config.client)
      scheduler.immediate(() => peerSecurity.compareKeysSoon(session.peer, attached.peerKeysDigest))
  }

  membership.onEnded = (peer, boot) => {
    sessions.peerRefused(peer, boot)
    messaging.topics.memberExited(peer, boot)
  }
  pool.isGone = (peer) => {
    const member = membership.get(peer)
    return member?.isGone === true || member?.state === 'left'
  }
  membership.onWitness = () => messaging.topics.membersChanged()
  membership.onDeparture = ({ nodeId: peer }) => {
    directory.changed()
    relays?.topology.membersChanged()
    pool.forget(peer)
    relays?.pool.forget(peer)
    messaging.memberGone(peer)
    messaging.topics.membersChanged()
  }
  membership.onAway(() => messaging.topics.returned())
  pool.isSuspected = (peer) => ['suspect', 'failed'].includes(membership.get(peer)?.state ?? '')
  pool.expectedDelayMs = (peer) => membership.expectedDelayMs(peer)
  pool.askForGossip = (peer) => membership.askForPacket(peer)
  const { isGone, isSuspected, expectedDelayMs, askForGossip } = pool
  if (relays) Object.assign(relays.pool, { isGone, isSuspected, expectedDelayMs, askForGossip })
  sessions.probePort = (peer) => membership.probePort(peer)
  sessions.onRedial = (peer) => {
    pool.resetBackoff(peer)
    relays?.pool.resetBackoff(peer)
  }
  // An unknown gossip key means that this node or the sender missed a key rotation.
  membership.onUnknownKey = (from) => {
    const member = membership.memberAt(from)
    if (member !== undefined) peerSecurity.compareKeys(member.nodeId)
  }
  membership.onChange(({ kind, member }) => {
    directory.changed()
    // A connected session survives the failure report if the peer answers a ping.
    if (kind === 'failed') pool.probe(member.nodeId)
    relays?.memberChanged({ kind, member })
    if (kind === 'joined' || kind === 'restarted') {
      // Dial failures of the previous process do not apply to the new one.
      pool.forget(member.nodeId)
      sessions.peerRestarted(member.nodeId, member.bootId as BootId)
    }
    // Must follow `peerRestarted`, or the new process would count as evidence that the old one is alive.
    sessions.peerFailed(member.nodeId, member.state === 'failed' || member.state === 'left')
    if (kind === 'left') sessions.peerLeft(member.nodeId, member.bootId as BootId)
    if (kind === 'restarted' || kind === 'alive') ahead.add(member.nodeId)
    if (member.state === 'alive') messaging.memberAppeared(member.nodeId)
    if (member.state === 'draining') messaging.memberDraining(member.nodeId)
    messaging.topics.membersChanged()
    messaging.states.memberChanged(member)
  })
  // Wait for a settled view: during a mass start, the first few members look like a small cluster.
  membership.onView(({ members }) => {
    relays?.topology.membersChanged()
    // Shuffled, so that the members do not all dial the same one at once.
    for (const member of dialOrder.shuffle([...members])) ahead.add(member.nodeId)
  })
}

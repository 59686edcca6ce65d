import type { ControlChannel, NodeId } from '@nodosum/kernel'
import { SessionFallback } from '@nodosum/membership'
import { forwardingApplication, gossipApplication } from '../base/internal-applications.ts'
import type { Constructed } from './constructed.ts'
import type { NetworkHooks } from './network.ts'

/** Lets gossip travel over sessions where UDP is blocked, and tells the network where members are. */
export function connectMembership(node: Constructed, hooks: NetworkHooks): void {
  const { config, scheduler, logger, cleanup, tableOwners } = node
  const { network, membership, sessions, relays, hubs, messaging, directory } = node
  /** Gossip must also reach peers that membership considers failed or does not know yet. */
  const channelOf = (name: string): Pick<ControlChannel, 'trySend' | 'onMessage'> => {
    const application = messaging.application(name)
    return {
      onMessage: (handler) => application.onMessage(handler),
      trySend: (to, payload) => {
        const release = directory.treatAsPresent(to as NodeId)
        try {
          return application.trySend(to, payload)
        } finally {
          release()
        }
      },
    }
  }
  const fallback = new SessionFallback({
    sessions,
    channel: channelOf(gossipApplication),
    membership,
    identify: (address, signal) => network.identify(address, signal),
    isRelayed: (connection) =>
      hubs?.carries(connection) === true || relays?.topology.routeOf(connection) != null,
    probe: (peer) => network.pool.probe(peer),
    scheduler,
    logger,
  })
  tableOwners.add(fallback)
  membership.useRoutes({
    // With `transport: 'quic'`, the node must not use TCP.
    detour: config.transport === 'quic' ? null : fallback,
    forwarding: relays?.forwardGossip(channelOf(forwardingApplication)) ?? null,
    isFarAddress: (address) => relays?.isFarAddress(address) === true,
  })
  // Registered here so that membership closes before the layers that carry its gossip.
  cleanup.add(() => membership.close())
  hooks.bootIdAt = (address) => membership.memberAt(address)?.bootId
  hooks.addressesOf = (peer) => fallback.addressesOf(peer)
}

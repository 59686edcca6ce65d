import type { MembershipService } from '@nodosum/membership'
import { MessagingService } from '@nodosum/messaging'
import { ClusterDirectory } from '@nodosum/messaging/internal'
import type { NodeSecurity } from '@nodosum/security'
import { isInternal, isSharedStore } from '../base/internal-applications.ts'
import { usesStoreDiscovery } from '../config/node-config.ts'
import type { Base } from './base.ts'
import type { Sessions } from './sessions.ts'

export interface Messaging {
  readonly messaging: MessagingService
  readonly directory: ClusterDirectory
}

export function createMessaging(
  base: Base,
  security: NodeSecurity,
  membership: MembershipService,
  { sessions, afterSessions }: Sessions,
): Messaging {
  const { config, ports, nodeId, bootId, scheduler, random, logger } = base
  const { cleanup, beforeLeave, tableOwners } = base
  const { accessRules, servers, trust } = security
  const directory = new ClusterDirectory({
    self: nodeId,
    membership,
    servers,
    trust,
    seesStrangers: usesStoreDiscovery(config),
    // A client lists only its database, so that not even its own calls choose it.
    offer: (ids) => (config.client ? ids.filter(isSharedStore) : servers.offer(ids)),
  })
  const messaging = new MessagingService({
    self: { nodeId, bootId },
    sessions,
    directory,
    scheduler,
    random,
    logger,
    options: config.layers.messaging,
    messageBytesMax: config.layers.streams.messageBytesMax,
    isControl: isInternal,
    hasManualClock: ports.hasManualClock,
    peerMetrics: config.peerMetrics,
    middleware: config.middleware,
    outgoingMiddleware: config.outgoingMiddleware,
    subscribers: config.subscribers,
    onError: config.onError,
    membership,
  })
  beforeLeave.add(() => messaging.leave())
  cleanup.add(() => messaging.close())
  // Close the store after the sessions, so that it can record the outcome of in-flight messages.
  afterSessions.add(() => messaging.finishClose())
  tableOwners.add(messaging)
  messaging.access = accessRules
  servers.onChange = () => messaging.serversChanged()
  ports.watch?.(messaging)
  return { messaging, directory }
}

import type { ForeignMembers } from '@nodosum/discovery/internal'
import type { LockStore } from '@nodosum/kernel'
import type { MembershipService } from '@nodosum/membership'
import { MessagingService } from '@nodosum/messaging'
import type { NodeSecurity } from '@nodosum/security'
import { shownMember } from '../api/member.ts'
import { messagingOptionsOf, usesStoreDiscovery } from '../config/node-config.ts'
import type { Base } from './base.ts'
import { ClusterDirectory } from './cluster-directory.ts'
import {
  encryptedStoreApplication,
  isInternal,
  isSharedStore,
  storeApplication,
} from './internal-applications.ts'
import type { Sessions } from './sessions.ts'
import { storeOf } from './store.ts'

export interface Messaging {
  readonly messaging: MessagingService
  readonly directory: ClusterDirectory
}

export function createMessaging(
  {
    config,
    ports,
    nodeId,
    bootId,
    scheduler,
    random,
    logger,
    cleanup,
    beforeLeave,
    tableOwners,
  }: Base,
  security: NodeSecurity,
  membership: MembershipService,
  { sessions, afterSessions }: Sessions,
  foreignMembers: ForeignMembers | null,
): Messaging {
  const { audit, accessRules, servers, trust } = security
  const directory = new ClusterDirectory({
    self: nodeId,
    members: () =>
      membership.members().map((one) => ({
        ...shownMember(one, scheduler),
        applications: one.applications.filter((id) => servers.allows(id, one.nodeId)),
      })),
    servers,
    missing: () => membership.missing().map((one) => one.nodeId),
    silent: () => membership.silent(),
    isDisposable: (peer) => !membership.hasDisk(peer),
    isGone: (peer) =>
      membership.get(peer)?.state === 'failed' && membership.get(peer)?.isGone === true,
    lost: () => membership.lost(),
    seesStrangers: usesStoreDiscovery(config),
    isRefused: (peer) => trust.refuses(peer),
    // A client lists only its database, so that not even its own calls choose it.
    announce: (ids) =>
      membership.setApplications(config.client ? ids.filter(isSharedStore) : servers.offer(ids)),
    rttMs: (peer) => membership.rttMs(peer),
    absence: (peer) => membership.heldBackError(peer) ?? trust.errorOf(peer),
  })
  const openStore = storeOf(config, nodeId, logger)
  let registers: LockStore | undefined
  const storeRegisters = (): LockStore | undefined => {
    registers ??= config.store?.openLocks?.({
      cluster: config.cluster,
      timeoutMs: config.layers.quorum.timeoutMs,
    })
    return registers
  }
  const messaging = new MessagingService({
    self: { nodeId, bootId },
    sessions,
    directory,
    scheduler,
    random,
    logger,
    options: messagingOptionsOf(config),
    messageBytesMax: config.layers.streams.messageBytesMax,
    isControl: isInternal,
    hasManualClock: ports.hasManualClock,
    onlyEnqueues: () =>
      config.client === true ||
      (foreignMembers !== null && (!foreignMembers.hasChecked || foreignMembers.refusal !== null)),
    peerMetrics: config.peerMetrics,
    middleware: config.middleware,
    outgoingMiddleware: config.outgoingMiddleware,
    onError: config.onError,
    audit,
    control: security.access,
    identity: () => security.identity.uri,
    cluster: {
      membership,
      pauseMs: config.layers.membership.suspicionMinMs,
      identityOf: (peer) => sessions.get(peer)?.uri || null,
      announceDrain: () => {
        membership.drain()
        directory.changed()
      },
    },
    ...(openStore === null ? {} : { openStore }),
    ...(config.store?.openLocks === undefined ? {} : { storeRegisters }),
  })
  beforeLeave.add(() => messaging.leave())
  cleanup.add(() => messaging.close())
  // Close the store after the sessions, so that it can record the outcome of in-flight messages.
  afterSessions.add(() => messaging.closeStore())
  afterSessions.add(() => registers?.close())
  tableOwners.add(messaging)
  messaging.access = accessRules
  servers.onChange = () => messaging.serversChanged()
  ports.watch?.(messaging)
  // Handlers are registered before other members can see this node.
  for (const implementation of config.applications) messaging.implement(implementation)
  if (openStore !== null) {
    messaging.relayStored(
      config.payloadKeys === undefined ? storeApplication : encryptedStoreApplication,
    )
  }
  return { messaging, directory }
}

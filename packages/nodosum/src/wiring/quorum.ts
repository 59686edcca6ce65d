import type { ApplicationId, NodeId } from '@nodosum/kernel'
import type { Quorum } from '@nodosum/quorum'
import { openVoterDisk } from '@nodosum/store/facade/internal'
import {
  isSharedStore,
  lockStoreApplication,
  quorumApplication,
} from '../base/internal-applications.ts'
import type { Constructed } from './constructed.ts'

/** Resolves to null if the node has neither voters nor a store for locks. */
export async function startQuorum(node: Constructed): Promise<Quorum | null> {
  const { config, ports, nodeId, bootId, scheduler, random, logger, cleanup, tableOwners } = node
  const { membership, discovery, sessions, messaging, directory, jobs, foreignMembers } = node
  const { credentials, access } = node.security
  const { voters, dataDirectory, store, layers } = config
  // Voters respond only to members.
  if (config.client && voters !== undefined) return null
  const mayUseStore = voters === undefined || config.profile === 'development'
  const scope = {
    cluster: config.cluster,
    timeoutMs: layers.quorum.timeoutMs,
    isClient: config.client,
  }
  const locks = mayUseStore
    ? (store?.openLocks?.(scope) ?? ports.openLocks(credentials))
    : undefined
  if (voters === undefined && locks === undefined) return null
  const { openQuorum } = await import('@nodosum/quorum')
  const others = () => membership.members().slice(1)
  const quorum = await openQuorum({
    channel: messaging.application(voters === undefined ? lockStoreApplication : quorumApplication),
    nodeId,
    bootId,
    voters,
    store: locks,
    storeRefusal: () => foreignMembers?.refusal ?? null,
    access,
    identityOf: (peer) => sessions.get(peer as NodeId)?.uri || null,
    conflictDetection: {
      channel: { request: (...args) => messaging.application(quorumApplication).request(...args) },
      members: () =>
        others()
          .filter(({ state }) => state !== 'failed' && state !== 'left')
          .map((member) => ({
            ...member,
            usesStore: member.applications.includes(lockStoreApplication as ApplicationId),
            hasOtherStore: member.applications.some(
              (id) => isSharedStore(id) && !membership.get(nodeId)?.applications.includes(id),
            ),
          })),
    },
    disk:
      voters === undefined || dataDirectory === undefined
        ? undefined
        : await openVoterDisk({
            directory: dataDirectory,
            nodeId,
            isLazy: !voters.includes(nodeId),
            logger,
          }),
    options: layers.quorum,
    limits: {
      messageBytesMax: layers.streams.messageBytesMax,
      payloadItemsMax: layers.messaging.payloadItemsMax,
    },
    others: () => others().map((member) => member.nodeId),
    hasJoined: () =>
      membership.waitsFor === null && (discovery.hasAnswered || membership.members().length > 1),
    isFirstEpoch: (epoch) => ports.isFirstEpoch(epoch, credentials),
    atomic: {
      messaging,
      openOutbox: () => jobs.openOutbox(),
      options: layers.messaging,
      isDurable: dataDirectory !== undefined || store !== undefined,
      members: (application) => {
        const ready = new Set<string>(directory.candidates(application as ApplicationId))
        return membership.members().filter(({ nodeId: member }) => ready.has(member))
      },
    },
    scheduler,
    random,
    logger,
  })
  cleanup.add(() => quorum.close())
  messaging.guests.add(quorum.asGuest(messaging.guests.idleWatch))
  tableOwners.add(quorum)
  membership.exemptFromQuarantine((member) => quorum.isVoter(member))
  membership.onChange(({ kind, member }) => {
    if (member.nodeId === nodeId) return
    const hasAppeared = kind === 'joined' || kind === 'alive' || kind === 'restarted'
    if (hasAppeared) quorum.memberAppeared(member.nodeId)
    if (kind === 'updated') quorum.memberUpdated()
    if (kind === 'left' || kind === 'failed') quorum.memberDeparted(member.nodeId, kind === 'left')
  })
  return quorum
}

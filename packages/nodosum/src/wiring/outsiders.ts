import { Outsiders } from '@nodosum/discovery/internal'
import type { Constructed } from './constructed.ts'

/** Returns null unless the node has `join.alone` as its only way to find a cluster, and a table of nodes. */
export function createOutsiders(node: Constructed): Outsiders | null {
  const { nodeId, bootId, scheduler, logger, cleanup, membership, messaging, directory } = node
  const { join, discovery, profile, client, store, cluster, voters } = node.config
  if (join.alone !== true || discovery !== undefined || profile === 'development' || client)
    return null
  const registry = store?.openRegistry?.({ cluster })
  if (registry === undefined) return null
  // A record that stays behind expires, and the application may already have ended its pool.
  cleanup.add(() => registry.close().catch(() => undefined))
  const outsiders = new Outsiders({
    registry,
    self: { nodeId, bootId },
    members: () => membership.members().filter(({ state }) => state !== 'failed'),
    memberFeatures: () => [
      ...messaging.memberFeatures(),
      ...(voters === undefined ? [] : ['the locks and schedules of its voters']),
    ],
    topics: messaging.topics,
    scheduler,
    logger,
  })
  cleanup.add(() => outsiders.close().catch(() => undefined))
  directory.hasOutsiders = () => outsiders.names.length > 0
  return outsiders
}

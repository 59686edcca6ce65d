import type { NodeId } from '@nodosum/kernel'
import type { MemberSource } from '@nodosum/kernel/internal'

/** What a pool asks its failure detector. A `MembershipService` satisfies it. */
export interface PoolMembership extends MemberSource {
  expectedDelayMs(peer: NodeId): number
  askForPacket(peer: NodeId): () => boolean
}

interface Pool {
  isGone: (peer: NodeId) => boolean
  isSuspected: ((peer: NodeId) => boolean) | null
  isMember: (peer: NodeId) => boolean
  expectedDelayMs: (peer: NodeId) => number
  askForGossip: (peer: NodeId) => () => boolean
  probe(peer: NodeId): void
  forget(peer: NodeId): void
}

/** Lets a pool tell a slow peer from a failed one, and forget the dial failures of a process that has ended. */
export function followMembers(pool: Pool, membership: PoolMembership, isDirect: boolean): void {
  pool.isGone = (peer) => {
    const member = membership.get(peer)
    return member?.isGone === true || member?.state === 'left'
  }
  pool.isMember = (peer) => membership.get(peer) !== undefined
  pool.isSuspected = (peer) => ['suspect', 'failed'].includes(membership.get(peer)?.state ?? '')
  pool.expectedDelayMs = (peer) => membership.expectedDelayMs(peer)
  pool.askForGossip = (peer) => membership.askForPacket(peer)
  membership.watch({
    changed: ({ kind, member }) => {
      // A connected session survives the failure report if the peer answers a ping.
      if (kind === 'failed' && isDirect) pool.probe(member.nodeId)
      if (kind === 'joined' || kind === 'restarted') pool.forget(member.nodeId)
    },
    departed: ({ nodeId }) => pool.forget(nodeId),
  })
}

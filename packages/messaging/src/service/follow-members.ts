import type { NodeId } from '@nodosum/kernel'
import type { MemberSource } from '@nodosum/kernel/internal'
import type { StateRegistry } from '../state/state-registry.ts'
import type { LazyTopics } from '../topics/lazy-topics.ts'

/** The parts of `MessagingService` that react to members. */
interface Follower {
  readonly topics: LazyTopics
  readonly states: StateRegistry
  memberAppeared(peer: NodeId): void
  memberDraining(peer: NodeId): void
  memberGone(peer: NodeId): void
}

/** Subscribes calls, topics and state per key to membership. Call it after the layers below have subscribed. */
export function followMembers(messaging: Follower, membership: MemberSource): void {
  const { topics, states } = messaging
  membership.watch({
    changed: ({ member }) => {
      if (member.state === 'alive') messaging.memberAppeared(member.nodeId)
      if (member.state === 'draining') messaging.memberDraining(member.nodeId)
      topics.membersChanged()
      states.memberChanged(member)
    },
    departed: ({ nodeId }) => {
      messaging.memberGone(nodeId)
      topics.membersChanged()
    },
    ended: ({ nodeId, bootId }) => topics.memberExited(nodeId, bootId),
    witnessed: () => topics.membersChanged(),
    returned: () => topics.returned(),
  })
}

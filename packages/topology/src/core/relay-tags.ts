import { cohortTag } from '@nodosum/kernel/internal'
import type { ClusterMember, RelayMember } from '../ports.ts'

const roleTag = 'nodosum.relay'

/** Builds the member tags that announce a node's relay role and cohort. */
export function relayTags(node: {
  readonly relay: boolean
  readonly gateway?: boolean
  /** The name of the cohort, or the key in `tags` that holds it. */
  readonly cohort?: string | { readonly tag: string } | undefined
  readonly tags?: Readonly<Record<string, string>>
}): Readonly<Record<string, string>> {
  const cohort = typeof node.cohort === 'object' ? node.tags?.[node.cohort.tag] : node.cohort
  return {
    [roleTag]: node.gateway ? 'gateway' : node.relay ? 'relays' : 'reached',
    ...(cohort !== undefined && { [cohortTag]: cohort }),
  }
}

/** Parses a member's relay tags. Returns null if the member has left, or has failed and has no cohort. */
export function toRelayMember(member: ClusterMember): RelayMember | null {
  const { [roleTag]: role, [cohortTag]: cohort } = member.tags
  const state = member.state === 'failed' && cohort !== undefined ? 'gone' : member.state
  if (state === 'failed' || state === 'left') return null
  const isGateway = role === 'gateway'
  const ability = isGateway ? 'relays' : role === 'relays' || role === 'reached' ? role : 'none'
  return { nodeId: member.nodeId, state, ability, cohort, isGateway }
}

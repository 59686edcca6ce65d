import { type Conclusion, causes, type Finding } from './finding.ts'

/** The state of the cluster after all addresses have been probed. */
export interface ClusterFacts {
  readonly join: { readonly expect?: number | undefined }
  /** Whether this node may form a cluster alone. */
  readonly alone: boolean
  /** The discovery result, as human-readable text. */
  readonly discovery: string
  /** The node ids seen: this node, the peers that responded, and the members those peers know. */
  readonly seen: readonly string[]
  /** Whether any peer has joined a cluster. Null if none reported its state. */
  readonly isFormed: boolean | null
  /** The number of addresses probed, excluding this node's. */
  readonly addresses: number
}

/**
 * Picks the most severe problem. If there is none, checks whether the node would keep waiting to join.
 *
 * @param own findings about this node
 * @param peers findings about the probed addresses
 */
export function conclude(
  own: readonly Finding[],
  peers: readonly Finding[],
  facts: ClusterFacts,
): Conclusion {
  const rank = ({ cause }: Finding): number =>
    cause === null ? causes.length : causes.indexOf(cause)
  const [mostSevere] = [...own, ...peers.map(named)]
    .filter(({ status, cause }) => status === 'problem' && cause !== 'no node there')
    .toSorted((a, b) => rank(a) - rank(b))
  if (mostSevere !== undefined) return { ...mostSevere, check: null }
  const dead = peers.filter(({ cause }) => cause === 'no node there').map(({ check }) => check)
  const text = `no connectivity problems found${describeDead(dead)}`
  return waiting(dead, facts) ?? { check: null, status: 'ok', cause: null, text, remedy: null }
}

function named({ text, ...peer }: Finding): Finding {
  return { ...peer, text: `${peer.check}: ${text}` }
}

/** @param dead addresses where no node responds */
function waiting(dead: readonly string[], facts: ClusterFacts): Conclusion | null {
  const { join, alone, seen, isFormed, addresses, discovery } = facts
  if (isFormed === true || alone) return null
  const expect = join.expect ?? 0
  const deadNote = describeDead(dead)
  if (seen.length < expect) {
    return found(
      'missing founders',
      `join.expect is ${expect}, but only ${seen.length} ${seen.length === 1 ? 'node is' : 'nodes are'} up: ${seen.join(', ')}${deadNote}`,
      'start the other nodes; if they are running, make sure that discovery lists them',
    )
  }
  if (expect > 0) return null
  if (dead.length > 0 && dead.length === addresses) {
    return found(
      'addresses without a node',
      `no node responds at any discovered address: ${dead.join(', ')} (${discovery})`,
      'fix the discovery source (the DNS record, service or seed list); if the nodes are running there, open their port for UDP and TCP',
    )
  }
  if (isFormed === null && addresses > 0) return null
  return found(
    'missing founders',
    'no cluster exists yet, and neither join.expect nor join.alone is set, so no node may form one',
    'set join.expect on all nodes to more than half of the cluster size',
  )
}

function found(cause: Conclusion['cause'], text: string, remedy: string): Conclusion {
  return { check: null, status: 'problem', cause, text, remedy }
}

function describeDead(dead: readonly string[]): string {
  return dead.length === 0 ? '' : `; no node responds at ${dead.join(', ')}`
}

import type { HostPort } from '@nodosum/kernel'
import { type ClusterFacts, conclude } from './conclude.ts'
import { evaluatePeer, type OwnFacts } from './evaluate-peer.ts'
import type { Conclusion, Finding } from './finding.ts'
import type { PeerFacts } from './peer-facts.ts'

/** The maximum number of addresses to probe. */
const addressesMax = 16

interface ClusterProbeDependencies {
  examine(address: HostPort): Promise<PeerFacts>
  readonly nodeId: string
  readonly addresses: readonly HostPort[]
  readonly own: OwnFacts
  readonly config: {
    readonly join: { readonly expect?: number | undefined; readonly alone?: boolean | undefined }
    readonly profile?: string | undefined
    readonly secret?: unknown
    readonly identity?: unknown
  }
  /** Whether the nodes find each other in a table, and elect the one that forms the cluster. */
  readonly usesRegistry: boolean
  /** The discovery result, as human-readable text. */
  readonly discovery: string
  /** Whether this node has already joined a cluster. */
  readonly isFormed: boolean
}

/** Probes all addresses concurrently. Yields a finding for each, then the overall conclusion. */
export async function* examineCluster(
  dependencies: ClusterProbeDependencies,
  earlier: readonly Finding[],
): AsyncGenerator<Finding | Conclusion> {
  const { addresses, config, discovery, nodeId } = dependencies
  const usesSecret = config.secret !== undefined && config.identity === undefined
  const own = { ...dependencies.own, usesSecret }
  const asked = addresses.slice(0, addressesMax).map((address) => dependencies.examine(address))
  // Avoid an unhandled rejection if a later probe fails before it is awaited.
  for (const peer of asked) peer.catch(() => undefined)
  const peers: PeerFacts[] = []
  const findings: Finding[] = []
  for (const peer of asked) {
    const finding = evaluatePeer(await peer, own)
    peers.push(await peer)
    findings.push(finding)
    yield finding
  }
  const { seen, isFormed } = seenBy(nodeId, peers)
  const wouldElect =
    dependencies.usesRegistry && !config.join.expect && (peers.length === 0 || isFormed === false)
  yield conclude(withAgreement(earlier, findings), findings, {
    join: config.join,
    alone:
      wouldElect ||
      (config.join.alone ?? (config.profile === 'development' && !config.join.expect)),
    discovery,
    addresses: peers.length,
    seen,
    isFormed: dependencies.isFormed || isFormed,
  })
}

/** Blames the certificate instead of the clock if a peer's clock agrees with this machine's. */
function withAgreement(earlier: readonly Finding[], peers: readonly Finding[]): readonly Finding[] {
  if (!peers.some(({ cause }) => cause === 'expired certificate')) return earlier
  return earlier.map((finding) =>
    finding.cause === 'wrong clock'
      ? { ...finding, cause: 'expired certificate', remedy: 'reissue the certificate' }
      : finding,
  )
}

function seenBy(
  self: string,
  peers: readonly PeerFacts[],
): Pick<ClusterFacts, 'seen' | 'isFormed'> {
  const answers = peers.flatMap(({ answer }) => answer ?? [])
  const named = peers.flatMap(({ nodeId }) => nodeId ?? [])
  const known = answers.flatMap(({ members }) => members.map(({ nodeId }) => nodeId))
  const isFormed = answers.length === 0 ? null : answers.some(({ waitsFor }) => waitsFor === null)
  return { seen: [...new Set([self, ...named, ...known])], isFormed }
}

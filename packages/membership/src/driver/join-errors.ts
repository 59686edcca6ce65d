import { type Clock, type NodeId, NodosumError } from '@nodosum/kernel'
import type { ConnectionDenial } from '../core/admission.ts'
import type { Effect, Formation, Refusal } from '../core/effects.ts'
import type { QuarantineStatus } from '../core/member.ts'

/** The state of a node that is waiting to join a cluster. */
interface JoinState {
  readonly nodeId: NodeId
  readonly formation: Formation
  /** The nodes that have found each other so far, including this one. */
  readonly present: readonly NodeId[]
  /** Discovered addresses that have not responded yet. */
  readonly silent: readonly string[]
  /** The last result of discovery, or null. */
  readonly detail: string | null
  /** Whether a discovery lookup is in flight. */
  readonly isPolling: boolean
  /** The error of the TCP fallback, or null. */
  readonly tcpProblem: string | null
  /** The likely misconfiguration if packets could not be decrypted, or null. */
  readonly refusedPackets: string | null
}

/** Maximum unresponsive addresses listed in a message. */
const silentMax = 5

/** Explains why a node has not joined a cluster yet. */
export function explainPendingJoin(facts: JoinState): string {
  const { nodeId, present, refusedPackets } = facts
  const said = facts.detail === null ? [] : [facts.detail]
  if (facts.isPolling) said.push('lookup still pending')
  const silence =
    refusedPackets === null
      ? 'no node responded (nodes with a different secret, different gossipKeys or a different cluster name ignore this node and log a warning)'
      : `no node responded, but ${refusedPackets}`
  const others = present.filter((id) => id !== nodeId)
  return [
    waitsFor(facts),
    others.length === 0 ? silence : `found ${others.join(', ')}`,
    `discovery: ${said.join('; ') || 'not queried yet'}`,
    ...(facts.tcpProblem === null ? [] : [facts.tcpProblem]),
  ].join('; ')
}

function waitsFor({ formation, present, silent }: JoinState): string {
  const { expect, alone } = formation
  if (alone) return 'searching for peers before forming a cluster alone'
  if (formation.byElection)
    return 'this node forms a new cluster only if discovery shows that none is running'
  if (expect === null) {
    return 'waiting for an existing cluster, because neither join.expect nor join.alone is set; to form a new one, set join.expect to a majority of your nodes, such as 2 of 3'
  }
  const more = silent.length > silentMax ? ` and ${silent.length - silentMax} more` : ''
  const missing =
    silent.length === 0 ? '' : `, no response from ${silent.slice(0, silentMax).join(', ')}${more}`
  return `${present.length} of ${expect} expected nodes present (${present.join(', ')})${missing}: start the others, or lower join.expect`
}

const codes = {
  version: 'ERR_NODOSUM_VERSION_INCOMPATIBLE',
  admission: 'ERR_NODOSUM_JOIN_REFUSED',
} as const

/** Builds the error that both ends of a denied connection receive. */
export function denialError(nodeId: NodeId, keptOut: ConnectionDenial, clock: Clock): NodosumError {
  if (keptOut.code === 'quarantine') return heldBackError(nodeId, keptOut, clock)
  const message = `${nodeId} is not admitted: ${keptOut.reason}`
  return new NodosumError(codes[keptOut.code], message, { details: { nodeId } })
}

/** Builds the error for a send to a quarantined member. */
export function heldBackError(
  nodeId: NodeId,
  { reason, untilMs }: QuarantineStatus,
  clock: Clock,
): NodosumError {
  const leftMs = Math.max(0, untilMs - clock.nowMs())
  const until = new Date(clock.wallMs() + leftMs).toISOString()
  const message = `${nodeId} is quarantined until ${until}: ${reason}`
  return new NodosumError('ERR_NODOSUM_PEER_QUARANTINED', message, {
    details: { nodeId, retryAfterMs: Math.ceil(leftMs) },
  })
}

/** Builds the error for a rejected join request. */
export function joinRefused({ code, reason, from }: Refusal): NodosumError {
  const message = `${from} rejected this node: ${reason}`
  return new NodosumError(codes[code === 'version' ? 'version' : 'admission'], message, {
    details: { from, reason },
  })
}

/** Returns the error for a node that must shut down, because its id is in use or it was removed. */
export function fatalError(
  nodeId: NodeId,
  effect: Effect & { kind: 'conflict' | 'removed' },
): NodosumError {
  if (effect.kind === 'conflict') {
    const where = `${effect.address.host}:${effect.address.port}`
    const message = `node id ${nodeId} is already in use by a live process at ${where}: stop one of them, or give each node its own id and certificate`
    return new NodosumError('ERR_NODOSUM_NODE_ID_CONFLICT', message)
  }
  const reporter = effect.by === null ? '' : ` (reported by ${effect.by})`
  const message = `${nodeId} was removed from the cluster by removeMember() or a revocation${reporter}: restart its process to rejoin`
  return new NodosumError('ERR_NODOSUM_REMOVED', message)
}

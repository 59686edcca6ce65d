import type { Advice, ClusterReport, NodeRow } from './cluster-report.ts'
import type { DeliveryIncident, Failure } from './delivery-incidents.ts'
import type { PastFailure } from './past-failures.ts'

/** The input of the rules: the cluster report without its verdict. */
export interface Evidence extends Omit<ClusterReport, 'verdict'> {
  /** The seconds in the last 15 minutes in which requests were resent or outcomes became unknown. */
  readonly incidents: readonly DeliveryIncident[]
  /** The latest failure of each node. */
  readonly failures: readonly Failure[]
  /** The failed members that `nodes` omits. */
  readonly pastFailures?: readonly PastFailure[]
}

/** The result of a rule. Setting `happened` marks the cluster as unhealthy; `canWait` alone does not. */
export interface Finding {
  readonly node?: string
  /** The headline, if this is the first finding that has one. */
  readonly title?: string
  readonly happened?: string
  readonly impact?: string
  readonly why?: string
  readonly next?: readonly Advice[]
  readonly canWait?: Advice
  /** The problem is already resolved, or is routine, and needs no action. */
  readonly isOver?: boolean
}

export interface VerdictRule {
  readonly name: string
  find(evidence: Evidence): readonly Finding[]
}

const runbooks = 'https://github.com/nodosum/nodosum/blob/main/docs/runbooks'

/** Pairs a piece of advice with a link to the runbook of the matching alert. */
export function withRunbook(text: string, what: string, alert: string): readonly Advice[] {
  return [
    { text, target: null },
    { text: `Runbook: ${what}`, target: `${runbooks}/${alert}.md` },
  ]
}

/** Above this heap usage ratio, a process is about to run out of memory, or already has. */
export const heapFullRatio = 0.9

/** Above this event loop utilization, replies are delayed. */
export const busyRatio = 0.8

export const blockedMs = 200

export function byState(evidence: Evidence, state: NodeRow['state']): [string, NodeRow][] {
  return Object.entries(evidence.nodes).filter(([, row]) => row.state === state)
}

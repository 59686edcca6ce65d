import type { MethodTable } from './cluster-methods.ts'
import type { Advice, ClusterReport, NodeRow, VerdictProblem } from './cluster-report.ts'
import type { DeliveryIncident, Failure } from './delivery-incidents.ts'
import { isPresent } from './node-report.ts'
import type { PastFailure } from './past-failures.ts'

/** The input of the rules: the cluster report without its verdict. */
export interface Evidence extends Omit<ClusterReport, 'verdict'> {
  /** The seconds in the last 15 minutes in which requests were resent, calls failed or outcomes became unknown. */
  readonly incidents: readonly DeliveryIncident[]
  /** The latest failure of each node. */
  readonly failures: readonly Failure[]
  /** The failed members that `nodes` omits. */
  readonly pastFailures?: readonly PastFailure[]
  readonly slowMethods?: MethodTable['slow']
  /** When each member last left the cluster. */
  readonly leftAtMs?: ReadonlyMap<string | null, number>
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
  /** Its entry in the list of problems. Trouble has none only if another entry covers it. */
  readonly problem?: FoundProblem
}

/** Findings with the same `id` share one entry. The defaults come from the finding's `node` and `next`. */
export interface FoundProblem
  extends Pick<VerdictProblem, 'id' | 'check' | 'title' | 'detail'>,
    Partial<Omit<VerdictProblem, 'id' | 'check' | 'title' | 'detail'>> {
  /** The texts of an entry that several nodes share. The title follows their number, as in `3 nodes failed`. */
  readonly shared?: Pick<VerdictProblem, 'title' | 'detail' | 'remedy'>
}

export interface VerdictRule {
  readonly name: string
  find(evidence: Evidence): readonly Finding[]
}

const runbooks = 'https://github.com/nodosum/nodosum/blob/main/docs/runbooks.md'

export function runbookUrl(alert: string): string {
  return `${runbooks}#${alert.toLowerCase()}`
}

export function nodeEvidence(node: string): string {
  return `#node:${encodeURIComponent(node)}`
}

/** Pairs a piece of advice with a link to the runbook of the matching alert. */
export function withRunbook(text: string, what: string, alert: string): readonly Advice[] {
  return [
    { text, target: null },
    { text: `Runbook: ${what}`, target: runbookUrl(alert) },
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

export function present(evidence: Evidence): [string, NodeRow][] {
  return Object.entries(evidence.nodes).filter(([, row]) => isPresent(row))
}

export function hasCheck({ checks }: NodeRow, name: string): boolean {
  return checks.some((check) => check.name === name)
}

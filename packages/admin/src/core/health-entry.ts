import type { ClusterReport } from './cluster-report.ts'
import { byName } from './format.ts'
import type { MergedProblem } from './merge-problems.ts'
import { isPresent } from './node-report.ts'
import { type FoundProblem, nodeEvidence } from './verdict-rule.ts'

/** The evidence of any other check is in the details of a node that reports it. */
const evidenceByCheck: ReadonlyMap<string, string> = new Map([
  ['jobs', '#jobs'],
  ['stranded-jobs', '#nodes'],
  ['dead-letters', '#dead'],
  ['schedules', '#schedules'],
  ['quorum', '#locks'],
  ['topics', '#topics'],
  ['drain', '#nodes'],
])

/** The nodes that report these checks are witnesses, and are not affected themselves. */
const witnessedChecks = ['dead-letters', 'stranded-jobs', 'events']

/** Describes a health problem for the list, in the same words whichever node collected the report. */
export function healthEntry(problem: MergedProblem, rows: ClusterReport['nodes']): FoundProblem {
  const { check, title, severity, subject, peers, sinceMs = null } = problem
  const reports = problem.reports.toSorted((a, b) => byName(a.node, b.node))
  const reporters = new Set(reports.map(({ node }) => node))
  const quoted = reports.find((one) => one.severity === severity)
  const { detail, remedy } = quoted ?? problem
  const isShared =
    witnessedChecks.includes(check) || (subject !== undefined && subject.kind !== 'application')
  const isLocal = !isShared || detail.includes('this node')
  const isAnySpared = Object.entries(rows).some(
    ([node, row]) => isPresent(row) && !reporters.has(node) && !peers.includes(node),
  )
  return {
    id: title,
    check,
    severity,
    title,
    detail: isLocal ? attribute(detail, [...reporters]) : detail,
    remedy,
    sinceMs,
    // The nodes that wait for a lock would be mistaken for its holder.
    nodes: isLocal && isAnySpared && subject?.kind !== 'lock' ? [...reporters] : [],
    evidence: evidenceOf(problem) ?? nodeEvidence(quoted?.node ?? ''),
  }
}

/** Says whose figures a detail has, so that one node's do not pass for the total. */
function attribute(detail: string, [first = '', ...others]: readonly string[]): string {
  if (others.length === 0) return detail.replaceAll('this node', first)
  const likewise = `likewise on ${others.length} more`
  if (detail.includes('this node')) return `${detail.replace('this node', 'one node')}; ${likewise}`
  return /(?:^| )\d/.test(detail) ? `${detail} (on one node; ${likewise})` : detail
}

function evidenceOf({ check, subject }: MergedProblem): string | undefined {
  const name = encodeURIComponent(subject?.name.toWellFormed() ?? '')
  if (subject?.kind === 'queue') return `#jobs?application=${name}`
  if (subject?.kind === 'lock') return `#locks?search=${name}`
  if (subject?.kind === 'schedule') return '#schedules'
  return evidenceByCheck.get(check)
}

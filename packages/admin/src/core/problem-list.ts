import type { ClusterReport, VerdictProblem } from './cluster-report.ts'
import { byName } from './format.ts'
import { bySeverity, earliest, type MergedProblem } from './merge-problems.ts'
import { isPresent } from './node-report.ts'
import { withProcesses } from './process-names.ts'
import { type Finding, type FoundProblem, nodeEvidence } from './verdict-rule.ts'

const commonFirstWord =
  /^(?:the|this|an?|its?|no|not|none|one|blocked|job|lock|schedule|singleton|subscriptions)(?= )/

type Listed = Finding & { readonly problem: FoundProblem }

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

/** Turns findings into one entry for each cause. The order does not depend on the node that collected them. */
export function listProblems(
  findings: readonly Finding[],
  rows: ClusterReport['nodes'],
): readonly VerdictProblem[] {
  const listed = findings.filter((one): one is Listed => one.problem !== undefined)
  const startOf = ({ sinceMs }: VerdictProblem): number => sinceMs ?? Number.MAX_SAFE_INTEGER
  return [...Map.groupBy(listed, ({ problem }) => problem.id).values()]
    .map((group) => entryOf(group, rows))
    .sort(
      (a, b) =>
        bySeverity.indexOf(a.severity) - bySeverity.indexOf(b.severity) ||
        startOf(a) - startOf(b) ||
        byName(a.id, b.id),
    )
}

function entryOf(group: readonly Listed[], rows: ClusterReport['nodes']): VerdictProblem {
  const {
    node,
    next: [advice, runbook] = [],
    problem: { shared, ...own },
  } = group[0] as Listed
  const nodes = group.flatMap((one) => one.node ?? []).sort(byName)
  const isAll = Object.entries(rows).every(([name, row]) => !isPresent(row) || nodes.includes(name))
  const entry: VerdictProblem = {
    severity: 'major',
    remedy: advice?.text ?? '',
    nodes: isAll ? [] : nodes,
    evidence: node === undefined ? (advice?.target ?? '#nodes') : nodeEvidence(node),
    runbook: runbook?.target ?? null,
    ...own,
    sinceMs: earliest(group.map(({ problem }) => problem.sinceMs)),
    ...(shared &&
      nodes.length > 1 && {
        ...shared,
        title: `${isAll ? 'All ' : ''}${nodes.length} nodes ${shared.title}`,
        evidence: own.evidence ?? '#nodes',
      }),
  }
  const explain = (text: string): string => withProcesses(text, (name) => rows[name])
  return {
    ...entry,
    detail: explain(toSentence(entry.detail, rows)),
    remedy: explain(entry.remedy),
  }
}

/** A detail may begin with a user's name for something, so only common first words get a capital. */
function toSentence(detail: string, rows: ClusterReport['nodes']): string {
  const text = detail.replace(commonFirstWord, (word) =>
    Object.hasOwn(rows, word) ? word : word.charAt(0).toUpperCase() + word.slice(1),
  )
  return text === '' || text.endsWith('.') ? text : `${text}.`
}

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
  if (check === 'handlers' && subject?.kind === 'application') return `#methods?application=${name}`
  if (subject?.kind === 'schedule') return '#schedules'
  return evidenceByCheck.get(check)
}

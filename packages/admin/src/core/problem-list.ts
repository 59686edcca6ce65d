import type { ClusterReport, VerdictProblem } from './cluster-report.ts'
import { byName } from './format.ts'
import { bySeverity, earliest } from './merge-problems.ts'
import { isPresent } from './node-report.ts'
import { withProcesses } from './process-names.ts'
import { type Finding, type FoundProblem, nodeEvidence } from './verdict-rule.ts'

const commonFirstWord =
  /^(?:the|this|an?|its?|no|not|none|one|blocked|job|lock|schedule|singleton|subscriptions)(?= )/

type Listed = Finding & { readonly problem: FoundProblem }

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
        evidence: '#nodes',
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

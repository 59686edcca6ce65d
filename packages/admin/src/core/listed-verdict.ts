import type { ClusterReport, Verdict } from './cluster-report.ts'
import { verdictOf } from './verdict.ts'

/** Returns a report's verdict with its list of problems, which it derives if an older version made the report. */
export function listedVerdict(report: ClusterReport): Verdict {
  const { verdict, signals } = report
  if (verdict.problems !== undefined) return verdict
  const happened = verdict.happened.map((one) => ({ ...one, target: null }))
  if (verdict.level === 'starting') return { ...verdict, problems: [], notes: happened }
  // A live report has lost its nulls to the merge patches.
  const nodes = Object.entries(report.nodes).map(
    ([name, row]) => [name, { ...row, room: row.room ?? null }] as const,
  )
  const derived = verdictOf({
    ...report,
    nodes: Object.fromEntries(nodes),
    signals: { ...signals, busiestNode: signals.busiestNode ?? null },
    incidents: [],
    failures: [],
  })
  if (derived.level === 'trouble') return derived
  // Only the node knows of past failures, and of trouble that its own rules find.
  const notes = [...happened, ...(derived.notes ?? []).filter(({ target }) => target !== null)]
  return {
    ...derived,
    ...(verdict.level === 'trouble' && { ...verdict, headline: verdict.title }),
    notes,
  }
}

import type { ClusterReport, VerdictProblem } from '@nodosum/admin'
import { ago } from './format.ts'
import { describeNode } from './node-names.ts'
import { paint } from './output.ts'

const colours = { critical: 'red', major: 'yellow', minor: 'dim' } as const
const severityWidth = 'critical  '.length
const namedNodesMax = 3

/** The indentation of every line of a problem but the first. */
export const problemIndent: string = ' '.repeat(severityWidth)

/**
 * Formats a problem for `check` and `top`. The most important line comes first, so a short terminal drops the last ones.
 *
 * @param dashboard the URL that the link to the evidence starts with
 */
export function problemLines(
  problem: VerdictProblem,
  report: ClusterReport,
  dashboard: URL | null,
): readonly string[] {
  const { severity, title, detail, remedy, sinceMs, nodes, evidence } = problem
  const isInTitle = nodes.every((node) => title.split(' ').includes(node))
  const names = nodes.slice(0, namedNodesMax).map((node) => describeNode(node, report.nodes))
  const more = nodes.length > namedNodesMax ? ` and ${nodes.length - namedNodesMax} more` : ''
  const facts = [
    ...(sinceMs == null ? [] : [`for at least ${ago(sinceMs, report.atMs)}`]),
    ...(isInTitle ? [] : [`on ${names.join(', ')}${more}`]),
  ]
  const mark = paint(colours[severity] ?? 'yellow', severity.padEnd(severityWidth))
  // The URL's own text could contain a password.
  const link = dashboard === null ? [] : [dashboard.origin + dashboard.pathname + evidence]
  return [
    `${mark}${paint('bold', title)}${facts.length === 0 ? '' : `  (${facts.join(', ')})`}`,
    problemIndent + remedy,
    ...[detail, ...link].map((text) => problemIndent + paint('dim', text)),
  ]
}

import type { ClusterReport } from '@nodosum/admin'
import { milliseconds } from '../format.ts'
import { paint } from '../output.ts'
import { problemLines } from '../problem-lines.ts'

/** The lines above the members. */
export interface Summary {
  readonly head: readonly string[]
  readonly problems: readonly (readonly string[])[]
  readonly notes: readonly string[]
}

export function summaryOf(report: ClusterReport, dashboard: URL | null): Summary {
  const { cluster, signals } = report
  const { level, headline, problems, notes, next } = report.verdict
  const isQuiet = problems.length === 0
  const colour = level === 'trouble' ? 'red' : level === 'well' && isQuiet ? 'green' : 'yellow'
  const hasRequests = signals.answeredPerS > 0 || report.slowest.length > 0
  const rates = [
    ...(hasRequests ? [`${Math.round(signals.answeredPerS)} requests/s`] : []),
    `${Math.round(signals.failedPerS)} failed/s`,
    ...(signals.p99Ms == null ? [] : [`p99 ${milliseconds(signals.p99Ms)}`]),
    `reported by ${report.by}`,
  ]
  return {
    head: [
      `${paint('bold', cluster)}: ${paint(colour, headline)}`,
      paint('dim', rates.join(', ')),
      ...describeTopics(report),
    ],
    problems: problems.map((problem) => problemLines(problem, report, dashboard)),
    notes: [
      ...(isQuiet ? [...describeRunning(report), ...next.map(({ text }) => text)] : []),
      ...notes.map(({ node, text, target }) => {
        if (target != null) return `Low priority: ${text}`
        return node == null ? text : `${node} ${text}`
      }),
    ],
  }
}

function describeTopics({ topics }: ClusterReport): readonly string[] {
  const rows = Object.values(topics)
  if (rows.length === 0) return []
  const flows = (['published', 'received'] as const).map((verb) => {
    const total = rows.reduce((sum, row) => sum + row[verb], 0)
    const perS = rows.reduce((sum, row) => sum + row[`${verb}PerS`], 0)
    // The first report has no rates yet, so 0 does not mean that nothing flows.
    return `${total} ${verb}${perS > 0 ? ` (${perS.toFixed(perS < 10 ? 1 : 0)}/s)` : ''}`
  })
  return [
    paint('dim', `topic messages: ${flows.join(', ')}, on responding nodes since they started`),
  ]
}

function describeRunning({ applications, topics, nodes }: ClusterReport): readonly string[] {
  const served = Object.entries(applications).filter(([, row]) => row.nodes.length > 0)
  const schedules = served.filter(([name]) => name.startsWith('schedule.')).length
  const counts = {
    application: served.length - schedules,
    schedule: schedules,
    topic: Object.keys(topics).length,
    'held lock': Object.values(nodes).reduce((sum, { locksHeld = 0 }) => sum + locksHeld, 0),
  }
  const facts = Object.entries(counts)
    .filter(([, count]) => count > 0)
    .map(([noun, count]) => `${count} ${noun}${count === 1 ? '' : 's'}`)
  return facts.length === 0 ? [] : [`In this cluster: ${facts.join(', ')}`]
}

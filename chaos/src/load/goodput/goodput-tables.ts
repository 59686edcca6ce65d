/** Results as Markdown, ready for a page. */

import type { StepResult } from './caller.ts'
import { answeredShareOf, failingAfterPeakMs, percent, sumOutcomes } from './check-cell.ts'
import type { CellResult } from './run-cell.ts'

/** One row for each step of a cell. */
export function stepTable(result: CellResult): string {
  const { cell, capacityPerSecond, throttle, startedLate, finishedLate } = result
  const quota = throttle === null ? '' : `, ${cell.quota} cores each (${throttle})`
  const title = [
    `${cell.name}: ${cell.servers} servers${quota}, capacity ${capacityPerSecond} per second`,
    `${startedLate} handlers started and ${finishedLate} more finished after their caller's timeout`,
    `${result.stalledConnections} connections closed as stalled`,
  ].join('; ')
  const head = ['load', 'offered', 'goodput', 'answers, p50 / p99', 'failures, p99', 'errors']
  const rows = result.steps.map((step) => [
    `${step.load} ×`,
    `${step.offered} of ${step.intended}`,
    percent(step.goodput),
    `${Math.round(step.answerP50Ms)} / ${Math.round(step.answerP99Ms)} ms`,
    `${Math.round(step.failureP99Ms)} ms`,
    errorsOf([step]),
  ])
  return `${title}\n\n${table(head, rows)}`
}

/** One row for each cell: the goodput curves, then the cells with a slow node. */
export function summaryTables(results: readonly CellResult[]): string {
  const curves = results.filter(({ cell }) => cell.slowdown === undefined)
  const slowNodes = results.filter(({ cell }) => cell.slowdown !== undefined)
  const loads = curves[0]?.steps.slice(0, -1).map(({ load }) => `${load} ×`) ?? []
  const curveTable = table(
    [
      'cell',
      'capacity per second',
      ...loads,
      'recovery',
      'late handlers',
      'false deaths',
      'errors',
    ],
    curves.map(({ cell, capacityPerSecond, steps, startedLate, falseDeaths }) => [
      `\`${cell.name}\``,
      Math.round(capacityPerSecond),
      ...steps.slice(0, -1).map(({ goodput }) => percent(goodput)),
      `${(failingAfterPeakMs(steps) / 1_000).toFixed(1)} s`,
      startedLate,
      falseDeaths,
      errorsOf(steps),
    ]),
  )
  const slowNodeTable = table(
    ['cell', 'answered', 'late handlers', 'false deaths', 'errors'],
    slowNodes.map((result) => [
      `\`${result.cell.name}\``,
      percent(answeredShareOf(result), 1),
      result.startedLate,
      result.falseDeaths,
      errorsOf(result.steps),
    ]),
  )
  return `${curveTable}\n${slowNodeTable}`
}

function errorsOf(steps: readonly StepResult[]): string {
  const { answered: _, ...errors } = sumOutcomes(steps.map(({ outcomes }) => outcomes))
  const counts = Object.entries(errors).map(([code, count]) => `${count} ${code}`)
  return counts.join(', ') || 'none'
}

function table(head: readonly string[], rows: readonly (readonly (string | number)[])[]): string {
  if (rows.length === 0) return ''
  return [head, head.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |\n`).join('')
}

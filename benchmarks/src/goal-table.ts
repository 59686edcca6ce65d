/** Renders the checked goals: with their aims for the terminal, and without them for RESULTS.md. */
import type { GoalResult } from './goals.ts'
import { markdownTable } from './table.ts'

export function goalLines(results: readonly GoalResult[]): string {
  return results
    .map((result) => {
      const { goal, status } = result
      const label = (status === 'missed' ? 'MISSED' : status).padEnd(12)
      const value = status === 'not measured' ? '' : ` = ${valueText(result)}`
      const aim = goal.aim === undefined ? '' : `; aim ${aimText(result)}`
      return `${label} ${goal.title}${value}; floor ${floorText(result)}${aim}`
    })
    .join('\n')
}

export function goalTable(results: readonly GoalResult[]): string {
  return markdownTable(
    ['goal', 'median (quartiles)', 'floor'],
    results.map((result) => [
      result.goal.title,
      valueText(result),
      floorText(result) + (result.status === 'missed' ? ': **missed**' : ''),
    ]),
  )
}

/** A third decimal keeps a near miss from being rounded to its floor. */
function valueText({ value, quartiles: [low, high] }: GoalResult): string {
  return `${value.toFixed(value < 2 ? 3 : 2)} (${low.toFixed(2)} to ${high.toFixed(2)})`
}

function floorText({ goal }: GoalResult): string {
  if ('atMost' in goal) return Number.isFinite(goal.atMost) ? `at most ${goal.atMost}` : 'none'
  return goal.atLeast === 0 ? 'none' : `at least ${goal.atLeast}`
}

/** The aim, and the change of the measured value that would reach it. */
function aimText({ goal, status, value }: GoalResult): string {
  const { aim } = goal
  if (aim === undefined) return ''
  if (status === 'not measured') return String(aim)
  if ('atLeast' in goal ? value >= aim : value <= aim) return `${aim}: reached`
  const percent = Math.max(1, Math.round(100 * Math.abs(aim / value - 1)))
  return `${aim}: needs ${percent} % ${aim > value ? 'more' : 'less'}`
}

import type { GroupHold } from '@nodosum/kernel/internal'

const units = [
  ['day', 86_400_000],
  ['hour', 3_600_000],
  ['minute', 60_000],
  ['second', 1_000],
] as const

/** Completes "The group waits …", for the dashboard and the CLI. */
export function groupHoldText(hold: GroupHold): string {
  const { waitsFor, untilMs, groupConcurrencyMax, groupRate } = hold
  const until = untilMs === null ? '' : `, until ${new Date(untilMs).toISOString()}`
  if (waitsFor === 'pause') return `because a handler has postponed the whole group${until}`
  if (waitsFor === 'concurrency')
    return `for its groupConcurrencyMax${groupConcurrencyMax ? ` of ${groupConcurrencyMax}` : ''}`
  if (groupRate === undefined) return `for its groupRate${until}`
  return `for its groupRate of ${groupRate.max} per ${periodText(groupRate.perMs)}${until}`
}

function periodText(ms: number): string {
  const [unit, size] = units.find(([, size]) => ms % size === 0) ?? []
  if (unit === undefined) return `${ms} ms`
  return ms === size ? unit : `${ms / (size as number)} ${unit}s`
}

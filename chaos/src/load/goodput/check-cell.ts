import type { Finding } from '../../cluster/view-audit.ts'
import { finding } from '../scenario.ts'
import type { StepResult } from './caller.ts'
import type { CellResult } from './run-cell.ts'

/** Steps from this load on must reach the floor. */
const overloadFrom = 2
const goodputFloor = 0.7
const goodputAim = 0.95
const recoverWithinMs = 5_000
const answeredShareMin = 0.99
const offeredShareMin = 0.95
const goodputMax = 1.25

/** @param isBrief skips the checks that depend on the speed of the machine */
export function checkCell(result: CellResult, isBrief: boolean): Finding[] {
  const { cell, falseDeaths, steps } = result
  const findings = [
    finding('living nodes declared failed', falseDeaths, '0', falseDeaths === 0),
    ...(isBrief ? [] : [checkOffered(steps), checkCapacity(steps)]),
    ...(cell.slowdown === undefined ? checkCurve(result) : [checkSlowNode(result)]),
  ]
  return findings.map((each) => ({ ...each, what: `${cell.name}: ${each.what}` }))
}

/** A caller that falls behind would make the overload look milder than it is. */
function checkOffered(steps: readonly StepResult[]): Finding {
  const share = Math.min(...steps.map(({ offered, intended }) => offered / intended))
  return atLeast('offered ÷ intended load, in the worst step', share, offeredShareMin)
}

/** Goodput far above the capacity means that other work on the machine disturbed its measurement. */
function checkCapacity(steps: readonly StepResult[]): Finding {
  const highest = Math.max(...steps.map(({ goodput }) => goodput))
  const limit = `at most ${percent(goodputMax)}, or the capacity was measured too low`
  return finding('highest goodput', percent(highest, 1), limit, highest <= goodputMax)
}

function checkCurve({ cell, steps }: CellResult): Finding[] {
  const overloaded = steps.filter(({ load }) => load >= overloadFrom)
  const failingMs = failingAfterPeakMs(steps)
  const { answered = 0, OVERLOAD = 0 } = sumOutcomes(overloaded.map(({ outcomes }) => outcomes))
  const findings = [
    finding(
      'last failure after the peak',
      `${(failingMs / 1_000).toFixed(1)} s`,
      `at most ${recoverWithinMs / 1_000} s`,
      failingMs <= recoverWithinMs,
    ),
  ]
  if (overloaded.length > 0) {
    const lowest = Math.min(...overloaded.map(({ goodput }) => goodput))
    const missing = Math.round((goodputAim - lowest) * 100)
    const aim = `aim ${percent(goodputAim)}: ${missing > 0 ? `${missing} points short` : 'reached'}`
    const floor = atLeast('lowest goodput from twice the capacity on', lowest, goodputFloor)
    findings.push({ ...floor, limit: `${floor.limit}; ${aim}` })
    const measured = `${answered} answered, ${OVERLOAD} rejected`
    findings.push(finding('calls rejected with OVERLOAD', measured, 'some', OVERLOAD > 0))
  }
  if (cell.second?.perSecond !== undefined) {
    const share = answeredShare(sumOutcomes(steps.map(({ secondOutcomes }) => secondOutcomes)))
    findings.push(atLeast('answered calls of the method without overload', share, answeredShareMin))
  }
  return findings
}

function checkSlowNode(result: CellResult): Finding {
  return atLeast('answered beside a slow node', answeredShareOf(result), answeredShareMin)
}

export function answeredShareOf({ cell, steps, finishedInTime }: CellResult): number {
  if (cell.call !== 'message') return answeredShare(sumOutcomes(steps.map((one) => one.outcomes)))
  return finishedInTime / steps.reduce((sum, { offered }) => sum + offered, 0)
}

/** The last step follows the peak. */
export function failingAfterPeakMs(steps: readonly StepResult[]): number {
  return steps.at(-1)?.lastFailedMs ?? 0
}

export function sumOutcomes(all: readonly StepResult['outcomes'][]): Record<string, number> {
  const sums: Record<string, number> = {}
  for (const [outcome, count] of all.flatMap((outcomes) => Object.entries(outcomes))) {
    sums[outcome] = (sums[outcome] ?? 0) + count
  }
  return sums
}

function answeredShare(outcomes: StepResult['outcomes']): number {
  return (outcomes.answered ?? 0) / Object.values(outcomes).reduce((sum, count) => sum + count, 0)
}

function atLeast(what: string, share: number, minimum: number): Finding {
  return finding(what, percent(share, 1), `at least ${percent(minimum)}`, share >= minimum)
}

export function percent(share: number, digits = 0): string {
  return `${(share * 100).toFixed(digits)} %`
}

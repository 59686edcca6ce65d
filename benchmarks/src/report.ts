/** The terminal summary of a run, and the constants of `nodosum capacity`. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { SparseCosts } from '../../apps/cli/src/capacity/constants.ts'
import { comparedWith } from './cases.ts'
import type { CaseResult, Report } from './statistics.ts'

const measurements = join(import.meta.dirname, '../../apps/cli/src/capacity/measurements.json')

/** One line per case, then the ratios between compared cases. */
export function summaryOf(cases: readonly CaseResult[]): string {
  const lines = cases.map(({ case: name, unit, min, median, max, meta }) => {
    const [low, middle, high] = [min, median, max].map((value) => value.toLocaleString('en'))
    const more = Object.entries(meta).map(([key, value]) => `${key} ${value.toLocaleString('en')}`)
    return `${name.padEnd(34)} ${middle} ${unit} (${low} to ${high})\n    ${more.join(', ')}`
  })
  for (const ours of cases) {
    for (const theirs of cases.filter((other) => comparedWith(ours.case).includes(other.case))) {
      const ratio = (ours.median / theirs.median).toFixed(2)
      lines.push(`${ours.case} / ${theirs.case} = ${ratio}`)
    }
  }
  return lines.join('\n')
}

/**
 * Updates the constants of `nodosum capacity` that this run measured.
 *
 * @returns the path of the file
 */
export function saveMeasurements({ machine, cases }: Report): string {
  const { cases: before } = JSON.parse(readFileSync(measurements, 'utf8')) as Report
  const measured = cases.map(({ case: name, unit, median, meta }) => ({
    case: name,
    unit,
    median,
    meta,
  }))
  const names = new Set(measured.map((one) => one.case))
  const all = [...before.filter((one) => !names.has(one.case)), ...measured]
  all.sort((a, b) => (a.case < b.case ? -1 : 1))
  writeFileSync(measurements, `${JSON.stringify({ machine, cases: all }, null, 2)}\n`)
  return measurements
}

/** Replaces the coefficients of `nodosum capacity` that are fitted to everyday traffic. */
export function saveSparseCosts(costs: SparseCosts): void {
  writeFileSync(join(measurements, '../sparse-costs.json'), `${JSON.stringify(costs, null, 2)}\n`)
}

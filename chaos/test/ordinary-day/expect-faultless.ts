import { expect } from 'vitest'
import { formatFinding } from '../../src/ordinary-day/judge.ts'
import type { DayResult } from '../../src/ordinary-day/real-day.ts'

/** @param occurred the kinds of calls and records without which the day would prove nothing */
export function expectFaultless(
  { findings, counts, directory }: DayResult,
  occurred: readonly string[],
): void {
  expect(findings.map(formatFinding), `the journal is in ${directory}`).toEqual([])
  for (const kind of occurred) expect(counts[kind], kind).toBeGreaterThan(0)
}

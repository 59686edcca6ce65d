import { formatFinding } from '../../src/ordinary-day/judge.ts'
import type { DayResult } from '../../src/ordinary-day/real-day.ts'

/** @param needed the kinds of calls and records without which the day would prove nothing */
export function problemsOf(
  { findings, counts, directory }: DayResult,
  needed: readonly string[],
): string[] {
  return [
    ...findings.map((one) => `${formatFinding(one)}\nThe journal is in ${directory}`),
    ...needed
      .filter((name) => counts[name] === undefined)
      .map((name) => `"${name}" never occurred`),
  ]
}

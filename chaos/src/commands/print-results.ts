import type { Finding } from '../cluster/view-audit.ts'
import type { DeliveryResult } from '../delivery/run-delivery.ts'
import { formatFinding } from '../ordinary-day/judge.ts'
import type { DayResult } from '../ordinary-day/real-day.ts'

/** Prints one line per problem and sets exit code 1. */
export function printProblems(problems: readonly string[], of?: string): void {
  for (const problem of problems) {
    console.log(`FAIL ${of === undefined ? '' : `${of}: `}${problem}`)
    process.exitCode = 1
  }
}

/** Prints each guarantee with its measurement; a violation sets exit code 1. */
export function printFindings(findings: readonly Finding[]): void {
  for (const { what, measured, limit, isKept } of findings) {
    console.log(`${isKept ? 'ok  ' : 'FAIL'} ${what}: ${measured} (expected: ${limit})`)
    if (!isKept) process.exitCode = 1
  }
}

/** Prints the recoveries, the counts and the findings of a day. */
export function printDay({ recoveries, counts, findings, directory }: DayResult): void {
  for (const { fault, resumedMs } of recoveries) {
    const times = Object.entries(resumedMs).map(([work, ms]) => `${work} after ${ms} ms`)
    console.log(`${fault}: resumed ${times.join(', ')}`)
  }
  console.log(JSON.stringify(counts))
  printProblems(findings.map(formatFinding))
  if (findings.length > 0) console.log(`The journal is in ${directory}`)
}

/** Prints the message counts and outcomes. */
export function printDelivery(name: string, result: DeliveryResult): void {
  const { counts, problems, seconds, strikes, directory } = result
  console.log(`${name}: ${JSON.stringify({ ...counts, seconds, strikes })}`)
  printProblems(problems, name)
  if (problems.length > 0) console.log(`The journals are in ${directory}`)
}

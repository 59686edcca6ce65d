import type { ClusterReport } from '@nodosum/admin'
import { capital, numeral } from '../format/names.ts'
import { duration, text } from '../format/quantities.ts'

/** Summarizes the running handlers and the slowest request of the last 15 minutes. */
export function requestsSummary({
  running,
  slowest,
}: Pick<ClusterReport, 'running' | 'slowest'>): string {
  const count = running.reduce((sum, row) => sum + row.count, 0)
  const oldestMs = Math.max(-1, ...running.map((row) => row.oldestMs ?? -1))
  const age =
    oldestMs < 0 ? '' : `, ${count === 1 ? '' : 'the oldest '}for ${text(duration(oldestMs))}`
  const now =
    count === 0
      ? 'No handler running.'
      : `${capital(numeral(count))} ${count === 1 ? 'handler' : 'handlers'} running${age}.`
  const [first] = slowest
  if (first === undefined) return now
  return `${now} The slowest on record for the last 15\u00a0min took ${text(duration(first.tookMs))}.`
}

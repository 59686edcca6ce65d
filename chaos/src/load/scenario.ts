import type { Finding } from '../cluster/view-audit.ts'
import type { Audits } from './load-cluster.ts'
import type { Tally } from './tally.ts'

export interface LoadRun {
  /** A run of a few seconds, as in tests; skips checks that depend on machine speed. */
  readonly isBrief: boolean
  /** Duration of the load, unless the scenario determines it. */
  readonly forMs: number
}

export interface LoadReport {
  readonly findings: readonly Finding[]
  /** Measurements to print and save. */
  readonly measured: Readonly<Record<string, unknown>>
  /** Printed instead of the measurements. */
  readonly text?: string
}

/** Builds a finding: a guarantee and whether it held. */
export function finding(
  what: string,
  measured: number | string,
  limit: string,
  isKept: boolean,
): Finding {
  return { what, measured: String(measured), limit, isKept }
}

/** Findings that must hold under any load. */
export function checkAudits({ messages, views }: Audits): Finding[] {
  const { counts, problems } = messages
  return [
    finding(
      'outcomes reported to callers match what handlers recorded',
      problems.length === 0 ? `${counts.accepted} messages match` : problems.join('; '),
      'one true outcome for each message',
      problems.length === 0 && counts.started > 0,
    ),
    ...views,
  ]
}

/** Checks that every request was answered. */
export function checkAllAnswered(what: string, tallies: readonly Tally[]): Finding {
  const offered = tallies.reduce((sum, tally) => sum + tally.offered, 0)
  const ended = new Map<string, number>()
  for (const { outcomes } of tallies) {
    for (const [outcome, { count }] of Object.entries(outcomes)) {
      ended.set(outcome, (ended.get(outcome) ?? 0) + count)
    }
  }
  const measured = [...ended].map(([outcome, count]) => `${count} ${outcome}`).join(', ')
  const isKept = offered > 0 && ended.get('replied') === offered
  return finding(
    what,
    `${measured || 'none'} of ${offered}`,
    'all replied, and at least one',
    isKept,
  )
}

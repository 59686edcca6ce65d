import {
  type Audit,
  describeViolations,
  lockViolations,
  pairs,
} from '../diskless/diskless-audit.ts'
import { type Holding, holdingsOf } from '../diskless/journal.ts'

export const tickMs = 2_000

/** How long after the database is writable again all work must have resumed. */
export const resumeMsMax = 30_000

/** A line of a process's journal. */
export interface Entry {
  readonly pid: number
  readonly atMs: number
  /** The id of a job whose `send` resolved. */
  readonly acknowledged?: string
  readonly ran?: { readonly id: string; readonly sentMs: number }
  readonly holding?: Holding
  readonly tick?: { readonly plannedAt: number; readonly lateMs: number }
  readonly unexpectedError?: string
}

export interface Evidence {
  readonly entries: readonly Entry[]
  readonly pids: readonly number[]
  readonly outage: { readonly startMs: number; readonly endMs: number }
}

export interface FailoverAudit extends Audit {
  /** By kind of work, the time from the end of the outage until it had resumed. */
  readonly resumedMs: Readonly<Record<string, number>>
}

/**
 * Returns how long after `sinceMs` each kind of work was done again, or infinity. Only work that was sent, acquired
 * or planned after that time counts, and jobs and the lock must work in every process.
 */
export function resumeTimes(
  entries: readonly Entry[],
  pids: readonly number[],
  sinceMs: number,
): Record<string, number> {
  const first = (matches: (entry: Entry) => boolean): number =>
    entries.filter(matches).reduce((min, { atMs }) => Math.min(min, atMs), Number.POSITIVE_INFINITY)
  const once = (matches: (entry: Entry) => boolean): number => Math.round(first(matches) - sinceMs)
  const everywhere = (matches: (entry: Entry) => boolean): number =>
    Math.max(...pids.map((pid) => once((entry) => entry.pid === pid && matches(entry))))
  const acquired =
    (name: string) =>
    ({ holding }: Entry): boolean =>
      holding?.name === name && holding.startMs > sinceMs
  return {
    jobs: everywhere(({ ran }) => ran !== undefined && ran.sentMs > sinceMs),
    lock: everywhere(acquired('invoices')),
    singleton: once(acquired('leader')),
    ticks: once(({ tick, atMs }) => tick !== undefined && atMs - tick.lateMs > sinceMs),
  }
}

/** Returns the ids of the acknowledged jobs that have not run. */
export function missingJobs(entries: readonly Entry[]): string[] {
  const done = new Set(entries.map(({ ran }) => ran?.id))
  return entries.flatMap(({ acknowledged }) => acknowledged ?? []).filter((id) => !done.has(id))
}

export function auditFailover({ entries, pids, outage }: Evidence): FailoverAudit {
  const holdings = holdingsOf(entries)
  const runs = entries.flatMap(({ ran }) => ran?.id ?? [])
  const planned = entries.flatMap(({ tick }) => tick?.plannedAt ?? [])
  const ticks = [...new Set(planned)].sort((a, b) => a - b)
  const resumedMs = resumeTimes(entries, pids, outage.endMs)
  const middleMs = (outage.startMs + outage.endMs) / 2
  const counts = {
    acknowledgedJobs: entries.filter(({ acknowledged }) => acknowledged !== undefined).length,
    repeatedJobs: runs.length - new Set(runs).size,
    leases: holdings.length,
    ticks: ticks.length,
    repeatedTicks: planned.length - ticks.length,
  }
  const problems = describeViolations({
    ...lockViolations(holdings),
    // No lease outlasts half of the outage. This also fails a run whose fault had no effect.
    'lock held without a database': entries.filter(
      ({ holding }) => holding && holding.endMs > middleMs && holding.endMs < outage.endMs,
    ),
    'job lost': missingJobs(entries),
    'tick skipped': pairs(ticks).filter(([a, b]) => b !== a + tickMs),
    'not resumed in time': Object.keys(resumedMs).filter(
      (work) => Number(resumedMs[work]) > resumeMsMax,
    ),
    'unexpected error': entries.flatMap(({ unexpectedError }) => unexpectedError ?? []),
  })
  return { counts, resumedMs, problems }
}

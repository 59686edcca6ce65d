import { problemsOf, type Seen } from '../../../packages/quorum/test/history.ts'
import { type Holding, holdingsOf } from './journal.ts'

export const tickMs = 1_000

/** A line of a process's journal. A holder repeats its entry with a later `endMs`, in case it is killed. */
export interface Entry {
  readonly holding?: Holding
  readonly registerCall?: Seen
  /** The id of an answered request, or of an enqueued job. */
  readonly request?: string
  readonly job?: string
  /** The duration of `createNode`. */
  readonly joinMs?: number
  readonly tickStart?: number
  readonly unexpectedError?: string
}

export interface Evidence {
  readonly entries: readonly Entry[]
  /** The rows that holders inserted after `lease.check`, in order. */
  readonly writes: readonly { readonly name: string; readonly token: number }[]
  /** The planned times that handlers inserted after `firstTime`, in order. */
  readonly ticks: readonly number[]
  /** The ids that job handlers inserted after `firstTime`. */
  readonly jobs: readonly string[]
}

export interface Audit {
  readonly counts: Readonly<Record<string, number>>
  readonly problems: readonly string[]
}

/** The cases of each kind of violation. */
type Violations = Readonly<Record<string, readonly unknown[]>>

export function auditDiskless(
  { entries, writes, ticks, jobs }: Evidence,
  joinMsMax: number,
): Audit {
  const holdings = holdingsOf(entries)
  const calls = entries.flatMap(({ registerCall }) => registerCall ?? [])
  const joins = entries.flatMap(({ joinMs }) => joinMs ?? [])
  const done = new Set(jobs)
  const counts = {
    slowestJoinMs: Math.max(0, ...joins),
    requests: entries.filter(({ request }) => request !== undefined).length,
    jobs: jobs.length,
    leases: holdings.length,
    fencedWrites: writes.length,
    registerCalls: calls.length,
    registerWrites: calls.filter(({ changedTo }) => changedTo != null).length,
    ticks: ticks.length,
    handlerStarts: entries.filter(({ tickStart }) => tickStart !== undefined).length,
  }
  const violations: Violations = {
    ...lockViolations(holdings),
    'write by a former holder': pairsPerLock(writes).filter(([a, b]) => b.token < a.token),
    'tick repeated or skipped': pairs(ticks).filter(([a, b]) => b !== a + tickMs),
    'register is not linearizable': problemsOf(calls),
    'job lost': entries.flatMap(({ job }) => job ?? []).filter((job) => !done.has(job)),
    'job repeated': pairs(jobs.toSorted()).filter(([a, b]) => a === b),
    'slow join': joins.filter((joinMs) => joinMs > joinMsMax),
    'unexpected error': entries.flatMap(({ unexpectedError }) => unexpectedError ?? []),
    'nothing recorded': Object.entries(counts).filter(([, count]) => count === 0),
  }
  return { counts, problems: describeViolations(violations) }
}

/** @param holdings in the order of their starts */
export function lockViolations(holdings: readonly Holding[]): Violations {
  return {
    'two holders': pairsPerLock(holdings).filter(([a, b]) => b.startMs < a.endMs),
    'token did not grow': pairsPerLock(holdings).filter(([a, b]) => b.token <= a.token),
  }
}

export function describeViolations(violations: Violations): string[] {
  return Object.entries(violations)
    .filter(([, cases]) => cases.length > 0)
    .map(([what, cases]) => `${what}: ${JSON.stringify(cases[0])} (1 of ${cases.length})`)
}

export function pairs<Item>(items: readonly Item[]): [Item, Item][] {
  return items.slice(1).map((item, index) => [items[index] as Item, item])
}

function pairsPerLock<Item extends { name: string }>(items: readonly Item[]): [Item, Item][] {
  return [...Map.groupBy(items, ({ name }) => name).values()].flatMap(pairs)
}

import type { Finding } from '../cluster/view-audit.ts'
import { finding } from '../load/scenario.ts'
import { percentile } from '../statistics.ts'
import type { Sample } from './soak-process.ts'
import { type Trend, trendOf } from './trend.ts'

/** A sample from one process, with its time since the load started. */
export interface SoakEntry extends Sample {
  readonly atMs: number
  readonly node: string
}

/** A fault injected into a node. */
export interface SoakFault {
  readonly kind: 'killed' | 'broken'
  readonly node: string
  readonly atMs: number
  /** Infinity while the fault is active. */
  readonly untilMs: number
}

export interface SoakHistory {
  readonly entries: readonly SoakEntry[]
  readonly faults: readonly SoakFault[]
  /** Nodes that are never killed; only they run long enough to check for leaks. */
  readonly lasting: readonly string[]
}

/**
 * Allowed growth rate of a metric. Growth below `slack` is not a leak, because buffers fill and code is
 * compiled on first use. A longer run therefore finds slower leaks.
 */
interface Tolerance {
  readonly unit: string
  /** Growth per hour. */
  readonly growth: number
  readonly slack: number
}

const tolerances: Readonly<Record<string, Tolerance>> = {
  'heap after collection': { unit: 'MiB', growth: 2, slack: 6 },
  'memory outside the heap': { unit: 'MiB', growth: 1, slack: 6 },
  'resident memory': { unit: 'MiB', growth: 4, slack: 64 },
  'active resources': { unit: '', growth: 1, slack: 16 },
  'open files': { unit: '', growth: 1, slack: 16 },
  // The store's log grows to 65 MiB before it is reset.
  'data directory': { unit: 'MiB', growth: 1, slack: 80 },
  sessions: { unit: '', growth: 1, slack: 8 },
  'stored messages': { unit: '', growth: 10, slack: 100 },
}
const tableTolerance: Tolerance = { unit: 'entries', growth: 10, slack: 200 }
/** Bounded caches, which evict their oldest entries when full. */
const memories = ['table handled_messages', 'table job_caches']
/** Timings depend on the machine: they may double during the run, and values below this are ignored. */
const timeMs = 20

/**
 * Confidence required of a slope: a stable metric is flagged in 3 of 100,000 cases. Each node has about 50
 * metrics, and a long run checks them about ten times.
 */
const deviations = 4
/** The first quarter is skipped. */
const settlingShare = 0.25
/** Requests may fail for this long after a fault. */
const recoveryMs = 30_000
const failedShareMax = 0.01
const msPerHour = 3_600_000

/** The trend of one metric of a node, and its allowed growth. */
export interface Growth {
  readonly figure: string
  readonly node: string
  readonly trend: Trend
  readonly tolerated: number
  readonly unit: string
}

/** Returns the hourly growth of each metric of each long-lived node. */
export function growthsOf({ entries, lasting }: SoakHistory): Growth[] {
  return lasting.flatMap((node) => {
    const all = entries.filter((entry) => entry.node === node)
    const settled = all.slice(Math.floor(all.length * settlingShare))
    const [first, end] = [settled[0], settled.at(-1)]
    if (first === undefined || end === undefined) return []
    const hours = (end.atMs - first.atMs) / msPerHour
    // A table that starts empty has no metric in the first samples.
    const names = new Set(settled.flatMap(({ figures }) => Object.keys(figures)))
    for (const name of memories) names.delete(name)
    return [...names].map((figure): Growth => {
      const values = settled.map(({ figures }) => figures[figure] ?? 0)
      const points = settled.map(({ atMs }, at): [number, number] => [
        atMs / msPerHour,
        values[at] ?? 0,
      ])
      const { unit, growth, slack } = toleranceOf(figure, values)
      const tolerated = Math.max(growth, slack / hours)
      return { figure, node, trend: trendOf(points, deviations), tolerated, unit }
    })
  })
}

function toleranceOf(figure: string, values: readonly number[]): Tolerance {
  const known = tolerances[figure]
  if (known !== undefined) return known
  if (figure.startsWith('table ')) return tableTolerance
  return { unit: 'ms', growth: 0, slack: Math.max(timeMs, percentile(values, 0.5)) }
}

/** Whether a metric grows significantly faster than allowed. */
export function grows({ trend, tolerated }: Growth): boolean {
  return trend.low > tolerated
}

/** Checks for requests that fail outside fault windows. A shared machine may cause a few rejections. */
export function checkRequests({ entries, faults }: SoakHistory): Finding {
  const failures = new Map<string, { count: number; readonly example: string }>()
  let [replied, failed] = [0, 0]
  for (const { atMs, outcomes, examples } of entries) {
    replied += outcomes.replied ?? 0
    if (faults.some((one) => atMs >= one.atMs && atMs <= one.untilMs + recoveryMs)) continue
    for (const [outcome, count] of Object.entries(outcomes)) {
      if (outcome === 'replied') continue
      failed += count
      const failure = failures.get(outcome) ?? { count: 0, example: examples[outcome] ?? '' }
      failure.count += count
      failures.set(outcome, failure)
    }
  }
  const words = [...failures].map(([code, { count, example }]) => `${count} ${code} (${example})`)
  return finding(
    `requests that failed more than ${recoveryMs / 1_000} s after a fault`,
    `${failed} of ${replied + failed}${words.length === 0 ? '' : `: ${words.join(', ')}`}`,
    `at most ${failedShareMax * 100} %, and some answered`,
    replied > 0 && failed <= (replied + failed) * failedShareMax,
  )
}

/** Checks for events that must never occur. */
export function checkEvents({ entries, faults }: SoakHistory): Finding[] {
  const sum = (of: (entry: SoakEntry) => number): number =>
    entries.reduce((total, entry) => total + of(entry), 0)
  const [received, misplaced] = [sum((one) => one.received), sum((one) => one.misplaced)]
  const broken = sum((one) => one.broken)
  const nowMs = entries.at(-1)?.atMs ?? 0
  const wasKilled = (node: string, atMs: number): boolean =>
    faults.some(
      (one) =>
        one.kind === 'killed' &&
        one.node === node &&
        atMs >= one.atMs &&
        atMs <= one.untilMs + recoveryMs,
    )
  const deaths = entries.flatMap(({ node, atMs, deaths }) =>
    deaths.filter((of) => !wasKilled(of, atMs)).map((of) => `${of} by ${node}`),
  )
  return [
    finding(
      'duplicated, reordered or lost messages',
      `${misplaced} of ${received}`,
      '0, and some received',
      misplaced === 0 && received > 0,
    ),
    // A fault that hits nothing proves nothing.
    finding(
      'connections and packets that faults have hit',
      broken,
      'above 0',
      broken > 0 || !faults.some(({ kind, untilMs }) => kind === 'broken' && untilMs < nowMs),
    ),
    finding(
      'live nodes that were declared dead',
      deaths.join(', ') || 'none',
      'none',
      deaths.length === 0,
    ),
  ]
}

/** Returns one finding per metric, for the node where it grows most; all tables share one finding. */
export function checkGrowth(growths: readonly Growth[]): Finding[] {
  const kindOf = ({ figure }: Growth): string => (figure.startsWith('table ') ? 'tables' : figure)
  return [...Map.groupBy(growths, kindOf)].map(([kind, all]) => {
    const over = ({ trend, tolerated }: Growth): number => trend.low / tolerated
    const worst = all.reduce((most, one) => (over(one) > over(most) ? one : most))
    const { figure, node, trend, tolerated, unit } = worst
    const per = `${unit} per hour`.trim()
    const of = kind === 'tables' ? `${figure} of ${node}` : node
    const range = `${short(trend.low)} to ${short(trend.high)}`
    return finding(
      `growth: ${kind}`,
      `${of}: ${short(trend.slope)} ${per}, confidence interval ${range}`,
      `not significantly above ${short(tolerated)}`,
      !all.some(grows),
    )
  })
}

function short(value: number): string {
  return Number.isFinite(value) ? String(Number(value.toPrecision(3))) : 'unknown'
}

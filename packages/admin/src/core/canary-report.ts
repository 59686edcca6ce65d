import type { CanaryCounts, MethodCounts, Outage } from '@nodosum/kernel/internal'
import type { MemberState } from './node-report.ts'

export interface CanaryLimits {
  /** How far a method's failure rate may exceed that of the other nodes, from 0 to 1. */
  readonly errors: number
  /** The number of calls that the canary must take part in before it can fail. Calls that avoid it count too. */
  readonly calls: number
}

/** The response of `/api/v1/canary`: how the canary's calls compare with those of the other nodes. */
export interface CanaryReport {
  readonly canaries: readonly {
    readonly node: string
    readonly bootId: string
    readonly state: MemberState
  }[]
  /** Calls to the canary that have ended, and those of them that failed. */
  readonly calls: number
  readonly failed: number
  /** Reasons to roll back. */
  readonly failures: readonly string[]
  /** Reasons against a pass that do not justify a rollback. */
  readonly doubts: readonly string[]
  /** Methods of the canary's applications that were called only on other nodes. */
  readonly untested: readonly string[]
  /** Members that did not respond this time. */
  readonly silent: readonly string[]
  /** Members that cannot count all their calls, each with the reason. */
  readonly unobserved: readonly string[]
}

/** Fewer failures of one method may be chance. */
const failuresMin = 5
/** Standard deviations of confidence. It is high, because every method is tested again at every poll. */
const deviations = 3
/** The probability below which a run of failures is not chance. With the default limit, that takes 5 failures. */
const chanceMax = 1e-6
/** Callers eject a node whose failure rate is this far above that of its peers. */
const ejectedExcess = 0.25
const noHandler = 'ERR_NODOSUM_NO_HANDLER'
const noCalls = { calls: 0, failed: 0, running: 0 }

/** Compares each method separately, so that a busy healthy method cannot hide a broken one. */
export function compareCalls(
  nodes: readonly CanaryCounts[],
  canaryApplications: ReadonlySet<string>,
  limits: CanaryLimits,
): Pick<CanaryReport, 'calls' | 'failed' | 'failures' | 'doubts' | 'untested'> {
  const rows = mergeCounts(nodes)
  const sum = (side: MethodCounts['side'], count: 'calls' | 'failed'): number =>
    [...rows.values()].reduce((total, row) => total + (row.side === side ? row[count] : 0), 0)
  const callsNeeded = limits.calls - sum('to', 'calls') - sum('from', 'calls')
  const outages = nodes.flatMap((node) => node.outages ?? [])
  const failures: string[] = []
  const doubts: string[] = []
  const untested: string[] = []
  for (const row of rows.values()) {
    const { side, calls, failed, running } = row
    const name = nameOf(row)
    if (side === 'others') {
      if (canaryApplications.has(row.application) && !rows.has(`to ${name}`)) untested.push(name)
      continue
    }
    const others = rows.get(`others ${name}`) ?? noCalls
    const baseline = others.failed / Math.max(1, others.calls)
    const isMissing = row.error === noHandler && failed === calls
    // Callers avoid a canary that fails or lacks a method, so it may never get the calls that are needed.
    const isAvoided = side === 'to' && failed >= (baseline + ejectedExcess) * calls
    const mayFail = (isAvoided ? others.calls : 0) >= callsNeeded
    const outage = outages.find(
      (one) =>
        side === 'to' &&
        nameOf(one) === name &&
        others.calls >= callsNeeded &&
        isBeyondChance(one, others, limits),
    )
    if (outage !== undefined) {
      failures.push(
        `${name}: ${outage.failed} of ${outage.calls} recent calls to the canary failed (${outage.error}), against ${others.failed} of ${others.calls} elsewhere`,
      )
    } else if (failed > (baseline + limits.errors) * calls) {
      const noise = deviations * Math.sqrt(calls * baseline * (1 - baseline))
      // A missing method is not chance, and callers rarely ask for it again.
      const isRemoved = side === 'to' && isMissing && others.calls - others.failed >= failuresMin
      const isCertain =
        mayFail && (isRemoved || failed >= failuresMin) && failed > baseline * calls + noise
      const text = `${name}: ${failed} of ${calls} calls ${side} the canary failed (${row.error}), against ${others.failed} of ${others.calls} elsewhere`
      if (isCertain) failures.push(text)
      else doubts.push(`${text}; too few to decide`)
    } else if (running > calls) {
      doubts.push(
        `${name}: ${running} of ${running + calls} calls ${side} the canary have not finished`,
      )
    }
  }
  return { calls: sum('to', 'calls'), failed: sum('to', 'failed'), failures, doubts, untested }
}

function isBeyondChance(
  { calls, failed, otherCalls, otherFailed }: Outage,
  others: typeof noCalls,
  { errors }: CanaryLimits,
): boolean {
  // The receiver of messages does not see the other nodes, so only their totals can rule out a common cause.
  const isComparable =
    otherCalls >= failuresMin || (others.calls >= failuresMin && others.failed < failed / 2)
  if (failed < failuresMin || !isComparable) return false
  const limit =
    errors +
    Math.max(others.failed / Math.max(1, others.calls), otherFailed / Math.max(1, otherCalls))
  const rate = failed / calls
  // This is the Chernoff bound for a node whose true rate is the limit.
  const successes = failed === calls ? 0 : (calls - failed) * Math.log((1 - limit) / (1 - rate))
  return rate > limit && Math.exp(failed * Math.log(limit / rate) + successes) < chanceMax
}

function mergeCounts(nodes: readonly CanaryCounts[]): ReadonlyMap<string, MethodCounts> {
  const rows = new Map<string, MethodCounts>()
  for (const row of nodes.flatMap(({ methods }) => methods)) {
    const key = `${row.side} ${nameOf(row)}`
    const sum = rows.getOrInsert(key, { ...row, ...noCalls })
    for (const count of ['calls', 'failed', 'running'] as const) sum[count] += row[count]
    sum.error ??= row.error
  }
  return rows
}

function nameOf({ application, method }: MethodCounts | Outage): string {
  return method === null ? application : `${application}/${method}`
}

import type { CanaryReport } from '@nodosum/admin/internal'

const pollIntervalMs = 1_000

/** Extra polls for a last report that is incomplete, so that one pause does not void a long analysis. */
const extraPollsMax = 10

/** Callers try a method that failed on the canary only every few seconds, so less time may show nothing. */
const probesMs = 10_000

export interface AnalysisSettings {
  readonly minutes: number
  readonly calls: number
  readonly allowUnobserved?: boolean
}

interface AnalysisDependencies {
  poll(): Promise<CanaryReport>
  nowMs(): number
  sleep(ms: number): Promise<unknown>
}

export interface Analysis {
  readonly result: 'passed' | 'failed' | 'inconclusive'
  readonly reasons: readonly string[]
  readonly report: CanaryReport
}

/** Polls until the canary fails or the time is up. @throws the error of the first poll, such as a wrong token */
export async function analyse(
  settings: AnalysisSettings,
  { poll, nowMs, sleep }: AnalysisDependencies,
): Promise<Analysis> {
  /** The process of each canary node when it was first seen running. */
  const bootIds = new Map<string, string>()
  let report = await poll()
  let pollErrors: readonly string[] = []
  const probedMs = nowMs() + probesMs
  const endMs = nowMs() + settings.minutes * 60_000
  for (let extraPolls = 0, isLast = settings.minutes === 0; ;) {
    for (const { node, bootId, state } of report.canaries) {
      if (state !== 'failed' && state !== 'left' && !bootIds.has(node)) bootIds.set(node, bootId)
    }
    const failures = [...crashesOf(report, bootIds), ...report.failures]
    if (failures.length > 0) return { result: 'failed', reasons: failures, report }
    const gaps = [...pollErrors, ...report.silent.map((node) => `${node} is not responding`)]
    if (isLast && (gaps.length === 0 || ++extraPolls > extraPollsMax)) {
      const reasons = [...gaps, ...doubtsOf(report, bootIds, settings)]
      return { result: reasons.length === 0 ? 'passed' : 'inconclusive', reasons, report }
    }
    await sleep(pollIntervalMs)
    const polledMs = nowMs()
    try {
      report = await poll()
      pollErrors = []
    } catch (error) {
      pollErrors = [(error as Error).message]
    }
    const isOpen = report.doubts.length + report.untested.length > 0
    isLast = polledMs >= Math.max(endMs, isOpen ? probedMs : 0)
  }
}

function crashesOf({ canaries }: CanaryReport, bootIds: ReadonlyMap<string, string>): string[] {
  return canaries.flatMap(({ node, bootId, state }) => {
    if (!bootIds.has(node)) return []
    if (bootIds.get(node) !== bootId) return `${node} restarted`
    return state === 'failed' ? `${node} failed` : []
  })
}

function doubtsOf(
  report: CanaryReport,
  bootIds: ReadonlyMap<string, string>,
  settings: AnalysisSettings,
): string[] {
  const { canaries, calls, unobserved } = report
  const doubts = [...report.doubts]
  if (bootIds.size === 0) doubts.push('no running node has the tag')
  // An operator may have rolled back already, and a second `rollout undo` would restore the canary.
  for (const node of bootIds.keys()) {
    if (!canaries.some((one) => one.node === node && one.state !== 'left'))
      doubts.push(`${node} has left`)
  }
  for (const { node, state } of canaries) {
    if (state === 'failed') doubts.push(`${node} failed before it could be watched`)
    if (state === 'draining') doubts.push(`${node} is draining`)
  }
  if (calls < settings.calls)
    doubts.push(`the canary got ${calls} calls, fewer than --calls ${settings.calls}`)
  if (unobserved.length > 0 && settings.allowUnobserved !== true) {
    doubts.push(
      `cannot count the calls of ${unobserved.join(', ')}; --allow-unobserved ignores them`,
    )
  }
  return doubts
}

/** Sums the reports of a load test's processes, and formats them. */
import { duration, milliseconds } from '../format.ts'
import { joinLines, paint, table } from '../output.ts'
import { networkRemarks } from './network-faults.ts'
import { latencyBoundsMs, type Report } from './protocol.ts'
import { quantileOf } from './quantile.ts'

interface Totals {
  readonly answered: number
  readonly failed: number
  readonly failedByCode: Readonly<Record<string, number>>
  /** Of the answered calls; null if there are none. */
  readonly latencyMs: Readonly<Record<'p50' | 'p99' | 'max', number | null>>
  readonly connections: number
  readonly pairsThroughHubs: number
  readonly relayedPairs: number
  /** Problems of the network. They do not fail the test, because the calls have found another way. */
  readonly networkRemarks: readonly string[]
  readonly cpuMs: number
  /** The mean resident memory of a process. */
  readonly memoryMiB: number
}

export interface Result extends Totals {
  readonly passed: boolean
  readonly problems: readonly string[]
  readonly machines: number
  readonly processes: number
  readonly durationMs: number
  readonly memoryMiBPerHour: number | null
}

export interface MemorySample {
  readonly atMs: number
  readonly mib: number
}

/** In a shorter run, the growth of the heap to its working size would look like a leak. */
const trendMinMs = 600_000

function sum<Item>(items: readonly Item[], read: (item: Item) => number): number {
  return items.reduce((total, item) => total + read(item), 0)
}

export function totalsOf(reports: readonly Report[]): Totals {
  const counts = (reports[0]?.latencies ?? []).map((_, at) =>
    sum(reports, ({ latencies }) => latencies[at] ?? 0),
  )
  const answered = sum(counts, Number)
  const quantile = (share: number): number | null => {
    const ms = quantileOf(counts, latencyBoundsMs, share)
    return ms === null ? null : Math.round(ms)
  }
  const failedByCode: Record<string, number> = {}
  for (const [code, count] of reports.flatMap(({ failed }) => Object.entries(failed)))
    failedByCode[code] = (failedByCode[code] ?? 0) + count
  return {
    answered,
    failed: sum(Object.values(failedByCode), Number),
    failedByCode,
    latencyMs: { p50: quantile(0.5), p99: quantile(0.99), max: quantile(1) },
    connections: Math.round(sum(reports, ({ connections }) => connections) / 2),
    pairsThroughHubs: Math.round(sum(reports, ({ peersThroughHubs }) => peersThroughHubs) / 2),
    relayedPairs: Math.round(sum(reports, ({ relayedPeers }) => relayedPeers) / 2),
    networkRemarks: networkRemarks(reports.flatMap(({ networkFaults }) => networkFaults)),
    cpuMs: Math.round(sum(reports, ({ cpuMs }) => cpuMs)),
    memoryMiB: sum(reports, ({ memoryMiB }) => memoryMiB / reports.length),
  }
}

/** The least-squares slope over the second half of the run, in MiB per hour; null if the run is too short. */
export function trendOf(samples: readonly MemorySample[]): number | null {
  const endMs = samples.at(-1)?.atMs ?? 0
  if (endMs < trendMinMs) return null
  const late = samples.filter(({ atMs }) => atMs >= endMs / 2)
  const meanMs = sum(late, ({ atMs }) => atMs) / late.length
  const spread = sum(late, ({ atMs }) => (atMs - meanMs) ** 2)
  return (3_600_000 * sum(late, ({ atMs, mib }) => (atMs - meanMs) * mib)) / spread
}

export function progressLine(atMs: number, totals: Totals): string {
  const { answered, failed, latencyMs, connections, memoryMiB } = totals
  const p99 = milliseconds(latencyMs.p99) || 'unknown'
  return `${Math.floor(atMs / 1_000)} s: ${answered} answered (${Math.round((1_000 * answered) / atMs)} a second), ${failed} failed, p99 ${p99}, ${connections} connection${connections === 1 ? '' : 's'}, ${Math.round(memoryMiB)} MiB per process`
}

export function verdictOf(problems: readonly string[]): string {
  return problems.length === 0 ? 'PASSED' : `FAILED: ${problems.join('; ')}.`
}

export function renderResult(result: Result): string {
  const { answered, failed, cpuMs, durationMs, memoryMiBPerHour: trend } = result
  const verdict = paint(result.passed ? 'green' : 'red', verdictOf(result.problems))
  const remarks = result.networkRemarks.map((remark) => paint('yellow', remark))
  if (answered + failed === 0) return joinLines([...remarks, verdict])
  const rows = [
    ['machines', String(result.machines)],
    ['processes', String(result.processes)],
    ['duration', duration(durationMs)],
    ['answered calls', `${answered}, or ${Math.round((1_000 * answered) / durationMs)} a second`],
    ['failed calls', String(failed)],
    ...Object.entries(result.failedByCode).map(([code, count]) => [`  ${code}`, String(count)]),
    ...Object.entries(result.latencyMs).map(([name, ms]) => [`latency, ${name}`, milliseconds(ms)]),
    ['connections', String(result.connections)],
    ['pairs through hubs', String(result.pairsThroughHubs)],
    ['relayed pairs', String(result.relayedPairs)],
    [
      'CPU time',
      `${milliseconds(cpuMs / Math.max(1, answered))} per answered call, ${(cpuMs / durationMs).toFixed(2)} cores in all`,
    ],
    ['memory', `${Math.round(result.memoryMiB)} MiB per process`],
    [
      'trend of memory',
      trend === null
        ? `needs a run of ${duration(trendMinMs)}`
        : `${trend.toFixed(1)} MiB an hour per process`,
    ],
  ]
  return joinLines([table(['WHOLE CLUSTER', 'RESULT'], rows), '', ...remarks, verdict])
}

import type { History, Signals } from './cluster-report.ts'
import type { DeliveryIncident } from './delivery-incidents.ts'
import { type LatencyScale, quantileMs, slowestMsOf } from './latency.ts'
import { retainedS } from './sample-ring.ts'
import { columnOf, latencyOf } from './samples.ts'

interface Second {
  readonly at: number
  answered: number
  failed: number
  resent: number
  unknown: number
  slowestMs: number
  busiest: number
  busiestNode: string | null
  readonly latency: number[]
}

/** The samples of all nodes, aggregated per second. */
export class SignalHistory {
  readonly #seconds = new Map<number, Second>()
  #boundsMs: readonly number[] = []
  #reportedSecond = Number.NEGATIVE_INFINITY
  #revision = 0

  /** Adds one node's sample. The caller must not add the same sample twice. */
  add(report: LatencyScale & { readonly nodeId: string }, second: number, row: Float32Array): void {
    this.#boundsMs = report.latencyBoundsMs
    if (second <= this.#reportedSecond) this.#revision += 1
    const sum = this.#secondAt(second)
    sum.slowestMs = Math.max(sum.slowestMs, slowestMsOf(report))
    sum.answered += columnOf(row, 'answered')
    sum.failed += columnOf(row, 'failed')
    sum.resent += columnOf(row, 'resent')
    sum.unknown += columnOf(row, 'unknown')
    const busy = columnOf(row, 'busy')
    if (busy >= sum.busiest) {
      sum.busiest = busy
      sum.busiestNode = report.nodeId
    }
    for (const [bucket, count] of latencyOf(row).entries()) {
      sum.latency[bucket] = (sum.latency[bucket] ?? 0) + count
    }
  }

  /** Like `at`, for a report. A client that has appended earlier seconds learns whether those have changed. */
  latest(second: number): Signals {
    this.#reportedSecond = second
    return { ...this.at(second), ...(this.#revision > 0 && { revision: this.#revision }) }
  }

  /** Returns the stats for one second; zeros if there is no sample. */
  at(second: number): Signals {
    const sum = this.#seconds.get(second)
    const within = (share: number): number | null =>
      quantileMs(sum?.latency ?? [], this.#boundsMs, share, sum?.slowestMs)
    return {
      atMs: (second + 1) * 1_000,
      answeredPerS: sum?.answered ?? 0,
      failedPerS: sum?.failed ?? 0,
      p50Ms: within(0.5),
      p99Ms: within(0.99),
      busiest: sum?.busiest ?? 0,
      busiestNode: sum?.busiestNode ?? null,
    }
  }

  /** The seconds in which requests were resent, calls failed or outcomes became unknown. */
  get incidents(): readonly DeliveryIncident[] {
    return [...this.#seconds.values()]
      .filter(({ resent, failed, unknown }) => resent > 0 || failed > 0 || unknown > 0)
      .map(({ at, resent, failed, unknown }) => ({
        atMs: (at + 1) * 1_000,
        resent,
        failed,
        unknown,
      }))
  }

  /** Returns every second from the first sample through `last`. */
  history(last: number): History {
    const first = Math.max(last - retainedS + 1, Math.min(last, ...this.#seconds.keys()))
    const all = Array.from({ length: last - first + 1 }, (_, index) => this.at(first + index))
    return {
      atMs: all.map(({ atMs }) => atMs),
      answeredPerS: all.map(({ answeredPerS }) => answeredPerS),
      failedPerS: all.map(({ failedPerS }) => failedPerS),
      p50Ms: all.map(({ p50Ms }) => p50Ms),
      p99Ms: all.map(({ p99Ms }) => p99Ms),
      busiest: all.map(({ busiest }) => busiest),
    }
  }

  #secondAt(at: number): Second {
    const known = this.#seconds.get(at)
    if (known !== undefined) return known
    const added: Second = {
      at,
      answered: 0,
      failed: 0,
      resent: 0,
      unknown: 0,
      slowestMs: 0,
      busiest: 0,
      busiestNode: null,
      latency: [],
    }
    this.#seconds.set(at, added)
    for (const each of this.#seconds.keys()) if (each <= at - retainedS) this.#seconds.delete(each)
    return added
  }
}

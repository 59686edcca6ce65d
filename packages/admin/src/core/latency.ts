import type { NodeReport } from './node-report.ts'

export type LatencyScale = Pick<NodeReport, 'latencyBoundsMs' | 'slowest'>

/** The longest recent request of a node; 0 if it is unknown. */
export function slowestMsOf(report: LatencyScale | undefined): number {
  return report?.slowest[0]?.tookMs ?? 0
}

/**
 * Estimates a latency quantile from histogram buckets. Returns null for an empty histogram.
 *
 * @param boundsMs upper bounds of the buckets; `counts.at(-1)` counts the calls above the last bound
 * @param slowestMs no call took longer. Otherwise timeouts just above a bound would seem to last until the next one
 */
export function quantileMs(
  counts: readonly number[],
  boundsMs: readonly number[],
  share: number,
  slowestMs = 0,
): number | null {
  const total = counts.reduce((sum, count) => sum + count, 0)
  if (total <= 0) return null
  let seen = 0
  for (const [bucket, endMs] of boundsMs.entries()) {
    const inside = counts[bucket] ?? 0
    if (seen + inside >= share * total) {
      // Interpolate linearly within the bucket, as Prometheus does.
      const beginMs = bucket === 0 ? 0 : (boundsMs[bucket - 1] ?? 0)
      const lastMs = slowestMs > beginMs ? Math.min(endMs, slowestMs) : endMs
      return beginMs + ((share * total - seen) / inside) * (lastMs - beginMs)
    }
    seen += inside
  }
  return boundsMs.at(-1) ?? null
}

/** Adds histograms bucket by bucket. */
export function sumBuckets(histograms: readonly ArrayLike<number>[]): number[] {
  const length = Math.max(0, ...histograms.map((one) => one.length))
  return Array.from({ length }, (_, at) => histograms.reduce((sum, one) => sum + (one[at] ?? 0), 0))
}

import { sumBuckets } from './latency.ts'
import type { ApplicationReport, ResourceUsage } from './node-report.ts'

/** The fixed columns of a sample. The request latency buckets follow them. */
export const sampleColumns = [
  'answered',
  'failed',
  'resent',
  'unknown',
  'busy',
  'blockedMs',
  'heapMB',
] as const

export type SampleColumn = (typeof sampleColumns)[number]

/** Reads one column of a row; 0 if the row does not have it. */
export function columnOf(row: ArrayLike<number>, name: SampleColumn): number {
  return row[sampleColumns.indexOf(name)] ?? 0
}

/** The latency buckets of a row. */
export function latencyOf(row: Float32Array): Float32Array {
  return row.subarray(sampleColumns.length)
}

/** Counters summed over all applications of a node. */
export type Totals = Pick<
  ApplicationReport,
  'answered' | 'failed' | 'resent' | 'unknown' | 'latency'
>

export function sumOf<Key extends string | number>(
  rows: readonly Record<Key, number>[],
  key: Key,
): number {
  return rows.reduce((sum, row) => sum + row[key], 0)
}

export function totalsOf(applications: Readonly<Record<string, ApplicationReport>>): Totals {
  const all = Object.values(applications)
  return {
    answered: sumOf(all, 'answered'),
    failed: sumOf(all, 'failed'),
    resent: sumOf(all, 'resent'),
    unknown: sumOf(all, 'unknown'),
    latency: sumBuckets(all.map(({ latency }) => latency)),
  }
}

/** Builds the sample for one second: counter deltas plus process gauges. */
export function sampleOf(
  before: Totals,
  after: Totals,
  room: Pick<ResourceUsage, 'busy' | 'blockedMs' | 'heapBytes'>,
): readonly number[] {
  return [
    after.answered - before.answered,
    after.failed - before.failed,
    after.resent - before.resent,
    after.unknown - before.unknown,
    room.busy,
    room.blockedMs,
    room.heapBytes / 1e6,
    ...after.latency.map((count, bucket) => count - (before.latency[bucket] ?? 0)),
  ]
}

import type { HistogramSnapshot } from '@nodosum/kernel/internal'
import type { MetricsSnapshot } from '../ports.ts'

/** A snapshot of the Node.js runtime. */
export interface RuntimeStats {
  /** Unix time in milliseconds. */
  readonly wallMs: number
  /** Bytes by type, such as `rss`. */
  readonly memoryBytes: Readonly<Record<string, number>>
  readonly loopActiveMs: number
  readonly loopIdleMs: number
  /** The number of timers, sockets and other resources that keep the process alive. */
  readonly resources: number
}

/** The snapshots from which the metrics of one scrape are computed. */
export interface Reading {
  readonly node: string
  readonly snapshot: MetricsSnapshot
  readonly runtime: RuntimeStats
}

export type Labels = Readonly<Record<string, string>>

export interface Sample {
  readonly labels: Labels
  readonly value: number | HistogramSnapshot
}

/** A metric definition and the function that reads it. */
export interface Metric {
  readonly name: string
  readonly type: 'counter' | 'gauge' | 'histogram'
  readonly help: string
  /** Label names. Default: none. */
  readonly labels?: readonly string[]
  /** How values above a label's cardinality limit are merged. Default: `sum`. */
  readonly merge?: 'sum' | 'max'
  /** Set if the source already limits the label values, so that they are not merged again. */
  readonly isBounded?: boolean
  /**
   * How prom-client's `AggregatorRegistry` combines the values of several workers. `store` is `max` for a
   * shared store, otherwise `sum`. Default: `max` for a gauge, otherwise `sum`.
   */
  readonly aggregator?: 'sum' | 'min' | 'store'
  /** Returns no samples if the snapshot lacks the relevant layer. */
  readonly samples: (reading: Reading) => readonly Sample[]
}

/** A metric that is read from each of several parts of a node, such as its applications. */
interface PartMetric<Part> extends Omit<Metric, 'samples'> {
  readonly samples: (part: Part, reading: Reading) => readonly Sample[]
}

/** Gives each part its own series. The labels that identify it precede those of a metric. */
export function perPart<Part>(
  names: readonly string[],
  partsOf: (snapshot: MetricsSnapshot) => readonly (readonly [Labels, Part])[],
  metrics: readonly PartMetric<Part>[],
): readonly Metric[] {
  return metrics.map((metric) => ({
    ...metric,
    labels: [...names, ...(metric.labels ?? [])],
    samples: (reading) =>
      partsOf(reading.snapshot).flatMap(([own, part]) =>
        metric
          .samples(part, reading)
          .map(({ labels, value }) => ({ labels: { ...own, ...labels }, value })),
      ),
  }))
}

/** Like `perPart`, for stats that are keyed by application. */
export function perApplication<Stats>(
  statsOf: (snapshot: MetricsSnapshot) => Readonly<Record<string, Stats>> | undefined,
  metrics: readonly PartMetric<Stats>[],
): readonly Metric[] {
  const partsOf = (snapshot: MetricsSnapshot): [Labels, Stats][] =>
    Object.entries(statsOf(snapshot) ?? {}).map(([application, stats]) => [{ application }, stats])
  return perPart(['application'], partsOf, metrics)
}

/** Returns one series without labels, or no series if the value is undefined. */
export function single(value: number | HistogramSnapshot | undefined): readonly Sample[] {
  return value === undefined ? [] : [{ labels: {}, value }]
}

/** Returns one series per key, with the key as the label value. */
export function by(
  label: string,
  values: Readonly<Record<string, number>> | undefined,
): readonly Sample[] {
  return Object.entries(values ?? {}).map(([key, value]) => ({ labels: { [label]: key }, value }))
}

/** Converts a histogram from milliseconds to seconds, the Prometheus base unit. */
export function inSeconds(histogram: HistogramSnapshot | undefined): HistogramSnapshot | undefined {
  if (histogram === undefined) return undefined
  const { bounds, counts, sum } = histogram
  return { bounds: bounds.map((bound) => bound / 1_000), counts, sum: sum / 1_000 }
}

/** Shortens error code keys: `ERR_NODOSUM_REQUEST_TIMEOUT` becomes `request_timeout`. */
export function byReason(counts: Readonly<Record<string, number>>): Record<string, number> {
  return Object.fromEntries(
    Object.entries(counts).map(([code, count]) => [
      code.replace('ERR_NODOSUM_', '').toLowerCase(),
      count,
    ]),
  )
}

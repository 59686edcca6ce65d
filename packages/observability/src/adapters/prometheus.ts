import { performance } from 'node:perf_hooks'
import type { Labels, Metric, RuntimeStats, Sample } from '../core/metric.ts'
import { metricCatalog, samplesOf } from '../core/metric-catalog.ts'
import { formatFamily, type MetricFamily, type Series } from '../core/text-format.ts'
import type { MetricsSource } from '../ports.ts'

/** The registry methods that Nodosum uses. Any version of prom-client or `@prometheus-io/client` works. */
export interface MetricsRegistry {
  registerMetric(metric: never): void
  removeSingleMetric(name: string): void
}

/**
 * Renders a node's metrics in the Prometheus text format, for any web server. Serve it as `text/plain`:
 * Prometheus 3 rejects other content types.
 */
export async function metricsText(source: MetricsSource): Promise<string> {
  const families = await Promise.all(scrapedMetrics(source).map((metric) => metric.get()))
  return families.map(formatFamily).join('\n')
}

/**
 * Adds a node's metrics to your own registry, so that one scrape covers both. Values are read on each scrape.
 * A registry can hold only one node.
 *
 * @returns a function that removes the metrics; call it when the node closes
 * @throws a prom-client error if the registry already has them
 */
export function registerMetrics(source: MetricsSource, registry: MetricsRegistry): () => void {
  for (const metric of scrapedMetrics(source)) registry.registerMetric(metric as never)
  return () => {
    for (const { name } of metricCatalog) registry.removeSingleMetric(name)
  }
}

function scrapedMetrics(source: MetricsSource): ScrapedMetric[] {
  const { id = '', cluster } = source
  let samples: ReadonlyMap<string, readonly Sample[]> | null = null
  const read = (): ReadonlyMap<string, readonly Sample[]> => {
    if (samples !== null) return samples
    const snapshot = { health: source.health?.(), ...source.metrics() }
    samples = samplesOf({ node: id, snapshot, runtime: readRuntimeStats() })
    // A registry collects all metrics in one tick, so keep the snapshot only until the next microtask.
    queueMicrotask(() => {
      samples = null
    })
    return samples
  }
  const common: Labels = cluster === undefined ? {} : { cluster }
  return metricCatalog.map((metric) => new ScrapedMetric(metric, common, read))
}

/**
 * A metric that reads its values at scrape time. It implements prom-client's interface instead of extending
 * its classes, because those store their own counts and the application provides prom-client.
 */
class ScrapedMetric {
  readonly help: string
  type: Metric['type']
  #name: string
  readonly #metric: Metric
  readonly #read: () => ReadonlyMap<string, readonly Sample[]>
  readonly #common: Labels

  /**
   * @param common labels added to every series
   * @param read returns the samples of the current scrape, by metric name
   */
  constructor(metric: Metric, common: Labels, read: () => ReadonlyMap<string, readonly Sample[]>) {
    this.help = metric.help
    this.type = metric.type
    this.#name = metric.name
    this.#metric = metric
    this.#common = common
    this.#read = read
  }

  get name(): string {
    return this.#name
  }

  /**
   * An OpenMetrics registry strips `_total` from a counter's family name. If that name is taken, the counter
   * is declared as a gauge instead: its series keep their name, and the type is valid in both formats.
   */
  set name(name: string) {
    const isTaken = metricCatalog.some((other) => other !== this.#metric && other.name === name)
    if (isTaken) this.type = 'gauge'
    else this.#name = name
  }

  get aggregator(): 'sum' | 'min' | 'max' {
    const { type, aggregator = type === 'gauge' ? 'max' : 'sum' } = this.#metric
    if (aggregator !== 'store') return aggregator
    return this.#read().get('nodosum_store_shared')?.[0]?.value === 1 ? 'max' : 'sum'
  }

  async get(): Promise<MetricFamily & { readonly aggregator: string }> {
    const { name, help, type, aggregator } = this
    const samples = this.#read().get(this.#metric.name) ?? []
    const values = samples.flatMap((sample) => this.#values(sample))
    return { name, help, type, aggregator, values }
  }

  /** Does nothing: the counters belong to the node and are monotonic. */
  reset(): void {}

  #values({ labels: own, value }: Sample): Series[] {
    const labels = { ...this.#common, ...own }
    if (typeof value === 'number') return [{ labels, value }]
    const { bounds, counts, sum } = value
    let count = 0
    const buckets = counts.map((inBucket, bucket): Series => {
      count += inBucket
      const le = bounds[bucket] ?? '+Inf'
      return { labels: { ...labels, le }, value: count, metricName: `${this.name}_bucket` }
    })
    return [
      ...buckets,
      { labels, value: sum, metricName: `${this.name}_sum` },
      { labels, value: count, metricName: `${this.name}_count` },
    ]
  }
}

function readRuntimeStats(): RuntimeStats {
  const { rss, heapTotal, heapUsed, external, arrayBuffers } = process.memoryUsage()
  const { active, idle } = performance.eventLoopUtilization()
  return {
    wallMs: Date.now(),
    memoryBytes: {
      rss,
      heap_total: heapTotal,
      heap_used: heapUsed,
      external,
      array_buffers: arrayBuffers,
    },
    loopActiveMs: active,
    loopIdleMs: idle,
    resources: process.getActiveResourcesInfo().length,
  }
}

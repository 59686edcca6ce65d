/**
 * Metrics are read, not reported: the layers count in plain numbers, which are formatted at a scrape. Unlike with
 * prom-client's counters, a message costs only an addition, and `node.metrics()` and Prometheus never disagree.
 *
 * Reading the clock costs more than counting, so a lane measures the latency of one message at a time. That latency
 * ends when the sender learns that the handler has started, because the clocks of two machines differ.
 *
 * Unless `peerMetrics` is set, a series has the label `peer` only while that peer has a problem, such as an open
 * breaker. With it on each counter, 100 nodes with 10 applications would have 99,000 series for each metric.
 */

import { applicationMetrics } from './application-metrics.ts'
import { connectionMetrics, relayMetrics } from './connection-metrics.ts'
import { hubMetrics } from './hub-metrics.ts'
import { jobMetrics, storeMetrics } from './job-metrics.ts'
import { LabelLimits } from './label-limits.ts'
import { membershipMetrics } from './membership-metrics.ts'
import { methodMetrics } from './method-metrics.ts'
import { by, type Metric, type Reading, type Sample } from './metric.ts'
import { peerMetrics } from './peer-metrics.ts'
import { auditMetrics, healthMetrics, processMetrics } from './process-metrics.ts'
import { quorumMetrics } from './quorum-metrics.ts'
import { stateMetrics } from './state-metrics.ts'
import { topicMetrics } from './topic-metrics.ts'

/** All Nodosum metrics. */
export const metricCatalog: readonly Metric[] = [
  ...applicationMetrics,
  ...methodMetrics,
  ...peerMetrics,
  ...connectionMetrics,
  ...relayMetrics,
  ...hubMetrics,
  ...quorumMetrics,
  ...membershipMetrics,
  ...storeMetrics,
  ...jobMetrics,
  ...topicMetrics,
  ...stateMetrics,
  ...auditMetrics,
  ...healthMetrics,
  ...processMetrics,
  {
    name: 'nodosum_label_values_overflowed',
    type: 'gauge',
    help: "Applications, peers, topics and methods above their label's cardinality limit. Their series are merged as (other).",
    labels: ['label'],
    samples: ({ snapshot }) => by('label', new LabelLimits(snapshot).overflowed),
  },
]

/** Collects the samples of one scrape, by metric name. */
export function samplesOf(reading: Reading): ReadonlyMap<string, readonly Sample[]> {
  const limits = new LabelLimits(reading.snapshot)
  return new Map(
    metricCatalog.map((metric) => [metric.name, limits.apply(metric, metric.samples(reading))]),
  )
}

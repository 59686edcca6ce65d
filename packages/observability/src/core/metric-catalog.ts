import { applicationMetrics } from './application-metrics.ts'
import { auditMetrics } from './audit-metrics.ts'
import { connectionMetrics } from './connection-metrics.ts'
import { healthMetrics } from './health-metrics.ts'
import { jobMetrics } from './job-metrics.ts'
import { LabelLimits } from './label-limits.ts'
import { membershipMetrics } from './membership-metrics.ts'
import { by, type Metric, type Reading, type Sample } from './metric.ts'
import { peerMetrics } from './peer-metrics.ts'
import { processMetrics } from './process-metrics.ts'
import { quorumMetrics } from './quorum-metrics.ts'
import { relayMetrics } from './relay-metrics.ts'
import { stateMetrics } from './state-metrics.ts'
import { storeMetrics } from './store-metrics.ts'
import { topicMetrics } from './topic-metrics.ts'

/** All Nodosum metrics. */
export const metricCatalog: readonly Metric[] = [
  ...applicationMetrics,
  ...peerMetrics,
  ...connectionMetrics,
  ...relayMetrics,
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
    help: "Applications, peers and topics above their label's cardinality limit. Their series are merged as (other).",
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

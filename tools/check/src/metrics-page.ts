/** Generates `docs/metrics.md` from the metric catalogue. */

import {
  labelValuesMax,
  overflowValue,
} from '../../../packages/observability/src/core/label-limits.ts'
import { metricCatalog } from '../../../packages/observability/src/core/metric-catalog.ts'
import { metricsText } from '../../../packages/observability/src/index.ts'
import { snapshotOf } from '../../../packages/observability/test/snapshots.ts'

export async function metricsPage(cell: (text: string) => string): Promise<string> {
  const rows = metricCatalog.map(({ name, type, labels = [], help }) => {
    const names = labels.map((label) => `\`${label}\``).join(', ')
    return `| \`${name}\` | ${type} | ${names} | ${cell(help)} |`
  })
  const usual = await seriesOf({ nodes: 100, applications: 10 })
  const broken = await seriesOf({ nodes: 100, applications: 10, isBroken: true })
  return `# Metrics

Generated from the catalogue of \`@nodosum/observability\`: \`npm run reference\`.

\`await metricsText(node)\` returns these metrics in the Prometheus text format.
[The README](../packages/observability/README.md) shows how to serve them, and how to add them to your own
registry. Each series also has the label \`cluster\`. Counters start at 0 when the process starts.

In a cluster of 100 nodes with 10 applications, a node has **${usual} series**. If every peer fails for every
application, it has **${broken} series**. The labels \`application\`, \`peer\`, \`topic\` and \`method\` have at most
${labelValuesMax.application}, ${labelValuesMax.peer}, ${labelValuesMax.topic} and ${labelValuesMax.method} values. Further values are summed as \`${overflowValue}\`, and
\`nodosum_label_values_overflowed\` is above 0. Each method that a node serves adds 2 series, and 18 more from its first call on.

| metric | type | labels | meaning |
| --- | --- | --- | --- |
${rows.join('\n')}

## Breakdowns

| to see | query |
| --- | --- |
| active, failed and closed connections | \`nodosum_connections_active\`, and \`nodosum_connections_total\` with the \`state\` \`failed\` or \`closed\`; \`open\` counts those that became active |
| streams by application and type | \`nodosum_streams_opened_total\`, whose label \`kind\` is the type |
| messages by application and peer | \`nodosum_application_peer_messages_sent_total\` and \`nodosum_application_peer_messages_received_total\` |
| sizes by type | \`nodosum_message_size_bytes\` and \`nodosum_request_size_bytes\` |
| latency by application | \`nodosum_message_latency_seconds\` and \`nodosum_request_duration_seconds\` |
`
}

/** Counts the sample lines; each is one Prometheus series. */
async function seriesOf(cluster: Parameters<typeof snapshotOf>[0]): Promise<string> {
  const text = await metricsText({ cluster: 'shop', metrics: () => snapshotOf(cluster) })
  const lines = text.split('\n').filter((line) => line !== '' && !line.startsWith('#'))
  return lines.length.toLocaleString('en')
}

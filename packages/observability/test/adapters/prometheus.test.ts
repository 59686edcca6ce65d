import * as successor from '@prometheus-io/client'
import * as current from 'prom-client'
import * as older from 'prom-client-14'
import { describe, expect, it } from 'vitest'
import { formatFamily } from '../../src/core/text-format.ts'
import { metricsText, registerMetrics } from '../../src/index.ts'
import { snapshotOf } from '../snapshots.ts'

const node = {
  id: 'node-1',
  cluster: 'shop',
  metrics: () => snapshotOf({ nodes: 3, applications: 1 }),
}

describe('the Prometheus text', () => {
  it('has counters, gauges and histograms in base units, each with the cluster label', async () => {
    const text = await metricsText(node)
    const lines = text.split('\n')
    const labels = 'cluster="shop",application="application-1"'
    expect(lines).toContain('# TYPE nodosum_requests_total counter')
    expect(lines).toContain(`nodosum_requests_total{${labels},status="ok"} 8`)
    expect(lines).toContain(`nodosum_requests_total{${labels},status="request_timeout"} 1`)
    expect(lines).toContain('nodosum_cluster_size{cluster="shop"} 3')
    expect(lines).toContain('nodosum_certificate_expiry_timestamp_seconds{cluster="shop"} 9000')
    const request = 'nodosum_request_duration_seconds'
    expect(lines).toContain(`${request}_bucket{${labels},le="0.0025"} 0`)
    expect(lines).toContain(`${request}_bucket{${labels},le="0.005"} 1`)
    expect(lines).toContain(`${request}_bucket{${labels},le="30"} 1`)
    expect(lines).toContain(`${request}_bucket{${labels},le="+Inf"} 2`)
    expect(lines).toContain(`${request}_count{${labels}} 2`)
    expect(lines).toContain(`${request}_sum{${labels}} 40.003`)
  })

  it('has only the metrics of the layers in the snapshot', async () => {
    const { lanes } = snapshotOf({ nodes: 3, applications: 1 })
    const text = await metricsText({ metrics: () => ({ lanes }) })
    expect(text).toContain('nodosum_streams_active 10\n')
    expect(text).not.toMatch(/^nodosum_(messages|requests|cluster|connections|certificate|config)/m)
  })
})

/** The API that these clients share; their types differ. */
type Copy = Pick<typeof current, 'Counter' | 'Registry'>

describe.each<[string, Copy]>([
  ['@prometheus-io/client', successor as unknown as Copy],
  ['prom-client 15', current],
  ['prom-client 14', older as unknown as Copy],
])("an application's registry from %s", (_client, { Counter, Registry }) => {
  it("includes the node's metrics, read on each scrape, until they are removed", async () => {
    const registry = new Registry()
    new Counter({ name: 'orders_total', help: 'Orders.', registers: [registry] }).inc(7)
    let nodes = 3
    const metrics = () => snapshotOf({ nodes, applications: 1 })
    const remove = registerMetrics({ metrics }, registry)
    expect(await registry.metrics()).toContain('nodosum_cluster_size 3\n')
    nodes = 4
    const text = await registry.metrics()
    expect(text).toContain('nodosum_cluster_size 4\n')
    expect(text).toContain('orders_total 7\n')
    expect(text).not.toContain('process_cpu')
    remove()
    expect(await registry.metrics()).not.toContain('nodosum_')
  })

  it('takes one snapshot per scrape', async () => {
    const registry = new Registry()
    let snapshots = 0
    const metrics = () => {
      snapshots += 1
      return snapshotOf({ nodes: 3, applications: 1 })
    }
    registerMetrics({ metrics }, registry)
    await registry.metrics()
    expect(snapshots).toBe(1)
  })
})

it('metricsText writes the same text as a prom-client registry, including escapes', async () => {
  const source = { ...node, cluster: 'a"b\\c\nd' }
  const registry = new current.Registry()
  registerMetrics(source, registry)
  // Some values describe the process and change between two scrapes.
  const withoutValues = (text: string): string =>
    text.replaceAll(/^(nodosum_.*) [\d.e+-]+$/gm, '$1')
  expect(withoutValues(await metricsText(source))).toBe(withoutValues(await registry.metrics()))
})

it('writes infinite values as +Inf and -Inf', () => {
  const values = [1 / 0, -1 / 0, 1.5].map((value) => ({ labels: {}, value }))
  expect(formatFamily({ name: 'a', help: 'A.', type: 'gauge', values })).toBe(
    '# HELP a A.\n# TYPE a gauge\na +Inf\na -Inf\na 1.5\n',
  )
})

it('an OpenMetrics registry writes counters with a single `_total` suffix', async () => {
  const registry = new current.Registry<current.OpenMetricsContentType>()
  registry.setContentType(current.Registry.OPENMETRICS_CONTENT_TYPE)
  registerMetrics(node, registry)
  for (const _scrape of [1, 2]) {
    const text = await registry.metrics()
    expect(text).toContain('# TYPE nodosum_streams_leaked counter\n')
    expect(text).toContain('nodosum_streams_leaked_total{cluster="shop"} 0\n')
  }
})

it('OpenMetrics has the same series, unique families and valid help texts, also after a merge', async () => {
  const registry = new current.Registry<current.OpenMetricsContentType>()
  registry.setContentType(current.Registry.OPENMETRICS_CONTENT_TYPE)
  registerMetrics(node, registry)
  const series = (text: string) => text.match(/^nodosum_\S+/gm)
  for (const text of [
    await registry.metrics(),
    await current.Registry.merge([registry as never]).metrics(),
  ]) {
    const families = text.match(/^# TYPE \S+/gm)
    expect(families).toEqual([...new Set(families)])
    expect(series(text)).toEqual(series(await metricsText(node)))
    // OpenMetrics requires escaped quotes, and prom-client does not escape them.
    expect(text).not.toMatch(/^# HELP .*"/m)
  }
})

it.each([
  { isShared: false, pending: 8 },
  { isShared: true, pending: 4 },
])('AggregatorRegistry sums only what workers do not share: %o', async ({ isShared, pending }) => {
  const workers = [3, 2].map((nodes) => {
    const { stored, ...rest } = snapshotOf({ nodes, applications: 1 })
    const health = { checks: [{ name: 'jobs', status: 'degraded', detail: '' }] } as const
    const registry = new current.Registry()
    registerMetrics(
      { metrics: () => ({ ...rest, health, stored: stored && { ...stored, isShared } }) },
      registry,
    )
    return registry.getMetricsAsJSON()
  })
  const text = await current.AggregatorRegistry.aggregate(await Promise.all(workers)).metrics()
  expect(text.split('\n')).toEqual(
    expect.arrayContaining([
      'nodosum_cluster_size 2',
      'nodosum_health_check{check="jobs"} 1',
      'nodosum_certificate_expiry_timestamp_seconds 9000',
      'nodosum_streams_active 20',
      'nodosum_stored_messages_total{event="accepted"} 40',
      `nodosum_stored_messages{state="pending"} ${pending}`,
    ]),
  )
})

import { metricsText, type Node } from 'nodosum'
import { createTestCluster, type TestCluster } from 'nodosum/testing'
import { afterEach, describe, expect, it } from 'vitest'

const clusters: TestCluster[] = []

async function startCluster(nodes: number): Promise<TestCluster> {
  const cluster = await createTestCluster({ nodes, time: 'virtual' })
  clusters.push(cluster)
  return cluster
}

afterEach(async () => {
  for (const cluster of clusters.splice(0)) await cluster.close()
})

/** Returns the values of one metric by label set, without the cluster and application labels. */
async function valuesOf(node: Node, metric: string): Promise<Record<string, number>> {
  const values: Record<string, number> = {}
  for (const line of (await metricsText(node)).split('\n')) {
    const [, name, labels = '', value] = /^(\w+)(?:\{(.*)\})? (\S+)$/.exec(line) ?? []
    if (name !== metric) continue
    const own = labels.split(',').filter((label) => !/^(cluster|application)=/.test(label))
    values[own.join()] = Number(value)
  }
  return values
}

describe('the metrics of a node', () => {
  it('report message outcomes, sizes and durations', async () => {
    const cluster = await startCluster(3)
    const [first, second, third] = cluster.nodes as [Node, Node, Node]
    second.application('stock').onMessage(() => undefined)
    await cluster.until('stock runs', () => first.application('stock').nodes().length === 1)
    const stock = first.application('stock')
    const confirm = 'received'
    for (const bytes of [10, 10, 100, 5_000]) {
      await cluster.run(stock.send(second.id, new Uint8Array(bytes), { confirm }))
    }
    await cluster.run(stock.send(third.id, 'nobody handles this', { confirm }).catch(() => null))

    expect(await valuesOf(first, 'nodosum_messages_sent_total')).toEqual({ '': 5 })
    expect(await valuesOf(second, 'nodosum_messages_received_total')).toEqual({ '': 4 })
    const dropped = await valuesOf(first, 'nodosum_messages_dropped_total')
    expect(dropped).toMatchObject({ 'reason="no_handler"': 1, 'reason="delivery_unknown"': 0 })
    expect(await valuesOf(first, 'nodosum_messages_lost_total')).toEqual({ '': 0 })
    const sizes = await valuesOf(first, 'nodosum_message_size_bytes_bucket')
    expect(sizes).toMatchObject({ 'le="64"': 3, 'le="256"': 4, 'le="4096"': 4, 'le="16384"': 5 })
    const latencies = await valuesOf(first, 'nodosum_message_latency_seconds_count')
    expect(latencies).toEqual({ '': 4 })
    const [seconds = 0] = Object.values(
      await valuesOf(first, 'nodosum_message_latency_seconds_sum'),
    )
    expect(seconds).toBeGreaterThan(0)
    expect(seconds).toBeLessThan(1)
  })

  it('count messages as lost when a process dies before confirming them', async () => {
    const cluster = await startCluster(3)
    const [first, second] = cluster.nodes as [Node, Node]
    second.application('stock').onMessage(() => undefined)
    const stock = first.application('stock')
    await cluster.until('stock runs', () => stock.nodes().length === 1)
    await cluster.run(stock.send(second.id, 1, { confirm: 'received' }))
    cluster.pause(second.id)
    for (const payload of [2, 3]) await cluster.run(stock.send(second.id, payload))
    await cluster.kill(second.id)
    await cluster.until('they have an outcome', () => {
      return first.metrics().applications.stock?.inFlight === 0
    })
    expect(await valuesOf(first, 'nodosum_messages_lost_total')).toEqual({ '': 2 })
    const dropped = await valuesOf(first, 'nodosum_messages_dropped_total')
    expect(dropped['reason="delivery_unknown"']).toBe(2)
  })

  it('report request outcomes and durations', async () => {
    const cluster = await startCluster(2)
    const [first, second] = cluster.nodes as [Node, Node]
    const { scheduler } = cluster
    second.application('stock').onRequest((payload) => {
      if (payload === 'fails') throw new Error('no such shelf')
      const lateMs = payload === 'hangs' ? 60_000 : 70
      return new Promise((resolve) => scheduler.after(lateMs, () => resolve(payload)))
    })
    const stock = first.application('stock')
    await cluster.until('stock runs', () => stock.nodes().length === 1)
    const ask = (payload: string, options = {}): Promise<unknown> =>
      stock.request(second.id, payload, { timeoutMs: 3_000, ...options }).catch(() => null)
    const hanging = ask('hangs')
    expect(await valuesOf(first, 'nodosum_pending_requests')).toEqual({ '': 1 })
    const giveUp = new AbortController()
    const cancelled = ask('hangs', { signal: giveUp.signal })
    await cluster.run(Promise.all([ask('a'), ask('b'), ask('fails')]))
    giveUp.abort()
    await cluster.run(Promise.all([hanging, cancelled]))

    expect(await valuesOf(first, 'nodosum_requests_total')).toEqual({
      'status="ok"': 2,
      'status="remote_error"': 1,
      'status="request_timeout"': 1,
      'status="cancelled"': 1,
      'status="delivery_unknown"': 0,
      'status="circuit_open"': 0,
      'status="no_handler"': 0,
      'status="no_target"': 0,
      'status="not_connected"': 0,
      'status="overload"': 0,
      'status="payload_invalid"': 0,
    })
    expect(await valuesOf(first, 'nodosum_pending_requests')).toEqual({ '': 0 })
    const durations = await valuesOf(first, 'nodosum_request_duration_seconds_bucket')
    // The two replies took 70 ms plus network latency, and the timeout took 3 s.
    expect(durations).toMatchObject({ 'le="0.05"': 1, 'le="0.25"': 4, 'le="2.5"': 4, 'le="5"': 5 })
  })

  it('contain no data from payloads, headers, tags or errors', async () => {
    const cluster = await createTestCluster({
      nodes: 2,
      time: 'virtual',
      options: () => ({ tags: { owner: 'marked' } }),
    })
    clusters.push(cluster)
    const [first, second] = cluster.nodes as [Node, Node]
    second.application('stock').onRequest(() => {
      throw Object.assign(new Error('marked'), { code: 'marked' })
    })
    const stock = first.application('stock')
    await cluster.until('stock runs', () => stock.nodes().length === 1)
    const options = { headers: { token: 'marked' } }
    const asked = stock.request(second.id, { marked: 'marked' }, options)
    await expect(cluster.run(asked)).rejects.toThrow('marked')
    for (const node of cluster.nodes) expect(await metricsText(node)).not.toContain('marked')
  })

  it('report members, connection and lane activity, and certificate expiry', async () => {
    const cluster = await startCluster(3)
    const [first, second, third] = cluster.nodes as [Node, Node, Node]
    second.application('stock').onMessage(() => undefined)
    await cluster.until('stock runs', () => first.application('stock').nodes().length === 1)
    await cluster.run(first.application('stock').send(second.id, 1, { confirm: 'received' }))
    expect(await valuesOf(first, 'nodosum_cluster_size')).toEqual({ '': 3 })
    expect(await valuesOf(first, 'nodosum_cluster_health')).toEqual({ '': 1 })
    const before = await valuesOf(first, 'nodosum_connections_total')
    await cluster.kill(third.id)
    await cluster.until('it is missed', () => first.metrics().members.failed === 1)
    expect(await valuesOf(first, 'nodosum_cluster_size')).toEqual({ '': 2 })
    expect(await valuesOf(first, 'nodosum_cluster_health')).toEqual({ '': 2 / 3 })
    const events = await valuesOf(first, 'nodosum_member_events_total')
    expect(events['event="failure"']).toBe(1)

    await cluster.until('its connection is gone', () =>
      first.metrics().connections.connections.every(({ peer }) => peer !== third.id),
    )
    const after = await valuesOf(first, 'nodosum_connections_total')
    const closed = (after['state="closed"'] ?? 0) - (before['state="closed"'] ?? 0)
    expect(closed).toBe(1)
    const active = Object.values(await valuesOf(first, 'nodosum_connections_active'))
    expect(active.reduce((sum, count) => sum + count, 0)).toBe(
      (after['state="open"'] ?? 0) - (after['state="closed"'] ?? 0),
    )
    expect((await valuesOf(first, 'nodosum_connection_duration_seconds_count'))['']).toBe(
      after['state="closed"'],
    )
    const lanes = first.streams().sessions.reduce((sum, { lanesOpen }) => sum + lanesOpen, 0)
    expect(await valuesOf(first, 'nodosum_streams_active')).toEqual({ '': lanes })
    const expiry = await valuesOf(first, 'nodosum_certificate_expiry_timestamp_seconds')
    expect(expiry['']).toBe(first.metrics().certificate.notAfterMs / 1_000)
    expect(
      (await metricsText(first)).includes(`config_hash="${first.metrics().configuration.hash}"`),
    ).toBe(true)
  })
})

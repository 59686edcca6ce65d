import { contract, message, metricsText, type Node, request, streaming } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { expect, it } from 'vitest'
import { z } from 'zod'

const shop = contract('shop', {
  sold: message({ payload: z.string() }),
  price: request({ input: z.string(), output: z.number() }),
  watch: streaming({ input: z.string(), item: z.string() }),
})
const implementation = shop.implement({
  sold: () => undefined,
  price: () => 3,
  async *watch(sku) {
    yield sku
  },
})

async function clusterAfterTraffic(options: { peerMetrics?: boolean }) {
  const cluster = await createTestCluster({
    nodes: ['a', 'b', 'c'],
    applications: [implementation],
    time: 'virtual',
    seed: 1,
    options,
  })
  const a = cluster.node('a')
  const call = async (): Promise<void> => {
    for (const to of ['b', 'b', 'c']) await a.send(shop.sold, 'tea', { to, confirm: 'handled' })
    await a.request(shop.price, 'tea', { to: 'c' })
    for await (const _ of a.stream(shop.watch, 'tea', { to: 'c' }));
  }
  await cluster.run(call())
  return cluster
}

async function seriesOf(node: Node, pattern: RegExp): Promise<string[]> {
  const lines = (await metricsText(node)).replaceAll('cluster="test",', '').split('\n')
  return lines.filter((line) => pattern.test(line))
}

const counted = /^nodosum_peer_.*_total.* [1-9]\d*$/

it('peerMetrics counts the calls to and from each peer, without internal ones', async () => {
  await using cluster = await clusterAfterTraffic({ peerMetrics: true })
  expect(await seriesOf(cluster.node('a'), counted)).toEqual([
    'nodosum_peer_messages_sent_total{peer="b"} 2',
    'nodosum_peer_messages_sent_total{peer="c"} 1',
    'nodosum_peer_requests_sent_total{peer="c"} 2',
  ])
  expect(await seriesOf(cluster.node('c'), counted)).toEqual([
    'nodosum_peer_messages_received_total{peer="a"} 1',
    'nodosum_peer_requests_received_total{peer="a"} 2',
  ])
})

it('breaks messages down by application and peer, and lanes and sizes by type', async () => {
  await using cluster = await clusterAfterTraffic({ peerMetrics: true })
  const [a, b] = [cluster.node('a'), cluster.node('b')]
  expect(await seriesOf(b, /^nodosum_application_peer/)).toEqual([
    'nodosum_application_peer_messages_sent_total{peer="a",application="shop"} 0',
    'nodosum_application_peer_messages_received_total{peer="a",application="shop"} 2',
  ])
  expect(
    await seriesOf(a, /^nodosum_(streams_opened|request_size_bytes_(sum|count)).*"shop"/),
  ).toEqual([
    'nodosum_request_size_bytes_sum{application="shop"} 8',
    'nodosum_request_size_bytes_count{application="shop"} 2',
    'nodosum_streams_opened_total{application="shop",kind="messages"} 2',
    'nodosum_streams_opened_total{application="shop",kind="requests"} 1',
    'nodosum_streams_opened_total{application="shop",kind="streams"} 1',
  ])
})

it('sums the applications beyond the limits of those breakdowns', async () => {
  await using cluster = await clusterAfterTraffic({ peerMetrics: true })
  const [a, b] = [cluster.node('a'), cluster.node('b')]
  for (let each = 0; each < 70; each++) {
    b.application(`m${each}`).onMessage(() => undefined)
    await cluster.run(a.application(`m${each}`).send('b', each, { confirm: 'handled' }))
  }
  const sent = await seriesOf(a, /^nodosum_application_peer_messages_sent_total\{peer="b"/)
  expect(sent).toHaveLength(17)
  expect(sent.at(-1)).toContain('application="(other)"} 55')
  expect(await seriesOf(a, /^nodosum_streams_opened_total.*kind="messages"/)).toHaveLength(65)
})

it('is off by default, and does not change the counters by application', async () => {
  await using off = await clusterAfterTraffic({})
  await using on = await clusterAfterTraffic({ peerMetrics: true })
  expect(off.node('a').metrics().peers).toBeNull()
  expect(await seriesOf(off.node('a'), /peer="/)).toEqual([])
  const totals = /^nodosum_(messages|requests)_/
  expect(await seriesOf(on.node('a'), totals)).toEqual(await seriesOf(off.node('a'), totals))
})

it("shows a dead peer's drops for five minutes, then forgets it, but keeps an idle member", async () => {
  await using cluster = await clusterAfterTraffic({ peerMetrics: true })
  const a = cluster.node('a')
  cluster.pause('c')
  await cluster.run(a.send(shop.sold, 'tea', { to: 'c' }))
  await cluster.kill('c')
  await cluster.advance(300_000)
  expect(await seriesOf(a, counted)).toContain(
    'nodosum_peer_messages_dropped_total{peer="c",reason="delivery_unknown"} 1',
  )
  await cluster.advance(180_000)
  expect(await seriesOf(a, counted)).toEqual(['nodosum_peer_messages_sent_total{peer="b"} 2'])
})

it('keeps the names of peers when another label exceeds its limit', async () => {
  await using cluster = await clusterAfterTraffic({ peerMetrics: true })
  const a = cluster.node('a')
  for (let each = 0; each < 70; each++) a.application(`application-${each}`)
  expect(await seriesOf(a, counted)).toContain('nodosum_peer_messages_sent_total{peer="b"} 2')
})

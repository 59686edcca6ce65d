// @module-tag ci
import { createNode, generateSecret, type Node } from 'nodosum'
import { expect, it } from 'vitest'
import { hubCluster, hubsOf, peersOf, shop, viaOf } from './hub-cluster.ts'

it('sixteen nodes call each other over their connections to four hubs, and are healthy', async () => {
  const { cluster, hubs, spokes, everyPair, connections, warnings } = await hubCluster(16)
  await everyPair(cluster.nodes)
  expect(hubs).toHaveLength(4)
  expect(connections()).toBe(12 * 4 + 6)
  for (const node of spokes) {
    expect(peersOf(node).sort()).toEqual(hubs)
    expect(hubsOf(node)).toMatchObject({ hubs, isHub: false, forwardedRecords: 0 })
    expect(hubsOf(node).routes).toHaveLength(11)
  }
  for (const hub of hubs) expect(hubsOf(cluster.node(hub)).forwardedBytes).toBeGreaterThan(0)
  await cluster.advance(120_000)
  expect(connections()).toBe(12 * 4 + 6)
  expect(new Set(cluster.nodes.map((node) => node.health().status))).toEqual(new Set(['ok']))
  expect(warnings).toEqual([])
})

it('no session opens ahead, and a first call waits for no new connection', async () => {
  const { cluster, spokes, pay, connections } = await hubCluster(8)
  expect(spokes.reduce((sum, node) => sum + hubsOf(node).routes.length, 0)).toBeLessThan(5)
  const [a] = spokes
  const b = spokes.find((node) => node !== a && viaOf(a, node) === undefined) as Node
  const [before, startMs] = [connections(), cluster.scheduler.nowMs()]
  await cluster.run(pay(a, b, 0))
  // Two round trips of four hops, each of 1 ms of virtual time.
  expect(cluster.scheduler.nowMs() - startMs).toBeLessThanOrEqual(10)
  expect([connections(), viaOf(a, b)]).toEqual([before, expect.any(String)])
})

it('a hub forwards nothing for pairs that are idle', async () => {
  const { cluster, hubs, spokes, everyPair } = await hubCluster(8)
  const forwarded = () => hubs.map((hub) => hubsOf(cluster.node(hub)).forwardedRecords)
  await everyPair(spokes)
  await cluster.advance(120_000)
  const before = forwarded()
  await cluster.advance(60_000)
  expect(forwarded()).toEqual(before)
})

it('a busy pair connects directly without losing its order, until it is quiet again', async () => {
  const { cluster, spokes, notes } = await hubCluster(8)
  const [a, b] = spokes
  const numbers = Array.from({ length: 300 }, (_, index) => index)
  for (const number of numbers) {
    void a.send(shop.note, number, { to: b.id })
    await cluster.advance(10)
    if (number === 10) expect(viaOf(a, b)).toBeDefined()
  }
  expect([notes, viaOf(a, b), peersOf(a).includes(b.id)]).toEqual([numbers, undefined, true])
  await cluster.advance(35_000)
  expect(peersOf(a)).not.toContain(b.id)
  await cluster.run(a.send(shop.note, 300, { to: b.id, confirm: 'handled' }))
  expect(viaOf(a, b)).toBeDefined()
})

it('a pair that is quiet but waits for a reply returns to a hub too', async () => {
  const { cluster, spokes, pay } = await hubCluster(8)
  const [a, b] = spokes
  const long = a.request(shop.pay, { id: -1, ms: 60_000 }, { to: b.id, timeoutMs: 90_000 })
  for (let calls = 0; calls < 60; calls++) await cluster.run(pay(a, b, 1))
  expect(peersOf(a)).toContain(b.id)
  await cluster.advance(40_000)
  expect([peersOf(a).includes(b.id), viaOf(a, b)]).toEqual([false, expect.any(String)])
  expect(await cluster.run(long, { withinMs: 30_000 })).toBe(-1)
})

it('large payloads pass whole, and take their pair off the hub', async () => {
  const { cluster, spokes } = await hubCluster(8)
  const [a, b] = spokes
  const bytes = Uint8Array.from({ length: 900_000 }, (_, index) => index % 251)
  for (let calls = 0; calls < 3; calls++) {
    const reply = await cluster.run(a.request(shop.upload, bytes, { to: b.id }))
    expect(Buffer.compare(reply, bytes)).toBe(0)
    if (calls === 0) expect(viaOf(a, b)).toBeDefined()
  }
  await cluster.advance(1_000)
  expect(peersOf(a)).toContain(b.id)
})

it('members without the option are connected to all, and those with relay: false are no hubs', async () => {
  const optionsOf = (id: string) =>
    id === 'shop-9' ? { hubs: false } : { relay: id === 'shop-1' || id === 'shop-2' }
  const { cluster, hubs, everyPair } = await hubCluster(10, optionsOf)
  expect(hubs).toEqual(['shop-1', 'shop-2'])
  expect(peersOf(cluster.node('shop-9'))).toHaveLength(9)
  await everyPair(cluster.nodes)
  expect(peersOf(cluster.node('shop-5')).sort()).toEqual(['shop-1', 'shop-2', 'shop-9'])
})

it('without a member that may be a hub, all connect ahead', async () => {
  const { hubs, connections } = await hubCluster(5, () => ({ relay: false }))
  expect([hubs, connections()]).toEqual([[], 10])
})

it('a node that closes right after sending loses no message', async () => {
  const { cluster, spokes, notes, pay } = await hubCluster(8)
  const [a, b] = spokes
  await cluster.run(pay(a, b))
  cluster.setNetwork({ delayMs: 20, jitterMs: 20 })
  for (let number = 0; number < 20; number++) await a.send(shop.note, number, { to: b.id })
  await cluster.run(a.close())
  await cluster.advance(1_000)
  expect(notes).toHaveLength(20)
})

it('a handler sees the sender, and its access rules apply to the sender and not to the hub', async () => {
  const { cluster, spokes } = await hubCluster(8)
  const [a, b, c] = spokes as [Node, Node, Node]
  const seen: unknown[] = []
  b.application('vault').onRequest((_, { from }) => void seen.push(from))
  await cluster.run(b.reconfigure({ access: { rules: [{ application: 'vault', from: [a.id] }] } }))
  await cluster.converge()
  await cluster.run(a.application('vault').request(b.id, null))
  await expect(cluster.run(c.application('vault').request(b.id, null))).rejects.toMatchObject({
    code: 'ERR_NODOSUM_ACL_DENIED',
  })
  expect([seen, typeof viaOf(a, b), typeof viaOf(c, b)]).toEqual([[a.id], 'string', 'string'])
})

it.each(['before', 'after'])(
  'a URI that one node revokes %s the first call gets no session through a hub',
  async (when) => {
    const { cluster, spokes, pay, twice } = await hubCluster(8)
    const [a, b] = spokes
    if (when === 'after') await cluster.run(pay(a, b))
    const uri = `spiffe://test/nodosum/${a.cluster}/${a.id}`
    await cluster.run(b.reconfigure({ revoked: { uris: [uri] } }))
    await cluster.advance(100)
    await expect(cluster.run(pay(a, b))).rejects.toThrow()
    await expect(cluster.run(pay(b, a))).rejects.toThrow()
    expect([viaOf(a, b), viaOf(b, a), twice()]).toEqual([undefined, undefined, []])
  },
)

it.each([
  ['identity', { identity: { certificateFile: 'a', keyFile: 'b', caFile: 'c' } }],
  ['cohort', { cohort: 'east' }],
])('hubs are rejected together with %s', async (name, options) => {
  const started = createNode({ cluster: 'shop', secret: generateSecret(), hubs: true, ...options })
  await expect(started).rejects.toMatchObject({
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    message: expect.stringContaining(`conflicts with ${name}`),
  })
})

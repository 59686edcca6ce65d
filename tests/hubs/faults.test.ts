// @module-tag ci
import type { Node } from 'nodosum'
import { expect, it } from 'vitest'
import { hubCluster, hubsOf, peersOf, shop, viaOf } from './hub-cluster.ts'

type Setup = Awaited<ReturnType<typeof hubCluster>>

const faults: Record<string, (setup: Setup, hub: string) => Promise<unknown>> = {
  killed: ({ cluster }, hub) => cluster.kill(hub),
  drained: async ({ cluster }, hub) => {
    await cluster.node(hub).drain()
    await cluster.node(hub).close()
  },
  'stopped for 2 s': async ({ cluster, sleep }, hub) => {
    cluster.pause(hub)
    await sleep(2_000).then(() => cluster.resume(hub))
  },
  'stopped for 20 s': async ({ cluster, sleep }, hub) => {
    cluster.pause(hub)
    await sleep(20_000).then(() => cluster.resume(hub))
  },
  'cut off from one member': async ({ cluster, spokes }, hub) => {
    cluster.cut(hub, spokes[0].id)
    cluster.cut(spokes[0].id, hub)
  },
  'losing its connections every second': async ({ cluster, sleep }, hub) => {
    for (let times = 0; times < 10; times++)
      await sleep(1_000).then(() => cluster.breakConnections(hub))
  },
}

it.each(Object.keys(faults))(
  'no call or message is lost or doubled when a hub is %s',
  async (name) => {
    const setup = await hubCluster(10)
    const { cluster, spokes, everyPair, traffic, twice, notes, sleep } = setup
    const [a, b] = spokes
    await everyPair(spokes)
    const hub = viaOf(a, b) as string
    const numbers = Array.from({ length: 50 }, (_, index) => index)
    const sending = numbers.map((number) =>
      sleep(number * 500).then(() => a.send(shop.note, number, { to: b.id })),
    )
    const fault = sleep(1_000).then(() => faults[name]?.(setup, hub))
    const all = Promise.all([traffic(spokes, 25_000), fault, ...sending])
    const [errors] = await cluster.run(all, { withinMs: 60_000 })
    await cluster.advance(1_000)
    expect([errors, twice(), notes]).toEqual([[], [], numbers])
  },
)

it('a reply that waits in a stalled hub takes another route', async () => {
  const { cluster, spokes } = await hubCluster(8, () => ({
    layers: { membership: { suspicionMinMs: 60_000 } },
  }))
  const [a, b] = spokes
  const reply = a.request(shop.pay, { id: 1, ms: 3_000 }, { to: b.id, timeoutMs: 8_000 })
  await cluster.advance(2_900)
  const hub = viaOf(a, b) as string
  cluster.pause(hub)
  expect(await cluster.run(reply)).toBe(1)
  expect(viaOf(a, b)).not.toBe(hub)
  cluster.resume(hub)
})

it('the members connect to the successor of a hub gradually', async () => {
  const { cluster, hubs, spokes, connections } = await hubCluster(30)
  await cluster.kill(hubs[0] as string)
  const successorOf = () => hubsOf(spokes[0]).hubs.find((hub) => !hubs.includes(hub))
  await cluster.until('a successor is chosen', () => successorOf() !== undefined, {
    withinMs: 30_000,
  })
  const successor = cluster.node(successorOf() as string)
  const counts = [peersOf(successor).length]
  for (let steps = 0; steps < 40; steps++) {
    await cluster.advance(250)
    counts.push(peersOf(successor).length)
  }
  expect(counts.at(-1)).toBe(28)
  expect(Math.max(...counts.map((count, at) => count - (counts[at - 1] ?? count)))).toBeLessThan(8)
  expect(connections()).toBe(25 * 4 + 6)
})

it('a slow cluster, a slow handler and a paused peer move no session', async () => {
  const { cluster, spokes, everyPair, pay, sleep } = await hubCluster(10)
  const [a, b] = spokes
  const routes = () => spokes.map((node) => hubsOf(node).routes)
  await everyPair(spokes)
  const before = routes()
  await everyPair(spokes, 4_000)
  cluster.pause(b.id)
  await cluster.run(Promise.all([pay(a, b), sleep(3_000).then(() => cluster.resume(b.id))]))
  cluster.setNetwork({ delayMs: 300, jitterMs: 400 })
  for (let rounds = 0; rounds < 5; rounds++) await everyPair(spokes)
  expect(routes()).toEqual(before)
  expect(spokes.map((node) => hubsOf(node).rerouted)).toEqual(spokes.map(() => 0))
})

it('a pair that no hub can connect is dialed directly', async () => {
  const { cluster, hubs, spokes, pay } = await hubCluster(6, (id) => ({ relay: id < 'shop-2' }))
  const [a, b] = spokes
  for (const hub of hubs) await cluster.kill(hub)
  await cluster.run(pay(a, b))
  expect(peersOf(a)).toContain(b.id)
})

it('a call to a node that is killed behind a hub ends as soon as without hubs', async () => {
  const endOf = async (hubs: boolean) => {
    const { cluster, pay } = await hubCluster(8, (id) => ({
      hubs: hubs || id === 'shop-0',
      relay: id !== 'shop-6' && id !== 'shop-7',
    }))
    const [a, b] = [cluster.node('shop-6'), cluster.node('shop-7')] as [Node, Node]
    await cluster.run(pay(a, b))
    const call = a
      .request(shop.pay, { id: -1, ms: 50_000 }, { to: b.id, timeoutMs: 60_000 })
      .catch(({ code }) => code)
    await cluster.advance(500)
    const startMs = cluster.nowMs()
    await cluster.kill(b.id)
    return { code: await cluster.run(call, { withinMs: 60_000 }), ms: cluster.nowMs() - startMs }
  }
  const [direct, behindHub] = [await endOf(false), await endOf(true)]
  expect(behindHub.code).toBe(direct.code)
  expect(behindHub.ms).toBeLessThan(direct.ms + 2_000)
})

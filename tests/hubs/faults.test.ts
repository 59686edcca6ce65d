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

it.each([1, 2, 3])(
  'a lost zone with most of the hubs fails no call between survivors (seed %i)',
  async (seed) => {
    const { cluster, hubs, spokes, traffic, twice } = await hubCluster(16, undefined, seed)
    const zone = hubs.slice(1)
    cluster.partition(
      zone,
      cluster.nodes.map(({ id }) => id).filter((id) => !zone.includes(id)),
    )
    const errors = await cluster.run(traffic(spokes, 3_000, 25), { withinMs: 60_000 })
    expect([zone.length, errors, twice()]).toEqual([3, [], []])
  },
)

it('one silent hub delays the calls of other pairs by at most 3 s', async () => {
  const { cluster, hubs, spokes, everyPair } = await hubCluster(10)
  await everyPair(spokes)
  cluster.pause(hubs[0] as string)
  const startMs = cluster.nowMs()
  await everyPair(spokes)
  expect(cluster.nowMs() - startMs).toSatisfy((ms) => ms > 1_000 && ms < 3_000)
})

it('no call waits for its peer to dial after a hub has left', async () => {
  const { cluster, hubs, everyPair, pay } = await hubCluster(12)
  await everyPair(cluster.nodes)
  const leaving = cluster.node(hubs[0] as string)
  await cluster.run(leaving.drain().then(() => leaving.close()))
  await cluster.advance(60_000)
  const nodes = cluster.nodes.filter((node) => node !== leaving)
  const times: number[] = []
  for (const [at, from] of nodes.entries())
    for (const to of nodes.slice(at + 1)) {
      const startMs = cluster.nowMs()
      await cluster.run(pay(from, to, 0))
      times.push(cluster.nowMs() - startMs)
    }
  expect(Math.max(...times)).toBeLessThan(50)
})

it('a cut between a hub and a member is logged once, and a killed hub is not', async () => {
  const { cluster, hubs, spokes, detours, traffic, pay } = await hubCluster(14)
  const [cutOff, killed] = hubs as [string, string]
  const member = spokes[0].id
  await cluster.kill(killed)
  cluster.cut(cutOff, member)
  cluster.cut(member, cutOff)
  await cluster.run(traffic(spokes.slice(0, 3), 60_000, 500), { withinMs: 90_000 })
  // Some of these new sessions try the hub that cannot reach the member.
  await cluster.run(Promise.all(spokes.slice(3).map((from) => pay(from, spokes[0]))))
  const ofMember = detours.filter(({ peer_id }) => peer_id === cutOff)
  expect(ofMember).toMatchObject([{ via: expect.toBeOneOf(hubsOf(spokes[0]).hubs) }])
  expect(detours.filter(({ peer_id }) => peer_id !== cutOff && peer_id !== member)).toEqual([])
  // Their records count as dropped once that hub's dial has failed.
  await cluster.advance(20_000)
  const { droppedRecords, droppedByReason } = hubsOf(cluster.node(cutOff))
  expect(droppedRecords).toBeGreaterThan(0)
  expect(droppedByReason).toEqual({ unreachable: droppedRecords, backlog: 0, refused: 0 })
})

it.each([200, 700, 1_200, 1_700])(
  'a hub that goes silent %i ms into a call delays its reply by at most 4 s',
  async (afterMs) => {
    const { cluster, spokes, everyPair } = await hubCluster(10)
    const [a, b] = spokes
    await everyPair([a, b])
    const call = a.request(shop.pay, { id: -1, ms: afterMs + 1 }, { to: b.id, timeoutMs: 60_000 })
    await cluster.advance(afterMs)
    cluster.pause(viaOf(a, b) as string)
    expect(await cluster.run(call, { withinMs: 4_000 })).toBe(-1)
  },
)

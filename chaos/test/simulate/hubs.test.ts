import { contract, request } from 'nodosum'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { SimulatedCluster } from '../../src/simulate/cluster/simulated-cluster.ts'

const size = 300
const waveSize = 20
const peersPerNode = 30
const handlerMs = 30
/** The calls of each node fall at random into this period. */
const trafficMs = 10_000
const sampleMs = 2_000
/** Before that period, each node calls a few peers while the cluster settles. */
const earlyPeers = 2
const settleMs = 40_000

const shop = contract('shop', { ask: request({ input: z.null(), output: z.string() }) })

it('300 nodes with hubs keep at most 3,000 connections while each calls 30 random peers', {
  timeout: 1_800_000,
}, async () => {
  const ids = Array.from({ length: size }, (_, index) => `n${index + 1}`)
  await using cluster = new SimulatedCluster('hubs', ids)
  await cluster.start({
    nodes: ids.slice(0, waveSize),
    options: (process) => ({
      hubs: true,
      applications: [shop.implement({ ask: () => process.wait(handlerMs).then(() => process.id) })],
    }),
  })
  const { testCluster } = cluster
  for (let first = waveSize; first < size; first += waveSize) {
    const wave = ids.slice(first, first + waveSize).map((id) => cluster.add(id, { client: false }))
    await testCluster.run(Promise.all(wave))
  }
  const { nodes } = testCluster
  await cluster.eventually('all nodes see each other', () =>
    nodes.every((node) => node.application('shop').nodes().length === size) ? null : 'they do not',
  )
  const countConnections = (): number =>
    nodes.reduce((sum, node) => sum + node.metrics().connections.connections.length, 0) / 2

  const random = cluster.random.stream('calls')
  const outcomes: Record<string, number> = {}
  const call = async (from: string, to: string, withinMs: number): Promise<void> => {
    await cluster.wait(random.integer(0, withinMs))
    const outcome = await testCluster
      .node(from)
      .request(shop.ask, null, { to })
      .then(
        (id) => (id === to ? 'answered' : 'answered by another node'),
        ({ code }) => String(code),
      )
    outcomes[outcome] = (outcomes[outcome] ?? 0) + 1
  }
  const callPeers = (peers: number, withinMs: number) =>
    Promise.all(
      ids.flatMap((from) =>
        random
          .shuffle(ids.filter((id) => id !== from))
          .slice(0, peers)
          .map((to) => call(from, to, withinMs)),
      ),
    )

  // The hubs have changed with the waves. No call may fail while the links to the former ones close.
  await testCluster.run(callPeers(earlyPeers, settleMs))
  const counts = [countConnections()]
  const calls = callPeers(peersPerNode, trafficMs)
  for (let ms = 0; ms < trafficMs; ms += sampleMs) {
    await testCluster.advance(sampleMs)
    counts.push(countConnections())
  }
  await testCluster.run(calls)

  expect(cluster.log.violations).toEqual([])
  expect(outcomes).toEqual({ answered: size * (earlyPeers + peersPerNode) })
  expect(Math.max(...counts)).toBeLessThanOrEqual(3_000)
})

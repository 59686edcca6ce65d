/**
 * Compatibility tests for the public API of nodosum/testing. Documented behaviour must keep working: only add
 * lines here, never change or remove one.
 */
import { contract, message, type Node, ownerOf } from 'nodosum'
import {
  createTestCluster,
  type DeliveryAccount,
  type NetworkQuality,
  type TestCluster,
  type TestClusterOptions,
} from 'nodosum/testing'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'

const news = contract('news', { said: message({ payload: z.string() }) })

it('an in-memory cluster survives every fault that a test can inject', async () => {
  const options: TestClusterOptions = {
    nodes: ['a', 'b', 'c'],
    applications: (node: Node) => {
      node.application('inventory').onRequest((sku) => `${node.id} keeps ${String(sku)}`)
    },
    time: 'virtual',
    seed: 7,
    network: { delayMs: 1, jitterMs: 1 },
    options: { applications: [news.implement({ said: () => undefined })], tags: { zone: 'a' } },
    timeoutMs: 60_000,
  }
  const cluster: TestCluster = await createTestCluster(options)
  onTestFinished(() => cluster.close())
  const a = cluster.node('a')
  const ask = () => cluster.run(a.application('inventory').request(ownerOf('tea'), 'tea'))
  expect(await ask()).toMatch(/ keeps tea$/)
  await cluster.run(a.broadcast(news.said, 'hello', { confirm: 'handled' }))
  await cluster.expectDelivered('news', { from: 'a', payload: 'hello', times: 2 })
  await cluster.kill('b')
  await cluster.converge()
  expect(cluster.nodes.map(({ id }) => id)).toEqual(['a', 'c'])
  expect((await cluster.restart('b')).id).toBe('b')
  cluster.pause('c')
  await cluster.advance(100)
  cluster.resume('c')
  cluster.partition(['a'], ['b', 'c'])
  await cluster.advance(1_000)
  cluster.heal()
  await cluster.converge()
  const worse: NetworkQuality = { delayMs: 2, jitterMs: 2, loss: 0, duplication: 0, reordering: 0 }
  cluster.setNetwork(worse)
  cluster.breakConnections()
  cluster.breakConnections('a')
  cluster.breakConnections('a', 'b')
  await cluster.until('a sees two others', () => a.members().length === 3)
  let isLater = false
  cluster.scheduler.after(10, () => {
    isLater = true
  })
  await cluster.until('time passes', () => isLater)
  expect(await ask()).toMatch(/ keeps tea$/)
  const account: DeliveryAccount = await cluster.expectNothingLost()
  expect([account.lost, cluster.account().duplicated]).toEqual([[], []])
})

it('in real time, a test only needs to await its calls', async () => {
  const cluster = await createTestCluster({ nodes: 2 })
  onTestFinished(() => cluster.close())
  await cluster.converge()
  expect(cluster.nodes.length).toBe(2)
})

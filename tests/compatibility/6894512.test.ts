/** Behaviour of 6894512 that its own tests did not assert. */
import { setTimeout as work } from 'node:timers/promises'
import { contract, ownerOf, request } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { scratch, startNode } from '../support/start-nodes.ts'

it("one caller's requests start in the order of the calls, across methods", async () => {
  const step = () => request({ input: z.number(), output: z.null() })
  const basket = contract('basket', { add: step(), pay: step() })
  const started: number[] = []
  const handle = async (position: number) => {
    started.push(position)
    return await work(5, null)
  }
  const common = { profile: 'development', developmentDirectory: scratch() } as const
  await startNode({
    ...common,
    nodeId: 'server',
    applications: [basket.implement({ add: handle, pay: handle })],
  })
  const caller = await startNode({ ...common, nodeId: 'caller' })
  await expect.poll(() => caller.members().length, { timeout: 60_000 }).toBe(2)
  const positions = Array.from({ length: 101 }, (_, position) => position)
  const options = { to: 'server', timeoutMs: 60_000 }
  await caller.request(basket.pay, -1, options)
  await Promise.all(
    positions.map((at) => caller.request(at === 100 ? basket.pay : basket.add, at, options)),
  )
  expect(started).toEqual([-1, ...positions])
})

it('a stuck receiver holds up a series of broadcasts for about a second at most', async () => {
  await using cluster = await createTestCluster({ nodes: ['a', 'stuck'], time: 'virtual' })
  const stuck = Promise.withResolvers<void>()
  cluster
    .node('stuck')
    .application('news')
    .onMessage(() => stuck.promise)
  const news = cluster.node('a').application('news')
  await cluster.until('a knows the receiver', () => news.nodes().includes('stuck'))
  const startMs = cluster.scheduler.nowMs()
  const payload = new Uint8Array(65_536)
  for (let sent = 0; sent < 1_000; sent++) await cluster.run(news.broadcast(payload))
  const tookMs = cluster.scheduler.nowMs() - startMs
  stuck.resolve()
  expect(tookMs).toBeLessThan(2_000)
})

it('a header and a key that are cut inside an emoji do not fail the call', async () => {
  await using cluster = await createTestCluster({ nodes: ['a'], time: 'virtual' })
  const notes = cluster.node('a').application('notes')
  notes.onRequest((_, { headers }) => headers.title)
  const title = 'tea 🍵'.slice(0, -1)
  const reply = notes.request(ownerOf(title), null, { headers: { title } })
  expect(await cluster.run(reply)).toBe('tea \uFFFD')
})

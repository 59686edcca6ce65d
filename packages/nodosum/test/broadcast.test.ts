import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { contract, message } from '../src/index.ts'
import { createTestCluster, type TestClusterOptions } from '../src/testing/index.ts'

const cache = contract('cache', { changed: message({ payload: z.string() }) })

async function start(options: TestClusterOptions = {}) {
  const cluster = await createTestCluster({
    nodes: ['a', 'b', 'c'],
    time: 'virtual',
    applications: [cache.implement({ changed: () => undefined })],
    ...options,
  })
  onTestFinished(() => cluster.close())
  const events: string[] = []
  for (const node of cluster.nodes) {
    node.on('away', () => events.push(`away ${node.id}`))
    node.on('undelivered', ({ to }) => events.push(`undelivered ${to}`))
  }
  const broadcast = (text: string) => cluster.run(cluster.node('a').broadcast(cache.changed, text))
  const received = (id: string): number => cluster.deliveries.filter(({ to }) => to === id).length
  return { cluster, events, broadcast, received }
}

it('the first broadcast reaches every member of a cluster that connects on demand', async () => {
  const nodes = ['a', 'b', 'c', 'd', 'e', 'f']
  const { cluster, events, broadcast, received } = await start({
    nodes,
    options: { connectAheadMax: 0 },
  })
  await broadcast('tea')
  // As a script does that publishes one message.
  await cluster.run(cluster.node('a').close())
  expect(nodes.map(received)).toEqual([0, 1, 1, 1, 1, 1])
  expect(events).toEqual([])
})

it('a receiver that pauses for two seconds gets everything, and delays no call', async () => {
  const { cluster, events, broadcast, received } = await start()
  await cluster.advance(1_000)
  cluster.pause('b')
  const startMs = cluster.nowMs()
  for (let count = 0; count < 100; count++) await broadcast('x'.repeat(100_000))
  expect(cluster.nowMs() - startMs).toBeLessThan(1_000)
  await cluster.advance(2_000)
  expect(received('c')).toBe(100)
  cluster.resume('b')
  await cluster.until('b has caught up', () => received('b') === 100)
  expect(events).toEqual([])
})

it('the majority gets `away` if a node has broadcast while it was cut off', async () => {
  const { cluster, events, broadcast } = await start()
  const isAlone = (): boolean =>
    cluster
      .node('a')
      .members()
      .every(({ nodeId, state }) => nodeId === 'a' || state === 'failed')
  cluster.partition(['a'], ['b', 'c'])
  await cluster.until('a is alone', isAlone)
  expect((await broadcast('tea')).size).toBe(0)
  cluster.heal()
  await cluster.until('both were informed', () =>
    ['away b', 'away c'].every((event) => events.includes(event)),
  )
})

it('a new process is not informed of what its predecessor missed', async () => {
  const { cluster, events, broadcast, received } = await start()
  await cluster.kill('b')
  await broadcast('before the failure is known')
  await cluster.converge()
  await broadcast('after')
  const restarted = await cluster.restart('b')
  restarted.on('away', () => events.push('away b'))
  await cluster.converge()
  await broadcast('back')
  await cluster.advance(60_000)
  expect(received('b')).toBeGreaterThan(0)
  expect(events).not.toContain('away b')
})

// @module-tag ci
import { expect, onTestFinished, test, vi } from 'vitest'
import { StatusExchange } from '../../packages/messaging/src/topics/status-exchange.ts'
import { chat, type Listener, listen, range, room, say, start } from './chat.ts'

const nodes = ['a', 'b', 'c', ...range(13).map((n) => `n${n}`)]

async function startPublishers() {
  const { cluster } = await start({ nodes })
  const heard: Listener[] = []
  for (const id of nodes) heard.push(await listen(cluster, cluster.node(id)))
  for (const id of nodes) await say(cluster, cluster.node(id), 1)
  await cluster.advance(15_000)
  const statuses = vi.spyOn(StatusExchange.prototype, 'respond')
  onTestFinished(() => void vi.restoreAllMocks())
  return { cluster, statuses, gaps: () => heard.slice(1).map(({ gaps }) => gaps.length > 0) }
}

test('a publisher that leaves costs each other node a few statuses, and no gap', async () => {
  const { cluster, statuses, gaps } = await startPublishers()
  await cluster.run(cluster.node('a').close())
  await cluster.advance(30_000)
  expect(statuses.mock.calls.length).toBeLessThanOrEqual(3 * nodes.length)
  // By now the nodes have forgotten it, and must not be told of it again.
  await cluster.advance(600_000)
  await cluster.run(cluster.node('b').close())
  await cluster.advance(30_000)
  expect(new Set(gaps())).toEqual(new Set([false]))
})

test('a publisher that crashes costs each other node a few statuses, and a gap', async () => {
  const { cluster, statuses, gaps } = await startPublishers()
  await cluster.kill('a')
  await cluster.advance(30_000)
  expect(statuses.mock.calls.length).toBeLessThanOrEqual(4 * nodes.length)
  expect(new Set(gaps())).toEqual(new Set([true]))
})

test('every subscriber that has missed a publisher gets a gap, wherever it is on the ring', async () => {
  const { cluster, a } = await start({
    nodes: nodes.slice(0, 10),
    options: () => ({ layers: { membership: { suspicionMinMs: 60_000 } } }),
  })
  await cluster.run(a.close())
  const [near, far] = [nodes.slice(1, 3), nodes.slice(3, 10)]
  const heard: Listener[] = []
  for (const id of [...far, ...near]) heard.push(await listen(cluster, cluster.node(id)))
  cluster.partition(far, ['a', ...near])
  const brief = await cluster.restart('a')
  await say(cluster, brief, 1)
  await cluster.run(brief.close())
  await cluster.advance(10_000)
  cluster.heal()
  await cluster.advance(60_000)
  for (const { gaps } of heard.slice(0, far.length))
    expect(gaps).toContainEqual({ reason: 'failed', nodes: ['a'] })
})

test.each([
  ['every subscriber', []],
  ['the others, although some are cut off', nodes.slice(1, 7)],
])('a first publish goes to a few peers at a time, and reaches %s', async (_, away) => {
  const { cluster, a } = await start({
    nodes,
    network: { delayMs: 5 },
    options: () => ({ layers: { membership: { suspicionMinMs: 60_000 } } }),
  })
  const near = nodes.filter((id) => !away.includes(id))
  const heard: Listener[] = []
  for (const id of [...near, ...away]) heard.push(await listen(cluster, cluster.node(id)))
  await cluster.advance(15_000)
  if (away.length > 0) cluster.partition(near, away)
  const published = Promise.all([1, 2].map((number) => a.publish(chat.said, room, number)))
  await cluster.advance(9)
  expect(heard.filter(({ events }) => events.length > 0).length).toBeLessThanOrEqual(4)
  await cluster.advance(600)
  await cluster.run(published)
  for (const { events } of heard.slice(0, near.length)) expect(events).toEqual([1, 2])
  cluster.heal()
  await cluster.advance(10_000)
  for (const { events } of heard) expect(events).toEqual([1, 2])
})

test('a first publish waits for each of its peers while they reply late', async () => {
  const { cluster, a } = await start({ nodes, network: { delayMs: 150 } })
  const heard: Listener[] = []
  for (const id of nodes) heard.push(await listen(cluster, cluster.node(id)))
  await cluster.advance(15_000)
  const published = a.publish(chat.said, room, 1)
  await cluster.advance(1_200)
  expect(heard.filter(({ events }) => events.length > 0).length).toBeLessThanOrEqual(11)
  await cluster.advance(2_500)
  await cluster.run(published)
  for (const { events } of heard) expect(events).toEqual([1])
})

test('a node that closes right after its first publish reaches every subscriber', async () => {
  const { cluster, a } = await start({ nodes, network: { delayMs: 5 } })
  const heard: Listener[] = []
  for (const id of nodes) heard.push(await listen(cluster, cluster.node(id)))
  await cluster.run(Promise.all([a.publish(chat.said, room, 1), a.close()]))
  await cluster.advance(30_000)
  for (const { events } of heard.slice(1)) expect(events).toEqual([1])
})

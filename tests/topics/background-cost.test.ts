// @module-tag ci
import { SimulatedHost } from '@nodosum/testkit'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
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
  await cluster.advance(3_000)
  await cluster.run(published)
  for (const { events } of heard) expect(events).toEqual([1])
})

describe('the first publish of a node that waits for a CPU half of the time', () => {
  async function publishStarved(delayMs: number) {
    const { start: boot } = Object.getOwnPropertyDescriptors(SimulatedHost.prototype)
    const spy = vi.spyOn(SimulatedHost.prototype, 'start')
    onTestFinished(() => spy.mockRestore())
    spy.mockImplementation(function (this: SimulatedHost, program) {
      const started = (boot.value as SimulatedHost['start']).call(this, program)
      const { scheduler } = started
      scheduler.threadTimes = () => ({ ranMs: 0, starvedMs: scheduler.nowMs() / 2 })
      return started
    })
    const { cluster, a } = await start({ nodes, network: { delayMs } })
    const heard: Listener[] = []
    for (const id of nodes) heard.push(await listen(cluster, cluster.node(id)))
    await cluster.advance(15_000)
    await cluster.run(Promise.all([1, 2].map((number) => a.publish(chat.said, room, number))))
    const reached = () => heard.filter(({ events }) => events.join() === '1,2').length
    return { cluster, a, reached, gaps: () => heard.flatMap(({ gaps }) => gaps) }
  }

  test('is as fast as ever while replies are prompt', async () => {
    const { cluster, reached } = await publishStarved(5)
    await cluster.advance(200)
    expect(reached()).toBe(nodes.length)
  })

  test('rests while replies are late, for 30 s in all', async () => {
    const { cluster, reached, gaps } = await publishStarved(150)
    await cluster.advance(10_000)
    expect(reached()).toBeLessThan(8)
    await cluster.advance(25_000)
    expect([reached(), gaps()]).toEqual([nodes.length, []])
  })

  test('ends its rest when the node closes', async () => {
    const { cluster, a, reached, gaps } = await publishStarved(150)
    await cluster.run(a.close())
    await cluster.advance(1_000)
    expect([reached(), gaps()]).toEqual([nodes.length, []])
  })
})

test('a node that closes right after its first publish reaches every subscriber', async () => {
  const { cluster, a } = await start({ nodes, network: { delayMs: 5 } })
  const heard: Listener[] = []
  for (const id of nodes) heard.push(await listen(cluster, cluster.node(id)))
  await cluster.run(Promise.all([a.publish(chat.said, room, 1), a.close()]))
  await cluster.advance(30_000)
  for (const { events } of heard.slice(1)) expect(events).toEqual([1])
})

// @module-tag ci
import { getEventListeners } from 'node:events'
import { contract, type Node, topic } from 'nodosum'
import type { TestCluster } from 'nodosum/testing'
import { expect, test } from 'vitest'
import { z } from 'zod'
import { chat, listen, range, room, say, start } from './chat.ts'

/** A queue then holds about 720 numbers, or 240 for a stalled subscriber. Callers wait from 120. */
const layers = { messaging: { memoryBytesMax: 262_144, inFlightMax: 16 } }

async function startSmall(): ReturnType<typeof start> {
  const started = await start({ options: () => ({ layers }) })
  await say(started.cluster, started.a, -1)
  return started
}

async function publishEach(node: Node, count: number): Promise<void> {
  for (const number of range(count)) await node.publish(chat.said, room, number)
}

function delay(cluster: TestCluster, ms: number): Promise<void> {
  return new Promise((resolve) => void cluster.scheduler.after(ms, resolve))
}

test('a burst larger than memoryBytesMax arrives whole on all nodes, also as the first publish', async () => {
  const { cluster, a } = await start({ options: () => ({ layers }) })
  const listeners = await Promise.all(cluster.nodes.slice(0, 2).map((one) => listen(cluster, one)))
  await say(cluster, a, ...range(700))
  for (const { events } of listeners) expect(events).toEqual(range(700))
})

test('a burst past the limit loses its end, and one gap takes its place', async () => {
  const { cluster, a, b } = await startSmall()
  const { events } = await listen(cluster, b)
  await say(cluster, a, ...range(1_000))
  await say(cluster, a, 1_000)
  const kept = events.indexOf('missed')
  expect(kept).toBeGreaterThan(700)
  expect(events).toEqual([...range(kept), 'missed', 1_000])
  expect(a.metrics().topics).toMatchObject({ chat: { said: { dropped: 1_000 - kept } } })
})

test('a publisher waits for a slow node for as long as it makes progress', async () => {
  const { cluster, a, b, c } = await startSmall()
  const payload = z.number().refine(() => delay(cluster, 20).then(() => true))
  const slow = await listen(cluster, b, {}, contract('chat', { said: topic({ payload }) }).said)
  const fast = await listen(cluster, c)
  await cluster.run(publishEach(a, 1_200))
  await cluster.advance(5_000)
  expect([slow.events, fast.events]).toEqual([range(1_200), range(1_200)])
})

test('at the pace of the fastest, neither a slow nor a paused node delays the others', async () => {
  const { cluster, a, b, c } = await start({ options: () => ({ layers }) })
  const payload = z.number().refine(() => delay(cluster, 20).then(() => true))
  const slow = await listen(cluster, b, {}, contract('chat', { said: topic({ payload }) }).said)
  const fast = await listen(cluster, c)
  const flood = async () => {
    for (const number of range(1_200)) await a.publish(chat.said, room, number, { pace: 'fastest' })
  }
  cluster.pause('b')
  await cluster.run(flood(), { withinMs: 900 })
  cluster.resume('b')
  await cluster.run(flood(), { withinMs: 900 })
  await cluster.advance(30_000)
  expect(fast.events).toEqual([...range(1_200), ...range(1_200)])
  expect(slow.events).toContain('missed')
})

test('a paused member delays nobody, and gets its messages although it was declared failed', async () => {
  const { cluster, a, b, c } = await startSmall()
  const [paused, healthy] = [await listen(cluster, b), await listen(cluster, c)]
  cluster.pause('b')
  for (const number of range(100)) {
    await cluster.run(a.publish(chat.said, room, number), { withinMs: 1 })
    await cluster.advance(500)
    expect(healthy.events).toContain(number)
  }
  expect(a.subscribers(chat.said)).toEqual(['c'])
  cluster.resume('b')
  await cluster.advance(15_000)
  expect(paused.events.filter(Number.isInteger)).toEqual(range(100))
  expect(b.metrics().topics).toMatchObject({ chat: { said: { gaps: { missed: 0 } } } })
})

test('a flood waits one second for a paused member, which then gives up its memory', async () => {
  const { cluster, a, b, c } = await startSmall()
  const [paused, healthy] = [await listen(cluster, b), await listen(cluster, c)]
  cluster.pause('b')
  await cluster.run(publishEach(a, 700), { withinMs: 1_600 })
  await cluster.advance(5_000)
  await say(cluster, a, ...range(700))
  expect(healthy.events.filter(Number.isInteger)).toEqual([...range(700), ...range(700)])
  cluster.resume('b')
  await cluster.advance(15_000)
  expect(paused.events.length).toBeLessThan(300)
  expect(b.metrics().topics).toMatchObject({
    chat: { said: { gaps: { missed: expect.toSatisfy(Boolean) } } },
  })
})

test('nothing is kept for a member whose session has expired, and it gets a gap', async () => {
  const { cluster, a, b } = await startSmall()
  const { events } = await listen(cluster, b)
  cluster.partition(['a', 'c'], ['b'])
  await say(cluster, a, ...range(100))
  await cluster.advance(100_000)
  await say(cluster, a, 100)
  expect(a.metrics().topics).toMatchObject({ chat: { said: { dropped: 84 } } })
  cluster.heal()
  await cluster.converge()
  await cluster.advance(40_000)
  await say(cluster, a, 101)
  expect(events.filter(Number.isInteger)).toEqual([101])
  expect(b.metrics().topics).toMatchObject({ chat: { said: { gaps: { missed: 1 } } } })
})

test('a reader that is slower than two publishers gets more than its backlog holds', async () => {
  const { cluster, a, b, c } = await start()
  const messages = await cluster.run(b.subscribe(chat.raw, {}))
  const bytes = new Uint8Array(500_000)
  for (const _ of range(22)) for (const node of [a, c]) void node.publish(chat.raw, {}, bytes)
  for (const _ of range(44)) {
    await cluster.advance(200)
    expect((await cluster.run(messages.next())).done).toBe(false)
  }
})

test('subscriptions that share a signal add one listener to it, and all end with it', async () => {
  const { cluster, b } = await start()
  const controller = new AbortController()
  const { signal } = controller
  const opening = Promise.all(range(20).map(() => b.subscribe(chat.said, {}, { signal })))
  expect(getEventListeners(signal, 'abort')).toHaveLength(1)
  const [first] = await cluster.run(opening)
  first?.close()
  controller.abort()
  expect(b.metrics().topics).toMatchObject({ chat: { said: { subscriptions: 0 } } })
  expect(getEventListeners(signal, 'abort')).toEqual([])
})

test('a slow reader delays the other topics of its contract for about five seconds', async () => {
  const { cluster, a, b } = await start()
  const { events } = await listen(cluster, b)
  let freeMs = 0
  const write = () => {
    freeMs = Math.max(freeMs, cluster.nowMs()) + 200
    return delay(cluster, freeMs - cluster.nowMs())
  }
  const gaps: unknown[] = []
  await cluster.run(b.subscribe(chat.raw, {}, write, { onGap: (gap) => void gaps.push(gap) }))
  const bytes = new Uint8Array(500_000)
  for (const _ of range(120)) void a.publish(chat.raw, {}, bytes)
  void a.publish(chat.said, room, 7)
  await cluster.advance(6_500)
  expect(events).toEqual([7])
  expect(gaps).toContainEqual(expect.objectContaining({ reason: 'missed' }))
})

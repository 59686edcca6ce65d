// @module-tag ci
import { expect, test } from 'vitest'
import { chat, listen, range, room, say, start } from './chat.ts'

test.each([1, 2, 3])('a rolling restart under load causes no gap (seed %i)', async (seed) => {
  const { cluster, c } = await start({ seed, nodes: ['a', 'b', 'c', 'idle'] })
  const steady = await listen(cluster, c)
  const restarted = []
  let count = 0
  const publish = (id: string): Promise<void> => cluster.node(id).publish(chat.said, room, count++)
  for (const id of ['a', 'b', 'a', 'b']) {
    let timer = cluster.scheduler.after(0, function tick() {
      void publish(id)
      timer = cluster.scheduler.after(5, tick)
    })
    expect(await cluster.run(cluster.node(id).drain())).toMatchObject({ complete: true })
    timer.cancel()
    await cluster.run(Promise.all([publish(id), cluster.node(id).close()]))
    await cluster.restart(id)
    await cluster.run(publish(id))
    restarted.push(await listen(cluster, cluster.node(id)))
    await cluster.advance(50)
  }
  await cluster.run(cluster.node('idle').close())
  await cluster.advance(30_000)
  expect(steady.events).toEqual(range(count))
  expect(restarted.flatMap(({ gaps }) => gaps)).toEqual([])
})

test('broken and idle connections lose nothing and cause no gap', async () => {
  const { cluster, a, b } = await start()
  const { events } = await listen(cluster, b)
  for (const number of range(20)) {
    void a.publish(chat.said, room, number)
    await cluster.advance(number % 4)
    if (number % 5 === 0) cluster.breakConnections()
  }
  await cluster.advance(1_200_000)
  await say(cluster, a, 20)
  expect(events).toEqual(range(21))
})

test('a node that joins, publishes and leaves at once causes no gap', async () => {
  const { cluster, a, b } = await start()
  await cluster.run(a.close())
  const { events } = await listen(cluster, b)
  const brief = await cluster.restart('a')
  await cluster.run(Promise.all([brief.publish(chat.said, room, 1), brief.close()]))
  await cluster.advance(30_000)
  expect(events).toEqual([1])
})

test('a killed node causes a gap, and its successor works', async () => {
  const { cluster, b } = await start()
  const { events } = await listen(cluster, b)
  const successor = await cluster.restart('a')
  const other = await listen(cluster, successor)
  await say(cluster, b, 1)
  await say(cluster, successor, 2)
  expect(events).toContain('failed')
  expect(events.filter(Number.isInteger)).toEqual([1, 2])
  expect(other.events).toEqual([1, 2])
})

test('a partition causes a gap when it begins and when it heals', async () => {
  const { cluster, a, b } = await start()
  const { events } = await listen(cluster, b)
  cluster.partition(['a'], ['b', 'c'])
  await cluster.converge()
  await say(cluster, a, 1)
  expect(events.splice(0)).toContain('failed')
  cluster.heal()
  await cluster.converge()
  await cluster.advance(40_000)
  expect(b.metrics().topics).toMatchObject({
    chat: { said: { gaps: { missed: 1, back: expect.toSatisfy(Boolean) } } },
  })
  await say(cluster, a, 2)
  expect(events.at(-1)).toBe(2)
})

test('a gap follows the messages of a publisher that dies behind a partition', async () => {
  const { cluster, a, b } = await start()
  const { events } = await listen(cluster, b)
  cluster.partition(['a'], ['b', 'c'])
  await cluster.advance(60_000)
  await say(cluster, a, 1)
  events.length = 0
  await cluster.kill('a')
  await cluster.advance(120_000)
  expect(events).toContain('failed')
})

test('a gap follows what is dropped between two nodes that stay members', async () => {
  const { cluster, a, b } = await start()
  const { events } = await listen(cluster, b)
  await say(cluster, a, 1)
  cluster.partition(['a'], ['b'])
  await cluster.advance(400_000)
  await say(cluster, a, 2)
  await cluster.advance(400_000)
  cluster.heal()
  await cluster.advance(120_000)
  expect(events).toEqual([1, 'missed'])
})

test('a publisher that confirms late reports what it has skipped', async () => {
  const { cluster, a, b } = await start()
  await say(cluster, a, 0)
  cluster.partition(['a'], ['b'])
  const { events } = await listen(cluster, b)
  expect(b.health().checks.find(({ name }) => name === 'topics')?.detail).toContain(
    'no confirmation from a',
  )
  await say(cluster, a, 1)
  cluster.heal()
  await cluster.advance(60_000)
  await say(cluster, a, 2)
  expect(events).toEqual(['late', 2])
})

test('a peer reports a publisher that came and went unseen', async () => {
  const { cluster, a, b } = await start({
    options: () => ({ layers: { membership: { suspicionMinMs: 60_000 } } }),
  })
  await cluster.run(a.close())
  const { gaps } = await listen(cluster, b)
  cluster.partition(['b'], ['a', 'c'])
  const brief = await cluster.restart('a')
  await say(cluster, brief, 1)
  await cluster.run(brief.close())
  await cluster.advance(10_000)
  cluster.heal()
  await cluster.advance(60_000)
  expect(gaps).toContainEqual({ reason: 'failed', nodes: ['a'] })
})

test('a paused subscriber delays a publisher once, and gets a gap', async () => {
  const layers = { messaging: { memoryBytesMax: 1_048_576, sendTimeoutMs: 500, inFlightMax: 64 } }
  const { cluster, a, b, c } = await start({ options: () => ({ layers }) })
  const [paused, healthy] = [await listen(cluster, b), await listen(cluster, c)]
  cluster.pause('b')
  const publishAll = async (): Promise<void> => {
    for (const number of range(2_000)) await a.publish(chat.said, room, number)
  }
  await cluster.run(publishAll(), { withinMs: 999 })
  cluster.resume('b')
  await cluster.advance(5_000)
  const received = paused.events.filter(Number.isInteger).length
  expect(healthy.events).toEqual(range(2_000))
  expect(paused.events.at(-1)).toBe('missed')
  expect(a.metrics().topics).toMatchObject({ chat: { said: { dropped: 2_000 - received } } })
})

test('a new node publishes to subscribers that its welcome packet did not list', async () => {
  const nodes = ['a', 'b', 'c', ...range(7).map((index) => `${'n'.repeat(60)}${index}`)]
  const { cluster, a } = await start({
    nodes,
    options: () => ({ tags: { padding: 'x'.repeat(120) } }),
  })
  await cluster.run(a.close())
  const listeners = await Promise.all(cluster.nodes.map((node) => listen(cluster, node)))
  await say(cluster, await cluster.restart('a'), 1)
  expect(listeners.map(({ events }) => events)).toEqual(listeners.map(() => [1]))
})

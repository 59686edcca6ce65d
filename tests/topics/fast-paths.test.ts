import { expect, test } from 'vitest'
import { chat, listen, range, room, say, start } from './chat.ts'

test('a flood arrives whole and in order, across a broken connection and a close', async () => {
  const { cluster, a, b } = await start()
  const [own, other] = [await listen(cluster, a), await listen(cluster, b)]
  await say(cluster, a, 0)
  let sent = 1
  const flood = async () => {
    for (const _ of range(10)) {
      await cluster.advance(1)
      for (const _ of range(150)) void a.publish(chat.said, room, sent++)
    }
  }
  await flood()
  await cluster.advance(50)
  expect(other.events.length).toBe(sent)

  await flood()
  cluster.breakConnections()
  await flood()
  await cluster.run(a.close())
  await cluster.advance(10_000)
  expect([own.events, other.events]).toEqual([range(sent), range(sent)])
})

test('keys are never confused, however many, long or similar they are', async () => {
  const { cluster, a, b } = await start()
  // "Aa" and "BB" have the same hash.
  const rooms = ['Aa', 'BB', 'Aa', 'é'.repeat(1_024), ...range(1_100).map(String), '7']
  const keys = rooms.flatMap((name) => ['x', 'y', 'y'].map((tenant) => ({ tenant, room: name })))
  const received: unknown[] = []
  await cluster.run(b.subscribe(chat.said, {}, (_, { key }) => received.push(key)))
  await cluster.run(Promise.all(keys.map((key) => a.publish(chat.said, key, 1))))
  await cluster.advance(1_000)
  expect(received).toEqual(keys)
})

test('a new subscription gets a key that has been received before', async () => {
  const { cluster, a, b } = await start()
  const first = await listen(cluster, b, room)
  await say(cluster, a, 1)
  const second = await listen(cluster, b, { tenant: room.tenant })
  await say(cluster, a, 2)
  expect([first.events, second.events]).toEqual([[1, 2], [2]])
})

test('a topic is received again after it had no subscription for a while', async () => {
  const { cluster, a, b } = await start()
  await listen(cluster, b, {}, chat.raw)
  const first = await listen(cluster, b)
  await say(cluster, a, 1)
  first.subscription.close()
  await cluster.advance(11_000)
  const second = await listen(cluster, b)
  await say(cluster, a, 2)
  expect([first.events, second.events]).toEqual([[1], [2]])
})

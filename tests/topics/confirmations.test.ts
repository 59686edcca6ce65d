import { expect, it } from 'vitest'
import { chat, listen, room, start } from './chat.ts'

async function published() {
  const { cluster, a, b } = await start({ nodes: ['a', 'b', 'c'] })
  const [heard] = [await listen(cluster, b), await listen(cluster, a)]
  for (const node of [a, b]) await cluster.run(node.publish(chat.said, room, 0))
  await cluster.advance(5_000)
  await cluster.run(a.publish(chat.said, room, 1))
  await cluster.advance(100)
  expect(heard?.events.at(-1)).toBe(1)
  const unacknowledged = (): number => {
    const lanes = a.streams().sessions.find(({ peer }) => peer === 'b')?.lanes ?? []
    return lanes.find(({ name, bufferedBytes }) => name === 'chat' && bufferedBytes > 0) ? 1 : 0
  }
  expect(unacknowledged()).toBe(1)
  return { cluster, a, b, unacknowledged }
}

it('a lone publish is confirmed after 250 ms', async () => {
  const { cluster, unacknowledged } = await published()
  await cluster.advance(200)
  expect(unacknowledged()).toBe(0)
})

it('a confirmation travels with a publish in the other direction', async () => {
  const { cluster, b, unacknowledged } = await published()
  await cluster.run(b.publish(chat.said, room, 2))
  await cluster.advance(20)
  expect(unacknowledged()).toBe(0)
})

it('a publisher that drains does not wait for it', async () => {
  const { cluster, a, unacknowledged } = await published()
  const draining = a.drain()
  await cluster.advance(50)
  expect(unacknowledged()).toBe(0)
  await cluster.run(draining)
})

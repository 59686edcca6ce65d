// @module-tag ci
import { once } from 'node:events'
import { contract, type Node, topic } from 'nodosum'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { z } from 'zod'
import { until } from '../../../tools/test-support/src/patience.ts'
import { settled } from '../../../tools/test-support/src/settled.ts'
import { startCluster, type TestCluster } from './cluster.ts'
import { startNodosum } from './executable.ts'
import { nodosum } from './in-process.ts'

const chat = contract('chat', {
  said: topic({ payload: z.string() }),
  typed: topic({ payload: z.string() }),
})

let cluster: TestCluster
let publisher: Node
beforeAll(async () => {
  cluster = await startCluster(2)
  await settled(cluster.nodes)
  const [subscriber, second] = cluster.nodes as [Node, Node]
  publisher = second
  let received = 0
  await subscriber.subscribe(chat.said, {}, () => void received++)
  for (const text of ['a', 'b', 'c']) await publisher.publish(chat.said, {}, text)
  await publisher.publish(chat.typed, {}, 'nobody listens')
  await until(() => received === 3)
})
afterAll(() => cluster[Symbol.asyncDispose]())

async function output(...argv: string[]): Promise<string> {
  return (await nodosum([...argv, '--url', cluster.url])).stdout
}

test('applications counts the messages of each topic on each node', async () => {
  const all = await output('applications')
  expect(all).toMatch(/^NODE +TOPIC +PUBLISHED +RECEIVED +SUBSCRIPTIONS +PROBLEM$/m)
  expect(all).toMatch(/^shop-1 +chat\/said +0 +3 +1\b/m)
  expect(all).toMatch(/^shop-2 +chat\/said +3 +0 +0\b/m)
  expect(all).toMatch(/^shop-2 +chat\/typed +1 +0 +0\b/m)
  expect(JSON.parse(await output('applications', '--json', '--node', 'shop-2'))).toMatchObject({
    'shop-2': { chat: { messages: { sent: 0 }, topics: { 'chat/said': { published: 3 } } } },
  })
})

test('top sums the messages of all topics', async () => {
  await expect.poll(() => output('top')).toMatch(/^topic messages: 4 published.*, 3 received/m)
})

test('tap rejects an unknown contract, and names those with topics', async () => {
  const { code, stderr } = await nodosum(['tap', 'chats', '--url', cluster.url])
  expect(code).not.toBe(0)
  expect(stderr).toContain('no member runs chats or reports its topics; available: chat')
})

test('tap shows a contract that has only topics, and says what it omits', async () => {
  const tap = startNodosum(['tap', 'chat', '--url', cluster.url])
  const ended = once(tap, 'exit')
  onTestFinished(async () => {
    tap.kill()
    await ended
  })
  await expect.poll(tap.text).toContain('tapping shop-1, shop-2')
  await publisher.publish(chat.said, {}, 'd')
  await expect.poll(tap.text).toMatch(/send +said +shop-2 → /)
  await expect.poll(tap.text).toMatch(/handled +said +shop-2 → shop-1/)
  expect(tap.text()).toContain('not when a "for await" loop reads them')
})

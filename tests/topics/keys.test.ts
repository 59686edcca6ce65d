/** A message travels only to nodes that want its key, and the guarantee does not depend on that. */
import { contract, type Node, topic } from 'nodosum'
import type { TestCluster, TestClusterOptions } from 'nodosum/testing'
import { expect, test } from 'vitest'
import { z } from 'zod'
import { type AddNode, addNodeKey } from '../../packages/nodosum/src/testing/add-node.ts'
import { hubCluster, viaOf } from '../hubs/hub-cluster.ts'
import { range, start } from './chat.ts'

const payload = z.object({ n: z.number(), text: z.string() })
const rooms = contract('rooms', {
  said: topic({ key: ['tenant', 'room'], payload }),
  whispered: topic({ key: ['tenant', 'room'], payload }),
})
type Key = { tenant: string; room: string }
type Method = typeof rooms.said

const home = { tenant: 'acme', room: 'home' }
const fresh = { tenant: 'acme', room: 'fresh' }
const text = 'x'.repeat(1_000)
const delayMs = 10

const say = (node: Node, key: Key, n: number, method: Method = rooms.said) =>
  node.publish(method, key, { n, text })

/** Resolves with the list of numbers and of the reasons of gaps, in order of arrival. */
async function hear(
  node: Node,
  key: Partial<Key>,
  method: Method = rooms.said,
): Promise<unknown[]> {
  const events: unknown[] = []
  await node.subscribe(method, key, ({ n }) => events.push(n), {
    onGap: ({ reason }) => events.push(reason),
  })
  return events
}

const sentBytes = (from: Node, to: Node): number =>
  from.streams().sessions.find(({ peer }) => peer === to.id)?.traffic.sentBytes ?? Number.NaN

/** Publishes for a tenant without subscribers, and returns the bytes that each message cost. */
async function noise(cluster: TestCluster, from: Node, to: Node, method?: Method): Promise<number> {
  const before = sentBytes(from, to)
  for (const round of range(10)) {
    const keys = range(30).map((n) => ({ tenant: 'other', room: `${round} ${n}` }))
    await cluster.run(Promise.all(keys.map((key) => say(from, key, -1, method))))
    await cluster.advance(5 * delayMs)
  }
  return (sentBytes(from, to) - before) / 300
}

async function expectFilter(cluster: TestCluster, from: Node, to: Node): Promise<void> {
  await noise(cluster, from, to)
  expect(await noise(cluster, from, to)).toBeLessThan(text.length / 20)
}

/** b listens to its home room, and a sends it no copies of other rooms. */
async function filtered(options: TestClusterOptions = {}) {
  const started = await start({ network: { delayMs }, ...options })
  const { cluster, a, b } = started
  const atHome = await cluster.run(hear(b, home))
  await expectFilter(cluster, a, b)
  return { ...started, atHome }
}

/** Publishes 1 to a new subscription in the same instant, so that the subscriber must fetch it. */
async function race(from: Node, to: Node, pattern: Partial<Key> = fresh): Promise<unknown[]> {
  const events = await hear(to, pattern)
  await say(from, fresh, 1)
  return events
}

test('a node gets few bytes for keys that only another node wants', async () => {
  const { cluster, a, b, c, atHome } = await filtered()
  const everything = await cluster.run(hear(c, {}))
  expect(await noise(cluster, a, b)).toBeLessThan(text.length / 20)
  await cluster.run(say(a, home, 1))
  // A wanted message still takes a single trip.
  await cluster.advance(delayMs + 2)
  expect(atHome).toEqual([1])
  expect(everything).toEqual([...Array(300).fill(-1), 1])
})

test('a publisher frees what it has skipped, also if it publishes nothing more', async () => {
  const { cluster, a } = await filtered()
  const keptBytes = () => a.metrics().tables.kept_topic_bytes?.entries
  expect(keptBytes()).toBeGreaterThan(text.length)
  await cluster.advance(31_000)
  expect(keptBytes()).toBe(0)
})

test('a key that is no longer wanted stops costing bytes', async () => {
  const { cluster, a, b } = await filtered()
  const subscription = await cluster.run(b.subscribe(rooms.said, { tenant: 'other' }, () => {}))
  await noise(cluster, a, b)
  expect(await noise(cluster, a, b)).toBeGreaterThan(text.length)
  subscription.close()
  await noise(cluster, a, b)
  await expectFilter(cluster, a, b)
})

test.each([
  { pattern: fresh, expected: [1, 4] },
  { pattern: { tenant: 'acme' }, expected: [1, 2, 4, 5] },
  { pattern: { room: 'fresh' }, expected: [1, 3, 4] },
  { pattern: {}, expected: [1, 2, 3, 4, 5] },
])('$pattern gets what the publisher skipped, in order', async ({ pattern, expected }) => {
  const { cluster, a, b, atHome } = await filtered()
  // The pending stubs of the noise are not owed to the new subscription.
  await cluster.advance(1_000)
  const events = await cluster.run(race(a, b, pattern))
  const keys = [home, { tenant: 'other', room: 'fresh' }, fresh]
  await cluster.run(Promise.all(keys.map((key, index) => say(a, key, index + 2))))
  await cluster.advance(20 * delayMs)
  await cluster.run(say(a, home, 5))
  await cluster.advance(60_000)
  expect([events, atHome]).toEqual([expected, [2, 5]])
})

test('a skipped message does not wait for a later one', async () => {
  const { cluster, a, b } = await filtered()
  const events = await cluster.run(race(a, b))
  await cluster.advance(2 * delayMs)
  expect(events, 'no copy was sent').toEqual([])
  await cluster.advance(4 * delayMs)
  expect(events).toEqual([1])
})

test('a subscription that a handler opens gets the next message', async () => {
  const { cluster, a, b } = await filtered()
  const invitation = { tenant: 'acme', room: 'invitations' }
  let events: Promise<unknown[]> | undefined
  const follow = (): void => {
    events = hear(b, fresh)
  }
  await cluster.run(b.subscribe(rooms.said, invitation, follow))
  await cluster.advance(1_000)
  await cluster.run(say(a, invitation, 0))
  await cluster.until('the handler has run', () => events !== undefined)
  await events
  await cluster.run(say(a, fresh, 1))
  await cluster.advance(1_000)
  expect(await events).toEqual([1])
})

test('filters and fetches pass through hubs', async () => {
  const { cluster, spokes } = await hubCluster(12)
  const [a, b] = spokes
  await cluster.run(hear(b, home))
  await expectFilter(cluster, a, b)
  expect(viaOf(a, b)).toBeDefined()
  const events = await cluster.run(race(a, b))
  await cluster.advance(1_000)
  expect(events).toEqual([1])
})

test('a publisher that closes hands over what it skipped, and causes no gap', async () => {
  const { cluster, a, b, atHome } = await filtered()
  const events = await cluster.run(race(a, b))
  await cluster.run(a.close())
  await cluster.advance(60_000)
  expect([events, atHome]).toEqual([[1], []])
})

test("a client's messages reach a new key, also if it closes at once", async () => {
  const { cluster, b, atHome } = await filtered()
  const addNode = Reflect.get(cluster, addNodeKey) as AddNode
  const client = await cluster.run(addNode('script', { client: true }))
  await cluster.run(say(client, home, 0))
  await noise(cluster, client, b)
  const events = await cluster.run(race(client, b))
  await cluster.run(client.close())
  await cluster.advance(60_000)
  expect([events, atHome]).toEqual([[1], [0]])
})

test('a publisher that dies with a skipped message causes a gap', async () => {
  const { cluster, a, b } = await filtered()
  const events = await cluster.run(race(a, b))
  // The stub has left, and the fetch has not arrived.
  await cluster.advance(2.5 * delayMs)
  await cluster.kill('a')
  await cluster.advance(120_000)
  expect(events).toContain('failed')
  expect(events).not.toContain(1)
})

test('a fetch survives a broken connection and a short partition', async () => {
  const { cluster, a, b } = await filtered()
  const events = await cluster.run(race(a, b))
  await cluster.advance(2.5 * delayMs)
  cluster.breakConnections('a', 'b')
  cluster.partition(['a'], ['b', 'c'])
  await cluster.advance(1_500)
  expect(events).toEqual([])
  cluster.heal()
  await cluster.run(say(a, fresh, 2))
  await cluster.advance(10_000)
  expect(events).toEqual([1, 2])
})

test('a fetch that is lost with its session causes a gap', async () => {
  const { cluster, a, b } = await filtered({
    options: { layers: { streams: { retentionMs: 1_000 } } },
  })
  const events = await cluster.run(race(a, b))
  await cluster.advance(2.5 * delayMs)
  cluster.breakConnections('a', 'b')
  cluster.partition(['a'], ['b', 'c'])
  await cluster.until('the session ends', () => Number.isNaN(sentBytes(a, b)))
  cluster.heal()
  await cluster.advance(30_000)
  expect(events.splice(0)).toContain('missed')
  await cluster.run(say(a, fresh, 2))
  await cluster.advance(1_000)
  expect(events).toEqual([2])
})

/** Only the node `allowed` may use the verb. */
const only = (verb: 'publish' | 'subscribe', allowed: string) => ({
  access: {
    rules: [
      { application: 'rooms', verbs: [verb], from: [allowed] },
      { application: 'rooms', verbs: [verb === 'publish' ? 'subscribe' : 'publish'], from: ['*'] },
    ] as const,
  },
})

test.each([
  { verb: 'subscribe', checker: 'a', expected: ['missed', 'denied'] },
  { verb: 'publish', checker: 'b', expected: ['denied'] },
] as const)(
  'a new rule for $verb fails a fetch, with a gap',
  async ({ verb, checker, expected }) => {
    const { cluster, a, b } = await filtered()
    const events = await cluster.run(race(a, b))
    await cluster.node(checker).reconfigure(only(verb, checker))
    await cluster.run(say(a, fresh, 2))
    await cluster.advance(5_000)
    expect([...new Set(events)]).toEqual(expected)

    const rules = [{ application: 'rooms', from: ['*'] }]
    await cluster.node(checker).reconfigure({ access: { rules } })
    await cluster.run(say(a, fresh, 3))
    await cluster.advance(1_000)
    expect(events.at(-1)).toBe(3)
  },
)

test('a denied subscriber gets no stubs, which would tell it of keys', async () => {
  const { cluster, a, b, atHome } = await filtered()
  const whispers = await cluster.run(hear(b, home, rooms.whispered))
  const rules = [
    { application: 'rooms', methods: ['said'], from: ['*'] },
    { application: 'rooms', methods: ['whispered'], from: ['a'] },
  ]
  await a.reconfigure({ access: { rules } })
  const flush = async (n: number): Promise<void> => {
    await cluster.run(say(a, home, n))
    await cluster.advance(2_500)
  }
  await flush(1)
  const before = sentBytes(a, b)
  await noise(cluster, a, b, rooms.whispered)
  await flush(2)
  // The copy and the notices of denial leave less than a hash for each of 300 messages.
  expect(sentBytes(a, b) - before).toBeLessThan(text.length + 300 * 2)
  expect([atHome, new Set(whispers)]).toEqual([[1, 2], new Set(['denied'])])
})

test('a denied publisher gets no filter, which would tell it of keys', async () => {
  const { cluster, a, b } = await start({
    options: (id) => (id === 'b' ? only('publish', 'b') : {}),
  })
  await cluster.run(hear(b, home))
  await noise(cluster, a, b)
  expect(await noise(cluster, a, b)).toBeGreaterThan(text.length)
})

test('a burst of large skipped messages arrives without a gap', async () => {
  const { cluster, a, b } = await filtered()
  const large = 'x'.repeat(1_000_000)
  const burst = async (): Promise<unknown[]> => {
    const events = await hear(b, fresh)
    await Promise.all(range(12).map((n) => a.publish(rooms.said, fresh, { n, text: large })))
    return events
  }
  const events = await cluster.run(burst())
  await cluster.advance(10_000)
  expect(events).toEqual(range(12))
})

test('a fetch waits behind large replies, and causes no gap', async () => {
  const { cluster, a, b } = await filtered()
  a.application('files').onRequest(async () => new Uint8Array(1_000_000))
  await cluster.advance(2_000)
  const events = await cluster.run(hear(b, fresh))
  await a.publish(rooms.said, fresh, { n: 1, text: 'x'.repeat(1_000_000) })
  // These reach the publisher just before the fetch, and their replies fill its buffer.
  await cluster.advance(1.8 * delayMs)
  await cluster.run(
    Promise.allSettled(range(40).map(() => b.application('files').request('a', null))),
  )
  await cluster.advance(5_000)
  expect(events).toEqual([1])
})

test('a new key gets no acknowledgement of its own', async () => {
  const { cluster, a, b } = await filtered()
  const written = (from: Node, to: Node) =>
    to.metrics().connections.connections.find(({ peer }) => peer === from.id)?.stats.receivedBytes
  await cluster.run(say(a, home, 0))
  await cluster.advance(1_000)
  const [sent = Number.NaN, announced = Number.NaN] = [written(a, b), written(b, a)]
  await cluster.run(hear(b, fresh))
  await cluster.advance(20 * delayMs)
  expect(written(b, a)).toBeGreaterThan(announced)
  // The simulated link acknowledges each packet, as TCP does.
  expect(written(a, b)).toBe(sent + 48)
})

test('a new key that a short partition holds up still gets its message at once', async () => {
  const { cluster, a, b } = await filtered()
  cluster.partition(['a', 'c'], ['b'])
  const events = await cluster.run(race(a, b))
  await cluster.advance(1_000)
  cluster.heal()
  await cluster.advance(2_000)
  expect(events).toEqual([1])
})

import { type LogFields, silentLogger } from '@nodosum/kernel'
import { contract, type Node, type NodeOptions, topic } from 'nodosum'
import { describe, expect, test } from 'vitest'
import { z } from 'zod'
import { chat, listen, range, room, say, start } from './chat.ts'

async function setUp(optionsOf: (id: string) => Partial<NodeOptions> = () => ({})) {
  const logged: LogFields[] = []
  const logger = {
    ...silentLogger,
    warn: (fields: LogFields) => void logged.push(fields),
    child: () => logger,
  }
  const started = await start({ options: (id) => ({ logger, ...optionsOf(id) }) })
  const { cluster } = started
  const sleep = (ms: number) =>
    new Promise<void>((resolve) => void cluster.scheduler.after(ms, resolve))
  return {
    ...started,
    sleep,
    drops: () => logged.filter(({ event }) => event === 'message.dropped'),
    /** Subscribes with a handler that takes `ms`. */
    async work(node: Node, ms: number, method = chat.said) {
      const counts = { began: 0, done: 0 }
      const subscribing = node.subscribe(method, {}, async (_, { signal }) => {
        counts.began += 1
        await sleep(ms)
        if (!signal.aborted) counts.done += 1
      })
      await cluster.run(subscribing)
      return counts
    },
    publishForever(node: Node): void {
      const next = (): void =>
        void node.publish(chat.said, room, 0).then(
          () => sleep(50).then(next),
          () => undefined,
        )
      next()
    },
  }
}

/** The same topic with a schema that takes time, so that messages wait in their lane. */
function slowly(wait: () => Promise<void>): typeof chat.said {
  const payload = z.number().refine(() => wait().then(() => true))
  return contract('chat', { said: topic({ key: ['tenant', 'room'], payload }) }).said
}

describe('a drain', () => {
  test('ends under continuous publishing, and the close cuts no later handler', async () => {
    const { cluster, a, b, work, publishForever, drops } = await setUp()
    const counts = await work(b, 3_000)
    publishForever(a)
    await cluster.advance(1_000)
    const { began } = counts
    expect(await cluster.run(b.drain(), { withinMs: 4_000 })).toMatchObject({ complete: true })
    expect(counts.done).toBeGreaterThanOrEqual(began)
    expect(counts.began).toBeGreaterThan(counts.done)
    await cluster.run(b.close(), { withinMs: 3_500 })
    expect(counts.done).toBe(counts.began)
    expect(drops()).toEqual([])
  })

  test('finishes the messages that wait in a lane, but no later ones', async () => {
    const { cluster, a, b, work, sleep, publishForever } = await setUp()
    const counts = await work(
      b,
      2_000,
      slowly(() => sleep(100)),
    )
    await say(cluster, a, ...range(60))
    publishForever(a)
    expect(await cluster.run(b.drain(), { withinMs: 8_000 })).toMatchObject({ complete: true })
    expect(counts.done).toBeGreaterThanOrEqual(60)
  })

  test('waits for no handler that has started or joined it', async () => {
    const { cluster, a, b, sleep, drops } = await setUp()
    const events: unknown[] = []
    const subscribing = b.subscribe(chat.said, {}, async (ms) => {
      await sleep(ms)
      if (ms === 2_000) return void events.push('worked')
      events.push((await b.drain()).complete)
      await b.close()
    })
    await cluster.run(subscribing)
    await say(cluster, a, 10, 1_000, 2_000)
    await cluster.run(b.closed, { withinMs: 500 })
    expect(events).toEqual(['worked', true, true])
    expect(drops()).toEqual([])
  })

  test('lets a loop read its backlog, and ignores an iterator that nobody reads', async () => {
    const { cluster, a, b, sleep } = await setUp()
    await cluster.run(b.subscribe(chat.said, {}))
    const messages = await b.subscribe(chat.said, {})
    const read: number[] = []
    void (async () => {
      for await (const { payload } of messages) read.push(await sleep(500).then(() => payload))
    })()
    await say(cluster, a, ...range(10))
    expect(await cluster.run(b.drain(), { withinMs: 3_000 })).toMatchObject({ complete: true })
    expect(read).toEqual(range(10))
  })

  test('is incomplete if a handler outlasts it, and the close logs that handler', async () => {
    const { cluster, a, b, work, drops } = await setUp()
    await work(b, 60_000)
    await say(cluster, a, 1, 2)
    expect(await cluster.run(b.drain({ deadlineMs: 2_000 }))).toMatchObject({
      complete: false,
      inFlightAtEnd: 2,
    })
    await cluster.run(b.close(), { withinMs: 500 })
    expect(drops()).toMatchObject([
      { application: 'chat', method: 'said', code: 'ERR_NODOSUM_SHUT_DOWN', count: 2 },
    ])
  })

  test('that was undone delays no close', async () => {
    const { cluster, a, b, work } = await setUp()
    const counts = await work(b, 10_000)
    await cluster.run(b.drain().then(() => b.undrain()))
    await say(cluster, a, 1)
    await cluster.run(b.close(), { withinMs: 500 })
    expect(counts).toEqual({ began: 1, done: 0 })
  })
})

describe('a publisher that closes', () => {
  const shortLanes = () => ({ layers: { messaging: { inFlightMax: 16 } } })

  test('continues while a slow subscriber takes its messages', async () => {
    const { cluster, a, b, sleep } = await setUp(shortLanes)
    const { events } = await listen(
      cluster,
      b,
      {},
      slowly(() => sleep(100)),
    )
    await cluster.run(
      Promise.all([...range(100).map((n) => a.publish(chat.said, room, n)), a.close()]),
    )
    await cluster.advance(5_000)
    expect(events).toEqual(range(100))
  })

  test.each([0, 50])('outlasts a pause of a subscriber, with %i messages left', async (count) => {
    const { cluster, a, b } = await setUp(shortLanes)
    const { events } = await listen(cluster, b)
    await say(cluster, a, -1)
    cluster.pause('b')
    cluster.scheduler.after(3_000, () => cluster.resume('b'))
    await cluster.run(
      Promise.all([...range(count).map((n) => a.publish(chat.said, room, n)), a.close()]),
    )
    await cluster.advance(5_000)
    expect(events).toEqual([-1, ...range(count)])
  })

  test('gives up on a frozen subscriber, and logs what it leaves behind', async () => {
    const { cluster, a, b, drops } = await setUp(shortLanes)
    await listen(cluster, b)
    await say(cluster, a, -1)
    cluster.pause('b')
    await say(cluster, a, ...range(50))
    await cluster.run(a.close(), { withinMs: 7_000 })
    const queued = {
      application: 'chat',
      method: 'said',
      code: 'ERR_NODOSUM_SHUT_DOWN',
      count: 50 - 16,
    }
    expect(drops()).toContainEqual(expect.objectContaining(queued))
  })
})

test('a subscriber logs the messages that its contract rejects', async () => {
  const { cluster, a, b, drops } = await setUp()
  await listen(cluster, b, {}, contract('chat', { said: topic({ payload: z.string() }) }).said)
  await say(cluster, a, ...range(100))
  await cluster.run(b.close())
  const drop = { application: 'chat', method: 'said', code: 'ERR_NODOSUM_PAYLOAD_INVALID' }
  expect(drops().length).toBeLessThan(3)
  expect(drops()[0]).toMatchObject(drop)
  expect(drops().reduce((sum, { count }) => sum + Number(count), 0)).toBe(100)
})

/** Real nodes on loopback. The counts are read from the Prometheus text. */
import { setImmediate } from 'node:timers/promises'
import { contract, metricsText, type Node, topic } from 'nodosum'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { settled } from '../../tools/test-support/src/settled.ts'
import { scratch, startNode, until } from '../support/start-nodes.ts'

const { said } = contract('rooms', { said: topic({ key: ['room'], payload: z.string() }) })

async function start(peerMetrics = true) {
  const shared = { profile: 'development', developmentDirectory: scratch(), peerMetrics } as const
  const nodes = await Promise.all(['a', 'b', 'c'].map((nodeId) => startNode({ ...shared, nodeId })))
  await settled(nodes)
  const [a, b, c] = nodes as [Node, Node, Node]
  return { a, b, c, shared }
}

/** Returns the counts of the contract's messages by peer, without zeros. */
async function counts(node: Node, direction: 'sent' | 'received'): Promise<Record<string, number>> {
  const name = `nodosum_application_peer_messages_${direction}_total`
  const series = new RegExp(`^${name}.*peer="(.+)",application="rooms".* ([1-9]\\d*)$`, 'gm')
  const found = [...(await metricsText(node)).matchAll(series)]
  return Object.fromEntries(found.map(([, peer, count]) => [peer, Number(count)]))
}

async function hear(node: Node, key: { room?: string }): Promise<string[]> {
  const heard: string[] = []
  await node.subscribe(said, key, (text) => void heard.push(text))
  return heard
}

it('counts each copy of a topic message at both ends, and no internal message', async () => {
  const { a, b, c } = await start()
  const [atA, atB] = [await hear(a, {}), await hear(b, {})]
  await a.publish(said, { room: 'home' }, 'one')
  await a.publish(said, { room: 'home' }, 'two', { includeSelf: false })
  await c.publish(said, { room: 'home' }, 'three')
  await until(() => atA.length === 2 && atB.length === 3)
  expect(await counts(a, 'sent')).toEqual({ a: 1, b: 2 })
  expect(await counts(b, 'received')).toEqual({ a: 2, c: 1 })
  expect(await counts(c, 'received')).toEqual({})
  expect(await metricsText(b)).toMatch(/^nodosum_peer_messages_received_total.*peer="a"} 2$/m)
})

it('leaves out what a key spares a peer, and counts what the peer fetches later', async () => {
  const { a, b } = await start()
  const atHome = await hear(b, { room: 'home' })
  const sent = async (): Promise<number> => (await counts(a, 'sent')).b ?? 0
  /** Publishes to a room without listeners, and returns how many of those messages count as sent. */
  const noise = async (): Promise<number> => {
    const [before, heard] = [await sent(), atHome.length]
    for (let each = 0; each < 64; each++) {
      await a.publish(said, { room: 'empty' }, 'x'.repeat(4_000))
      await setImmediate()
    }
    await a.publish(said, { room: 'home' }, 'end')
    await until(() => atHome.length > heard)
    return (await sent()) - before - 1
  }
  expect(await noise()).toBeGreaterThan(0)
  await expect.poll(noise).toBe(0)

  // The publisher cannot know of this subscription yet, so it skips the message.
  const before = await sent()
  const atFresh: string[] = []
  await b.subscribe(said, { room: 'fresh' }, (text) => void atFresh.push(text))
  await a.publish(said, { room: 'fresh' }, 'fetched')
  await until(() => atFresh.length === 1)
  expect(await counts(a, 'sent')).toEqual({ b: before + 1 })
  expect(await counts(b, 'received')).toEqual({ a: before + 1 })
})

it("counts a client's publishes", async () => {
  const { b, shared } = await start()
  await hear(b, {})
  const client = await startNode({ ...shared, client: true })
  await client.publish(said, { room: 'home' }, 'one')
  expect(await counts(client, 'sent')).toEqual({ b: 1 })
  expect(await counts(b, 'received')).toEqual({ [client.id]: 1 })
})

it('counts nothing by peer by default', async () => {
  const { a, b } = await start(false)
  const heard = await hear(b, {})
  await a.publish(said, { room: 'home' }, 'one')
  await until(() => heard.length === 1)
  expect([a.metrics().peers, b.metrics().peers]).toEqual([null, null])
})

// @module-tag ci
import { setTimeout as sleep } from 'node:timers/promises'
import { contract, generateSecret, type NodeOptions, topic } from 'nodosum'
import { expect, test } from 'vitest'
import { z } from 'zod'
import { settled } from '../../tools/test-support/src/settled.ts'
import { startNode } from '../support/start-nodes.ts'
import { chat, code, range, room } from './chat.ts'

function allowOnly(verb: 'publish' | 'subscribe', dryRun = false): Partial<NodeOptions> {
  return { access: { dryRun, rules: [{ application: 'chat', verbs: [verb], from: ['*'] }] } }
}

async function setUp(options: Partial<NodeOptions> = {}) {
  const shared = { secret: generateSecret(), listen: { host: '127.0.0.1', port: 0 } }
  const server = await startNode({ ...shared, nodeId: 'a', join: { alone: true }, ...options })
  const discovery = { seeds: [`127.0.0.1:${server.address.port}`] }
  return {
    server,
    join: (more: Partial<NodeOptions>) => startNode({ ...shared, discovery, ...more }),
  }
}

test('a publish rejects only if it has subscribers and all of them deny it', async () => {
  const { server, join } = await setUp(allowOnly('subscribe'))
  const lenient = await join(allowOnly('subscribe', true))
  await settled([server, lenient])
  const client = await join({ client: true })
  await client.publish(chat.said, room, -1)

  const events: unknown[] = []
  await server.subscribe(chat.said, {}, (n) => events.push(n), {
    onGap: ({ reason }) => events.push(reason),
  })
  const burst = () => Promise.allSettled(range(200).map((n) => client.publish(chat.said, room, n)))
  for (const outcome of await burst())
    expect(outcome).toMatchObject({ reason: { ...code('ACL_DENIED'), details: { nodes: ['a'] } } })

  const received: number[] = []
  await lenient.subscribe(chat.said, {}, (n) => received.push(n))
  for (const { status } of await burst()) expect(status).toBe('fulfilled')
  expect(received).toEqual(range(200))
  expect(new Set(events)).toEqual(new Set(['denied']))
})

test("a publish rejects if the client's own rules withhold it from every subscriber", async () => {
  const { server, join } = await setUp()
  await server.subscribe(chat.said, {}, () => undefined)
  const client = await join({ client: true, ...allowOnly('publish') })
  await expect(client.publish(chat.said, room, 1)).rejects.toMatchObject(code('ACL_DENIED'))
})

test('a closing client continues while a slow subscriber takes its messages', async () => {
  const { server, join } = await setUp()
  const payload = z.number().refine(() => sleep(20, true))
  const received: number[] = []
  await server.subscribe(contract('chat', { said: topic({ payload }) }).said, {}, (n) =>
    received.push(n),
  )
  const client = await join({ client: true, layers: { messaging: { flushTimeoutMs: 500 } } })
  await Promise.all([...range(70).map((n) => client.publish(chat.said, room, n)), client.close()])
  expect(received).toEqual(range(70))
})

test('a subscriber that shuts down before it confirms fails no publish', async () => {
  const { server, join } = await setUp()
  const leaving = await join({})
  await settled([server, leaving])
  const payload = z.number().refine(() => leaving.close().then(() => true))
  await leaving.subscribe(contract('chat', { said: topic({ payload }) }).said, {}, () => undefined)
  const client = await join({ client: true })
  await expect(client.publish(chat.said, room, 1)).resolves.toBeUndefined()
})

test('a server that appeared during a synchronous step gets the messages in order', async () => {
  const { server, join } = await setUp()
  const received: number[] = []
  await server.subscribe(chat.said, {}, (n) => received.push(n))
  const seeds: string[] = []
  const client = await join({ client: true, discovery: () => seeds })
  seeds.push(`127.0.0.1:${server.address.port}`)
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 800)
  const calls: Promise<void>[] = []
  for (const n of range(20)) {
    calls.push(client.publish(chat.said, room, n))
    await sleep(1)
  }
  await Promise.all(calls)
  expect(received).toEqual(range(20))
})

test('a client gets gaps instead of messages, and the server gets only messages', async () => {
  const { server, join } = await setUp()
  const client = await join({ client: true })
  const [onServer, onClient]: [unknown[], unknown[]] = [[], []]
  const listen = (node: typeof client, events: unknown[]) =>
    node.subscribe(chat.said, {}, (n) => events.push(n), { onGap: (gap) => events.push(gap) })
  await listen(server, onServer)
  await listen(client, onClient)
  await client.subscribe(chat.said, {}, (n) => onClient.push(n))
  let reloads = 0
  await client.subscribe(chat.said, {}, () => {}, { onGap: () => new Promise(() => reloads++) })
  const iterator = await client.subscribe(chat.said, {})
  await client.publish(chat.said, room, 1)
  await server.publish(chat.said, room, 2)

  await expect(iterator.next()).rejects.toMatchObject(code('TOPIC_GAP'))
  await expect((await client.subscribe(chat.said, {})).next()).rejects.toThrow(
    'a client receives no',
  )
  expect(onClient).toEqual(Array(2).fill({ reason: 'client', nodes: [client.id] }))
  expect(reloads).toBe(1)
  expect(onServer).toEqual([1, 2])
})

test('without a table of nodes, a publish fails if no server responds', async () => {
  const { server, join } = await setUp()
  await server.close()
  const client = await join({ client: true })
  await expect(client.publish(chat.said, room, 1)).rejects.toMatchObject(code('NOT_CONNECTED'))
})

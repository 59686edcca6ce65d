import { setImmediate as turn } from 'node:timers/promises'
import { contract, message, type Node, request, streaming } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { settled } from '../../tools/test-support/src/settled.ts'
import { scratch, startNode } from '../support/start-nodes.ts'

interface Order {
  n: number
}

const prompt = z.object({ n: z.number() })
/** A slow async schema, such as one that queries a database. */
const slow = prompt.refine(async () => {
  await turn()
  await turn()
  return true
})

function contractWith<Schema extends typeof prompt>(name: string, order: Schema) {
  return contract(name, {
    ask: request({ input: order, output: order, errors: { NO: order } }),
    tell: message({ payload: order }),
    list: streaming({ input: order, item: order }),
  })
}

const shops = { prompt: contractWith('prompt', prompt), slow: contractWith('slow', slow) }
type Shop = (typeof shops)['prompt']

/** The values received in messages. */
const received: number[] = []

/** Handlers that reuse one object for all replies, and mutate it on the next turn. */
function implementationOf(shop: Shop) {
  const answer: Order = { n: 0 }
  const given = (n: number): Order => {
    answer.n = n
    setImmediate(() => {
      answer.n = -1
    })
    return answer
  }
  return shop.implement({
    ask: ({ n }) => {
      if (n > 5) throw shop.ask.error('NO', given(n))
      return given(n)
    },
    tell: ({ n }) => void received.push(n),
    async *list({ n }) {
      yield given(n)
      yield given(n + 1)
    },
  })
}

async function start(transport: 'quic' | 'h2', nodeId: string, directory: string): Promise<Node> {
  const node = await startNode({
    nodeId,
    transport,
    profile: 'development',
    developmentDirectory: directory,
    applications: Object.values(shops).map((shop) => implementationOf(shop)),
  })
  const bytes = Buffer.alloc(1)
  node
    .application('plain')
    .onMessage((payload) => void received.push((payload as Order).n))
    .onRequest(async (payload) => {
      bytes[0] = (payload as Uint8Array)[0] ?? 0
      return bytes
    })
  return node
}

/** Reuses one object for all payloads, and mutates it as soon as each call returns. */
async function callWithReusedPayload<Result>(
  call: (order: Order) => Promise<Result>,
): Promise<Result[]> {
  const order = { n: 0 }
  const calls = [1, 2, 3, 4, 5].map((n) => {
    order.n = n
    return call(order)
  })
  order.n = -1
  return await Promise.all(calls)
}

async function itemsOf(stream: AsyncIterable<Order>): Promise<number[]> {
  const items: number[] = []
  for await (const { n } of stream) items.push(n)
  return items
}

const inOrder = [1, 2, 3, 4, 5]

async function callsOf(from: Node, to: string): Promise<Record<string, unknown>> {
  const plain = from.application('plain')
  const results: Record<string, unknown> = {}
  const toldBy = async (name: string, call: (order: Order) => Promise<unknown>): Promise<void> => {
    received.length = 0
    await callWithReusedPayload(call)
    results[name] = [...received]
  }
  const confirm = 'handled' as const
  const bytes = Buffer.alloc(1)
  const replies = await callWithReusedPayload(({ n }) => {
    bytes[0] = n
    return plain.request(to, bytes)
  })
  results['bytes of requests'] = replies.map((reply) => (reply as Uint8Array)[0])
  await toldBy('messages', (order) => plain.send(to, order, { confirm }))
  await toldBy('messages to a list', (order) => plain.send([to], order, { confirm }))
  for (const [name, shop] of Object.entries(shops)) {
    const answers = await callWithReusedPayload((order) => from.request(shop.ask, order, { to }))
    results[`${name} requests`] = answers.map(({ n }) => n)
    await toldBy(`${name} messages`, (order) => from.send(shop.tell, order, { to, confirm }))
    const declared = from.request(shop.ask, { n: 7 }, { to }).catch((error: unknown) => error)
    results[`${name} errors`] = (await declared) as { data: Order }
    const order = { n: 1 }
    const items = itemsOf(from.stream(shop.list, order, { to }))
    order.n = -1
    results[`${name} streams`] = await items
  }
  return results
}

describe.each(['quic', 'h2'] as const)('over %s', (transport) => {
  it('values are captured at the call, so later mutations are not sent', async () => {
    const directory = scratch()
    const nodes = [await start(transport, 'a', directory), await start(transport, 'b', directory)]
    const [a] = nodes as [Node, Node]
    await settled(nodes)
    for (const to of ['a', 'b']) {
      expect(await callsOf(a, to)).toMatchObject({
        'bytes of requests': inOrder,
        messages: inOrder,
        'messages to a list': inOrder,
        'prompt requests': inOrder,
        'prompt messages': inOrder,
        'prompt errors': { data: { n: 7 } },
        'prompt streams': [1, 2],
        'slow requests': inOrder,
        'slow messages': inOrder,
        'slow errors': { data: { n: 7 } },
        'slow streams': [1, 2],
      })
    }
    received.length = 0
    await callWithReusedPayload((order) =>
      a.broadcast(shops.slow.tell, order, { includeSelf: true, confirm: 'handled' }),
    )
    expect(received.toSorted()).toEqual([1, 1, 2, 2, 3, 3, 4, 4, 5, 5])
  })
})

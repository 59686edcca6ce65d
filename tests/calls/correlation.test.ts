import type { LogFields, Logger } from '@nodosum/kernel'
import {
  contract,
  type Implementation,
  type MessageContext,
  message,
  request,
  streaming,
} from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { expect, it } from 'vitest'
import { z } from 'zod'

const text = z.string()
const shop = contract('shop', { order: request({ input: text, output: text }) })
const stock = contract('stock', {
  reserve: request({ input: text, output: text, idempotent: true }),
  sold: message({ payload: text }),
  watch: streaming({ input: text, item: text }),
})

/** Collects the log lines of all nodes. */
function collectLogLines(): { lines: LogFields[]; logger: Logger } {
  const lines: LogFields[] = []
  const loggerWith = (bindings: LogFields): Logger => {
    const write = (fields: LogFields): void => void lines.push({ ...bindings, ...fields })
    const child = (more: LogFields): Logger => loggerWith({ ...bindings, ...more })
    return { debug: write, info: write, warn: write, error: write, child }
  }
  return { lines, logger: loggerWith({}) }
}

async function cluster(logger: Logger, seen: MessageContext[]) {
  const kept = stock.implement({
    reserve: (sku, context) => {
      seen.push(context)
      if (sku === 'none') throw new Error('out of stock')
      if (sku === 'slow' && context.attempt === 1)
        throw Object.assign(new Error('busy'), { retryable: true })
      return sku
    },
    sold: (_, context) => void seen.push(context),
    async *watch(sku, context) {
      seen.push(context)
      yield sku
    },
  })
  const orders = shop.implement({
    order: async (sku, context) => {
      seen.push(context)
      const { node } = context
      const { request: ask } = node
      await node.send(stock.sold, sku, { to: 'c', confirm: 'handled' })
      await node.broadcast(stock.sold, sku, { confirm: 'handled' })
      for await (const item of node.stream(stock.watch, sku, { to: 'c' })) if (item !== sku) break
      return await ask(stock.reserve, sku, { to: 'c' })
    },
  })
  const applications: Record<string, Implementation[]> = { a: [], b: [orders], c: [kept] }
  return await createTestCluster({
    time: 'virtual',
    nodes: ['a', 'b', 'c'],
    logger,
    options: (id) => ({ applications: applications[id] }),
  })
}

it('the correlation id of a request propagates to every kind of downstream call', async () => {
  const seen: MessageContext[] = []
  const { lines, logger } = collectLogLines()
  await using nodes = await cluster(logger, seen)
  const a = nodes.node('a')
  expect(await nodes.run(a.request(shop.order, 'tea'))).toBe('tea')
  expect(seen).toHaveLength(5)
  const [first] = seen.splice(0)
  expect(first?.correlationId).toBe(first?.messageId)

  const order = a.request(shop.order, 'none', { correlationId: 'http-17' })
  await expect(nodes.run(order)).rejects.toThrow('out of stock')
  expect(seen.map(({ correlationId }) => correlationId)).toEqual(Array(5).fill('http-17'))
  const ids = seen.map(({ messageId }) => messageId)
  expect(new Set(ids).size).toBe(5)

  // Library and handler log lines have the same fields.
  const failures = lines.filter(({ event }) => event === 'handler.failed')
  const [kept, asked] = [seen.at(-1)?.logFields, seen[0]?.logFields]
  expect(failures).toMatchObject([
    { node_id: 'c', kind: 'request', ...kept },
    { node_id: 'b', kind: 'request', ...asked, error_code: 'ERR_NODOSUM_REMOTE_ERROR' },
  ])
  expect(kept).toEqual({
    application: 'stock',
    peer_id: 'b',
    message_id: ids.at(-1),
    correlation_id: 'http-17',
  })
})

it('a retry keeps the correlation id of the first attempt', async () => {
  const seen: MessageContext[] = []
  await using nodes = await cluster(collectLogLines().logger, seen)
  expect(await nodes.run(nodes.node('a').request(stock.reserve, 'slow'))).toBe('slow')
  const [first, second] = seen as [MessageContext, MessageContext]
  expect([first.attempt, second.attempt]).toEqual([1, 2])
  expect(second.correlationId).toBe(first.messageId)
  expect(second.messageId).not.toBe(first.messageId)
})

it.each(['', 'x'.repeat(129), 7])(
  'the invalid correlation id %j is rejected at the call site',
  async (correlationId) => {
    await using nodes = await cluster(collectLogLines().logger, [])
    const options = { correlationId: correlationId as string }
    await expect(nodes.node('a').request(shop.order, 'tea', options)).rejects.toMatchObject({
      code: 'ERR_NODOSUM_CONFIG_INVALID',
      message: expect.stringContaining('correlationId takes a string of 1 to 128 bytes'),
    })
  },
)

/** Cache invalidation: each instance caches prices, and a topic evicts them everywhere. */
import type { FastifyInstance } from 'fastify'
import { LRUCache } from 'lru-cache'
import { contract, type Node, topic } from 'nodosum'
import { loadPrice, savePrice } from './queries.ts'
import { Name, Price, Product } from './schemas.ts'

const prices = contract('prices', { changed: topic({ payload: Name }) })

// Caching the promise lets an eviction also discard a load that is still in flight.
const cache = new LRUCache<string, Promise<unknown[]>>({ max: 10_000, ttl: 3_600_000 })

function fillCache(sku: string): Promise<unknown[]> {
  const rows = loadPrice(sku)
  cache.set(sku, rows)
  rows.catch(() => cache.delete(sku))
  return rows
}

export async function servePrices(app: FastifyInstance, node: Node): Promise<void> {
  await node.subscribe(prices.changed, {}, (sku) => cache.delete(sku), {
    onGap: () => cache.clear(),
  })

  app.get('/prices/:sku', async ({ params }, reply) => {
    const { sku } = Product.parse(params)
    const [price] = await (cache.get(sku) ?? fillCache(sku))
    return price ?? reply.code(404).send({ message: 'unknown product' })
  })

  app.put('/prices/:sku', async ({ params, body }) => {
    const { sku } = Product.parse(params)
    const { cents } = Price.parse(body)
    await savePrice(sku, cents)
    cache.delete(sku) // this instance reads its own write at once
    await node.publish(prices.changed, {}, sku)
    return { cents }
  })
}

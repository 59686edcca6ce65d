/** Cache invalidation: each instance caches prices, and a topic evicts them everywhere. */
import type { FastifyInstance } from 'fastify'
import { LRUCache } from 'lru-cache'
import { contract, type Node, topic } from 'nodosum'
import { z } from 'zod'
import { query } from './database.ts'
import { Name } from './name.ts'

const Product = z.object({ sku: Name })
const Price = z.object({ cents: z.int32().positive() })
const prices = contract('prices', { changed: topic({ payload: Name }) })

// Caching the promise lets an eviction also discard a load that is still in flight.
const cache = new LRUCache<string, Promise<unknown[]>>({ max: 10_000, ttl: 3_600_000 })

function loadPrice(sku: string): Promise<unknown[]> {
  const rows = query('SELECT cents FROM prices WHERE sku = $1', sku)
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
    const [price] = await (cache.get(sku) ?? loadPrice(sku))
    return price ?? reply.code(404).send({ message: 'unknown product' })
  })

  app.put('/prices/:sku', async ({ params, body }) => {
    const { sku } = Product.parse(params)
    const { cents } = Price.parse(body)
    await query(
      'INSERT INTO prices VALUES ($1, $2) ON CONFLICT (sku) DO UPDATE SET cents = $2',
      sku,
      cents,
    )
    await node.publish(prices.changed, {}, sku)
    return { cents }
  })
}

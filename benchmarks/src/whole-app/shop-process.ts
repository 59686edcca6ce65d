/** One process of the shop, on any subject. */
import { flushCompileCache } from 'node:module'
import pg from 'pg'
import type { ShopSettings } from '../../../apps/cli/src/load-test/shop/nodosum-shop.ts'
import type { Shop } from '../../../apps/cli/src/load-test/shop/order.ts'
import { resolveToCheckout } from '../../../chaos/src/resolve-to-checkout.ts'

export interface Setup extends ShopSettings {
  readonly databaseUrl: string
  /** The ports of Redis and NATS, if they take the place of Nodosum. */
  readonly brokers: { readonly redis: number; readonly nats: number } | undefined
}

export type OpenBrokers = (pool: pg.Pool, setup: Setup) => Promise<Shop>

// The workspace goes through the hook too, so that both pay for it. An app shares its Zod with the library.
resolveToCheckout(process.env.SHOP_CHECKOUT ?? '', [
  ...['nodosum', 'nodosum/state', 'nodosum/postgres'],
  ...['@nodosum/adapters/express-rate-limit', 'zod'],
])
const { poolSize } = await import('../../../apps/cli/src/load-test/shop/order.ts')
const { serveShop } = await import('../../../apps/cli/src/load-test/shop/shop-process.ts')

async function openNodosum(pool: pg.Pool, setup: Setup): Promise<Shop> {
  const { closeOnSignals } = await import('nodosum')
  const { openShop } = await import('../../../apps/cli/src/load-test/shop/nodosum-shop.ts')
  const shop = await openShop(pool, setup, { logLevel: 'error' })
  closeOnSignals(shop.node)
  return shop
}

async function openBrokers(pool: pg.Pool, setup: Setup): Promise<Shop> {
  // The type check must not need the peers' libraries, which are installed on first use.
  const url = new URL('../../peers/brokers-shop.ts', import.meta.url)
  return ((await import(url.href)) as { open: OpenBrokers }).open(pool, setup)
}

serveShop(async (setup: Setup) => {
  const pool = new pg.Pool({ connectionString: setup.databaseUrl, max: poolSize })
  pool.on('error', () => undefined)
  const shop = await (setup.brokers === undefined ? openNodosum : openBrokers)(pool, setup)
  // A process that ends by a signal writes no cache, and each later one would strip the types again.
  flushCompileCache()
  return shop
})

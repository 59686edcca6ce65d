/** A process of `nodosum load-test --postgres`. */
import { type Logger, silentLogger } from '@nodosum/kernel'
import { openPool } from '../../connection/database-pool.ts'
import type { DatabaseSettings } from '../../connection/settings.ts'
import { printNotice } from '../../output.ts'
import { openShop, type ShopSettings } from './nodosum-shop.ts'
import { poolSize } from './order.ts'
import { serveShop } from './shop-process.ts'

export interface WorkerSettings extends ShopSettings {
  readonly database: DatabaseSettings
}

/** Warnings would bury the progress of an overloaded cluster. */
const logger: Logger = {
  ...silentLogger,
  error: (_, message) => printNotice(`Error: ${message}`),
  child: () => logger,
}

// These reach the whole process group, but the command lets the open orders and their jobs end first.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => undefined)
// As in the command itself: an operator cannot act on a library's deprecation.
process.noDeprecation ||= true

serveShop(async (settings: WorkerSettings) => {
  const { pool } = await openPool(settings.database, poolSize)
  return openShop(pool, settings, { logger })
})

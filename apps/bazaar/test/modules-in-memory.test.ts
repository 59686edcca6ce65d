import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Implementation, isNodosumError } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { expect, it, onTestFinished } from 'vitest'
import { Journal, readJournal } from '../src/journal.ts'
import { catalogModule } from '../src/modules/catalog.ts'
import { type OrderResult, storefront } from '../src/modules/contracts.ts'
import { inventoryModule } from '../src/modules/inventory.ts'
import { notificationsModule } from '../src/modules/notifications.ts'
import { ordersModule } from '../src/modules/orders.ts'
import { paymentsModule } from '../src/modules/payments.ts'
import { storefrontModule } from '../src/modules/storefront.ts'
import { sampleCatalogue, sampleOrders } from '../src/sample-data.ts'
import { ShopDatabase } from '../src/shop-database.ts'

const ordered = 40
const patience = { timeoutMs: 20_000 }

it('every order is decided once, even if a node is killed mid-run', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'bazaar-modules-'))
  const database = new ShopDatabase(join(directory, 'shop.db'))
  database.open(sampleCatalogue())
  const journal = new Journal(join(directory, 'journal.jsonl'))
  onTestFinished(() => {
    journal.close()
    database.close()
    rmSync(directory, { recursive: true, force: true })
  })
  const modules = (): Implementation[] => [
    catalogModule(),
    inventoryModule(database),
    paymentsModule(),
    notificationsModule(journal),
    ordersModule(database, journal),
    storefrontModule(journal),
  ]
  const nodes = ['customers', 'shop-1', 'shop-2', 'shop-3']
  await using cluster = await createTestCluster({
    nodes,
    // The customers' node runs no module.
    options: (nodeId) => (nodeId === 'customers' ? {} : { applications: modules() }),
  })
  const orders = sampleOrders().slice(0, ordered)
  const place = (order: (typeof orders)[number]): Promise<OrderResult> =>
    cluster
      .node('customers')
      .request(storefront.place, order, patience)
      .catch((error) => {
        // An order that has waited for the killed node may be shed, and placing it again is safe.
        const code = isNodosumError(error) && (error.details?.remoteCode ?? error.code)
        // After an attempt that timed out, or two calls deep, only the message names the shedding or the breaker.
        const isShedLate =
          code !== false && /is overloaded|circuit breaker is open/.test(error.message)
        if (code !== 'ERR_NODOSUM_OVERLOAD' && !isShedLate) throw error
        return place(order)
      })
  const results = orders.map(place)
  const isUnderWay = (): boolean =>
    cluster.deliveries.filter(({ application }) => application === 'orders').length >= ordered / 2
  await cluster.until('half of the orders are under way', isUnderWay)
  await cluster.kill('shop-2')
  const reported = await Promise.all(results)
  await cluster.converge()

  expect(reported.map(({ orderId }) => orderId)).toEqual(orders.map(({ orderId }) => orderId))
  const isNotified = (): boolean => {
    const mails = readJournal(journal.file).entries.filter(({ event }) => event === 'notified')
    return new Set(mails.map(({ orderId }) => orderId)).size === ordered
  }
  await cluster.restart('shop-2')
  await cluster.until('every customer has an e-mail', isNotified)
  const decided = readJournal(journal.file).entries.filter(({ event }) => event === 'decided')
  const once = new Set(decided.map(({ orderId }) => orderId))
  expect(decided).toHaveLength(ordered)
  expect(once.size).toBe(ordered)
  for (const { orderId, outcome } of reported) {
    expect(decided.find((entry) => entry.orderId === orderId)?.outcome).toBe(outcome)
  }
})

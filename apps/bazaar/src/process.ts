/** One process of the shop: every module, on one node. Started by `main.ts`. */
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { closeOnSignals } from 'nodosum'
import { createDemoNode } from './create-demo-node.ts'
import { FileLogger } from './file-logger.ts'
import { Journal } from './journal.ts'
import { catalogModule } from './modules/catalog.ts'
import { inventoryModule } from './modules/inventory.ts'
import { notificationsModule } from './modules/notifications.ts'
import { ordersModule } from './modules/orders.ts'
import { paymentsModule } from './modules/payments.ts'
import { resumeOrders, storefrontModule } from './modules/storefront.ts'
import { sampleCatalogue } from './sample-data.ts'
import { ShopDatabase } from './shop-database.ts'

const [name, directory] = process.argv.slice(2)
if (name === undefined || directory === undefined) {
  process.stderr.write('usage: process.ts NAME DIRECTORY\n')
  process.exit(64)
}
// Exit with the parent process, even if it was killed or exited while the imports were loading.
process.on('disconnect', () => process.exit(1))
if (process.connected === false) process.exit(1)

for (const folder of ['journals', 'logs']) mkdirSync(join(directory, folder), { recursive: true })
const database = new ShopDatabase(join(directory, 'shop.db'))
database.open(sampleCatalogue())
const journal = new Journal(join(directory, 'journals', `${name}.jsonl`))
// Makes an empty journal detectable.
journal.write({ event: 'started', pid: process.pid })

const node = await createDemoNode(
  {
    cluster: 'bazaar',
    nodeId: name,
    developmentDirectory: join(directory, 'development'),
    // Stores e-mails until they are sent.
    dataDirectory: join(directory, 'data', name),
    logger: new FileLogger(join(directory, 'logs', `${name}.log`)),
    admin: {
      port: 0,
      actions: {
        kill: {
          title: 'Kill the process',
          text: 'Sends SIGKILL, so there is no graceful shutdown. The demo then restarts the process.',
          // The parent records which orders are in flight, then kills this process.
          run: () => process.send?.({ kill: true }),
        },
      },
    },
    applications: [
      catalogModule(),
      inventoryModule(database),
      paymentsModule(),
      notificationsModule(journal),
      ordersModule(database, journal),
      storefrontModule(journal),
    ],
  },
  process.env,
)
closeOnSignals(node, { deadlineMs: 5_000 })
// The parent's only message stands for SIGTERM, which Windows cannot deliver.
process.once('message', () => process.emit('SIGTERM', 'SIGTERM'))
resumeOrders(node, journal)

process.send?.({ ready: true })
const { error } = await node.closed
if (error !== null) process.stderr.write(`${name}: ${error.stack ?? error.message}\n`)
// Journal and database are already written, so there is nothing to flush.
process.exit(error === null ? 0 : 1)

import { AsyncLocalStorage } from 'node:async_hooks'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Node } from 'nodosum'
import { expect, it, onTestFinished } from 'vitest'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { postgresStores, sqliteStores } from '../jobs/job-cluster.ts'
import { shop, shopCluster } from './shop.ts'

const postgres = onePostgres()
const requestId = new AsyncLocalStorage<string>()

async function enqueueInTransaction(node: Node, sku: string): Promise<void> {
  const transaction = await (await postgres()).pool.connect()
  try {
    await transaction.query('BEGIN')
    await node.send(shop.work, sku, { transaction })
    await transaction.query('COMMIT')
  } finally {
    transaction.release()
  }
}

it.each([
  ['SQLite', sqliteStores, (node: Node, sku: string) => node.send(shop.work, sku)],
  ['a PostgreSQL transaction', postgresStores(postgres), enqueueInTransaction],
])(
  'a request id travels from an HTTP route through a request to each attempt of a job in %s',
  async (_, stores, enqueue) => {
    const storeOf = await stores()
    const seen = new Set<string>()
    const cluster = await shopCluster(
      {
        ask: async (sku) => {
          // Not `context.node`, which would pass the id on without middleware.
          await enqueue(cluster.node('worker'), sku)
          return sku
        },
        work: (sku) => {
          const attempt = [...seen].some((run) => run.startsWith(sku)) ? 2 : 1
          seen.add(`${sku} ${attempt} ${requestId.getStore()}`)
          if (attempt === 1) throw new Error('try again')
        },
      },
      (id) => ({
        store: storeOf(id),
        middleware: [({ context }, next) => requestId.run(context.correlationId, next)],
        outgoingMiddleware: [
          (call, next) => {
            call.correlationId ??= requestId.getStore()
            return next()
          },
        ],
      }),
      'real',
    )
    const server = createServer(({ url = '', headers }, response) => {
      void requestId.run(String(headers['x-request-id']), async () => {
        const options = { to: 'worker', timeoutMs: 30_000 }
        response.end(
          await cluster.node('web').request(shop.ask, url.slice(1), options).catch(String),
        )
      })
    }).listen(0, '127.0.0.1')
    onTestFinished(() => void server.close())
    await once(server, 'listening')
    const { port } = server.address() as AddressInfo
    const order = async (sku: string, id: string): Promise<string> =>
      (await fetch(`http://127.0.0.1:${port}/${sku}`, { headers: { 'x-request-id': id } })).text()
    expect(await Promise.all([order('tea', 'r1'), order('jam', 'r2')])).toEqual(['tea', 'jam'])
    await cluster.until('both jobs have run twice', () => seen.size >= 4)
    expect([...seen].sort()).toEqual(['jam 1 r2', 'jam 2 r2', 'tea 1 r1', 'tea 2 r1'])
  },
  90_000,
)

/** A web shop with no code for PM2 except `ready`. Each order makes a cluster request and sends a job. */
import { appendFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { anyNode, closeOnSignals, contract, createNode, message, request } from 'nodosum'
import { z } from 'zod'

const shop = contract('shop', {
  price: request({ input: z.string(), output: z.number(), idempotent: true }),
  ship: message({ payload: z.string() }),
})
const implementation = shop.implement({
  price: () => 3,
  ship: (order) => appendFileSync('shipped', `${order}\n`),
})
const node = await createNode(
  { cluster: 'shop', applications: [implementation] },
  { env: process.env },
)

async function place(order: string): Promise<void> {
  // A starved test machine can exceed the default timeout. A lost request still fails.
  await node.request(shop.price, order, { to: anyNode(), timeoutMs: 60_000 })
  // The delay keeps jobs in each worker's store at all times.
  const notBefore = new Date(Date.now() + 2_000)
  await node.send(shop.ship, order, { to: anyNode(), guarantee: 'at-least-once', notBefore })
}

const server = createServer(({ url = '' }, response) => {
  const members = node.members().filter(({ state }) => state === 'alive').length
  const worker = {
    pid: process.pid,
    name: `${node.id} ${node.address.port} ${node.adminUrl}`,
    members,
    settings: ['exec_mode', 'wait_ready', 'listen_timeout', 'kill_timeout'].map(
      (name) => process.env[name],
    ),
  }
  place(url).then(
    () => response.end(JSON.stringify(worker)),
    (error: unknown) => response.writeHead(500).end(String(error)),
  )
})
closeOnSignals(node, { server })
server.listen(Number(process.env.PORT), '127.0.0.1', () => process.send?.('ready'))

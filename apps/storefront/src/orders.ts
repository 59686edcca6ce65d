/** A job queue: an order is stored before it is accepted, and any instance then writes its receipt. */
import type { FastifyInstance } from 'fastify'
import { contract, message, type Node } from 'nodosum'
import { loadReceipts, saveReceiptOnce } from './queries.ts'
import { Item, User } from './schemas.ts'

const orders = contract('orders', {
  placed: message({ payload: Item, guarantee: 'at-least-once' }),
})

export const orderWorker = orders.implement({
  // A job can run again after a crash, with the same id.
  placed: async ({ user, sku }, { messageId }) => {
    await saveReceiptOnce(messageId, user, sku)
  },
})

export function serveOrders(app: FastifyInstance, node: Node): void {
  app.post('/users/:user/orders/:sku', async ({ params }, reply) => {
    await node.send(orders.placed, Item.parse(params))
    return reply.code(202).send({ queued: true })
  })

  app.get('/users/:user/receipts', ({ params }) => loadReceipts(User.parse(params).user))
}

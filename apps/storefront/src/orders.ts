/** A job queue: an order is stored before it is accepted, and any instance then writes its receipt. */
import type { FastifyInstance } from 'fastify'
import { contract, job, type Node } from 'nodosum'
import { loadReceipts, saveReceiptOnce } from './queries.ts'
import { Item, User } from './schemas.ts'

export const orders = contract('orders', {
  placed: job({ payload: Item }),
  remind: job({ payload: User, keepMs: 3_600_000 }),
})

export const orderWorker = orders.implement({
  // A job can run again after a crash, with the same id.
  placed: async ({ user, sku }, { messageId }) => {
    await saveReceiptOnce(messageId, user, sku)
  },
  remind: ({ user }) => console.log(`Reminded ${user} of their cart`),
})

export function serveOrders(app: FastifyInstance, node: Node): void {
  app.post('/users/:user/orders/:sku', async ({ params }, reply) => {
    const item = Item.parse(params)
    await node.jobs.cancel(orders.remind, item.user)
    return reply.code(202).send(await node.enqueue(orders.placed, item))
  })

  app.get('/users/:user/receipts', ({ params }) => loadReceipts(User.parse(params).user))
  app.get('/users/:user/reminder', async ({ params }) => ({
    state: (await node.jobs.get(orders.remind, User.parse(params).user))?.state ?? 'none',
  }))
}

/** A job queue: an order is stored before it is accepted, and any instance then writes its receipt. */
import type { FastifyInstance } from 'fastify'
import { contract, message, type Node } from 'nodosum'
import { z } from 'zod'
import { query } from './database.ts'
import { Name } from './name.ts'

const User = z.object({ user: Name })
const Order = User.extend({ sku: Name })
const orders = contract('orders', {
  placed: message({ payload: Order, guarantee: 'at-least-once' }),
})

export const orderWorker = orders.implement({
  // A job can run again after a crash, with the same id.
  placed: async ({ user, sku }, { messageId }) => {
    await query(
      'INSERT INTO receipts VALUES ($1, $2, $3) ON CONFLICT DO NOTHING',
      messageId,
      user,
      sku,
    )
  },
})

export function serveOrders(app: FastifyInstance, node: Node): void {
  app.post('/users/:user/orders/:sku', async ({ params }, reply) => {
    await node.send(orders.placed, Order.parse(params))
    return reply.code(202).send({ queued: true })
  })

  app.get('/users/:user/receipts', ({ params }) =>
    query('SELECT id, sku FROM receipts WHERE customer = $1', User.parse(params).user),
  )
}

/** An order is an event, which is stored before it is accepted. A cart's reminder is a job. */
import type { FastifyInstance } from 'fastify'
import { contract, job, type Node } from 'nodosum'
import { placed } from './events.ts'
import { Item, User } from './schemas.ts'

export const orders = contract('orders', {
  remind: job({ payload: User, keepMs: 3_600_000 }),
})

export const orderWorker = orders.implement({
  remind: ({ user }) => console.log(`Reminded ${user} of their cart`),
})

export function serveOrders(app: FastifyInstance, node: Node): void {
  app.post('/users/:user/orders/:sku', async ({ params }, reply) => {
    const item = Item.parse(params)
    await node.jobs.cancel(orders.remind, item.user)
    return reply.code(202).send({ jobs: await node.emit(placed, item) })
  })

  app.get('/users/:user/reminder', async ({ params }) => ({
    state: (await node.jobs.get(orders.remind, User.parse(params).user))?.state ?? 'none',
  }))
}

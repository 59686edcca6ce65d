/** An order is an event, which is stored before it is accepted. A cart's reminder is a job. */
import { randomUUID } from 'node:crypto'
import type { FastifyInstance } from 'fastify'
import { contract, job, type Node } from 'nodosum'
import { placed } from './events.ts'
import { Item, Name, User } from './schemas.ts'

export const orders = contract('orders', {
  remind: job({ payload: User, keepMs: 3_600_000 }),
})

export const orderWorker = orders.implement({
  remind: ({ user }) => console.log(`Reminded ${user} of their cart`),
})

export function serveOrders(app: FastifyInstance, node: Node): void {
  app.post('/users/:user/orders/:sku', async ({ params, headers }, reply) => {
    const item = Item.parse(params)
    await node.jobs.cancel(orders.remind, item.user)
    // A browser that repeats its request with the same key places no second order.
    const id = `${item.user} ${Name.optional().parse(headers['idempotency-key']) ?? randomUUID()}`
    return reply.code(202).send({ id, jobs: await node.emit(placed, item, { id }) })
  })

  app.get('/users/:user/reminder', async ({ params }) => ({
    state: (await node.jobs.get(orders.remind, User.parse(params).user))?.state ?? 'none',
  }))
}

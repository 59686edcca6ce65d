/** State per key: one instance owns each cart, reads it from memory, and changes it one call at a time. */
import type { FastifyInstance } from 'fastify'
import { contract, type Node, ownerOf, request } from 'nodosum'
import { keyedState } from 'nodosum/state'
import { orders } from './orders.ts'
import { loadCart, saveCartItem } from './queries.ts'
import { Cart, Item, User } from './schemas.ts'

const carts = contract('carts', {
  get: request({ input: User, output: Cart, idempotent: true }),
  add: request({ input: Item, output: Cart }),
})
const state = keyedState({ load: loadCart })

export const cartHandlers = carts.implement(
  {
    get: ({ user }, context) => state.use(context, user, (cart) => cart.value.toSorted()),
    add: ({ user, sku }, context) =>
      state.use(context, user, async (cart) => {
        // Write through, because a kill loses the memory.
        await saveCartItem(user, sku)
        cart.value.push(sku)
        return cart.value.toSorted()
      }),
  },
  { state },
)

export function serveCarts(app: FastifyInstance, node: Node): void {
  app.get('/users/:user/cart', ({ params }) => {
    const { user } = User.parse(params)
    return node.request(carts.get, { user }, { to: ownerOf(user) })
  })

  app.post('/users/:user/cart/:sku', async ({ params }) => {
    const item = Item.parse(params)
    // Each user has one reminder, which is due an hour after their last change.
    await node.enqueue(orders.remind, item, { id: item.user, replace: true, delayMs: 3_600_000 })
    return node.request(carts.add, item, { to: ownerOf(item.user) })
  })
}

/** State per key: one instance owns each cart, reads it from memory, and changes it one call at a time. */
import type { FastifyInstance } from 'fastify'
import { contract, type Node, ownerOf, request } from 'nodosum'
import { keyedState } from 'nodosum/state'
import { z } from 'zod'
import { query } from './database.ts'
import { Name } from './name.ts'

const User = z.object({ user: Name })
const Item = User.extend({ sku: Name })
const carts = contract('carts', {
  get: request({ input: User, output: z.array(Name), idempotent: true }),
  add: request({ input: Item, output: z.array(Name) }),
})

const state = keyedState({
  load: async (user) => {
    const rows = await query<{ sku: string }>(
      'SELECT sku FROM cart_items WHERE customer = $1',
      user,
    )
    return rows.map(({ sku }) => sku)
  },
})

export const cartHandlers = carts.implement(
  {
    get: ({ user }, context) => state.use(context, user, (cart) => cart.value.toSorted()),
    add: ({ user, sku }, context) =>
      state.use(context, user, async (cart) => {
        // Write through, because a kill loses the memory.
        await query('INSERT INTO cart_items VALUES ($1, $2)', user, sku)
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

  app.post('/users/:user/cart/:sku', ({ params }) => {
    const item = Item.parse(params)
    return node.request(carts.add, item, { to: ownerOf(item.user) })
  })
}

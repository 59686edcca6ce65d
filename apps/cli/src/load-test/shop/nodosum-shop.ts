/**
 * A modular monolith with default options, in which every process runs every module. The benchmark also runs this
 * file on the last release, so it may use only what that release has.
 */
import { createStore } from '@nodosum/adapters/express-rate-limit'
import {
  contract,
  createNode,
  event,
  job,
  type Node,
  type NodeOptions,
  ownerOf,
  request,
  topic,
} from 'nodosum'
import { postgresStore } from 'nodosum/postgres'
import { keyedState } from 'nodosum/state'
import type pg from 'pg'
import { z } from 'zod'
import { Ledger } from './ledger.ts'
import {
  type Counts,
  followedCustomers,
  Order,
  randomCustomer,
  rateWindowMs,
  type Shop,
  subscribers,
} from './order.ts'

export interface ShopSettings {
  /** Has the ledger's tables, and gets those of the store. */
  readonly schema: string
  readonly secret: string
  readonly hubs: boolean
}

const placed = event('orders.placed', { payload: Order })
const handlers = subscribers.map((name) => ({
  name,
  module: contract(name, { handle: job({ on: placed }) }),
}))
const carts = contract('carts', { add: request({ input: Order, output: z.number() }) })
const prices = contract('prices', {
  quote: request({ input: Order, output: z.number(), idempotent: true }),
})
const live = contract('live', { placed: topic({ key: ['customer'], payload: Order }) })

export async function openShop(
  pool: pg.Pool,
  { schema, secret, hubs }: ShopSettings,
  logging: Pick<NodeOptions, 'logger' | 'logLevel'>,
): Promise<Shop & { readonly node: Node }> {
  const ledger = new Ledger(pool, schema)
  const state = keyedState({
    load: () => ({ items: 0 }),
    handover: z.object({ items: z.number() }),
  })
  const options = {
    ...logging,
    cluster: 'nodosum-load-test',
    secret,
    hubs,
    listen: { host: '127.0.0.1', port: 0 },
    store: postgresStore(pool, { schema }),
    subscribers: handlers.map(({ module }) => module),
    applications: [
      ...handlers.map(({ name, module }) =>
        module.implement({ handle: (order) => ledger.recordJob(order, name) }),
      ),
      prices.implement({ quote: () => 5 }),
      carts.implement(
        {
          add: (order, context) => state.use(context, order.customer, (cart) => ++cart.value.items),
        },
        { state },
      ),
    ],
  }
  // The shell's NODOSUM_ variables describe a real cluster, which this node must not join.
  const node = await createNode(options, { env: {} })
  const limits = createStore(node, { name: 'api' })
  limits.init({ windowMs: rateWindowMs })
  const ignore = (): void => undefined
  for (let count = 0; count < followedCustomers; count++)
    await node.subscribe(live.placed, { customer: randomCustomer() }, ignore, { onGap: ignore })
  return {
    node,
    steps: {
      limit: (order) => limits.increment(order.customer),
      cart: (order) => node.request(carts.add, order, { to: ownerOf(order.customer) }),
      price: (order) => node.request(prices.quote, order),
      lock: async (order) => (await node.lock(order.customer)).release(),
      save: (order) =>
        ledger.save(order, (transaction) => node.emit(placed, order, { transaction })),
      publish: (order) => node.publish(live.placed, { customer: order.customer }, order),
    },
    meet: (processes) => meet(node, processes),
    counts: () => countsOf(node),
  }
}

function meet(node: Node, processes: number): Promise<void> {
  return new Promise((resolve) => {
    const check = (): void => {
      // On a busy machine, there may be no moment at which nobody is suspected.
      const known = node.members().filter(({ state }) => state === 'alive' || state === 'suspect')
      if (known.length < processes) return
      stopListening()
      resolve()
    }
    const stopListening = node.on('member', check)
    check()
  })
}

function countsOf(node: Node): Counts {
  const { applications, topics, gossip, membership } = node.metrics()
  const messages: Record<string, number> = { gossip: gossip.sealed }
  for (const [name, { accepted }] of Object.entries(applications)) messages[name] = accepted
  for (const [name, own] of Object.entries(topics))
    for (const { published } of Object.values(own))
      messages[name] = (messages[name] ?? 0) + published
  return { messages, suspicions: membership.suspicions }
}

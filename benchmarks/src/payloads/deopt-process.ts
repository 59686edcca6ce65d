/** Runs the hot paths on nested payloads of many shapes: `deopt-process.ts <directory> <calls>`. */
import { join } from 'node:path'
import { contract, createNode, job, message, ownerOf, request, topic } from 'nodosum'
import { keyedState } from 'nodosum/state'
import { Order, orderOf, receivedOrderOf } from './orders.ts'

const [directory = '', calls] = process.argv.slice(2)
const orders = contract('orders', {
  price: request({ input: Order, output: Order }),
  keep: request({ input: Order, output: Order }),
  file: message({ payload: Order }),
  ship: job({ payload: Order }),
  placed: topic({ key: ['shop'], payload: Order }),
})
const state = keyedState({ load: () => orderOf(0), handover: Order })
let arrive = (): void => undefined
const implementation = orders.implement(
  {
    price: (order) => order,
    keep: (order, context) => state.use(context, 'order', (entry) => (entry.value = order)),
    file: () => arrive(),
    ship: () => arrive(),
  },
  { state },
)
const shared = {
  cluster: 'benchmark',
  profile: 'development',
  developmentDirectory: directory,
  logLevel: 'error',
} as const
const server = await createNode({ ...shared, applications: [implementation] })
const node = await createNode({ ...shared, dataDirectory: join(directory, 'caller') })
await server.subscribe(orders.placed, {}, () => arrive())

const options = { timeoutMs: 60_000 }
const paths: readonly ((order: Order) => Promise<unknown>)[] = [
  (order) => node.request(orders.price, order, options).then(arrive),
  (order) => node.request(orders.keep, order, { ...options, to: ownerOf('order') }).then(arrive),
  (order) => node.send(orders.file, order),
  (order) => node.enqueue(orders.ship, order),
  (order) => node.publish(orders.placed, { shop: 'tea' }, order),
]
const batchSize = 50
// A loop needs one shape for a while, so the shapes do not alternate.
for (const order of [receivedOrderOf(8), orderOf(3, true)]) {
  for (const path of paths) {
    for (let done = 0; done < Number(calls); done += batchSize) {
      const { promise, resolve } = Promise.withResolvers<void>()
      let left = batchSize
      arrive = () => void (--left === 0 && resolve())
      await Promise.all([promise, ...Array.from({ length: batchSize }, () => path(order))])
    }
  }
}
process.exit()

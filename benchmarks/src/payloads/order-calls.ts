/** Typed calls that send an order and get it back, on any product. */
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import type { Schema } from 'nodosum'
import type { OnThrow } from 'nodosum/state'
import { freePort } from '../../../tools/test-support/src/free-ports.ts'
import { cpuUsOf } from '../process-usage.ts'
import type { Client, Subject } from '../subject.ts'
import { type Library, type Order, orderOf, orderSchemas, receivedOrderOf } from './orders.ts'

/** One member of a cluster. Nothing is closed: the processes exit. */
export interface Member {
  call(peer: number, order: Order): Promise<Order>
  /** Resolves when it can call that many members, including itself. */
  meet(count: number): Promise<unknown>
}

export interface Network {
  /** Whatever the members need to find each other. */
  readonly address: unknown
  readonly brokerPid?: number | undefined
}

export interface Product {
  open(directory: string): Promise<Network>
  /** @param index from 1 for the peers, which join in turn. The caller is 0, and joins last */
  join(directory: string, address: unknown, index: number, terms: Terms): Promise<Member>
}

export interface Terms {
  readonly schema: Schema<Order>
  onOrder(order: Order): Order | Promise<Order>
}

/** The query of the subject's name. */
type Settings = Readonly<Partial<Record<'library' | 'peers' | 'release' | 'onThrow', string>>>

/** An order with this id asks the peers to call too. It has their load as `customer`, and its reply their count. */
const loadId = 'load'

/** All peers live in the receiving process, so that two cores suffice for rates at which V8 optimises the code. */
export function orderCalls(product: Product, { library = 'zod', peers = '1' }: Settings): Subject {
  const peerCount = Number(peers)
  const anyPeer = (): number => 1 + Math.floor(Math.random() * peerCount)
  return {
    async serve(directory) {
      const schema = await orderSchemas[library as Library]()
      const network = await product.open(directory)
      const members: Member[] = []
      const onOrder = (order: Order): Order | Promise<Order> => {
        if (order.id !== loadId) return order
        const load = JSON.parse(order.customer)
        const call = (one: Order) => (members[anyPeer() - 1] as Member).call(0, one)
        return Promise.all(members.map((one) => one.meet(peerCount + 1)))
          .then(() => callAtRandom(load, call))
          .then((calls) => ({ ...order, customer: `${calls}` }))
      }
      for (let index = 1; index <= peerCount; index++)
        members.push(await product.join(directory, network.address, index, { schema, onOrder }))
      return { address: network, brokerPid: network.brokerPid, close: () => process.exit() }
    },

    async connect(directory, network): Promise<Client> {
      const { address, brokerPid } = network as Network
      const schema = await orderSchemas[library as Library]()
      const member = await product.join(directory, address, 0, { schema, onOrder: (one) => one })
      await member.meet(peerCount + 1)
      const cpuUs = (): number => {
        const { user, system } = process.cpuUsage()
        // A call has two ends, of which this process runs one.
        return user + system + (brokerPid === undefined ? 0 : cpuUsOf(brokerPid) / 2)
      }
      return {
        orderCall({ items, hasExtra }) {
          const order = receivedOrderOf(items, hasExtra)
          return async () => checkReply(await member.call(1, order), items)
        },
        async busy({ ms, items, perSecond }) {
          const [load, startUs] = [{ ms, items, perSecond: perSecond / 2 }, cpuUs()]
          const [calls, { customer }] = await Promise.all([
            callAtRandom(load, (order) => member.call(anyPeer(), order)),
            member.call(
              1,
              Object.assign(orderOf(items), { id: loadId, customer: JSON.stringify(load) }),
            ),
          ])
          const count = calls + Number(customer)
          return { count, value: (cpuUs() - startUs) / count }
        },
        close: () => process.exit(),
      }
    },
  }
}

function checkReply(reply: Order, items: number): void {
  if (reply.items.length !== items || 'updatedBy' in reply) throw new Error('wrong reply')
}

/** Resolves with the number of calls when all have been answered. */
async function callAtRandom(
  { ms, items, perSecond }: Readonly<Record<'ms' | 'items' | 'perSecond', number>>,
  call: (order: Order) => Promise<Order>,
): Promise<number> {
  const [order, calls] = [orderOf(items), [] as Promise<void>[]]
  const endMs = performance.now() + ms
  const gapMs = (): number => (-Math.log(1 - Math.random()) * 1_000) / perSecond
  for (let dueMs = performance.now(); dueMs < endMs; dueMs += gapMs()) {
    const waitMs = dueMs - performance.now()
    if (waitMs > 0) await sleep(waitMs)
    calls.push(call(order).then((reply) => checkReply(reply, items)))
  }
  return (await Promise.all(calls)).length
}

/** Nodes with default options and a secret. With `onThrow`, each call replaces the order that one key holds as state. */
export function nodosumOrders({ release, onThrow }: Settings): Product {
  const load = <Module>(name: string): Promise<Module> =>
    import(
      release
        ? pathToFileURL(createRequire(join(release, 'package.json')).resolve(name)).href
        : name
    )
  const host = '127.0.0.1'
  return {
    async open() {
      const { generateSecret } = await load<typeof import('nodosum')>('nodosum')
      return { address: { port: await freePort(), secret: generateSecret() } }
    },
    async join(_, address, index, { schema, onOrder }) {
      const { port, secret } = address as { port: number; secret: string }
      const { contract, createNode, ownerOf, request } =
        await load<typeof import('nodosum')>('nodosum')
      const { keyedState } = await load<typeof import('nodosum/state')>('nodosum/state')
      const orders = contract('orders', { price: request({ input: schema, output: schema }) })
      const withState = (mode: OnThrow) => {
        const state = keyedState({ load: () => orderOf(0), handover: schema, onThrow: mode })
        return orders.implement(
          {
            price: (order, context) =>
              state.use(context, 'order', (entry) => (entry.value = order)),
          },
          { state },
        )
      }
      const stateful = index === 0 || onThrow === undefined ? [] : [withState(onThrow as OnThrow)]
      const node = await createNode({
        cluster: 'benchmark',
        nodeId: `node-${index}`,
        secret,
        logLevel: 'error',
        listen: { host, port: index === 1 ? port : 0 },
        discovery: { seeds: [`${host}:${port}`] },
        join: { alone: index === 1, timeoutMs: 60_000 },
        applications: onThrow === undefined ? [orders.implement({ price: onOrder })] : stateful,
      })
      const owner = onThrow === undefined ? undefined : ownerOf('order')
      return {
        call: (peer, order) =>
          node.request(orders.price, order, { to: owner ?? `node-${peer}`, timeoutMs: 30_000 }),
        async meet(count) {
          while (node.members().length < count) await sleep(20)
        },
      }
    },
  }
}

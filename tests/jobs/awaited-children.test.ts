// @module-tag ci

import { contract, type Implementation, job, type Node } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { postgresStores, type Stores, sqliteStores } from './job-cluster.ts'

const server = onePostgres()
const call = job({ payload: z.number(), result: z.number(), attempts: 3 })
const orders = contract('orders', { fulfil: call, reserve: call })
const billing = contract('billing', { charge: call })
const range = (count: number): number[] => Array.from({ length: count }, (_, index) => index)

type Ask = (
  method: typeof orders.fulfil | typeof orders.reserve | typeof billing.charge,
  value: number,
  options?: { orderingKey?: string; group?: string },
) => Promise<number>

/** `web` enqueues the parents. Each worker enqueues and awaits children through `ask`. */
async function start(
  stores: Stores | undefined,
  sharedStore: boolean,
  workers: Record<string, (ask: Ask) => Implementation>,
) {
  const storeOf = await stores?.()
  const askOf =
    (id: string): Ask =>
    async (method, value, options) => {
      const node: Node = cluster.node(id)
      return await node.jobs.result(method, (await node.enqueue(method, value, options)).id)
    }
  const cluster = await createTestCluster({
    nodes: ['web', ...Object.keys(workers)],
    time: storeOf ? 'real' : 'virtual',
    ...(!storeOf && { sharedStore }),
    options: (id) => ({
      ...(storeOf && { store: storeOf(id) }),
      applications: workers[id] ? [workers[id](askOf(id))] : [],
    }),
  })
  onTestFinished(() => cluster.close())
  const fulfil = (values: number[], priority = 0): Promise<unknown> =>
    cluster.run(cluster.node('web').enqueueMany(orders.fulfil, values, { priority }))
  return { cluster, fulfil }
}

/** Counts the handlers that are in progress at once. */
function gauge() {
  const counts = { now: 0, max: 0, done: 0 }
  const during = async (work: () => Promise<unknown>): Promise<number> => {
    counts.max = Math.max(counts.max, ++counts.now)
    await work()
    counts.now -= 1
    return ++counts.done
  }
  return { counts, during }
}

describe.each([
  ['one store in memory', undefined, true],
  ['separate stores in memory', undefined, false],
  ['SQLite', sqliteStores, false],
  ['PostgreSQL', postgresStores(server), true],
])('with %s', (_, stores, isShared) => {
  it('nested waits finish depth first, behind a backlog of urgent parents', async () => {
    const { counts, during } = gauge()
    const worker = (ask: Ask): Implementation =>
      orders.implement({
        fulfil: (depth) =>
          during(() =>
            Promise.all(range(depth > 0 ? 2 : 0).map(() => ask(orders.fulfil, depth - 1))),
          ),
        reserve: (value) => value,
      })
    const { cluster, fulfil } = await start(stores, isShared, {
      'worker-1': worker,
      'worker-2': worker,
    })
    await fulfil(
      range(40).map(() => 2),
      7,
    )
    await cluster.until('all trees have finished', () => counts.done === 40 * 7)
    expect(counts.max).toBeLessThanOrEqual(70)
  })

  it('contracts on different nodes await each other, and the backlog stays in its queue', async () => {
    const { counts, during } = gauge()
    const { cluster, fulfil } = await start(stores, isShared, {
      shop: (ask) =>
        orders.implement({
          fulfil: (order) => during(() => ask(billing.charge, order)),
          reserve: (order) => order,
        }),
      bank: (ask) => billing.implement({ charge: (order) => ask(orders.reserve, order) }),
    })
    await fulfil(range(40))
    await cluster.until('all orders are fulfilled', () => counts.done === 40)
    expect(counts.max).toBeLessThanOrEqual(10)
  })
})

it.each([
  ['memory', undefined],
  ['PostgreSQL', postgresStores(server)],
])('in %s, children that wait for their ordering key admit no more parents', async (_, stores) => {
  const { counts, during } = gauge()
  const held = Promise.withResolvers<number>()
  // An early child would take the fifth slot itself, ahead of the fifth parent.
  const full = Promise.withResolvers<void>()
  const { cluster, fulfil } = await start(stores, true, {
    worker: (ask) =>
      orders.implement({
        fulfil: (order) =>
          during(() =>
            full.promise.then(() => ask(orders.reserve, order, { orderingKey: 'stock' })),
          ),
        reserve: () => held.promise,
      }),
  })
  await fulfil(range(20))
  await cluster.until('five parents wait', () => counts.now >= 5)
  full.resolve()
  await cluster.advance(stores ? 1_500 : 20_000)
  expect(counts.max).toBe(5)
  held.resolve(0)
  await cluster.until('all orders are fulfilled', () => counts.done === 20)
})

it('a child that is retried goes ahead again', async () => {
  const { counts, during } = gauge()
  const failed = new Set<number>()
  const { cluster, fulfil } = await start(undefined, true, {
    worker: (ask) =>
      orders.implement({
        fulfil: (order) => during(() => ask(orders.reserve, order)),
        reserve: (order) => {
          if (failed.has(order)) return order
          failed.add(order)
          throw new Error('out of stock')
        },
      }),
  })
  await fulfil(range(12))
  await cluster.advance(120_000)
  expect(counts).toMatchObject({ done: 12, max: 5 })
})

it.each([
  [5, {}],
  [2, { handlerConcurrencyMax: 2 }],
  [2, { clusterConcurrencyMax: 2 }],
])('%i jobs await a slow contract at once with the limits %o', async (max, limits) => {
  const { counts, during } = gauge()
  const held = Promise.withResolvers<number>()
  const { cluster, fulfil } = await start(undefined, true, {
    shop: (ask) =>
      orders.implement(
        { fulfil: (order) => during(() => ask(billing.charge, order)), reserve: (order) => order },
        limits,
      ),
    bank: () => billing.implement({ charge: () => held.promise }, { handlerConcurrencyMax: 1 }),
  })
  await fulfil(range(20))
  await cluster.advance(20_000)
  held.resolve(0)
  await cluster.until('all orders are fulfilled', () => counts.done === 20)
  expect(counts.max).toBe(max)
})

describe.each([
  ['memory', undefined],
  ['PostgreSQL', postgresStores(server)],
])('in %s', (_, stores) => {
  it.each([
    ['ordering key', (name: string) => ({ orderingKey: name })],
    ['group', (name: string) => ({ group: name, groupConcurrencyMax: 1 })],
  ])('parents that await only the last child of their %s finish', async (_, optionsOf) => {
    const { counts, during } = gauge()
    const reserved: number[] = []
    // An early child would take the fifth slot itself, ahead of the fifth parent.
    const full = Promise.withResolvers<void>()
    const { cluster, fulfil } = await start(stores, true, {
      worker: (ask) =>
        orders.implement({
          fulfil: (order, { node }) =>
            during(async () => {
              if (counts.now === 5) full.resolve()
              await full.promise
              const options = optionsOf(`order-${order}`)
              await node.enqueue(orders.reserve, order * 10, options)
              await ask(orders.reserve, order * 10 + 1, options)
            }),
          reserve: (item) => reserved.push(item),
        }),
    })
    await fulfil(range(8))
    await cluster.until('all orders are fulfilled', () => counts.done === 8)
    await cluster.until('all items are reserved', () => reserved.length === 16)
    expect(counts.max).toBe(5)
  })
})

it.each([
  ['have the ordering keys of their parents', 'own', true],
  ['are behind many others that advance', 'other', false],
  ['are paused', 'paused', false],
])('health tells whether default slots are blocked if children %s', async (_, key, isNamed) => {
  const { cluster } = await start(undefined, true, {
    worker: (ask) =>
      orders.implement({
        async fulfil(order, { node }) {
          const options = { orderingKey: `${key}-${order}` }
          await node.enqueueMany(orders.reserve, range(60), options)
          return await ask(orders.reserve, order, options)
        },
        reserve: (item) => item,
      }),
  })
  const worker = cluster.node('worker')
  if (key === 'paused') await cluster.run(worker.jobs.pause(orders.reserve))
  for (const order of range(5))
    await cluster.run(worker.enqueue(orders.fulfil, order, { orderingKey: `own-${order}` }))
  await cluster.advance(20_000)
  expect(JSON.stringify(worker.health()).includes('orders await their own queue')).toBe(isNamed)
})

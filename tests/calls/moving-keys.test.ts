// @module-tag ci
import { contract, job, message, type NodeOptions, ownerOf, request } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { numbered } from '../jobs/job-cluster.ts'

const text = z.string()
const pay = contract('pay', {
  charge: request({ input: text, output: text }),
  book: message({ payload: text }),
  refund: job({ payload: text, result: text }),
})
const orders = numbered('order', 40)

/** Every node but `shop` runs `pay`, and the one named `rogue` has no access rules. */
async function start(nodes: string[], { access, ...options }: Partial<NodeOptions> = {}) {
  const stopped = ['pay-2', 'pay-3', 'pay-4'].filter((id) => !nodes.includes(id))
  const runs: string[] = []
  const gate = { opened: Promise.resolve() }
  const run = async (order: string): Promise<string> => {
    const receipt = `receipt ${runs.push(order)}`
    await gate.opened
    if (order.startsWith('declined')) throw new Error(receipt)
    return receipt
  }
  const handlers = { charge: run, refund: run, book: (order: string) => void run(order) }
  const cluster = await createTestCluster({
    nodes: ['shop', ...nodes, ...stopped],
    time: 'virtual',
    sharedStore: false,
    options: (id) => ({
      ...options,
      ...(access && id !== 'rogue' && { access }),
      applications: id === 'shop' ? [] : [pay.implement(handlers)],
    }),
  })
  onTestFinished(() => cluster.close())
  for (const id of stopped) await cluster.run(cluster.node(id).close())
  const shop = cluster.node('shop')
  const charge = (order: string, tenant = 'a') =>
    shop.request(pay.charge, order, {
      idempotencyKey: order,
      headers: { tenant },
      timeoutMs: 30_000,
    })
  const each = <T>(call: (order: string) => Promise<T>, all = orders) =>
    cluster.run(Promise.all(all.map((order) => call(order))))
  const add = async (...ids: string[]): Promise<void> => {
    await Promise.all(ids.map((id) => cluster.restart(id)))
  }
  /** The nodes to which a node has sent keys or questions about them. */
  const contactsOf = (id: string): string[] =>
    cluster
      .node(id)
      .streams()
      .sessions.filter(({ lanes }) =>
        lanes.some((lane) => lane.application === 'nodosum.idempotency'),
      )
      .map(({ peer }) => peer)
  return { cluster, shop, runs, gate, charge, each, add, contactsOf }
}

describe('an idempotency key', () => {
  it.each([false, true])('survives a scale-up and a deploy (hubs: %s)', async (hubs) => {
    const { cluster, runs, charge, each, add } = await start(['pay-1'], hubs ? { hubs } : {})
    const receipts = await each(charge)
    await add('pay-2', 'pay-3')
    expect(await each(charge)).toEqual(receipts)
    await add('pay-4')
    expect(await cluster.run(cluster.node('pay-1').drain())).toMatchObject({ complete: true })
    await cluster.kill('pay-1')
    await cluster.run(cluster.node('pay-2').close())
    await cluster.run(cluster.node('pay-3').close())
    expect(await each(charge)).toEqual(receipts)
    expect(runs).toHaveLength(orders.length)
  })

  it('keeps its error and its caller', async () => {
    const { cluster, charge, each, add } = await start(['pay-1'])
    const failure = (tenant: string) =>
      cluster.run(charge('declined', tenant).catch((error: unknown) => error))
    const first = (await failure('a')) as Error
    await each(charge)
    await add('pay-2')
    await cluster.run(cluster.node('pay-1').close())
    expect(await failure('a')).toMatchObject({ message: expect.stringContaining('receipt 1') })
    expect(first.message).toContain('receipt 1')
    const codes = await each((order) => charge(order, 'b').catch(({ code }) => code))
    expect(new Set(codes)).toEqual(new Set(['ERR_NODOSUM_IDEMPOTENCY_KEY_REUSED']))
  })

  it('runs once if it moves while its first call is running', async () => {
    const { cluster, runs, gate, charge, add } = await start(['pay-1'])
    const { promise, resolve } = Promise.withResolvers<void>()
    gate.opened = promise
    const first = Promise.all(orders.map((order) => charge(order)))
    await cluster.until('all calls run', () => runs.length === orders.length)
    await add('pay-2', 'pay-3', 'pay-4')
    const repeats = Promise.all(orders.map((order) => charge(order)))
    await cluster.advance(3_000)
    resolve()
    expect(await cluster.run(repeats)).toEqual(await cluster.run(first))
    expect(runs).toHaveLength(orders.length)
  })

  it('follows the routing key of a message, and the result of a job', async () => {
    const { cluster, shop, runs, each, add } = await start(['pay-1'])
    const book = (order: string) =>
      shop.send(pay.book, order, {
        to: ownerOf(`account of ${order}`),
        idempotencyKey: `booking ${order}`,
        confirm: 'handled',
      })
    const refund = async (order: string) =>
      shop.jobs.result(
        pay.refund,
        (await shop.enqueue(pay.refund, order, { idempotencyKey: order })).id,
      )
    await each(book)
    const receipts = await each(refund)
    await add('pay-2', 'pay-3')
    await cluster.run(cluster.node('pay-1').close())
    await each(book)
    expect(await each(refund)).toEqual(receipts)
    expect(runs).toHaveLength(2 * orders.length)
  })

  it('returns to its owner after a partition, during which new keys are served', async () => {
    const { cluster, shop, runs, charge, each } = await start(['pay-1', 'pay-2'])
    const seen = (count: number) =>
      cluster.until('the owners', () => shop.application('pay').nodes().length === count)
    await cluster.advance(40_000)
    cluster.partition(['shop', 'pay-1'], ['pay-2'])
    await seen(1)
    const receipts = await each(charge)
    cluster.heal()
    await seen(2)
    expect(await each(charge)).toEqual(receipts)
    expect(runs).toHaveLength(orders.length)
  })

  it('passes the access rules, but not to a node that may not run its application', async () => {
    const access = { rules: [{ application: 'pay', from: ['shop'], servedBy: ['pay-*'] }] }
    const { cluster, charge, each, add, contactsOf } = await start(['pay-1', 'rogue'], { access })
    const receipts = await each(charge)
    await add('pay-2')
    await cluster.run(cluster.node('pay-1').drain())
    expect(contactsOf('pay-1')).toEqual(['pay-2'])
    await cluster.kill('pay-1')
    expect(await each(charge)).toEqual(receipts)
  })

  it('makes a new node ask one peer, and a settled node none', async () => {
    const ids = ['a', 'b', 'c', 'd', 'e', 'f']
    const { cluster, shop, charge, add, contactsOf } = await start(ids, { hubs: true })
    await cluster.advance(40_000)
    await cluster.run(charge('before'))
    expect(ids.flatMap(contactsOf)).toEqual([])
    await add('pay-2')
    for (const order of orders) {
      await cluster.run(charge(order))
      if (cluster.deliveries.at(-1)?.to === 'pay-2') break
    }
    expect(shop.application('pay').nodes()).toContain('pay-2')
    expect(contactsOf('pay-2').length).toBeLessThanOrEqual(2)
    expect(contactsOf('pay-2')).not.toEqual([])
  })

  it('makes no settled node ask once a member has left', async () => {
    const ids = ['a', 'b', 'c']
    const { cluster, charge, each, contactsOf } = await start([...ids, 'd'], { hubs: true })
    // The news of the departure overtakes the last frames of the drain.
    cluster.setNetwork({ delayMs: 5, jitterMs: 50 })
    await each((order) => cluster.node('d').request(pay.charge, order))
    await cluster.advance(40_000)
    await cluster.run(cluster.node('d').drain())
    await cluster.run(cluster.node('d').close())
    await each(charge)
    expect(ids.flatMap(contactsOf)).toEqual([])
  })

  it('reaches a new node of a large cluster only after its start', async () => {
    const ids = [...'abcdefghij']
    const { cluster, runs, charge, each, add, contactsOf } = await start(ids)
    const receipts = await each(charge)
    await cluster.advance(40_000)
    await add('pay-2')
    await cluster.advance(500)
    expect(ids.flatMap(contactsOf)).not.toContain('pay-2')
    await cluster.advance(40_000)
    expect(await each(charge)).toEqual(receipts)
    expect(runs).toHaveLength(orders.length)
  })
})

it('an application without idempotency keys sends nothing for them', async () => {
  const { cluster, shop, each, add, contactsOf } = await start(['pay-1'])
  const charge = (order: string) => shop.request(pay.charge, order, { to: ownerOf(order) })
  await each(charge)
  await add('pay-2')
  await each(charge)
  await cluster.run(cluster.node('pay-1').drain())
  expect(['pay-1', 'pay-2'].flatMap(contactsOf)).toEqual([])
})

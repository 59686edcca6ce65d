// @module-tag ci
/** Idempotency keys on nodes that are short of memory or time. */
import { silentLogger } from '@nodosum/kernel'
import { contract, type Implementation, request } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { z } from 'zod'
import { numbered } from '../jobs/job-cluster.ts'

const billing = contract('billing', { issue: request({ input: z.string(), output: z.string() }) })
const idempotencyBytesMax = 1_000_000
const idempotencyWindowMs = 60_000
/** With its key, it takes a hundredth of a node's memory for keys. */
const invoice = 'x'.repeat(9_400)

/** @param msOf how long the handler takes for an order */
async function start(
  workers: string[],
  msOf: (order: string) => number = () => 0,
  limits?: Implementation['limits'],
) {
  const runs: string[] = []
  const warn = vi.fn()
  const logger = { ...silentLogger, warn, child: () => logger }
  const handle = async (order: string): Promise<string> => {
    runs.push(order)
    await new Promise<void>((resolve) => cluster.scheduler.after(msOf(order), resolve))
    return invoice
  }
  const cluster = await createTestCluster({
    nodes: ['web', ...workers],
    time: 'virtual',
    logger,
    options: (id) => ({
      layers: { messaging: { idempotencyBytesMax, idempotencyWindowMs } },
      applications: id === 'web' ? [] : [billing.implement({ issue: handle }, limits)],
    }),
  })
  onTestFinished(() => cluster.close())
  const issue = (order: string): Promise<string> =>
    cluster.node('web').request(billing.issue, order, { idempotencyKey: order, timeoutMs: 10_000 })
  const issueAll = async (orders: string[]): Promise<void> => {
    for (const order of orders) await cluster.run(issue(order))
  }
  const logged = (name: string): Record<string, unknown>[] =>
    warn.mock.calls.map(([fields]) => fields).filter(({ event }) => event === name)
  return { cluster, runs, issue, issueAll, logged }
}

describe('the copies of keys', () => {
  it('survive a deploy of nodes that are two thirds full', async () => {
    const { cluster, runs, issueAll, logged } = await start(['a', 'b'])
    const orders = numbered('order', 132)
    await issueAll(orders)
    for (const worker of ['a', 'b']) {
      await cluster.run(cluster.node(worker).close())
      await cluster.restart(worker)
    }
    await issueAll(orders)
    expect(runs).toEqual(orders)
    expect(logged('idempotency.copies_dropped')).toEqual([])
  })

  it('make room for new keys within twice the limit, and that is logged once', async () => {
    const { cluster, runs, issue, issueAll, logged } = await start(['a', 'b', 'c'])
    const orders = numbered('order', 180)
    await issueAll(orders)
    for (const worker of ['a', 'b', 'c']) {
      await cluster.run(cluster.node(worker).close())
      if (worker === 'b') await cluster.restart('a')
    }
    expect(logged('idempotency.copies_dropped')).toEqual([])
    await issueAll(numbered('new order', 60))
    expect(logged('idempotency.copies_dropped')).toMatchObject([{ limit: idempotencyBytesMax }])
    runs.length = 0
    await cluster.run(Promise.all(orders.map((order) => issue(order))))
    // 240 keys were used, and 200 fit.
    expect(runs.length).toBeGreaterThanOrEqual(40)
    expect(runs.length).toBeLessThan(45)
  })

  it('expire without a warning', async () => {
    const { cluster, issueAll, logged } = await start(['a', 'b'])
    await issueAll(numbered('order', 150))
    for (const worker of ['a', 'b']) {
      await cluster.run(cluster.node(worker).close())
      if (worker === 'a') await cluster.restart(worker)
    }
    await cluster.advance(idempotencyWindowMs)
    await issueAll(numbered('new order', 90))
    expect(logged('idempotency.copies_dropped')).toEqual([])
  })
})

describe('a node that sheds load', () => {
  const limits = { handlerConcurrencyMax: 16 }
  const msOf = (order: string): number => (order.startsWith('slow') ? 6_000 : 10)

  it('counts the time of a slow handler with a key', async () => {
    const { cluster, issue, logged } = await start(['a'], msOf, limits)
    await cluster.run(Promise.allSettled(numbered('slow', 40).map((order) => issue(order))))
    expect(logged('request.shed')).not.toEqual([])
  })

  it('does not count the wait of repeats for their first call', async () => {
    const { cluster, runs, issue, logged } = await start(['a'], msOf, limits)
    const orders = [...Array<string>(16).fill('slow'), ...numbered('quick', 40)]
    await cluster.run(Promise.all(orders.map((order) => issue(order))))
    expect(logged('request.shed')).toEqual([])
    expect(runs).toHaveLength(41)
  })

  it('does not count the wait for the earlier owner of a key', async () => {
    const { cluster, runs, issue, logged } = await start(['a', 'b'], msOf, limits)
    await cluster.run(cluster.node('b').close())
    const slow = numbered('slow', 16)
    const first = Promise.all(slow.map((order) => issue(order)))
    await cluster.until('the first calls run', () => runs.length === slow.length)
    await cluster.restart('b')
    const drained = cluster.node('a').drain()
    const ownersAt = (id: string): string => cluster.node(id).application('billing').nodes().join()
    await cluster.until(
      'the keys have moved',
      () => ownersAt('web') === 'b' && ownersAt('b') === 'b',
    )
    const later = [...slow, ...numbered('quick', 40)].map((order) => issue(order))
    await cluster.run(Promise.all([first, drained, ...later]))
    expect(logged('request.shed')).toEqual([])
    expect(runs).toHaveLength(56)
  })
})

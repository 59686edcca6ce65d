import type { ClusterReport } from '@nodosum/admin'
import { adminHandler, contract, job, type Node, type NodeOptions } from 'nodosum'
import { createTestCluster, type TestCluster } from 'nodosum/testing'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'

const tokens = { read: 'r'.repeat(32) }

async function get(node: Node, path: string): Promise<Response> {
  const headers = { authorization: `Bearer ${tokens.read}` }
  return adminHandler(node, { tokens })(new Request(`http://localhost${path}`, { headers }))
}

async function start(options: Pick<NodeOptions, 'access'> = {}): Promise<TestCluster> {
  const cluster = await createTestCluster({ nodes: ['a', 'b', 'c'], time: 'virtual', options })
  onTestFinished(() => cluster.close())
  // This loads the admin service while virtual time is stopped.
  for (const node of cluster.nodes) await get(node, '/livez')
  return cluster
}

async function report(cluster: TestCluster, id: string): Promise<ClusterReport> {
  const response = await cluster.run(get(cluster.node(id), '/api/v1/cluster'))
  return (await response.json()) as ClusterReport
}

it('an unknown outcome is still reported after every process has been replaced', async () => {
  const cluster = await start()
  cluster
    .node('c')
    .application('pay')
    .onRequest(() => new Promise(() => undefined))
  const charged = cluster
    .node('b')
    .application('pay')
    .request('c', null, { timeoutMs: 60_000 })
    .catch((error: unknown) => error)
  await cluster.advance(3_000)
  await get(await cluster.restart('c'), '/livez')
  expect(await cluster.run(charged)).toMatchObject({ code: 'ERR_NODOSUM_DELIVERY_UNKNOWN' })
  for (const id of ['b', 'a', 'c']) {
    await cluster.run(cluster.node(id).close())
    await get(await cluster.restart(id), '/livez')
    await cluster.converge()
  }
  const { account } = await report(cluster, 'c')
  expect(account).toMatchObject({ accepted: 1, unknownNew: 1, incomplete: ['c'], missing: [] })
})

it('a job whose handler threw is delivered, also after its workers have ended', async () => {
  const shop = contract('shop', {
    charge: job({ payload: z.string(), attempts: 1 }),
    sync: job({ payload: z.string(), redeliveryMinMs: 600_000 }),
    ship: job({ payload: z.string(), redeliveryMinMs: 100 }),
  })
  const fail = (): never => {
    throw new Error('busy')
  }
  const worker = shop.implement({
    charge: fail,
    sync: fail,
    ship: (_, { attempt }) => (attempt === 1 ? fail() : undefined),
  })
  const cluster = await createTestCluster({
    nodes: ['a', 'b', 'c'],
    time: 'virtual',
    sharedStore: true,
    options: (id) => ({ applications: id === 'a' ? [] : [worker] }),
  })
  onTestFinished(() => cluster.close())
  for (const node of cluster.nodes) await get(node, '/livez')
  for (const method of [shop.charge, shop.sync, shop.ship])
    await cluster.run(cluster.node('a').enqueueMany(method, [...'0123456789']))
  await cluster.advance(10_000)
  const totals = { accepted: 30, delivered: 30, unknown: 0, inFlight: 0 }
  expect((await report(cluster, 'a')).account).toMatchObject(totals)
  await get(await cluster.restart('b'), '/livez')
  await cluster.run(cluster.node('c').close())
  await cluster.advance(3_000)
  expect((await report(cluster, 'a')).account).toMatchObject({ ...totals, incomplete: ['b'] })
})

it('only nodes that may call nodosum.admin push their history', async () => {
  const rule = { application: 'nodosum.admin', verbs: ['request'], from: ['a', 'b'] } as const
  const cluster = await start({ access: { rules: [rule] } })
  await cluster.advance(5_000)
  for (const id of ['c', 'b']) await cluster.run(cluster.node(id).close())
  await cluster.advance(3_000)
  expect((await report(cluster, 'a')).account).toMatchObject({ ended: ['b'], missing: ['c'] })
  const events = await cluster.run(get(cluster.node('a'), '/api/v1/events'))
  expect(await events.text()).not.toContain('access.denied')
})

// @module-tag ci
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { contract, createJobClient, createNode, event, job, type Node } from 'nodosum'
import { createPostgresTables, postgresStore } from 'nodosum/postgres'
import { createTestCluster, type TestNodeOptions } from 'nodosum/testing'
import { expect, it, onTestFinished, vi } from 'vitest'
import { z } from 'zod'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'

const postgres = onePostgres()
const minuteMs = 60_000

const placed = event('orders.placed', { payload: z.number() })
const billing = contract('billing', { invoice: job({ on: placed }) })
const mail = contract('mail', { confirm: job({ on: placed }) })
const [older, newer] = [[billing], [billing, mail]]

function problemsOf(node: Node): string[] {
  const check = node.health().checks.find(({ name }) => name === 'events')
  return check?.problems?.map(({ detail }) => detail) ?? []
}

async function members(options: Record<string, TestNodeOptions>) {
  const cluster = await createTestCluster({
    nodes: Object.keys(options),
    time: 'virtual',
    options: (id) => options[id] ?? {},
  })
  onTestFinished(() => cluster.close())
  const deploy = async (id: string, subscribers: typeof newer): Promise<void> => {
    options[id] = { subscribers }
    await cluster.run(cluster.node(id).close())
    await cluster.restart(id)
    await cluster.converge()
  }
  return { cluster, deploy, all: () => cluster.nodes.flatMap(problemsOf) }
}

it('names a member whose list has differed for 15 minutes, until it is deployed', async () => {
  const tags = Object.fromEntries(Array.from({ length: 32 }, (_, at) => [at, 'x'.repeat(30)]))
  const { cluster, deploy, all } = await members({
    web: { subscribers: older, tags },
    worker: { subscribers: newer },
  })
  await cluster.advance(5_000)
  await cluster.skip(16 * minuteMs)
  expect(problemsOf(cluster.node('worker'))).toEqual([expect.stringContaining('list of web ')])
  expect(problemsOf(cluster.node('web'))).toEqual([expect.stringContaining('list of worker ')])
  await deploy('web', newer)
  expect(all()).toEqual([])
})

it('is quiet about a deploy, its rollback, the order of a list, and a member without one', async () => {
  const { cluster, deploy, all } = await members({
    web: { subscribers: older },
    worker: { subscribers: older },
    proxy: {},
  })
  for (const list of [newer, older]) {
    await deploy('web', list)
    await cluster.skip(14 * minuteMs)
    expect(all()).toEqual([])
    await deploy('worker', list.toReversed())
    await cluster.skip(20 * minuteMs)
    expect(all()).toEqual([])
  }
})

it('names a member, a client and a job client at once in development', async () => {
  const { pool } = await postgres()
  const folder = mkdtempSync(join(tmpdir(), 'nodosum-lists-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const shared = { cluster: 'lists', store: postgresStore(pool, { schema: 'development' }) }
  const start = async (nodeId: string, options: object): Promise<Node> => {
    const place = { profile: 'development', developmentDirectory: folder } as const
    const node = await createNode({ ...shared, ...place, nodeId, logLevel: 'silent', ...options })
    onTestFinished(() => node.close())
    return node
  }
  const invoice = vi.fn()
  const applications = [billing.implement({ invoice })]
  const worker = await start('worker', { subscribers: newer, applications })
  const names = (text: RegExp): Promise<void> =>
    vi.waitFor(() => expect(problemsOf(worker)).toEqual([expect.stringMatching(text)]), 10_000)

  const web = await start('web', { subscribers: older })
  await web.emit(placed, 1)
  await vi.waitFor(() => expect(invoice).toHaveBeenCalled(), 10_000)
  await names(/list of web /)
  await web.close()
  await vi.waitFor(() => expect(problemsOf(worker)).toEqual([]), 10_000)

  await createJobClient({ ...shared, subscribers: older }).emit(placed, 2)
  await names(/database-client/)
  await (await start('script', { subscribers: older, client: true })).emit(placed, 3)
  await names(/database-client, script-/)
})

it('names a process with join.alone on the same database', async () => {
  const { pool } = await postgres()
  await createPostgresTables(pool, { schema: 'alone' })
  const start = async (nodeId: string, options: object): Promise<Node> => {
    const folder = mkdtempSync(join(tmpdir(), 'nodosum-lists-'))
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
    const node = await createNode({
      ...{ cluster: 'lists', nodeId, profile: 'development', developmentDirectory: folder },
      join: { alone: true },
      ...{ store: postgresStore(pool, { schema: 'alone' }), logLevel: 'silent', ...options },
    })
    onTestFinished(() => node.close())
    return node
  }
  const applications = [billing.implement({ invoice: () => undefined })]
  const worker = await start('worker', { subscribers: newer, applications })
  await (await start('web', { subscribers: older })).emit(placed, 1)
  await vi.waitFor(
    () => expect(problemsOf(worker)).toEqual([expect.stringContaining('which web emitted')]),
    10_000,
  )
})

// @module-tag ci
import { AsyncLocalStorage } from 'node:async_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import {
  contract,
  generateSecret,
  type Implementation,
  type JobContext,
  job,
  request,
  streaming,
} from 'nodosum'
import { expect, it, onTestFinished, vi } from 'vitest'
import { z } from 'zod'
import { createPostgresTables, postgresStore } from '../../packages/store/src/index.ts'
import { poolOn } from '../../packages/store/test/postgres-set-up.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { startNode, until } from '../support/start-nodes.ts'

type Pool = ReturnType<typeof poolOn>

const server = onePostgres()
const queueNamed = (name: string) => contract(name, { row: job({ payload: z.number() }) })
const imports = queueNamed('imports')
const plain = { input: z.unknown(), output: z.unknown() }
const front = contract('front', { save: request(plain) })
const catalog = contract('catalog', {
  save: request(plain),
  list: streaming({ input: z.null(), item: z.null() }),
})
const range = (count: number) => Array.from({ length: count }, (_, index) => index)
let schemas = 0

/** A cluster whose nodes each have a pool of ten connections. Its slow queries end with the test. */
async function shop(querySeconds = 0.2) {
  const [schema, secret, seeds] = [`whose_${++schemas}`, generateSecret(), [] as string[]]
  const seen = { queries: 0, running: 0, runningMax: 0, isOver: false }
  const start = async (
    applicationsOf: (query: () => Promise<null>) => Implementation[],
    wrap = (pool: Pool) => pool,
  ) => {
    const pool = wrap(poolOn(await server(), { max: 10 }))
    await createPostgresTables(pool, { schema })
    const query = async () => {
      if (seen.isOver) return null
      await pool.query(`SELECT pg_sleep(${querySeconds})`)
      seen.queries += 1
      return null
    }
    const node = await startNode({
      secret,
      listen: { host: '127.0.0.1', port: 0 },
      ...(seeds.length > 0 && { discovery: { seeds: [...seeds] } }),
      store: postgresStore(pool, { schema }),
      applications: applicationsOf(query),
    })
    onTestFinished(() => {
      seen.isOver = true
    })
    seeds.push(`127.0.0.1:${node.address.port}`)
    return node
  }
  const counted = (work: (context: JobContext) => Promise<unknown>) => ({
    async row(_: number, context: JobContext) {
      seen.running += 1
      seen.runningMax = Math.max(seen.runningMax, seen.running)
      try {
        await work(context)
      } finally {
        seen.running -= 1
      }
    },
  })
  /** Returns the most jobs that run at once in the cluster, after those that started before the protection have ended. */
  const runningAfter = async (queries: number) => {
    await until(() => seen.queries >= queries)
    seen.runningMax = seen.running
    await until(() => seen.queries >= queries + 100)
    seen.isOver = true
    return seen.runningMax
  }
  return { start, seen, counted, runningAfter }
}

const modulesOf = (query: () => Promise<null>) => [
  front.implement({ save: (_, { node }) => node.request(catalog.save, null) }),
  catalog.implement({
    save: query,
    async *list() {
      yield await query()
    },
  }),
]

const ways: Record<string, (context: JobContext) => Promise<unknown>> = {
  'a request': ({ node }) => node.request(catalog.save, null),
  'a chain of requests': ({ node }) => node.request(front.save, null),
  'a stream': async ({ node }) => {
    for await (const _ of node.stream(catalog.list, null));
  },
}

it.each(Object.keys(ways))('a backlog that queries through %s is held back', async (way) => {
  const { start, counted, runningAfter } = await shop()
  const handlers = counted(ways[way] as (typeof ways)[string])
  const node = await start((query) => [...modulesOf(query), imports.implement(handlers)])
  await node.enqueueMany(imports.row, range(2_000))
  expect(await runningAfter(200)).toBeLessThan(100)
})

it('a backlog is held back if its requests are spread over all workers', async () => {
  const { start, counted, runningAfter } = await shop()
  const handlers = counted(({ node }) => node.request(catalog.save, null))
  const worker = () => start((query) => [...modulesOf(query), imports.implement(handlers)])
  const nodes = [await worker(), await worker(), await worker()]
  await settled(nodes)
  await nodes[0]?.enqueueMany(imports.row, range(4_000))
  // Workers that each saw only the queries of their own jobs would run three times as many.
  expect(await runningAfter(800)).toBeLessThan(130)
})

it('six backlogs share the wait that one may cause', async () => {
  const { start, counted, runningAfter } = await shop(0.05)
  const queues = range(6).map((index) => queueNamed(`queue-${index}`))
  const node = await start((query) => queues.map((queue) => queue.implement(counted(query))))
  for (const queue of queues) await node.enqueueMany(queue.row, range(1_000))
  // The pool serves 50 queries in 250 ms, so an allowance for each queue would let 300 wait.
  expect(await runningAfter(1_500)).toBeLessThan(180)
})

it('jobs keep their slots if only other callers make their module query', async () => {
  const { start, seen } = await shop()
  const provider = Promise.withResolvers<void>()
  let calling = 0
  const node = await start((query) => [
    contract('catalog', { save: request(plain) }).implement({
      save: (from) => {
        if (from !== 'job') return query()
        calling += 1
        return provider.promise
      },
    }),
    imports.implement({
      row: async (_, { node }) =>
        void (await node.request(catalog.save, 'job', { timeoutMs: 120_000 })),
    }),
  ])
  const routes = range(40).map(async () => {
    while (!seen.isOver) await node.request(catalog.save, 'route').catch(() => sleep(10))
  })
  await until(() => seen.queries >= 40)
  await node.enqueueMany(imports.row, range(150))
  await until(() => calling === 150 || seen.queries >= 600)
  const started = calling
  seen.isOver = true
  provider.resolve()
  await Promise.all(routes)
  expect(started).toBe(150)
})

it('a backlog is held back on a pool behind a Proxy that forwards connect', async () => {
  const { start, counted, runningAfter } = await shop()
  const behindProxy = (pool: Pool) =>
    new Proxy(pool, {
      get: (target, name) =>
        name === 'connect' ? (...given: []) => target.connect(...given) : Reflect.get(target, name),
    })
  const node = await start((query) => [imports.implement(counted(query))], behindProxy)
  await node.enqueueMany(imports.row, range(2_000))
  expect(await runningAfter(200)).toBeLessThan(100)
})

it('a pool that never fills is left as it is, and its jobs get no async context', async () => {
  const { start } = await shop()
  const [pools, done] = [[] as Pool[], [] as number[]]
  const node = await start(
    () => [imports.implement({ row: (row) => void done.push(row) })],
    (pool) => {
      pools.push(pool)
      return pool
    },
  )
  const run = vi.spyOn(AsyncLocalStorage.prototype, 'run')
  for (const index of range(5)) {
    await node.enqueue(imports.row, index)
    await until(() => done.length > index)
  }
  const contexts = run.mock.calls.length
  run.mockRestore()
  expect([contexts, Object.hasOwn(pools[0] as Pool, 'connect')]).toEqual([0, false])
})

// @module-tag ci
/** The rule for the caller of an idempotency key, on every path that takes one. */
import { silentLogger } from '@nodosum/kernel'
import {
  contract,
  createJobClient,
  job,
  type MessageContext,
  message,
  type NodeOptions,
  request,
} from 'nodosum'
import { createTestCluster, type TestCluster } from 'nodosum/testing'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { z } from 'zod'
import { postgresStore } from '../../packages/store/src/index.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { numbered, postgresStores, type Stores, sqliteStores } from '../jobs/job-cluster.ts'

type Headers = Record<string, string>
type Method = 'ask' | 'tell' | 'work' | 'book'

const text = z.string()
const billing = contract('billing', {
  ask: request({ input: text, output: text }),
  tell: message({ payload: text }),
  work: job({ payload: text, result: text }),
  book: request({ input: text, output: text }),
})
const reused = 'ERR_NODOSUM_IDEMPOTENCY_KEY_REUSED'
const workers = ['worker-1', 'worker-2']
const server = onePostgres()

interface Path {
  readonly method: Method
  readonly sharedStore?: boolean
  readonly stores?: Stores
  /** Happens between the first calls and their repeats. */
  readonly between?: (cluster: TestCluster) => Promise<void>
}

async function ready(cluster: TestCluster): Promise<void> {
  const known = (): number => cluster.node('web').application('billing').nodes().length
  await cluster.until('both workers are known', () => known() === workers.length)
}

/** Only copies have the keys afterwards. */
async function deploy(cluster: TestCluster): Promise<void> {
  for (const worker of workers) {
    await cluster.run(cluster.node(worker).close())
    await cluster.restart(worker)
    await ready(cluster)
  }
}

/** Only the store has the keys afterwards. */
async function crash(cluster: TestCluster): Promise<void> {
  for (const worker of workers) await cluster.kill(worker)
  for (const worker of workers) await cluster.restart(worker)
  await cluster.converge()
  await ready(cluster)
}

const paths: Record<string, Path> = {
  'a request': { method: 'ask' },
  'a request after a deploy': { method: 'ask', between: deploy },
  'a message': { method: 'tell' },
  'a message after a deploy': { method: 'tell', between: deploy },
  'a job': { method: 'work' },
  'a job after a deploy': { method: 'work', between: deploy },
  'a job that any worker may run': { method: 'work', sharedStore: true },
  'a job of a shared store after a crash': { method: 'work', sharedStore: true, between: crash },
  'a job in SQLite after a crash': { method: 'work', stores: sqliteStores, between: crash },
  'a job in PostgreSQL after a crash': {
    method: 'work',
    stores: postgresStores(server),
    between: crash,
  },
  'firstTime after a crash': { method: 'book', sharedStore: true, between: crash },
}

async function start(path: Path, options: Pick<NodeOptions, 'layers' | 'logger'> = {}) {
  const { method, sharedStore = false, stores, between } = path
  const storeOf = await stores?.()
  const runs: string[] = []
  const run = (order: string): string => {
    runs.push(order)
    return 'ok'
  }
  const book = (order: string, { firstTime }: MessageContext): Promise<string> =>
    firstTime({ query: vi.fn() }).then(
      (isFirst) => (isFirst ? run(order) : 'ok'),
      // The node's memory then does not keep this outcome, so the record judges the next call too.
      ({ message }: Error) =>
        Promise.reject(Object.assign(new Error(message), { retryable: true })),
    )
  const handlers = { ask: run, work: run, book, tell: (order: string) => void run(order) }
  const cluster = await createTestCluster({
    nodes: ['web', ...workers],
    time: stores === undefined ? 'virtual' : 'real',
    sharedStore,
    options: (id) => ({
      ...options,
      ...(storeOf && { store: storeOf(id) }),
      applications: id === 'web' ? [] : [billing.implement(handlers)],
    }),
  })
  onTestFinished(() => cluster.close())
  await ready(cluster)
  const web = cluster.node('web')
  const call = async (order: string, headers: Headers): Promise<unknown> => {
    const once = { idempotencyKey: order, headers }
    if (method === 'tell')
      return await web.send(billing.tell, order, { ...once, confirm: 'handled' }).then(() => 'ok')
    if (method !== 'work') return await web.request(billing[method], order, once)
    const { id } = await web.enqueue(billing.work, order, once)
    return await web.jobs
      .result(billing.work, id)
      .catch(
        async () =>
          (await web.jobs.list({ state: 'dead' })).jobs.find((dead) => dead.id === id)?.failures[0]
            ?.code,
      )
  }
  /** Makes calls for several keys, so that each worker owns some. Returns their distinct outcomes. */
  const callAll = async (group: string, headers: Headers): Promise<unknown[]> => {
    const calls = numbered(group, 6).map((order) => call(order, headers).catch(reasonOf))
    return [...new Set(await cluster.run(Promise.all(calls)))]
  }
  return { runs, callAll, between: async () => await between?.(cluster) }
}

/** The failure of a handler keeps only the text of what `firstTime` has thrown. */
function reasonOf(error: Error): string {
  return /was already used with/.test(error.message) ? reused : error.message
}

function traced(id: number): Headers {
  const names = ['traceparent', 'baggage', 'sentry-trace', 'X-Request-ID', 'correlationId']
  return Object.fromEntries(names.map((name) => [name, `${id}`]))
}

describe.each(Object.entries(paths))('%s', (_, path) => {
  it('gives a true repeat the first outcome', async () => {
    const { runs, callAll, between } = await start(path)
    const apps: Record<string, (attempt: number) => Headers> = {
      plain: () => ({}),
      traced,
      'traced at first': (attempt) => (attempt === 1 ? traced(attempt) : {}),
      'equal headers': (attempt) =>
        attempt === 1 ? { shop: 'a', locale: 'de' } : { locale: 'de', ...traced(2), shop: 'a' },
      'known caller': (attempt) => ({ tenant: 'acme', authorization: `token ${attempt}` }),
    }
    const attempt = async (count: number): Promise<void> => {
      for (const [app, headersOf] of Object.entries(apps))
        expect(await callAll(app, headersOf(count)), app).toEqual(['ok'])
    }
    await attempt(1)
    await between()
    await attempt(2)
    expect(runs).toHaveLength(6 * Object.keys(apps).length)
  })

  it('refuses other headers if no name denotes the caller', async () => {
    const { runs, callAll, between } = await start(path)
    expect(await callAll('order', { shop: 'bakery' })).toEqual(['ok'])
    await between()
    for (const headers of [
      { shop: 'florist' },
      {},
      { shop: 'bakery', tenant: 'acme' },
    ] as Headers[])
      expect(await callAll('order', headers), JSON.stringify(headers)).toEqual([reused])
    expect(await callAll('order', { shop: 'bakery' })).toEqual(['ok'])
    expect(runs).toHaveLength(6)
  })

  it('compares only the names of callers with idempotencyCallerNames', async () => {
    const layers = { messaging: { idempotencyCallerNames: [] } }
    const { runs, callAll, between } = await start(path, { layers })
    expect(await callAll('order', { 'sent-at': '1' })).toEqual(['ok'])
    await between()
    expect(await callAll('order', { 'sent-at': '2' })).toEqual(['ok'])
    expect(runs).toHaveLength(6)
  })
})

it('a repeat with headers is refused if the first call had none', async () => {
  const { callAll } = await start({ method: 'ask' })
  await callAll('order', {})
  expect(await callAll('order', { shop: 'florist' })).toEqual([reused])
})

it('a job client takes no idempotency key, so the rule has nothing to judge', async () => {
  const { pool } = await server()
  const client = createJobClient({ cluster: 'shop', store: postgresStore(pool) })
  await expect(
    client.enqueue(billing.work, 'order', { idempotencyKey: 'order' } as never),
  ).rejects.toThrow('does not take idempotencyKey')
})

it('each node warns once, at the first call whose headers stand for its caller', async () => {
  const warn = vi.fn()
  const logger = { ...silentLogger, warn, child: () => logger }
  const { callAll } = await start({ method: 'ask' }, { logger })
  const warnings = () =>
    warn.mock.calls.filter(([{ event }]) => event === 'idempotency.caller_unknown')
  await callAll('plain', {})
  await callAll('traced', traced(1))
  await callAll('known', { tenant: 'acme', locale: 'de' })
  expect(warnings()).toEqual([])
  await callAll('first', { shop: 'bakery', ...traced(1) })
  await callAll('second', { shop: 'florist' })
  const line = [
    expect.objectContaining({ application: 'billing', header_names: ['shop'] }),
    expect.stringContaining('idempotencyCallerNames'),
  ]
  expect(warnings()).toEqual(workers.map(() => line))
  expect(JSON.stringify(warnings())).not.toContain('bakery')
})

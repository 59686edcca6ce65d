/** Events: one job for each subscriber, all or none. `transaction-suite.ts` covers the client libraries. */
import { join } from 'node:path'
import {
  contract,
  createJobClient,
  type Enqueued,
  event,
  type JobContext,
  job,
  type OutgoingCall,
} from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, expectTypeOf, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import type { TestNodeOptions } from '../../packages/nodosum/src/testing/test-cluster-options.ts'
import {
  createPostgresTables,
  openSqliteStore,
  postgresStore,
} from '../../packages/store/src/index.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { scratch } from '../support/start-nodes.ts'
import { postgresStores, type Stores, sqliteStores } from './job-cluster.ts'

const server = onePostgres()
const postgres = postgresStores(server)
const secret = Buffer.alloc(32, 7)
const payloadKeys = { current: async () => ({ id: 'k', secret }), byId: () => secret }
const code = (name: string, message = '') => ({
  code: `ERR_NODOSUM_${name}`,
  message: expect.stringContaining(message),
})

const order = z.object({ id: z.string() })
const placed = event('orders.placed', { payload: order })
const paid = event('orders.paid', { payload: order.refine(async ({ id }) => id !== 'bad') })
const ignored = event('orders.ignored', { payload: order })
const billing = contract('billing', {
  invoice: job({ on: placed, attempts: 2, redeliveryMinMs: 10, redeliveryMaxMs: 10 }),
})
const mail = contract('mail', { confirm: job({ on: placed }), thank: job({ on: paid }) })
const subscribers = [billing, mail]

interface Setup {
  readonly stores?: Stores
  readonly options?: TestNodeOptions
  readonly handle?: (run: string, context: JobContext) => unknown
}

/** `web` implements nothing, and `worker` only after `work()`. */
async function start({ stores, options, handle }: Setup = {}) {
  const storeOf = await stores?.()
  const cluster = await createTestCluster({
    nodes: ['web', 'worker'],
    time: stores === undefined ? 'virtual' : 'real',
    options: (id) => {
      const store = storeOf?.(id)
      return { subscribers, ...options, ...(store && { store }) }
    },
  })
  onTestFinished(() => cluster.close())
  const ran: string[] = []
  const handler = (name: string) => async (payload: { id: string }, context: JobContext) => {
    await handle?.(`${name} ${payload.id}`, context)
    ran.push(`${name} ${payload.id}`)
  }
  const web = cluster.node('web')
  return {
    cluster,
    web,
    ran,
    work: () =>
      cluster
        .node('worker')
        .implement(
          billing.implement({ invoice: handler('invoice') }),
          mail.implement({ confirm: handler('confirm'), thank: handler('thank') }),
        ),
    runs: (count: number) => cluster.until(`${count} runs`, () => ran.length >= count),
    pending: async () => (await cluster.run(web.jobs.list({ limit: 100 }))).jobs,
  }
}

/** A database that counts the statements which insert jobs. */
async function countingDatabase(schema: string) {
  const { pool } = await server()
  await createPostgresTables(pool, { schema })
  const seen = { inserts: 0 }
  const query = (text: string, values: unknown[]) => {
    if (/INSERT INTO \S+messages/.test(text)) seen.inserts += 1
    return pool.query(text, values)
  }
  return { pool, seen, store: () => postgresStore({ query }, { schema }) }
}

describe.each<[string, Setup]>([
  ['memory', {}],
  ['SQLite', { stores: sqliteStores }],
  ['encrypted SQLite', { stores: sqliteStores, options: { payloadKeys } }],
  ['PostgreSQL', { stores: postgres }],
  ['encrypted PostgreSQL', { stores: postgres, options: { payloadKeys } }],
])('on %s', (_, setup) => {
  it('each subscriber gets an event from before its first start, with its own retries', async () => {
    const seen = new Set<string>()
    const { cluster, web, ran, work, runs, pending } = await start({
      ...setup,
      handle: async (run, { attempt, headers, correlationId, node }) => {
        seen.add(`${headers.tenant} ${correlationId}`)
        if (run.startsWith('invoice') && attempt === 1) throw new Error('busy')
        if (run.startsWith('invoice')) await node.emit(paid, { id: 'b' }, { headers })
      },
    })
    const id = 'Zoë "\\ \0 東京'
    const options = { group: 'acme', headers: { tenant: 'acme' }, correlationId: 'c1' }
    const enqueued = await cluster.run(web.emit(placed, { id }, options))
    const stored = await pending()
    expect(
      enqueued.map(({ messageId }) => stored.find((one) => one.messageId === messageId)),
    ).toMatchObject([
      { application: 'billing', method: 'invoice', group: 'acme' },
      { application: 'mail', method: 'confirm', group: 'acme' },
    ])
    work()
    await runs(3)
    expect(ran.sort()).toEqual([`confirm ${id}`, `invoice ${id}`, 'thank b'])
    expect([...seen]).toEqual(['acme c1'])
  })
})

describe('on PostgreSQL', () => {
  it('concurrent emits share a statement, and bad data fails only its whole event', async () => {
    const { pool, seen, store } = await countingDatabase('shared')
    const { web, pending } = await start({ stores: async () => store })
    await web.emit(placed, { id: 'first' })
    await Promise.all(['a', 'b', 'c'].map((id) => web.emit(placed, { id })))
    expect(seen.inserts).toBe(2)

    await pool.query(
      `ALTER TABLE shared.messages ADD CHECK (application <> 'mail' OR envelope !~ 'refuse')`,
    )
    const outcomes = await Promise.allSettled(
      ['good', 'refuse', 'good'].map((group) => web.emit(placed, { id: group }, { group })),
    )
    expect(outcomes.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled'])
    expect((await pending()).flatMap(({ group }) => group ?? [])).toEqual(Array(4).fill('good'))
  })

  it('a job client emits with one statement, and each contract keeps the order of a key', async () => {
    const { seen, store } = await countingDatabase('ordered')
    const { web, ran, work, runs } = await start({
      stores: async () => store,
      options: { payloadKeys },
      handle: (run, { attempt }) =>
        run === 'invoice a' && attempt === 1 && Promise.reject(new Error('busy')),
    })
    const settings = { cluster: web.cluster, store: store(), payloadKeys }
    const client = createJobClient({ ...settings, subscribers })
    for (const id of 'abc') await client.emit(placed, { id }, { orderingKey: 'cart' })
    expect(seen.inserts).toBe(3)
    work()
    await runs(6)
    for (const name of ['invoice', 'confirm'])
      expect(ran.filter((run) => run.startsWith(name))).toEqual(
        [...'abc'].map((id) => `${name} ${id}`),
      )
    await expect(createJobClient(settings).emit(placed, { id: 'd' })).rejects.toMatchObject(
      code('CONFIG_INVALID', 'option subscribers'),
    )
  })
})

describe('on SQLite', () => {
  it('stores nothing if one of the jobs is refused, and stays healthy', async () => {
    const search = contract('search', { index: job({ on: placed, groupConcurrencyMax: 1 }) })
    const { web, ran, work, runs, pending } = await start({
      stores: sqliteStores,
      options: { subscribers: [billing, search, mail] },
    })
    work()
    await expect(web.emit(placed, { id: 'a' }, { group: 'acme' })).rejects.toMatchObject(
      code('CONFIG_INVALID', 'groupConcurrencyMax'),
    )
    expect([await pending(), web.metrics().stored?.problem]).toEqual([[], null])
    await web.emit(placed, { id: 'b' })
    await runs(2)
    expect(ran.sort()).toEqual(['confirm b', 'invoice b'])
  })

  it('a store that fills up keeps whole events', async () => {
    const directory = scratch()
    const { web, pending } = await start({
      stores: async () => (id) => ({
        open: () => openSqliteStore(join(directory, id), { bytesMax: 1_048_576 }),
      }),
    })
    const outcomes = await Promise.allSettled(
      Array.from({ length: 8 }, () => web.emit(placed, { id: 'x'.repeat(130_000) })),
    )
    const refused = outcomes.flatMap((one) => (one.status === 'rejected' ? [one.reason] : []))
    expect(refused[0]).toMatchObject(code('STORE_FULL', 'an event of'))
    expect((await pending()).map(({ application }) => application).sort()).toEqual(
      ['billing', 'mail'].flatMap((name) => Array(8 - refused.length).fill(name)),
    )
  })
})

it('outgoing middleware runs once for an event, and its headers reach every subscriber', async () => {
  const [calls, tenants] = [[] as OutgoingCall[], [] as unknown[]]
  let turn: Promise<unknown> = Promise.resolve()
  const { cluster, web, work, runs } = await start({
    handle: (_, { headers }) => tenants.push(headers.tenant),
    options: {
      outgoingMiddleware: [
        (call, next) => {
          calls.push(call)
          call.headers.tenant = 'acme'
          turn = turn.then(next)
          return turn
        },
      ],
    },
  })
  work()
  await cluster.run(web.emit(placed, { id: 'a' }))
  await runs(2)
  expect(calls).toMatchObject([
    { kind: 'send', application: 'orders.placed', payload: { id: 'a' } },
  ])
  expect(tenants).toEqual(['acme', 'acme'])
})

it.each([{}, { servedBy: ['worker'] }])(
  'a subscriber that denies the emitter gets a dead letter, and the others run: %o',
  async (more) => {
    const rules = [
      { application: 'billing', from: ['worker'], ...more },
      { application: 'mail', from: ['web'] },
    ]
    const { cluster, web, ran, work, runs } = await start({ options: { access: { rules } } })
    const dead: unknown[] = []
    for (const node of [web, cluster.node('worker')])
      node.on('dead-letter', (letter) => void dead.push(letter))
    work()
    await cluster.run(web.emit(placed, { id: 'a' }))
    await runs(1)
    await cluster.until('a dead letter', () => dead.length > 0)
    expect([ran, dead]).toMatchObject([
      ['confirm a'],
      [{ application: 'billing', reason: 'ERR_NODOSUM_ACL_DENIED' }],
    ])
  },
)

it('validates an event without subscribers too, and refuses bad arguments', async () => {
  const { cluster, web, pending } = await start()
  const emit = (...call: unknown[]) =>
    cluster.run(Reflect.apply(web.emit, web, call) as Promise<unknown>)
  expect(await emit(ignored, { id: 'a' })).toEqual([])
  for (const [call, error] of [
    [[ignored, { id: 1 }], code('PAYLOAD_INVALID', 'the event orders.ignored')],
    [[paid, { id: 'bad' }], code('PAYLOAD_INVALID', 'the event orders.paid')],
    [[billing.invoice, { id: 'a' }], code('CONFIG_INVALID', 'event()')],
    [[placed, { id: 'a' }, { delayMs: 1 }], code('CONFIG_INVALID', 'delayMs')],
    [[ignored, { id: 'a' }, { headers: 1 }], code('CONFIG_INVALID', 'headers')],
  ] as const)
    await expect(emit(...call)).rejects.toMatchObject(error)
  expect(await pending()).toEqual([])
  expect(() => event('a b', { payload: order })).toThrow('event name')
  expect(() => job({ on: undefined as never })).toThrow('on must be the result of event()')
  // @ts-expect-error The event has the schema.
  expect(() => job({ on: placed, payload: order })).toThrow('either on or payload')
})

it('refuses to emit without the list, or to implement a subscriber that it lacks', async () => {
  const without = await start({ options: { subscribers: undefined } })
  await expect(without.web.emit(placed, { id: 'a' })).rejects.toMatchObject(
    code('CONFIG_INVALID', 'option subscribers'),
  )
  const { cluster, work } = await start({ options: { subscribers: [billing] } })
  expect(work).toThrow('add the contract mail to the option subscribers')
  const invoices = billing.implement({ invoice: () => undefined })
  // The refused call has implemented neither contract.
  cluster.node('worker').implement(invoices)
  await expect(createTestCluster({ nodes: 1, applications: [invoices] })).rejects.toMatchObject(
    code('CONFIG_INVALID', 'billing.invoice would never get the event orders.placed'),
  )
})

it('types the payload from the emitter to the handler', async () => {
  const sized = event('sized', { payload: z.string().transform((text) => text.length) })
  contract('sizes', { note: job({ on: sized }) }).implement({
    note: (size) => void expectTypeOf(size).toEqualTypeOf<number>(),
  })
  const { cluster, web } = await start()
  expectTypeOf(await cluster.run(web.emit(sized, 'text'))).toEqualTypeOf<Enqueued[]>()
  // @ts-expect-error The emitter passes the input of the schema.
  await expect(web.emit(sized, 4)).rejects.toMatchObject(code('PAYLOAD_INVALID'))
})

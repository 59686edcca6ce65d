/// <reference lib="esnext.temporal" />
import { randomUUID } from 'node:crypto'
import { Readable } from 'node:stream'
import {
  contract,
  createJobClient,
  event,
  generateSecret,
  job,
  message,
  request,
  streaming,
  topic,
} from 'nodosum'
import { createPostgresTables, postgresStore } from 'nodosum/postgres'
import { keyedState } from 'nodosum/state'
import { describe, expect, it, vi } from 'vitest'
import { z } from 'zod'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { keys, virtualCluster } from '../state/counters.ts'
import { startNode } from '../support/start-nodes.ts'

const postgres = onePostgres()
let stores = 0

const user = { name: 'Ada', hash: 'secret', cards: [{ last: 4, number: 'secret' }] }
const declared = { name: 'Ada', cards: [{ last: 4 }] }
const prompt = z.object({
  name: z.string().transform((name) => `${name}!`),
  cards: z.array(z.object({ last: z.number() })),
})

const reshaping = prompt.transform(({ name, cards }) => ({
  title: name,
  cards: cards.filter(({ last }) => last > 4),
  at: Temporal.Now.instant(),
}))

function shopWith(schema: z.ZodType) {
  const placed = event('placed', { payload: schema })
  const methods = contract('shop', {
    ask: request({ input: schema, output: schema }),
    refuse: request({ input: z.null(), output: z.null(), errors: { NO: schema } }),
    tell: message({ payload: schema }),
    list: streaming({ input: schema, item: schema }),
    stop: streaming({ input: z.null(), item: z.null(), errors: { NO: schema } }),
    said: topic({ payload: schema }),
    work: job({ payload: schema, result: schema, progress: schema }),
    react: job({ on: placed }),
  })
  return { shop: methods, placed }
}

/** Shows what has arrived, because it strips nothing. */
const { shop: open } = shopWith(z.unknown())

async function start(shop: typeof open) {
  const arrived: unknown[] = []
  const answer = (given: unknown) => {
    arrived.push(given)
    return user
  }
  const implementation = shop.implement({
    ask: answer,
    refuse() {
      throw shop.refuse.error('NO', user)
    },
    tell: (given) => void answer(given),
    async *list(given) {
      yield answer(given)
    },
    stop() {
      throw shop.stop.error('NO', user)
    },
    react: (given) => void answer(given),
    work(given, { progress }) {
      progress(user)
      return answer(given)
    },
  })
  const { pool } = await postgres()
  const schema = `fields_${stores++}`
  await createPostgresTables(pool, { schema })
  const common = { cluster: 'shop', store: postgresStore(pool, { schema }), subscribers: [shop] }
  const node = await startNode({
    ...common,
    secret: generateSecret(),
    listen: { host: '127.0.0.1', port: 0 },
    join: { alone: true },
    applications: [implementation],
  })
  return { node, arrived, common }
}

describe.each([
  ['a synchronous schema', prompt],
  ['an asynchronous schema', prompt.refine(async () => true)],
  ['a random default', prompt.extend({ id: z.string().default(randomUUID) })],
  [
    'an instance in a field',
    prompt.extend({ name: z.string().transform((name) => new URL(`a:${name}`)) }),
  ],
  ['a rename and a filtered list', reshaping],
  ['a rename and a filtered list, asynchronously', reshaping.refine(async () => true)],
])('with %s', (_, schema) => {
  const { shop, placed } = shopWith(schema)

  it('a caller sends only the declared fields, untransformed', async () => {
    const { node, arrived, common } = await start(open)
    const client = createJobClient({ ...common, subscribers: [shop] })
    await node.subscribe(open.said, {}, (given) => void arrived.push(given))
    await node.request(shop.ask, user)
    await node.send(shop.tell, user)
    await node.broadcast(shop.tell, user, { includeSelf: true })
    await Readable.from(node.stream(shop.list, user)).toArray()
    await node.publish(shop.said, {}, user)
    await node.send(shop.tell, user, { guarantee: 'at-least-once' })
    await node.broadcastAtomic(shop.tell, user, { deadlineMs: 30_000 })
    await node.enqueue(shop.work, user)
    await node.enqueueMany(shop.work, [user])
    await client.enqueue(shop.work, user)
    await client.emit(placed, user)
    await node.jobs.setSchedule(shop.work, user, { id: 'daily', everyMs: 86_400_000 })
    await node.jobs.runSchedule(shop.work, 'daily')
    await vi.waitFor(() => expect(arrived).toEqual(Array(12).fill(declared)), 20_000)
  })

  it('a handler answers with only the declared fields', async () => {
    const { node } = await start(shop)
    expect(await node.request(open.ask, user)).toEqual(declared)
    await expect(node.request(open.refuse, null)).rejects.toHaveProperty('data', declared)
    expect(await Readable.from(node.stream(open.list, user)).toArray()).toEqual([declared])
    const stopped = Readable.from(node.stream(open.stop, null)).toArray()
    await expect(stopped).rejects.toHaveProperty('data', declared)
    const { id } = await node.enqueue(open.work, user)
    expect(await node.jobs.result(open.work, id)).toEqual(declared)
    expect((await node.jobs.get(open.work, id))?.progress).toEqual(declared)
  })

  it('a handover moves only the declared fields', async () => {
    const arrived: unknown[] = []
    const cluster = await virtualCluster({ nodes: ['a', 'b'], seed: 1 })
    const attach = (id: string, handover: z.ZodType) => {
      const node = cluster.node(id)
      const local = node.state('shop', keyedState<unknown>({ load: () => user, handover }))
      node.application('shop').onRequest(() => null)
      return local
    }
    const a = attach('a', schema)
    attach(
      'b',
      z.unknown().refine((value) => arrived.push(value)),
    )
    await cluster.advance(2_000)
    await cluster.run(a.use(keys.find((key) => a.owner(key) === 'a') as string, () => {}))
    await cluster.run(cluster.node('a').drain())
    expect(arrived).toEqual([declared])
  })
})

it('a transform gets the fields that it consumes', async () => {
  class Money {
    readonly #cents: number
    constructor(cents = 0) {
      this.#cents = cents
    }
    get cents(): number {
      return this.#cents
    }
  }
  const price = z.object({ cents: z.number().optional() })
  const { node, arrived } = await start(open)
  const schemas = [
    price.transform(({ cents }) => ({ amount: cents ?? 0 })),
    price.transform(({ cents }) => ({ amount: new Money(cents) })),
    price.transform(({ cents }) => new Money(cents)),
    z.unknown().transform((raw) => ({ raw })),
    z.unknown().transform((raw) => ({ read: () => raw })),
    price.transform(async ({ cents }) => ({ id: `${cents}${randomUUID()}` })),
  ]
  for (const schema of schemas)
    await node.send(shopWith(schema).shop.tell, { cents: 250 }, { confirm: 'handled' })
  expect(arrived).toEqual(schemas.map(() => ({ cents: 250 })))
})

it('an asynchronous schema loses no field that the caller deletes after the call', async () => {
  const { node, arrived } = await start(open)
  const { shop } = shopWith(z.object({ tags: z.unknown() }).refine(async () => true))
  const tags: { first?: number } = { first: 1 }
  const sent = node.send(shop.tell, { tags, hash: 'secret' }, { confirm: 'handled' })
  delete tags.first
  await sent
  expect(arrived).toEqual([{ tags: { first: 1 } }])
})

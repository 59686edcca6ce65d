import { type KeyedStateOptions, keyedState } from 'nodosum/state'
import { expect, test } from 'vitest'
import { z } from 'zod'
import { add, attach, keys, sleep, virtualCluster } from './counters.ts'

/** Stores the values on node a. Node b parses them with `schema`. */
async function start(
  values: unknown[],
  schema: NonNullable<KeyedStateOptions<unknown>['handover']>,
  ownSchema: typeof schema = z.unknown(),
) {
  const cluster = await virtualCluster({ nodes: ['a', 'b'], seed: 1 })
  const open = (id: string, handover: typeof schema) => {
    const local = cluster
      .node(id)
      .state('shop', keyedState<unknown>({ load: async () => null, handover, onThrow: 'reload' }))
    cluster
      .node(id)
      .application('shop')
      .onRequest(() => null)
    return local
  }
  const a = open('a', ownSchema)
  open('b', schema)
  await cluster.advance(2_000)
  const owned = keys.filter((key) => a.owner(key) === 'a')
  for (const [index, value] of values.entries()) {
    await cluster.run(
      a.use(owned[index] as string, (entry) => {
        entry.value = value
      }),
    )
  }
  return { cluster, a, owned, drain: (id: string) => cluster.run(cluster.node(id).drain()) }
}

test.each([
  ['cannot be encoded', ['ok', new WeakMap()], z.string(), 1],
  ['the new owner rejects', ['ok', 1, 2], z.string(), 2],
  ['go to a version without handover', ['ok', 'ok'], false as const, 2],
])('a drain is incomplete and counts the entries that %s', async (_, values, schema, stateLost) => {
  const { cluster, drain } = await start(values, schema)
  expect(await drain('a')).toMatchObject({ complete: false, stateLost })
  await cluster.run(cluster.node('a').undrain())
  await cluster.advance(2_000)
  expect(await drain('a')).toMatchObject({ complete: true, stateLost: 0 })
})

test('a drain counts the entries whose new owner dies before it confirms them', async () => {
  const arrived = Promise.withResolvers<void>()
  const stalling = z.string().refine(() => new Promise(() => arrived.resolve()))
  const { cluster } = await start(['one', 'two'], stalling)
  const report = cluster.node('a').drain()
  await cluster.run(arrived.promise)
  await cluster.kill('b')
  expect(await cluster.run(report)).toMatchObject({ complete: false, stateLost: 2 })
})

test('a callback that throws during a drain is not a failed handover', async () => {
  const { cluster, a, owned, drain } = await start(['one', 'two'], z.string())
  const failure = a
    .use(owned[0] as string, async () => {
      await sleep(cluster, 200)
      throw new Error('out of stock')
    })
    .catch(String)
  expect(await drain('a')).toMatchObject({ complete: true, stateLost: 0 })
  expect(await failure).toContain('out of stock')
})

test('the last node counts the entries that no node is left to take', async () => {
  const { drain } = await start(['one', 'two'], z.string())
  expect(await drain('a')).toMatchObject({ complete: true, stateLost: 0 })
  expect(await drain('b')).toMatchObject({ complete: true, stateLost: 2 })
})

test('a drain counts the entries that it evicts at the new owner', async () => {
  const cluster = await virtualCluster({ nodes: ['a', 'b'], seed: 1 })
  const options = { load: () => 0, handover: z.number(), entriesMax: 25 }
  const [a, b] = [attach(cluster, 'a', options), attach(cluster, 'b', options)]
  await cluster.advance(2_000)
  await cluster.run(Promise.all(keys.map((key) => add(a.owner(key) === 'a' ? a : b, key))))
  expect(await cluster.run(cluster.node('a').drain())).toMatchObject({
    complete: false,
    stateLost: 5,
  })
})

const users = z.object({ users: z.map(z.string(), z.object({ age: z.number() })) })

test.each([
  ['synchronous', users],
  ['asynchronous', users.refine(async () => true)],
])('a handover leaves out the fields that its %s schema strips', async (_, schema) => {
  const arrived: unknown[] = []
  const { drain } = await start(
    Array(2).fill({ users: new Map([['ada', { age: 36, hash: 'secret' }]]), hash: 'secret' }),
    z.unknown().refine((value) => arrived.push(value)),
    schema,
  )
  expect(await drain('a')).toMatchObject({ complete: true, stateLost: 0 })
  expect(arrived).toEqual(Array(2).fill({ users: new Map([['ada', { age: 36 }]]) }))
})

test.each([
  ['rejects it', async () => false],
  ['never answers', () => new Promise(() => {})],
])("a value is not lost if only its old owner's asynchronous schema %s", async (_, check) => {
  const arrived: unknown[] = []
  const { drain } = await start(
    ['one'],
    z.unknown().refine((value) => arrived.push(value)),
    z.string().refine(check),
  )
  expect(await drain('a')).toMatchObject({ complete: true, stateLost: 0 })
  expect(arrived).toEqual(['one'])
})

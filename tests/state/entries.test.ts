import { AsyncLocalStorage } from 'node:async_hooks'
import { anyNode, contract, ownerOf, request } from 'nodosum'
import { keyedState } from 'nodosum/state'
import type { TestNodeOptions } from 'nodosum/testing'
import { expect, test } from 'vitest'
import { z } from 'zod'
import { add, attach, keys, sleep, virtualCluster } from './counters.ts'

const shop = contract('shop', {
  add: request({ input: z.string(), output: z.number(), errors: { FULL: z.null() } }),
})

const coded = (code: string): object => ({ code: `ERR_NODOSUM_${code}` })

test('the least recently used entry is evicted, but never one in use', async () => {
  const cluster = await virtualCluster({ nodes: ['a'] })
  const local = attach(cluster, 'a', { load: () => 0, handover: false, entriesMax: 2 })
  const counts = []
  for (const key of 'xyxzxy') counts.push(await cluster.run(add(local, key)))
  expect(counts).toEqual([1, 1, 2, 1, 3, 1])
  for (const key of 'xy') void local.use(key, () => sleep(cluster, 10))
  await expect(add(local, 'z')).rejects.toMatchObject(coded('OVERLOAD'))
  expect(await cluster.run(add(local, 'x'))).toBe(4)
  expect(cluster.node('a').metrics().state.shop).toMatchObject({
    entries: 2,
    evicted: 2,
    loads: 4,
    rejected: 1,
  })
})

test('calls wait in order, in their own async context, and within limits', async () => {
  const cluster = await virtualCluster({ nodes: ['a'] })
  const local = attach(cluster, 'a', { load: () => 0, handover: false })
  await cluster.advance(100)
  const storage = new AsyncLocalStorage<number>()
  void local.use('x', () => sleep(cluster, 10))
  const waiting = Array.from({ length: 1_024 }, (_, n) =>
    storage.run(n, () => local.use('x', (entry) => entry.value++ === storage.getStore())),
  )
  await expect(add(local, 'x')).rejects.toMatchObject(coded('OVERLOAD'))
  expect(await cluster.run(Promise.all(waiting))).not.toContain(false)
  await expect(cluster.run(local.use('x', () => add(local, 'x')))).rejects.toMatchObject(
    coded('STATE_UNAVAILABLE'),
  )
  void local.use('x', () => sleep(cluster, 60_000))
  const last = add(local, 'x').catch((error: unknown) => error)
  await cluster.run(cluster.node('a').close())
  expect(await last).toMatchObject(coded('SHUT_DOWN'))
})

test('a failed load, an undeclared error and delete() leave no entry', async () => {
  const cluster = await virtualCluster({ nodes: ['a'] })
  let loads = 0
  const local = attach(cluster, 'a', {
    load: () => (++loads === 1 ? Promise.reject(new Error('down')) : 0),
    handover: false,
  })
  const fail = (error: Error): Promise<void> =>
    expect(
      local.use('x', () => {
        throw error
      }),
    ).rejects.toBe(error)
  await expect(cluster.run(add(local, 'x'))).rejects.toThrow('down')
  expect(await add(local, 'x')).toBe(1)
  await fail(shop.add.error('FULL', null))
  expect(await add(local, 'x')).toBe(2)
  await fail(new Error('write failed'))
  expect(await add(local, 'x')).toBe(1)
  await local.use('x', (entry) => entry.delete())
  expect(await add(local, 'x')).toBe(1)
})

test('mistakes fail even in a cluster of one', async () => {
  const state = keyedState({ load: () => 0, handover: false })
  const other = keyedState({ load: () => 0, handover: false })
  const implementation = shop.implement(
    { add: (key, context) => (key === 'other' ? other : state).use(context, key, () => 1) },
    { state },
  )
  const cluster = await virtualCluster({ nodes: ['a'], applications: [implementation] })
  const node = cluster.node('a')
  for (const to of [
    anyNode(),
    'a',
    ownerOf('y'),
    ownerOf('x', { canary: { tags: { v: '2' }, share: 0 } }),
  ]) {
    await expect(cluster.run(node.request(shop.add, 'x', { to }))).rejects.toThrow(
      'send the call to ownerOf(key)',
    )
  }
  await expect(
    cluster.run(node.request(shop.add, 'other', { to: ownerOf('other') })),
  ).rejects.toThrow('register the state')
  await expect(state.use('x' as never, 'x', () => 1)).rejects.toThrow('context')
  await expect(add(node.state('shop', state), 7 as never)).rejects.toThrow('must be a string')
  expect(() => node.state('shop', other)).toThrow('different state')
  expect(() => node.state('shop', {} as never)).toThrow('keyedState()')
  expect(() => keyedState({} as never)).toThrow('load')
  expect(() => keyedState({ load: () => 0, handover: true as never })).toThrow('schema')
})

test('running nodes that get a state at the same moment use one copy', async () => {
  const cluster = await virtualCluster({})
  const locals = cluster.ids.map((id) =>
    attach(cluster, id, { load: () => 0, handover: z.number() }),
  )
  const results = await cluster.run(
    Promise.all(keys.map((key) => Promise.allSettled(locals.map((local) => add(local, key))))),
  )
  for (const uses of results)
    expect(uses.filter((use) => use.status === 'fulfilled' && use.value === 1)).toHaveLength(1)
})

/** Fills node a, moves everything to b, and returns what b finds. */
async function handOver(
  values: unknown[],
  options: (id: string) => TestNodeOptions = () => ({}),
): Promise<{ found: unknown[]; lost: number }> {
  const cluster = await virtualCluster({ nodes: ['a', 'b'], options })
  const a = attach(cluster, 'a', { load: (key) => values[Number(key)], handover: z.unknown() })
  await cluster.run(Promise.all(values.map((_, n) => a.use(`${n}`, () => null))))
  const b = attach(cluster, 'b', {
    load: () => 'loaded',
    handover: z.union([z.string(), z.number().transform(String)]),
  })
  await cluster.converge()
  const report = await cluster.run(cluster.node('a').drain())
  await expect(a.use('0', () => null)).rejects.toMatchObject(coded('NOT_OWNER'))
  const found = await cluster.run(
    Promise.all(values.map((_, n) => b.use(`${n}`, ({ value }) => value))),
  )
  expect(report.complete).toBe(!found.includes('loaded'))
  return {
    found,
    lost: cluster.nodes.reduce((sum, node) => sum + (node.metrics().state.shop?.lost ?? 0), 0),
  }
}

test('a handover spans many pages', async () => {
  const values = Array.from({ length: 6_000 }, (_, n) => `${n}`.padEnd(n % 500 === 0 ? 60_000 : 1))
  expect(
    await handOver(values, () => ({ layers: { streams: { messageBytesMax: 65_536 } } })),
  ).toEqual({ found: values, lost: 0 })
})

test('the new owner migrates values by its schema, and loads those that it rejects', async () => {
  const result = await handOver(
    ['ok', 7, { old: true }, new Map([[1, 2]]), 'x'.repeat(70_000)],
    (id) => (id === 'b' ? { layers: { streams: { messageBytesMax: 65_536 } } } : {}),
  )
  expect(result).toEqual({ found: ['ok', '7', 'loaded', 'loaded', 'x'.repeat(70_000)], lost: 2 })
})

test.each([
  [['a'], 'loaded'],
  [['b'], 'loaded'],
  [['a', 'b'], 'secret'],
])('values move only between nodes that may call the application: %j', async (from, value) => {
  const { found } = await handOver(['secret'], () => ({
    access: { rules: [{ application: 'shop', from }] },
  }))
  expect(found).toEqual([value])
})

test('a callback that hangs degrades health until it ends, without naming its key', async () => {
  const cluster = await virtualCluster({ nodes: ['a'] })
  const local = attach(cluster, 'a', { load: () => 0, handover: false })
  const node = cluster.node('a')
  void local.use('ada@example.com', () => sleep(cluster, 15_000))
  await cluster.advance(9_000)
  const { status } = node.health()
  await cluster.advance(3_000)
  expect([status, node.health().status]).toEqual(['ok', 'degraded'])
  expect(JSON.stringify(node.health())).toContain('blocked 1 key of shop')
  expect(JSON.stringify(node.health())).not.toContain('ada@')
  await cluster.advance(5_000)
  expect(node.health().status).toBe('ok')
})

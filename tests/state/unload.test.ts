// @module-tag ci
/** Crosses each way in which an entry leaves memory with `unload`. Only `unload` writes the database. */
import { silentLogger } from '@nodosum/kernel'
import { contract, message, ownerOf, PermanentError } from 'nodosum'
import { type KeyedStateOptions, keyedState } from 'nodosum/state'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { keys, sleep, virtualCluster } from './counters.ts'

const docs = contract('docs', {
  edit: message({ payload: z.object({ key: z.string(), afterMs: z.number() }) }),
})

type Options = Pick<KeyedStateOptions<number>, 'handover' | 'entriesMax' | 'ttlMs'>

async function start(nodes: string[], options: Options = {}) {
  const database = new Map<string, number>()
  const saves = { calls: 0, running: 0, runningMax: 0, error: null as Error | null }
  const state = keyedState({
    ...options,
    load: async (key) => database.get(key) ?? 0,
    onThrow: 'keep',
    async unload(key, edits) {
      saves.calls += 1
      saves.runningMax = Math.max(saves.runningMax, ++saves.running)
      await sleep(cluster, 300)
      saves.running -= 1
      if (saves.error !== null) throw saves.error
      database.set(key, edits)
    },
  })
  const implementation = docs.implement(
    {
      async edit({ key, afterMs }, context) {
        await sleep(cluster, afterMs)
        await state.use(context, key, (entry) => void ++entry.value)
      },
    },
    { state },
  )
  const events: unknown[] = []
  const note = ({ event }: Record<string, unknown>) => void events.push(event)
  const logger = { ...silentLogger, warn: note, error: note, child: () => logger }
  const cluster = await virtualCluster({ nodes, seed: 1, applications: [implementation], logger })
  const local = (id: string) => cluster.node(id).state('docs', state)
  const edit = (id: string, key: string) => local(id).use(key, (entry) => ++entry.value)
  /** Edits each key at its owner, as that node sees it, and returns the distinct counts. */
  const editAll = async (id: string, all = keys) => {
    const counts = all.map((key) => edit(local(id).owner(key) as string, key))
    return new Set(await cluster.run(Promise.all(counts)))
  }
  const drain = (id: string) => cluster.run(cluster.node(id).drain())
  return { cluster, events, database, saves, local, edit, editAll, drain }
}

const handovers: [string, Options][] = [
  ['without a schema', {}],
  ['with a schema', { handover: z.number() }],
  ['with a schema that rejects the value', { handover: z.number().max(0) }],
]

it.each(handovers)('keeps every edit through a join and a drain, %s', async (name, options) => {
  const { cluster, saves, local, editAll, drain } = await start(['a', 'b'], options)
  await cluster.run(cluster.node('b').close())
  await editAll('a')
  await cluster.restart('b')
  const agree = () => keys.every((key) => local('a').owner(key) === local('b').owner(key))
  await cluster.until('both know the owners', agree)
  expect(await editAll('b')).toEqual(new Set([2]))
  const drained = drain('a')
  await cluster.until('b owns all', () => keys.every((key) => local('b').owner(key) === 'b'))
  expect(await editAll('b')).toEqual(new Set([3]))
  expect(await drained).toMatchObject({ complete: true, stateLost: 0 })
  expect(saves.calls === 0).toBe(name === 'with a schema')
})

it.each(
  handovers.flatMap(([name, options]) => [
    ['the last node drains', name, ['a'], 'drain', options] as const,
    ['the last node closes', name, ['a'], 'close', options] as const,
    ['all nodes drain together', name, ['a', 'b', 'c'], 'drain', options] as const,
    ['all nodes close together', name, ['a', 'b', 'c'], 'close', options] as const,
  ]),
)('saves every entry when %s, %s', async (_, __, nodes, verb, options) => {
  const { cluster, database, saves, editAll } = await start([...nodes], options)
  await editAll('a')
  const reports = await cluster.run(
    Promise.all(cluster.nodes.map(async (node) => await node[verb]())),
  )
  for (const report of verb === 'drain' ? reports : [])
    expect(report).toMatchObject({ complete: true, stateLost: 0 })
  expect(database).toEqual(new Map(keys.map((key) => [key, 1])))
  expect(saves.runningMax).toBeLessThanOrEqual(16 * nodes.length)
})

it.each<[string, Options, number]>([
  ['an eviction', { entriesMax: 5 }, 0],
  ['an expiry', { ttlMs: 100 }, 150],
])('the next load waits for the unload of %s', async (_, options, pauseMs) => {
  const { cluster, editAll } = await start(['a'], options)
  for (const round of [1, 2, 3]) {
    for (const key of keys.slice(0, 7)) expect(await editAll('a', [key])).toEqual(new Set([round]))
    await cluster.advance(pauseMs)
  }
})

it.each(handovers)(
  'a message whose key has moved adds to its unsaved edits, %s',
  async (_, options) => {
    const { cluster, local, editAll } = await start(['a', 'b'], options)
    await cluster.run(cluster.node('b').close())
    await cluster.advance(1_000)
    for (const key of keys)
      await cluster.node('a').send(docs.edit, { key, afterMs: 8_000 }, { to: ownerOf(key) })
    await cluster.restart('b')
    await cluster.advance(5_000)
    await editAll('b')
    await cluster.advance(8_000)
    expect(keys.some((key) => local('a').owner(key) === 'b')).toBe(true)
    expect(await editAll('b')).toEqual(new Set([3]))
  },
)

it('an unload that fails is reported, and repeated until it succeeds, while a message waits', async () => {
  const { cluster, events, database, saves, editAll } = await start(['a'], { ttlMs: 100 })
  saves.error = new Error('the database is down')
  await editAll('a')
  await cluster.advance(2_000)
  await cluster.node('a').send(docs.edit, { key: 'key-0', afterMs: 0 }, { to: ownerOf('key-0') })
  await cluster.advance(13_000)
  expect(JSON.stringify(cluster.node('a').health())).toContain('The state of docs cannot be saved')
  expect(events).toContain('state.unload_failed')
  saves.error = null
  await cluster.advance(8_000)
  expect(database.get('key-0')).toBe(2)
  expect([database.size, cluster.node('a').health().status]).toEqual([keys.length, 'ok'])
})

it.each([
  ['keeps failing', new Error('the database is down')],
  ['fails for good', new PermanentError('the document is invalid')],
])('a drain is incomplete if unload %s', async (_, error) => {
  const { saves, editAll, drain } = await start(['a'])
  saves.error = error
  await editAll('a')
  expect(await drain('a')).toMatchObject({ complete: false, stateLost: keys.length })
})

it('does not save a deleted entry, or one that another node may have changed', async () => {
  const { cluster, events, database, local, edit } = await start(['a', 'b', 'c'])
  const [deleted, stale] = keys.filter((key) => local('a').owner(key) === 'a') as [string, string]
  await cluster.run(local('a').use(deleted, (entry) => entry.delete()))
  await cluster.run(edit('a', stale))
  cluster.partition(['a'], ['b', 'c'])
  await cluster.advance(30_000)
  cluster.heal()
  await cluster.advance(30_000)
  await cluster.run(Promise.all(cluster.nodes.map((node) => node.close())))
  expect(database.size).toBe(0)
  expect(events).toContain('state.lost')
})

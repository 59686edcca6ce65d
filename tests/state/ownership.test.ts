// @module-tag ci

import type { TestCluster } from 'nodosum/testing'
import { describe, expect, test } from 'vitest'
import { keys, sleep, startCounters } from './counters.ts'

async function stop(cluster: TestCluster, ids: string[], drains = true): Promise<void> {
  const stopping = ids.map(async (id) => {
    const node = cluster.node(id)
    if (drains) await node.drain()
    await node.close()
  })
  await cluster.run(Promise.all(stopping))
}

describe.each(['database', 'handover'] as const)('with counts from the %s', (source) => {
  test('a former owner loses nothing after another node came and went', async () => {
    const { cluster, addToEach } = await startCounters({ source })
    await stop(cluster, ['c'])
    await addToEach('a')
    await cluster.restart('c')
    await cluster.converge()
    await addToEach('a')
    await stop(cluster, ['c'])
    expect(await addToEach('a')).toEqual(new Set([3]))
  })

  test.each([1, 2])(
    'simultaneous joins, drains and closes are exact under load (seed %i)',
    async (seed) => {
      const { cluster, add, violations } = await startCounters({
        ...{ source, seed, nodes: ['a', 'b', 'c', 'd', 'e'] },
        network: { delayMs: 5, jitterMs: 20 },
      })
      let isOver = false
      const errors: string[] = []
      const clients = keys.map(async (key, n) => {
        while (!isOver) {
          await add('a', key, 10 * n).catch((error: Error) => errors.push(String(error)))
          await sleep(cluster, 100)
        }
      })
      for (const [ids, drains] of [
        [['b', 'c'], true],
        [['d', 'e'], false],
        [['b', 'e'], true],
      ] as const) {
        await cluster.advance(700)
        await stop(cluster, [...ids], drains)
        await Promise.all(ids.map((id) => cluster.restart(id)))
      }
      for (const ms of [1, 150, 1_500]) {
        void cluster.node('c').drain()
        await cluster.advance(ms)
        await cluster.run(cluster.node('c').undrain())
        await cluster.advance(500)
      }
      isOver = true
      await cluster.run(Promise.all(clients))
      expect(violations).toEqual([])
      // close() does not wait for replies, and late gossip can outlast a request's attempts.
      expect(errors.filter((error) => !/DELIVERY_UNKNOWN|NOT_OWNER/.test(error))).toEqual([])
      expect(errors.length).toBeLessThan(keys.length)
    },
  )

  test('a long call delays only its own key at the new owner', async () => {
    const { cluster, add, keysOf, violations } = await startCounters({ source })
    const [slow = '', ...others] = keysOf('c')
    const first = add('a', slow, 15_000)
    await cluster.advance(100)
    const drained = cluster.node('c').drain()
    await cluster.advance(1_000)
    await cluster.run(Promise.all(others.map((key) => add('a', key))))
    await expect(cluster.run(add('a', slow))).rejects.toMatchObject({
      code: 'ERR_NODOSUM_STATE_UNAVAILABLE',
      message: expect.stringContaining('a call on c is still using it'),
    })
    expect(await cluster.run(Promise.all([first, add('a', slow)]))).toEqual([1, 2])
    expect(await cluster.run(drained)).toMatchObject({ complete: true })
    expect(violations).toEqual([])
  })

  test('when a key moves, queued messages finish and a late request is rerouted', async () => {
    const { cluster, add, send, keysOf } = await startCounters({ source })
    const [key = ''] = keysOf('c')
    const late = add('a', key, 0, 1_000)
    await cluster.run(Promise.all([1, 2, 3, 4].map(() => send('a', key, 500))))
    await cluster.advance(100)
    await stop(cluster, ['c'])
    expect(await cluster.run(late)).toBe(5)
  })
})

test('a version without the state leaves no stale copy, and is not waited for', async () => {
  const { cluster, addToEach } = await startCounters({ source: 'both', stateless: 'c' })
  await stop(cluster, ['c'])
  await addToEach('a')
  await cluster.restart('c')
  await cluster.converge()
  await addToEach('a')
  await stop(cluster, ['c'])
  expect(await addToEach('a')).toEqual(new Set([3]))
})

test('a short pause loses nothing, and a kill loses only the entries of that node', async () => {
  const { cluster, add, addToEach, keysOf } = await startCounters({ source: 'handover' })
  await addToEach('a')
  cluster.pause('b')
  await cluster.advance(3_000)
  cluster.resume('b')
  const lost = keysOf('c')
  await cluster.advance(3_000)
  await cluster.kill('c')
  await cluster.converge()
  await cluster.restart('c')
  for (const key of keys) expect(await cluster.run(add('a', key))).toBe(lost.includes(key) ? 1 : 2)
})

test('a paused node uses no stale copy, even before it learns that it was away', async () => {
  const { cluster, add, addToEach, keysOf } = await startCounters({ source: 'both' })
  await addToEach('c')
  // Without the partition, buffered gossip would inform the node as it resumes.
  cluster.partition(['a', 'b'], ['c'])
  cluster.pause('c')
  await cluster.advance(20_000)
  await addToEach('a')
  cluster.resume('c')
  cluster.scheduler.after(100, () => cluster.heal())
  const counts = await cluster.run(Promise.all(keysOf('c').map((key) => add('c', key))))
  expect(new Set(counts)).toEqual(new Set([3]))
})

test.each(['a', 'c'])('no copy survives a partition during which %s wrote', async (writer) => {
  const { cluster, addToEach } = await startCounters({ source: 'both' })
  await addToEach('a')
  cluster.partition(['a', 'b'], ['c'])
  await cluster.advance(90_000)
  await addToEach(writer)
  cluster.heal()
  await cluster.converge()
  expect(await addToEach('b')).toEqual(new Set([3]))
})

test('close does not wait forever for a paused peer', async () => {
  const { cluster, addToEach } = await startCounters({ source: 'both' })
  await addToEach('a')
  cluster.pause('b')
  await stop(cluster, ['c'], false)
  await cluster.advance(30_000)
  expect(await addToEach('a')).toEqual(new Set([2]))
})

test('entries that were handed over survive a kill of the drained node', async () => {
  const { cluster, addToEach } = await startCounters({ source: 'handover' })
  await addToEach('a')
  await cluster.run(cluster.node('c').drain())
  // Its host is gone too, so the node is suspected before it fails.
  cluster.partition(['a', 'b'], ['c'])
  await cluster.kill('c')
  await cluster.converge()
  expect(await addToEach('a')).toEqual(new Set([2]))
})

test('no copy survives a partition during which both sides were restarted', async () => {
  const { cluster, addToEach } = await startCounters({
    source: 'both',
    nodes: ['a', 'b', 'c', 'd'],
  })
  cluster.partition(['a', 'b'], ['c', 'd'])
  await cluster.advance(60_000)
  for (const id of cluster.ids) {
    await stop(cluster, [id])
    await cluster.restart(id)
  }
  await addToEach('a')
  await addToEach('c')
  cluster.heal()
  await cluster.converge({ withinMs: 300_000 })
  await cluster.advance(1_000)
  expect(await addToEach('a')).toEqual(new Set([3]))
})

test('no copy survives the return of a draining owner that wrote while it was cut off', async () => {
  const { cluster, add, addToEach, keysOf } = await startCounters({ source: 'both' })
  await addToEach('a')
  const [key = ''] = keysOf('c')
  cluster.partition(['a', 'b'], ['c'])
  const slow = add('c', key, 20_000)
  await cluster.advance(100)
  void cluster.node('c').drain()
  await cluster.advance(15_000)
  await cluster.run(Promise.all([add('a', key), add('a', key)]))
  const written = await cluster.run(slow)
  cluster.heal()
  await cluster.advance(40_000)
  expect(await cluster.run(add('a', key))).toBe(written + 1)
})

test.each([[['a']], [['a', 'b']]])('a long pause of all of %j loses nothing', async (nodes) => {
  const { cluster, addToEach } = await startCounters({ source: 'handover', nodes, seed: 1 })
  await addToEach('a')
  for (const id of nodes) cluster.pause(id)
  await cluster.advance(5_000)
  for (const id of nodes) cluster.resume(id)
  expect(await addToEach('a')).toEqual(new Set([2]))
})

test('no copy survives a pause during which the only peer wrote and died', async () => {
  const { cluster, addToEach } = await startCounters({ source: 'both', nodes: ['a', 'b'], seed: 1 })
  await addToEach('a')
  cluster.partition(['a'], ['b'])
  cluster.pause('a')
  await cluster.advance(60_000)
  await addToEach('b')
  await cluster.kill('b')
  cluster.resume('a')
  await cluster.advance(60_000)
  expect(await addToEach('a')).toEqual(new Set([3]))
})

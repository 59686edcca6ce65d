// @module-tag ci

import type { TestCluster } from 'nodosum/testing'
import { expect, test } from 'vitest'
import { chat, listen, room, start } from './chat.ts'

async function publishMs(cluster: TestCluster, number: number): Promise<number> {
  const startMs = cluster.scheduler.nowMs()
  await cluster.run(cluster.node('a').publish(chat.said, room, number))
  return cluster.scheduler.nowMs() - startMs
}

test.each(['running', 'new', 'new and closing'])(
  'a frozen subscriber neither delays nor misses the first messages of a %s node',
  async (kind) => {
    const { cluster, a, b, c } = await start()
    if (kind !== 'running') await cluster.run(a.close())
    const [healthy, frozen] = [await listen(cluster, b), await listen(cluster, c)]
    cluster.pause('c')
    if (kind !== 'running') await cluster.restart('a')
    expect(await publishMs(cluster, 1)).toBeLessThan(500)
    expect(await publishMs(cluster, 2)).toBeLessThan(50)
    if (kind === 'new and closing') void cluster.node('a').close()
    await cluster.advance(100)
    expect(healthy.events).toEqual([1, 2])
    cluster.resume('c')
    await cluster.advance(10_000)
    expect([healthy.events, frozen.events]).toEqual([
      [1, 2],
      [1, 2],
    ])
  },
)

test('a frozen member that subscribes to nothing does not delay the first publish', async () => {
  const { cluster, b } = await start()
  await listen(cluster, b)
  cluster.pause('c')
  expect(await publishMs(cluster, 1)).toBeLessThan(500)
})

// On virtual time, every node counts as a publisher from its start.
test('a subscriber that missed the first publish gets a gap if the publisher dies', async () => {
  const { cluster, c } = await start({ time: 'real' })
  const { events } = await listen(cluster, c)
  cluster.partition(['a', 'b'], ['c'])
  await publishMs(cluster, 1)
  cluster.breakConnections('a')
  await cluster.kill('a')
  cluster.heal()
  await expect.poll(() => events[0]).toBe('failed')
})

test('the first publish keeps waiting while no member could report its loss', async () => {
  const { cluster, c } = await start()
  await listen(cluster, c)
  cluster.partition(['a'], ['b', 'c'])
  expect(await publishMs(cluster, 1)).toBeGreaterThan(3_000)
})

// @module-tag ci

import type { TestCluster } from 'nodosum/testing'
import { expect, test } from 'vitest'
import { listen, say, start } from './chat.ts'

async function replace(cluster: TestCluster, id: string): ReturnType<typeof listen> {
  await cluster.run(cluster.node(id).close())
  return await listen(cluster, await cluster.restart(id))
}

test('a gap follows a cut-off publisher that no running node has seen alive', async () => {
  const { cluster, a, b } = await start()
  await listen(cluster, b)
  cluster.partition(['a'], ['b', 'c'])
  await cluster.converge()
  await replace(cluster, 'c')
  const { gaps } = await replace(cluster, 'b')
  await cluster.advance(60_000)
  await say(cluster, a, 1)
  await cluster.kill('a')
  gaps.length = 0
  await cluster.advance(120_000)
  expect(gaps).toContainEqual({ reason: 'failed', nodes: ['a'] })

  cluster.heal()
  await cluster.restart('a')
  await cluster.advance(5_000)
  gaps.length = 0
  const later = await replace(cluster, 'c')
  await cluster.advance(250_000)
  expect([...gaps, ...later.gaps]).toEqual([])
})

test('a failed member whose port refuses connections causes one gap', async () => {
  const { cluster, a, b } = await start()
  await say(cluster, a, 0)
  const witness = await listen(cluster, b)
  await cluster.advance(5_000)
  await cluster.kill('a')
  await cluster.advance(10_000)
  const newcomer = await replace(cluster, 'c')
  await cluster.advance(3_700_000)
  expect([witness.events, newcomer.events]).toEqual([['failed'], []])
})

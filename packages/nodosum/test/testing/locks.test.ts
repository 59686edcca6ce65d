// @module-tag ci
import { expect, it } from 'vitest'
import { createTestCluster } from '../../src/testing/index.ts'

const voters = ['a', 'b', 'c']

it.each(['real', 'virtual'] as const)(
  'a test cluster has locks, in %s time',
  async (time) => {
    await using cluster = await createTestCluster({ nodes: voters, time, options: { voters } })
    const first = await cluster.run(cluster.node('a').lock('report'))
    const next = cluster.node('b').lock('report')
    await cluster.kill('a')
    const second = await cluster.run(next)
    expect(second.token).toBeGreaterThan(first.token)
  },
  60_000,
)

import { nodeOptions } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it } from 'vitest'

describe('connections opened ahead of traffic', () => {
  it.each([
    [undefined, 128],
    ['medium', 128],
    ['large', 64],
  ] as const)('are limited in the profile %s to clusters of %i nodes', (profile, limit) => {
    expect(nodeOptions.parse({ cluster: 'shop', profile }).connectAheadMax).toBe(limit)
  })

  it.each([
    { connectAheadMax: 8, all: true },
    { connectAheadMax: 7, all: false },
  ])('exist among all of 8 nodes: $all with connectAheadMax $connectAheadMax', async (given) => {
    const { connectAheadMax, all } = given
    await using cluster = await createTestCluster({
      time: 'virtual',
      nodes: 8,
      options: { connectAheadMax },
    })
    await cluster.advance(30_000)
    const sessions = cluster.nodes.map((node) => node.metrics().sessions)
    const open = sessions.reduce((sum, count) => sum + count, 0)
    if (all) expect(sessions).toEqual(new Array(8).fill(7))
    // Each node connected to at most three others when it joined.
    else expect(open).toBeLessThanOrEqual(2 * 3 * 8)
    const [first, last] = [cluster.nodes[0], cluster.nodes[7]]
    last?.application('shop').onRequest((payload) => payload)
    const reply = first?.application('shop').request('node-8', 'tea')
    expect(await cluster.run(Promise.resolve(reply))).toBe('tea')
  })
})

import type { TestCluster } from 'nodosum/testing'
import { describe, expect, test } from 'vitest'
import { startCounters } from './counters.ts'

const pauseMs = 3_000

async function shutDown(cluster: TestCluster, id: string): Promise<void> {
  expect(await cluster.node(id).drain()).toMatchObject({ complete: true, stateLost: 0 })
  await cluster.node(id).close()
}

type Step = (cluster: TestCluster) => Promise<unknown>

const changes: Record<string, { readonly during?: Step; readonly after?: Step }> = {
  'it drains as it resumes': { after: (cluster) => shutDown(cluster, 'b') },
  'it closes as it resumes': { after: (cluster) => cluster.node('b').close() },
  'a peer drains meanwhile': { during: (cluster) => shutDown(cluster, 'c') },
  'a peer closes meanwhile': { during: (cluster) => cluster.node('c').close() },
  'a peer starts meanwhile': { during: (cluster) => cluster.restart('d') },
}

// A node sees a pause only as a gap between its ticks, so the time since the last tick adds to it.
describe.each([0, 300, 600, 900])('a short pause, %i ms into a second', (phaseMs) => {
  test.each(Object.entries(changes))('loses no entry if %s', async (_, { during, after }) => {
    const nodes = ['a', 'b', 'c', 'd']
    const { cluster, addToEach } = await startCounters({ source: 'handover', nodes, seed: 1 })
    await cluster.run(shutDown(cluster, 'd'))
    await addToEach('a')
    await cluster.advance(2_000 + phaseMs)
    cluster.pause('b')
    const change = during?.(cluster)
    await cluster.advance(pauseMs)
    cluster.resume('b')
    await cluster.run(Promise.all([change, after?.(cluster)]))
    await cluster.converge()
    expect(await addToEach('a')).toEqual(new Set([2]))
  })

  test('loses no entry of a draining node that is still using it', async () => {
    const { cluster, add, addToEach, keysOf } = await startCounters({ source: 'handover', seed: 1 })
    const [key = ''] = keysOf('b')
    const holding = add('a', key, 2_000 + pauseMs + 1_500)
    await cluster.advance(100)
    const leaving = shutDown(cluster, 'b')
    await cluster.advance(2_000 + phaseMs)
    cluster.pause('b')
    await cluster.advance(pauseMs)
    cluster.resume('b')
    await cluster.run(Promise.all([holding, leaving]))
    expect(await addToEach('a')).toEqual(new Set([1, 2]))
  })
})

test.each(['drain', 'close'] as const)(
  'a node that has failed during its pause hands over no stale entry in its %s',
  async (leave) => {
    const { cluster, addToEach, violations } = await startCounters({ source: 'both', seed: 1 })
    await addToEach('a')
    // Without the partition, buffered gossip would inform the node as it resumes.
    cluster.partition(['a', 'c'], ['b'])
    cluster.pause('b')
    await cluster.advance(20_000)
    await addToEach('a')
    cluster.heal()
    cluster.resume('b')
    const report = await cluster.run<unknown>(cluster.node('b')[leave]())
    if (leave === 'drain') expect(report).toMatchObject({ complete: false })
    expect(await addToEach('a')).toEqual(new Set([3]))
    expect(violations).toEqual([])
  },
)

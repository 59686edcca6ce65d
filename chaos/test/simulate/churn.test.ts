import { everyNth, replaced } from '@nodosum/testkit/internal'
import { describe, expect, it, onTestFinished } from 'vitest'
import { StubSender } from '../../../packages/messaging/src/topics/keys/stub-sender.ts'
import { topicFrame } from '../../../packages/messaging/src/wire/topic-frames.ts'
import { plantedChurnBugs } from '../../src/simulate/churn/churn-bugs.ts'
import { runCluster } from '../../src/simulate/cluster/run-cluster.ts'
import { scenarioOf } from '../../src/simulate/cluster-scenarios.ts'

const restarts = ['fault drain', 'fault join']
const outages = ['fault kill', 'fault pause', 'fault partition', 'fault one-way partition']

/** The seeds of each scenario, and the events without which they would test nothing. */
const cases: readonly (readonly [string, seeds: number[], events: string[]])[] = [
  // 12: membership reported a restarted node as failed. 46: a node published before it knew all members.
  // 1036: a topic status overtook an earlier one.
  ['topics-orderly', [12, 46, 1036], [...restarts, 'deliveries', 'unsubscribed']],
  ['topics-swarm', [1, 2, 3], [...outages, 'deliveries', 'gap failed', 'gap missed']],
  ['topics-isolated', [3], [...restarts, 'fault isolation', 'fault kill', 'gap failed']],
  ['topics-paused', [1], ['fault pause', 'deliveries', 'gap failed']],
  ['state-handover', [1], [...restarts, 'confirmed', 'moves with handover', 'messages started']],
  // 7: a value arrived while every entry of its new owner was in use.
  ['state-unload', [1, 7], [...restarts, 'confirmed', 'unloads', 'unloads that fail']],
  ['state-stalls', [1], ['fault pause', 'confirmed']],
  ['state-database', [1], [...restarts, 'confirmed', 'moves with load']],
  // 32: a node kept its entries after a one-way partition.
  ['state-swarm', [1, 2, 3, 32, 1229], [...outages, 'confirmed', 'moves with load']],
  ['state-large', [1, 2], [...restarts, 'fault pause', 'moves with handover']],
  ['state-large-swarm', [1], [...restarts, 'fault pause', 'confirmed']],
  ['limits-orderly', [1], [...restarts, 'confirmed', 'limited', 'resets']],
  ['limits-swarm', [1], ['fault kill', 'limited', 'rejections']],
]

/** Lists the types of the frames that publishers get for routing by key. `forgets` makes a fetch fail. */
function watchFrames(forgets: () => boolean = () => false): number[] {
  const types: number[] = []
  const restore = replaced(StubSender.prototype, 'control', (right) => {
    return function control(this: StubSender, channel, lane, type, batch, reader) {
      types.push(type)
      if (type === topicFrame.fetch && forgets())
        right.call(this, channel, lane, topicFrame.seen, batch, reader)
      return right.call(this, channel, lane, type, batch, reader)
    }
  })
  onTestFinished(restore)
  return types
}

describe('topics and state per key on simulated time', { timeout: 300_000 }, () => {
  it.each(cases)('meet their guarantees: %s', async (name, seeds, events) => {
    const seen: string[] = []
    for (const seed of seeds) {
      const result = await runCluster(scenarioOf(name), seed)
      expect(result).toMatchObject({ seed, outcome: 'ok', violations: [] })
      seen.push(...Object.keys(result.metrics))
    }
    expect(events.filter((event) => !seen.includes(event))).toEqual([])
  })

  it.each([
    ['topics-keys-orderly', [1], restarts],
    [
      'topics-keys-swarm',
      [8, 9, 10],
      ['fault kill', 'fault partition', 'gap failed', 'gap missed'],
    ],
  ])('meet them with filters, stubs and fetches: %s', async (name, seeds, events) => {
    const frames = watchFrames()
    const seen: string[] = []
    for (const seed of seeds) {
      const result = await runCluster(scenarioOf(name), seed)
      expect(result).toMatchObject({ seed, outcome: 'ok', violations: [] })
      seen.push(...Object.keys(result.metrics))
    }
    expect(seen).toEqual(expect.arrayContaining(events))
    for (const frame of ['filter', 'keys', 'seen', 'fetch'] as const)
      expect(frames.filter((type) => type === topicFrame[frame]).length, frame).toBeGreaterThan(20)
  })

  it('report a gap for each fetch that fails', async () => {
    watchFrames(everyNth(5))
    const { violations, metrics } = await runCluster(scenarioOf('topics-keys-swarm'), 13)
    expect(violations).toEqual([])
    expect(metrics['gap missed']).toBeGreaterThan(5)
  })

  it.each(['topics-swarm', 'state-swarm'])(
    'give the same run for the same seed: %s',
    async (name) => {
      const { traceHash } = await runCluster(scenarioOf(name), 1, { nodes: 3 })
      expect(await runCluster(scenarioOf(name), 1, { nodes: 3 })).toMatchObject({ traceHash })
    },
  )

  it.each(plantedChurnBugs)('fail with the planted bug $name', async ({ plant, breaks, place }) => {
    const [name, knownSeed] = place
    const broken: string[] = []
    // Any timing change alters a seed's run, so the known seed may stop detecting its bug.
    for (let seed = knownSeed; seed <= knownSeed + 10 && !broken.includes(breaks); seed += 1) {
      const repair = plant()
      const { violations } = await runCluster(scenarioOf(name), seed).finally(repair)
      broken.push(...violations.map(({ invariant }) => invariant))
    }
    expect(broken).toContain(breaks)
  })
})

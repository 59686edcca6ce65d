// @module-tag ci
import { expect, it } from 'vitest'
import { sized } from '../../../tools/test-support/src/test-mode.ts'
import { callKinds } from '../../src/ordinary-day/records.ts'
import { runCluster } from '../../src/simulate/cluster/run-cluster.ts'
import { simulateCluster } from '../../src/simulate/cluster-command.ts'
import { scenarioOf } from '../../src/simulate/cluster-scenarios.ts'

const scenario = scenarioOf('ordinary-day')
const kills = scenarioOf('ordinary-day-kills')

async function expectSeedsPass(first: number, last: number, day = scenario): Promise<void> {
  const output: string[] = []
  const command = { scenario: day, nodes: null, seeds: { first, last }, repeat: 1, json: false }
  const exitCode = await simulateCluster(command, (text) => output.push(text))
  expect(exitCode, output.join('\n')).toBe(0)
}

it('without events, the app makes every kind of call and loses nothing', async () => {
  const { violations, metrics } = await runCluster(scenarioOf('ordinary-day-quiet'), 1, {
    nodes: 3,
  })
  expect(violations).toEqual([])
  for (const kind of [...callKinds, 'tick']) expect(metrics[kind], kind).toBeGreaterThan(10)
})

it('an ordinary day loses nothing', () => expectSeedsPass(1, 7))

it('single kills fail no idempotent request', () => expectSeedsPass(1, 3, kills))

it(
  'many days with kills fail no idempotent request',
  { tags: ['release'], timeout: 3_600_000 },
  () => expectSeedsPass(4, sized({ short: 40, long: 200 }), kills),
)

it.each(['ordinary-day-hubs', 'ordinary-day-hubs-kills'])(
  'the days of %s pass, with sessions that run through hubs',
  { tags: ['release'], timeout: 3_600_000 },
  async (name) => {
    const days = sized({ short: 6, long: 100 })
    let replicasBehindHubs = 0
    for (let seed = 1; seed <= days; seed++) {
      const { violations, metrics } = await runCluster(scenarioOf(name), seed)
      expect(violations, `seed ${seed}`).toEqual([])
      replicasBehindHubs += metrics['behind a hub'] ?? 0
    }
    // On some days, every pair may be busy enough to connect directly.
    expect(replicasBehindHubs).toBeGreaterThanOrEqual(days)
  },
)

it('the same seed gives the same day', { tags: ['release'] }, async () => {
  const { traceHash } = await runCluster(scenario, 1)
  expect(await runCluster(scenario, 1)).toMatchObject({ traceHash })
})

it('many ordinary days lose nothing', { tags: ['release'], timeout: 3_600_000 }, () =>
  expectSeedsPass(8, sized({ short: 100, long: 500 })),
)

import type { FaultKind } from '@nodosum/testkit'
import { describe, expect, it } from 'vitest'
import { withBug } from '../../../packages/membership/test/planted-bugs.ts'
import { sized } from '../../../tools/test-support/src/test-mode.ts'
import { type RunResult, runScenario } from '../../src/simulate/run-scenario.ts'
import { scenarios } from '../../src/simulate/scenarios/all.ts'
import { startCluster } from '../../src/simulate/scenarios/start-cluster.ts'
import { shrinkFailure } from '../../src/simulate/shrink.ts'
import type { Scenario, Step } from '../../src/simulate/step.ts'

function scenario(name: string): Scenario {
  const found = scenarios.get(name)
  if (found === undefined) throw new Error(`no scenario ${name}`)
  return found
}

function broken(name: string, ...steps: Step[]): Scenario {
  return {
    name,
    summary: '',
    nodes: 5,
    nodesMin: 3,
    steps: ({ hosts }) => [...startCluster(hosts), ...steps],
  }
}

function run(name: string, nodes: number, seed: number): RunResult {
  return runScenario({ scenario: scenario(name), nodes, seed })
}

describe('every scenario', () => {
  it.each([...scenarios.keys()])('%s passes with twelve nodes', (name) => {
    const result = run(name, 12, 1)
    expect(result.violations).toEqual([])
    expect(result.outcome).toBe('ok')
    expect(result.metrics.meanBytesPerSecondPerNode).toBeGreaterThan(100)
    expect(result.metrics.maxBytesPerSecondPerNode).toBeGreaterThan(100)
  })
})

describe('a cluster', () => {
  /** Runs several seeds of a scenario and asserts that the faults occurred. */
  const expectPasses = (
    name: string,
    nodes: number,
    seeds: number,
    ...faults: FaultKind[]
  ): void => {
    for (let seed = 1; seed <= sized({ short: 1, long: seeds }); seed += 1) {
      const result = run(name, nodes, seed)
      expect(result.violations, `${name}, seed ${seed}`).toEqual([])
      for (const fault of faults) expect(result.faults[fault]).toBeGreaterThan(0)
    }
  }

  it('merges after a partition heals, even without discovery', () => {
    expectPasses('partition-heal', 10, 6, 'partition')
    expectPasses('islands', 8, 3, 'cut', 'partition')
    expectPasses('one-way-split', 8, 3, 'cut')
    expectPasses('split-and-churn', 10, 3, 'partition', 'crash')
    expectPasses('deaf', 15, 3, 'degrade')
  })

  it('merges groups that formed separately, and admits nodes while others crash', () => {
    expectPasses('merge', 9, 5)
    expectPasses('late-joiners', 21, 3)
    expectPasses('join-in-turmoil', 12, 5, 'crash')
  })

  it('re-forms from saved addresses, without the nodes that left', () => {
    expectPasses('kept-peers', 8, 5, 'crash')
  })

  it('excludes nodes that its members do not admit, even when they learn of them through gossip', () => {
    expectPasses('admission', 8, 3)
    expectPasses('hearsay', 8, 3)
    const bad = withBug('hearsay-admission', () => run('hearsay', 8, 1))
    expect(bad.violations[0]?.invariant).toBe('rejected nodes are never admitted')
  })

  it('tolerates slow nodes', () => {
    expectPasses('slow-node', 10, 5, 'stall')
    expectPasses('stalls', 16, 3, 'stall')
    expectPasses('pauses-in-turn', 8, 5, 'pause')
  })

  it('detects crashes and readmits restarted nodes', () => {
    expectPasses('crash-third', 15, 5, 'crash')
    expectPasses('crash-tenth', 100, 1, 'crash')
    expectPasses('mass-restart', 15, 5, 'crash')
    expectPasses('quick-restart', 6, 5, 'crash')
    expectPasses('long-pause', 6, 3, 'pause')
    expectPasses('away-alone', 10, 5, 'pause', 'partition')
    expectPasses('away-alone', 60, 1, 'pause', 'partition')
  })

  it('detects crashes within the documented times, at any size', () => {
    for (const [nodes, seed] of [
      [2, 5],
      [2, 6],
      [5, 1],
      [20, 2],
      [100, 3],
      ...sized({ short: [], long: [[100, 4] as const] }),
    ] as const) {
      const { outcome, metrics } = run('crash', nodes, seed)
      expect([outcome, metrics.falseDeaths, metrics.crashesUndetected]).toEqual(['ok', 0, 0])
      expect(metrics.detectedFirstP50Ms).toBeGreaterThan(3_500)
      expect(metrics.detectedEverywhereP99Ms, `${nodes} nodes`).toBeLessThan(7_000)
    }
  })

  it('declares no healthy node dead when one in eight is starved of CPU time', () => {
    const { outcome, metrics, faults } = run('stalls', 64, 1)
    expect([outcome, metrics.healthyDeaths]).toEqual(['ok', 0])
    expect(faults.stall).toBe(1)
    // Verify that the fault caused suspicions.
    expect(metrics.suspicions).toBeGreaterThan(100)
  })

  it('detects crashes at 50 % packet loss, with no false death', () => {
    for (let seed = 1; seed <= sized({ short: 1, long: 2 }); seed += 1) {
      const { outcome, violations, metrics } = run('crash-loss-50', 60, seed)
      expect([outcome, violations], `seed ${seed}`).toEqual(['ok', []])
      expect(metrics.falseDeaths).toBe(0)
      expect(metrics.crashesUndetected).toBe(0)
      expect(metrics.detectedEverywhereP99Ms, `seed ${seed}`).toBeLessThan(15_000)
    }
  })

  it('loses no member to packet loss', () => {
    expectPasses('loss-5', 10, 3, 'degrade')
    expectPasses('loss-50', 20, 3, 'degrade')
    expectPasses('loss-50', sized({ short: 40, long: 100 }), 1, 'degrade')
    expectPasses('blackhole', 10, 3, 'cut')
    expectPasses('asymmetric', 10, 3, 'cut')
  })

  it('loses no member to latency', () => expectPasses('latency', 10, 5, 'degrade'))

  it('keeps up with membership churn', () => {
    expectPasses('churn', 12, 5, 'crash')
    expectPasses('rolling-restart', 8, 3)
    expectPasses('leave-storm', 30, 3)
  })
})

describe('random faults', () => {
  it('cause no death of a healthy node and end in one view, for thirty seeds', () => {
    const failed = Array.from({ length: 30 }, (_, index) => run('swarm', 6, index + 1)).filter(
      ({ outcome }) => outcome !== 'ok',
    )
    expect(failed.map(({ seed, violations }) => ({ seed, violations }))).toEqual([])
  })
})

describe('a run', () => {
  it('repeats identically a hundred times for one seed, and differs for another', () => {
    const hashes = Array.from({ length: 100 }, () => run('quick-restart', 4, 5).traceHash)
    expect(new Set(hashes).size).toBe(1)
    expect(run('quick-restart', 4, 6).traceHash).not.toBe(hashes[0])
  })

  it('measures the convergence time and the crash detection time', () => {
    const { metrics } = run('bootstrap', 20, 1)
    expect(metrics.convergedMs).toBeGreaterThan(0)
    expect(metrics.convergedMs).toBeLessThan(10_000)
    const crash = run('crash', 20, 1).metrics
    expect(crash.crashes).toBe(1)
    expect(crash.detectedEverywhereP50Ms).toBeGreaterThan(3_500)
    expect(crash.detectedEverywhereP99Ms).toBeLessThan(15_000)
    expect(crash.falseDeaths).toBe(0)
  })
})

describe('a run that fails', () => {
  const pause = (host: string, forMs: number, excuses?: string[]): Step => ({
    do: 'fault',
    fault: { kind: 'pause', hosts: [host] },
    forMs,
    ...(excuses && { excuses }),
  })

  it('is a violation when a node is declared dead without a fault', () => {
    const bad = broken('unexcused', pause('n2', 60_000, []), { do: 'run', forMs: 30_000 })
    const result = runScenario({ scenario: bad, nodes: 5, seed: 1 })
    expect(result.outcome).toBe('violation')
    expect(result.violations[0]).toMatchObject({
      invariant: 'a healthy node is never declared dead',
      detail: expect.stringContaining('declares n2 dead'),
    })
  })

  it('is a liveness failure when a goal is not reached', () => {
    const bad = broken('too-early', pause('n2', 60_000), {
      do: 'await',
      until: { kind: 'failed', hosts: ['n2'] },
      withinMs: 1_000,
    })
    const result = runScenario({ scenario: bad, nodes: 5, seed: 1 })
    expect(result.outcome).toBe('liveness')
    expect(result.violations[0]?.detail).toContain('"failed"')
  })

  it('is a crash when the code throws', () => {
    const bad = broken('throws', pause('nobody', 1_000))
    const result = runScenario({ scenario: bad, nodes: 5, seed: 1 })
    expect(result.outcome).toBe('crash')
    expect(result.violations[0]?.detail).toContain("unknown host 'nobody'")
  })

  it('is shrunk to the necessary steps, with a replay command', () => {
    const bad = broken(
      'narrow',
      pause('n1', 1_000),
      { do: 'run', forMs: 2_000 },
      { do: 'drain', hosts: ['n4'] },
      pause('n3', 2_000),
      pause('n2', 60_000, []),
      { do: 'run', forMs: 30_000 },
      pause('n1', 1_000),
      { do: 'run', forMs: 5_000 },
    )
    const result = runScenario({ scenario: bad, nodes: 5, seed: 7 })
    const failure = shrinkFailure(bad, result)
    expect(failure.keep).toEqual([3])
    expect(failure.steps).toEqual([pause('n2', 60_000, [])])
    expect(failure.isMinimal).toBe(true)
    expect(failure.replay).toBe('npm run simulate -- --scenario narrow --nodes 5 --seed 7 --keep 3')
    const again = runScenario({ scenario: bad, nodes: 5, seed: 7, keep: failure.keep })
    expect(again.violations[0]?.invariant).toBe(result.violations[0]?.invariant)
  })
})

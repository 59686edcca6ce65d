import { describe, expect, it } from 'vitest'
import { sized } from '../../../tools/test-support/src/test-mode.ts'
import { searchBugs } from '../../src/simulate/bug-search.ts'
import { runCluster } from '../../src/simulate/cluster/run-cluster.ts'
import { scenarioOf } from '../../src/simulate/cluster-scenarios.ts'
import { stackBugs } from '../../src/simulate/stack/stack-bugs.ts'
import { stackScenarios } from '../../src/simulate/stack/stack-scenarios.ts'

/** Events that must occur in these seeds; otherwise the scenario tests nothing. */
const happens: Readonly<Record<string, readonly string[]>> = {
  'stack-quiet': ['told replied', 'told handled', 'told received', 'told CANCELLED', 'told ended'],
  'stack-overload': ['told OVERLOAD', 'told BACKPRESSURE', 'told LIMIT_PENDING'],
  'stack-restarts': ['fault kill', 'fault break', 'told DELIVERY_UNKNOWN', 'undelivered'],
  'stack-partitions': ['fault partition', 'fault heal', 'fault pause'],
  'stack-drain': ['fault drain', 'told replied'],
  'stack-swarm': ['fault kill', 'fault break', 'fault pause', 'told replied'],
}

describe('the whole stack on simulated time', () => {
  it.each(stackScenarios.map(({ name }) => name))('meets its guarantees: %s', async (name) => {
    const total: Record<string, number> = {}
    for (let seed = 1; seed <= sized({ short: 2, long: 3 }); seed += 1) {
      const result = await runCluster(scenarioOf(name), seed)
      expect(result).toMatchObject({ seed, outcome: 'ok', violations: [] })
      for (const [what, count] of Object.entries(result.metrics)) {
        total[what] = (total[what] ?? 0) + count
      }
    }
    expect(total.calls).toBeGreaterThan(500)
    for (const what of happens[name] ?? []) expect.soft(total[what] ?? 0, what).toBeGreaterThan(0)
  })

  it('gives a message one id, even when two nodes dial each other simultaneously', async () => {
    // One node adopts the other's session id while messages are in flight.
    const result = await runCluster(scenarioOf('stack-swarm'), 984)
    expect(result).toMatchObject({ outcome: 'ok', violations: [] })
  })

  it('is deterministic for a given seed, and accepts an explicit node count', async () => {
    const swarm = scenarioOf('stack-swarm')
    const one = await runCluster(swarm, 7)
    const again = await runCluster(swarm, 7, { nodes: one.nodes })
    expect({ ...again, wallMs: 0 }).toEqual({ ...one, wallMs: 0 })
    const other = await runCluster(swarm, 7, { nodes: one.nodes === 3 ? 4 : 3 })
    expect(other.traceHash).not.toBe(one.traceHash)
  })
})

describe('planted bugs in messaging and the facade', () => {
  it('are all detected, and the control runs pass', { timeout: 300_000 }, async () => {
    const catches = await searchBugs(stackBugs, true)
    expect(catches.length).toBeGreaterThanOrEqual(15)
    for (const { bug, result, without } of catches) {
      expect.soft(result?.outcome, bug).toMatch(/^(violation|crash)$/)
      expect.soft(without?.outcome, bug).toBe('ok')
    }
  })
})

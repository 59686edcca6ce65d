import { describe, expect, it } from 'vitest'
import { searchBugs } from '../../src/simulate/bug-search.ts'
import { routingBugs } from '../../src/simulate/routing/routing-bugs.ts'
import { routingScenarios } from '../../src/simulate/routing/routing-scenarios.ts'
import { runRouting } from '../../src/simulate/routing/run-routing.ts'

/** Seeds per scenario; `npm run simulate` runs hundreds, with thousands of nodes. */
const seeds = 3

/** Events that must occur in these seeds; otherwise the scenario tests nothing. */
const happens: Readonly<Record<string, readonly string[]>> = {
  'routing-quiet': ['pairs that use relays', 'attempts with 3 hops'],
  'routing-cuts': ['fault cut', 'fault one-way cut', 'pairs that use relays'],
  'routing-zones': ['fault kill', 'attempts with 3 hops', 'pairs that use relays'],
  'routing-bridge': ['pairs that use relays'],
  'routing-deaths': ['fault kill', 'fault relay death'],
  routing: ['fault kill', 'pairs that use relays'],
}

describe('routes between simulated nodes', () => {
  it.each([...routingScenarios.values()])('are found: $name', async (scenario) => {
    const total: Record<string, number> = {}
    for (let seed = 1; seed <= seeds; seed++) {
      const result = await runRouting(scenario, seed)
      expect(result).toMatchObject({ seed, outcome: 'ok', violations: [] })
      for (const [what, count] of Object.entries(result.metrics)) {
        total[what] = (total[what] ?? 0) + count
      }
    }
    const all = happens[scenario.name] ?? []
    expect(all.length).toBeGreaterThan(0)
    for (const what of all) expect.soft(total[what] ?? 0, what).toBeGreaterThan(0)
  })

  it.each([7, 13, 120, 268, 320, 352])(
    'are found across two simultaneous partitions, seed %i',
    async (seed) => {
      const scenario = routingScenarios.get('routing')
      if (scenario === undefined) throw new Error('there is no such scenario')
      expect((await runRouting(scenario, seed)).violations).toEqual([])
    },
  )

  it('are found by a second search if the first samples no member that reaches both ends', async () => {
    const scenario = routingScenarios.get('routing')
    if (scenario === undefined) throw new Error('there is no such scenario')
    expect((await runRouting(scenario, 434, { healsWithinMs: 12_000 })).violations).toEqual([])
  })

  it('are not searched for by every node after a crash', async () => {
    const scenario = routingScenarios.get('routing-deaths')
    if (scenario === undefined) throw new Error('there is no such scenario')
    const { metrics } = await runRouting(scenario, 1)
    // If relays searched for relays themselves, there would be over 10,000 attempts.
    expect(metrics['attempts through others']).toBeLessThan(1_000)
  })

  it('are deterministic for a given seed', async () => {
    const scenario = routingScenarios.get('routing')
    if (scenario === undefined) throw new Error('there is no such scenario')
    const [one, other] = [await runRouting(scenario, 7), await runRouting(scenario, 7)]
    expect({ ...other, wallMs: 0 }).toEqual({ ...one, wallMs: 0 })
  })
})

describe('planted bugs in the topology', () => {
  it('are all detected, and the control runs pass', async () => {
    const catches = await searchBugs(routingBugs, true)
    expect(catches.length).toBeGreaterThanOrEqual(5)
    for (const { bug, result, without } of catches) {
      expect.soft(result?.outcome, bug).toMatch(/^(violation|crash)$/)
      expect.soft(without?.outcome, bug).toBe('ok')
    }
  })
})

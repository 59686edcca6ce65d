import { describe, expect, it } from 'vitest'
import { sized } from '../../../tools/test-support/src/test-mode.ts'
import { searchBugs } from '../../src/simulate/bug-search.ts'
import { runSessions } from '../../src/simulate/sessions/run-sessions.ts'
import { sessionBugs } from '../../src/simulate/sessions/session-bugs.ts'
import {
  type SessionScenario,
  sessionScenarios,
} from '../../src/simulate/sessions/session-scenarios.ts'

/** Seeds per scenario; `npm run simulate` runs thousands. */
const seeds = sized({ short: 3, long: 8 })

describe('sessions on simulated connections', () => {
  it.each([...sessionScenarios.keys()])('meet their guarantees: %s', async (name) => {
    const scenario = sessionScenarios.get(name) as SessionScenario
    const faults: Record<string, number> = {}
    let received = 0
    for (let seed = 1; seed <= seeds; seed++) {
      const result = await runSessions(scenario, seed)
      expect(result).toMatchObject({ seed, outcome: 'ok', violations: [] })
      received += result.received
      for (const [fault, count] of Object.entries(result.faults)) {
        faults[fault] = (faults[fault] ?? 0) + count
      }
    }
    expect(received).toBeGreaterThan(2_500 * seeds)
    // A fault that never happens tests nothing.
    const { faults: wanted } = scenario
    const kinds = Object.values(wanted).filter((every) => typeof every === 'number').length
    expect(Object.keys(faults).length, name).toBe(kinds)
    for (const count of Object.values(faults)) expect(count).toBeGreaterThanOrEqual(seeds / 2)
  })

  it('are deterministic for a given seed', async () => {
    const scenario = sessionScenarios.get('sessions-swarm')
    if (scenario === undefined) throw new Error('there is no such scenario')
    const [one, other] = [await runSessions(scenario, 7), await runSessions(scenario, 7)]
    expect(one).toEqual(other)
  })
})

describe('planted bugs in sessions', () => {
  it('are all detected, and the control runs pass', async () => {
    const catches = await searchBugs(sessionBugs, true)
    expect(catches.length).toBeGreaterThanOrEqual(15)
    for (const { bug, result, without } of catches) {
      expect.soft(result?.outcome, bug).toMatch(/^(violation|crash)$/)
      expect.soft(without?.outcome, bug).toBe('ok')
    }
  })
})

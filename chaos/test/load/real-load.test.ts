// @module-tag alone
/** Short runs; `npm run chaos -- load` runs longer and also checks latency and memory. */
import { describe, expect, it } from 'vitest'
import { requireAbilities } from '../../../tools/test-support/src/system-programs.ts'
import { type LoadScenarioName, loadScenarios } from '../../src/load/scenarios.ts'

requireAbilities('facts in /proc')

const names = Object.keys(loadScenarios) as LoadScenarioName[]

describe('processes under load meet their guarantees', () => {
  it.each(names)(
    '%s',
    async (name) => {
      const { findings } = await loadScenarios[name].run({ isBrief: true, forMs: 2_000 })
      expect(findings.length).toBeGreaterThan(3)
      expect(findings.filter(({ isKept }) => !isKept)).toEqual([])
    },
    90_000,
  )
})

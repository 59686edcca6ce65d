// @module-tag alone
import { expect, it } from 'vitest'
import { requireAbilities } from '../../../tools/test-support/src/system-programs.ts'
import { runSoak } from '../../src/soak/run-soak.ts'

requireAbilities('facts in /proc')

it('a soak test detects a leaking process and ends as soon as the result is significant', async () => {
  const run = { forMs: 60_000, transport: 'auto', leakMib: 30_000, isBrief: true } as const
  const { endedEarly, findings } = await runSoak(run)
  expect(endedEarly).toContain('growth: heap after collection: n0')
  expect(findings.filter(({ isKept }) => !isKept).map(({ what }) => what)).toContain(
    'growth: heap after collection',
  )
})

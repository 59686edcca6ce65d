// @module-tag ci
import { expect, it } from 'vitest'
import {
  requireNamespaces,
  requirePrograms,
} from '../../../tools/test-support/src/system-programs.ts'
import { runFailover } from '../../src/ordinary-day/presets.ts'
import { problemsOf } from './day-problems.ts'

/** Just longer than the 30 s of a job's lease. */
const outageMs = 31_000

for (const fault of ['silent', 'read-only'] as const) {
  it(`jobs, steps, results, locks and ticks stay correct, and resume within 30 s, after the primary was ${fault}`, {
    concurrent: true,
    timeout: 600_000,
    tags: fault === 'silent' ? [] : ['release'],
  }, async () => {
    requirePrograms('pg_ctlcluster')
    requireNamespaces('joined networks')
    const day = { fault, nodes: 2, outageMs, logLevel: 'silent' } as const
    const result = await runFailover(day)
    expect(problemsOf(result, ['result across an outage'])).toEqual([])
  })
}

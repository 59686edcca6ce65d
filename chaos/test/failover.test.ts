// @module-tag ci
import { expect, it } from 'vitest'
import { requireNamespaces, requirePrograms } from '../../tools/test-support/src/system-programs.ts'
import { auditFailover, type Entry } from '../src/failover/failover-audit.ts'
import { defaultOutageMs, runFailover } from '../src/failover/run-failover.ts'

for (const fault of ['silent', 'read-only'] as const) {
  const options = {
    concurrent: true,
    timeout: 600_000,
    tags: fault === 'silent' ? [] : ['release'],
  }
  it(
    `jobs, locks and ticks stay correct, and resume within 30 s, after the primary was ${fault}`,
    options,
    async () => {
      requirePrograms('pg_ctlcluster')
      requireNamespaces('joined networks')
      const run = { fault, nodes: 2, outageMs: defaultOutageMs, logLevel: 'silent' }
      const { problems, resumedMs } = await runFailover(run)
      expect(problems, JSON.stringify(resumedMs)).toEqual([])
    },
  )
}

it('the audit reports each kind of violation', () => {
  const name = 'invoices'
  const at = (atMs: number, entry: Partial<Entry>): Entry => ({ pid: 1, atMs, ...entry })
  const { problems, resumedMs } = auditFailover({
    pids: [1, 2],
    outage: { startMs: 0, endMs: 100 },
    entries: [
      at(60, { holding: { name, token: 2, startMs: 0, endMs: 60 } }),
      at(5, { holding: { name, token: 2, startMs: 5, endMs: 5 } }),
      at(110, { holding: { name: 'leader', token: 3, startMs: 110, endMs: 110 } }),
      at(0, { acknowledged: 'lost', unexpectedError: 'TypeError' }),
      at(120, { ran: { id: 'only in one process', sentMs: 110 } }),
      at(120, { pid: 2, ran: { id: 'sent before the end', sentMs: 90 } }),
      at(120, { tick: { plannedAt: 2_000, lateMs: 50 } }),
      at(30_101, { tick: { plannedAt: 6_000, lateMs: 0 } }),
    ],
  })
  const never = Number.POSITIVE_INFINITY
  expect(resumedMs).toEqual({ jobs: never, lock: never, singleton: 10, ticks: 30_001 })
  expect(problems.map((problem) => problem.replace(/: .* \(/, ' ('))).toEqual([
    'two holders (1 of 1)',
    'token did not grow (1 of 1)',
    'lock held without a database (1 of 1)',
    'job lost (1 of 1)',
    'tick skipped (1 of 1)',
    'not resumed in time (1 of 3)',
    'unexpected error (1 of 1)',
  ])
})

import { expect, it } from 'vitest'
import {
  requireAbilities,
  requireNamespaces,
  requirePrograms,
} from '../../tools/test-support/src/system-programs.ts'
import { auditDiskless } from '../src/diskless/diskless-audit.ts'
import { runDiskless } from '../src/diskless/run-diskless.ts'

it('requests, jobs, locks, registers and schedules stay correct on processes without names or disks', async () => {
  requirePrograms('pg_ctlcluster')
  requireAbilities('signals')
  requireNamespaces('joined networks')
  const faults = ['pause-after-check', 'database-restart', 'kill-holder', 'scale-to-zero']
  const { problems } = await runDiskless({ nodes: 2, leaseMs: 1_000, joinMs: 60_000, faults })
  expect(problems).toEqual([])
}, 600_000)

it('the audit reports each kind of violation', () => {
  const name = 'invoices'
  const read = { wrote: null, outcome: 'done' } as const
  const { problems } = auditDiskless(
    {
      entries: [
        { holding: { name, token: 2, startMs: 0, endMs: 0 } },
        { holding: { name, token: 2, startMs: 0, endMs: 10 } },
        { holding: { name, token: 2, startMs: 5, endMs: 5 } },
        { registerCall: { ...read, startMs: 0, endMs: 1, version: 2 } },
        { registerCall: { ...read, startMs: 2, endMs: 3, version: 1 } },
        { job: 'lost', request: 'lost', joinMs: 5_001 },
        { unexpectedError: 'TypeError' },
      ],
      writes: [2, 1].map((token) => ({ name, token })),
      ticks: [1_000, 1_000, 2_000, 4_000],
      jobs: ['twice', 'twice'],
    },
    5_000,
  )
  expect(problems.map((problem) => problem.replace(/: .* \(/, ' ('))).toEqual([
    'two holders (1 of 1)',
    'token did not grow (1 of 1)',
    'write by a former holder (1 of 1)',
    'tick repeated or skipped (1 of 2)',
    'register is not linearizable (1 of 1)',
    'job lost (1 of 1)',
    'job repeated (1 of 1)',
    'slow join (1 of 1)',
    'unexpected error (1 of 1)',
    'nothing recorded (1 of 2)',
  ])
})

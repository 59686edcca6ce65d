import { expect, it } from 'vitest'
import {
  requireAbilities,
  requireNamespaces,
  requirePrograms,
} from '../../../tools/test-support/src/system-programs.ts'
import {
  runAtomic,
  runDiskless,
  runStored,
  runTransactions,
} from '../../src/ordinary-day/presets.ts'
import { problemsOf } from './day-problems.ts'

it('requests, jobs, locks, registers and schedules stay correct on processes without names or disks', async () => {
  requirePrograms('pg_ctlcluster')
  requireAbilities('signals')
  requireNamespaces('joined networks')
  const faults = ['pause-after-check', 'database-restart', 'kill-holder', 'scale-to-zero'] as const
  const result = await runDiskless({ nodes: 2, leaseMs: 1_000, joinMs: 60_000, faults })
  expect(
    problemsOf(result, ['register', 'row', 'frozen', 'database back', 'killed', 'restarted']),
  ).toEqual([])
}, 600_000)

it('jobs in SQLite are all handled while their senders and workers are killed', async () => {
  const result = await runStored({ kills: 8, secondsMax: 60 })
  expect(problemsOf(result, ['job'])).toEqual([])
  expect(result.counts.killed).toBe(8)
  expect(result.counts.resolved).toBeGreaterThan(200)
}, 300_000)

it('orders in PostgreSQL transactions are each paid once while nodes are killed', async () => {
  requirePrograms('pg_ctlcluster')
  const result = await runTransactions({ pauseMs: 1_500, orders: 200, secondsMax: 90 })
  expect(problemsOf(result, ['killed', 'row'])).toEqual([])
  expect(result.startDelaysMs.length).toBeGreaterThanOrEqual(200)
}, 300_000)

it('atomic broadcasts reach all nodes or none while senders, members and voters are killed', async () => {
  const result = await runAtomic(2)
  expect(problemsOf(result, ['atomic broadcast'])).toEqual([])
  expect(result.counts.killed).toBe(2)
}, 300_000)

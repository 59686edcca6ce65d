import { expect, it } from 'vitest'
import { type Schedule, schedulesLead, withStuckRuns } from '../../src/summaries/schedules.ts'
import { atMs } from '../recorded-cluster.ts'
import { recordSchedules } from '../recorded-locks.ts'

const failures = [{ atMs, code: 'ERR_NODOSUM_REMOTE_ERROR', message: 'no printer' }]
const current = {
  state: 'retrying',
  attempts: 1,
  acceptedMs: atMs,
  runAtMs: atMs,
  failures,
} as const
const last = { plannedMs: atMs, finishedMs: atMs, outcome: 'failed', error: null } as const

it.each<[string, Partial<Schedule>]>([
  ['All are on time', { nextMs: atMs - 2_000 }],
  ['report is 5\u00a0min overdue', { nextMs: atMs - 300_000 }],
  ['report has a run that is failing', { current }],
  ['report failed its last run', { last }],
  ['report has not been planned yet', { nextMs: null }],
  ['Paused: report', { nextMs: null, isPaused: true }],
])('leads with "%s"', (text, changes) => {
  expect(schedulesLead(recordSchedules(changes)).text).toContain(text)
})

it('names a schedule that the health checks call stuck', () => {
  const report = withStuckRuns(recordSchedules({}), [{ title: 'Schedule report is stuck' }])
  expect(schedulesLead(report).text).toBe('report has a run that is stuck.')
})

it('does not call a schedule healthy if its current run could not be looked up', () => {
  const report = { ...recordSchedules({ nextMs: atMs }), unchecked: ['report'] }
  expect(schedulesLead(report).title).toMatch(/is unknown$/)
})

it('does not claim a complete list beside processes outside the cluster', () => {
  const report = { atMs, schedules: [], unknown: [], outsiders: ['worker'] }
  expect(schedulesLead(report).title).toBe('Schedules may be missing')
})

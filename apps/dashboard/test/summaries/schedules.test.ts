import { expect, it } from 'vitest'
import {
  type Schedule,
  type StoredSchedule,
  schedulesLead,
  withStuckRuns,
} from '../../src/summaries/schedules.ts'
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
  ['None is overdue', { nextMs: atMs - 2_000 }],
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
  expect(schedulesLead(report).text).toBe(
    'report has a run that is stuck. Stored schedules are not included.',
  )
})

it('does not call a schedule healthy if its current run could not be looked up', () => {
  const report = { ...recordSchedules({ nextMs: atMs }), unchecked: ['report'] }
  expect(schedulesLead(report).title).toMatch(/is unknown$/)
})

it('does not claim a complete list beside processes outside the cluster', () => {
  const report = { atMs, schedules: [], unknown: [], outsiders: ['worker'] }
  expect(schedulesLead(report).title).toBe('Schedules may be missing')
})

const acme: StoredSchedule = {
  ...{ id: 'acme', application: 'mail', method: 'digest', payload: null },
  ...{ cron: null, timeZone: null, everyMs: 1_000, nextMs: atMs },
}
const run = { messageId: 'a', plannedMs: atMs }

it.each<[string, Partial<StoredSchedule>]>([
  ['acme of mail/digest failed its last run', { lastRun: { ...run, state: 'dead' } }],
  ['acme of mail/digest has a run that is failing', { lastRun: { ...run, state: 'retrying' } }],
  ['acme of mail/digest is 5\u00a0min overdue', { nextMs: atMs - 300_000 }],
  ['acme of mail/welcome cannot run, because its queue is paused', { method: 'welcome' }],
  ['Paused: acme', { method: 'welcome', isPaused: true }],
  ['The outcome of the last run is unknown', { lastRun: { ...run, state: 'unknown' } }],
  ['no last run has failed. The only stored schedule is included.', {}],
])('says "%s" of a stored schedule', (text, changes) => {
  const report = { ...recordSchedules({}), paused: [{ application: 'mail', method: 'welcome' }] }
  const stored = { schedules: [{ ...acme, ...changes }], isAll: true, atMs }
  expect(schedulesLead(report, stored).text).toContain(text)
})

it('says which stored schedules it covers', () => {
  const report = { ...recordSchedules({}), hasStoredSchedules: true }
  const page = { schedules: [acme, acme], isAll: false, atMs }
  expect(schedulesLead(report, page).text).toMatch(
    /Only the 2.stored schedules listed below are included.$/,
  )
  expect(schedulesLead(report, { ...page, schedules: [] }).text).toContain(
    'Stored schedules are not included',
  )
  expect(schedulesLead(report).text).toContain('Stored schedules are not included')
  expect(schedulesLead({ ...report, hasStoredSchedules: false }).text).not.toContain('included')
})

it('names the paused queue that makes a schedule overdue', () => {
  const paused = [{ application: 'schedule.report' }]
  const report = { ...recordSchedules({ nextMs: atMs - 300_000 }), paused }
  expect(schedulesLead(report).text).toContain('because its queue schedule.report is paused')
})

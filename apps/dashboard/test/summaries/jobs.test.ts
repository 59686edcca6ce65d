import type { JobOverview } from '@nodosum/admin/internal'
import { expect, it } from 'vitest'
import {
  durationOf,
  firstState,
  jobProblems,
  jobsTitle,
  stateName,
} from '../../src/summaries/jobs.ts'
import { overviewOf, retryingJob } from '../recorded-jobs.ts'

const idle = overviewOf({})
const uncounted = { node: 'shop-1', isShared: true, countedAgoMs: null, problem: null }

it('opens the running jobs of a stuck queue, not those that wait behind them', () => {
  const counts = { waiting: 200, running: 4 }
  expect(firstState(overviewOf(counts, { stuckOn: ['shop-1'] }), 'mail')).toBe('running')
  expect(firstState(overviewOf(counts), 'mail')).toBe('waiting')
})

it('shows a delayed job that has run as postponed, with the time since its first start', () => {
  const delayed = { ...retryingJob('job-1'), state: 'delayed' } as const
  const postponed = { ...delayed, firstStartedMs: 100 }
  expect([stateName(delayed, {}), durationOf(delayed, 900)]).toEqual(['Delayed', null])
  expect([stateName(postponed, {}), durationOf(postponed, 900)]).toEqual(['Postponed', 800])
})

it.each<[string, JobOverview]>([
  ['No jobs are pending', idle],
  [
    '2 jobs running, 1 retrying',
    overviewOf({ running: 2, retrying: 1 }, { completed: [90], failed: [6] }),
  ],
  [
    'Jobs of mail are failing',
    overviewOf({ dead: 1 }, { completed: [900, 0], failed: [0, 6], verdicts: ['failing'] }),
  ],
  ['No jobs are pending', overviewOf({}, { completed: [0, 1], failed: [60, 0] })],
  ['mail has no worker', overviewOf({ waiting: 1 }, { workers: 0 })],
  ['1 job waiting', { ...overviewOf({ waiting: 1 }, { workers: 0 }), outsiders: ['worker'] }],
  [
    'mail has a backlog',
    overviewOf({ waiting: 1, oldestDueMs: 560_000 }, { verdicts: ['backlog'] }),
  ],
  ['1 job waiting', overviewOf({ waiting: 1, oldestDueMs: 0 }, { backlogFromMs: 3_600_000 })],
  ['Jobs of mail are stuck', overviewOf({ running: 4 }, { stuckOn: ['shop-1'] })],
  [
    'mail is paused',
    { ...overviewOf({ waiting: 1 }, { workers: 0 }), paused: [{ application: 'mail' }] },
  ],
  [
    'Jobs of mail were interrupted',
    overviewOf({ running: 4 }, { interrupted: { count: 2, nodes: ['shop-1'] } }),
  ],
  ['mail has 7 dead jobs', overviewOf({ dead: 7 })],
  [
    'mail has 125 dead jobs',
    {
      ...idle,
      applications: [
        overviewOf({ dead: 1 }, { application: 'imports' }),
        overviewOf({ dead: 125 }),
      ].flatMap((one) => one.applications),
    },
  ],
  ['No job data from 1 node', { ...idle, missing: [{ node: 'shop-2', reason: 'failed' }] }],
  ['Counting the jobs', { ...idle, stores: [uncounted] }],
  ['Cannot read the database', { ...idle, stores: [{ ...uncounted, problem: 'timeout' }] }],
])('has the headline "%s"', (title, overview) => {
  expect(jobsTitle(overview, jobProblems(overview, 600_000)).replaceAll('\u00a0', ' ')).toBe(title)
})

import { expect, test } from 'vitest'
import { type JobInProgress, stuckJobProblems } from '../../src/stats/stuck-jobs.ts'

const clock = { nowMs: () => 0, wallMs: () => 10_000_000 }

function silentFor(minutes: number, more: Partial<JobInProgress> = {}): JobInProgress {
  return {
    application: 'video',
    method: 'encode',
    progressedMs: -minutes * 60_000,
    methodSucceededMs: Number.NEGATIVE_INFINITY,
    expectedDurationMs: undefined,
    isTick: false,
    ...more,
  }
}

test.each([
  ['one long job', [silentFor(59)], false, 0],
  ['one job after an hour', [silentFor(61, { methodSucceededMs: 0 })], false, 1],
  ['one job that others wait for', [silentFor(6)], true, 1],
  ['one job while others succeed', [silentFor(6, { methodSucceededMs: -1 })], true, 0],
  ['one tick', [silentFor(6, { isTick: true })], false, 1],
  ['two recent jobs', [silentFor(4), silentFor(4)], true, 0],
  ['a job within its duration', [silentFor(100, { expectedDurationMs: 7_200_000 })], true, 0],
  ['a job past its duration', [silentFor(1, { expectedDurationMs: 1_000 })], false, 1],
])('judges %s', (_name, jobs, hasWaiting, count) => {
  expect(stuckJobProblems(jobs, () => hasWaiting, clock)).toHaveLength(count)
})

test('reports the hung jobs of an application once, from the start of the oldest', () => {
  const jobs = [silentFor(6), silentFor(10, { method: 'crop' }), silentFor(1)]
  expect(stuckJobProblems(jobs, () => false, clock)).toMatchObject([
    {
      detail:
        '2 jobs of video/encode, video/crop have run without progress for up to 10 min on this node',
      sinceMs: 9_400_000,
    },
  ])
})

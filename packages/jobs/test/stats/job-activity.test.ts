import { expect, it } from 'vitest'
import { JobActivity } from '../../src/stats/job-activity.ts'
import { virtualTime } from '../virtual-time.ts'

it('counts errors together if they differ in ids, but not in their HTTP status', () => {
  const activity = new JobActivity(virtualTime(0).scheduler)
  for (const message of [
    'a: order 1: status 500',
    'b: order 2: status 500',
    'a: order 3: status 503',
  ]) {
    const failure = {
      code: 'ERR_NODOSUM_REMOTE_ERROR',
      message,
      atMs: 0,
      mayHaveRun: true,
      isExcused: false,
    } as const
    activity.failed(
      { id: message, application: 'hooks', attempts: 1 },
      { method: 'call', deliveriesMax: 1 },
      failure,
    )
  }
  expect(activity.snapshot().applications[0]?.errors.map(({ message }) => message)).toEqual([
    'b: order 2: status 500',
    'a: order 3: status 503',
  ])
})

it('reports more errors than the five that the overview shows, so that their sums are whole', () => {
  const activity = new JobActivity(virtualTime(0).scheduler)
  for (const message of 'abcdef') {
    const failure = {
      code: 'ERR_NODOSUM_REMOTE_ERROR',
      message,
      atMs: 0,
      mayHaveRun: true,
      isExcused: false,
    } as const
    activity.failed(
      { id: message, application: 'hooks', attempts: 1 },
      { method: 'call', deliveriesMax: 1 },
      failure,
    )
  }
  expect(activity.snapshot().applications[0]?.errors).toHaveLength(6)
})

import { expect, it } from 'vitest'
import { simulatedScheduler } from '../../../testkit/src/index.ts'
import { ExpectedCommits } from '../../src/engine/expected-commits.ts'

it.each([
  ['a commit', 8, 9],
  ['a rollback', Number.POSITIVE_INFINITY, 750],
])('retries a claim with backoff, and stops after %s', (_, commitMs, lastMsMax) => {
  const scheduler = simulatedScheduler()
  const timesMs: number[] = []
  const commits = new ExpectedCommits(scheduler, () => {
    timesMs.push(scheduler.nowMs())
    commits.claimed(scheduler.nowMs() >= commitMs ? 1 : 0)
  })
  commits.add(1)
  commits.claimed(0)
  scheduler.runFor(10_000)
  expect(timesMs.slice(0, 4)).toEqual([2, 4, 6, 9])
  expect(timesMs.at(-1)).toBeLessThanOrEqual(lastMsMax)
})

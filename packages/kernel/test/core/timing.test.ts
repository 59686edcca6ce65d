import { expect, it } from 'vitest'
import { simulatedScheduler } from '../../../testkit/src/index.ts'
import { backoffMs, LogThrottle, within } from '../../src/internal.ts'

it('doubles a delay up to its maximum, also after very many attempts', () => {
  expect([0, 1, 2, 3, 5_000].map((n) => backoffMs(100, 500, n))).toEqual([100, 200, 400, 500, 500])
})

it('allows the first log line, and then one per interval', () => {
  const throttle = new LogThrottle(10)
  expect([0, 9, 10, 19, 25].filter((ms) => throttle.allows(ms))).toEqual([0, 10, 25])
})

it('passes on the outcome of work that is in time, and gives up on other work', async () => {
  const scheduler = simulatedScheduler()
  expect(await within(scheduler, 10, Promise.resolve(7))).toBe(7)
  await expect(within(scheduler, 10, Promise.reject(new Error('no')))).rejects.toThrow('no')
  const late = within(scheduler, 10, new Promise(() => {}))
  scheduler.runFor(10)
  expect(await late).toBeNull()
})

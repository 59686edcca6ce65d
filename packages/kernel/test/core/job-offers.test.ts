import { expect, it } from 'vitest'
import { JobOffers } from '../../src/core/job-offers.ts'

it('delays jobs after an offer that no node took, and later offers them again', () => {
  const offers = new JobOffers()
  const isOffered = (nowMs: number): boolean => offers.offer('job', 0, nowMs)
  expect([0, 500, 1_000, 6_000, 11_000, 11_500, 12_000].filter(isOffered)).toEqual([
    0, 500, 11_000, 11_500,
  ])
  expect(offers.offer('other', 0, 12_001)).toBe(false)
})

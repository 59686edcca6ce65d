import { expect, it } from 'vitest'
import { PoolLimit } from '../../src/workers/pool-limit.ts'

it('starts no further jobs during a long wait for the pool, and then doubles their number each second', () => {
  const limit = new PoolLimit()
  expect(limit.room(100, 250, 0)).toBe(Number.POSITIVE_INFINITY)
  expect([limit.room(100, 251, 0), limit.room(20, 251, 500), limit.room(20, 0, 1_500)]).toEqual([
    0, 0, 20,
  ])
})

it('always allows a few jobs, and one more every two seconds', () => {
  const limit = new PoolLimit()
  expect(limit.room(0, 60_000, 0)).toBe(8)
  limit.granted(0)
  expect([limit.room(8, 60_000, 1_999), limit.room(8, 60_000, 2_000)]).toEqual([0, 1])
})

import { expect, it } from 'vitest'
import { MinuteCounter } from '../../src/stats/minute-counter.ts'

it('counts the events of each minute, and forgets them after 15', () => {
  const counter = new MinuteCounter()
  for (let second = 0; second < 1_200; second++) counter.add(second * 1_000)
  expect(counter.perMinute(1_200_000)).toEqual(new Array(15).fill(60))
  expect(counter.perMinute(1_320_000).slice(-3)).toEqual([60, 0, 0])
  expect(counter.total(2_100_000)).toBe(0)
})

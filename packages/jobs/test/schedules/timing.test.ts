import { expect, it } from 'vitest'
import { lastTick } from '../../src/schedules/timing.ts'

it('finds the last tick of any period, however irregular the ticks are', () => {
  const ticks = [3, 5, 20, 22, 24, 61, 100, 200]
  const next = (afterMs: number) => ticks.find((tick) => tick > afterMs) ?? Number.POSITIVE_INFINITY
  const ends = Array.from({ length: 200 }, (_, index) => 3 + index)
  expect(ends.map((untilMs) => lastTick(next, 0, untilMs))).toEqual(
    ends.map((untilMs) => ticks.findLast((tick) => tick <= untilMs)),
  )
})

import { expect, test } from 'vitest'
import { parsePastTime } from '../src/times.ts'

test('reads ages, local days and zoned times', () => {
  for (const text of ['48h', '2d', '2 days ago', '2880min'])
    expect((Date.now() - parsePastTime(text)) / 86_400_000, text).toBeCloseTo(2)
  const yesterday = new Date(parsePastTime('Yesterday'))
  expect([(yesterday.getDay() + 1) % 7, yesterday.getHours()]).toEqual([new Date().getDay(), 0])
  expect(parsePastTime('2030-01-31')).toBe(new Date(2030, 0, 31).getTime())
  expect(parsePastTime('2030-01-31 09:30')).toBe(new Date(2030, 0, 31, 9, 30).getTime())
  expect(parsePastTime('2030-01-31T09:00+01:00')).toBe(Date.UTC(2030, 0, 31, 8))
})

test.each(['', '7', '3m', '2030-02-30', '2030-13-01', '01/02/2030'])(
  'rejects the time "%s"',
  (text) => {
    expect(() => parsePastTime(text)).toThrow('Expected a time')
  },
)

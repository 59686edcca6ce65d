import { expect, it } from 'vitest'
import { SlowestCalls } from '../../src/stats/slowest-calls.ts'

const method = 'order'
const call = (tookMs: number, endedMs = 0) => ({
  method,
  to: 'a',
  tookMs,
  attempts: 1,
  endedMs,
  error: null,
})

it('keeps each method’s three slowest requests of the last 15 minutes, the slowest first', () => {
  const slowest = new SlowestCalls()
  for (let tookMs = 1; tookMs <= 30; tookMs += 1) {
    if (slowest.takes(method, tookMs, 0)) slowest.note(call(tookMs))
  }
  slowest.note({ ...call(0.5), method: 'quick' })
  const times = slowest.snapshot(0).map(({ tookMs }) => tookMs)
  expect(times).toEqual([30, 29, 28, 0.5])
  expect(slowest.takes(method, 28, 0)).toBe(false)
  slowest.note(call(29, 899_999))
  expect(slowest.snapshot(900_000)).toHaveLength(1)
  expect(slowest.takes(method, 1, 900_000)).toBe(true)
})

it('accepts faster requests once slow ones expire, even without a snapshot in between', () => {
  const slowest = new SlowestCalls()
  for (let each = 0; each < 20; each += 1) slowest.note(call(1_000))
  expect(slowest.takes(method, 5, 899_999)).toBe(false)
  expect(slowest.takes(method, 5, 900_000)).toBe(true)
  slowest.note(call(5, 900_000))
  expect(slowest.snapshot(900_000)).toEqual([call(5, 900_000)])
})

import { expect, it } from 'vitest'
import { DelayedAck, maxAckDelayMs } from '../../src/core/delayed-ack.ts'

function delaying() {
  const ack = new DelayedAck(0)
  ack.received()
  expect(ack.waits(true, 1_000)).toBe(true)
  return ack
}

it('delays the acknowledgement of one packet on a quiet connection, within the advertised limit', () => {
  const ack = delaying()
  expect([ack.waits(false, 1_049), ack.waits(false, 1_050)]).toEqual([true, false])
  expect(ack.deadlineMs - 1_000).toBeLessThan(maxAckDelayMs)
})

it.each(['received', 'hurry'] as const)('ends the delay after %s', (event) => {
  const ack = delaying()
  ack[event]()
  expect(ack.waits(true, 1_001)).toBe(false)
})

it.each([
  ['a connection that has just sent', true, 1_199],
  ['a packet without stream data', false, 2_000],
])('delays nothing for %s', (_, hasInput, nowMs) => {
  const ack = delaying()
  ack.flushed(true, 1_000)
  ack.received()
  expect([ack.waits(hasInput, nowMs), ack.deadlineMs]).toEqual([false, Number.POSITIVE_INFINITY])
})

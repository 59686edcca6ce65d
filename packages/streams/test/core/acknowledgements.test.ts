import { expect, it } from 'vitest'
import { Acknowledgements } from '../../src/core/acknowledgements.ts'
import type { ReceiveStream } from '../../src/core/receive-stream.ts'
import type { SessionLimits } from '../../src/options.ts'

it('acknowledges a reply on a quiet session immediately, and delays other ACKs', () => {
  const limits = { acknowledgeBytes: 65_536, acknowledgeWithinMs: 20 } as SessionLimits
  const acknowledgements = new Acknowledgements(limits)
  const acknowledgedAt = (stream: number, nowMs: number) => {
    const state = { stream, unacknowledgedBytes: 9, isAsked: false, expected: 2, grantedBytes: 0 }
    acknowledgements.handedOn({ ...state, acknowledged() {} } as unknown as ReceiveStream)
    const atMs = acknowledgements.received(nowMs) ? nowMs : acknowledgements.atMs
    acknowledgements.frame()
    return atMs
  }
  const [replies, requests] = [0, 1]
  expect(acknowledgedAt(replies, 1_000)).toBe(1_000)
  expect(acknowledgedAt(replies, 1_010)).toBe(1_030)
  expect(acknowledgedAt(requests, 2_000)).toBe(2_020)
})

it.each([
  ['interactive', 2_097_152, 196_608],
  ['interactive', 131_072, 65_536],
  ['bulk', 2_097_152, 65_536],
])(
  'acknowledges a lane of class %s with a window of %i after %i bytes',
  (laneClass, windowBytes, bytes) => {
    const limits = { acknowledgeBytes: 65_536, acknowledgeWithinMs: 20 } as SessionLimits
    const acknowledgements = new Acknowledgements(limits)
    const stream = { stream: 1, laneClass, windowBytes, unacknowledgedBytes: 0, isAsked: false }
    while (!acknowledgements.isDue) {
      stream.unacknowledgedBytes += 16_384
      acknowledgements.handedOn(stream as unknown as ReceiveStream)
      acknowledgements.arrived(stream.unacknowledgedBytes)
    }
    expect(stream.unacknowledgedBytes).toBe(bytes)
  },
)

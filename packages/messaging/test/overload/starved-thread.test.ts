import { expect, it } from 'vitest'
import { HandlerTimeSlice } from '../../src/overload/handler-time-slice.ts'
import { VirtualEventLoop } from './virtual-event-loop.ts'

it.each([
  ['waits for a CPU twice as long as it runs', 2, 27],
  ['has a CPU', 0, 20],
])('a thread that %s gets one time slice of handlers in a turn', (_, waitMs, expected) => {
  const loop = new VirtualEventLoop()
  const slice = new HandlerTimeSlice(loop, 20)
  let handlers = 0
  for (slice.begin(); !slice.isOver; handlers += 1) {
    loop.starve(waitMs)
    loop.compute(1)
    slice.returnedAt(loop.nowMs())
  }
  expect(handlers).toBe(expected)
})

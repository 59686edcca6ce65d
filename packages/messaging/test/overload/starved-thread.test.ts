import { expect, it } from 'vitest'
import { EventLoopMonitor } from '../../src/overload/event-loop-monitor.ts'
import { HandlerPacer } from '../../src/overload/handler-pacer.ts'
import { HandlerTimeSlice } from '../../src/overload/handler-time-slice.ts'
import { VirtualEventLoop } from './virtual-event-loop.ts'

it.each([
  ['waits for a CPU twice as long as it runs', 2, 27],
  ['has a CPU', 0, 20],
  ['waits ten times as long, as under a tight quota', 10, 22],
  ['waits 24 times as long', 24, 201],
])('a thread that %s runs a bounded number of handlers in a turn', (_, waitMs, expected) => {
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

it.each([
  ['has a CPU', 1, 0, 110],
  ['waits for a CPU 24 times as long as it runs', 1, 24, 0],
  ['does much work, although it waits that long', 2, 24, 5_500],
])('a long turn of a thread that %s is charged accordingly', (_, times, waitRatio, expected) => {
  const loop = new VirtualEventLoop()
  const monitor = new EventLoopMonitor(loop, 20)
  monitor.add({ weight: 1, involved: 4, isExhausted: false, sampled: () => false, resume() {} })
  loop.compute(110 * times)
  loop.starve(110 * times * waitRatio)
  expect(monitor.claim(0, loop.nowMs())).toBe(expected)
})

it.each([
  ['has a CPU', 0, 4],
  ['is severely starved', 500, 16],
])('a thread that %s starts this many handlers of its first burst', (_, starvedMs, expected) => {
  const loop = new VirtualEventLoop()
  const pacer = new HandlerPacer(new EventLoopMonitor(loop, 20), loop, false)
  loop.compute(10)
  loop.starve(starvedMs)
  while (pacer.isOpen()) pacer.started()
  expect(pacer.running).toBe(expected)
})

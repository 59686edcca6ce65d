import { simulatedScheduler } from '@nodosum/testkit'
import { expect, it } from 'vitest'
import { TimerGroup } from '../src/core/timer-group.ts'

it('runs each callback once, at the earliest deadline of the group', () => {
  const scheduler = simulatedScheduler()
  const group = new TimerGroup(scheduler)
  const times: number[] = []
  const record = () => void times.push(scheduler.nowMs())
  for (const delayMs of [300, 100, 200]) group.after(delayMs, record)
  group.after(400, () => group.after(500, record))
  group.after(400, record).cancel()
  scheduler.runFor(1_000)
  expect(times).toEqual([100, 100, 100, 600])
  group.after(100, record).cancel()
  expect(scheduler.pendingTimers).toBe(0)
})

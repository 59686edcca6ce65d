import { expect, it } from 'vitest'
import type { Scheduler } from '../../src/index.ts'
import { UnblockedClock } from '../../src/internal.ts'

/** Returns when a timer of 30 s fires, if each turn of the event loop is blocked for `blockMs(turn)`. */
function firesAt(blockMs: (turn: number) => number): number {
  let nowMs = 0
  let hasFired = false
  const timers = new Set<{ readonly dueMs: number; readonly run: () => void }>()
  const after = (delayMs: number, run: () => void) => {
    const timer = { dueMs: nowMs + delayMs, run }
    timers.add(timer)
    return { cancel: () => void timers.delete(timer) }
  }
  const clock = new UnblockedClock({ nowMs: () => nowMs, after } as Scheduler)
  clock.after(30_000, () => {
    hasFired = true
  })
  for (let turn = 0; !hasFired; turn++) {
    nowMs = Math.max(nowMs + blockMs(turn), Math.min(...[...timers].map(({ dueMs }) => dueMs)))
    for (const timer of [...timers].filter(({ dueMs }) => dueMs <= nowMs)) {
      timers.delete(timer)
      timer.run()
    }
  }
  clock.stop()
  expect(timers.size).toBe(0)
  return nowMs
}

it('keeps time in an idle process, and under slight lag', () => {
  expect(firesAt(() => 0)).toBe(30_000)
  expect(firesAt(() => 150)).toBe(30_000)
})

it('leaves out a long block', () => {
  expect(firesAt((turn) => (turn === 5 ? 35_000 : 0))).toBe(64_800)
})

it('times out in a process that is always blocked', () => {
  expect(firesAt(() => 1_000)).toBe(150_000)
})

import { expect, it } from 'vitest'
import { afterCoarse, type Scheduler, withSharedTimer } from '../../src/index.ts'

/** A scheduler with a shared timer, whose timers all fire 2 ms late. */
function createWorld() {
  let nowMs = 0
  const timers = new Set<{ atMs: number; run: () => void }>()
  const wakeUps: number[] = []
  const plain: Scheduler = {
    nowMs: () => nowMs,
    wallMs: () => nowMs,
    immediate: (run) => plain.after(0, run),
    after: (delayMs, run) => {
      const timer = { atMs: nowMs + delayMs + 2, run }
      timers.add(timer)
      return { cancel: () => void timers.delete(timer) }
    },
  }
  const scheduler = withSharedTimer(plain)
  const runUntil = (endMs: number): void => {
    for (;;) {
      const [next] = [...timers].sort((a, b) => a.atMs - b.atMs)
      if (next === undefined || next.atMs > endMs) break
      timers.delete(next)
      nowMs = next.atMs
      wakeUps.push(nowMs)
      next.run()
    }
    nowMs = endMs
  }
  const repeat = (on: Scheduler, periodMs: number, runs: number[] = []): number[] => {
    afterCoarse(on, periodMs, () => void repeat(on, periodMs, runs).push(nowMs))
    return runs
  }
  return { plain, scheduler, timers, wakeUps, runUntil, repeat }
}

it('runs callbacks of different phases and periods in one wake-up a second', () => {
  const { scheduler, wakeUps, runUntil, repeat } = createWorld()
  const first = repeat(scheduler, 1_000)
  runUntil(400)
  const second = repeat(scheduler, 1_000)
  const slow = repeat(scheduler, 3_000)
  runUntil(6_500)
  expect(wakeUps).toEqual([1_002, 2_004, 3_006, 4_008, 5_010, 6_012])
  expect([first, second, slow]).toEqual([wakeUps, wakeUps, [3_006, 6_012]])
})

it('keeps the exact delay if it is short and not whole seconds, or if the scheduler has no shared timer', () => {
  const { plain, scheduler, runUntil, repeat } = createWorld()
  repeat(scheduler, 1_000)
  runUntil(400)
  const runs = [repeat(scheduler, 1_500), repeat(plain, 1_000)]
  runUntil(2_000)
  expect(runs).toEqual([[1_902], [1_402]])
})

it('leaves no timer once its callbacks have run or are cancelled', () => {
  const { scheduler, timers, runUntil } = createWorld()
  afterCoarse(scheduler, 1_000, () => undefined)
  runUntil(1_002)
  expect(timers.size).toBe(0)
  afterCoarse(scheduler, 5_000, () => expect.unreachable()).cancel()
  expect(timers.size).toBe(0)
})

it('runs the other callbacks after one has thrown', () => {
  const { scheduler, runUntil, repeat } = createWorld()
  afterCoarse(scheduler, 1_000, () => expect.fail('broken'))
  const runs = repeat(scheduler, 1_000)
  expect(() => runUntil(1_500)).toThrow('broken')
  runUntil(2_500)
  expect(runs).toEqual([2_004])
})

it('follows another timer that fires once a second, and continues alone when that one stops', () => {
  const { plain, scheduler, wakeUps, runUntil, repeat } = createWorld()
  const runs = repeat(scheduler, 1_000)
  runUntil(400)
  const lead = (left: number): void => {
    if (left > 0) plain.after(1_000, () => lead(left - 1))
    scheduler.alignCoarse?.()
  }
  lead(3)
  runUntil(5_500)
  expect(runs).toEqual([1_002, 1_402, 2_404, 3_406, 4_410, 5_412])
  expect(wakeUps).toEqual(runs)
})

it('follows only one of two timers that fire once a second, and the other when that one stops', () => {
  const { plain, scheduler, runUntil, repeat } = createWorld()
  const runs = repeat(scheduler, 1_000)
  const lead = (left: number): void => {
    if (left > 0) plain.after(1_000, () => lead(left - 1))
    scheduler.alignCoarse?.()
  }
  runUntil(200)
  lead(3)
  runUntil(600)
  lead(6)
  runUntil(6_700)
  expect(runs).toEqual([1_002, 1_202, 2_204, 3_206, 4_210, 4_608, 5_610, 6_612])
})

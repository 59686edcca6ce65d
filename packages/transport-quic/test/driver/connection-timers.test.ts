import type { Scheduler } from '@nodosum/kernel'
import { simulatedScheduler } from '@nodosum/testkit'
import { describe, expect, it } from 'vitest'
import { ConnectionTimers, type Timed } from '../../src/driver/connection-timers.ts'

interface RecordingTimed extends Timed {
  readonly firedMs: number[]
  readonly failures: unknown[]
}

/** Calls `work` at each deadline. */
function timed(
  work: (told: RecordingTimed, nowMs: number) => void = () => undefined,
): RecordingTimed {
  const told: RecordingTimed = {
    deadlineMs: Number.POSITIVE_INFINITY,
    firedMs: [],
    failures: [],
    onDeadline(nowMs) {
      told.deadlineMs = Number.POSITIVE_INFINITY
      told.firedMs.push(nowMs)
      work(told, nowMs)
    },
    failed: (error) => told.failures.push(error),
  }
  return told
}

describe('the timers of connections', () => {
  it('do not wake the process for a connection that has come to rest', () => {
    const scheduler = simulatedScheduler()
    const timers = new ConnectionTimers(scheduler, () => 0)
    const [resting, other] = [timed(), timed()]
    for (const each of [resting, other]) timers.add(each)
    timers.update(other, 500)
    timers.update(resting, 80)
    timers.update(resting, 30_000)
    expect(scheduler.runNext(499)).toBe(false)
    scheduler.runFor(30_000)
    expect([other.firedMs, resting.firedMs]).toEqual([[500], [30_000]])
  })

  it('keep the deadlines of the others when one throws', () => {
    const scheduler = simulatedScheduler()
    const timers = new ConnectionTimers(scheduler, () => 0)
    const bad = timed(() => {
      throw new Error('a bug')
    })
    const good = timed((told, nowMs) => {
      if (told.firedMs.length < 3) timers.update(told, nowMs + 10)
    })
    for (const each of [bad, good]) timers.add(each)
    timers.update(bad, 5)
    timers.update(good, 5)
    scheduler.runFor(100)
    expect(bad.failures).toHaveLength(1)
    expect(good.firedMs).toEqual([5, 15, 25])
  })

  it('never spin: a deadline that is already due waits one millisecond', () => {
    const delays: number[] = []
    const scheduler: Scheduler = {
      nowMs: () => 100,
      wallMs: () => 100,
      immediate: () => ({ cancel: () => {} }),
      after: (delayMs) => {
        delays.push(delayMs)
        return { cancel: () => {} }
      },
    }
    const timers = new ConnectionTimers(scheduler, () => 0)
    const due = timed()
    timers.add(due)
    for (const deadlineMs of [100.2, 100, 90]) timers.update(due, deadlineMs)
    expect(delays).toEqual([1, 1, 1])
  })

  it('share one timer, armed for the earliest of a hundred deadlines', () => {
    const scheduler = simulatedScheduler()
    let armed = 0
    const counted: Scheduler = {
      nowMs: () => scheduler.nowMs(),
      wallMs: () => scheduler.wallMs(),
      immediate: (run) => scheduler.immediate(run),
      after: (delayMs, run) => {
        armed += 1
        const timer = scheduler.after(delayMs, () => {
          armed -= 1
          run()
        })
        return {
          cancel: () => {
            armed -= 1
            timer.cancel()
          },
        }
      },
    }
    const timers = new ConnectionTimers(counted, () => 0)
    const all = Array.from({ length: 100 }, () => timed())
    for (const [index, each] of all.entries()) {
      timers.add(each)
      timers.update(each, 1_000 - index)
      expect(armed).toBe(1)
    }
    scheduler.runFor(2_000)
    expect(all.map(({ firedMs }) => firedMs)).toEqual(all.map((_, index) => [1_000 - index]))
    expect(armed).toBe(0)
  })

  it('that fire late let the socket be read first, as long as packets arrive', () => {
    let nowMs = 0
    let packets = 0
    const turns: (() => void)[] = []
    const fire: (() => void)[] = []
    const scheduler: Scheduler = {
      nowMs: () => nowMs,
      wallMs: () => nowMs,
      after: (_delayMs, run) => {
        fire.push(run)
        return { cancel: () => void fire.splice(0) }
      },
      immediate: (run) => {
        turns.push(run)
        return { cancel: () => void turns.splice(0) }
      },
    }
    const timers = new ConnectionTimers(scheduler, () => packets)
    const late = timed()
    timers.add(late)
    timers.update(late, 10)
    nowMs = 500
    fire.shift()?.()
    for (let round = 1; round <= 3; round += 1) {
      expect(late.firedMs).toEqual([])
      // The first two polls deliver packets, so the next may deliver more.
      if (round < 3) packets += 1
      turns.shift()?.()
    }
    expect(late.firedMs).toEqual([500])
    expect(timers.deferrals).toBe(3)
  })
})

it('delay retransmissions while timers are late, by less than two seconds', () => {
  const scheduler = simulatedScheduler()
  let lateMs = 0
  const late = {
    nowMs: () => scheduler.nowMs(),
    immediate: (run) => scheduler.immediate(run),
    after: (ms, run) => scheduler.after(ms + lateMs, run),
  } as Scheduler
  const timers = new ConnectionTimers(late, () => 0)
  const one = timed((told, nowMs) => timers.update(told, nowMs + 100))
  timers.add(one)
  timers.update(one, 100)
  const slackWith = (ms: number) => {
    lateMs = ms
    scheduler.runFor(60_000)
    return Math.round(timers.slackMs(scheduler.nowMs()))
  }
  expect([1, 12, 1_000, 1, 1_000].map(slackWith)).toEqual([0, 80, 1_984, 0, 1_984])
  expect(timers.slackMs(scheduler.nowMs() + 6_000)).toBe(0)
})

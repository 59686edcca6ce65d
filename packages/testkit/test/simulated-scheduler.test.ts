import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { simulatedScheduler } from '../src/index.ts'

describe('simulated time', () => {
  it('does not advance by itself', () => {
    const scheduler = simulatedScheduler({ startMs: 5, wallStartMs: 1_000 })
    const fired: string[] = []
    scheduler.after(10, () => fired.push('timer'))
    expect([scheduler.nowMs(), scheduler.wallMs(), fired]).toEqual([5, 1_000, []])
    scheduler.runFor(9)
    expect([scheduler.nowMs(), scheduler.wallMs(), fired]).toEqual([14, 1_009, []])
    scheduler.runFor(1)
    expect([scheduler.nowMs(), fired]).toEqual([15, ['timer']])
  })

  it('runs immediate callbacks without advancing the clock', () => {
    const scheduler = simulatedScheduler()
    const ran: string[] = []
    scheduler.immediate(() => ran.push('cancelled')).cancel()
    scheduler.immediate(() => ran.push('turn'))
    expect(ran).toEqual([])
    scheduler.runFor(0)
    expect([scheduler.nowMs(), ran]).toEqual([0, ['turn']])
  })

  it('runs soon callbacks before the next timer, and lets promises settle in between', async () => {
    const scheduler = simulatedScheduler()
    const ran: string[] = []
    scheduler.after(5, () => {
      ran.push('timer')
      scheduler.after(0, () => ran.push('next timer'))
      scheduler.soon?.(() => ran.push('soon'))
      void Promise.resolve().then(() => ran.push('promise'))
    })
    while (scheduler.runNext(10)) await Promise.resolve()
    expect([scheduler.nowMs(), ran]).toEqual([5, ['timer', 'promise', 'soon', 'next timer']])
  })

  it("uses Node's event loop with turns: 'real', while timers stay frozen", async () => {
    const scheduler = simulatedScheduler({ turns: 'real' })
    const ran: string[] = []
    scheduler.after(0, () => ran.push('timer'))
    scheduler.immediate(() => ran.push('cancelled')).cancel()
    await new Promise<void>((resolve) => void scheduler.immediate(resolve))
    expect(ran).toEqual([])
  })

  it('fires timers in time order, with ties in creation order', async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat(50), { maxLength: 200 }), (delays) => {
        const scheduler = simulatedScheduler()
        const fired: { delay: number; order: number; atMs: number }[] = []
        delays.forEach((delay, order) => {
          scheduler.after(delay, () => fired.push({ delay, order, atMs: scheduler.nowMs() }))
        })
        scheduler.runFor(50)
        const expected = delays
          .map((delay, order) => ({ delay, order, atMs: delay }))
          .sort((a, b) => a.delay - b.delay || a.order - b.order)
        expect(fired).toEqual(expected)
        expect(scheduler.pendingTimers).toBe(0)
      }),
    )
  })

  it('fires timers that timers create', () => {
    const scheduler = simulatedScheduler()
    const fired: number[] = []
    const again = (): void => {
      fired.push(scheduler.nowMs())
      scheduler.after(10, again)
    }
    again()
    scheduler.runFor(35)
    expect(fired).toEqual([0, 10, 20, 30])
  })

  it('does not fire a cancelled timer, even if it is cancelled twice', () => {
    const scheduler = simulatedScheduler()
    const fired: string[] = []
    const timer = scheduler.after(10, () => fired.push('cancelled'))
    scheduler.after(5, () => timer.cancel())
    timer.cancel()
    timer.cancel()
    expect(scheduler.pendingTimers).toBe(1)
    scheduler.runFor(20)
    expect(fired).toEqual([])
  })

  it('runs until a condition holds and returns the elapsed time', () => {
    const scheduler = simulatedScheduler()
    let isDone = false
    scheduler.after(30, () => {
      isDone = true
    })
    scheduler.after(100, () => undefined)
    expect(scheduler.runUntil(() => isDone, 1_000)).toBe(30)
    expect(scheduler.runUntil(() => isDone, 1_000)).toBe(0)
  })

  it('throws when the limit passes or no timer is left', () => {
    const scheduler = simulatedScheduler()
    expect(() => scheduler.runUntil(() => false, 1_000)).toThrow('no timer is left')
    scheduler.after(2_000, () => undefined)
    expect(() => scheduler.runUntil(() => false, 1_000)).toThrow('1000 ms have passed')
  })

  it('rejects a delay that is not a number', () => {
    expect(() => simulatedScheduler().after(Number.NaN, () => undefined)).toThrow('finite')
  })
})

describe('cancelled timers', () => {
  it('are released from memory without changing the order of the others', () => {
    const scheduler = simulatedScheduler()
    const fired: number[] = []
    const timers = Array.from({ length: 20_000 }, (_, index) =>
      scheduler.after((index * 7_919) % 10_000, () => fired.push(scheduler.nowMs())),
    )
    timers.forEach((timer, index) => {
      if (index % 10 !== 0) timer.cancel()
    })
    expect(scheduler.pendingTimers).toBe(2_000)
    scheduler.runFor(10_000)
    expect(fired).toHaveLength(2_000)
    expect(fired).toEqual([...fired].sort((a, b) => a - b))
  })
})

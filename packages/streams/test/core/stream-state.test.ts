import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { LaneNumbers } from '../../src/core/lane-lifecycle.ts'
import { type StreamState, StreamTimes } from '../../src/core/stream-state.ts'

const idleAfterMs = 100
const quiet = { isOpen: true, messages: 1, isQuiet: true }

describe('the state of a stream', () => {
  it('goes through opening, active, idle, active, closing and closed, with timestamps', () => {
    const times = new StreamTimes(1_000)
    const seen: [StreamState, number, number][] = []
    const sample = (nowMs: number, counters: Partial<typeof quiet>): void => {
      times.sample(nowMs, { ...quiet, ...counters }, idleAfterMs)
      seen.push([times.state, times.sinceMs, times.lastUsedMs])
    }
    sample(1_010, { isOpen: false, isQuiet: false })
    sample(1_020, {})
    sample(1_090, {})
    sample(1_110, {})
    sample(1_500, {})
    sample(1_600, { messages: 2, isQuiet: false })
    sample(1_699, { messages: 2 })
    sample(1_710, { messages: 2, isQuiet: false })
    sample(1_720, { messages: 2 })
    expect(seen).toEqual([
      ['opening', 1_000, 1_010],
      ['active', 1_020, 1_010],
      ['active', 1_020, 1_010],
      ['idle', 1_110, 1_010],
      ['idle', 1_110, 1_010],
      ['active', 1_600, 1_600],
      ['active', 1_600, 1_600],
      ['active', 1_600, 1_600],
      ['idle', 1_720, 1_600],
    ])
    times.enter(1_800, 'closing')
    sample(1_900, { messages: 3 })
    expect([times.state, times.sinceMs, times.openedMs]).toEqual(['closing', 1_800, 1_000])
    times.enter(2_000, 'closed')
    sample(2_100, { messages: 4 })
    expect([times.state, times.sinceMs]).toEqual(['closed', 2_000])
  })
})

describe('lane numbers', () => {
  it('can each be used once, in any order', async () => {
    await fc.assert(
      fc.property(
        fc.shuffledSubarray(Array.from({ length: 40 }, (_, index) => index + 1)),
        (all) => {
          const numbers = new LaneNumbers()
          for (const number of all) {
            expect([numbers.has(number), numbers.use(number)]).toEqual([false, true])
          }
          for (const number of all) {
            expect([numbers.has(number), numbers.use(number)]).toEqual([true, false])
          }
        },
      ),
    )
  })

  it('use bounded memory if a peer skips some', () => {
    const numbers = new LaneNumbers()
    for (let number = 1; number <= 100_000; number++) expect(numbers.use(number)).toBe(true)
    let taken = 0
    for (let number = 200_000; number < 300_000; number += 2) if (numbers.use(number)) taken += 1
    expect(taken).toBe(4_096)
  })
})

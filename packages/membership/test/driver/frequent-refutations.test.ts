import { describe, expect, it } from 'vitest'
import { FrequentRefutations } from '../../src/driver/membership-diagnostics.ts'

describe('a running node that is frequently suspected', () => {
  it('gets a warning at the fifth refutation within a minute, and again after ten minutes', () => {
    const doubts = new FrequentRefutations()
    const warned: number[] = []
    for (let second = 1; second <= 1_500; second++) {
      if (doubts.shouldWarn(second * 1_000, second)) warned.push(second)
    }
    expect(warned).toEqual([5, 605, 1_205])
  })

  it('gets no warning for occasional suspicions or after they stop', () => {
    const doubts = new FrequentRefutations()
    for (let denial = 1; denial <= 50; denial++) {
      expect(doubts.shouldWarn(denial * 20_000, denial)).toBe(false)
    }
    for (let denial = 51; denial <= 55; denial++) doubts.shouldWarn(1_000_001, denial)
    expect(doubts.isOngoing(1_000_002)).toBe(true)
    expect(doubts.isOngoing(1_060_002)).toBe(false)
  })
})

import { describe, expect, it } from 'vitest'
import { age, bytesOf, duration, rate, text } from '../../src/format/quantities.ts'

const plain = (words: string): string => words.replaceAll('\u00a0', ' ')

describe('quantities', () => {
  it.each([
    [0.42, '0.4 ms'],
    [9.99, '10 ms'],
    [108.4, '108 ms'],
    [999.6, '1.0 s'],
    [5_004, '5.0 s'],
    [59_999, '59 s'],
    [180_000, '3 min'],
  ])('a duration of %d ms is %s', (ms, words) => {
    expect(plain(text(duration(ms)))).toBe(words)
  })

  it.each([
    [-50, '0 s'],
    [12_900, '12 s'],
    [111_000, '111 s'],
    [18 * 60_000, '18 min'],
    [5 * 3_600_000, '5 h'],
    [4 * 86_400_000, '4 days'],
  ])('an age of %d ms is %s', (ms, words) => {
    expect(plain(text(age(ms)))).toBe(words)
  })

  it('only small rates have a decimal', () => {
    expect([rate(0), rate(0.3), rate(78.4), rate(1_900)].map(([value]) => value)).toEqual([
      '0',
      '0.3',
      '78',
      '1,900',
    ])
  })

  it('bytes are in the unit of their limit', () => {
    expect(text(bytesOf(3_300_000, 64_000_000))).toBe('3.3\u00a0of 64 MB')
    expect(text(bytesOf(1_498_000_000, 1_536_000_000))).toBe('1,498\u00a0of 1,536 MB')
    expect(text(bytesOf(900, 64_000_000))).toBe('0\u00a0of 64 MB')
  })
})

import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { clock, dated, midnight, moment, showUtc, zoned } from '../../src/format/times.ts'
import { atMs } from '../recorded-cluster.ts'

describe('times', () => {
  beforeEach(() => showUtc(true))

  it('are UTC after the switch', () => {
    expect(clock(atMs)).toBe('03:12:41')
    expect(clock(atMs + 307, 2)).toBe('03:12:41.30')
  })

  it('include the date unless it is today', () => {
    expect(moment(atMs, atMs)).toBe('03:12:41')
    expect(moment(atMs - 4 * 3_600_000, atMs)).toBe('22 November, 23:12:41')
  })

  it('replace relative ages in a stale text', () => {
    expect(dated('stopped answering 12 s ago; joined 2 min ago', atMs)).toBe(
      'stopped answering at 03:12:29; joined at 03:10:41',
    )
  })
})

describe('times in Los Angeles', () => {
  beforeEach(() => {
    showUtc(false)
    vi.stubEnv('TZ', 'America/Los_Angeles')
    onTestFinished(() => void vi.unstubAllEnvs())
  })

  it('have the day and the year of that zone', () => {
    const nowMs = Date.parse('2026-12-31T20:00Z')
    expect(moment(Date.parse('2027-01-01T02:00Z'), nowMs)).toBe('18:00:00')
    expect(moment(Date.parse('2027-01-01T08:00Z'), nowMs)).toBe('1 January 2027, 00:00:00')
  })

  it('start a day at its midnight, also when the clocks change', () => {
    const nowMs = Date.parse('2027-03-16T02:00Z')
    expect(midnight(nowMs, 0)).toBe(Date.parse('2027-03-15T07:00Z'))
    expect(midnight(nowMs, 1)).toBe(Date.parse('2027-03-14T08:00Z'))
  })

  it("replace the times in a node's sentence, but not in a name", () => {
    const iso = '2027-01-06T02:00:00.000Z'
    expect(zoned(`report-${iso} is banned until ${iso}: spam`, atMs)).toBe(
      `report-${iso} is banned until 5 January 2027, 18:00:00: spam`,
    )
  })
})

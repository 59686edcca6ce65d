import { describe, expect, it } from 'vitest'
import { decodePathReport, encodePathReport } from '../../src/wire/path-report.ts'

const report = {
  wasPaused: false,
  asksToMove: true,
  elapsedMs: 1,
  sentBytes: 2,
  sentPackets: 3,
  lostPackets: 4,
  socketDrops: 5,
  silenceMs: 6,
  lagMs: 7,
}

describe('a path report', () => {
  it('has the documented layout, and ignores bytes of later versions', () => {
    expect([...encodePathReport(report)]).toEqual([2, 1, 2, 3, 4, 5, 6, 7])
    expect(decodePathReport(Uint8Array.of(2, 1, 2, 3, 4, 5, 6, 7, 9))).toEqual(report)
  })

  it('rounds fractions and clamps negative values', () => {
    const bytes = encodePathReport({ ...report, wasPaused: true, lagMs: 0.7, socketDrops: -3 })
    expect(decodePathReport(bytes)).toMatchObject({ wasPaused: true, lagMs: 1, socketDrops: 0 })
  })

  it('is rejected when truncated', () => {
    expect(decodePathReport(encodePathReport(report).subarray(0, 7))).toBeNull()
  })
})

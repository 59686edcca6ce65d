import { describe, expect, it } from 'vitest'
import { H2Choice, QuicChoice, type TransportChoice } from '../../src/core/transport-choice.ts'
import type { PathSample } from '../../src/wire/path-report.ts'

type Changes = Partial<PathSample>

const quiet: PathSample = {
  elapsedMs: 500,
  sentBytes: 0,
  sentPackets: 0,
  lostPackets: 0,
  socketDrops: 0,
  silenceMs: 0,
  lagMs: 0,
  wasPaused: false,
}

/** Returns a function that feeds samples of both ends, and returns when a move was first recommended. */
function feeder(
  choice: TransportChoice,
): (forMs: number, self: Changes, peer?: Changes | null) => number | null {
  let nowMs = 0
  return (forMs, self, peer = {}) => {
    let firstMs: number | null = null
    for (let passedMs = 500; passedMs <= forMs; passedMs += 500) {
      nowMs += 500
      if (peer !== null) choice.observe('peer', { ...quiet, ...peer }, nowMs - 200)
      choice.observe('self', { ...quiet, ...self }, nowMs)
      if (choice.shouldMove) firstMs ??= passedMs
    }
    return firstMs
  }
}

const busy = { sentPackets: 1_000 }
const lossy = { sentPackets: 1_000, lostPackets: 10 }

describe('a QUIC connection', () => {
  it.each([
    ['this end sends many packets', busy, {}],
    ['the peer sends many packets', {}, busy],
    ['it loses a rare packet', { sentPackets: 5_000, lostPackets: 1 }, {}],
    ["only the peer's socket overflows", lossy, { socketDrops: 10 }],
    ["only this end's socket overflows", { socketDrops: 10 }, lossy],
    ['it loses packets while the peer is blocked', lossy, { lagMs: 300 }],
  ])('moves after a second when %s', (_, self, peer) => {
    expect(feeder(new QuicChoice())(5_000, self, peer)).toBe(1_000)
  })

  it('moves when few packets carry many bytes, once they are enough to show loss', () => {
    expect(feeder(new QuicChoice())(9_000, { sentPackets: 100, sentBytes: 1_600_000 })).toBe(5_000)
  })

  it.each([
    ['its traffic is light', { sentPackets: 100 }, { sentPackets: 100 }],
    ['this end loses packets', lossy, busy],
    ['only the peer loses packets', busy, lossy],
    ['the peer sends no samples', busy, null],
  ])('stays when %s', (_, self, peer) => {
    expect(feeder(new QuicChoice())(600_000, self, peer)).toBeNull()
  })

  it('stays through short bursts', () => {
    const feed = feeder(new QuicChoice())
    for (let burst = 0; burst < 10; burst++) {
      expect([feed(500, { sentPackets: 9_000 }), feed(500, {})]).toEqual([null, null])
    }
  })

  it('needs a longer clean period after it has lost packets', () => {
    const feed = feeder(new QuicChoice())
    expect([feed(1_000, lossy), feed(9_000, busy)]).toEqual([null, 5_000])
  })

  it('withdraws the recommendation when loss begins or the load ends', () => {
    for (const change of [lossy, {}]) {
      const feed = feeder(new QuicChoice())
      expect([feed(1_000, busy), feed(500, change)]).toEqual([1_000, null])
    }
  })
})

describe('an HTTP/2 connection', () => {
  const stall = { silenceMs: 200 }

  it.each([
    ['this end', stall, {}],
    ['the peer', {}, stall],
  ])('moves within seconds when %s sees repeated stalls', (_, self, peer) => {
    expect(feeder(new H2Choice())(9_000, self, peer)).toBeLessThanOrEqual(3_500)
  })

  it.each([
    ['a blocked peer', stall, { lagMs: 200 }],
    ['its own blocked event loop', { lagMs: 200 }, stall],
    ['slow handlers', stall, { wasPaused: true }],
    ['a peer that sends no samples', stall, null],
  ])('does not take %s for packet loss', (_, self, peer) => {
    expect(feeder(new H2Choice())(600_000, self, peer)).toBeNull()
  })

  it('moves if a stall is far longer than slow turns of the event loop can explain', () => {
    expect(feeder(new H2Choice())(9_000, stall, { lagMs: 60 })).toBeNull()
    expect(feeder(new H2Choice())(9_000, { silenceMs: 400 }, { lagMs: 60 })).not.toBeNull()
  })

  it('discounts a stall whose cause is reported one sample earlier or later', () => {
    const feed = feeder(new H2Choice())
    for (let round = 0; round < 5; round++) {
      const later = [feed(500, stall), feed(500, {}, { lagMs: 200 }), feed(3_000, {})]
      const earlier = [feed(500, {}, { lagMs: 200 }), feed(500, stall), feed(3_000, {})]
      expect(new Set([...later, ...earlier])).toEqual(new Set([null]))
    }
  })

  it('stays when stalls are rare, even if both ends see each one', () => {
    const feed = feeder(new H2Choice())
    for (let round = 0; round < 5; round++) {
      expect([feed(500, stall, stall), feed(61_000, {})]).toEqual([null, null])
    }
  })
})

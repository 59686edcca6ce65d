import { expect, it } from 'vitest'
import { linkStats } from '../../src/core/layer-stats.ts'

it.each([
  ['recent', 2, 5_000, 397],
  ['old', 2, 240_000, null],
  ['the first of its connection', 1, 5_000, null],
])('a link shows only a current round trip: %s', (_, answered, rttAgeMs, shown) => {
  const pings = { smoothedRttMs: 397, answered }
  const stats = { sentPackets: 0, lostPackets: 0 }
  const connections = [{ peer: 'b', kind: 'h2', pings, rttAgeMs, stats }]
  expect(linkStats({ connections, breakers: [], relayed: [] }, []).b?.rttMs).toBe(shown)
})

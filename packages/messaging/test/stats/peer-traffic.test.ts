import type { NodeId } from '@nodosum/kernel'
import { systemScheduler } from '@nodosum/kernel/node'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { PeerTraffic } from '../../src/stats/peer-traffic.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

it('sums the peers beyond 128, and names one of them once others have departed', () => {
  const traffic = new PeerTraffic(systemScheduler(), (peer) => peer === 'shop-0')
  for (let each = 0; each < 1_000; each++) traffic.count(`shop-${each}` as NodeId, 'messagesSent')
  expect(Object.keys(traffic.snapshot())).toHaveLength(129)
  vi.advanceTimersByTime(360_000)
  traffic.count('shop-999' as NodeId, 'messagesSent')
  const sent = Object.entries(traffic.snapshot()).map(([peer, one]) => [peer, one.messagesSent])
  expect(Object.fromEntries(sent)).toEqual({ 'shop-0': 1, 'shop-999': 1, '(other)': 872 })
  traffic.close()
  expect(vi.getTimerCount()).toBe(0)
})

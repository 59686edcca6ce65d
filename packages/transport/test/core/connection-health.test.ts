import { expect, it } from 'vitest'
import { ConnectionHealth } from '../../src/core/connection-health.ts'

const settings = { stallTimeoutMs: 5_000, sweepMs: 1_000 }
const waiting = { receivedBytes: 0, awaitsResponse: true, waitingBytes: 0, movedBytes: 0 }

it('a connection is silent once it has owed a response for a whole sweep', () => {
  const health = new ConnectionHealth(settings, 0)
  expect(health.observe(60_000, waiting)).toBe('ok')
  expect(health.observe(61_000, { ...waiting, receivedBytes: 1 })).toBe('ok')
  expect(health.observe(62_000, { ...waiting, receivedBytes: 1 })).toBe('silent')
})

it('a connection that owes nothing is never silent', () => {
  const health = new ConnectionHealth(settings, 0)
  const idle = { ...waiting, awaitsResponse: false }
  expect([1_000, 2_000, 3_000].map((ms) => health.observe(ms, idle))).toEqual(['ok', 'ok', 'ok'])
  expect(health.isWatched).toBe(false)
})

it('time in which the process was paused counts for little', () => {
  const health = new ConnectionHealth(settings, 0)
  health.pinged(0)
  expect(health.observe(600_000, waiting)).toBe('ok')
  expect(health.observe(601_000, waiting)).toBe('silent')
})

it('a slow first reply does not outlast a fast one', () => {
  const health = new ConnectionHealth(settings, 0)
  for (const rttMs of [397, 2]) health.answered(0, rttMs, 0)
  expect(health.pings.smoothedRttMs).toBe(2)
})

it('round-trip times are smoothed', () => {
  const health = new ConnectionHealth(settings, 0)
  for (const rttMs of [8, 16]) health.answered(0, rttMs, 0)
  health.failed()
  expect(health.pings).toEqual({
    lastRttMs: 16,
    smoothedRttMs: 9,
    minRttMs: 8,
    answered: 2,
    unanswered: 1,
  })
})

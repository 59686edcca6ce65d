import { describe, expect, it } from 'vitest'
import { ConnectionHealth } from '../../src/core/connection-health.ts'

const settings = { pingMs: 1_000, stallTimeoutMs: 5_000, sweepMs: 1_000 }
const quiet = { receivedBytes: 7, waitingBytes: 0, movedBytes: 0 }

/** A connection with a ping outstanding since time 0. */
function waiting(): ConnectionHealth {
  const health = new ConnectionHealth(settings, 0)
  health.observe(0, quiet)
  health.pinged(0)
  return health
}

describe('the health of a connection', () => {
  it('counts idle time only while a ping is outstanding', () => {
    const health = new ConnectionHealth(settings, 0)
    for (let nowMs = 0; nowMs <= 60_000; nowMs += 1_000) {
      expect(health.observe(nowMs, quiet)).toBe('ok')
    }
  })

  it('reports a stall at the first check after the timeout', () => {
    const health = waiting()
    const verdicts = [1, 2, 3, 4, 5].map((second) => health.observe(second * 1_000, quiet))
    expect(verdicts).toEqual(['ok', 'ok', 'ok', 'ok', 'silent'])
  })

  it('restarts the timeout on every received byte, and on the reply', () => {
    const health = waiting()
    for (const second of [1, 2, 3, 4]) health.observe(second * 1_000, quiet)
    expect(health.observe(5_000, { ...quiet, receivedBytes: 8 })).toBe('ok')
    expect(health.observe(9_000, { ...quiet, receivedBytes: 8 })).toBe('ok')
    health.answered(3)
    expect(health.observe(30_000, { ...quiet, receivedBytes: 8 })).toBe('ok')
  })

  it('does not count time in which the process was paused', () => {
    const health = waiting()
    expect(health.observe(60_000, quiet)).toBe('ok')
    expect(health.observe(61_000, quiet)).toBe('ok')
    expect(health.observe(62_000, quiet)).toBe('ok')
    expect(health.observe(63_000, quiet)).toBe('ok')
    expect(health.observe(64_000, quiet)).toBe('ok')
    expect(health.observe(65_000, quiet)).toBe('silent')
  })

  it.each([
    { lagMs: 0, checks: 1 },
    { lagMs: 500, checks: 6 },
  ])('pings a woken connection at check $checks if the first is $lagMs ms late', (given) => {
    const health = new ConnectionHealth({ ...settings, pingMs: 5_000 }, 0)
    health.pinged(0)
    health.answered(1)
    health.skipped(20_000)
    let nowMs = 20_000 + given.lagMs
    let checks = 0
    for (; checks < 20 && !health.isPingDue(nowMs); checks++) {
      nowMs += 1_000
      health.recordWork()
      health.observe(nowMs, quiet)
    }
    expect(checks).toBe(given.checks)
  })

  it('waits longer, and pings less often, in an overloaded process', () => {
    const [silent, answered] = [waiting(), waiting()]
    answered.answered(1)
    const polls = Array.from({ length: 20 }, (_, at) => {
      const nowMs = (at + 1) * 1_500
      answered.observe(nowMs, quiet)
      return [silent.observe(nowMs, quiet), answered.isPingDue(nowMs)]
    })
    // Each check counts as 250 ms.
    expect(polls.findIndex(([verdict]) => verdict === 'silent') + 1).toBe(20)
    expect(polls.findIndex(([, isDue]) => isDue) + 1).toBe(settings.pingMs / 250)
  })

  it('reports a stall when bytes are waiting and none are sent', () => {
    const health = new ConnectionHealth(settings, 0)
    const owed = { receivedBytes: 0, waitingBytes: 10, movedBytes: 4 }
    health.observe(0, owed)
    for (const second of [1, 2, 3, 4]) expect(health.observe(second * 1_000, owed)).toBe('ok')
    expect(health.observe(5_000, { ...owed, receivedBytes: 99 })).toBe('stuck')
    const moving = new ConnectionHealth(settings, 0)
    for (let second = 0; second < 30; second++) {
      expect(moving.observe(second * 1_000, { ...owed, movedBytes: second })).toBe('ok')
    }
  })

  it('tracks round-trip times', () => {
    const health = new ConnectionHealth(settings, 0)
    expect(health.pings.lastRttMs).toBeNull()
    for (const rttMs of [8, 16, 8]) {
      health.pinged(0)
      health.answered(rttMs)
    }
    health.pinged(0)
    health.failed()
    expect(health.pings).toEqual({
      lastRttMs: 8,
      smoothedRttMs: 8.875,
      minRttMs: 8,
      answered: 3,
      unanswered: 1,
    })
  })
})

describe('the acceptor', () => {
  it('pings only when it receives nothing, whereas the dialer pings at every interval', () => {
    const asked = { dialer: 0, acceptor: 0 }
    for (const role of ['dialer', 'acceptor'] as const) {
      const health = new ConnectionHealth(settings, 0, role)
      for (let second = 0; second < 60; second += 1) {
        // The dialer's pings, for half a minute.
        const receivedBytes = Math.min(second, 30)
        health.observe(second * 1_000, { ...quiet, receivedBytes })
        if (!health.isPingDue(second * 1_000)) continue
        if (second > 0 && second <= 30) asked[role] += 1
        health.pinged(second * 1_000)
        health.answered(1)
      }
      if (role === 'acceptor') expect(health.pings.answered).toBeGreaterThan(20)
    }
    expect(asked).toEqual({ dialer: 30, acceptor: 0 })
  })
})

it('the accepting end pings at its first use after a backoff, whatever arrived meanwhile', () => {
  const health = new ConnectionHealth({ ...settings, pingMs: 5_000 }, 0, 'acceptor')
  const observe = (second: number, receivedBytes: number) =>
    health.observe(second * 1_000, { receivedBytes, waitingBytes: 0, movedBytes: 0 })
  for (let second = 1; second <= 30; second++) observe(second, Math.min(second, 10))
  expect(health.isPingDue(30_000)).toBe(false)
  health.recordWork()
  observe(31, 500)
  expect(health.isPingDue(31_000)).toBe(true)
})

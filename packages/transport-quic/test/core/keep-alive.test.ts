import { expect, it } from 'vitest'
import { KeepAlive } from '../../src/core/keep-alive.ts'

const times = { keepAliveMs: 10_000, idleTimeoutMs: 30_000 }

it('pings a full interval after the last packet, and no sooner', () => {
  const keepAlive = new KeepAlive(times, 'acceptor', 0)
  keepAlive.arrived(4_000)
  expect(keepAlive.poll(10_000, true)).toBe(false)
  expect(keepAlive.deadlineMs).toBe(14_000)
  expect(keepAlive.poll(14_000, false)).toBe(true)
  expect(keepAlive.deadlineMs).toBe(24_000)
})

it('lets the dialer ping first', () => {
  expect(new KeepAlive(times, 'dialer', 0).deadlineMs).toBe(9_000)
})

it('pings before the idle timeout, even when forged datagrams arrive', () => {
  const keepAlive = new KeepAlive({ ...times, keepAliveMs: 15_000 }, 'acceptor', 0)
  keepAlive.arrived(keepAlive.deadlineMs)
  expect(keepAlive.poll(keepAlive.deadlineMs, true)).toBe(false)
  expect(keepAlive.deadlineMs).toBe(20_000)
  keepAlive.arrived(20_000)
  expect(keepAlive.poll(20_000, false)).toBe(true)
})

it('waits for the keep-alive of a pool, but pings well before the idle timeout', () => {
  const keepAlive = new KeepAlive(times, 'acceptor', 0)
  expect(keepAlive.pollShared(10_000, 20_000)).toBe(false)
  expect(keepAlive.deadlineMs).toBe(24_000)
  // The dialer pinged at 20 s.
  expect(keepAlive.pollShared(24_000, 26_000)).toBe(false)
  expect(keepAlive.deadlineMs).toBe(44_000)
  keepAlive.arrived(43_000)
  expect(keepAlive.pollShared(44_000, 6_000)).toBe(true)
  expect(keepAlive.deadlineMs).toBe(68_000)
})

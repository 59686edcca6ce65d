import Opossum from 'opossum'
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import { CircuitBreaker, PeerBreakers } from '../../src/breaker.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

it('pauses on the injected clock, sets no timer, and half-opens once', () => {
  let nowMs = 0
  const breaker = new CircuitBreaker({ nowMs: () => nowMs })
  expect([breaker.state, breaker.retryInMs, breaker.tryHalfOpen()]).toEqual(['closed', 0, false])
  breaker.open(100)
  expect(vi.getTimerCount()).toBe(0)
  nowMs = 99.5
  expect([breaker.state, breaker.retryInMs, breaker.tryHalfOpen()]).toEqual(['open', 1, false])
  nowMs = 100
  expect(breaker.state).toBe('half-open')
  expect([breaker.tryHalfOpen(), breaker.tryHalfOpen()]).toEqual([true, false])
  breaker.close()
  expect(breaker.isClosed).toBe(true)
})

it('opens when a fired action fails, and runs no action while open', async () => {
  const breaker = new CircuitBreaker({ nowMs: () => 0 })
  const action = vi.fn(() => Promise.reject(new Error('down')))
  await expect(breaker.fire(action, () => 50)).rejects.toThrow('down')
  expect([breaker.state, breaker.retryInMs, vi.getTimerCount()]).toEqual(['open', 50, 0])
  await expect(breaker.fire(action, () => 50)).rejects.toMatchObject({ code: 'EOPENBREAKER' })
  expect(action).toHaveBeenCalledTimes(1)
})

it('keeps no statistics of past calls', async () => {
  const fire = vi.spyOn(Opossum.prototype, 'fire')
  onTestFinished(() => fire.mockRestore())
  const breaker = new CircuitBreaker({ nowMs: () => 0 })
  for (let call = 0; call < 3; call += 1) await breaker.fire(async () => call, Number)
  expect((fire.mock.contexts[0] as Opossum).stats.fires).toBe(0)
})

it('evicts a pristine breaker first, and otherwise the oldest', () => {
  const breakers = new PeerBreakers(2, (peer) => ({ isPristine: peer === 'b' }))
  expect(breakers.of('a')).toBe(breakers.of('a'))
  breakers.of('b')
  breakers.of('c')
  expect([...breakers.keys()]).toEqual(['a', 'c'])
  breakers.of('d')
  expect([...breakers.keys()]).toEqual(['c', 'd'])
})

import { NodosumError } from '@nodosum/kernel'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { inFlight, LaneLedger, newDeliveryCounters } from '../../src/stats/delivery-ledger.ts'

const step = fc.oneof(
  fc.record({ what: fc.constantFrom('accept', 'acceptUntilHandled'), at: fc.constant(0) }),
  fc.record({ what: fc.constantFrom('reject', 'settle', 'handle'), at: fc.nat(40) }),
  fc.record({ what: fc.constant('lose'), at: fc.constant(0) }),
)

const error = new NodosumError('ERR_NODOSUM_CONNECTION_LOST', 'cut')

describe('LaneLedger', () => {
  it('settles every message once, whatever the peer sends', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 80 }), (steps) => {
        const counters = newDeliveryCounters()
        const ledger = new LaneLedger(counters, 2)
        let next = 2
        let accepted = 0
        for (const { what, at } of steps) {
          if (what === 'accept' || what === 'acceptUntilHandled') {
            ledger.accept(next++, what === 'accept' ? 'started' : 'handled', null)
            accepted += 1
          } else if (what === 'reject') ledger.reject(at, error)
          else if (what === 'settle') ledger.settle(at)
          else if (what === 'handle') ledger.handle(at, null)
          else ledger.lose('unknown', error)
          expect(counters.accepted).toBe(accepted)
          expect(inFlight(counters)).toBe(ledger.inFlight)
          expect(ledger.notStarted).toBeGreaterThanOrEqual(0)
          for (const count of Object.values(counters)) expect(count).toBeGreaterThanOrEqual(0)
        }
        ledger.lose('unknown', error)
        expect(ledger.inFlight).toBe(0)
        expect(inFlight(counters)).toBe(0)
      }),
      { numRuns: 2_000 },
    )
  })

  it('counts delivered, rejected and unknown', () => {
    const counters = newDeliveryCounters()
    const ledger = new LaneLedger(counters, 2)
    for (let sequence = 2; sequence <= 11; sequence++) ledger.accept(sequence, 'started', null)
    expect(ledger.reject(4, error)).toBe(true)
    expect(ledger.settle(6)).toBe(true)
    expect(counters).toMatchObject({ accepted: 10, delivered: 4, rejected: 1 })
    expect(ledger.lose('unknown', error)).toEqual([7, 8, 9, 10, 11])
    expect(counters).toMatchObject({ delivered: 4, rejected: 1, unknown: 5 })
  })

  it('counts a durable message once when handled, and does not report its failed attempts', () => {
    const counters = newDeliveryCounters()
    const ledger = new LaneLedger(counters, 2)
    const ended: string[] = []
    const stored = {
      isDurable: true,
      confirmed: () => void ended.push('handled'),
      failed: ({ code }: NodosumError) => void ended.push(code),
    }
    for (let sequence = 2; sequence <= 5; sequence++) ledger.accept(sequence, 'handled', stored)
    ledger.accept(6, 'started', null)
    expect([
      ledger.confirmationOf(2)?.isDurable === true,
      ledger.confirmationOf(6)?.isDurable === true,
      ledger.inFlight,
    ]).toEqual([true, false, 5])
    ledger.settle(3)
    ledger.handle(2, null)
    ledger.reject(4, error)
    expect(ledger.lose('unknown', error)).toEqual([6])
    expect(ended).toEqual(['handled', error.code, error.code, error.code])
    expect(counters).toMatchObject({ accepted: 2, delivered: 1, rejected: 0, unknown: 1 })
    expect([inFlight(counters), ledger.inFlight]).toEqual([0, 0])
  })

  it('keeps its counts consistent when a peer rejects a message twice', () => {
    const counters = newDeliveryCounters()
    const ledger = new LaneLedger(counters, 2)
    for (let sequence = 2; sequence <= 4; sequence++) ledger.accept(sequence, 'started', null)
    expect([ledger.reject(3, error), ledger.reject(3, error)]).toEqual([true, false])
    // Of the three, 2 was delivered, 3 was rejected before, and 4 is rejected ahead of STARTED.
    expect([ledger.reject(4, error), ledger.settle(3), ledger.reject(4, error)]).toEqual([
      true,
      true,
      false,
    ])
    expect(ledger.inFlight).toBe(0)
    expect(ledger.lose('unknown', error)).toEqual([])
    expect(counters).toMatchObject({ accepted: 3, delivered: 1, rejected: 2, unknown: 0 })
  })

  it('counts a message with confirm: handled as delivered when its handler finishes', () => {
    const counters = newDeliveryCounters()
    const ledger = new LaneLedger(counters, 2)
    for (let sequence = 2; sequence <= 6; sequence++)
      ledger.accept(sequence, sequence < 5 ? 'handled' : 'started', null)
    // A synchronous handler's HANDLED frame arrives before STARTED.
    expect(ledger.handle(2, null)).toBe(true)
    expect(ledger.settle(5)).toBe(true)
    expect(counters).toMatchObject({ delivered: 2 })
    expect([ledger.inFlight, ledger.notStarted]).toEqual([3, 1])
    expect(ledger.handle(4, null)).toBe(true)
    expect([ledger.handle(4, null), ledger.handle(5, null), ledger.handle(6, null)]).toEqual([
      false,
      false,
      false,
    ])
    expect(ledger.lose('unknown', error)).toEqual([3, 6])
    expect(counters).toMatchObject({ accepted: 5, delivered: 3, unknown: 2 })
  })

  it('rejects confirmations for messages that are not in flight', () => {
    const ledger = new LaneLedger(newDeliveryCounters(), 2)
    ledger.accept(2, 'started', null)
    expect([ledger.settle(3), ledger.reject(3, error), ledger.reject(1, error)]).toEqual([
      false,
      false,
      false,
    ])
    expect(ledger.settle(2)).toBe(true)
    expect([ledger.settle(1), ledger.reject(2, error)]).toEqual([false, false])
  })

  it('reports the outcome to each waiting caller exactly once', () => {
    const told: string[] = []
    const hear = (name: string) => ({
      confirmed: () => void told.push(`${name} confirmed`),
      failed: ({ message }: Error) => void told.push(`${name} ${message}`),
    })
    const ledger = new LaneLedger(newDeliveryCounters(), 2)
    for (const [index, name] of ['a', 'b', 'c', 'd', 'e'].entries()) {
      ledger.accept(index + 2, index % 2 === 0 ? 'started' : 'handled', hear(name))
    }
    ledger.reject(4, error)
    ledger.handle(3, null)
    ledger.settle(5)
    expect(told).toEqual(['c cut', 'b confirmed', 'a confirmed'])
    ledger.lose('unknown', error)
    expect(told.slice(3)).toEqual(['d cut', 'e cut'])
  })

  it('keeps no entries for finished messages', () => {
    const ledger = new LaneLedger(newDeliveryCounters(), 2)
    for (let sequence = 2; sequence < 1_000; sequence++) {
      ledger.accept(sequence, 'handled', null)
      if (sequence % 2 === 0) ledger.handle(sequence, null)
      expect(ledger.held).toBe(ledger.inFlight + (sequence % 2 === 0 ? 1 : 0))
      ledger.settle(sequence)
      if (sequence % 2 === 1) ledger.handle(sequence, null)
      expect(ledger.held).toBe(0)
    }
  })
})

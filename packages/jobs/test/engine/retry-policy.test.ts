import { type Settlement, type StoredMessage, seededRandom } from '@nodosum/kernel'
import { describe, expect, it } from 'vitest'
import { afterFailure } from '../../src/engine/retry-policy.ts'
import { outboxFields } from '../../src/options.ts'
import type { DeliveryFailure } from '../../src/ports.ts'

const random = seededRandom('redelivery')
const rule = { deliveriesMax: 3, waitMaxMs: 30_000 }
const message = { attempts: 1, failures: [], expiresMs: 1_000_000 }
const threw: DeliveryFailure = {
  atMs: 1_000,
  code: 'ERR_NODOSUM_REMOTE_ERROR',
  message: 'no such product',
  mayHaveRun: true,
  isExcused: false,
}
const noTarget: DeliveryFailure = { ...threw, code: 'ERR_NODOSUM_NO_TARGET', mayHaveRun: false }

function waitOf(settlement: Settlement, atMs: number): number {
  return settlement.kind === 'postponed' ? settlement.dueMs - atMs : Number.NaN
}

describe('the retry policy', () => {
  it('retries within a second by default, and outlasts an outage of six hours', () => {
    const deliveriesMax = outboxFields.deliveriesMax.parse(undefined)
    const defaults = { deliveriesMax, waitMaxMs: outboxFields.redeliveryMaxMs.parse(undefined) }
    const waitsMs = Array.from({ length: deliveriesMax - 1 }, (_, index) => {
      const job = { ...message, attempts: index + 1, expiresMs: 1e9 }
      return waitOf(
        afterFailure(job, threw, defaults, -1e6, { ...random, float: () => 0 }),
        threw.atMs,
      )
    })
    expect(2 * (waitsMs[0] as number)).toBeLessThan(1_000)
    expect(waitsMs.reduce((sum, ms) => sum + ms)).toBeGreaterThan(6 * 3_600_000)
  })

  it('doubles the backoff with each attempt, however long the message has waited', () => {
    for (const [attempts, least] of [
      [1, 100],
      [4, 800],
      [20, 30_000],
    ] as const) {
      const next = afterFailure(
        { ...message, attempts },
        threw,
        { ...rule, deliveriesMax: 25 },
        -100_000,
        random,
      )
      const waitMs = waitOf(next, threw.atMs)
      expect(waitMs).toBeGreaterThanOrEqual(least)
      expect(waitMs).toBeLessThan(least * 2)
    }
    // A message without a receiver is retried more often.
    expect(waitOf(afterFailure(message, noTarget, rule, -100_000, random), 1_000)).toBeLessThan(
      10_000,
    )
    const soon = { ...message, expiresMs: 1_050 }
    expect(waitOf(afterFailure(soon, threw, rule, 0, random), threw.atMs)).toBe(50)
  })

  it('dead-letters a message after deliveriesMax failures, with its failure history', () => {
    let failures: StoredMessage['failures'] = []
    for (const attempts of [1, 2]) {
      const next = afterFailure({ ...message, attempts, failures }, threw, rule, 0, random)
      expect(next).toMatchObject({ kind: 'postponed', attempts })
      if (next.kind === 'postponed') failures = next.failures
    }
    const last = afterFailure({ ...message, attempts: 3, failures }, threw, rule, 0, random)
    expect(last).toMatchObject({ kind: 'dead', reason: threw.code, diedMs: 1_000 })
    expect(last.kind === 'dead' && last.failures).toHaveLength(3)
  })

  it('never counts a missing receiver or a graceful shutdown as an attempt', () => {
    let failures: StoredMessage['failures'] = []
    for (const failure of [noTarget, noTarget, { ...threw, isExcused: true }, noTarget, noTarget]) {
      const next = afterFailure({ ...message, attempts: 3, failures }, failure, rule, 0, random)
      expect(next).toMatchObject({ kind: 'postponed', attempts: 2 })
      if (next.kind === 'postponed') failures = next.failures
    }
    // One entry for each period without a receiver, not for each poll.
    expect(failures.map(({ code }) => code)).toEqual([noTarget.code, threw.code, noTarget.code])
  })
})

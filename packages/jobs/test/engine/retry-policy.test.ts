import { type Settlement, type StoredMessage, seededRandom } from '@nodosum/kernel'
import { describe, expect, it } from 'vitest'
import { afterFailure, isolationOf, markInDoubt } from '../../src/engine/retry-policy.ts'
import { outboxFields } from '../../src/options.ts'
import { crash, inDoubt, noJitter, noTarget, threw, thrown } from '../fixtures.ts'

const random = seededRandom('redelivery')
const rule = { deliveriesMax: 3, waitMaxMs: 30_000 }
const message = { attempts: 1, failures: [], expiresMs: 1_000_000 }

function waitOf(settlement: Settlement, atMs: number): number {
  return settlement.kind === 'postponed' ? settlement.dueMs - atMs : Number.NaN
}

describe('the retry policy', () => {
  it('retries within a second by default, and outlasts an outage of six hours', () => {
    const deliveriesMax = outboxFields.deliveriesMax.parse(undefined)
    const defaults = { deliveriesMax, waitMaxMs: outboxFields.redeliveryMaxMs.parse(undefined) }
    const waitsMs = Array.from({ length: deliveriesMax - 1 }, (_, index) => {
      const job = { ...message, attempts: index + 1, expiresMs: 1e9 }
      return waitOf(afterFailure(job, threw, defaults, -1e6, noJitter), threw.atMs)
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

  it.each([{ isPermanent: true }, { code: 'ERR_NODOSUM_ACL_DENIED' }])(
    'does not retry after %o',
    (failure) => {
      expect(afterFailure(message, { ...threw, ...failure }, rule, 0, random).kind).toBe('dead')
    },
  )

  it.each([0, 60_000])('waits exactly %i ms if the handler asks for it', (retryAfterMs) => {
    expect(waitOf(afterFailure(message, { ...threw, retryAfterMs }, rule, 0, random), 1_000)).toBe(
      retryAfterMs,
    )
  })

  it.each([
    [9, 25, { kind: 'postponed', dueMs: 1_900 }],
    [10, 25, { kind: 'dead' }],
    [10, 100, { kind: 'postponed', dueMs: 2_000 }],
  ])('answers crash %i of a job with %i attempts with %o', (attempts, deliveriesMax, next) => {
    const job = { ...message, attempts, failures: Array(attempts - 1).fill(crash) }
    expect(
      afterFailure(job, { ...threw, ...crash }, { ...rule, deliveriesMax }, 0, noJitter),
    ).toMatchObject(next)
  })

  it.each([
    ['no crash', 0, [thrown, inDoubt], 4],
    ['two crashes', 2, [crash, inDoubt, crash], 3],
    ['one crash since its handler last threw', 1, [crash, thrown, crash], 3],
    ['a replay', 0, [crash, crash], 0],
    ['a crash that leaves one attempt', Number.POSITIVE_INFINITY, [crash], 4],
  ])('gives a job after %s the isolation %d', (_, isolation, failures, attempts) => {
    expect(isolationOf(failures, attempts, 5)).toBe(isolation)
  })

  it('marks a job as in doubt once, without erasing a crash', () => {
    expect(markInDoubt([thrown, crash, inDoubt], 7, inDoubt.message)).toEqual([
      thrown,
      crash,
      { ...inDoubt, atMs: 7 },
    ])
    expect(markInDoubt([crash], 1_000, inDoubt.message)).toEqual([crash, inDoubt])
  })

  it('keeps the last hundred failures', () => {
    const failures = Array.from({ length: 100 }, (_, atMs) => ({ ...thrown, atMs }))
    expect(afterFailure({ ...message, failures }, threw, rule, 0, random).failures).toEqual([
      ...failures.slice(1),
      thrown,
    ])
    expect(markInDoubt(failures, 1_000, inDoubt.message)).toEqual([...failures.slice(1), inDoubt])
  })
})

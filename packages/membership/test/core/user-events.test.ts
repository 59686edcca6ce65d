import type { NodeId } from '@nodosum/kernel'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { UserEvents } from '../../src/core/user-events.ts'
import type { EventUpdate } from '../../src/wire/update.ts'

function event(sequence: number, bootTag = 1): EventUpdate {
  return {
    kind: 'event',
    nodeId: 'a' as NodeId,
    bootTag,
    sequence,
    name: 'n',
    payload: Uint8Array.of(sequence & 255),
  }
}

function handed(events: UserEvents): number[] {
  const found: number[] = []
  for (let next = events.next(); next !== undefined; next = events.next()) found.push(next.sequence)
  return found
}

describe('user events', () => {
  it('are delivered once and in order, whatever their arrival order', async () => {
    await fc.assert(
      fc.property(
        fc.shuffledSubarray(
          Array.from({ length: 20 }, (_, at) => at + 1),
          { minLength: 20 },
        ),
        fc.array(fc.integer({ min: 1, max: 20 })),
        (order, again) => {
          const events = new UserEvents(5_000)
          for (const sequence of [...order, ...again]) events.heard(0, event(sequence))
          expect(handed(events)).toEqual(Array.from({ length: 20 }, (_, at) => at + 1))
        },
      ),
    )
  })

  it('wait 5 s for a missing one, which then counts as lost', () => {
    const events = new UserEvents(5_000)
    events.heard(0, event(1))
    events.heard(0, event(3))
    expect(handed(events)).toEqual([1])
    expect(events.gapDeadlineMs()).toBe(5_000)
    events.expire(4_999)
    expect(handed(events)).toEqual([])
    events.expire(5_000)
    expect(handed(events)).toEqual([3])
    expect(events.lost).toBe(1)
    expect(events.heard(6_000, event(2))).toBe(false)
  })

  it('of a new sender start at the lowest sequence received in the first second', () => {
    const events = new UserEvents(5_000)
    events.heard(0, event(42))
    events.heard(500, event(41))
    events.expire(1_500)
    expect(handed(events)).toEqual([41, 42])
    expect(events.lost).toBe(0)
  })

  it('of a restarted sender start a new sequence', () => {
    const events = new UserEvents(5_000)
    events.heard(0, event(1))
    events.heard(0, event(1, 2))
    expect(handed(events)).toEqual([1, 1])
  })

  it('are buffered up to a limit', () => {
    const events = new UserEvents(5_000)
    events.heard(0, event(1))
    for (let sequence = 3; sequence < 200; sequence += 1) events.heard(0, event(sequence))
    const found = handed(events)
    expect(found.slice(0, 2)).toEqual([1, 3])
    expect(found.at(-1)).toBe(199)
    expect(events.lost).toBe(1)
  })
})

import { parseNodeId } from '@nodosum/kernel'
import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { type Entry, EntryTable } from '../../src/state/entry-table.ts'
import { Handover } from '../../src/state/handover.ts'
import type { Pieces } from '../../src/state/pieces.ts'
import type { StateCounters, StateHost } from '../../src/state/types.ts'

/** A node that has received the value 1 for the key `cart`. */
async function holder() {
  const counters = { received: 0, invalidated: 0 } as StateCounters
  const host = { environment: { access: null } } as unknown as StateHost
  const table = new EntryTable(10, counters)
  const handover = new Handover(host, table, counters, z.number(), {} as Pieces)
  const receive = (peer: string, value: number): Promise<number> =>
    handover.take(
      parseNodeId(peer),
      { values: [['cart', Uint8Array.of(value), true]], busy: [], isLast: false },
      () => true,
    )
  expect(await receive('a', 1)).toBe(1)
  return { table, counters, receive }
}

describe('a second copy of an entry', () => {
  it('discards both, because either may be outdated', async () => {
    const { table, counters, receive } = await holder()
    expect(await receive('b', 2)).toBe(0)
    expect(table.get('cart')).toBeUndefined()
    expect(counters).toEqual({ received: 1, invalidated: 1 })
  })

  it('leaves the first to its running call, and discards it afterwards', async () => {
    const { table, receive } = await holder()
    const entry = table.get('cart') as Entry
    table.lock(entry)
    expect(await receive('b', 2)).toBe(0)
    expect(table.get('cart')).toMatchObject({ value: 1, isLocked: true })
    table.unlock(entry)
    expect(table.get('cart')).toBeUndefined()
  })
})

import { expect, it } from 'vitest'
import { HitLedger } from '../src/redis/hit-ledger.ts'
import { RoomLedger } from '../src/redis/room-ledger.ts'

function receive(sequences: readonly number[]): Promise<void> {
  const ledger = new RoomLedger(1)
  const handle = ledger.handlerFor('lobby')
  const arrived = ledger.waitFor(3)
  for (const sequence of sequences) handle({ sequence, text: '' })
  return arrived
}

it('a round of events fails unless each arrives once and in order', async () => {
  await expect(receive([0, 1, 2])).resolves.toBeUndefined()
  await expect(receive([0, 1])).rejects.toThrow('only 2 of 3')
  await expect(receive([0, 1, 1])).rejects.toThrow('event 1 instead of 2')
  await expect(receive([0, 2, 1])).rejects.toThrow('event 2 instead of 1')
})

it('a round of increments fails if one is counted locally or twice', () => {
  const ledger = new HitLedger()
  expect(ledger.settle([[[1, 3]], [[2]]])).toBe(3)
  expect(() => ledger.settle([[[4]], [[1]]])).toThrow('1 hits instead of 4')
  expect(() => ledger.settle([[[4]], [[6]]])).toThrow('6 hits instead of 5')
})

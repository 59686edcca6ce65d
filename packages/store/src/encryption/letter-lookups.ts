import type { DeadLetter, MessageStore } from '@nodosum/kernel'
import { batchLimits, WriteBatcher } from '../write-batcher.ts'

/** Returns a function that finds a dead letter by position. Concurrent calls share the pages that they read. */
export function letterLookups(
  store: MessageStore,
): (position: number) => Promise<DeadLetter | undefined> {
  const batcher = new WriteBatcher(async (positions: readonly number[]) => {
    const found = new Map<number, DeadLetter>()
    for (let left = positions; left.length > 0;) {
      const after = Math.min(...left) - 1
      const near = left.filter((position) => position <= after + batchLimits.items)
      const page = await store.deadLetters({}, { after, limit: Math.max(...near) - after })
      for (const letter of page) found.set(letter.position, letter)
      const last = page.at(-1)?.position ?? Number.POSITIVE_INFINITY
      left = left.filter((position) => position > last)
    }
    return positions.map((position) => found.get(position))
  })
  return (position) => batcher.add(position)
}

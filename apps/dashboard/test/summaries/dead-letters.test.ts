import { describe, expect, it } from 'vitest'
import { errorOf, type Letter, letterGroups } from '../../src/cluster/letter-groups.ts'
import { deadLettersSummary } from '../../src/summaries/dead-letters.ts'
import { recordCluster } from '../recorded-cluster.ts'

const { letters } = recordCluster('failed', 6)

describe('dead letters', () => {
  it('are counted in a sentence that names missing nodes', () => {
    expect(deadLettersSummary({ letters, next: null, silent: {} })).toBe(
      'Seven dead letters are waiting to be replayed or deleted.',
    )
    expect(deadLettersSummary({ letters, next: '7@shop-1', silent: {} })).toMatch(
      /^More than seven/,
    )
    const silent = { 'shop-2': 'it does not answer' }
    const none = deadLettersSummary({ letters: [], next: null, silent })
    expect(none).toMatch(/^It is unknown .* Excludes shop-2 \(it does not answer\)\.$/)
  })

  it('are grouped by error, newest first', () => {
    const groups = letterGroups(letters)
    expect(groups.map(({ what }) => what)).toEqual(['mail', 'shop/placed'])
    expect(groups[1]?.letters).toEqual(letters.slice(0, 5).reverse())
    expect(errorOf(groups[0]?.letters[0] as Letter)).toBe('nobody ran mail in time')
  })
})

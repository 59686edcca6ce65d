import { describe, expect, it } from 'vitest'
import { KeyIndex } from '../../src/topics/key-index.ts'

function triples<Part>(parts: Part[]): Part[][] {
  return parts.flatMap((a) => parts.flatMap((b) => parts.map((c) => [a, b, c])))
}

describe('KeyIndex', () => {
  it('finds exactly the matching patterns, even if parts are empty or look like separators', () => {
    const parts = ['', 'a', ':', '1:a']
    const entries = triples([...parts, null]).map((pattern, id) => ({ pattern, id }))
    const index = new KeyIndex<(typeof entries)[number]>()
    for (const entry of entries) index.add(entry)
    for (const key of triples(parts)) {
      const matching = entries.filter(({ pattern }) =>
        pattern.every((part, at) => part === null || part === key[at]),
      )
      expect(index.match(key).sort((a, b) => a.id - b.id)).toEqual(matching)
    }
  })

  it.each([1, 2, 3])('deletes %i entries with the same pattern one by one', (length) => {
    const entries = Array.from({ length }, (_, id) => ({ pattern: ['eu'], id }))
    const index = new KeyIndex()
    for (const entry of entries) index.add(entry)
    const matched = index.match(['eu'])
    for (const entry of entries) {
      index.delete({ pattern: ['eu'] })
      expect(index.isEmpty).toBe(false)
      index.delete(entry)
      expect(index.all()).toEqual(entries.slice(entry.id + 1))
    }
    expect(index.isEmpty).toBe(true)
    expect(matched).toEqual(entries)
  })
})

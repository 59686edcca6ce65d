import { describe, expect, it } from 'vitest'
import { type Entry, EntryTable } from '../../src/state/entry-table.ts'
import { newCounters } from './fake-host.ts'

function fullTable() {
  const counters = newCounters()
  const table = new EntryTable(3, counters)
  const add = (key: string): Entry => Object.assign(table.add(key) as Entry, { isLoaded: true })
  const entries = { a: add('a'), b: add('b'), c: add('c') }
  const kept = (): string =>
    Object.keys(entries)
      .filter((key) => table.get(key))
      .join('')
  return { table, counters, entries, kept }
}

describe('EntryTable', () => {
  it.each([
    ['a', ['ac', 'a', '']],
    ['b', ['bc', 'b', '']],
    ['c', ['bc', 'c', '']],
  ] as const)('evicts %s last if it was used last', (key, stages) => {
    const { table, counters, entries, kept } = fullTable()
    table.lock(entries[key])
    table.unlock(entries[key])
    for (const stage of stages) {
      table.add(`new-${stage}`)
      expect(kept()).toBe(stage)
    }
    expect([table.size, counters.evicted]).toEqual([3, 3])
  })

  it('never evicts a locked entry', () => {
    const { table, entries, kept } = fullTable()
    for (const entry of Object.values(entries)) table.lock(entry)
    expect(table.add('d')).toBeNull()
    table.unlock(entries.b)
    expect(table.add('d')).not.toBeNull()
    expect([kept(), table.locked]).toEqual(['ac', 2])
  })

  it('keeps an invalidated entry until it is unlocked, and counts it once', () => {
    const { table, counters, entries, kept } = fullTable()
    table.lock(entries.a)
    table.invalidateWhere(({ key }) => key !== 'c')
    table.invalidate(entries.a)
    expect(kept()).toBe('ac')
    table.unlock(entries.a)
    expect([kept(), counters.invalidated]).toEqual(['c', 2])
  })
})

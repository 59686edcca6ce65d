import { parseNodeId } from '@nodosum/kernel'
import { describe, expect, it } from 'vitest'
import { chooseHubs, hubTags } from '../../src/core/hub-choice.ts'

type Member = Parameters<typeof chooseHubs>[0][number]

const membersOf = (length: number, tags = hubTags(), prefix = 'shop'): Member[] =>
  Array.from({ length }, (_, at) => ({
    nodeId: parseNodeId(`${prefix}-${at}`),
    state: 'alive',
    tags,
  }))

describe('the hubs', () => {
  it.each([
    [0, 0],
    [1, 1],
    [3, 2],
    [7, 2],
    [8, 3],
    [100, 6],
    [1_000, 9],
  ])('among %i members are %i, in whatever order the members are known', (size, count) => {
    const members = membersOf(size)
    expect(chooseHubs(members)).toHaveLength(count)
    expect(chooseHubs(members.toReversed())).toEqual(chooseHubs(members))
  })

  it('are the same in every release', () => {
    expect(chooseHubs(membersOf(16))).toEqual(['shop-5', 'shop-6', 'shop-4', 'shop-12'])
  })

  it('serve members with relay: false, but not those without the option', () => {
    const offering = membersOf(5)
    const spokes = membersOf(11, hubTags({ relay: false }), 'spoke')
    const hubs = chooseHubs([...offering, ...spokes, ...membersOf(100, {}, 'plain')])
    expect(hubs.map((hub) => hub.split('-')[0])).toEqual(['shop', 'shop', 'shop', 'shop'])
    expect(chooseHubs(spokes)).toEqual([])
  })

  it.each([
    ['suspect', 0],
    ['draining', 1],
    ['failed', 1],
    ['left', 1],
  ] as const)('of which one is %s change by %i', (state, changes) => {
    const members = membersOf(100)
    const before = chooseHubs(members)
    const after = chooseHubs(
      members.map((one) => (one.nodeId === before[0] ? { ...one, state } : one)),
    )
    expect(after).toHaveLength(6)
    expect(after.slice(0, 6 - changes)).toEqual(before.slice(changes))
  })
})

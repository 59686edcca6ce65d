import { describe, expect, it } from 'vitest'
import { rendezvousOwner, shareOf } from '../../src/routing/rendezvous.ts'

const nodes = ['a', 'b', 'c', 'd', 'e']

// If these values change, the nodes of two releases disagree about owners during a rolling upgrade.
describe('rendezvous hashing', () => {
  it.each([
    ['', 'd', 2872998923],
    ['cart', 'd', 3312403441],
    ['sku-1', 'd', 3228710359],
    ['sku-2', 'e', 1363544162],
    ['sku-3', 'b', 3744861603],
    ['größe', 'c', 419985943],
    ['购物车', 'c', 3605419914],
    ['🛒', 'd', 761384100],
  ])('gives the key "%s" to node %s in every release', (key, owner, hash) => {
    expect(rendezvousOwner(key, nodes)).toBe(owner)
    expect(shareOf(key) * 2 ** 32).toBe(hash)
  })

  it('prefers the lower of two ids whose weights collide', () => {
    const colliding = ['node-1cercf', 'node-hv7itt']
    expect(rendezvousOwner('cart', colliding)).toBe(colliding[0])
    expect(rendezvousOwner('cart', colliding.toReversed())).toBe(colliding[0])
  })

  it('ignores the order of the nodes, and treats a lone surrogate as the receiver decodes it', () => {
    for (let index = 0; index < 20; index++)
      expect(rendezvousOwner(`${index}\ud800`, nodes)).toBe(
        rendezvousOwner(`${index}\ufffd`, nodes.toReversed()),
      )
  })
})

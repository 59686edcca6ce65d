import { contract, ownerOf, request } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { expect, it } from 'vitest'
import { z } from 'zod'

const carts = contract('carts', {
  owner: request({ input: z.null(), output: z.string(), idempotent: true }),
})

it.each([12_000, 15_000])(
  'an idempotent request with a timeout of %i ms fails over from an unresponsive owner',
  async (timeoutMs) => {
    await using cluster = await createTestCluster({
      nodes: ['a', 'b', 'c'],
      time: 'virtual',
      options: (id) => ({ applications: id === 'a' ? [] : [carts.implement({ owner: () => id })] }),
    })
    const options = { to: ownerOf('cart-1'), timeoutMs }
    const ask = () => cluster.run(cluster.node('a').request(carts.owner, null, options))
    const owner = await ask()
    cluster.pause(owner)
    expect(await ask()).toBe(owner === 'b' ? 'c' : 'b')
    cluster.resume(owner)
  },
)

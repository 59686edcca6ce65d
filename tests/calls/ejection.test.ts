import { nearest } from 'nodosum'
import { expect, it } from 'vitest'
import { kinds, servers, shop } from './servers.ts'

const ids = ['a', 'b', 'c']
const fail = () => Promise.reject(new Error('no database'))

it.each(kinds)(
  'a node that fails each %s at once gets only probes until it recovers',
  async (kind) => {
    let isBroken = true
    const { runs, calls, failures, shareOf } = await servers(ids, ({ node, sleep }) =>
      isBroken && node === 'a' ? fail() : sleep(300),
    )
    await failures(300, calls[kind], 30)
    expect(shareOf('a')).toBeLessThan(0.08)
    isBroken = false
    await failures(200, calls[kind], 30)
    runs.length = 0
    await failures(150, calls[kind], 30)
    expect(shareOf('a')).toBeGreaterThan(0.22)
  },
)

it('two broken nodes of three are both ejected, also at one call a second', async () => {
  const { calls, failures } = await servers(ids, ({ node }) => node !== 'c' && fail())
  await failures(100, calls.request, 1_000)
  expect((await failures(100, calls.request, 1_000)).length).toBeLessThan(22)
})

it.each([1, 2])('nodes that all fail one call in %i keep their shares', async (every) => {
  let count = 0
  const { calls, failures, shareOf } = await servers(ids, () => ++count % every === 0 && fail())
  await failures(600, calls.request, 20)
  expect(Math.min(...ids.map(shareOf))).toBeGreaterThan(0.25)
})

it('declared errors eject no node', async () => {
  const { calls, failures, shareOf } = await servers(ids, ({ node }) => {
    if (node === 'a') throw shop.write.error('SOLD', null)
  })
  expect(new Set(await failures(300, calls.request, 20))).toEqual(new Set(['SOLD']))
  expect(shareOf('a')).toBeGreaterThan(0.25)
})

it('nearest() prefers this node, and otherwise shares calls among equally near ones', async () => {
  const { cluster, web, runs, failures, shareOf } = await servers(ids, ({ sleep }) => sleep(200))
  await cluster.advance(10_000)
  await failures(90, () => web.request(shop.write, null, { to: nearest() }))
  expect(Math.min(...ids.map(shareOf))).toBeGreaterThan(0.3)
  runs.length = 0
  await failures(90, () => cluster.node('b').request(shop.write, null, { to: nearest() }))
  expect(shareOf('b')).toBe(1)
})

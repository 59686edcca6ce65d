import { anyNode } from 'nodosum'
import { expect, it } from 'vitest'
import { kinds, noBudget, servers, shop } from './servers.ts'

const old = (count: number) => Array.from({ length: count }, (_, index) => `old-${index}`)

it.each(kinds)(
  'a %s finds the one node that has its method, and later ones go straight there',
  async (kind) => {
    const { cluster, runs, calls, failures } = await servers(
      [...old(9), 'new'],
      undefined,
      noBudget,
    )
    expect(await failures(60, calls[kind], 50)).toEqual([])
    await cluster.advance(500)
    expect(runs).toHaveLength(60)
    const refused = old(9).map((id) => cluster.node(id).metrics().applications.shop?.received)
    expect(refused).toEqual(old(9).map(() => 1))
  },
)

it.each(kinds.filter((kind) => kind !== 'message'))(
  'a %s that no node can handle fails at once',
  async (kind) => {
    const { cluster, calls } = await servers(old(3))
    for (const _ of [1, 2])
      await expect(cluster.run<unknown>(calls[kind](), { withinMs: 100 })).rejects.toMatchObject({
        code: 'ERR_NODOSUM_NO_HANDLER',
        message: expect.stringContaining('available methods: other'),
      })
  },
)

it('a call stays with a canary that lacks its method', async () => {
  const { web, failures } = await servers(['old', 'new'])
  const to = anyNode({ canary: { tags: { id: 'old' }, share: 0.5 } })
  expect(
    (await failures(200, () => web.request(shop.write, null, { to }), 10)).length,
  ).toBeGreaterThan(80)
})

it('idempotent requests leave a killed node without a budget', async () => {
  const { cluster, web, failures } = await servers(['a', 'b'], ({ sleep }) => sleep(100), noBudget)
  cluster.scheduler.after(50, () => void cluster.kill('a'))
  expect(await failures(200, () => web.request(shop.read, null, { timeoutMs: 20_000 }))).toEqual([])
})

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it, type TestContext } from 'vitest'
import { settled } from '../../tools/test-support/src/settled.ts'
import { ask, type Shop, startShop, stateOf, uriOf } from '../security/trusted-shop.ts'
import { until } from '../support/start-nodes.ts'

const access = { rules: [{ application: 'nodosum.admin', from: ['a'] }] }

/** Only a may remove members. c has no rules, so only the others can stop it. */
const start = (context: TestContext) =>
  startShop(context, (nodeId, directory) => ({
    audit: { file: join(directory, `${nodeId}.log`) },
    ...(nodeId !== 'c' && { access }),
  }))

const removalsIn = ({ directory }: Shop, nodeId: string): string =>
  readFileSync(join(directory, `${nodeId}.log`), 'utf8')
    .split('\n')
    .filter((line) => line.includes('member.remove'))
    .join('\n')

describe.concurrent('under a rule for nodosum.admin', () => {
  it('a node with the right removes a running member, and both audit it', async (context) => {
    const shop = await start(context)
    const { a, b, c } = shop
    a.removeMember('b')
    expect((await b.closed).error).toMatchObject({ code: 'ERR_NODOSUM_REMOVED' })
    await until(() => [a, c].every((node) => stateOf(node, 'b') === 'left'))
    expect(removalsIn(shop, 'b')).toContain(uriOf('a'))
    await until(() => removalsIn(shop, 'a').includes('allow'))
  })

  it('a node without the right removes no member, whatever its own rules are', async (context) => {
    const shop = await start(context)
    const { a, b, c } = shop
    const kinds: string[] = []
    a.on('member', ({ kind }) => void kinds.push(kind))
    expect(() => b.removeMember('a')).toThrow(
      expect.objectContaining({ code: 'ERR_NODOSUM_ACL_DENIED' }),
    )
    c.removeMember('b')
    await settled([a, b, c])
    await until(() => removalsIn(shop, 'b').includes(uriOf('c')))
    expect(removalsIn(shop, 'b')).not.toContain('"allow"')
    expect(kinds).not.toContain('left')
    expect(await ask(c, 'b')).toBe('ok')
  })

  it('a node without the right does not end a member by revoking it', async (context) => {
    const { a, b, c } = await start(context)
    const refutations = () => b.metrics().membership.refutations
    const before = refutations()
    await c.reconfigure({ revoked: { nodeIds: ['b'] } })
    await until(() => refutations() > before)
    expect(await ask(a, 'b')).toBe('ok')
  })
})

describe('under a rule, a member that cannot be asked', () => {
  const startVirtual = () =>
    createTestCluster({ nodes: ['a', 'b', 'c'], options: { access }, time: 'virtual', seed: 5 })

  it('has left on all nodes once it has failed', async () => {
    await using cluster = await startVirtual()
    cluster.pause('c')
    cluster.node('a').removeMember('c')
    await cluster.advance(500)
    expect(stateOf(cluster.node('b'), 'c')).toBe('alive')
    await cluster.advance(60_000)
    expect(stateOf(cluster.node('b'), 'c')).toBe('left')
  })

  it('is asked when it returns', async () => {
    await using cluster = await startVirtual()
    const { closed } = cluster.node('c')
    cluster.pause('c')
    await cluster.advance(60_000)
    cluster.node('a').removeMember('c')
    cluster.resume('c')
    expect((await cluster.run(closed)).error).toMatchObject({ code: 'ERR_NODOSUM_REMOVED' })
  })
})

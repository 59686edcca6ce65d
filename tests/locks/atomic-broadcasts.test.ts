import { join } from 'node:path'
import { contract, message, type Node, type NodeOptions } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { settled } from '../../tools/test-support/src/settled.ts'
import { scratch, startNode, until } from '../support/start-nodes.ts'

const prices = contract('prices', { changed: message({ payload: z.object({ tea: z.number() }) }) })

/** Starts three voters that handle price changes. `options` has overrides by node id. */
async function startShops(options: Record<string, Partial<NodeOptions>> = {}) {
  const directory = scratch()
  const seen: string[] = []
  const start = (nodeId: string): Promise<Node> =>
    startNode({
      nodeId,
      profile: 'development',
      developmentDirectory: join(directory, 'dev'),
      dataDirectory: join(directory, nodeId),
      voters: ['a', 'b', 'c'],
      layers: { quorum: { timeoutMs: 8_000 } },
      applications: [
        prices.implement({ changed: ({ tea }) => void seen.push(`${nodeId} ${tea}`) }),
      ],
      ...options[nodeId],
    })
  const nodes = (await Promise.all(['a', 'b', 'c'].map(start))) as [Node, Node, Node]
  await settled(nodes)
  const run = 'prices'
  await until(() => nodes.every((node) => node.application(run).nodes().length === 3))
  return { nodes, seen }
}

describe('an atomic broadcast', () => {
  it('is handled once by every member, and leaves nothing behind', async () => {
    const { nodes, seen } = await startShops()
    const [a, b] = nodes
    const all = { members: ['a', 'b', 'c'], awaited: [] }
    expect(await a.broadcastAtomic(prices.changed, { tea: 5 }, { deadlineMs: 30_000 })).toEqual(all)
    expect(await b.broadcastAtomic(prices.changed, { tea: 6 }, { deadlineMs: 30_000 })).toEqual(all)
    await until(() => seen.length >= 6)
    await until(() => nodes.every((node) => node.metrics().stored?.pending === 0))
    expect(seen.sort()).toEqual(['a 5', 'a 6', 'b 5', 'b 6', 'c 5', 'c 6'])
    expect(nodes.map((node) => node.metrics().tables.held_messages?.entries)).toEqual([0, 0, 0])
  })

  it('is handled by no member if one cannot store it, and the error names that member', async () => {
    const { nodes, seen } = await startShops({ c: { dataDirectory: undefined } })
    await expect(nodes[0].broadcastAtomic(prices.changed, { tea: 5 })).rejects.toMatchObject({
      code: 'ERR_NODOSUM_TX_ABORTED',
      message: expect.stringContaining(
        'c: the member has no durable store: set its option dataDirectory',
      ),
      details: { node: 'c', reason: 'ERR_NODOSUM_CONFIG_INVALID' },
    })
    await until(() => nodes.every((node) => (node.metrics().stored?.pending ?? 0) === 0))
    expect(seen).toEqual([])
    const some = { to: ['a', 'b'] }
    expect(await nodes[0].broadcastAtomic(prices.changed, { tea: 6 }, some)).toMatchObject({
      members: ['a', 'b'],
    })
    await until(() => seen.length === 2)
  })
})

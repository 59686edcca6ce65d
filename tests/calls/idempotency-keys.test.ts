// @module-tag ci
import { join } from 'node:path'
import { contract, type Node, type NodeOptions, request } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { settled } from '../../tools/test-support/src/settled.ts'
import { requireAbilities } from '../../tools/test-support/src/system-programs.ts'
import { ready, startMember } from '../support/member-process.ts'
import { cluster, scratch, startNode, until } from '../support/start-nodes.ts'

const shop = contract('shop', {
  order: request({ input: z.object({ sku: z.string() }), output: z.string() }),
})
const atLeastOnce = { guarantee: 'at-least-once', idempotencyKey: 'order-17' } as const

describe.each(['quic', 'h2'] as const)('over %s, an idempotency key', (transport) => {
  it('gives concurrent requests from all nodes one effect and one reply', async () => {
    const developmentDirectory = scratch()
    const orders: string[] = []
    const start = (nodeId: string): Promise<Node> =>
      startNode({
        ...{ profile: 'development', developmentDirectory, transport, nodeId },
        applications: [
          shop.implement({
            order: async ({ sku }, { idempotencyKey }) => {
              orders.push(`${sku} ${idempotencyKey}`)
              // Yield, so that the duplicates arrive while the handler is running.
              await new Promise((resolve) => setImmediate(resolve))
              return `number ${orders.length} by ${nodeId}`
            },
          }),
        ],
      })
    const nodes = await Promise.all(['shop-1', 'shop-2', 'shop-3'].map(start))
    await settled(nodes)
    await until(() => nodes.every((node) => node.application('shop').nodes().length === 3))
    const keys = Array.from({ length: 20 }, (_, index) => `order-${index}`)
    const answers = await Promise.all(
      keys.map((idempotencyKey) =>
        Promise.all(
          nodes.map((node) => node.request(shop.order, { sku: 'tea' }, { idempotencyKey })),
        ),
      ),
    )
    expect(answers.map((each) => new Set(each).size)).toEqual(keys.map(() => 1))
    expect(orders.sort()).toEqual(keys.map((key) => `tea ${key}`).sort())
    // Keys have different owners, so the work is spread across nodes.
    expect(new Set(answers.map(([answer]) => answer?.split(' by ')[1])).size).toBeGreaterThan(1)
  })

  it('still deduplicates after the receiver is killed and the sender restarts', async () => {
    if (transport === 'quic') requireAbilities('binding of QUIC')
    const directory = scratch()
    const common = {
      profile: 'development',
      developmentDirectory: join(directory, 'dev'),
      transport,
      // By default, a session is retained for a minute after its peer is declared failed.
      layers: { streams: { retentionMs: 0 } },
    } as const
    const plan = (nodeId: string): Omit<NodeOptions, 'cluster'> => ({
      ...common,
      nodeId,
      dataDirectory: join(directory, nodeId),
    })
    const receiver = startMember({ ...plan('receiver'), cluster })
    await ready(receiver)
    const sender = await startNode(plan('sender'))
    const deliver = async (from: Node, payload: string): Promise<void> => {
      await from.application('work').send('receiver', payload, atLeastOnce)
      await until(() => from.metrics().stored?.pending === 0, 60_000)
    }
    await deliver(sender, 'tea')
    expect(receiver.facts).toContainEqual({ handled: 'tea' })
    receiver.kill('SIGKILL')
    expect(await receiver.ended).toBe('SIGKILL')

    const again = startMember({ ...plan('receiver'), cluster })
    await ready(again)
    await deliver(sender, 'tea')
    await sender.close()
    const restarted = await startNode(plan('sender'))
    await deliver(restarted, 'tea')
    // Messages are ordered, so this one proves that the earlier ones arrived.
    await restarted.application('work').send('receiver', 'last', { confirm: 'handled' })
    await until(() => again.facts.some((fact) => 'handled' in fact))
    expect(again.facts.filter((fact) => 'handled' in fact)).toEqual([{ handled: 'last' }])
    await deliver(restarted, 'jam')
    expect(await restarted.deadLetters.list()).toMatchObject([
      { reason: 'ERR_NODOSUM_IDEMPOTENCY_KEY_REUSED' },
    ])
  })
})

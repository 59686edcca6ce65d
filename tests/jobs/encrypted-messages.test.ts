// @module-tag ci
import { randomBytes } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { contract, type KeyProvider, message, type Node, type NodeOptions } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { settled } from '../../tools/test-support/src/settled.ts'
import { rejection, scratch, startNode, until } from '../support/start-nodes.ts'

const payload = z.object({ card: z.string() })
const shop = contract('shop', { paid: message({ payload, guarantee: 'at-least-once' }) })
const planted = { card: 'planted-4711' }

/** Returns a provider with a single key. */
function keyOf(id: string): KeyProvider {
  const secret = randomBytes(32)
  return { current: () => ({ id, secret }), byId: (asked) => (asked === id ? secret : null) }
}

function buildOptions(): (nodeId: string) => Omit<NodeOptions, 'cluster'> {
  const directory = scratch()
  return (nodeId) => ({
    profile: 'development',
    developmentDirectory: join(directory, 'development'),
    dataDirectory: join(directory, nodeId),
    nodeId,
  })
}

const storeOf = (node: Node) => node.health().checks.find(({ name }) => name === 'store')

describe('stored messages with payloadKeys', () => {
  it('are encrypted on disk, stay pending while health reports a missing key, and are delivered once it returns', async () => {
    const planOf = buildOptions()
    const payloadKeys = keyOf('2026-12')
    const sender = await startNode({ ...planOf('a'), payloadKeys })
    await sender.send(shop.paid, planted, { headers: { card: planted.card } })
    await sender.close()
    const { dataDirectory = '' } = planOf('a')
    const files = readdirSync(dataDirectory).map((file) => readFileSync(join(dataDirectory, file)))
    expect(Buffer.concat(files).includes('2026-12')).toBe(true)
    expect(Buffer.concat(files).includes(planted.card)).toBe(false)

    const handled: unknown[] = []
    const applications = [shop.implement({ paid: (given) => void handled.push(given) })]
    const keyless = await startNode({ ...planOf('a'), applications })
    await until(() => storeOf(keyless)?.status === 'degraded')
    expect(storeOf(keyless)?.detail).toContain('ERR_NODOSUM_PAYLOAD_KEY_MISSING')
    expect(storeOf(keyless)?.detail).toContain('2026-12')
    expect(keyless.metrics().stored).toMatchObject({ pending: 1, dead: 0 })
    await keyless.close()
    expect(handled).toEqual([])

    const node = await startNode({ ...planOf('a'), applications, payloadKeys })
    await until(() => node.metrics().stored?.pending === 0)
    expect(handled).toEqual([planted])
    expect(storeOf(node)?.status).toBe('ok')
  })

  it('are listed as dead letters in full with the key, and in part without it', async () => {
    const planOf = buildOptions()
    const payloadKeys = keyOf('k1')
    const applications = [
      shop.implement({
        paid: () => {
          throw new Error('refused')
        },
      }),
    ]
    const layers = { messaging: { redeliveryMaxMs: 100 } }
    const node = await startNode({ ...planOf('a'), applications, payloadKeys, layers })
    const messageId = await node.send(shop.paid, planted, { deliveriesMax: 1 })
    await until(() => node.metrics().stored?.dead === 1)
    expect(await node.deadLetters.read(String(messageId))).toMatchObject({
      method: 'paid',
      payload: planted,
      failures: [{ message: expect.stringContaining('refused') }],
    })
    await node.close()

    const keyless = await startNode(planOf('a'))
    expect(await keyless.deadLetters.list()).toMatchObject([
      { messageId, application: 'shop', method: null, missingKey: 'k1', headers: {} },
    ])
    await expect(keyless.deadLetters.read(String(messageId))).rejects.toMatchObject({
      code: 'ERR_NODOSUM_PAYLOAD_KEY_MISSING',
      message: expect.stringContaining('k1'),
    })
  })

  it('are handed off during a drain only to nodes that also encrypt', async () => {
    const planOf = buildOptions()
    const payloadKeys = keyOf('k1')
    const plain = await startNode(planOf('plain'))
    const leaving = await startNode({ ...planOf('leaving'), payloadKeys })
    await settled([plain, leaving])
    await leaving.send(shop.paid, planted)
    expect(await leaving.drain({ deadlineMs: 1_000 })).toMatchObject({ stored: 1 })
    await leaving.close()

    const heir = await startNode({ ...planOf('heir'), payloadKeys: keyOf('k2') })
    const next = await startNode({ ...planOf('next'), payloadKeys })
    await settled([plain, heir, next])
    await next.send(shop.paid, planted)
    expect(await next.drain()).toMatchObject({ stored: 0 })
    expect(heir.metrics().stored).toMatchObject({ pending: 1 })
    expect(plain.metrics().stored?.pending ?? 0).toBe(0)
  })

  it('require a valid key provider', async () => {
    const error = await rejection({ ...buildOptions()('a'), payloadKeys: { current: 'k1' } })
    expect(error.message).toContain('payloadKeys: must have the methods current and byId')
  })
})

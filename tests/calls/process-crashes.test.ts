// @module-tag ci

import { anyNode, type Node, ownerOf } from 'nodosum'
import { createTestCluster, type TestCluster } from 'nodosum/testing'
import { describe, expect, it } from 'vitest'

const ids = ['a', 'b', 'c', 'd', 'e']

/** Starts nodes whose handlers reply with their node id, but never reply to `poison`. */
async function startShops(seed = 1): Promise<{ cluster: TestCluster; poisoned: string[] }> {
  const poisoned: string[] = []
  const cluster = await createTestCluster({
    nodes: ['client', ...ids],
    time: 'virtual',
    seed,
    applications: (node: Node): void => {
      if (node.id === 'client') return
      node.application('shop').onRequest((what) => {
        if (what !== 'poison') return node.id
        poisoned.push(node.id)
        return new Promise(() => undefined)
      })
    },
  })
  // Wait until every port has been probed.
  await cluster.advance(10_000)
  return { cluster, poisoned }
}

describe('when a process dies', () => {
  it('its in-flight idempotent request is retried once, so a poison request does not kill a third process', async () => {
    // The request is hedged after 2.4 s of silence, and the crash is detected 1 to 5 s after it happens. So the
    // process dies long before the retry, just before it, or while it is in flight.
    for (const diesAfterMs of [0, 1_660, 2_500]) {
      for (const seed of [1, 2, 3, 4, 5]) {
        const { cluster, poisoned } = await startShops(seed)
        await using _ = cluster
        const shop = cluster.node('client').application('shop')
        let error: unknown = null
        shop.request(anyNode(), 'poison', { idempotent: true }).catch((why: unknown) => {
          error = why
        })
        const diesAtMs: number[] = []
        const endMs = cluster.nowMs() + 5_100
        for (let killed = 0; error === null && cluster.nowMs() < endMs;) {
          await cluster.advance(10)
          while (diesAtMs.length < poisoned.length) diesAtMs.push(cluster.nowMs() + diesAfterMs)
          while (cluster.nowMs() >= (diesAtMs[killed] ?? Number.POSITIVE_INFINITY)) {
            await cluster.kill(poisoned[killed++] ?? '')
          }
        }
        expect(poisoned).toHaveLength(2)
        expect(error).toMatchObject({
          code: expect.stringMatching(/DELIVERY_UNKNOWN|REQUEST_TIMEOUT/),
          message: expect.stringMatching(
            `the process of ${poisoned[0]} (may have )?exited while handling this request`,
          ),
          details: { ended: poisoned[0] },
        })
      }
    }
  })

  it('idempotent requests to its keys are answered by the next owners, with default options', async () => {
    const { cluster } = await startShops()
    await using _ = cluster
    const shop = cluster.node('client').application('shop')
    const ask = (key: string): Promise<unknown> =>
      shop.request(ownerOf(key), key, { idempotent: true })
    const keys = Array.from({ length: 50 }, (_, each) => `key ${each}`)
    const before = await cluster.run(Promise.all(keys.map(ask)))
    await cluster.kill('c')
    const after = await cluster.run(Promise.all(keys.map(ask)))
    expect(before).toContain('c')
    expect(after).not.toContain('c')
  })

  it('its unhandled messages are reported within seconds', async () => {
    const { cluster } = await startShops()
    await using _ = cluster
    const client = cluster.node('client')
    const undelivered: string[] = []
    client.on('undelivered', ({ messageId }) => undelivered.push(messageId))
    await cluster.run(client.application('shop').request('c', 'tea'))
    await cluster.kill('c')
    const killedMs = cluster.nowMs()
    const sent = await cluster.run(client.application('shop').send('c', 'tea'))
    await cluster.until('the message is reported', () => undelivered.length > 0)
    expect(undelivered).toEqual([sent])
    expect(cluster.nowMs() - killedMs).toBeLessThan(5_000)
  })

  it('together with its host, messages wait as long as in a partition', async () => {
    const { cluster } = await startShops()
    await using _ = cluster
    const client = cluster.node('client')
    const heard: unknown[] = []
    cluster
      .node('c')
      .application('shop')
      .onMessage((payload) => void heard.push(payload))
    await cluster.run(client.application('shop').send('c', 1, { confirm: 'handled' }))
    cluster.partition(['c'], ['client', 'a', 'b', 'd', 'e'])
    await cluster.run(client.application('shop').send('c', 2))
    await cluster.advance(40_000)
    cluster.heal()
    await cluster.until('the message arrives', () => heard.length === 2)
  })
})

describe('when two processes are alive but unresponsive', () => {
  it('an idempotent request is sent to no third one', async () => {
    const { cluster, poisoned } = await startShops()
    await using _ = cluster
    const shop = cluster.node('client').application('shop')
    const request = shop.request(anyNode(), 'poison', { idempotent: true })
    const failed = expect(request).rejects.toMatchObject({ details: { attempts: 2 } })
    for (const count of [1, 2]) {
      await cluster.until('a handler runs', () => poisoned.length === count)
      cluster.pause(poisoned.at(-1) as string)
    }
    await cluster.run(failed)
    expect(new Set(poisoned).size).toBe(2)
  })
})

// @module-tag ci
import { join } from 'node:path'
import { openSqliteStore } from '@nodosum/store'
import { contract, message, type Node, type NodeOptions } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { scratch, startNode, until } from '../support/start-nodes.ts'

const mail = contract('mail', {
  send: message({ payload: z.string(), guarantee: 'at-least-once' }),
})
const text = 'x'.repeat(1_000)
const full = { code: 'ERR_NODOSUM_STORE_FULL' }
const store = { bytesMax: 1_048_576 }

/** Starts nodes of one cluster, each with a small store. */
function cluster(): (nodeId: string, options?: Partial<NodeOptions>) => Promise<Node> {
  const directory = scratch()
  return (nodeId, options) =>
    startNode({
      nodeId,
      profile: 'development',
      developmentDirectory: join(directory, 'development'),
      dataDirectory: join(directory, nodeId),
      layers: { store },
      ...options,
    })
}

/** Sends until the store is full, and returns how many messages it accepted. */
async function fill(send: () => Promise<unknown>): Promise<number> {
  for (let accepted = 0; ;) {
    const results = await Promise.allSettled(Array.from({ length: 100 }, send))
    const rejected = results.filter((result) => result.status === 'rejected')
    accepted += results.length - rejected.length
    if (rejected.length === 0) continue
    expect(rejected[0]?.reason).toMatchObject(full)
    return accepted
  }
}

const storeStatus = (node: Node): string | undefined =>
  node.health().checks.find(({ name }) => name === 'store')?.status

describe('a node whose store is full', () => {
  it('restarts, delivers everything when a worker returns, and accepts messages again', async () => {
    const start = cluster()
    const first = await start('web')
    const accepted = await fill(() => first.send(mail.send, text))
    expect(storeStatus(first)).toBe('degraded')
    await first.close()
    const web = await start('web')
    const handled = new Set<string | null>()
    const worker = mail.implement({ send: (_, { messageId }) => void handled.add(messageId) })
    await start('worker', { applications: [worker] })
    await until(() => web.metrics().stored?.pending === 0)
    expect(handled.size).toBe(accepted)
    expect(storeStatus(web)).toBe('ok')
    await web.send(mail.send, text)
  })

  it('hands its messages off when it drains', async () => {
    const start = cluster()
    const heir = await start('heir', { layers: {} })
    const web = await start('web')
    const accepted = await fill(() => web.send(mail.send, text))
    expect(await web.drain()).toMatchObject({ complete: true, stored: 0 })
    expect(heir.metrics().stored?.pending).toBe(accepted)
  })

  it('is healthy again as soon as its dead letters are purged', async () => {
    const web = await cluster()('web')
    await fill(() => web.send(mail.send, text, { expiresInMs: 1 }))
    await until(() => web.metrics().stored?.pending === 0)
    // Dead letters leave the queue indexes, which frees a few pages.
    await fill(() => web.send(mail.send, text))
    expect(storeStatus(web)).toBe('degraded')
    await web.deadLetters.purge({})
    expect(storeStatus(web)).toBe('ok')
    await web.send(mail.send, text)
  })

  it('deletes the expired idempotency keys that fill the store, even if no new key arrives', async () => {
    const directory = scratch()
    const file = await openSqliteStore(join(directory, 'messages.db'))
    const times = { nowMs: Date.now(), sinceMs: 0 }
    await Promise.all(
      Array.from({ length: 3_000 }, (_, index) =>
        file.recordKey(
          { application: 'mail', key: `${index}`.padEnd(200), fingerprint: '' },
          times,
        ),
      ),
    )
    expect(file.figures.bytes).toBeGreaterThan(store.bytesMax)
    await file.close()
    const layers = { store, messaging: { idempotencyWindowMs: 1_000 } }
    const web = await cluster()('web', { dataDirectory: directory, layers })
    await until(() => storeStatus(web) === 'ok')
    await web.send(mail.send, text)
  })

  it('handles an atomic broadcast that it has voted for', async () => {
    const prices = contract('prices', { changed: message({ payload: z.string() }) })
    const lengths: number[] = []
    const application = prices.implement({ changed: ({ length }) => void lengths.push(length) })
    const web = await cluster()('web', { voters: ['web'], applications: [application] })
    // The held message fits, but not together with the message that replaces it.
    await web.broadcastAtomic(prices.changed, 'x'.repeat(600_000), { deadlineMs: 15_000 })
    await until(() => lengths.length > 0)
    expect(lengths).toEqual([600_000])
  })
})

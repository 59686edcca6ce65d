import { isNodosumError, type NodosumError } from '@nodosum/kernel'
import type { PoolOptions } from '@nodosum/transport'
import { generateGossipKey, type Node } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { certificateFor, scratch, startNode, until } from '../support/start-nodes.ts'

/** Starts two members of one cluster, where a rejects the certificate of b. */
async function startUntrustedPair(pool: PoolOptions = {}): Promise<{ a: Node; b: Node }> {
  const gossipKeys = [generateGossipKey()]
  const listen = { host: '127.0.0.1', port: 0 }
  // Longer than the test timeout, because calls to a rejected member must not wait.
  const layers = { messaging: { sendTimeoutMs: 300_000, requestTimeoutMs: 1_500 }, pool }
  const [one, other] = [scratch(), scratch()]
  const [ofA, ofB, ofC] = [
    await certificateFor('a', one),
    await certificateFor('b', other),
    await certificateFor('c', one),
  ]
  const ca = ofA.ca + ofB.ca
  const a = await startNode({ listen, layers, gossipKeys, join: { alone: true }, identity: ofA })
  const discovery = { seeds: [`127.0.0.1:${a.address.port}`] }
  const join = (identity: typeof ofA): Promise<Node> =>
    startNode({ listen, layers, gossipKeys, discovery, identity: { ...identity, ca } })
  // c trusts both CAs, so b can join. a trusts only its own.
  await join(ofC)
  return { a, b: await join(ofB) }
}

describe('a member whose certificate is rejected', () => {
  it('makes send and request fail with that reason, and is skipped by broadcasts', async () => {
    const { a, b } = await startUntrustedPair()
    b.application('work').onRequest(() => 1)
    const work = a.application('work')
    const known = (): string[] =>
      a.members().flatMap(({ nodeId, applications }) => (applications.length > 0 ? [nodeId] : []))
    await until(() => known().includes('b'))

    const errors = [
      await work.request('b', 1).catch((error: unknown) => error),
      await work.send('b', 1).catch((error: unknown) => error),
    ]
    expect([...(await work.broadcast(1)).keys()]).toEqual([])
    for (const error of errors) {
      if (!isNodosumError(error)) throw new Error(`no coded error: ${error}`)
      const chain = [error.code, (error.cause as NodosumError | undefined)?.code]
      expect(chain).toContain('ERR_NODOSUM_CERT_UNTRUSTED')
      if (error.code === 'ERR_NODOSUM_NOT_CONNECTED') {
        expect(error.message).toContain('ERR_NODOSUM_CERT_UNTRUSTED: ')
      }
    }
  })

  it('is dialed again every refusedRetryMs', async () => {
    const { a } = await startUntrustedPair({
      refusedRetryMs: 100,
      backoffBaseMs: 1,
      backoffMaxMs: 1,
    })
    // With the default of 15 s, this many dials would take minutes.
    await until(() => a.metrics().connections.counters.dialFailed >= 10, 20_000)
  })
})

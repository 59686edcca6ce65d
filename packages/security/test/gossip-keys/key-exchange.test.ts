import { type NodeId, parseNodeId, silentLogger } from '@nodosum/kernel'
import { simulatedScheduler } from '@nodosum/testkit'
import { expect, it } from 'vitest'
import { KeyExchange, type KeyExchangeDependencies } from '../../src/gossip-keys/key-exchange.ts'

it('compares keys with three new peers immediately, and then with one per second', async () => {
  const scheduler = simulatedScheduler()
  const asked: NodeId[] = []
  let isConnecting = false
  const channel = {
    onRequest: () => {},
    request: async (peer: NodeId) => {
      asked.push(peer)
      return new Uint8Array()
    },
  }
  const exchange = new KeyExchange({
    keyRing: { ring: { digest: () => new Uint8Array(32) } },
    channel,
    authority: { refresh: async () => {} },
    treatAsPresent: () => () => {},
    isConnecting: () => isConnecting,
    scheduler,
    logger: silentLogger,
  } as unknown as KeyExchangeDependencies)
  const peers = Array.from({ length: 10 }, (_, at) => parseNodeId(`node-${at}`))
  for (const peer of peers) exchange.compareSoon(peer)
  expect(asked).toHaveLength(3)
  scheduler.runFor(2_100)
  expect(asked).toHaveLength(5)
  // Queued dials take priority.
  isConnecting = true
  scheduler.runFor(10_000)
  expect(asked).toHaveLength(5)
  isConnecting = false
  scheduler.runFor(10_000)
  expect(asked).toEqual(peers)
  exchange.close()
})

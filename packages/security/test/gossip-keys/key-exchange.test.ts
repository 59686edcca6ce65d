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

it.each([
  { what: 'equal keys', peerByte: 0, mayChange: true, isFixed: false, requests: 0, offers: true },
  { what: 'other keys', peerByte: 1, mayChange: true, isFixed: false, requests: 1, offers: true },
  {
    what: 'endorsed keys',
    peerByte: 0,
    mayChange: false,
    isFixed: false,
    requests: 1,
    offers: false,
  },
  { what: 'a secret', peerByte: 1, mayChange: true, isFixed: true, requests: 0, offers: false },
])('with $what, a digest in the handshake leaves $requests requests', (given) => {
  let requests = 0
  const request = async (): Promise<Uint8Array> => {
    requests += 1
    return new Uint8Array()
  }
  const exchange = new KeyExchange({
    isFixed: given.isFixed,
    keyRing: { ring: { digest: () => new Uint8Array(16) } },
    channel: { onRequest: () => {}, request },
    authority: { refresh: async () => {}, mayChange: given.mayChange },
    treatAsPresent: () => () => {},
    isConnecting: () => false,
    scheduler: simulatedScheduler(),
    logger: silentLogger,
  } as unknown as KeyExchangeDependencies)
  exchange.compareSoon(parseNodeId('first'), new Uint8Array(16))
  expect(requests).toBe(given.isFixed ? 0 : 1)
  requests = 0
  exchange.compareSoon(parseNodeId('peer'), new Uint8Array(16).fill(given.peerByte))
  expect(given).toMatchObject({ requests, offers: exchange.digest() !== undefined })
})

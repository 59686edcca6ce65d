/**
 * Compatibility tests for the public API of @nodosum/security. Documented behaviour must keep working: only
 * add lines here, never change or remove one.
 */
import { X509Certificate } from 'node:crypto'
import { NodosumError, newBootId, parseClusterName, parseNodeId } from '@nodosum/kernel'
import { systemRandom } from '@nodosum/kernel/node'
import {
  createPacketSeal,
  createPeerVerifier,
  developmentGossipKey,
  developmentIdentity,
  GossipKeyRing,
  generateGossipKey,
  type Identity,
  loadIdentity,
  type PeerIdentity,
  parseGossipKey,
} from '@nodosum/security'
import { expect, it } from 'vitest'
import { scratch } from '../support/start-nodes.ts'

const cluster = parseClusterName('shop')
const nodeId = parseNodeId('shop-1')

it('a development identity passes both peer and local validation', async () => {
  const wallMs = Date.now()
  const made: Identity = await developmentIdentity({
    directory: scratch(),
    cluster,
    nodeId,
    wallMs,
  })
  const verifyPeer = createPeerVerifier({
    cluster,
    match: 'node',
    caPem: made.caPem,
    trustDomain: 'development',
    now: Date.now,
  })
  const peer: PeerIdentity = verifyPeer([new X509Certificate(made.certificatePem).raw])
  expect(peer).toMatchObject({ nodeId, uri: made.uri, notAfterMs: made.notAfterMs })
  const pem = { certificate: made.certificatePem, key: made.keyPem, ca: made.caPem }
  const loaded = await loadIdentity({ ...pem, match: 'node' }, { cluster, wallMs, nodeId })
  expect(loaded.uri).toBe('spiffe://development/nodosum/shop/shop-1')
  const ofRole = createPeerVerifier({
    cluster,
    match: 'cluster',
    caPem: made.caPem,
    trustDomain: 'development',
    now: Date.now,
    acceptedUris: ['spiffe://development/another'],
  })
  expect(() => ofRole([new X509Certificate(made.certificatePem).raw])).toThrow(NodosumError)
  const missing = { certificateFile: '/a.crt', keyFile: '/a.key', caFile: '/ca.crt' }
  await expect(
    loadIdentity({ ...missing, match: 'cluster' }, { cluster, wallMs }),
  ).rejects.toMatchObject({ code: 'ERR_NODOSUM_CONFIG_INVALID' })
})

it('a sealed packet opens once, only for its recipient, during key rotation', async () => {
  const first = parseGossipKey(await developmentGossipKey(scratch()), 'the development key')
  const second = parseGossipKey(generateGossipKey(), 'another key')
  const ring = new GossipKeyRing([first])
  const seal = (name: string) => {
    const bootId = newBootId(systemRandom())
    return createPacketSeal({ purpose: 'gossip', ring, cluster, name, bootId, sendersMax: 4 })
  }
  const [one, two] = [seal('shop-1'), seal('shop-2')]
  const packet = one.seal(new Uint8Array(5), 'shop-2')
  expect([two.open(packet)?.length, two.open(packet), two.lastRefusal]).toEqual([
    5,
    undefined,
    'replayed',
  ])
  expect([two.counters.opened, two.counters.replayed, one.counters.sealed]).toEqual([1, 1, 1])
  ring.replace(ring.installing(second))
  ring.replace(ring.using(second.id))
  ring.replace(ring.removing(first.id))
  expect([ring.list(), ring.inUse.id]).toEqual([[{ id: second.id, inUse: true }], second.id])
  expect(two.open(one.seal(new Uint8Array(1)))?.length).toBe(1)
})

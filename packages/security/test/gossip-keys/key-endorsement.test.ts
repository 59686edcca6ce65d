import { parseClusterName, parseNodeId } from '@nodosum/kernel'
import { expect, it } from 'vitest'
import { endorseKeys, findEndorser } from '../../src/gossip-keys/key-endorsement.ts'
import { developmentIdentity } from '../../src/index.ts'
import { createNodeVerifier } from '../../src/pki/peer-verifier.ts'
import { temporaryDirectory } from '../temporary-directory.ts'

it('accepts an endorsement only for its keys and cluster, whole, and with a valid certificate', async () => {
  const cluster = parseClusterName('shop')
  let wallMs = Date.now()
  const directory = await temporaryDirectory()
  const identity = await developmentIdentity({
    directory,
    cluster,
    nodeId: parseNodeId('ops'),
    wallMs,
  })
  const verify = createNodeVerifier({
    cluster,
    match: 'node',
    identity,
    join: undefined,
    now: () => wallMs,
  })
  const keys = Uint8Array.of(1, 2, 3)
  const endorsement = endorseKeys(keys, cluster, identity)
  expect(findEndorser(endorsement, keys, cluster, verify)?.nodeId).toBe('ops')
  expect(findEndorser(endorsement, Uint8Array.of(1, 2, 4), cluster, verify)).toBeNull()
  expect(findEndorser(endorsement, keys, 'staging', verify)).toBeNull()
  for (const length of endorsement.keys()) {
    expect(findEndorser(endorsement.subarray(0, length), keys, cluster, verify)).toBeNull()
  }
  wallMs = identity.notAfterMs + 86_400_000
  expect(findEndorser(endorsement, keys, cluster, verify)).toBeNull()
})

import { parseClusterName, parseNodeId } from '@nodosum/kernel'
import { expect, it } from 'vitest'
import { KeyAuthority } from '../../src/gossip-keys/key-authority.ts'
import { endorseKeys } from '../../src/gossip-keys/key-endorsement.ts'
import { developmentIdentity } from '../../src/index.ts'
import { createNodeVerifier } from '../../src/pki/peer-verifier.ts'
import { temporaryDirectory } from '../temporary-directory.ts'

it("replaces a valid endorsement with the signer's latest, but not with another member's", async () => {
  const [cluster, ops] = [parseClusterName('shop'), parseNodeId('ops')]
  const directory = await temporaryDirectory()
  const issue = () => developmentIdentity({ directory, cluster, nodeId: ops, wallMs: Date.now() })
  const identity = await issue()
  const keys = Uint8Array.of(1, 2, 3)
  const authority = new KeyAuthority({
    cluster,
    self: parseNodeId('web-1'),
    ring: { shared: () => keys } as never,
    access: { allows: (_action: string, { from }: { from: string }) => from === ops } as never,
    identity: () => identity,
    identityOf: () => null,
    verifyPeer: createNodeVerifier({
      cluster,
      match: 'node',
      identity,
      join: undefined,
      now: Date.now,
    }),
  })
  const [old, renewed] = [
    endorseKeys(keys, cluster, identity),
    endorseKeys(keys, cluster, await issue()),
  ]
  expect(renewed).not.toEqual(old)
  await authority.refresh(ops, async () => old)
  await authority.refresh(ops, async () => renewed)
  await authority.refresh(parseNodeId('web-2'), async () => old)
  expect([...authority.endorsement()]).toEqual([...renewed])
})

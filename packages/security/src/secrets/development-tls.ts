import { join } from 'node:path'
import { parseClusterName, parseNodeId } from '@nodosum/kernel'
import { createPeerVerifier, type PeerVerifier } from '../pki/peer-verifier.ts'
import type { Identity } from '../ports.ts'
import { developmentIdentity, developmentTrustDomain } from './development-authority.ts'

/**
 * Issues a development certificate and creates the matching peer verifier. Spread the result into
 * the options of a transport. Any process that can read the CA directory can join the cluster.
 *
 * @throws ERR_NODOSUM_CONFIG_INVALID for an invalid name, and as {@link developmentIdentity}
 */
export async function developmentTls(options: {
  readonly cluster: string
  readonly nodeId: string
  /** Directory of the CA that the nodes share. Default: `.nodosum/<cluster>`. */
  readonly directory?: string
}): Promise<{ readonly credentials: Identity; readonly verifyPeer: PeerVerifier }> {
  const cluster = parseClusterName(options.cluster)
  const nodeId = parseNodeId(options.nodeId)
  const { directory = join('.nodosum', cluster) } = options
  const credentials = await developmentIdentity({ directory, cluster, nodeId, wallMs: Date.now() })
  const verifyPeer = createPeerVerifier({
    cluster,
    match: 'node',
    caPem: credentials.caPem,
    trustDomain: developmentTrustDomain,
    now: Date.now,
  })
  return { credentials, verifyPeer }
}

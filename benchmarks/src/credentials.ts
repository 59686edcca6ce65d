import { join } from 'node:path'
import { type ClusterName, parseClusterName, parseNodeId } from '@nodosum/kernel'
import { developmentIdentity, type Identity } from '@nodosum/security'

export const cluster: ClusterName = parseClusterName('benchmark')

/** Issues a certificate from the pair's own CA. */
export function credentialsOf(directory: string, nodeId: string): Promise<Identity> {
  return developmentIdentity({
    directory: join(directory, 'authority'),
    cluster,
    nodeId: parseNodeId(nodeId),
    wallMs: Date.now(),
  })
}

/** The same certificate, as the `identity` option of `createNode`. */
export async function identityOf(
  directory: string,
  nodeId: string,
): Promise<{ readonly certificate: string; readonly key: string; readonly ca: string }> {
  const { certificatePem, keyPem, caPem } = await credentialsOf(directory, nodeId)
  return { certificate: certificatePem, key: keyPem, ca: caPem }
}

interface TlsOptions {
  readonly cert: string
  readonly key: string
  readonly ca: string
  readonly requestCert: true
  readonly rejectUnauthorized: true
  readonly minVersion: 'TLSv1.3'
  readonly checkServerIdentity: () => undefined
}

/** Options for `node:tls`, with TLS 1.3 as in Nodosum. */
export async function tlsOptionsOf(directory: string, nodeId: string): Promise<TlsOptions> {
  const { certificatePem, keyPem, caPem } = await credentialsOf(directory, nodeId)
  return {
    cert: certificatePem,
    key: keyPem,
    ca: caPem,
    requestCert: true,
    rejectUnauthorized: true,
    minVersion: 'TLSv1.3',
    // Node certificates have no host names.
    checkServerIdentity: () => undefined,
  }
}

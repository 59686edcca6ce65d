import { createPrivateKey, createPublicKey, generateKeyPairSync } from 'node:crypto'
import { type ClusterName, type NodeId, NodosumError } from '@nodosum/kernel'
import { isTrustDomain, nodeUri, parseSpiffeId, roleUri } from '../core/spiffe-id.ts'
import type { IssuingKey } from './certificate-issuer.ts'
import { readPemCertificates, readPemPrivateKey, toPem } from './pem.ts'

/** A certificate and its private key, as PEM. */
export interface IssuedCertificate {
  readonly certificatePem: string
  readonly keyPem: string
}

/** The name and the life of a new CA. */
export interface AuthorityOptions {
  /** The common name, such as `shop CA`. */
  readonly name: string
  readonly days: number
  /** Wall clock, in milliseconds since 1970. */
  readonly wallMs: number
}

/** For whom to issue a certificate, and for how long. */
export interface NodeCertificateOptions {
  /** The CA and its key: P-256, as `createAuthority` and the steps with OpenSSL make it. */
  readonly authority: IssuedCertificate
  /** Who issues, in lower case; the same for all nodes. */
  readonly trustDomain: string
  readonly cluster: ClusterName
  /** The node; or the role that replicas share, for `identity.match: 'cluster'`. */
  readonly of: { readonly node: NodeId } | { readonly role: string }
  /** At most as long as the CA. */
  readonly days: number
  /** Wall clock, in milliseconds since 1970. */
  readonly wallMs: number
}

const dayMs = 86_400_000

/** Other clocks may be behind. */
const earlierMs = 3_600_000

/** Makes a CA that may only issue certificates of nodes. */
export async function createAuthority(options: AuthorityOptions): Promise<IssuedCertificate> {
  const { name, days, wallMs } = options
  const { issueAuthority } = await import('./certificate-issuer.ts')
  const key = newKey()
  const certificatePem = await issueAuthority({
    commonName: name,
    key,
    notBeforeMs: wallMs - earlierMs,
    notAfterMs: wallMs + days * dayMs,
  })
  return { certificatePem, keyPem: privatePem(key) }
}

/**
 * Issues the certificate of a node with the name and the usages that its peers demand.
 *
 * @throws ERR_NODOSUM_CONFIG_INVALID the CA can't issue it, or a name can't be in a certificate
 */
export async function issueNodeCertificate(
  options: NodeCertificateOptions,
): Promise<IssuedCertificate> {
  const { authority, trustDomain, cluster, of, days, wallMs } = options
  if (!isTrustDomain(trustDomain)) {
    throw invalid(
      `the trust domain ${trustDomain} is none: use lower case, digits, dots and dashes`,
    )
  }
  const name = 'node' in of ? of.node : of.role
  const uri =
    'node' in of ? nodeUri(trustDomain, cluster, of.node) : roleUri(trustDomain, cluster, of.role)
  if (parseSpiffeId(uri) === undefined) throw invalid(`${uri} is no SPIFFE id`)
  const { issuer, issuerPem, notAfterMs } = issuerOf(authority, wallMs)
  const { issueLeaf } = await import('./certificate-issuer.ts')
  const key = newKey()
  const certificatePem = await issueLeaf({
    commonName: name,
    uri,
    key,
    issuer,
    issuerPem,
    notBeforeMs: wallMs - earlierMs,
    notAfterMs: Math.min(wallMs + days * dayMs, notAfterMs),
  })
  return { certificatePem, keyPem: privatePem(key) }
}

function issuerOf(
  { certificatePem, keyPem }: IssuedCertificate,
  wallMs: number,
): { readonly issuer: IssuingKey; readonly issuerPem: string; readonly notAfterMs: number } {
  const certificates = readPemCertificates(certificatePem)
  if (typeof certificates === 'string') throw invalid(`the certificate of the CA ${certificates}`)
  const privateKey = readPemPrivateKey(keyPem)
  if (typeof privateKey === 'string') throw invalid(`the key of the CA ${privateKey}`)
  // During a rotation the file has several CAs, or several certificates of one key.
  const [certificate] = certificates
    .filter(({ x509 }) => x509.checkPrivateKey(privateKey))
    .sort((a, b) => b.notAfterMs - a.notAfterMs)
  if (certificate === undefined) {
    throw invalid('the key of the CA does not belong to its certificate')
  }
  if (!certificate.fields.isAuthority) throw invalid(`${certificate.label} is no CA`)
  if (certificate.notAfterMs <= wallMs) throw invalid(`the CA ${certificate.label} has expired`)
  if (privateKey.asymmetricKeyDetails?.namedCurve !== 'prime256v1') {
    throw invalid(
      'the key of the CA is not P-256; issue the certificate with the tool that made the CA',
    )
  }
  const issuer = { privateKey, publicKey: createPublicKey(privateKey) }
  return { issuer, issuerPem: toPem(certificate), notAfterMs: certificate.notAfterMs }
}

/** @throws if the text is no P-256 key */
export function issuingKeyOf(pem: string): IssuingKey {
  const privateKey = createPrivateKey(pem)
  if (privateKey.asymmetricKeyDetails?.namedCurve !== 'prime256v1') throw new Error('not P-256')
  return { privateKey, publicKey: createPublicKey(privateKey) }
}

export function newKey(): IssuingKey {
  return generateKeyPairSync('ec', { namedCurve: 'P-256' })
}

export function privatePem(key: IssuingKey): string {
  return key.privateKey.export({ type: 'pkcs8', format: 'pem' }).toString()
}

function invalid(problem: string): NodosumError {
  return new NodosumError('ERR_NODOSUM_CONFIG_INVALID', `${problem}.`)
}

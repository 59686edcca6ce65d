import { createPrivateKey, createPublicKey, generateKeyPairSync } from 'node:crypto'
import type { ClusterName, NodeId, NodosumError } from '@nodosum/kernel'
import { configInvalid } from '../core/config-invalid.ts'
import { isTrustDomain, nodeUri, parseSpiffeId, roleUri } from '../core/spiffe-id.ts'
import { type IssuingKey, issueAuthority, issueLeaf } from './certificate-issuer.ts'
import { readPemPrivateKey, requireCertificates, toPem } from './pem.ts'

/** A certificate and its private key, as PEM. */
export interface IssuedCertificate {
  readonly certificatePem: string
  readonly keyPem: string
}

/** The name and lifetime of a new CA. */
export interface AuthorityOptions {
  /** The common name, such as `shop CA`. */
  readonly name: string
  readonly days: number
  /** The current time, in milliseconds since the Unix epoch. */
  readonly wallMs: number
}

/** The subject and lifetime of a new node certificate. */
export interface NodeCertificateOptions {
  /** The CA and its P-256 key, as created by `createAuthority` or the documented OpenSSL commands. */
  readonly authority: IssuedCertificate
  /** The SPIFFE trust domain, in lower case. It must be the same for all nodes. */
  readonly trustDomain: string
  readonly cluster: ClusterName
  /** The node id or, for `identity.match: 'cluster'`, the role that replicas share. */
  readonly of: { readonly node: NodeId } | { readonly role: string }
  /** The lifetime in days, capped at the CA's expiry. */
  readonly days: number
  /** The current time, in milliseconds since the Unix epoch. */
  readonly wallMs: number
}

const dayMs = 86_400_000

/** Certificates are backdated to tolerate clock skew. */
const backdateMs = 3_600_000

/** Creates a CA that can issue only leaf certificates. */
export async function createAuthority(options: AuthorityOptions): Promise<IssuedCertificate> {
  const { name, days, wallMs } = options
  const key = newKey()
  const certificatePem = issueAuthority({
    commonName: name,
    key,
    notBeforeMs: wallMs - backdateMs,
    notAfterMs: wallMs + days * dayMs,
  })
  return { certificatePem, keyPem: privatePem(key) }
}

/**
 * Issues a node certificate with the name and usages that peers require.
 *
 * @throws ERR_NODOSUM_CONFIG_INVALID if the CA cannot issue it or a name is invalid
 */
export async function issueNodeCertificate(
  options: NodeCertificateOptions,
): Promise<IssuedCertificate> {
  const { authority, trustDomain, cluster, of, days, wallMs } = options
  if (!isTrustDomain(trustDomain)) {
    throw invalid(
      `invalid trust domain ${trustDomain}: use lower-case letters, digits, dots and dashes`,
    )
  }
  const name = 'node' in of ? of.node : of.role
  const uri =
    'node' in of ? nodeUri(trustDomain, cluster, of.node) : roleUri(trustDomain, cluster, of.role)
  if (parseSpiffeId(uri) === undefined) throw invalid(`${uri} is not a valid SPIFFE id`)
  const { issuer, issuerPem, notAfterMs } = issuerOf(authority, wallMs)
  const key = newKey()
  const certificatePem = issueLeaf({
    commonName: name,
    uri,
    key,
    issuer,
    issuerPem,
    notBeforeMs: wallMs - backdateMs,
    notAfterMs: Math.min(wallMs + days * dayMs, notAfterMs),
  })
  return { certificatePem, keyPem: privatePem(key) }
}

function issuerOf(
  { certificatePem, keyPem }: IssuedCertificate,
  wallMs: number,
): { readonly issuer: IssuingKey; readonly issuerPem: string; readonly notAfterMs: number } {
  const certificates = requireCertificates(certificatePem, 'the CA certificate')
  const privateKey = readPemPrivateKey(keyPem)
  if (typeof privateKey === 'string') throw invalid(`the CA key ${privateKey}`)
  // During a rotation, the file may hold several CAs, or several certificates for the same key.
  const [certificate] = certificates
    .filter(({ x509 }) => x509.checkPrivateKey(privateKey))
    .sort((a, b) => b.notAfterMs - a.notAfterMs)
  if (certificate === undefined) throw invalid('the CA key does not match the CA certificate')
  if (!certificate.fields.isAuthority) throw invalid(`${certificate.label} is not a CA`)
  if (certificate.notAfterMs <= wallMs) throw invalid(`the CA ${certificate.label} has expired`)
  if (privateKey.asymmetricKeyDetails?.namedCurve !== 'prime256v1') {
    throw invalid(
      'the CA key is not a P-256 key; issue the certificate with the tool that created the CA',
    )
  }
  const issuer = { privateKey, publicKey: createPublicKey(privateKey) }
  return { issuer, issuerPem: toPem(certificate), notAfterMs: certificate.notAfterMs }
}

/** @throws if the text is not a P-256 key */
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
  return configInvalid(`${problem}.`)
}

import type { ClusterName } from '@nodosum/kernel'
import { checkLeaf, type Refusal } from '../core/leaf-policy.ts'
import { type NamedNode, nodeNamedBy, parseSpiffeId } from '../core/spiffe-id.ts'
import { checkAuthority, checkValidity, findPath, trustedAuthorities } from './certificate-chain.ts'
import type { ParsedCertificate } from './parsed-certificate.ts'
import { requireCertificates } from './pem.ts'

/** The contents of a certificate, and whether nodes would accept it. */
export interface CertificateReport {
  readonly subject: string
  readonly issuer: string
  readonly isAuthority: boolean
  readonly uris: readonly string[]
  /** The node that the certificate names. Null for a CA, a role shared by replicas, or an invalid name. */
  readonly node: NamedNode | null
  /** The start of the certificate's validity, in milliseconds since the Unix epoch. */
  readonly notBeforeMs: number
  readonly notAfterMs: number
  /** SHA-256, in hexadecimal. */
  readonly fingerprint: string
  /** Why nodes would reject the certificate, or null. `problem` completes "the certificate …". */
  readonly refusal: Refusal | null
}

/** The trust settings to check a certificate against. */
export interface InspectOptions {
  /** The CAs that the nodes trust, as PEM. If omitted, the issuer is not checked. */
  readonly caPem?: string | undefined
  /** Default: the cluster that the certificate names. */
  readonly cluster?: ClusterName | undefined
  /** The current time, in milliseconds since the Unix epoch. */
  readonly wallMs: number
}

/**
 * Parses a certificate and runs the checks that a peer would run. The first certificate in the PEM text is
 * inspected; any others are used as intermediates.
 *
 * @throws ERR_NODOSUM_CONFIG_INVALID if a PEM text contains no certificate or a damaged one
 */
export function inspectCertificate(pem: string, options: InspectOptions): CertificateReport {
  const [leaf, ...presented] = requireCertificates(pem, 'The text')
  const { fields, subject, issuer, notBeforeMs, notAfterMs, fingerprint } = leaf
  const id = parseSpiffeId(fields.uris[0] ?? '')
  const node = id === undefined ? null : (nodeNamedBy(id) ?? null)
  const refusal = fields.isAuthority
    ? checkAuthority(leaf, options.wallMs)
    : (checkTrust(leaf, presented, options) ?? checkName(leaf, node, options))
  return {
    subject,
    issuer,
    isAuthority: fields.isAuthority,
    uris: fields.uris,
    node,
    notBeforeMs,
    notAfterMs,
    fingerprint,
    refusal: refusal ?? null,
  }
}

function checkTrust(
  leaf: ParsedCertificate,
  presented: readonly ParsedCertificate[],
  { caPem, wallMs }: InspectOptions,
): Refusal | undefined {
  if (caPem === undefined) return checkValidity(leaf, wallMs, 'it')
  const trusted = trustedAuthorities(requireCertificates(caPem, 'The CA'))
  const path = findPath({ leaf, presented, trusted, nowMs: wallMs })
  return 'problem' in path ? path : undefined
}

function checkName(
  { fields }: ParsedCertificate,
  node: NamedNode | null,
  { cluster }: InspectOptions,
): Refusal | undefined {
  const policy = {
    cluster: cluster ?? node?.cluster ?? ('<cluster>' as ClusterName),
    // Treat a SPIFFE id without a node id as a role that replicas share.
    match: parseSpiffeId(fields.uris[0] ?? '') === undefined || node !== null ? 'node' : 'cluster',
    trustDomain: undefined,
    acceptedUris: undefined,
  } as const
  const found = checkLeaf(fields, policy)
  return 'problem' in found ? found : undefined
}

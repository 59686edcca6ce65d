import type { ClusterName, ErrorCode, NodeId } from '@nodosum/kernel'
import type { IdentityMatch } from '../ports.ts'
import { type CertificateFields, usageClientAuth, usageServerAuth } from './certificate-fields.ts'
import { nodeNamedBy, nodeUri, parseSpiffeId } from './spiffe-id.ts'

/** The requirements for a node certificate of this cluster. */
export interface LeafPolicy {
  readonly cluster: ClusterName
  readonly match: IdentityMatch
  /** Undefined accepts any trust domain, as when a node loads its own certificate. */
  readonly trustDomain: string | undefined
  /** The URIs to accept with `match: 'cluster'`. Undefined accepts the whole trust domain. */
  readonly acceptedUris: { has(uri: string): boolean } | undefined
}

/** The identity that a certificate names. */
export interface LeafName {
  readonly uri: string
  readonly trustDomain: string
  readonly nodeId: NodeId | null
}

/** The reason for rejecting a certificate. `problem` continues the sentence "the certificate of X …". */
export interface Refusal {
  readonly code: ErrorCode
  readonly problem: string
}

/** Maximum length of untrusted text in an error message. */
export const quotedTextMax = 200

/** Quotes, escapes and truncates untrusted text for use in an error message. */
export function quote(text: string): string {
  return JSON.stringify(text.length > quotedTextMax ? `${text.slice(0, quotedTextMax)}…` : text)
}

/** Checks the usages and the name of a leaf certificate. `findPath` checks its chain and dates. */
export function checkLeaf(fields: CertificateFields, policy: LeafPolicy): LeafName | Refusal {
  return checkUsages(fields) ?? checkName(fields.uris, policy)
}

/** Rejects a CA certificate that is used as a node certificate. */
export function checkNotAuthority(fields: CertificateFields): Refusal | undefined {
  if (!fields.isAuthority && fields.keyUsage?.certificateSign !== true) return undefined
  return untrusted('is a CA certificate; use the node certificate that the CA issued')
}

function checkUsages(fields: CertificateFields): Refusal | undefined {
  const authority = checkNotAuthority(fields)
  if (authority !== undefined) return authority
  if (fields.unsupported.length > 0) {
    return untrusted(`has unsupported restrictions: ${fields.unsupported.join(', ')}`)
  }
  if (fields.keyUsage?.digitalSignature === false) {
    return untrusted('cannot sign handshakes; issue it with key usage digitalSignature')
  }
  const usages = fields.extendedKeyUsages ?? []
  const missing = [
    ...(usages.includes(usageServerAuth) ? [] : ['serverAuth']),
    ...(usages.includes(usageClientAuth) ? [] : ['clientAuth']),
  ]
  if (missing.length === 0) return undefined
  return untrusted(
    `lacks the extended key usage ${missing.join(' and ')}; every node is both client and server, ` +
      'so issue it with serverAuth and clientAuth',
  )
}

function checkName(uris: readonly string[], policy: LeafPolicy): LeafName | Refusal {
  const [uri] = uris
  if (uri === undefined || uris.length !== 1) {
    return untrusted(
      `has ${uris.length === 0 ? 'no URI name' : `${uris.length} URI names`}, ` +
        `but needs exactly one: ${expectedForm(policy)}`,
    )
  }
  const id = parseSpiffeId(uri)
  if (id === undefined) {
    return untrusted(`has the URI name ${quote(uri)}; expected ${expectedForm(policy)}`)
  }
  if (policy.trustDomain !== undefined && id.trustDomain !== policy.trustDomain) {
    return mismatch(
      `belongs to the trust domain ${quote(id.trustDomain)}, but this node belongs to ` +
        `${quote(policy.trustDomain)}`,
    )
  }
  const named = nodeNamedBy(id)
  if (named !== undefined && named.cluster !== policy.cluster) {
    return mismatch(
      `names the cluster ${quote(named.cluster)}, but this cluster is ${quote(policy.cluster)}; ` +
        'check `cluster` and that each node has the right certificate',
    )
  }
  if (policy.match === 'cluster') {
    if (policy.acceptedUris !== undefined && !policy.acceptedUris.has(uri)) {
      return mismatch(`names the role ${quote(uri)}, which is not accepted in this cluster`)
    }
    return { uri, trustDomain: id.trustDomain, nodeId: null }
  }
  if (named === undefined) {
    return mismatch(
      `names ${quote(uri)}, which does not name a node: with identity.match 'node' it must be ` +
        `${expectedForm(policy)}; if replicas share one certificate, set identity.match to 'cluster'`,
    )
  }
  return { uri, trustDomain: id.trustDomain, nodeId: named.nodeId }
}

function expectedForm(policy: LeafPolicy): string {
  const trustDomain = policy.trustDomain ?? '<trust domain>'
  return policy.match === 'node'
    ? nodeUri(trustDomain, policy.cluster, '<node id>')
    : `spiffe://${trustDomain}/<path>`
}

export function untrusted(problem: string): Refusal {
  return { code: 'ERR_NODOSUM_CERT_UNTRUSTED', problem }
}

function mismatch(problem: string): Refusal {
  return { code: 'ERR_NODOSUM_IDENTITY_MISMATCH', problem }
}

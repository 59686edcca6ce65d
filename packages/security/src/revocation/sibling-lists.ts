/**
 * CRLs of intermediates that a node does not have in its own files: siblings of its intermediate, and
 * earlier or later keys of it. Such a list revokes nothing until a verified peer presents its signer.
 */
import { hash } from 'node:crypto'
import { sameBytes } from '../core/certificate-fields.ts'
import { quote } from '../core/leaf-policy.ts'
import { type RevocationFields, readRevocationFields } from '../core/revocation-fields.ts'
import { findPath, trustedAuthorities } from '../pki/certificate-chain.ts'
import { readDistinguishedName } from '../pki/distinguished-name.ts'
import type { ParsedCertificate } from '../pki/parsed-certificate.ts'
import { readPemCertificates, toPem } from '../pki/pem.ts'
import {
  addList,
  carryOver,
  isSignedBy,
  listOf,
  parseLists,
  type RevocationList,
  readAuthorities,
  seriesPrefix,
  unknownSigner,
} from '../pki/revocation-list.ts'

/** A list of one source. Its fields are plain text, so that they can be saved. */
interface SourceList extends RevocationList {
  /** The intermediate that signed the list, followed by its issuers, as PEM. */
  readonly signerPem?: string
  /** The list in base64 while its signer is unknown. `serialNumbers` is empty until then. */
  readonly unverified?: string
}

type SourceLists = ReadonlyMap<string, SourceList>

/** The issuers that did not sign a list, so that each costs one signature check. */
const triedIssuers = new WeakMap<SourceList, Set<string>>()
const triedIssuersMax = 256

/** Like `readRevocationLists`, but keeps lists that an unknown intermediate may have signed as unverified. */
export function readSourceLists(
  bytes: Uint8Array,
  caPem: string,
  nowMs: number,
  previous: SourceLists = new Map(),
): SourceLists {
  const parsed = parseLists(bytes)
  const configured = readAuthorities(caPem)
  const trusted = trustedAuthorities(configured)
  const pathOf = ([leaf, ...presented]: readonly ParsedCertificate[]) => {
    const path = leaf && findPath({ leaf, presented, trusted, nowMs, isClientOnly: true })
    return path === undefined || 'problem' in path ? [] : path
  }
  const signerPems = new Set([...previous.values()].flatMap(({ signerPem }) => signerPem ?? []))
  const learned = [...signerPems].flatMap((pem) => pathOf(certificatesOf(pem)))
  const signers = [...configured, ...learned]
  const lists = new Map<string, SourceList>()
  for (const { fields, name } of parsed) {
    const signer = signers.find(({ publicKey }) => isSignedBy(fields, publicKey))
    if (signer !== undefined) addSigned(lists, fields, signer, pathOf([signer, ...learned]))
    else if (mayBeSibling(fields, configured))
      lists.set(hash('sha256', fields.der), unverifiedList(fields))
    else throw unknownSigner(name)
  }
  const [own, all] = [configured.map(seriesPrefix), signers.map(seriesPrefix)]
  // An unverified list may continue the series of a signer that has expired and was renewed.
  const isWaiting = [...lists.values()].some(isUnverified)
  carryOver(lists, previous, (series, known) => {
    const isSigner = (prefix: string): boolean => series.startsWith(prefix)
    if (own.some(isSigner)) return known
    const isKept = all.some(isSigner) || (isWaiting && known.signerPem !== undefined)
    // A replaced intermediate publishes no further list, so its last one is never overdue.
    return isKept ? { ...known, nextUpdateMs: null } : undefined
  })
  return lists
}

/**
 * Verifies the unverified lists that one of a peer's issuers signed. Returns `lists` itself if there are none.
 *
 * @param issuersPem the intermediates on the peer's verified path, lowest first
 */
export function verifyWithIssuers(lists: SourceLists, issuersPem: string): SourceLists {
  let next: Map<string, SourceList> | undefined
  for (const [key, list] of lists) {
    if (list.unverified === undefined || triedIssuers.get(list)?.has(issuersPem)) continue
    const fields = readRevocationFields(Buffer.from(list.unverified, 'base64'))
    const issuers = certificatesOf(issuersPem)
    const signer = fields && issuers.find(({ publicKey }) => isSignedBy(fields, publicKey))
    if (fields === undefined || signer === undefined) {
      const tried = triedIssuers.getOrInsert(list, new Set())
      if (tried.size === triedIssuersMax) tried.clear()
      tried.add(issuersPem)
      continue
    }
    next ??= new Map(lists)
    next.delete(key)
    addSigned(next, fields, signer, issuers.slice(issuers.indexOf(signer)))
  }
  return next ?? lists
}

export function isUnverified(list: SourceList): boolean {
  return list.unverified !== undefined
}

/** Returns the health problem of an unverified list. */
export function describeUnverified(source: string, { issuer }: RevocationList): string {
  return (
    `revoked.crl (${source}) has a list of ${issuer} that is not signed by a CA of this node; it applies ` +
    'once a peer presents that intermediate, or identity.caFile contains it'
  )
}

function addSigned(
  lists: Map<string, SourceList>,
  fields: RevocationFields,
  signer: ParsedCertificate,
  path: readonly ParsedCertificate[],
): void {
  const signerPem = path
    .filter(({ selfSigned }) => !selfSigned)
    .map(toPem)
    .join('')
  addList(lists, seriesPrefix(signer) + fields.scope, {
    ...listOf(fields, signer),
    ...(signerPem !== '' && { signerPem }),
  })
}

/** Without intermediates, or under the name of a root, an unknown signer is a mistake or a forgery. */
function mayBeSibling(
  { scheme, issuer }: RevocationFields,
  configured: readonly ParsedCertificate[],
): boolean {
  const roots = configured.filter(({ selfSigned }) => selfSigned)
  const namesRoot = roots.some(({ fields }) => sameBytes(fields.names.subject, issuer))
  return scheme !== undefined && roots.length < configured.length && !namesRoot
}

function unverifiedList({ issuer, der }: RevocationFields): SourceList {
  const texts =
    readDistinguishedName(issuer)
      ?.flat()
      .map(({ text }) => text) ?? []
  return {
    issuer: quote(texts.join(', ')),
    serialNumbers: new Set(),
    thisUpdateMs: 0,
    nextUpdateMs: null,
    unverified: Buffer.from(der).toString('base64'),
  }
}

function certificatesOf(pem: string): readonly ParsedCertificate[] {
  const certificates = readPemCertificates(pem)
  return typeof certificates === 'string' ? [] : certificates
}

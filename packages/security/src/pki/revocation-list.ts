import { constants, hash, type KeyObject, verify } from 'node:crypto'
import { decodeText } from '@nodosum/kernel/node/internal'
import { configInvalid } from '../core/config-invalid.ts'
import { DerReader, derTags } from '../core/der-reader.ts'
import { quote } from '../core/leaf-policy.ts'
import { type RevocationFields, readRevocationFields } from '../core/revocation-fields.ts'
import type { ParsedCertificate } from './parsed-certificate.ts'
import { readPemCertificates } from './pem.ts'
import { base64Form, mixedEncodingProblem, pemBlocks } from './pem-blocks.ts'

/** Maximum size of a file with revocation lists, in bytes: about 100,000 certificates. */
export const revocationListBytesMax = 4_194_304

/** A certificate revocation list (CRL) whose signature has been verified. */
export interface RevocationList {
  /** The name of the CA, in the same form as in `CertificateNumber`. */
  readonly issuer: string
  /** Upper-case hexadecimal without leading zeros. */
  readonly serialNumbers: ReadonlySet<string>
  /** The time of issue, in milliseconds since the Unix epoch. */
  readonly thisUpdateMs: number
  /** The time by which the next list is due. Null if the list does not specify it. */
  readonly nextUpdateMs: number | null
}

/**
 * Reads every revocation list in a PEM or DER file, and verifies the signatures. The lists of one CA and
 * distribution point form a series. Lists of the same series in one file are merged.
 *
 * @param caPem the CAs that may have signed the lists
 * @param previous the last result for this source. Lists that are now missing from the file are kept while
 * their CA is in `caPem`, so that a truncated file does not undo a revocation.
 * @returns the lists, by an opaque key of their series
 * @throws ERR_NODOSUM_CONFIG_INVALID if any list is damaged, of an unsupported kind, not signed by one of the
 * CAs, or older than its predecessor in `previous`
 */
export function readRevocationLists(
  bytes: Uint8Array,
  caPem: string,
  previous: ReadonlyMap<string, RevocationList> = new Map(),
): ReadonlyMap<string, RevocationList> {
  const parsed = parseLists(bytes)
  const authorities = readAuthorities(caPem)
  const lists = new Map<string, RevocationList>()
  for (const { fields, name } of parsed) {
    const signer = authorities.find(({ publicKey }) => isSignedBy(fields, publicKey))
    if (signer === undefined) throw unknownSigner(name)
    addList(lists, seriesPrefix(signer) + fields.scope, listOf(fields, signer))
  }
  const trusted = authorities.map(seriesPrefix)
  carryOver(lists, previous, (series, known) =>
    trusted.some((prefix) => series.startsWith(prefix)) ? known : undefined,
  )
  return lists
}

/** Parses a file without checking signatures. `name` is how error messages refer to a list. */
export function parseLists(bytes: Uint8Array): { fields: RevocationFields; name: string }[] {
  if (bytes.length > revocationListBytesMax) {
    throw configInvalid(`it is larger than ${revocationListBytesMax} bytes`)
  }
  const parsed = parseRevocationBundle(bytes)
  if (typeof parsed === 'string') throw configInvalid(`it ${parsed}`)
  return parsed.map((fields, index) => {
    const name = parsed.length === 1 ? 'it' : `list ${index + 1} of ${parsed.length}`
    assertSupported(fields, name)
    return { fields, name }
  })
}

function assertSupported(
  { unsupported, thisUpdate, nextUpdate }: RevocationFields,
  name: string,
): void {
  if ([thisUpdate, nextUpdate].some((time) => time !== null && Number.isNaN(Date.parse(time)))) {
    throw configInvalid(`${name} is not a well-formed revocation list: its dates are invalid`)
  }
  if (unsupported.length > 0) {
    const which = unsupported.join(', ')
    throw configInvalid(
      `${name} has unsupported extensions (${which}); use a complete, direct list`,
    )
  }
}

export function readAuthorities(caPem: string): ParsedCertificate[] {
  const certificates = readPemCertificates(caPem)
  if (typeof certificates === 'string')
    throw configInvalid(`it cannot be checked: the CA ${certificates}`)
  return certificates.filter(({ fields }) => fields.isAuthority)
}

export function unknownSigner(name: string): Error {
  return configInvalid(
    `${name} is not signed by a CA of this node with SHA-256 or stronger; if an intermediate signed it, ` +
      'add that to the CAs',
  )
}

export function listOf(
  { serialNumbers, thisUpdate, nextUpdate }: RevocationFields,
  signer: ParsedCertificate,
): RevocationList {
  const nextUpdateMs = nextUpdate === null ? null : Date.parse(nextUpdate)
  return {
    issuer: signer.subject,
    serialNumbers,
    thisUpdateMs: Date.parse(thisUpdate),
    nextUpdateMs,
  }
}

export function addList<List extends RevocationList>(
  lists: Map<string, List>,
  series: string,
  list: List,
): void {
  const other = lists.get(series)
  lists.set(series, other === undefined ? list : merge(list, other))
}

/** Adds the previous lists that are now missing, as `retain` returns them. @throws if a list got older */
export function carryOver<List extends RevocationList>(
  lists: Map<string, List>,
  previous: ReadonlyMap<string, List>,
  retain: (series: string, known: List) => List | undefined,
): void {
  for (const [series, known] of previous) {
    const next = lists.get(series)
    if (next === undefined) {
      const retained = retain(series, known)
      if (retained !== undefined && lists.size < 2 * revocationListsMax) lists.set(series, retained)
    } else if (next.thisUpdateMs < known.thisUpdateMs) {
      // An old list has a valid signature too, so an attacker could replay it.
      throw configInvalid(`the list of ${quote(known.issuer)} is older than the previous list`)
    }
  }
}

/** Identifies a CA by key, not by name, so that a series survives the renewal of the CA certificate. */
export function seriesPrefix({ publicKey }: ParsedCertificate): string {
  const der = publicKey.export({ type: 'spki', format: 'der' })
  return `${hash('sha256', der)} `
}

/** Combines the serial numbers of both lists with the dates of the newer one. */
function merge<List extends RevocationList>(first: List, second: List): List {
  const newer = second.thisUpdateMs > first.thisUpdateMs ? second : first
  return { ...newer, serialNumbers: new Set([...first.serialNumbers, ...second.serialNumbers]) }
}

export function isSignedBy(
  { scheme, signed, signature }: RevocationFields,
  key: KeyObject,
): boolean {
  if (scheme === undefined) return false
  const { digest, saltLength } = scheme
  const pss =
    saltLength === undefined ? {} : { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength }
  try {
    return verify(digest, signed, { key, ...pss }, signature)
  } catch {
    // The key type does not match the algorithm.
    return false
  }
}

/** Maximum number of revocation lists per file. Each list costs up to one signature check per CA. */
const revocationListsMax = 256

/** Matches CRL labels. PKCS #7 can hold CRLs, so it is matched too, to be rejected and not ignored. */
const listLabel = /CRL|PKCS7|CMS/
const completeBlock = /-----BEGIN ([A-Z0-9 ]{1,64})-----[^-]*-----END \1-----/g
const strayMarker = /-----(BEGIN|END)|(BEGIN|END) (X509 )?CRL-|-----B[EGI]*\s*$/

/**
 * Parses every revocation list in a file: concatenated DER lists, PEM blocks, or DER followed by PEM. Text
 * and certificates between PEM blocks are ignored. Anything that looks like an unreadable list is an error.
 *
 * @returns the lists in order, or a problem description that completes "it …"
 */
function parseRevocationBundle(bytes: Uint8Array): RevocationFields[] | string {
  const lists: RevocationFields[] = []
  let rest = bytes
  while (lists.length <= revocationListsMax) {
    const { whole } = new DerReader(rest).next(derTags.sequence)
    const fields = readRevocationFields(whole)
    if (fields === undefined) break
    lists.push(fields)
    rest = rest.subarray(whole.length)
    while (rest[0] === 0x0a || rest[0] === 0x0d) rest = rest.subarray(1)
  }
  const mixed = mixedEncodingProblem(rest)
  if (mixed !== undefined) return mixed
  const { text } = decodeText(rest)
  for (const { base64, isCut } of pemBlocks(text, listLabel)) {
    if (lists.length > revocationListsMax) break
    const isIntact = !isCut && base64Form.test(base64)
    const fields = isIntact ? readRevocationFields(Buffer.from(base64, 'base64')) : undefined
    if (fields === undefined) return `is damaged: list ${lists.length + 1} is not well-formed`
    lists.push(fields)
  }
  if (lists.length > revocationListsMax) return `has more than ${revocationListsMax} lists`
  if (lists.length === 0) {
    const hint = text.includes('-\0-\0')
      ? '; save UTF-16 without a byte order mark as UTF-8 text'
      : ''
    return `is not a well-formed revocation list in PEM or DER${hint}`
  }
  const between = text.replace(completeBlock, '\n')
  if (strayMarker.test(between)) return 'is damaged: a PEM block is incomplete'
  // Reject any text after a DER-only file. Between PEM blocks, an OID tag reveals stray DER data.
  const isDerOnly = rest.length < bytes.length && between === text
  if (isDerOnly ? text.trim() !== '' : rest.includes(derTags.objectId)) {
    return 'is damaged: it has binary data that is not a well-formed list in DER, or DER after PEM'
  }
  return lists
}

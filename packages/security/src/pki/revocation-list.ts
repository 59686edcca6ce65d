import { constants, hash, type KeyObject, verify } from 'node:crypto'
import { configInvalid } from '../core/config-invalid.ts'
import { quote } from '../core/leaf-policy.ts'
import type { RevocationFields } from '../core/revocation-fields.ts'
import type { ParsedCertificate } from './parsed-certificate.ts'
import { readPemCertificates } from './pem.ts'
import { parseRevocationBundle, revocationListsMax } from './revocation-bundle.ts'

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

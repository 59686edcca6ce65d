import {
  distributionPointExtension,
  isConsumed,
  printableAscii,
  readExtensions,
  sameBytes,
} from './certificate-fields.ts'
import { DerReader, derTags } from './der-reader.ts'
import { hexOf } from './sealed-packet.ts'
import { readSignatureScheme, type SignatureScheme } from './signature-scheme.ts'

/** The fields of a certificate revocation list that this package uses (RFC 5280, section 5). */
export interface RevocationFields {
  readonly der: Uint8Array
  /** The issuer's name in DER. It proves nothing: the signing key identifies the issuer. */
  readonly issuer: Uint8Array
  /** Undefined if the signature algorithm is unsupported or weak. */
  readonly scheme: SignatureScheme | undefined
  readonly signature: Uint8Array
  /** The bytes that the signature covers. */
  readonly signed: Uint8Array
  /** The time of issue, such as `2030-01-15T00:00:00Z`. It may not be a valid date. */
  readonly thisUpdate: string
  readonly nextUpdate: string | null
  /** The revoked serial numbers, normalized by `serialNumberOf`. */
  readonly serialNumbers: ReadonlySet<string>
  /** The issuing distribution point in hexadecimal. Empty if the list covers all certificates of its CA. */
  readonly scope: string
  /** The OIDs of unsupported critical extensions, which may change the meaning of the list. */
  readonly unsupported: readonly string[]
}

const { utcTime, generalizedTime } = derTags
const indirectTag = 0x84

/** Normalizes a serial number to upper-case hexadecimal without colons, whitespace or leading zeros. */
export function serialNumberOf(text: string): string {
  return text
    .replace(/[\s:]/g, '')
    .replace(/^0+(?=.)/, '')
    .toUpperCase()
}

/** Parses a DER revocation list. Returns undefined unless the input is exactly one well-formed list. */
export function readRevocationFields(der: Uint8Array): RevocationFields | undefined {
  const outer = new DerReader(der)
  const list = outer.enter(derTags.sequence)
  const signed = list.next(derTags.sequence)
  const algorithm = list.next(derTags.sequence)
  const signature = list.next(derTags.bitString).content
  // The first byte of a bit string is the number of unused bits in its last byte.
  if (!isConsumed(outer) || !isConsumed(list) || signature[0] !== 0) return undefined

  const body = new DerReader(signed.content)
  if (body.peekTag() === derTags.integer) body.next()
  const signedAlgorithm = body.next(derTags.sequence)
  const issuer = body.next(derTags.sequence).whole
  const thisUpdate = readTime(body)
  const hasNext = body.peekTag() === utcTime || body.peekTag() === generalizedTime
  const nextUpdate = hasNext ? readTime(body) : null
  const serialNumbers = body.peekTag() === derTags.sequence ? readEntries(body) : new Set<string>()
  const extensions = readExtensions(body, 0xa0)
  const isWhole = isConsumed(body) && sameBytes(algorithm.whole, signedAlgorithm.whole)
  if (!isWhole || extensions === undefined) return undefined
  if (thisUpdate === undefined || nextUpdate === undefined) return undefined
  const unsupported = [...extensions]
    .filter(([id, { critical, value }]) => critical && !isSupported(id, value))
    .map(([id]) => id)
  const point = extensions.get(distributionPointExtension)?.value
  return {
    der,
    issuer,
    scheme: readSignatureScheme(algorithm.content),
    signature: signature.subarray(1),
    signed: signed.whole,
    thisUpdate,
    nextUpdate,
    serialNumbers,
    scope: point === undefined ? '' : hexOf(point, 0, point.length),
    unsupported,
  }
}

/** Accepts partitioned CRLs, but not indirect CRLs, which list the certificates of other CAs. */
function isSupported(id: string, value: Uint8Array): boolean {
  if (id !== distributionPointExtension) return false
  const point = new DerReader(value).enter(derTags.sequence)
  while (!point.atEnd) if (point.next().tag === indirectTag) return false
  return !point.failed
}

function readEntries(body: DerReader): Set<string> {
  const entries = body.enter(derTags.sequence)
  const serialNumbers = new Set<string>()
  while (!entries.atEnd) {
    const entry = entries.enter(derTags.sequence)
    const { content } = entry.next(derTags.integer)
    if (entry.failed) entries.failed = true
    else serialNumbers.add(serialNumberOf(hexOf(content, 0, content.length)))
  }
  if (entries.failed) body.failed = true
  return serialNumbers
}

const timeForm = /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)Z$/

/** Reads a timestamp. Returns undefined unless it has the format that RFC 5280 requires. */
function readTime(reader: DerReader): string | undefined {
  const { tag, content } = reader.next()
  const text = printableAscii(content) ?? ''
  const century = Number(text.slice(0, 2)) < 50 ? '20' : '19'
  const whole = tag === utcTime ? century + text : text
  if (!timeForm.test(whole) || (tag !== utcTime && tag !== generalizedTime)) return undefined
  return whole.replace(timeForm, '$1-$2-$3T$4:$5:$6Z')
}

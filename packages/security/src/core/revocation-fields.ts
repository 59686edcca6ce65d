import {
  distributionPointExtension,
  ended,
  printableAscii,
  readExtensions,
  sameBytes,
} from './certificate-fields.ts'
import { DerReader, derTags, readObjectId } from './der-reader.ts'
import { hexOf } from './sealed-packet.ts'

/** The fields of a certificate revocation list that count here (RFC 5280, section 5). */
export interface RevocationFields {
  /** Object id of the signature's algorithm. */
  readonly signatureAlgorithm: string
  readonly signature: Uint8Array
  /** What the signature covers. */
  readonly signed: Uint8Array
  /** As `2030-01-15T00:00:00Z`; perhaps no day of any calendar. */
  readonly thisUpdate: string
  readonly nextUpdate: string | null
  /** As `serialNumberOf` writes them. */
  readonly serialNumbers: ReadonlySet<string>
  /** The issuing distribution point in hexadecimal. Empty if the list covers all certificates of its CA. */
  readonly scope: string
  /** Extensions without which the list may be misread, and that are not supported. */
  readonly notUnderstood: readonly string[]
}

const utcTime = 0x17
const generalizedTime = 0x18
const indirectTag = 0x84

/** Upper-case hexadecimal without leading zeros, as OpenSSL prints it apart from colons. */
export function serialNumberOf(text: string): string {
  return text
    .replace(/[\s:]/g, '')
    .replace(/^0+(?=.)/, '')
    .toUpperCase()
}

/** Reads a revocation list in DER. Undefined if it is not exactly one well-formed list. */
export function readRevocationFields(der: Uint8Array): RevocationFields | undefined {
  const outer = new DerReader(der)
  const list = outer.enter(derTags.sequence)
  const signed = list.next(derTags.sequence)
  const algorithm = list.next(derTags.sequence)
  const signature = list.next(derTags.bitString).content
  // The first byte says how many bits of the last one are unused.
  if (!ended(outer) || !ended(list) || signature[0] !== 0) return undefined

  const body = new DerReader(signed.content)
  if (body.peekTag() === derTags.integer) body.next()
  const signedAlgorithm = body.next(derTags.sequence)
  // Its issuer is whoever has the key that made the signature.
  body.next(derTags.sequence)
  const thisUpdate = readTime(body)
  const hasNext = body.peekTag() === utcTime || body.peekTag() === generalizedTime
  const nextUpdate = hasNext ? readTime(body) : null
  const serialNumbers = body.peekTag() === derTags.sequence ? readEntries(body) : new Set<string>()
  const extensions = readExtensions(body, 0xa0)
  const signatureAlgorithm = readObjectId(
    new DerReader(algorithm.content).next(derTags.objectId).content,
  )
  const isWhole = ended(body) && sameBytes(algorithm.whole, signedAlgorithm.whole)
  if (!isWhole || extensions === undefined || signatureAlgorithm === undefined) return undefined
  if (thisUpdate === undefined || nextUpdate === undefined) return undefined
  const notUnderstood = [...extensions]
    .filter(([id, { critical, value }]) => critical && !isUnderstood(id, value))
    .map(([id]) => id)
  const point = extensions.get(distributionPointExtension)?.value
  return {
    signatureAlgorithm,
    signature: signature.subarray(1),
    signed: signed.whole,
    thisUpdate,
    nextUpdate,
    serialNumbers,
    scope: point === undefined ? '' : hexOf(point, 0, point.length),
    notUnderstood,
  }
}

/**
 * A list for some certificates only revokes those it has, like any other. But an indirect one has certificates
 * of other CAs.
 */
function isUnderstood(id: string, value: Uint8Array): boolean {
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

/** Undefined unless it is written as RFC 5280 demands. */
function readTime(reader: DerReader): string | undefined {
  const { tag, content } = reader.next()
  const text = printableAscii(content) ?? ''
  const century = Number(text.slice(0, 2)) < 50 ? '20' : '19'
  const whole = tag === utcTime ? century + text : text
  if (!timeForm.test(whole) || (tag !== utcTime && tag !== generalizedTime)) return undefined
  return whole.replace(timeForm, '$1-$2-$3T$4:$5:$6Z')
}

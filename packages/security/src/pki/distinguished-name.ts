import { isUtf8 } from 'node:buffer'
import { isConsumed } from '../core/certificate-fields.ts'
import { type DerElement, DerReader, derTags, readObjectId } from '../core/der-reader.ts'

/** An attribute of a name: an OID and its text. */
interface Attribute {
  readonly id: string
  readonly text: string
}

/** The components of a name, most significant first. Each is a set of attributes, usually one. */
export type DistinguishedName = readonly (readonly Attribute[])[]

const bmpStringTag = 0x1e
/** NumericString, PrintableString, TeletexString, IA5String and VisibleString. */
const singleByteTags: ReadonlySet<number> = new Set([0x12, 0x13, 0x14, 0x16, 0x1a])

/** Parses a DER name. Returns undefined if it is malformed or has a value that cannot be compared as text. */
export function readDistinguishedName(der: Uint8Array): DistinguishedName | undefined {
  const outer = new DerReader(der)
  const list = outer.enter(derTags.sequence)
  const name: Attribute[][] = []
  while (!list.atEnd) {
    const set = list.enter(derTags.set)
    const attributes: Attribute[] = []
    do {
      const pair = set.enter(derTags.sequence)
      const id = readObjectId(pair.next(derTags.objectId).content)
      const text = decodeString(pair.next())
      if (id === undefined || text === undefined || !isConsumed(pair)) return undefined
      attributes.push({ id, text })
    } while (!set.atEnd)
    name.push(attributes)
  }
  return isConsumed(outer) && isConsumed(list) ? name : undefined
}

/** Formats a name for prefix comparison. Like OpenSSL, it ignores ASCII case and repeated spaces. */
export function canonicalName(name: DistinguishedName): string {
  const canonical = ({ id, text }: Attribute): string =>
    `${id}=${lowerAscii(text)
      .replace(/[\t-\r ]+/g, ' ')
      .replace(/^ | $/g, '')}`
  return name.map((attributes) => JSON.stringify(attributes.map(canonical).sort())).join('')
}

export function lowerAscii(text: string): string {
  return text.replace(/[A-Z]+/g, (upper) => upper.toLowerCase())
}

function decodeString({ tag, content }: DerElement): string | undefined {
  const bytes = Buffer.from(content)
  if (tag === derTags.utf8String) return isUtf8(bytes) ? bytes.toString() : undefined
  if (tag === bmpStringTag && bytes.length % 2 === 0) return bytes.swap16().toString('utf16le')
  return singleByteTags.has(tag) ? bytes.toString('latin1') : undefined
}

/** Encodes the DER elements that a certificate consists of. */
import { derTags } from '../core/der-reader.ts'

export function element(tag: number, ...contents: readonly Uint8Array[]): Buffer {
  const content = Buffer.concat(contents)
  const digits = digitsOf(content.length, 256)
  const length = content.length < 0x80 ? digits : [0x80 | digits.length, ...digits]
  return Buffer.concat([Uint8Array.of(tag, ...length), content])
}

export function sequence(...elements: readonly Uint8Array[]): Buffer {
  return element(derTags.sequence, ...elements)
}

/** @param dotted an OID such as `2.5.29.17` */
export function objectId(dotted: string): Buffer {
  const [first = 0, second = 0, ...rest] = dotted.split('.').map(Number)
  const bytes = [first * 40 + second, ...rest].flatMap((arc) =>
    digitsOf(arc, 128).map((digit, at, digits) => (at < digits.length - 1 ? digit | 0x80 : digit)),
  )
  return element(derTags.objectId, Uint8Array.from(bytes))
}

/** Encodes a time in whole seconds. RFC 5280 requires UTCTime for the years 1950 to 2049. */
export function time(wallMs: number): Buffer {
  const date = new Date(wallMs)
  const year = date.getUTCFullYear()
  if (!(year >= 0 && year <= 9_999)) {
    throw new RangeError(`a certificate's dates must be in the years 0 to 9999, not ${year}`)
  }
  const text = date.toISOString().replace(/[-:T]|\.\d+/g, '')
  return year >= 1_950 && year < 2_050
    ? element(derTags.utcTime, Buffer.from(text.slice(2)))
    : element(derTags.generalizedTime, Buffer.from(text))
}

/** Encodes text as PrintableString if its characters allow it, and otherwise as UTF8String. */
export function directoryString(text: string): Buffer {
  const isPrintable = /^[A-Za-z0-9 '()+,./:=?-]*$/.test(text)
  return element(isPrintable ? derTags.printableString : derTags.utf8String, Buffer.from(text))
}

/** Returns the digits of a whole number, most significant first. */
function digitsOf(value: number, base: number): number[] {
  return value < base ? [value] : [...digitsOf(Math.floor(value / base), base), value % base]
}

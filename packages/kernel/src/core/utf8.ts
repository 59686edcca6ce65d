interface Encoder {
  encode(text: string): Uint8Array
  encodeInto(text: string, target: Uint8Array): { read: number; written: number }
}

interface Decoder {
  decode(bytes: Uint8Array): string
}

// Available in every runtime, but missing from the ECMAScript types that pure code compiles against.
const { TextEncoder, TextDecoder } = globalThis as unknown as {
  readonly TextEncoder: new () => Encoder
  readonly TextDecoder: new (
    label: string,
    options: { fatal: boolean; ignoreBOM: boolean },
  ) => Decoder
}

const encoder = new TextEncoder()
// Keep byte order marks, so that every string survives a round trip.
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

// Up to this length a loop is faster than TextDecoder (measured on Node 24).
const shortBytesMax = 12

/** Encodes a string as newly allocated UTF-8 bytes. Lone surrogates become U+FFFD. */
export function utf8Encode(text: string): Uint8Array {
  return encoder.encode(text)
}

/** Decodes UTF-8, or returns undefined if the bytes are invalid. */
export function utf8Decode(bytes: Uint8Array): string | undefined {
  return utf8DecodeRange(bytes, 0, bytes.length)
}

/** Writes a string as UTF-8 at `offset`. The target must be large enough. */
export function utf8EncodeInto(text: string, target: Uint8Array, offset: number): void {
  encoder.encodeInto(text, target.subarray(offset))
}

/** Like {@link utf8Decode}, for the bytes from `start` up to `end` (exclusive). */
export function utf8DecodeRange(bytes: Uint8Array, start: number, end: number): string | undefined {
  if (end - start <= shortBytesMax) {
    let text = ''
    let at = start
    for (; at < end; at += 1) {
      const byte = bytes[at] as number
      if (byte >= 0x80) break
      text += String.fromCharCode(byte)
    }
    if (at === end) return text
  }
  try {
    return decoder.decode(bytes.subarray(start, end))
  } catch {
    return undefined
  }
}

/** Returns the length in bytes that {@link utf8Encode} would produce. */
export function utf8Length(text: string): number {
  let length = text.length
  for (let at = 0; at < text.length; at += 1) {
    const unit = text.charCodeAt(at)
    if (unit < 0x80) continue
    // A code unit takes two bytes below U+0800, otherwise three. A surrogate pair takes four in total.
    length += unit < 0x800 ? 1 : 2
    if (unit >= 0xd800 && unit < 0xdc00) {
      const next = text.charCodeAt(at + 1)
      if (next >= 0xdc00 && next < 0xe000) at += 1
    }
  }
  return length
}

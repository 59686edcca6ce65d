/**
 * Decodes the subset of CBOR (RFC 8949) that cbor-x writes for plain data. The cbor-x decoder trusts its
 * input, so it would need a separate validation pass. Validating and decoding in one pass takes a quarter of
 * the time.
 */
import { NodosumError } from '../../core/nodosum-error.ts'
import { utf8DecodeRange } from '../../core/utf8.ts'
import { asBuffer } from './as-buffer.ts'
import { bigintBytesMax, hasPrototypeKey, optionOf, type PayloadLimits } from './payload-limits.ts'
import { wtf8Decode } from './wtf8.ts'

const major = { unsigned: 0, negative: 1, bytes: 2, text: 3, array: 4, map: 5, tag: 6, simple: 7 }
const tag = { date: 1, positiveBigint: 2, negativeBigint: 3 }
const simple = { false: 20, true: 21, null: 22, undefined: 23, half: 25, single: 26, double: 27 }

/** The value in a CBOR initial byte that announces an eight-byte argument. */
const eightBytes = 27

/** Up to these numbers of bytes, `shortAscii` and `mediumAscii` are faster than calling into the runtime. */
const shortTextMax = 8
const mediumTextMax = 32

/** Scratch space for the characters of a text, by its length. */
const characters = Array.from({ length: mediumTextMax + 1 }, (_, length) =>
  Array.from({ length }, () => 0),
)

/**
 * A cache of object keys, indexed by a hash of their bytes. V8 must intern a new string before using it as a
 * property name, and most payloads repeat a few keys.
 */
const knownKeys = Array.from({ length: 2_048 }, () => '')
const knownKeyBytesMax = 32

/** A key of a recent object, and the key that followed it. The keys of a chain are distinct and harmless. */
interface KeyLink {
  readonly key: string
  /** The key's CBOR, which compares faster than its characters. */
  readonly encoded: readonly number[]
  next: KeyLink | null
}

/**
 * The keys of recent objects, indexed by a hash of their number and the start of the first. Most objects repeat
 * an earlier shape, and a predicted key needs only one comparison: no hash, and no search for a duplicate.
 */
const shapes = Array.from({ length: 256 }, (): KeyLink => ({ key: '', encoded: [], next: null }))
const shapeKeysMax = 64

/** Scratch space for multi-byte numbers, which is cheaper than creating a DataView per payload. */
const number = new DataView(new ArrayBuffer(8))
const numberBytes = new Uint8Array(number.buffer)

/**
 * Decodes a payload. Never allocates memory based on a declared length alone.
 *
 * @throws `PAYLOAD_INVALID` if the input is not CBOR, exceeds the limits, uses tags other than dates and big
 * integers, or has a duplicate key or a key that could pollute a prototype
 */
export function decodeCbor(bytes: Uint8Array, limits: PayloadLimits): unknown {
  if (bytes.length > limits.bytesMax) {
    throw invalid(
      `has ${bytes.length} bytes, over the limit of ${limits.bytesMax} (see layers.streams.messageBytesMax)`,
    )
  }
  const decoder = new CborDecoder(bytes, limits)
  const value = decoder.value(limits.depthMax)
  if (!decoder.isAtEnd) throw invalid('has trailing bytes')
  return value
}

class CborDecoder {
  readonly #bytes: Uint8Array
  readonly #limits: PayloadLimits
  #buffer: Buffer | null = null
  #at = 0
  #hasNumericKeys = false
  #itemsLeft: number

  constructor(bytes: Uint8Array, limits: PayloadLimits) {
    this.#bytes = bytes
    this.#limits = limits
    this.#itemsLeft = limits.itemsMax
  }

  get isAtEnd(): boolean {
    return this.#at === this.#bytes.length
  }

  /** @param levels the remaining nesting depth for arrays and objects */
  value(levels: number): unknown {
    if (--this.#itemsLeft < 0) throw this.#tooMany()
    const head = this.#bytes[this.#at++]
    if (head === undefined) throw invalid('is truncated')
    if (head < 24) return head
    const type = head >> 5
    if (type === major.simple) return this.#simple(head)
    if (type <= major.negative) return this.#integer(head)
    const argument = (head & 31) < 24 ? head & 31 : this.#argument(head)
    if (type === major.text) return this.#text(argument)
    if (type === major.map) return this.#object(argument, levels)
    if (type === major.array) return this.#array(argument, levels)
    return type === major.bytes ? this.#view(argument) : this.#tagged(argument)
  }

  /** cbor-x writes bigints as eight-byte integers, and large numbers as floats. */
  #integer(head: number): number | bigint {
    const isNegative = head >> 5 === major.negative
    if ((head & 31) === eightBytes) {
      const big = this.#number(8).getBigUint64(0)
      return isNegative ? -1n - big : big
    }
    const value = this.#argument(head)
    return isNegative ? -1 - value : value
  }

  #text(length: number): string {
    const bytes = this.#bytes
    const start = this.#take(length)
    if (length <= mediumTextMax) {
      const ascii =
        length <= shortTextMax
          ? shortAscii(bytes, start, length)
          : mediumAscii(bytes, start, length)
      if (ascii !== undefined) return ascii
    }
    this.#buffer ??= asBuffer(bytes)
    const text = this.#buffer.toString(undefined, start, this.#at)
    // Node decodes a lone surrogate as U+FFFD.
    return text.includes('\uFFFD') ? wtf8Decode(this.#buffer.subarray(start, this.#at)) : text
  }

  #array(count: number, levels: number): unknown[] {
    this.#enter(levels, count)
    const array: unknown[] = []
    for (let index = 0; index < count; index++) array.push(this.value(levels - 1))
    return array
  }

  #object(count: number, levels: number): Record<string, unknown> {
    this.#enter(levels, count * 2)
    const object: Record<string, unknown> = {}
    if (count === 0) return object
    const bytes = this.#bytes
    const hash = count * 61 + (bytes[this.#at] as number) * 31 + (bytes[this.#at + 1] as number)
    let link = shapes[hash & (shapes.length - 1)] as KeyLink
    let index = 0
    for (; index < count && link.next !== null; index++) {
      const { key, encoded } = link.next
      if (!startsWith(bytes, this.#at, encoded)) break
      link = link.next
      this.#at += encoded.length
      object[key] = this.value(levels - 1)
    }
    if (index < count)
      this.#fields(object, count - index, levels, count <= shapeKeysMax ? link : null)
    return object
  }

  /** Decodes the fields whose keys were not predicted, and links these keys behind `last`. */
  #fields(
    object: Record<string, unknown>,
    count: number,
    levels: number,
    last: KeyLink | null,
  ): void {
    let link = last
    let isSparse = false
    for (let index = 0; index < count; index++) {
      const start = this.#at
      const key = this.#key()
      if (Object.hasOwn(object, key)) throw invalid('has a duplicate key')
      if (this.#hasNumericKeys && !isSparse && startsWithDigit(key)) {
        makeSparse(object)
        isSparse = true
      }
      // Only a short ASCII key takes one byte more than it has characters.
      const isShort = this.#at - start === key.length + 1
      if (link !== null && isShort && !isSparse && key !== 'constructor') {
        link.next = { key, encoded: Array.from(this.#bytes.subarray(start, this.#at)), next: null }
        link = link.next
      } else link = null
      const value = this.value(levels - 1)
      if (key === 'constructor' && hasPrototypeKey(value))
        throw invalid('has the forbidden key constructor.prototype')
      object[key] = value
    }
  }

  #enter(levels: number, itemsAtLeast: number): void {
    if (levels === 0) throw this.#tooDeep()
    if (itemsAtLeast > this.#bytes.length - this.#at) throw invalid('is truncated')
  }

  #tooMany(): NodosumError {
    const option = optionOf(this.#limits, 'payloadItemsMax')
    return invalid(`has too many values, over the limit of ${this.#limits.itemsMax}${option}`, {
      limit: this.#limits.itemsMax,
    })
  }

  #tooDeep(): NodosumError {
    const option = optionOf(this.#limits, 'payloadDepthMax')
    return invalid(
      `is nested too deeply, over the limit of ${this.#limits.depthMax} levels${option}`,
      { limit: this.#limits.depthMax },
    )
  }

  #key(): string {
    const head = this.#head()
    if (head >> 5 !== major.text) throw invalid('has a key that is not a string')
    const length = this.#argument(head)
    const start = this.#take(length)
    if (length > knownKeyBytesMax) return this.#newKey(start)
    const bytes = this.#bytes
    let hash = 0
    for (let at = start; at < start + length; at++) hash = (hash * 31 + (bytes[at] as number)) | 0
    const bucket = hash & (knownKeys.length - 1)
    const known = knownKeys[bucket] as string
    if (known.length === length && bytesEqualText(bytes, start, known)) return known
    const key = this.#newKey(start)
    // Cache only ASCII keys, because their char codes equal their bytes. A numeric key must be noticed each time.
    if (key.length === length && !startsWithDigit(key)) knownKeys[bucket] = key
    return key
  }

  #newKey(start: number): string {
    // Decode strictly: otherwise different bytes could decode to the same key.
    const key = utf8DecodeRange(this.#bytes, start, this.#at)
    if (key === undefined) throw invalid('has a key that is not valid UTF-8')
    if (key === '__proto__') throw invalid(`has the forbidden key ${key}`)
    if (startsWithDigit(key)) this.#hasNumericKeys = true
    return key
  }

  /** Decodes a date or a bigint. It counts as one value and adds no nesting level. */
  #tagged(which: number): Date | bigint {
    if (which === tag.date) return this.#date()
    if (which === tag.positiveBigint) return this.#bigint()
    if (which === tag.negativeBigint) return -1n - this.#bigint()
    throw invalid(`uses unsupported CBOR tag ${which}`)
  }

  #date(): Date {
    const head = this.#head()
    const kind = head >> 5
    let seconds: unknown
    if (kind === major.simple) seconds = this.#simple(head)
    else if (kind <= major.negative) seconds = this.#integer(head)
    if (typeof seconds !== 'number') throw invalid('has a date that is not a number')
    // Scale the fraction separately; otherwise double rounding shifts some distant dates by 1 ms.
    const whole = Math.floor(seconds)
    return new Date(whole * 1_000 + Math.round((seconds - whole) * 1_000))
  }

  #bigint(): bigint {
    const head = this.#head()
    if (head >> 5 !== major.bytes) throw invalid('has a big integer that is not a byte string')
    const length = this.#argument(head)
    if (length > bigintBytesMax) {
      throw invalid(`has a big integer of ${length} bytes, over the limit of ${bigintBytesMax}`)
    }
    return BigInt(`0x0${this.#view(length).toString('hex')}`)
  }

  #simple(head: number): boolean | number | null | undefined {
    switch (head & 31) {
      case simple.false:
        return false
      case simple.true:
        return true
      case simple.null:
        return null
      case simple.undefined:
        return undefined
      case simple.half:
        return this.#number(2).getFloat16(0)
      case simple.single:
        return this.#number(4).getFloat32(0)
      case simple.double:
        return this.#number(8).getFloat64(0)
      default:
        throw invalid('is not CBOR')
    }
  }

  #head(): number {
    return this.#bytes[this.#take(1)] as number
  }

  /** Reads the argument after the initial byte: a length, count or number. Indefinite lengths are rejected. */
  #argument(head: number): number {
    const info = head & 31
    if (info < 24) return info
    const size = info <= eightBytes ? 1 << (info - 24) : 0
    if (size === 0 || this.#at + size > this.#bytes.length) throw invalid('is not CBOR')
    let value = 0
    for (let index = 0; index < size; index++) {
      value = value * 256 + (this.#bytes[this.#at++] as number)
    }
    return value
  }

  #number(size: number): DataView {
    const start = this.#take(size)
    const bytes = this.#bytes
    for (let at = 0; at < size; at++) numberBytes[at] = bytes[start + at] as number
    return number
  }

  #view(length: number): Buffer {
    this.#buffer ??= asBuffer(this.#bytes)
    return this.#buffer.subarray(this.#take(length), this.#at)
  }

  /** Consumes `length` bytes and returns their start offset. */
  #take(length: number): number {
    const start = this.#at
    if (length > this.#bytes.length - start) throw invalid('is truncated')
    this.#at = start + length
    return start
  }
}

/** Decodes four characters at a time. Returns undefined unless all bytes are ASCII. */
function shortAscii(bytes: Uint8Array, start: number, length: number): string | undefined {
  let text = ''
  for (let at = start, left = length; left > 0; at += 4, left -= 4) {
    const a = bytes[at] as number
    const b = left > 1 ? (bytes[at + 1] as number) : 0
    const c = left > 2 ? (bytes[at + 2] as number) : 0
    const d = left > 3 ? (bytes[at + 3] as number) : 0
    if ((a | b | c | d) >= 0x80) return undefined
    if (left > 3) text += String.fromCharCode(a, b, c, d)
    else if (left > 2) text += String.fromCharCode(a, b, c)
    else text += left > 1 ? String.fromCharCode(a, b) : String.fromCharCode(a)
  }
  return text
}

/** Decodes with one call, because V8 would keep a longer text that is joined from parts as a tree. */
function mediumAscii(bytes: Uint8Array, start: number, length: number): string | undefined {
  const codes = characters[length] as number[]
  let bits = 0
  for (let at = 0; at < length; at++) {
    const code = bytes[start + at] as number
    codes[at] = code
    bits |= code
  }
  return bits < 0x80 ? String.fromCharCode.apply(null, codes) : undefined
}

function startsWithDigit(key: string): boolean {
  const first = key.charCodeAt(0)
  return first >= 0x30 && first <= 0x39
}

/**
 * V8 keeps integer keys in an array, so the 7 bytes of `{ 1000: 0 }` would take 12 KB of heap. An object that
 * has once had a very large index uses a hash table instead.
 */
function makeSparse(object: Record<string, unknown>): void {
  const index = 2 ** 30 - 1
  object[index] = 0
  delete object[index]
}

function startsWith(bytes: Uint8Array, start: number, prefix: readonly number[]): boolean {
  for (let at = 0; at < prefix.length; at++) if (bytes[start + at] !== prefix[at]) return false
  return true
}

function bytesEqualText(bytes: Uint8Array, start: number, text: string): boolean {
  for (let at = 0; at < text.length; at++) {
    if (bytes[start + at] !== text.charCodeAt(at)) return false
  }
  return true
}

function invalid(problem: string, details: { limit?: number } = {}): NodosumError {
  return new NodosumError('ERR_NODOSUM_PAYLOAD_INVALID', `the payload ${problem}`, { details })
}

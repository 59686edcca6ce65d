import { types } from 'node:util'
import { isBytes, isError, isPlainArray, isPlainObject } from '../../core/any-realm.ts'
import { isNodosumError, NodosumError } from '../../core/nodosum-error.ts'
import { quoting } from '../../core/private-text.ts'
import { describeLoss, fieldsOf, usesToJson } from './instances.ts'
import { bigintBytesMax, hasPrototypeKey, optionOf, type PayloadLimits } from './payload-limits.ts'

/** A value that can be encoded. */
export class PlainData {
  /** The value itself, or a copy if any part of it was converted or comes from another realm. */
  value: unknown
  /** Whether the value contains -0 or a lone surrogate. */
  needsExactEncoding = false
  /** Whether any part has lost its class or was replaced by the result of its `toJSON`. */
  isConverted = false
  /** The value before that conversion. Undefined if there was none. */
  original: unknown
}

/**
 * Converts a value to the plain data that its receiver gets. Rejects what would lose data or exceed a limit.
 *
 * @param root the name of the value in error messages, such as `payload`
 * @throws `PAYLOAD_INVALID` with the path inside the value and a remedy; `MESSAGE_TOO_LARGE` if its strings
 * and bytes exceed the message size limit
 */
export function checkPlain(value: unknown, root: string, limits: PayloadLimits): PlainData {
  const walk = new PlainWalk(root, limits)
  try {
    walk.result.value = walk.visit(value)
    if (walk.result.isConverted) walk.result.original = value
    return walk.result
  } catch (cause) {
    if (isNodosumError(cause)) throw cause
    // A getter or a proxy has thrown.
    throw walk.refusal('could not be read', cause)
  }
}

const forbiddenKey = 'has a forbidden key: rename it'
const deepPathMax = 16
const usualDepth = 3
const shortTextMax = 12
const firstSurrogate = 0xd800
const bigintLimit = 1n << BigInt(8 * bigintBytesMax)

/** Recent keys that have passed all checks, by their depth and place. Most objects repeat an earlier shape. */
const harmlessKeys = Array.from({ length: 256 }, () => '')

type Fields = Record<string, unknown>

const hasOwn = Object.prototype.hasOwnProperty
const timeOf = Date.prototype.getTime

/**
 * One pass over a value, which copies only the containers whose contents change. After an error, the first
 * `#depth` keys of `#trail` are the path to the invalid part.
 */
class PlainWalk {
  readonly result = new PlainData()
  readonly #root: string
  readonly #limits: PayloadLimits
  // An empty array would grow to 17 slots at once, which costs more than a small payload.
  readonly #trail = new Array<string | number>(usualDepth)
  readonly #ancestors = new Array<object>(usualDepth)
  #depth = 0
  #items = 0
  /** A lower bound on the encoded size, counting only strings and byte arrays. */
  #bytes = 0

  constructor(root: string, limits: PayloadLimits) {
    this.#root = root
    this.#limits = limits
  }

  visit(value: unknown): unknown {
    if (++this.#items > this.#limits.itemsMax) throw this.#cycle() ?? this.#tooMany()
    if (typeof value === 'string') {
      if (!isWellFormed(value)) this.result.needsExactEncoding = true
      this.#grow(value.length)
      return value
    }
    if (typeof value !== 'number') return this.#other(value)
    if (value === 0 && 1 / value < 0) this.result.needsExactEncoding = true
    return value
  }

  /** Kept out of `visit`, so that V8 inlines the handling of strings and numbers. */
  #other(value: unknown): unknown {
    switch (typeof value) {
      case 'object': {
        if (value === null) return value
        if (Array.isArray(value))
          return value.constructor === Array
            ? this.#array(value, value, null)
            : this.#convert(value)
        const prototype: unknown = Object.getPrototypeOf(value)
        const isPlain = prototype === Object.prototype || prototype === null
        return isPlain && typeof (value as Fields).toJSON !== 'function'
          ? this.#object(value, value as Fields, null)
          : this.#convert(value)
      }
      case 'bigint':
        if (value >= bigintLimit || value <= -bigintLimit) {
          throw this.refusal(`is a big integer of over ${bigintBytesMax} bytes: send it as bytes`)
        }
        return value
      case 'function':
        throw this.refusal(
          `is a function${formatFunctionName(value)}: send its result, or plain data`,
        )
      case 'symbol':
        throw this.refusal('is a symbol: send its description as a string')
      default:
        return value
    }
  }

  /** @param problem what is wrong with the value at the current path */
  refusal(problem: string, cause?: unknown): NodosumError {
    const reason = cause === undefined ? '' : `: ${textOf(cause)}`
    const path = formatPayloadPath('', this.#trail.slice(0, this.#depth))
    const rest = ` ${problem}${reason}`
    // A key that is not an identifier is usually data, such as a mail address.
    const message = path.includes('["') ? quoting(this.#root, path, rest) : this.#root + path + rest
    return new NodosumError('ERR_NODOSUM_PAYLOAD_INVALID', message, { cause })
  }

  /** Adds to the size estimate, to reject an oversized payload before allocating memory to encode it. */
  #grow(bytes: number): void {
    this.#bytes += bytes
    if (this.#bytes > this.#limits.bytesMax) throw this.#tooLarge()
  }

  #tooLarge(): NodosumError {
    const { bytesMax } = this.#limits
    const message =
      `${this.#root} has over ${bytesMax} bytes: split it, or raise ` +
      'layers.streams.messageBytesMax on every node'
    return (
      this.#cycle() ??
      new NodosumError('ERR_NODOSUM_MESSAGE_TOO_LARGE', message, { details: { bytesMax } })
    )
  }

  /**
   * Handles every object that is not a plain one of this realm. The encoder detects types by this realm's
   * classes, so values from `node:vm` or Jest are rebuilt too.
   */
  #convert(source: object): unknown {
    if (isBytes(source)) {
      const bytes: Uint8Array = source
      this.#grow(bytes.length)
      if (source instanceof Uint8Array) return source
      return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length)
    }
    if (types.isDate(source)) return source instanceof Date ? source : new Date(timeOf.call(source))
    const hasJson = usesToJson(source)
    if (!hasJson && isPlainObject(source)) return this.#object(source, source, {})
    if (!isPlainArray(source)) this.result.isConverted = true
    // As in JSON, the result's own `toJSON` is not called, so a method may return `this`.
    const value = hasJson ? source.toJSON(String(this.#trail[this.#depth - 1] ?? '')) : source
    if (typeof value !== 'object' || value === null || isBytes(value) || types.isDate(value)) {
      // The result takes the place of its source, which has been counted.
      this.#items -= 1
      return this.visit(value)
    }
    if (Array.isArray(value)) return this.#array(source, value, [])
    const fields = fieldsOf(value)
    const loss = isPlainObject(value) ? null : describeLoss(value, fields)
    if (loss !== null) throw this.refusal(loss)
    const own = Object.fromEntries(fields.map((key) => [key, (value as Fields)[key]]))
    return this.#object(source, own, own)
  }

  /** Returns the place in `#trail` for the keys of a container. */
  #enter(source: object): number {
    const level = this.#depth++
    this.#ancestors[level] = source
    if (level >= this.#limits.depthMax) throw this.#cycle() ?? this.#tooDeep()
    return level
  }

  /** @param target receives the items; with null, the array is copied only if an item changes */
  #array(source: object, value: unknown[], target: unknown[] | null): unknown[] {
    const level = this.#enter(source)
    const trail = this.#trail
    let copy = target
    for (let index = 0; index < value.length; index++) {
      trail[level] = index
      const item = value[index]
      const plain = this.visit(item)
      if (typeof item === 'object' && plain !== item)
        copy ??= Array.prototype.slice.call(value, 0, index)
      copy?.push(plain)
    }
    this.#depth = level
    return copy ?? value
  }

  /** @param target receives the fields; with null, the object is copied only if a field changes */
  #object(source: object, value: Fields, target: Fields | null): Fields {
    const level = this.#enter(source)
    const trail = this.#trail
    let copy = target
    let repaired: Set<string> | undefined
    let slot = level * 16
    // V8 reads the fields of this form of loop without a lookup.
    for (const key in value) {
      if (!hasOwn.call(value, key)) continue
      trail[level] = key
      slot = (slot + 1) & (harmlessKeys.length - 1)
      const isKnown = key === harmlessKeys[slot]
      if (!isKnown) {
        if (key === '__proto__') throw this.refusal(forbiddenKey)
        if (!key.isWellFormed()) repaired = this.#repair(key, value, repaired)
        else if (key.length <= shortTextMax * 2 && key !== 'constructor') harmlessKeys[slot] = key
      }
      this.#grow(key.length)
      const field = value[key]
      const plain = this.visit(field)
      if (!isKnown && key === 'constructor' && hasPrototypeKey(plain)) {
        trail[this.#depth++] = 'prototype'
        throw this.refusal(forbiddenKey)
      }
      if (typeof field === 'object' && plain !== field)
        copy ??= Object.fromEntries(Object.entries(value))
      if (copy !== null) copy[key] = plain
    }
    this.#depth = level
    return copy ?? value
  }

  /** Returns the keys of the object that have been repaired so far, with this one. */
  #repair(key: string, value: Fields, repaired: Set<string> = new Set()): Set<string> {
    this.result.needsExactEncoding = true
    const sent = key.toWellFormed()
    if (Object.hasOwn(value, sent) || repaired.has(sent))
      throw this.refusal('differs from another key only in a lone surrogate: rename it')
    return repaired.add(sent)
  }

  #tooMany(): NodosumError {
    const option = optionOf(this.#limits, 'payloadItemsMax')
    this.#depth = 0
    return this.refusal(
      `has over ${this.#limits.itemsMax} values: split it into several messages, or send bytes${option}`,
    )
  }

  #tooDeep(): NodosumError {
    const option = optionOf(this.#limits, 'payloadDepthMax')
    // The whole path would push the remedy out of a truncated message.
    this.#depth = Math.min(this.#depth - 1, deepPathMax)
    return this.refusal(
      `is nested deeper than ${this.#limits.depthMax} levels: flatten it, or send bytes${option}`,
    )
  }

  /** Looks for a cycle. Every cycle runs into a limit, so valid payloads need not pay for the search. */
  #cycle(): NodosumError | null {
    const chain = this.#ancestors.slice(0, this.#depth)
    const again = chain.findIndex((each, index) => chain.indexOf(each) < index)
    if (again === -1) return null
    const first = chain.indexOf(chain[again] as object)
    const back = formatPayloadPath(this.#root, this.#trail.slice(0, first))
    this.#depth = again
    return this.refusal(`refers back to ${back}, a cycle: send ids instead of references`)
  }
}

/** V8's method calls into its runtime, which for short texts took a third of the walk (benchmark `payloads`). */
function isWellFormed(text: string): boolean {
  if (text.length > shortTextMax) return text.isWellFormed()
  let bits = 0
  for (let at = 0; at < text.length; at++) bits |= text.charCodeAt(at)
  return bits < firstSurrogate || text.isWellFormed()
}

function formatFunctionName(value: unknown): string {
  const { name } = value as { name?: unknown }
  return typeof name === 'string' && /^[\w$]{1,64}$/.test(name) ? ` (${name})` : ''
}

function textOf(cause: unknown): string {
  try {
    return isError(cause) ? cause.message : String(cause)
  } catch {
    return 'unknown error'
  }
}

/** Formats a path such as `payload.items[3].when`. Keys that are not identifiers are quoted. */
export function formatPayloadPath(root: string, trail: readonly (string | number)[]): string {
  let path = root
  for (const key of trail) {
    if (typeof key === 'number') path += `[${key}]`
    else if (/^[A-Za-z_$][\w$]{0,63}$/.test(key)) path += `.${key}`
    else path += `[${JSON.stringify(key.slice(0, 64))}]`
  }
  return path
}

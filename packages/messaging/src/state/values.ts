/** The values that state can hand over: payloads, with maps and sets. */
import { types } from 'node:util'
import type { PayloadLimits } from '@nodosum/kernel/codec'
import { isBytes, isPlainArray, isPlainObject } from '@nodosum/kernel/internal'

type Kind = 'primitive' | 'object' | 'array' | 'set' | 'map' | 'date' | 'bytes' | 'other'
type Fields = Record<string, unknown>

/** The depth also ends the walk of a cycle before the stack overflows. */
export const valueLimits: PayloadLimits = {
  bytesMax: 64 * 2 ** 20,
  itemsMax: 10_000_000,
  depthMax: 1_000,
}
const { depthMax } = valueLimits
/** The most that CBOR takes for a number or a date, or for the header of anything else. */
const headBytes = 12
/** A flattened list starts with the index of its kind. */
const listKinds: readonly Kind[] = ['array', 'set', 'map']

function kindOf(value: unknown): Kind {
  if (typeof value === 'function' || typeof value === 'symbol') return 'other'
  if (typeof value !== 'object' || value === null) return 'primitive'
  if (Array.isArray(value)) return isPlainArray(value) ? 'array' : 'other'
  if (isPlainObject(value)) return 'object'
  if (isBytes(value)) return 'bytes'
  if (types.isDate(value)) return 'date'
  // A subclass would lose its methods.
  if (types.isMap(value) && value.constructor.name === 'Map') return 'map'
  return types.isSet(value) && value.constructor.name === 'Set' ? 'set' : 'other'
}

/** What one walk over a value finds. */
export class Survey {
  /** Describes a part that no other node could rebuild. */
  immovable: string | null = null
  hasMapsOrSets = false
  /** An upper bound of the encoded size, which also keeps the number of parts within its limit. */
  #bytes = 0

  /** False if only an attempt to encode the value can tell. */
  get surelyFits(): boolean {
    return this.#bytes <= valueLimits.bytesMax
  }

  visit(value: unknown, depth: number): void {
    const kind = kindOf(value)
    this.#bytes += headBytes
    if (typeof value === 'string') this.#bytes += 3 * value.length
    else if (typeof value === 'bigint')
      this.#bytes += isLong(value) ? Number.POSITIVE_INFINITY : headBytes
    else if (kind === 'bytes') this.#bytes += (value as Uint8Array).length
    else if (kind === 'other') this.immovable = nameOf(value)
    else if (kind === 'primitive' || kind === 'date') return
    else if (depth === depthMax) this.immovable = `a cycle, or over ${depthMax} levels`
    else this.#visitParts(value as object, kind, depth + 1)
  }

  #visitParts(value: object, kind: Kind, depth: number): void {
    if (kind === 'map' || kind === 'set') this.hasMapsOrSets = true
    if (kind === 'object')
      for (const name of Object.keys(value)) {
        // A payload may not have these keys.
        const isSuspect = name === '__proto__' || name === 'constructor'
        this.#bytes += isSuspect ? Number.POSITIVE_INFINITY : headBytes + 3 * name.length
      }
    for (const item of kind === 'object' ? Object.values(value) : (value as unknown[])) {
      this.visit(item, depth)
      if (this.immovable !== null) return
    }
  }
}

function isLong(value: bigint): boolean {
  return BigInt.asIntN(64, value) !== value
}

function nameOf(value: unknown): string {
  return typeof value === 'object'
    ? `an instance of ${value?.constructor?.name || 'a class'}`
    : `a ${typeof value}`
}

export function surveyOf(value: unknown): Survey {
  const survey = new Survey()
  survey.visit(value, 0)
  return survey
}

/** Turns maps and sets into lists, which a payload can hold. Arrays are marked too, so no data looks like a mark. */
export function flatten(value: unknown, depth = 0): unknown {
  if (depth === depthMax) throw new RangeError('the value is nested too deeply')
  const kind = kindOf(value)
  const next = (item: unknown): unknown => flatten(item, depth + 1)
  if (kind === 'object') return mapFields(value as Fields, next)
  if (!listKinds.includes(kind)) return value
  const items = [...(value as Iterable<unknown>)]
  return [listKinds.indexOf(kind), ...(kind === 'map' ? items.flat() : items).map(next)]
}

/** Reverses `flatten` for a decoded payload. */
export function unflatten(value: unknown): unknown {
  if (kindOf(value) === 'object') return mapFields(value as Fields, unflatten)
  if (!Array.isArray(value)) return value
  const kind = listKinds[value[0] as number]
  const items = value.slice(1).map(unflatten)
  if (kind !== 'map') return kind === 'set' ? new Set(items) : items
  const map = new Map<unknown, unknown>()
  for (let at = 0; at < items.length; at += 2) map.set(items[at], items[at + 1])
  return map
}

function mapFields(fields: Fields, change: (item: unknown) => unknown): Fields {
  return Object.fromEntries(Object.entries(fields).map(([name, item]) => [name, change(item)]))
}

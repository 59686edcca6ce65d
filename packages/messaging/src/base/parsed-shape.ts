/** Compares the data that a schema got with the output that it returned. */
import { isDeepStrictEqual, types } from 'node:util'
import { isBytes, isPlainArray, isPlainObject } from '@nodosum/kernel/internal'

export type Fields = Record<string, unknown>

/** Ends the walk of a cycle before the stack overflows. */
export const depthMax = 1_000

/** Whether `input` may have a field that `output` lacks. Every payload takes this walk, and most take no other. */
export function lacksFields(input: unknown, output: unknown, depth: number): boolean {
  if (input === output || typeof input !== 'object' || depth === depthMax) return false
  if (!Array.isArray(input) && isPlainObject(input)) {
    if (!isPlainObject(output)) return !isOpaque(output)
    const others = Object.keys(output)
    let at = 0
    for (const name in input) {
      if (name !== others[at++] && !Object.hasOwn(output, name)) return true
      const field = input[name]
      // With `output[name]`, V8 deoptimises this loop without end for some shapes (benchmark `deopts`).
      if (typeof field === 'object' && lacksFields(field, Reflect.get(output, name), depth + 1))
        return true
    }
    return false
  }
  const items = itemsOf(input)
  if (items === null) return false
  const others = itemsOf(output)
  if (others?.length !== items.length) return items.some(isContainer) && !isOpaque(output)
  for (let at = 0; at < items.length; at++)
    if (lacksFields(items[at], others[at], depth + 1)) return true
  return false
}

function isContainer(value: unknown): boolean {
  return isPlainObject(value) || Array.isArray(value) || isCollection(value)
}

function isCollection(value: unknown): value is Iterable<unknown> {
  return typeof value === 'object' && (types.isMap(value) || types.isSet(value))
}

/** Returns the items of an array or a set, or the entries of a map. Of all inputs, only state has maps and sets. */
export function itemsOf(value: unknown): readonly unknown[] | null {
  if (Array.isArray(value)) return value
  return isCollection(value) ? [...value] : null
}

/** Returns a container of the same kind with other items, or `container` itself if they are the same. */
export function mapItems(
  container: unknown,
  items: readonly unknown[],
  change: (item: unknown, at: number) => unknown,
): unknown {
  let changed: unknown[] | null = null
  for (let at = 0; at < items.length; at++) {
    const item = change(items[at], at)
    if (changed === null && !Object.is(item, items[at]))
      changed = Array.from({ length: at }, (_, index) => items[index])
    changed?.push(item)
  }
  if (changed === null) return container
  if (types.isMap(container)) return new Map(changed as [unknown, unknown][])
  return types.isSet(container) ? new Set(changed) : changed
}

/** Yields each object and function of an output once, also in a cycle. It looks into containers that `isOpen` allows. */
export function* partsOf(
  output: unknown,
  isOpen: (part: object) => boolean = () => true,
): Generator<object> {
  // The loop also visits the parts that it adds.
  const parts = new Set<unknown>([output])
  for (const part of parts) {
    if (!isReference(part)) continue
    yield part
    if (!isOpen(part)) continue
    const inner = isPlainObject(part)
      ? Reflect.ownKeys(part).map((name) => Reflect.get(part, name))
      : itemsOf(part)
    for (const item of inner ?? []) if (isReference(item)) parts.add(item)
  }
}

function isReference(value: unknown): value is object {
  return typeof value === 'function' || (typeof value === 'object' && value !== null)
}

/** Whether a value is a function, or an instance that may have private state. */
export function isSealed(value: unknown): boolean {
  if (!isReference(value) || isPlainObject(value) || isPlainArray(value)) return false
  return !(isCollection(value) || types.isDate(value) || isBytes(value) || isPrintable(value))
}

/** Whether the text of a built-in object shows all its state. */
function isPrintable(value: object): boolean {
  const tag: unknown = Reflect.get(value, Symbol.toStringTag)
  return typeof tag === 'string' && (tag === 'URL' || tag.startsWith('Temporal.'))
}

/** Whether an output may hide something, such as an object of the input whose fields it reads later. */
export function isOpaque(output: unknown): boolean {
  return isSealed(output) || (isReference(output) && partsOf(output).some(isSealed))
}

/** Whether two outputs are known to be equal. */
export function isSameOutput(one: unknown, other: unknown): boolean {
  if (isSamePlainData(one, other, 0)) return true
  const texts: string[] = []
  for (const part of partsOf(one)) {
    if (isSealed(part)) return false
    if (isPrintable(part)) texts.push(String(part))
  }
  if (!isDeepStrictEqual(one, other)) return false
  // To `isDeepStrictEqual`, all Temporal objects of one type are equal.
  return (
    texts.length === 0 ||
    isDeepStrictEqual(texts, partsOf(other).filter(isPrintable).map(String).toArray())
  )
}

/** Deeper data, and so a cycle, is left to the general comparison. */
const plainDepthMax = 32

/** Compares plain objects, arrays and dates in one walk (benchmark `payloads`). False for anything else. */
function isSamePlainData(one: unknown, other: unknown, depth: number): boolean {
  if (!isReference(one)) return Object.is(one, other)
  if (!isReference(other) || depth === plainDepthMax) return false
  const prototype: unknown = Object.getPrototypeOf(one)
  if (prototype !== Object.getPrototypeOf(other)) return false
  if (prototype === Date.prototype) return isDeepStrictEqual(one, other)
  if (prototype !== Object.prototype && prototype !== Array.prototype) return false
  // A transform may also keep a field of its input under a symbol, or on an array.
  if (Object.getOwnPropertySymbols(one).length > 0) return false
  return Array.isArray(one)
    ? areSameItems(one, other as unknown[], depth + 1)
    : areSameFields(one as Fields, other as Fields, depth + 1)
}

function areSameItems(one: readonly unknown[], other: readonly unknown[], depth: number): boolean {
  if (one.length !== other.length || Object.values(one).length !== one.length) return false
  for (let at = 0; at < one.length; at++)
    if (!isSamePlainData(one[at], other[at], depth)) return false
  return true
}

function areSameFields(one: Fields, other: Fields, depth: number): boolean {
  const [names, values] = [Object.keys(other), Object.values(other)]
  let at = 0
  for (const name in one)
    if (name !== names[at] || !isSamePlainData(one[name], values[at++], depth)) return false
  return at === names.length
}

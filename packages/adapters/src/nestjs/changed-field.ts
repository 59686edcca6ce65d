import { isDeepStrictEqual } from 'node:util'
import { isDate } from 'node:util/types'

type Fields = Readonly<Record<string, unknown>>

/** A field of a DTO instance that would reach the handler with another value. */
export interface ChangedField {
  readonly path: readonly string[]
  readonly before: unknown
  readonly after: unknown
}

/**
 * Finds the fields of DTO instances that a pipe has changed. Plain objects and instances of other classes are
 * untransformed input, so they may change.
 *
 * @param original what the sender passed
 * @param data the same as plain data, which is what the receiver gets
 * @param result what the pipe has made of that
 */
export function changedFields(
  original: unknown,
  data: unknown,
  result: unknown,
  isInDto = false,
): ChangedField[] {
  const whole = [{ path: [], before: original, after: result }]
  if (!hasFields(original) || !hasFields(data) || !hasFields(result)) {
    const isKept = !isInDto || [original, data].some((one) => isDeepStrictEqual(one, result))
    return isKept ? [] : whole
  }
  if (Array.isArray(result) && isInDto && result.length !== data.length) return whole
  const isDto = isInstance(result) && original instanceof result.constructor
  // A field that `whitelist` has removed is not among the keys.
  return Object.keys(result).flatMap((key) =>
    changedFields(original[key], data[key], result[key], isInDto || isDto).map((field) => ({
      ...field,
      path: [key, ...field.path],
    })),
  )
}

/** Returns a copy of the data in which the fields have their values `after`. */
export function withChanges(data: object, fields: readonly ChangedField[]): object {
  const copies = new Set<unknown>()
  const own = (value: unknown): Record<string, unknown> => {
    if (copies.has(value)) return value as Fields
    const copy = Array.isArray(value) ? [...value] : { ...(value as Fields) }
    copies.add(copy)
    return copy as Fields
  }
  const root = own(data)
  for (const { path, after } of fields) {
    let parent = root
    for (const [depth, key] of path.entries()) {
      parent[key] = depth === path.length - 1 ? after : own(parent[key])
      parent = parent[key] as Fields
    }
  }
  return root
}

/** Compares no constructors, because Jest runs the application in another realm. */
export function isInstance(value: unknown): value is object {
  if (!hasFields(value) || Array.isArray(value)) return false
  const prototype: object | null = Object.getPrototypeOf(value)
  return prototype !== null && Object.getPrototypeOf(prototype) !== null
}

function hasFields(value: unknown): value is Fields {
  return Array.isArray(value) || Object.prototype.toString.call(value) === '[object Object]'
}

/** Whether an empty field has got a value, which may be a default. Zero and `false` are not empty. */
export function wasFilled({ before, after }: ChangedField): boolean {
  return (before === undefined || before === null || before === '') && after !== undefined
}

/** Whether text was only trimmed, changed its case, or became the date or number that it spells. */
export function keepsMeaning({ before, after }: ChangedField): boolean {
  if (typeof before !== 'string') return false
  if (typeof after === 'string') {
    const [from, to] = [foldCase(before), foldCase(after)]
    return from.includes(to) && from.trim() === to.trim()
  }
  const text = before.trim()
  if (isDate(after)) return Date.parse(text) === after.getTime()
  if (typeof after === 'bigint') return text === String(after)
  // `Number` takes empty text for zero, and drops digits of a large integer.
  return text !== '' && Number(text) === after && Math.abs(after) <= Number.MAX_SAFE_INTEGER
}

/** Converts in both directions, because letters such as ß and İ change their length in one of them. */
function foldCase(text: string): string {
  return text.toLowerCase().toUpperCase()
}

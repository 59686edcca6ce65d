import { isDeepStrictEqual } from 'node:util'

type Fields = Readonly<Record<string, unknown>>

/**
 * Finds a field of a DTO instance that would reach the handler with another value. Plain objects and instances of
 * other classes are untransformed input, so they may change.
 *
 * @param original what the sender passed
 * @param data the same as plain data, which is what the receiver gets
 * @param result what the pipe has made of that
 * @returns the path of the field, or null
 */
export function changedField(
  original: unknown,
  data: unknown,
  result: unknown,
  isInDto = false,
): string[] | null {
  if (!hasFields(original) || !hasFields(data) || !hasFields(result)) {
    const isKept = !isInDto || [original, data].some((one) => isDeepStrictEqual(one, result))
    return isKept ? null : []
  }
  if (Array.isArray(result) && isInDto && result.length !== data.length) return []
  const isDto = isInstance(result) && original instanceof result.constructor
  // A field that `whitelist` has removed is not among the keys.
  for (const key of Object.keys(result)) {
    const path = changedField(original[key], data[key], result[key], isInDto || isDto)
    if (path !== null) return [key, ...path]
  }
  return null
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

/** Keeps the fields that a schema strips in this process. The receiver applies the transforms, so the rest stays as it is. */
import { isDeepStrictEqual, types } from 'node:util'
import type { EncodedPayload, PayloadCodec } from '@nodosum/kernel/codec'
import { isBytes, isPlainArray, isPlainObject } from '@nodosum/kernel/internal'
import { type Schema, type ValidationResult, validate } from './standard-schema.ts'

type Fields = Record<string, unknown>
/** Builds what takes the place of an object that has lost fields. */
type Replace = (rest: Fields, omitted: readonly string[]) => Fields

/** Ends the walk of a cycle before the stack overflows. */
const depthMax = 1_000
const keepRest: Replace = (rest) => rest

/**
 * Validates a value that is about to be sent or stored. The result's `value` is what to encode, without awaiting
 * anything. For an async schema it is a snapshot from the time of the call, and the promise never rejects.
 *
 * @throws what `codec.encode` throws, if the schema is async
 */
export function validateOutgoing(
  codec: PayloadCodec,
  schema: Schema,
  value: unknown,
  root: string,
): ValidationResult | Promise<ValidationResult> {
  const prepared = codec.prepare(value)
  const data = codec.dataOf(prepared)
  const validation = validate(schema, data, root, codec.originalOf(prepared))
  if (validation instanceof Promise)
    return declaredSnapshot(codec, schema, codec.take(prepared, root), validation)
  if (validation.issues !== null) return validation
  // What `prepare` has left as it is has no fields, or cannot be encoded.
  const declared = data === prepared ? data : declaredNow(schema, data, validation.value)
  return { value: declared === data ? prepared : codec.prepare(declared), issues: null }
}

/** Returns the declared part of data that the schema has parsed synchronously. */
export function declaredNow(schema: Schema, data: unknown, parsed: unknown): unknown {
  const declared = declaredPart(schema, data, parsed)
  return declared instanceof Promise ? data : declared
}

/** Returns the declared part of data that nobody else refers to, or all of it if the schema rejects it. */
export async function declaredLater(schema: Schema, data: unknown): Promise<unknown> {
  const validation = await validate(schema, data, 'value')
  if (validation.issues !== null) return data
  return validation.declared ?? (await declaredPart(schema, data, validation.value))
}

async function declaredSnapshot(
  codec: PayloadCodec,
  schema: Schema,
  snapshot: EncodedPayload,
  validation: Promise<ValidationResult>,
): Promise<ValidationResult> {
  const first = await validation
  if (first.issues !== null) return first
  const whole = { value: snapshot, issues: null }
  const shape = first.declared ?? first.value
  if (!isPlainObject(shape) && !Array.isArray(shape)) return whole
  try {
    const data = codec.decode(snapshot.bytes, snapshot.cbor)
    const rest = withoutAbsent(data, shape, keepRest, 0)
    if (rest === data) return whole
    if (first.declared !== undefined) return { value: codec.take(rest, 'value'), issues: null }
    // The first output may share objects with the caller, who may have changed them since.
    const { value, issues } = await validate(schema, data, 'value')
    if (issues !== null) return { value: undefined, issues }
    const declared = await declaredPart(schema, data, value)
    return declared === data ? whole : { value: codec.take(declared, 'value'), issues: null }
  } catch {
    return { value: undefined, issues: ['the payload could not be decoded'] }
  }
}

/** Leaves out the fields that `parsed` lacks, unless the receiver would then parse another value. */
function declaredPart(schema: Schema, data: unknown, parsed: unknown): unknown {
  const rest = withoutAbsent(data, parsed, keepRest, 0)
  if (rest === data) return data
  return after(validate(schema, rest, 'value'), ({ value, issues }) => {
    if (issues !== null) return data
    if (isTransparent(parsed, undefined, 0) && isDeepStrictEqual(value, parsed)) return rest
    // Outputs also differ by a default such as a random id. A field that the schema never asks for is not the cause.
    let isAsked = false
    const watched = withoutAbsent(
      data,
      parsed,
      watching(() => (isAsked = true)),
      0,
    )
    return after(validate(schema, watched, 'value'), (last) =>
      // The walk asks for every field of an object that the output has kept.
      last.issues === null && isTransparent(last.value, rest, 0) && !isAsked ? rest : data,
    )
  })
}

function after(
  validation: ValidationResult | Promise<ValidationResult>,
  next: (result: ValidationResult) => unknown,
): unknown {
  return validation instanceof Promise ? validation.then(next) : next(validation)
}

/** Reports each access whose answer the omitted fields would have changed. */
function watching(report: () => void): Replace {
  return (rest, omitted) => {
    const ask = (name: string | symbol): Fields => {
      if (omitted.includes(name as string)) report()
      return rest
    }
    return new Proxy(rest, {
      get: (_, name) => Reflect.get(ask(name), name),
      has: (_, name) => Reflect.has(ask(name), name),
      getOwnPropertyDescriptor: (_, name) => Reflect.getOwnPropertyDescriptor(ask(name), name),
      ownKeys: () => {
        report()
        return Reflect.ownKeys(rest)
      },
    })
  }
}

/** Copies only the containers that lose a field, so it returns `input` itself if the output has them all. */
function withoutAbsent(input: unknown, output: unknown, replace: Replace, depth: number): unknown {
  if (input === output || typeof input !== 'object' || depth === depthMax) return input
  if (Array.isArray(input)) {
    if (!Array.isArray(output) || input.length !== output.length) return input
    let copy = input
    for (let at = 0; at < input.length; at++) {
      const kept = withoutAbsent(input[at], output[at], replace, depth + 1)
      if (Object.is(kept, input[at])) continue
      if (copy === input) copy = input.slice()
      copy[at] = kept
    }
    return copy
  }
  if (isPlainObject(input) && isPlainObject(output))
    return fieldsWithoutAbsent(input as Fields, output as Fields, replace, depth)
  // Only state has maps and sets.
  const areMaps = types.isMap(input) && types.isMap(output)
  if (!areMaps && !(types.isSet(input) && types.isSet(output))) return input
  const items = [...(input as Iterable<unknown>)]
  const kept = withoutAbsent(items, [...(output as Iterable<unknown>)], replace, depth + 1)
  if (kept === items) return input
  return areMaps ? new Map(kept as [unknown, unknown][]) : new Set(kept as unknown[])
}

function fieldsWithoutAbsent(
  input: Fields,
  output: Fields,
  replace: Replace,
  depth: number,
): Fields {
  let changed: Fields | null = null
  let omitted: string[] | null = null
  for (const name in input) {
    const field = input[name]
    if (!Object.hasOwn(output, name)) {
      omitted ??= []
      omitted.push(name)
    } else if (typeof field === 'object') {
      const kept = withoutAbsent(field, output[name], replace, depth + 1)
      if (kept === field) continue
      changed ??= { ...input }
      changed[name] = kept
    }
  }
  if (omitted === null) return changed ?? input
  const rest: Fields = {}
  for (const name in input) if (Object.hasOwn(output, name)) rest[name] = (changed ?? input)[name]
  return replace(rest, omitted)
}

/**
 * Whether an output hides nothing, as a closure or an instance's private state can. An instance in the place of a
 * string or number of `input`, such as a decimal, counts as made of that.
 */
function isTransparent(value: unknown, input: unknown, depth: number): boolean {
  if (typeof value !== 'object' || value === null) return typeof value !== 'function'
  if (depth === depthMax) return false
  if (isPlainObject(value) || isPlainArray(value)) {
    return Object.entries(value).every(([name, item]) =>
      isTransparent(item, (input as Fields | undefined)?.[name], depth + 1),
    )
  }
  if (types.isMap(value) || types.isSet(value))
    return isTransparent([...value], undefined, depth + 1)
  return (
    types.isDate(value) || isBytes(value) || typeof input === 'string' || typeof input === 'number'
  )
}

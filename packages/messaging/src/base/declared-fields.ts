/**
 * Keeps the fields that a schema neither reads nor returns in this process. The receiver applies the transforms, so the
 * rest stays as it is. Decision 0072 has the reasons.
 *
 * 1. If the output has every field of the input, the input travels. Most payloads end here, after one parse.
 * 2. The input is parsed without the fields that the output lacks. If the output is the same, they stay behind.
 * 3. Otherwise, or if a part has no counterpart in the output, proxies note each object's reads during a parse,
 *    and the unread fields stay behind.
 */
import type { EncodedPayload, PayloadCodec } from '@nodosum/kernel/codec'
import { isPlainObject } from '@nodosum/kernel/internal'
import { FieldReads, reporting } from './field-reads.ts'
import {
  depthMax,
  type Fields,
  isSameOutput,
  isSealed,
  itemsOf,
  lacksFields,
  mapItems,
} from './parsed-shape.ts'
import {
  type Schema,
  type ValidationResult,
  validate,
  validateAsWritten,
} from './standard-schema.ts'

/** Builds what takes the place of an object that has lost fields. */
type Replace = (rest: Fields, omitted: Fields) => Fields
/** Yields each parse, so that the same steps serve synchronous and asynchronous schemas. */
type Search = Generator<ValidationResult | Promise<ValidationResult>, unknown, ValidationResult>

const keepRest: Replace = (rest) => rest
const rejected: ValidationResult = { value: undefined, issues: [] }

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
  // What `prepare` has left as it is has no fields, or cannot be encoded.
  const hasFields = data !== prepared
  const validation = validate(schema, data, root, codec.originalOf(prepared))
  if (validation instanceof Promise)
    return declaredSnapshot(codec, schema, codec.take(prepared, root), hasFields, validation)
  if (validation.issues !== null) return validation
  const declared = hasFields ? declaredNow(schema, data, validation.value) : data
  return {
    value: declared === data ? prepared : codec.preparePart(prepared, declared),
    issues: null,
  }
}

/** Returns the declared part of data that the schema has parsed synchronously. */
export function declaredNow(schema: Schema, data: unknown, parsed: unknown): unknown {
  if (!lacksFields(data, parsed, 0)) return data
  const search = declaredPart(schema, data, parsed)
  let step = search.next()
  // Zod answers with a promise if a transform throws.
  while (!step.done) step = search.next(step.value instanceof Promise ? rejected : step.value)
  return step.value
}

/** Returns the declared part of data that nobody else refers to, or all of it if the schema rejects it. */
export async function declaredLater(schema: Schema, data: unknown): Promise<unknown> {
  const validation = await validate(schema, data, 'value')
  if (validation.issues !== null) return data
  return validation.declared ?? (await searchLater(schema, data, validation.value))
}

async function searchLater(schema: Schema, data: unknown, parsed: unknown): Promise<unknown> {
  if (!lacksFields(data, parsed, 0)) return data
  const search = declaredPart(schema, data, parsed)
  let step = search.next()
  while (!step.done) step = search.next(await step.value)
  return step.value
}

async function declaredSnapshot(
  codec: PayloadCodec,
  schema: Schema,
  snapshot: EncodedPayload,
  hasFields: boolean,
  validation: Promise<ValidationResult>,
): Promise<ValidationResult> {
  const first = await validation
  if (first.issues !== null) return first
  if (first.senderIssues) return { value: undefined, issues: first.senderIssues }
  const whole = { value: snapshot, issues: null }
  const shape = first.declared ?? first.value
  if (!hasFields || isSealed(shape)) return whole
  try {
    const data = codec.decode(snapshot.bytes, snapshot.cbor)
    if (!lacksFields(data, shape, 0)) return whole
    if (first.declared !== undefined)
      return { value: codec.take(withoutAbsent(data, shape, keepRest, 0), 'value'), issues: null }
    // The first output may share objects with the caller, who may have changed them since.
    const { value, issues } = await validate(schema, data, 'value')
    if (issues !== null) return { value: undefined, issues }
    const declared = await searchLater(schema, data, value)
    return declared === data ? whole : { value: codec.take(declared, 'value'), issues: null }
  } catch {
    return { value: undefined, issues: ['the payload could not be decoded'] }
  }
}

/** Finds what the receiver needs of `data` to get `parsed`, which lacks some of its fields. */
function* declaredPart(schema: Schema, data: unknown, parsed: unknown): Search {
  const givesParsed = ({ value, issues }: ValidationResult): boolean =>
    issues === null && isSameOutput(parsed, value)
  const rest = withoutAbsent(data, parsed, keepRest, 0)
  // A filtered list, for example, has no counterpart in the output that shows its fields.
  const isReshaped = lacksFields(rest, parsed, 0)
  // Proxies are slow, and save a parse only after a rename, which gives the output a field of its own.
  const trial = rest !== data && lacksFields(parsed, rest, 0) && withoutAbsentWatched(data, parsed)

  // Some libraries copy every field before they strip, so only the outcome shows what they need.
  let kept = data
  if (rest !== data) {
    const outcome = yield trial
      ? validateAsWritten(schema, trial.view, 'value')
      : validate(schema, rest, 'value')
    if (givesParsed(outcome)) kept = rest
    if (!isReshaped && (kept === rest || (trial && trial.isAllAskedFor()))) return kept
  }

  // Outputs also differ by a random default, or cannot be compared. A field that is never read is not the cause.
  const reads = new FieldReads(kept, parsed)
  const { value, issues } = yield validateAsWritten(schema, reads.view, 'value')
  if (issues === null) return reads.needed(value)

  // The schema cannot parse a proxy, as with `structuredClone`.
  return trial && kept !== rest && givesParsed(yield validate(schema, rest, 'value')) ? rest : kept
}

/** Also tells whether the schema has missed every absent field, as after a rename. Then no field is unread. */
function withoutAbsentWatched(
  data: unknown,
  parsed: unknown,
): { view: unknown; isAllAskedFor(): boolean } {
  const unasked: Set<string>[] = []
  let hasInnerFields = false
  const watch: Replace = (rest, omitted) => {
    const names = new Set(Object.keys(omitted))
    unasked.push(names)
    hasInnerFields ||= Object.values(omitted).some((field) => lacksFields(field, undefined, 0))
    return reporting(rest, (name) => names.delete(name))
  }
  return {
    view: withoutAbsent(data, parsed, watch, 0),
    isAllAskedFor: () => !hasInnerFields && unasked.every(({ size }) => size === 0),
  }
}

/** Copies only the containers that lose a field, so it returns `input` itself if the output has them all. */
function withoutAbsent(input: unknown, output: unknown, replace: Replace, depth: number): unknown {
  if (input === output || typeof input !== 'object' || depth === depthMax) return input
  if (!Array.isArray(input) && isPlainObject(input))
    return isPlainObject(output) ? fieldsWithoutAbsent(input, output, replace, depth) : input
  const [items, others] = [itemsOf(input), itemsOf(output)]
  if (items === null || others?.length !== items.length) return input
  return mapItems(input, items, (item, at) => withoutAbsent(item, others[at], replace, depth + 1))
}

function fieldsWithoutAbsent(
  input: Fields,
  output: Fields,
  replace: Replace,
  depth: number,
): Fields {
  const rest: Fields = {}
  let omitted: Fields | null = null
  let isChanged = false
  for (const name in input) {
    const field = input[name]
    if (Object.hasOwn(output, name)) {
      // See `lacksFields` for why this is not `output[name]`.
      const kept =
        typeof field === 'object'
          ? withoutAbsent(field, Reflect.get(output, name), replace, depth + 1)
          : field
      rest[name] = kept
      isChanged ||= !Object.is(kept, field)
    } else {
      omitted ??= {}
      omitted[name] = field
    }
  }
  if (omitted !== null) return replace(rest, omitted)
  return isChanged ? rest : input
}

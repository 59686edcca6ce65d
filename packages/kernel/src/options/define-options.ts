import { z } from 'zod'
import { isPlainObject } from '../core/any-realm.ts'
import { invariant } from '../core/invariant.ts'
import { NodosumError } from '../core/nodosum-error.ts'
import { describeProblems } from './option-problems.ts'
import { type OptionReference, referenceOf } from './option-reference.ts'
import { parseInEnglish } from './parse-in-english.ts'
import type { SchemaNode } from './schema-node.ts'

/** Maximum number of problems listed in one error. */
export const problemsMax = 100

/**
 * The options of one component: a single source for defaults, validation, JSON Schema and reference docs.
 *
 * Because of isolatedDeclarations, an exported table needs a type annotation:
 * `export const streamsOptions: OptionTable<StreamsOptions> = defineOptions({ ... })`.
 * The compiler checks that the interface and the schema agree.
 */
export interface OptionTable<Output extends object, Input = unknown> {
  /** For composing tables: `z.strictObject({ streams: streamsOptions.schema.prefault({}) })`. */
  readonly schema: z.ZodType<Output, Input>
  /** The component's name, used in error messages. */
  readonly name: string
  /**
   * Validates the input, fills in defaults and deep-freezes the result. Pass-through values, such as loggers
   * and functions, are not frozen. `undefined` counts as `{}`.
   *
   * @param context.path a prefix for the path of each problem
   * @throws ERR_NODOSUM_CONFIG_INVALID listing every problem (also in `details.problems`)
   */
  parse(input: unknown, context?: { readonly path?: string }): Readonly<Output>
  /** Returns the default options. @throws ERR_NODOSUM_CONFIG_INVALID if any option is required */
  defaults(): Readonly<Output>
  /** JSON Schema (draft 2020-12) of the input, with units, sources and reload kinds. */
  jsonSchema(): Record<string, unknown>
  /** Returns one row per option, for docs and tools. */
  reference(): OptionReference[]
}

/**
 * Declares the options of one component. Objects must be strict at every level, so that unknown keys are
 * never ignored.
 *
 * @throws ERR_NODOSUM_INVARIANT_VIOLATED if an object in the schema would drop unknown keys
 */
export function defineOptions<S extends z.ZodObject>(definition: {
  readonly name: string
  readonly schema: S
}): OptionTable<z.output<S>, z.input<S>> {
  const { name, schema } = definition
  assertStrict(schema)

  const jsonSchema = (): Record<string, unknown> =>
    z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' })

  const parse = (input: unknown, context: { readonly path?: string } = {}): z.output<S> => {
    const given = input === undefined ? {} : input
    const result = parseInEnglish(schema, given)
    if (result.success) return freezeParsed(result.data, given)
    const node = jsonSchema() as SchemaNode
    const problems = describeProblems(result.error.issues, given, node, context.path ?? '')
    throw invalid(name, problems)
  }

  return {
    schema: schema as unknown as z.ZodType<z.output<S>, z.input<S>>,
    name,
    parse,
    defaults: () => parse({}),
    jsonSchema,
    reference: () => referenceOf(jsonSchema() as SchemaNode),
  }
}

function invalid(name: string, problems: readonly string[]): NodosumError {
  const listed = problems.slice(0, problemsMax)
  const omitted = problems.length - listed.length
  if (omitted > 0) listed.push(`and ${omitted} more`)
  const count = problems.length === 1 ? '1 problem' : `${problems.length} problems`
  return new NodosumError(
    'ERR_NODOSUM_CONFIG_INVALID',
    `The options of ${name} have ${count}:\n${listed.map((line) => `  - ${line}`).join('\n')}`,
    { details: { options: name, problems: listed } },
  )
}

/**
 * Deep-freezes the objects that parsing created. Class instances and values passed through unchanged belong
 * to the caller and are left alone.
 */
function freezeParsed<T>(parsed: T, given: unknown): T {
  if (!isContainer(parsed) || parsed === given || Object.isFrozen(parsed)) return parsed
  Object.freeze(parsed)
  const source = isContainer(given) ? given : {}
  for (const key of Object.keys(parsed)) freezeParsed(parsed[key], source[key])
  return parsed
}

function isContainer(value: unknown): value is Record<string, unknown> {
  return Array.isArray(value) || isPlainObject(value)
}

type AnySchema = z.ZodType

interface Definition {
  readonly type: string
  readonly shape?: Readonly<Record<string, AnySchema>>
  readonly catchall?: AnySchema
  readonly innerType?: AnySchema
  readonly element?: AnySchema
  readonly valueType?: AnySchema
  readonly items?: readonly AnySchema[]
  readonly options?: readonly AnySchema[]
  readonly left?: AnySchema
  readonly right?: AnySchema
  readonly in?: AnySchema
}

/**
 * Asserts that no object in the schema drops unknown keys, which would hide a mistyped option. Objects that
 * accept any key (`z.looseObject`, `catchall`) are fine.
 */
function assertStrict(schema: AnySchema, seen: Set<AnySchema> = new Set()): void {
  if (seen.has(schema)) return
  seen.add(schema)
  const definition = schema.def as unknown as Definition
  if (definition.type === 'object') {
    invariant(
      definition.catchall !== undefined,
      'An object in an option schema ignores unknown keys: use z.strictObject.',
    )
  }
  for (const child of childrenOf(definition)) assertStrict(child, seen)
}

function childrenOf(definition: Definition): readonly AnySchema[] {
  const singles = [
    definition.innerType,
    definition.element,
    definition.valueType,
    definition.left,
    definition.right,
    definition.in,
  ]
  return [
    ...singles.filter((child) => child !== undefined),
    ...Object.values(definition.shape ?? {}),
    ...(definition.items ?? []),
    ...(definition.options ?? []),
  ]
}

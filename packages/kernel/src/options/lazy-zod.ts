import type { z } from 'zod'
import { isPlainObject } from '../core/any-realm.ts'
import { LazySchema, parseWith, type Recipe, rejected } from './lazy-schema.ts'
import loadZod from './load-zod.cjs'
import type { SchemaNode } from './schema-node.ts'

type Parse = Recipe['parse']
type Shape = Readonly<Record<string, z.ZodType>>

type Factory =
  | 'array'
  | 'boolean'
  | 'custom'
  | 'enum'
  | 'literal'
  | 'looseObject'
  | 'number'
  | 'record'
  | 'strictObject'
  | 'string'
  | 'union'
  | 'unknown'
  | 'url'

type LazyZod = Pick<typeof z, Exclude<Factory, 'record'>> & {
  /** Unlike in zod, the keys cannot be an enum. */
  record<Value extends z.ZodType>(keys: z.ZodString, values: Value): z.ZodRecord<z.ZodString, Value>
}

/** Creates the parser for the arguments of each zod function. */
const parsers: Readonly<Record<Factory, (...args: never[]) => Parse>> = {
  array: arrayParser,
  boolean: () => accepting((value) => typeof value === 'boolean'),
  custom: (check?: (value: unknown) => unknown) => accepting((value) => check?.(value) === true),
  enum: oneOf,
  literal: oneOf,
  looseObject: (shape: Shape) => objectParser(shape, true),
  number: () => accepting(Number.isFinite),
  record: recordParser,
  strictObject: (shape: Shape) => objectParser(shape, false),
  string: () => accepting((value) => typeof value === 'string'),
  union: unionParser,
  unknown: () => accepting(() => true),
  url: (rules: Parameters<typeof z.url>[0]) => parseWith(() => loadZod().url(rules)),
}

/** Creates the outline for the arguments of each zod function. */
const outlines: Readonly<Record<Factory, (...args: never[]) => SchemaNode>> = {
  array: () => ({ type: 'array' }),
  boolean: () => ({ type: 'boolean' }),
  custom: () => ({}),
  enum: (values: readonly string[]) => ({ type: 'string', enum: Object.values(values) }),
  literal: (value: unknown) => ({ type: typeof value }),
  looseObject: (shape: Shape) => ({ ...objectOutline(shape), additionalProperties: {} }),
  number: () => ({ type: 'number' }),
  record: (_: unknown, values: z.ZodType) => ({
    type: 'object',
    additionalProperties: outlineOf(values),
  }),
  strictObject: objectOutline,
  string: () => ({ type: 'string' }),
  union: (branches: readonly z.ZodType[]) => ({ anyOf: branches.map(outlineOf) }),
  unknown: () => ({}),
  url: () => ({ type: 'string' }),
}

/**
 * The zod functions that option tables use. Their schemas load zod only when it is needed: to report invalid
 * options, to generate JSON Schema, or when other code uses them as zod schemas. `defineOptions` parses valid
 * options without it.
 */
export const lazyZod: LazyZod = Object.fromEntries(
  Object.entries(parsers).map(([name, parserOf]) => [
    name,
    (...args: never[]) =>
      new LazySchema({
        parse: parserOf(...args),
        build: () => Reflect.apply(loadZod()[name as Factory], undefined, args),
        outline: () => outlines[name as Factory](...args),
      }),
  ]),
) as unknown as LazyZod

function outlineOf(schema: z.ZodType): SchemaNode {
  return LazySchema.recipeOf(schema).outline()
}

function objectOutline(shape: Shape): SchemaNode {
  const properties = Object.entries(shape).map(([key, schema]) => [key, outlineOf(schema)])
  return { type: 'object', properties: Object.fromEntries(properties) }
}

function accepting(isValid: (value: unknown) => boolean): Parse {
  return (value) => (isValid(value) ? value : rejected)
}

function oneOf(allowed: unknown): Parse {
  const values = [allowed].flat()
  return accepting((value) => typeof value !== 'object' && values.includes(value))
}

function arrayParser(item: z.ZodType): Parse {
  const { parse } = LazySchema.recipeOf(item)
  return (input) => {
    if (!Array.isArray(input)) return rejected
    const output = Array.from(input, (value) => parse(value))
    return output.includes(rejected) ? rejected : output
  }
}

function objectParser(shape: Shape, keepsUnknownKeys: boolean): Parse {
  const fields = new Map(
    Object.entries(shape).map(([key, schema]) => [key, LazySchema.recipeOf(schema)]),
  )
  return (input) => {
    if (typeof input !== 'object' || input === null || Array.isArray(input)) return rejected
    const entries: [string, unknown][] = []
    for (const [key, { parse, absence }] of fields) {
      const isPresent = key in input
      if (!isPresent && absence === undefined) return rejected
      if (!isPresent && absence === 'optional') continue
      const value = parse(Reflect.get(input, key))
      if (value === rejected) return rejected
      entries.push([key, value])
    }
    for (const key in input) {
      if (fields.has(key)) continue
      if (!keepsUnknownKeys || key === '__proto__') return rejected
      entries.push([key, Reflect.get(input, key)])
    }
    // Assigning this many keys one by one would create a slow dictionary, and hot paths read options.
    return Object.fromEntries(entries)
  }
}

function recordParser(keys: z.ZodType, values: z.ZodType): Parse {
  const parseKey = LazySchema.recipeOf(keys).parse
  const parseValue = LazySchema.recipeOf(values).parse
  return (input) => {
    if (!isPlainObject(input) || Object.getOwnPropertySymbols(input).length > 0) return rejected
    // zod treats these two keys specially.
    if (Object.hasOwn(input, '__proto__') || Object.hasOwn(input, 'constructor')) return rejected
    const entries = Object.entries(input).map(([key, value]) => [parseKey(key), parseValue(value)])
    return entries.some((entry) => entry.includes(rejected))
      ? rejected
      : Object.fromEntries(entries)
  }
}

function unionParser(branches: readonly z.ZodType[]): Parse {
  const recipes = branches.map((branch) => LazySchema.recipeOf(branch))
  return (input) => {
    for (const { parse } of recipes) {
      const output = parse(input)
      if (output !== rejected) return output
    }
    return rejected
  }
}

/** Defers any schemas, and the loading of zod, until the returned function is first called. */
export function deferSchemas<Schemas>(build: (zod: typeof z) => Schemas): () => Schemas {
  let schemas: Schemas | undefined
  return () => (schemas ??= build(loadZod()))
}

import type { z } from 'zod'
import { isPlainObject } from '../core/any-realm.ts'
import loadZod from './load-zod.cjs'
import type { SchemaNode } from './schema-node.ts'
import { assertStrict } from './strictness.ts'

/** The result of `Recipe.parse` for a value that zod has to validate, usually to explain what is wrong. */
export const rejected: unique symbol = Symbol('rejected')

/** Describes a zod schema that has not been built yet. */
export interface Recipe {
  /** Returns the output that zod would return, or `rejected`. It must accept nothing that zod rejects. */
  readonly parse: (value: unknown) => unknown
  /** Whether an object may omit this key. Undefined if the key is required. */
  readonly absence?: 'optional' | 'defaulted' | undefined
  readonly build: () => z.ZodType
  /** Returns the keys and types of the JSON Schema, without limits, defaults or descriptions. */
  readonly outline: () => SchemaNode
}

/**
 * A placeholder for a zod schema. Its methods mirror those of zod and work without loading it. Reading any
 * other property loads zod and turns the placeholder into the real schema.
 */
export class LazySchema {
  readonly #recipe: Recipe

  constructor(recipe: Recipe) {
    this.#recipe = recipe
  }

  static isLazy(schema: z.ZodType): boolean {
    return #recipe in schema
  }

  /** Returns the recipe of a placeholder, or an equivalent one for a schema that zod built. */
  static recipeOf(schema: z.ZodType): Recipe {
    if (#recipe in schema) return schema.#recipe
    assertStrict(schema)
    const build = (): z.ZodType => schema
    const outline = (): SchemaNode => jsonSchemaOf(schema) as SchemaNode
    return {
      parse: parseWith(build),
      get absence() {
        return absenceOf(schema)
      },
      build,
      outline,
    }
  }

  min(limit: number, ...rest: unknown[]): LazySchema {
    return this.#check('min', [limit, ...rest], (value) => sizeOf(value) >= limit)
  }

  max(limit: number, ...rest: unknown[]): LazySchema {
    return this.#check('max', [limit, ...rest], (value) => sizeOf(value) <= limit)
  }

  int(...args: unknown[]): LazySchema {
    return this.#check('int', args, Number.isSafeInteger)
  }

  regex(pattern: RegExp, ...rest: unknown[]): LazySchema {
    // Unlike `test`, `search` ignores the `lastIndex` of a global pattern.
    return this.#check('regex', [pattern, ...rest], (value) => String(value).search(pattern) >= 0)
  }

  refine(check: (value: unknown) => unknown, ...rest: unknown[]): LazySchema {
    return this.#check('refine', [check, ...rest], (value) => check(value) === true)
  }

  superRefine(check: (value: unknown, context: object) => unknown, ...rest: unknown[]): LazySchema {
    return this.#check('superRefine', [check, ...rest], (value) => {
      const issues: unknown[] = []
      const addIssue = (issue: unknown): void => void issues.push(issue)
      return check(value, { value, issues, addIssue }) === undefined && issues.length === 0
    })
  }

  describe(description: string): LazySchema {
    return this.#derive('describe', [description])
  }

  meta(notes?: object): unknown {
    return notes === undefined ? materialize(this).meta() : this.#derive('meta', [notes])
  }

  optional(): LazySchema {
    const { parse, absence } = this.#recipe
    if (absence === 'defaulted') return this.#derive('optional', [])
    const parseOptional = (value: unknown): unknown => (value === undefined ? value : parse(value))
    return this.#derive('optional', [], parseOptional, 'optional')
  }

  default(fallback: unknown): LazySchema {
    const { parse } = this.#recipe
    const parseOrDefault = (value: unknown): unknown =>
      value === undefined ? copyOf(fallback) : parse(value)
    return this.#derive('default', [fallback], parseOrDefault, 'defaulted')
  }

  prefault(fallback: unknown): LazySchema {
    const { parse } = this.#recipe
    const parseDefault = (value: unknown): unknown =>
      parse(value === undefined ? copyOf(fallback) : value)
    return this.#derive('prefault', [fallback], parseDefault, 'defaulted')
  }

  transform(convert: (value: unknown) => unknown): LazySchema | z.ZodType {
    const { parse, absence } = this.#recipe
    // Leave the rare forms to zod: a function that reports issues, and a key that may be absent.
    if (convert.length > 1 || absence === 'optional') return materialize(this).transform(convert)
    return this.#derive('transform', [convert], (value) => {
      const output = parse(value)
      return output === rejected ? output : convert(output)
    })
  }

  #check(method: string, args: unknown[], passes: (output: unknown) => boolean): LazySchema {
    const { parse } = this.#recipe
    return this.#derive(method, args, (value) => {
      const output = parse(value)
      return output !== rejected && passes(output) ? output : rejected
    })
  }

  #derive(
    method: string,
    args: unknown[],
    parse = this.#recipe.parse,
    absence = this.#recipe.absence,
  ): LazySchema {
    const build = (): z.ZodType => {
      const schema = materialize(this)
      return Reflect.apply(Reflect.get(schema, method), schema, args)
    }
    const inner = this.#recipe.outline
    const outline = method === 'meta' ? () => ({ ...inner(), ...(args[0] as object) }) : inner
    return new LazySchema({ parse, absence, build, outline })
  }
}

Object.setPrototypeOf(
  LazySchema.prototype,
  new Proxy(
    {},
    {
      get: (target, key, schema) =>
        Reflect.get(schema === LazySchema.prototype ? target : materialize(schema), key),
      // Libraries recognize a schema with `'_zod' in schema` or `'~standard' in schema`.
      has: (_, key) => key in loadZod().unknown(),
    },
  ),
)

function absenceOf(schema: z.ZodType): Recipe['absence'] {
  const { data } = loadZod().object({ key: schema }).safeParse({})
  return data && ('key' in data ? 'defaulted' : 'optional')
}

/** Returns the JSON Schema of a schema's input. Loads zod. */
export function jsonSchemaOf(schema: z.ZodType): Record<string, unknown> {
  return loadZod().toJSONSchema(schema, { io: 'input', unrepresentable: 'any' })
}

/** Parses with zod, for a schema that has no parser of its own. */
export function parseWith(build: () => z.ZodType): Recipe['parse'] {
  return (value) => {
    const result = build().safeParse(value)
    return result.success ? result.data : rejected
  }
}

/**
 * Turns a placeholder into the real schema. It cannot forward to another object instead, because zod looks up
 * metadata and converted JSON Schemas by the identity of a schema.
 */
function materialize(placeholder: LazySchema): z.ZodType {
  const schema = placeholder as unknown as z.ZodType
  if (Object.getPrototypeOf(schema) !== LazySchema.prototype) return schema
  const built = LazySchema.recipeOf(schema).build()
  Object.setPrototypeOf(schema, Object.getPrototypeOf(built))
  Reflect.apply(built.constructor, schema, [built.def])
  const notes = built.meta()
  if (notes !== undefined) loadZod().globalRegistry.add(schema, notes)
  return schema
}

/** Returns the quantity that `min` and `max` limit. zod counts the code points of a string. */
function sizeOf(value: unknown): number {
  if (typeof value === 'string') return Array.from(value).length
  return Array.isArray(value) ? value.length : Number(value)
}

/** Resolves a default value. Each result gets its own array or object. */
function copyOf(fallback: unknown): unknown {
  if (typeof fallback === 'function') return fallback()
  if (Array.isArray(fallback)) return [...fallback]
  return isPlainObject(fallback) ? { ...fallback } : fallback
}

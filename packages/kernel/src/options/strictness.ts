import type { z } from 'zod'
import { invariant } from '../core/invariant.ts'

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
export function assertStrict(schema: AnySchema, seen: Set<AnySchema> = new Set()): void {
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

/** Lets Zod compile the schemas that are used often (benchmark `payloads`). */
import type { StandardSchemaV1 } from '@standard-schema/spec'
import { z } from 'zod'

/** Compiling takes up to 3 ms, which about this many uses repay. */
export const usesBeforeCompiling = 1_000

/** The uses of a schema so far, or what validates in its place from now on. */
const known = new WeakMap<StandardSchemaV1, number | StandardSchemaV1>()

/** Counts a use, and returns a schema that gives the same results and issues. */
export function fastestFormOf(schema: StandardSchemaV1): StandardSchemaV1 {
  const uses = known.get(schema) ?? 0
  if (typeof uses !== 'number') return uses
  known.set(schema, uses + 1 < usesBeforeCompiling ? uses + 1 : compiled(schema))
  return schema
}

/** Zod returns the schema itself if it is async or recursive, or if the process forbids `eval`. */
function compiled(schema: StandardSchemaV1): StandardSchemaV1 {
  // The app chooses the version of Zod, and a bundler would refuse `z.compile` where that lacks it.
  const compile: typeof z.compile | undefined = Reflect.get(z, 'compile')
  // The compiler ignores `jitless`.
  if (compile === undefined || z.config().jitless || !isOfThisZod(schema)) return schema
  return compile(schema)
}

/** The compiler reads a schema's internals. An app that requires Zod has another copy of the same version. */
function isOfThisZod(schema: StandardSchemaV1): schema is z.core.$ZodType {
  const { major, minor, patch } = (schema as Partial<z.core.$ZodType>)._zod?.version ?? {}
  const own = z.core.version
  const isSame = major === own.major && minor === own.minor && patch === own.patch
  return isSame && schema['~standard'].vendor === 'zod'
}

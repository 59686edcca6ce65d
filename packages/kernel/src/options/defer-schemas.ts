import { z } from 'zod'

/** Builds the schemas when the returned function is first called, so that unused ones cost nothing. */
export function deferSchemas<Schemas>(build: (zod: typeof z) => Schemas): () => Schemas {
  let schemas: Schemas | undefined
  return () => (schemas ??= build(z))
}

/** @deprecated Use `import { z } from 'zod'`, of which this is an alias. */
export const lazyZod: Omit<typeof z, 'record'> & {
  record<Value extends z.ZodType>(keys: z.ZodString, values: Value): z.ZodRecord<z.ZodString, Value>
} = z

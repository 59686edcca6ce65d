import { z } from 'zod'
import type { SchemaNode } from './schema-node.ts'

/** Returns the JSON Schema of a schema's input. */
export function jsonSchemaOf(schema: z.core.$ZodType): Record<string, unknown> {
  return z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' })
}

/** Returns the keys, types and metadata of the JSON Schema, which is all that environment variables need. */
export function outlineOf(schema: z.core.$ZodType): SchemaNode {
  return { ...structureOf(schema), ...z.globalRegistry.get(schema) }
}

function structureOf(schema: z.core.$ZodType): SchemaNode {
  if (
    schema instanceof z.ZodDefault ||
    schema instanceof z.ZodPrefault ||
    schema instanceof z.ZodOptional
  ) {
    return outlineOf(schema.unwrap())
  }
  if (
    schema instanceof z.ZodNumber ||
    schema instanceof z.ZodString ||
    schema instanceof z.ZodBoolean ||
    schema instanceof z.ZodArray
  ) {
    return { type: schema.type }
  }
  if (schema instanceof z.ZodUnion) return { anyOf: schema.options.map(outlineOf) }
  if (schema instanceof z.ZodEnum) return { type: typeof schema.options[0], enum: schema.options }
  if (schema instanceof z.ZodLiteral) return { type: typeof schema.def.values[0] }
  if (schema instanceof z.ZodPipe) return outlineOf(schema.in)
  if (schema instanceof z.ZodCustom || schema instanceof z.ZodUnknown) return {}
  if (schema instanceof z.ZodRecord)
    return { type: 'object', additionalProperties: outlineOf(schema.valueType) }
  if (schema instanceof z.ZodObject) return objectOutline(schema)
  return jsonSchemaOf(schema) as SchemaNode
}

function objectOutline({ shape, def: { catchall } }: z.ZodObject): SchemaNode {
  const properties = Object.entries(shape).map(([key, child]) => [key, outlineOf(child)])
  const outline = { type: 'object', properties: Object.fromEntries(properties) }
  if (catchall === undefined || catchall instanceof z.ZodNever) return outline
  return { ...outline, additionalProperties: outlineOf(catchall) }
}

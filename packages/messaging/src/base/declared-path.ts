import type { Schema } from './standard-schema.ts'

/** Zod and ArkType convert themselves to JSON Schema. An object schema of Valibot lists its fields. */
interface Described {
  readonly '~standard': { readonly jsonSchema?: { input(options: object): unknown } }
  readonly entries?: object
}

/**
 * Returns the paths of validation issues, each up to the first key that the schema does not declare. The keys of a
 * record are application data, and so is the rest of an issue.
 */
export function declaredPaths(issues: readonly string[], schema: Schema | undefined): string[] {
  const declared = schema === undefined ? new Set() : fieldNames(schema as Described)
  const paths = issues.map((issue) => {
    const [root = '', ...steps] = issue.match(/^\w+|\.[\w$]+|\[\d+\]/gy) ?? []
    const end = steps.findIndex((step) => step.startsWith('.') && !declared.has(step.slice(1)))
    return root + steps.slice(0, end === -1 ? undefined : end).join('')
  })
  return [...new Set(paths)]
}

function fieldNames({ '~standard': standard, entries = {} }: Described): Set<string> {
  const names = new Set(Object.keys(entries))
  try {
    const options = { target: 'draft-2020-12', libraryOptions: { unrepresentable: 'any' } }
    JSON.stringify(standard.jsonSchema?.input(options), (key, value) => {
      if (key === 'properties') for (const name of Object.keys(value)) names.add(name)
      return value
    })
  } catch {
    // Not every schema can be converted. Its paths then end at the root.
  }
  return names
}

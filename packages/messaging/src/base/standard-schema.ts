import { isError } from '@nodosum/kernel'
import { formatPayloadPath } from '@nodosum/kernel/codec/internal'
import { described } from '@nodosum/kernel/options/internal'
import type { StandardSchemaV1 } from '@standard-schema/spec'
import { fastestFormOf } from './hot-schemas.ts'

/** A schema from any Standard Schema library, such as Zod, Valibot or ArkType. */
export type Schema<Input = unknown, Output = Input> = StandardSchemaV1<Input, Output>

/** The values that a schema accepts. */
export type InputOf<S extends Schema> = StandardSchemaV1.InferInput<S>

/** The values that a schema returns. */
export type OutputOf<S extends Schema> = StandardSchemaV1.InferOutput<S>

/** The result of validation: the output value, or all issues with their paths. */
export type ValidationResult =
  | {
      readonly value: unknown
      readonly issues: null
      /** The part of the input that gives this output, if an async schema names it as `nodosumDeclared`. */
      readonly declared?: unknown
      /** Why a sender must refuse an input that a receiver accepts, if that schema has `nodosumSenderIssues`. */
      readonly senderIssues?: readonly string[] | null
    }
  | { readonly value: undefined; readonly issues: readonly string[] }

/** Maximum number of validation issues listed in an error. */
export const issuesMax = 16

/** Maximum length of the message of one validation issue. */
const issueLengthMax = 200

export function isSchema(value: unknown): value is Schema {
  if ((typeof value !== 'object' && typeof value !== 'function') || value === null) return false
  const { '~standard': standard } = value as { '~standard'?: unknown }
  if (typeof standard !== 'object' || standard === null) return false
  const { version, validate } = standard as { version?: unknown; validate?: unknown }
  return version === 1 && typeof validate === 'function'
}

/**
 * Validates a value, synchronously or asynchronously. Never throws or rejects: an error thrown by the schema
 * becomes an issue.
 *
 * @param root the name of the value in paths, such as `input`
 * @param original what the sender passed, if it has class instances. The schema gets it as a library option
 */
export function validate(
  schema: Schema,
  value: unknown,
  root: string,
  original?: unknown,
): ValidationResult | Promise<ValidationResult> {
  return validateAsWritten(fastestFormOf(schema), value, root, original)
}

/** Like `validate`, but never compiles the schema, so the fields that it reads do not change with its age. */
export function validateAsWritten(
  schema: Schema,
  value: unknown,
  root: string,
  original?: unknown,
): ValidationResult | Promise<ValidationResult> {
  let result: StandardSchemaV1.Result<unknown> | Promise<StandardSchemaV1.Result<unknown>>
  try {
    result =
      original === undefined
        ? schema['~standard'].validate(value)
        : schema['~standard'].validate(value, { libraryOptions: { nodosumOriginal: original } })
    // Duck-type the promise, which may come from another realm.
    if (!('then' in result)) return toValidationResult(result, root)
  } catch (error) {
    return thrownToResult(root, error)
  }
  return Promise.resolve(result).then(
    (later) =>
      'nodosumDeclared' in later && later.issues === undefined
        ? declaringResult(later, root)
        : toValidationResult(later, root),
    (error: unknown) => thrownToResult(root, error),
  )
}

/** What `dto()` of the NestJS adapter adds to a result, because only its class knows which fields are declared. */
interface DeclaringSuccess extends StandardSchemaV1.SuccessResult<unknown> {
  readonly nodosumDeclared: unknown
  readonly nodosumSenderIssues?: readonly StandardSchemaV1.Issue[]
}

function declaringResult(result: DeclaringSuccess, root: string): ValidationResult {
  const { value, nodosumDeclared: declared, nodosumSenderIssues: issues = [] } = result
  const senderIssues = issues.length === 0 ? null : toValidationResult({ issues }, root).issues
  return { value, issues: null, declared, senderIssues }
}

function toValidationResult(
  result: StandardSchemaV1.Result<unknown>,
  root: string,
): ValidationResult {
  const { issues } = result
  if (issues === undefined) return { value: result.value, issues: null }
  const texts = issues.slice(0, issuesMax).map((issue) => issueText(issue, root))
  // A failure with an empty list of issues is still a failure.
  if (texts.length === 0) texts.push(`${root}: rejected by the schema`)
  return { value: undefined, issues: texts }
}

function issueText({ message, path }: StandardSchemaV1.Issue, root: string): string {
  const trail = (path ?? []).map((segment) => {
    const key = typeof segment === 'object' ? segment.key : segment
    return typeof key === 'symbol' ? String(key) : key
  })
  const text = String(message).slice(0, issueLengthMax).replaceAll('\n', ' ')
  return `${formatPayloadPath(root, trail.slice(0, 32))}: ${text}`
}

function thrownToResult(root: string, error: unknown): ValidationResult {
  const reason = isError(error) ? error.message : described(error)
  const text = `${root}: the schema threw: ${reason.slice(0, issueLengthMax).replaceAll('\n', ' ')}`
  return { value: undefined, issues: [text] }
}

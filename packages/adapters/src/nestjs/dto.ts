import { isDeepStrictEqual } from 'node:util'
import {
  type Type,
  type ValidationError,
  ValidationPipe,
  type ValidationPipeOptions,
} from '@nestjs/common'
import type { Schema } from 'nodosum'
import {
  type ChangedField,
  changedFields,
  isInstance,
  keepsMeaning,
  wasFilled,
  withChanges,
} from './changed-field.ts'
import { invalid } from './decorators.ts'
import { copyOf, DeclaredFieldsPipe } from './undeclared-fields.ts'

type Fields<T> = { [K in keyof T as T[K] extends (...args: never) => unknown ? never : K]: T[K] }

const remedy = 'give dto() a class without them, or send the untransformed plain object'
const transformedTwice = `@Transform or @Expose would change this instance again; ${remedy}`
const mayBeTransformedTwice = `if @Transform or @Expose has changed this instance again, ${remedy}`
const cannotShow = 'its class cannot show whether it declares this field'
const chooseWhitelist = `${cannotShow}; give dto() whitelist: true to drop fields without a validator, or whitelist: false to send them`
const beyondWhitelist = `${cannotShow}, and whitelist does not reach it; add @ValidateNested() to the field that holds the object`

/**
 * Turns a DTO class into a schema. Nest's `ValidationPipe` checks the value, and the handler receives an
 * instance of the class. It needs class-validator and class-transformer.
 *
 * Fields that the class does not declare are neither sent nor stored, unless `whitelist` is false. Some classes
 * do not show all their fields at run time, such as mapped types and those compiled below ES2022. The sender
 * refuses a field that such a class does not show, unless `whitelist` says whether to drop it or to send it.
 *
 * An instance may have been through a pipe already, so the sender rejects one that the class would change. It accepts
 * trimming, a change of case, a default, and text that becomes the date or number that it spells, if a second transform
 * changes nothing.
 */
export function dto<T extends object>(
  type: Type<T>,
  options: Omit<ValidationPipeOptions, 'transform' | 'exceptionFactory'> = {},
): Schema<Fields<T>, T> {
  // The pipe would accept every value without a class, which a circular import can cause.
  if (typeof type !== 'function') throw invalid(`dto() takes a class, not ${typeof type}`)
  const pipeOptions = { ...options, transform: true, exceptionFactory: (all: unknown) => all }
  const pipe = new DeclaredFieldsPipe(type, pipeOptions)
  const unknownField = options.whitelist ? beyondWhitelist : chooseWhitelist
  const anyPipe = new ValidationPipe({
    ...pipeOptions,
    whitelist: false,
    forbidUnknownValues: false,
  })
  const transformAny = (value: object, metatype: Type): Promise<unknown> =>
    anyPipe.transform(copyOf(value), { type: 'body', metatype })

  /** Whether an instance of another class, as from `PickType`, has the same decorators. A row of an ORM has none. */
  async function isRelative(original: unknown, value: object, result: T): Promise<boolean> {
    if (original instanceof type || !isInstance(original)) return false
    if (changedFields(original, value, result, true).length === 0) return false
    return await transformAny(value, original.constructor as Type).then(
      (own) => changedFields(original, value, own).length > 0,
      Array.isArray,
    )
  }

  /** Returns a field whose change would be wrong if a pipe has already transformed the instance. */
  async function harmfulChange(
    original: unknown,
    value: object,
    result: T,
  ): Promise<ChangedField | undefined> {
    const isDto = await isRelative(original, value, result)
    const changes = changedFields(original, value, result, isDto)
    if (changes.length === 0) return undefined
    const endsAlike = (given: readonly ChangedField[]): Promise<boolean> =>
      pipe.parse(withChanges(value, given)).then(
        ({ result: again }) =>
          isDeepStrictEqual(changedFields(original, value, again, isDto), changes),
        () => false,
      )
    // Stability alone proves nothing: `value === 'true'` turns true into false, and then keeps it.
    const others = changes.filter((field) => !keepsMeaning(field))
    const converted = others.find((field) => !wasFilled(field))
    if (converted !== undefined) return converted
    // A default is what a missing field gets too, unlike the zero that `Number` makes of null.
    const emptied = others
      .filter(({ before }) => before !== undefined)
      .map((field) => ({ ...field, after: undefined }))
    if (emptied.length > 0 && !(await endsAlike([...changes, ...emptied]))) return emptied[0]
    return (await endsAlike(changes)) ? undefined : changes[0]
  }

  return {
    '~standard': {
      version: 1,
      vendor: 'nodosum',
      async validate(value, context) {
        if (typeof value !== 'object' || value === null || Array.isArray(value))
          return { issues: [{ message: `must be an object with the fields of ${type.name}` }] }
        const original = context?.libraryOptions?.nodosumOriginal
        try {
          const { result, declared, unknown } = await pipe.parse(value)
          const success = {
            value: result as T,
            // The sender cannot read from an instance which fields it may leave out.
            nodosumDeclared: declared,
            // A receiver accepts these fields, which an older sender or a stored job may have.
            nodosumSenderIssues: unknown.map((path) => ({ message: unknownField, path })),
          }
          if (original === undefined) return success
          const field = await harmfulChange(original, value, success.value)
          return field === undefined
            ? success
            : { issues: [{ message: transformedTwice, path: field.path }] }
        } catch (thrown) {
          const hint = original instanceof type ? [{ message: mayBeTransformedTwice }] : []
          if (Array.isArray(thrown)) return { issues: [...issuesOf(thrown, []), ...hint] }
          if (hint.length === 0) throw thrown
          return { issues: [{ message: String(thrown) }, ...hint] }
        }
      },
    },
  }
}

function issuesOf(
  errors: ValidationError[],
  parent: string[],
): { message: string; path: string[] }[] {
  return errors.flatMap(({ property, constraints = {}, children = [] }) => {
    const path = [...parent, property]
    const own = Object.values(constraints).map((message) => ({ message, path }))
    return [...own, ...issuesOf(children, path)]
  })
}

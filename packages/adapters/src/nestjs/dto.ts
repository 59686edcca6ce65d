import {
  type Type,
  type ValidationError,
  ValidationPipe,
  type ValidationPipeOptions,
} from '@nestjs/common'
import type { Schema } from 'nodosum'
import { changedField, isInstance } from './changed-field.ts'
import { invalid } from './decorators.ts'

type Fields<T> = { [K in keyof T as T[K] extends (...args: never) => unknown ? never : K]: T[K] }

const remedy = 'give dto() a class without them, or send the untransformed plain object'
const transformedTwice = `@Transform or @Expose would change this instance again; ${remedy}`
const mayBeTransformedTwice = `if @Transform or @Expose has changed this instance again, ${remedy}`

/**
 * Turns a DTO class into a schema. Nest's `ValidationPipe` checks the value, and the handler receives an
 * instance of the class. It needs class-validator and class-transformer.
 *
 * An instance has usually been through a pipe already. The sender rejects one that the class would transform again.
 */
export function dto<T extends object>(
  type: Type<T>,
  options: Omit<ValidationPipeOptions, 'transform' | 'exceptionFactory'> = {},
): Schema<Fields<T>, T> {
  // The pipe would accept every value without a class, which a circular import can cause.
  if (typeof type !== 'function') throw invalid(`dto() takes a class, not ${typeof type}`)
  const pipeOf = (overrides?: ValidationPipeOptions) => {
    const pipe = new ValidationPipe({
      ...options,
      ...overrides,
      transform: true,
      exceptionFactory: (all) => all,
    })
    return (value: object, metatype: Type): Promise<unknown> =>
      pipe.transform(value, { type: 'body', metatype })
  }
  const [transform, transformAny] = [
    pipeOf(),
    pipeOf({ whitelist: false, forbidUnknownValues: false }),
  ]

  /** Returns the path of a field that was transformed before it was sent, and has now changed again. */
  async function changedAgain(
    original: unknown,
    value: object,
    result: T,
  ): Promise<string[] | null> {
    if (original instanceof type || !isInstance(original))
      return changedField(original, value, result)
    // A relative, as from `PickType`, has the same decorators. A row of an ORM has none, and is untransformed input.
    const path = changedField(original, value, result, true)
    if (path === null) return null
    const isRelative = await transformAny(value, original.constructor as Type).then(
      (own) => changedField(original, value, own) !== null,
      Array.isArray,
    )
    return isRelative ? path : changedField(original, value, result)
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
          const result = (await transform(value, type)) as T
          const path = original === undefined ? null : await changedAgain(original, value, result)
          return path === null
            ? { value: result }
            : { issues: [{ message: transformedTwice, path }] }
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

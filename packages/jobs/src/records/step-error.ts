/** Converts what a step has thrown to and from plain data. */
import { isDeepStrictEqual } from 'node:util'
import { type ErrorCode, isError, NodosumError } from '@nodosum/kernel'
import {
  errorCatalog,
  keepMarks,
  markReceived,
  rangesToSend,
  restoreMarks,
  type TextRanges,
} from '@nodosum/kernel/internal'
import { PermanentError, RetryAfterError } from '@nodosum/messaging'

const fieldsMax = 16
/** The characters that the texts of one error may have in total. */
const lengthMax = 4_096
/** The objects that one error may have inside it, at any depth. This also ends a cycle. */
const innerMax = 16

/** No other object is followed, because an error often refers to its request, with the credentials. */
const innerKeys = ['response', 'cause', 'errors']
/** These are also read if they are getters. Of an inner object that is no error, such as a response with its URL and body, only they are kept. */
const commonKeys = 'name code message status statusCode statusText ok type reason'.split(' ')

type Field = string | number | boolean

export interface StepError {
  readonly fields: Readonly<Record<string, Field>>
  /** The parts of the message that logs hide. */
  readonly privateRanges: TextRanges
  readonly inner?: Readonly<Record<string, StepError>>
  /** What an inner value is, unless it is an error. */
  readonly kind?: 'object' | 'list'
  /** Whether the copy has the class and all properties of the error. */
  readonly isExact?: true
}

interface Budget {
  length: number
  inner: number
}

const classes = [
  TypeError,
  RangeError,
  SyntaxError,
  AggregateError,
  PermanentError,
  RetryAfterError,
]

export function describeError(error: unknown): StepError {
  const thrown = typeof error === 'object' && error !== null ? error : { message: String(error) }
  const description = describe(thrown, undefined, { length: lengthMax, inner: innerMax })
  try {
    if (isDeepStrictEqual(restoreError(description), error))
      return { ...description, isExact: true }
  } catch {
    // A thrown value can have getters that throw.
  }
  return description
}

function describe(source: object, kind: StepError['kind'], budget: Budget): StepError {
  const fields: Record<string, Field> = {}
  const inner: Record<string, StepError> = {}
  let privateRanges: TextRanges = []
  restoreMarks(source)
  try {
    const own = kind === 'object' ? [] : Object.keys(source).slice(0, fieldsMax)
    const objects = new Map<string, object>()
    for (const key of new Set([...commonKeys, ...own, ...(kind ? [] : ['cause'])])) {
      const value: unknown = Reflect.get(source, key)
      if (typeof value === 'number' || typeof value === 'boolean') fields[key] = value
      if (typeof value !== 'string') continue
      const text = value.slice(0, budget.length)
      fields[key] = text
      budget.length -= text.length
      if (key === 'message') privateRanges = rangesToSend(value) ?? []
    }
    for (const key of kind === 'list' ? own : innerKeys) {
      const value: unknown = Reflect.get(source, key)
      if (typeof value === 'object' && value !== null && budget.inner-- > 0) objects.set(key, value)
    }
    for (const [key, value] of objects) inner[key] = describe(value, kindOf(key, value), budget)
  } catch {
    // A thrown value can have getters that throw.
  }
  const hasInner = Object.keys(inner).length > 0
  return { fields, privateRanges, ...(hasInner && { inner }), ...(kind && { kind }) }
}

function kindOf(key: string, value: object): StepError['kind'] {
  if (isError(value)) return undefined
  return key === 'errors' && Array.isArray(value) ? 'list' : 'object'
}

export function restoreError(description: StepError): Error {
  const { fields, privateRanges } = description
  const [message, code] = [String(fields.message ?? ''), String(fields.code)]
  markReceived(message, privateRanges)
  const error: Error = Object.hasOwn(errorCatalog, code)
    ? new NodosumError(code as ErrorCode, message)
    : Reflect.construct(Error, [message], classes.find(({ name }) => name === fields.name) ?? Error)
  return keepMarks(fill(error, description))
}

function restoreInner(description: StepError): object {
  const { kind } = description
  return kind ? fill(kind === 'list' ? [] : {}, description) : restoreError(description)
}

function fill<Copy extends object>(copy: Copy, { fields, inner = {}, kind }: StepError): Copy {
  const objects = Object.entries(inner).map(([key, one]) => [key, restoreInner(one)] as const)
  for (const [key, value] of [...Object.entries(fields), ...objects]) {
    if (Reflect.get(copy, key) === value) continue
    Reflect.set(copy, key, value)
    // The constructors of errors hide these two.
    if (!kind && (key === 'cause' || key === 'errors'))
      Reflect.defineProperty(copy, key, { enumerable: false })
  }
  return copy
}

export function encodeErrors(errors: readonly StepError[]): string {
  return Buffer.from(JSON.stringify(errors)).toString('base64')
}

export function decodeErrors(text: string): StepError[] {
  return JSON.parse(Buffer.from(text, 'base64').toString()) as StepError[]
}

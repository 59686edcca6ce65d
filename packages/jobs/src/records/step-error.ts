/** Converts what a step has thrown to and from plain data. */
import { type ErrorCode, NodosumError } from '@nodosum/kernel'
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

type Field = string | number | boolean

export interface StepError {
  readonly fields: Readonly<Record<string, Field>>
  /** The parts of the message that logs hide. */
  readonly privateRanges: TextRanges
}

const classes = [TypeError, RangeError, SyntaxError, PermanentError, RetryAfterError]

export function describeError(error: unknown): StepError {
  const fields: Record<string, Field> = {}
  const thrown = typeof error === 'object' && error !== null ? error : { message: String(error) }
  let left = lengthMax
  let privateRanges: TextRanges = []
  restoreMarks(error)
  try {
    for (const key of new Set([
      'name',
      'code',
      'message',
      ...Object.keys(thrown).slice(0, fieldsMax),
    ])) {
      const value: unknown = Reflect.get(thrown, key)
      if (typeof value === 'number' || typeof value === 'boolean') fields[key] = value
      if (typeof value !== 'string') continue
      const text = value.slice(0, left)
      fields[key] = text
      left -= text.length
      if (key === 'message') privateRanges = rangesToSend(value) ?? []
    }
  } catch {
    // A thrown value can have getters that throw.
  }
  return { fields, privateRanges }
}

export function restoreError({ fields, privateRanges }: StepError): Error {
  const [message, code] = [String(fields.message ?? ''), String(fields.code)]
  markReceived(message, privateRanges)
  const error: Error = Object.hasOwn(errorCatalog, code)
    ? new NodosumError(code as ErrorCode, message)
    : Reflect.construct(Error, [message], classes.find(({ name }) => name === fields.name) ?? Error)
  return keepMarks(Object.assign(error, fields))
}

export function encodeErrors(errors: readonly StepError[]): string {
  return Buffer.from(JSON.stringify(errors)).toString('base64')
}

export function decodeErrors(text: string): StepError[] {
  return JSON.parse(Buffer.from(text, 'base64').toString()) as StepError[]
}

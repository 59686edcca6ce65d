/** Copies for tables that outlive a call. They refer to nothing that the application has made. */
import { isError } from './any-realm.ts'
import type { LogFields } from './logger.ts'
import { bareCopy, defineOwn } from './redact-error.ts'
import { redactStrings } from './redact-text.ts'

const textLengthMax = 4_000
/** Leaves room for the frames of the stack, which starts with the message. */
const messageLengthMax = 1_000
const causesMax = 4

/** Copies the start of a text. A `slice` would keep the whole text alive, and the text may itself be a slice. */
export function shortText(text: string, lengthMax: number = textLengthMax): string {
  return JSON.parse(JSON.stringify(text.slice(0, lengthMax).toWellFormed())) as string
}

/** Copies the fields of a log line. Its error must come from `errorFields`. */
export function shortFields(fields: LogFields): LogFields {
  const copy = redactStrings(fields, shortText)
  if (isError(copy.err)) copy.err = shortError(copy.err)
  return copy
}

/** Copies one of our errors, to which a caller may add anything. An unread stack also holds the objects of its frames. */
export function shortError<Kept extends Error>(error: Kept, causes: number = causesMax): Kept {
  const copy = bareCopy(error, shortText(String(error.message), messageLengthMax))
  if (typeof copy.stack === 'string') copy.stack = shortText(copy.stack)
  for (const name of ['code', 'class', 'retryable', 'details']) {
    if (!Object.hasOwn(error, name)) continue
    const value: unknown = redactStrings(Reflect.get(error, name), shortText)
    defineOwn(copy, name, value, true)
  }
  const cause: unknown = Object.hasOwn(error, 'cause') && error.cause
  if (isError(cause) && causes > 0) defineOwn(copy, 'cause', shortError(cause, causes - 1))
  return copy as Kept
}

import { isError } from './any-realm.ts'
import type { ErrorCode } from './error-catalog.ts'
import { isNodosumError } from './nodosum-error.ts'
import { restoreMarks } from './private-text.ts'
import { bareCopy, defineOwn } from './redact-error.ts'
import { redactHandlerText } from './redact-text.ts'

/** Maximum depth of logged causes. */
const causesMax = 4

/**
 * Returns the log fields for an error: `err`, plus `error_code` for a Nodosum error. Other errors are reduced
 * to type, message, code, stack and causes, because further properties can hold payloads or secrets and pino
 * would log them.
 */
export function errorFields(error: unknown): {
  readonly error_code: ErrorCode | undefined
  readonly err: Error
} {
  restoreMarks(error)
  if (!isNodosumError(error)) return { error_code: undefined, err: sanitize(error) }
  const { code, cause, details, retryable } = error
  // The details repeat what the message quotes.
  if (quotesValue(error, causesMax)) return { error_code: code, err: sanitize(error) }
  if (cause === undefined) return { error_code: code, err: error }
  const err = Object.assign(sanitize(error), { class: error.class, retryable, details })
  return { error_code: code, err }
}

function quotesValue(error: unknown, causes: number): boolean {
  if (!isError(error)) return false
  const message = String(error.message)
  return (
    redactHandlerText(message) !== message || (causes > 0 && quotesValue(error.cause, causes - 1))
  )
}

function sanitize(error: unknown): Error {
  try {
    return stripError(error, causesMax)
  } catch {
    // A thrown value can have getters that throw.
    return new Error('the thrown value cannot be inspected')
  }
}

function stripError(error: unknown, causes: number): Error {
  if (!isError(error))
    return new Error(`a non-Error value was thrown: ${redactHandlerText(describeThrown(error))}`)
  const { cause } = error
  const copy = bareCopy(error, redactHandlerText(error.message))
  // A stack can say more than the message: that of a stored job error includes its causes.
  if (copy.stack === error.stack && typeof copy.stack === 'string')
    copy.stack = redactHandlerText(copy.stack)
  const { code } = error as { code?: unknown }
  if (typeof code === 'string' || typeof code === 'number') defineOwn(copy, 'code', code, true)
  if (cause !== undefined && causes > 0) defineOwn(copy, 'cause', stripError(cause, causes - 1))
  return copy
}

/** Reports only the message and code of a thrown object, because it may be a payload. */
function describeThrown(thrown: unknown): string {
  if (typeof thrown === 'string') return `a string: ${thrown}`
  if (typeof thrown !== 'object' || thrown === null) return String(thrown)
  const { message, code } = thrown as { message?: unknown; code?: unknown }
  const words = [code, message].filter((word) => typeof word === 'string')
  return words.length === 0 ? 'an object' : `an object: ${words.join(': ')}`
}

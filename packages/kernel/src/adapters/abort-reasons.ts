/**
 * The reasons with which the signals of handlers abort. Their marks are on the reason and not on the signal, so that
 * they survive `AbortSignal.any`.
 */
import type { NodosumError } from '../core/nodosum-error.ts'

/** Registered symbols, because a bundler may give one process two copies of this package. */
const overdue = Symbol.for('nodosum.overdue')
const attemptAbort = Symbol.for('nodosum.attemptAbort')

/** What the abort reason of a job's attempt tells the other layers. */
export interface AttemptAbort {
  readonly cause: NodosumError
  /** The job's application and method. */
  readonly job: string
  /** On the node's monotonic clock. */
  readonly atMs: number
  /** Whether the code that the handler awaits may hang. */
  readonly isOverdue: boolean
}

/**
 * Returns the reason for aborting a handler whose deadline has passed or whose session is lost. It looks like the
 * default reason.
 */
export function overdueReason(): Error {
  const reason = new DOMException('This operation was aborted', 'AbortError')
  return Object.defineProperty(reason, overdue, { value: true })
}

/** Returns the reason for aborting a job's attempt. Handlers recognise it as they do the default reason. */
export function attemptAbortReason(abort: AttemptAbort): Error {
  return Object.defineProperties(new DOMException(abort.cause.message, 'AbortError'), {
    cause: { value: abort.cause, writable: true, configurable: true },
    [attemptAbort]: { value: abort },
    ...(abort.isOverdue && { [overdue]: { value: true } }),
  })
}

/** Returns null unless the reason is that of a job's attempt. */
export function attemptAbortOf(reason: unknown): AttemptAbort | null {
  if (typeof reason !== 'object' || reason === null) return null
  return attemptAbort in reason ? (reason[attemptAbort] as AttemptAbort) : null
}

/** Whether a signal's reason says that its work took too long, so that the code which was awaited may hang. */
export function isTimeoutReason(reason: unknown): boolean {
  if (typeof reason !== 'object' || reason === null) return false
  return overdue in reason || (reason as Error).name === 'TimeoutError'
}

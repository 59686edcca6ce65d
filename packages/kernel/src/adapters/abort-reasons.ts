/** Tells an abort because time ran out from an abort because the work is no longer wanted. */

/** A registered symbol, because a bundler may give one process two copies of this package. */
const overdue = Symbol.for('nodosum.overdue')

/**
 * Returns the reason for aborting a handler whose deadline has passed or whose session is lost. It looks like the
 * default reason. The mark is on the reason and not on the signal, so that it survives `AbortSignal.any`.
 */
export function overdueReason(): Error {
  const reason = new DOMException('This operation was aborted', 'AbortError')
  return Object.defineProperty(reason, overdue, { value: true })
}

/** Whether a signal's reason says that its work took too long, so that the code which was awaited may hang. */
export function isTimeoutReason(reason: unknown): boolean {
  if (typeof reason !== 'object' || reason === null) return false
  return overdue in reason || (reason as Error).name === 'TimeoutError'
}

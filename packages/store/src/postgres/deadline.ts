/** A timer that is later than this gives the work as long again, because a new connection takes several round trips. */
const graceMs = 1_000

/**
 * Settles like `work`, or rejects after `timeoutMs`.
 *
 * @param timeoutError called only if the work is overdue
 * @param onLate receives a result that arrives after the deadline
 */
export function withDeadline<Result>(
  work: Promise<Result>,
  timeoutMs: number,
  timeoutError: () => Error,
  onLate?: (result: Result) => void,
): Promise<Result> {
  return new Promise((resolve, reject) => {
    let deliver: typeof onLate = resolve
    let isSettled = false
    const expire = (): void => {
      if (isSettled) return
      deliver = onLate
      reject(timeoutError())
    }
    const dueMs = performance.now() + timeoutMs
    let timer = setTimeout(() => {
      // After a blocked event loop, the response may already be in the socket.
      if (performance.now() - dueMs <= graceMs) setImmediate(expire)
      else timer = setTimeout(() => setImmediate(expire), graceMs)
    }, timeoutMs)
    void work
      .then((result) => deliver?.(result), reject)
      .finally(() => {
        isSettled = true
        clearTimeout(timer)
      })
  })
}

/**
 * Settles like `work`, or rejects after `timeoutMs`.
 *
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
    const expire = (): void => {
      deliver = onLate
      reject(timeoutError())
    }
    // After a blocked event loop, the response may already be in the socket.
    const timer = setTimeout(() => setImmediate(expire), timeoutMs)
    void work.then((result) => deliver?.(result), reject).finally(() => clearTimeout(timer))
  })
}

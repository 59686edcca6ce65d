/** Whether a value is a promise, from any promise library. */
export function isThenable(value: unknown): value is PromiseLike<unknown> {
  return (
    typeof value === 'object' &&
    value !== null &&
    typeof (value as { then?: unknown }).then === 'function'
  )
}

/** Handles the rejection of what a user's callback has returned, which would otherwise end the process. */
export function catchRejection(result: unknown, onRejected: (error: unknown) => void): void {
  if (isThenable(result)) Promise.resolve(result).catch(onRejected)
}

/** Calls a user's listener without waiting for it, and passes on its error, whether it throws or rejects. */
export function callListener(call: () => unknown, onFailure: (error: unknown) => void): void {
  try {
    catchRejection(call(), onFailure)
  } catch (error) {
    onFailure(error)
  }
}

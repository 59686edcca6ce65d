import { AsyncResource } from 'node:async_hooks'

/** The AsyncLocalStorage stores of one moment. */
export interface AsyncScope {
  runInAsyncScope<Result>(run: () => Result): Result
}

export function captureScope(): AsyncScope {
  return new AsyncResource('Nodosum')
}

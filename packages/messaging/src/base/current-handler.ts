import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks'
import { inRootContext } from '@nodosum/kernel/node/internal'
import type { CallingHandler } from './calling-handler.ts'

const current = new AsyncLocalStorage<CallingHandler>()

/** The context of the topic handler that makes the current call, also after an `await`. */
export const topicHandler: AsyncLocalStorage<object> = new AsyncLocalStorage()

/** False until a handler is first tracked, so that most processes skip the AsyncLocalStorage lookup. */
let isUsed = false

/**
 * Runs a handler in the root async context, so that it inherits no AsyncLocalStorage store.
 *
 * @param caller tracks the calls that the handler makes, also after an `await`; null if they need no tracking
 */
export function runHandler<Payload, Context, Result>(
  caller: CallingHandler | null,
  handler: (payload: Payload, context: Context) => Result,
  payload?: Payload,
  context?: Context,
): Result {
  if (caller === null) return inRootContext(handler, payload, context)
  isUsed = true
  return runAs(caller, handler, payload as Payload, context as Context)
}

/** Kept out of `runHandler`, so that untracked calls do not allocate this function's closure. */
function runAs<Payload, Context, Result>(
  caller: CallingHandler,
  handler: (payload: Payload, context: Context) => Result,
  payload: Payload,
  context: Context,
): Result {
  return inRootContext(() => current.run(caller, handler, payload, context))
}

/** Returns the running handler that is making the current call, or null. */
export function currentHandler(): CallingHandler | null {
  const handler = isUsed ? current.getStore() : undefined
  return handler === undefined || handler.isOver ? null : handler
}

/** Records that the current handler is awaiting this call. */
export function waitingFor<Result>(call: Promise<Result>): Promise<Result> {
  const handler = currentHandler()
  if (handler === null) return call
  handler.callBegan()
  const ended = (): void => handler.callEnded()
  call.then(ended, ended)
  return call
}

/** The AsyncLocalStorage stores of one moment. */
export interface AsyncScope {
  runInAsyncScope<Result>(run: () => Result): Result
}

export function captureScope(): AsyncScope {
  return new AsyncResource('Nodosum')
}

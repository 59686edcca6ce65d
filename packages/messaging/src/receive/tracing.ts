import type { Tracing } from '@nodosum/kernel'
import {
  errorFields,
  isThenable,
  redactHandlerText,
  type TracedCall,
  type TracedFailure,
  type TracedRefusal,
} from '@nodosum/kernel/internal'
import type { CallingHandler } from '../base/calling-handler.ts'
import { isCancellation } from '../base/cancellation.ts'
import { runHandler } from '../base/current-handler.ts'
import { DeclaredFailure, postponementMsOf, ReadyFailure } from '../base/failure.ts'
import type { HandlerContext } from '../contracts/handler-context.ts'
import { headersMax } from '../wire/envelope.ts'
import type { Handlers } from './handlers.ts'

/** Trace attributes of an incoming call that are not in its context. */
interface Arrival {
  readonly kind: TracedCall['kind']
  readonly payloadBytes: number
  readonly waitedMs: number
  readonly event?: string | undefined
}

/** Like `runHandler`, but inside a span that ends when the handler does. */
export function runTraced<Payload, Result>(
  tracing: Tracing,
  arrival: Arrival,
  caller: CallingHandler | null,
  handler: (payload: Payload, context: HandlerContext) => Result,
  payload: Payload,
  context: HandlerContext,
): Result {
  const { application, method, lane, from, messageId, correlationId, attempt, headers } = context
  const ids = { application, method, lane, from, messageId, correlationId, attempt, headers }
  const trace = tracing.handling({ ...ids, ...arrival, payload })
  context.trace = trace
  const threw = (error: unknown): void => {
    const postponementMs = postponementMsOf(error)
    if (postponementMs !== null) trace.postponed?.(postponementMs)
    else if (!isCancellation(context, error)) trace.failed(tracedFailure(error))
    trace.ended()
  }
  try {
    const run = (given: Payload, its: HandlerContext): Result =>
      trace.run(() => handler(given, its))
    const result = runHandler(caller, run, payload, context)
    if (isThenable(result)) result.then(() => trace.ended(), threw)
    else trace.ended()
    return result
  } catch (error) {
    threw(error)
    throw error
  }
}

/** Reports to the tracer that an incoming call was rejected before its handler ran. */
export function traceRejection(
  tracing: Tracing | null,
  { application, policy }: Handlers,
  refusal: Omit<TracedRefusal, 'application'>,
): void {
  if (tracing === null || policy.isControl) return
  tracing.refused?.({ application, ...refusal })
}

/** Adds trace headers. The caller's headers take precedence, so that it can continue its own trace. */
export function withTrace(
  given: Readonly<Record<string, string>> | undefined,
  trace: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
  const all = { ...trace, ...given }
  return Object.keys(all).length <= headersMax ? all : (given ?? {})
}

export function tracedFailure(error: unknown): TracedFailure {
  if (error instanceof ReadyFailure) {
    const { code, remoteCode, name, message } = error.failure
    // Omit the validation issues, which may contain secrets.
    return code === 'ERR_NODOSUM_PAYLOAD_INVALID'
      ? { type: code, message: 'the payload failed contract validation' }
      : { type: code || remoteCode || name, message: redactHandlerText(message) }
  }
  const { error_code, err } = errorFields(error)
  const declared = error instanceof DeclaredFailure ? error.code : undefined
  const failure = { type: error_code ?? declared ?? err.name, message: err.message }
  // Hidden, because a custom tracer may copy the failure's fields into attributes.
  return Object.defineProperty(failure, 'error', { value: err })
}

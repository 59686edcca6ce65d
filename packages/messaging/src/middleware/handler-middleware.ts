import type { Logger } from '@nodosum/kernel'
import type { PayloadCodec } from '@nodosum/kernel/codec'
import { errorFields, isThenable } from '@nodosum/kernel/internal'
import { isCancellation } from '../base/cancellation.ts'
import { type AsyncScope, captureScope } from '../base/current-handler.ts'
import type {
  HandlerContext,
  HandlerInterceptor,
  MessageContext,
} from '../contracts/handler-context.ts'
import { adapterMarkOf } from './adapter-mark.ts'
import { Chain, InterceptedStream, type Next } from './chain.ts'

/** One run of a handler, as middleware and `onError` receive it. */
export interface IncomingCall {
  /** Topics and broadcasts arrive as a `message`; a durable or atomic broadcast as a `job`. */
  readonly kind: 'request' | 'message' | 'job' | 'stream' | 'schedule'
  /** For a schedule: `schedule.` followed by its name. */
  readonly application: string
  /** The contract method; null for an untyped call or a schedule. */
  readonly method: string | null
  /** True for traffic of the Socket.IO, GraphQL and rate-limit adapters, which may have no headers. Otherwise absent. */
  readonly isAdapter?: boolean
  /** True if the call repeats an idempotency key. `next()` then gives the first outcome, and runs no handler. Otherwise absent. */
  readonly isRepeat?: boolean
  /** The validated payload. For a schedule: `{ plannedAt, isManual }`. */
  readonly payload: unknown
  /** The handler's context. For a schedule, that of the tick's job. */
  readonly context: MessageContext
}

/**
 * Runs around a handler. `next()` settles when the handler or its stream has ended. To replace that outcome, throw,
 * return `null`, or return a request's reply. Nothing else skips the handler or discards its error.
 */
export type Middleware = (call: IncomingCall, next: Next) => unknown

/**
 * Receives each failure of a handler, except for errors that its contract declares and the abort of a cancelled call.
 * It also receives the first stored job of a method that is invalid or has no worker; `payload` is then unvalidated or undefined.
 */
export type ErrorHook = (error: unknown, call: IncomingCall) => unknown

interface HandlerMiddlewareDependencies {
  readonly middleware: readonly Middleware[]
  readonly onError: ErrorHook | undefined
  readonly codec: PayloadCodec
  readonly logger: Logger
}

/** Runs a node's middleware and error hook around the handlers of user applications. */
export class HandlerMiddleware implements HandlerInterceptor {
  readonly #chain: Chain<IncomingCall>
  readonly #deps: HandlerMiddlewareDependencies
  /** The innermost async context that each call has reached. Timeouts and invalid replies fail outside it. */
  readonly #scopes = new WeakMap<MessageContext, { call: IncomingCall; scope: AsyncScope }>()

  constructor(deps: HandlerMiddlewareDependencies) {
    this.#deps = deps
    this.#chain = new Chain<IncomingCall>(
      'middleware',
      deps.middleware.map((middleware) => (call, next) => {
        this.#recordScope(call)
        return middleware(call, next)
      }),
    )
  }

  run(
    kind: 'request' | 'message' | 'schedule',
    handler: (payload: unknown, context: MessageContext) => unknown,
    payload: unknown,
    context: HandlerContext,
  ): unknown {
    const plain = callOf(kind === 'message' && context.isDurable ? 'job' : kind, payload, context)
    const mark = adapterMarkOf(handler)
    const marked = mark === undefined ? plain : { ...plain, isAdapter: true }
    const { keyed } = context
    const call = keyed?.outcome ? { ...marked, isRepeat: true } : marked
    const last = (): unknown => {
      this.#recordScope(call)
      keyed?.passed()
      if (!keyed?.outcome) return handler(payload, context)
      // The error hook has had the first call's failure.
      this.#scopes.delete(context)
      return keyed.outcome()
    }
    if (this.#chain.isEmpty) return last()
    if (mark !== undefined) {
      // An adapter never reuses its reply, so it needs no copy.
      return this.#chain.runReporting(call, last, (cause) => {
        if (isCancellation(context, cause)) return
        mark.onIncomingRefusal?.(cause, { from: context.from, payload })
      })
    }
    if (kind !== 'request') return this.#chain.run(call, last)
    return this.#chain.run(call, () => {
      const reply = last()
      return isThenable(reply) ? reply.then(this.#copyReply) : this.#copyReply(reply)
    })
  }

  stream(
    open: () => AsyncIterator<unknown>,
    payload: unknown,
    context: HandlerContext,
  ): AsyncIterator<unknown> {
    const call = callOf('stream', payload, context)
    const last = (): AsyncIterator<unknown> => {
      this.#recordScope(call)
      return open()
    }
    if (this.#chain.isEmpty) return last()
    return new InterceptedStream((inner) => this.#chain.run(call, inner), last)
  }

  /** Calls the error hook, unless the call failed before it reached user code. */
  report(error: unknown, context: MessageContext): void {
    if (isCancellation(context, error)) return
    const reached = this.#scopes.get(context)
    const { onError, logger } = this.#deps
    reached?.scope
      .runInAsyncScope(async () => await onError?.(error, reached.call))
      .catch((failure: unknown) => {
        const fields = { event: 'task.failed', task: 'onError', ...errorFields(failure) }
        logger.error(fields, 'the onError hook failed')
      })
  }

  /** Calls the error hook for a job that could not start. @param payload has not passed its schema */
  reportRejected(error: unknown, payload: unknown, context: HandlerContext): void {
    this.#recordScope(callOf('job', payload, context))
    this.report(error, context)
  }

  #recordScope(call: IncomingCall): void {
    if (this.#deps.onError === undefined) return
    this.#scopes.set(call.context, { call, scope: captureScope() })
  }

  /** A handler may reuse its reply object for the next request while middleware still holds this one. */
  readonly #copyReply = (reply: unknown): unknown => {
    if (typeof reply !== 'object' || reply === null) return reply
    const { codec } = this.#deps
    try {
      const { bytes, cbor } = codec.take(reply, 'reply')
      return codec.decode(bytes, cbor)
    } catch {
      // Middleware may still replace it. Otherwise the same error occurs when the reply is sent.
      return reply
    }
  }
}

function callOf(
  kind: IncomingCall['kind'],
  payload: unknown,
  context: HandlerContext,
): IncomingCall {
  return { kind, application: context.application, method: context.method, payload, context }
}

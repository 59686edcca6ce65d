import { checkContractCall, checkMetadata } from '../base/call-checks.ts'
import type { SendOptions } from '../base/call-options.ts'
import { copiedOptions } from '../base/copied-options.ts'
import { type OutboxSlot, withBoundTransaction } from '../base/outbox-port.ts'
import type { MethodName } from '../contracts/method.ts'
import type { TypedCalls } from '../contracts/typed-calls.ts'
import type { AdapterMark } from './adapter-mark.ts'
import { Chain, InterceptedStream, type Next } from './chain.ts'

/** A call that this node is about to make. Middleware may change its metadata before `next()`. */
export interface OutgoingCall {
  /** The function that was called. A job or an event is a `send`, and an atomic broadcast a `broadcast`. */
  readonly kind: 'request' | 'send' | 'broadcast' | 'stream' | 'publish'
  /** For an event, its name. */
  readonly application: string
  /** The contract method, or null for an event or an untyped call. */
  readonly method: string | null
  /** True for traffic of the Socket.IO, GraphQL and rate-limit adapters, which may have no caller. Otherwise absent. */
  readonly isAdapter?: boolean
  /** The payload, not yet validated. */
  readonly payload: unknown
  /** A copy of the caller's `headers`. */
  headers: Record<string, string>
  correlationId: string | undefined
}

/**
 * Runs once around an outgoing call and its retries, in the caller's async context. To replace the outcome of `next()`,
 * throw, return `null`, or return a request's reply. Nothing else skips the call or discards its error.
 */
export type OutgoingMiddleware = (call: OutgoingCall, next: Next) => unknown

export type Metadata = Pick<SendOptions, 'headers' | 'correlationId'>

type CallSubject = Omit<OutgoingCall, keyof Metadata>

export function untypedCall(
  application: string,
  kind: OutgoingCall['kind'],
  payload: unknown,
): CallSubject {
  return { kind, application, method: null, payload }
}

/** Runs a node's middleware around the calls of user applications. */
export class OutgoingChain {
  readonly #chain: Chain<OutgoingCall>
  readonly #jobs: OutboxSlot | undefined

  constructor(middleware: readonly OutgoingMiddleware[], jobs?: OutboxSlot) {
    this.#jobs = jobs
    this.#chain = new Chain('outgoingMiddleware', middleware)
  }

  /**
   * @param options already validated
   * @param mark set if an adapter makes the call
   */
  run<Options extends Metadata, Result>(
    { kind, application, method, payload }: CallSubject,
    options: Options | undefined,
    perform: (options: Options) => Result,
    mark?: AdapterMark,
  ): Promise<Awaited<Result>> {
    const copy = copiedOptions(options)
    const { headers = {}, correlationId } = (copy ?? {}) as Metadata
    const plain: OutgoingCall = { kind, application, method, payload, headers, correlationId }
    const call = mark === undefined ? plain : { ...plain, isAdapter: true }
    return withBoundTransaction(this.#jobs?.outbox.binder ?? null, copy, (bound) => {
      const last = (): Result => {
        const metadata = { headers: call.headers, correlationId: call.correlationId }
        checkMetadata('outgoingMiddleware', metadata)
        return perform({ ...bound, ...metadata } as Options)
      }
      if (mark === undefined) return this.#chain.run(call, last)
      return this.#chain.runReporting(call, last, (cause) => mark.onOutgoingRefusal?.(cause))
    }) as Promise<Awaited<Result>>
  }

  /** Wraps the typed calls, so that middleware gets their payloads unencoded and their declared errors decoded. */
  wrap(calls: TypedCalls): TypedCalls {
    const describe = (kind: OutgoingCall['kind'], method: MethodName, payload: unknown) => ({
      kind,
      application: method.application,
      method: method.name,
      payload,
    })
    const unary =
      (kind: 'request' | 'send' | 'broadcast') =>
      async (method: MethodName, payload: unknown, options?: Metadata): Promise<unknown> => {
        checkContractCall(kind, method, options)
        const perform = calls[kind] as (...args: unknown[]) => unknown
        return await this.run(describe(kind, method, payload), options, (changed) =>
          perform(method, payload, changed),
        )
      }
    const stream: TypedCalls['stream'] = (method, input, options) => {
      checkContractCall('stream', method, options)
      let changed = options
      return new InterceptedStream(
        (open) =>
          this.run(describe('stream', method, input), options, (given) => {
            changed = given
            return open()
          }),
        () => calls.stream(method, input, changed),
      ) as AsyncIterableIterator<never>
    }
    return {
      request: unary('request'),
      send: unary('send'),
      broadcast: unary('broadcast'),
      stream,
    } as TypedCalls
  }
}

import { copyOf } from '../base/copied-options.ts'
import type { EnqueueCalls } from './enqueue-call.ts'
import type { PublishCall } from './publish-call.ts'
import type { TypedCalls } from './typed-calls.ts'

/**
 * Implements `context.node`. Calls inherit the correlation id of the message being handled unless they set
 * their own. The methods are bound, so `const { request } = context.node` works.
 */
export class HandlerCalls implements TypedCalls, PublishCall, EnqueueCalls {
  readonly #calls: TypedCalls & PublishCall & EnqueueCalls
  readonly #own: { readonly correlationId: string }

  constructor(calls: TypedCalls & PublishCall & EnqueueCalls, correlationId: string) {
    this.#calls = calls
    this.#own = { correlationId }
  }

  get request(): TypedCalls['request'] {
    return (method, input, options) => this.#calls.request(method, input, this.#with(options))
  }

  get send(): TypedCalls['send'] {
    return (method, payload, options) => this.#calls.send(method, payload, this.#with(options))
  }

  get enqueue(): EnqueueCalls['enqueue'] {
    return (method, payload, options) => this.#calls.enqueue(method, payload, this.#with(options))
  }

  get enqueueMany(): EnqueueCalls['enqueueMany'] {
    return (method, payloads, options) =>
      this.#calls.enqueueMany(method, payloads, this.#with(options))
  }

  get emit(): EnqueueCalls['emit'] {
    return (event, payload, options) => this.#calls.emit(event, payload, this.#with(options))
  }

  get broadcast(): TypedCalls['broadcast'] {
    return (method, payload, options) => this.#calls.broadcast(method, payload, this.#with(options))
  }

  get stream(): TypedCalls['stream'] {
    return (method, input, options) => this.#calls.stream(method, input, this.#with(options))
  }

  get publish(): PublishCall['publish'] {
    return (topic, key, payload, options) =>
      this.#calls.publish(topic, key, payload, this.#with(options))
  }

  #with<Options extends { readonly correlationId?: string | undefined }>(
    options: Options | undefined,
  ): Options {
    if (options === undefined) return this.#own as Options
    // Pass invalid options through unchanged; the call itself rejects them.
    if (typeof options !== 'object' || options === null || Array.isArray(options)) return options
    return options.correlationId === undefined ? { ...copyOf(options), ...this.#own } : options
  }
}

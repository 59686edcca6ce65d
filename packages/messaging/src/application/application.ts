import { type ApplicationId, NodosumError } from '@nodosum/kernel'
import { BoundedMap, parseStreamName, type TableSizes } from '@nodosum/kernel/internal'
import { checkFunction } from '@nodosum/kernel/options/internal'
import { checkLane, checkRequest } from '../base/call-checks.ts'
import type { LaneOptions, RequestOptions } from '../base/call-options.ts'
import { copiedTarget } from '../base/copied-options.ts'
import { limitReached } from '../base/failure.ts'
import { messagingLimit } from '../base/limit.ts'
import type { Target } from '../base/target.ts'
import type { MessageHandler, RequestHandler } from '../contracts/handler.ts'
import { callHandler } from '../contracts/handler-context.ts'
import type { Environment } from '../environment/environment.ts'
import type { PeerLinks } from '../links/peer-links.ts'
import { adapterMarkOf } from '../middleware/adapter-mark.ts'
import { type OutgoingChain, untypedCall } from '../middleware/outgoing-middleware.ts'
import type { ApplicationOptions } from '../options.ts'
import type { LaneClass } from '../ports.ts'
import type { Handlers } from '../receive/handlers.ts'
import { performRequest, type RequestCall, type RequestContract } from '../request/request-call.ts'
import { StreamCall, type StreamRequest } from '../request/stream-call.ts'
import { Lane } from './lane.ts'

/** The lane used by `Application.send`. */
const defaultLane = 'default'

/** A named endpoint: it holds this node's handlers and sends to the same application on other nodes. */
export class Application extends Lane {
  readonly id: ApplicationId
  readonly #lanes: BoundedMap<string, Lane>
  readonly #registered: () => void

  /** @param registered called after a handler is registered */
  constructor(
    handlers: Handlers,
    links: PeerLinks,
    environment: Environment,
    registered: () => void,
  ) {
    super(defaultLane, 'interactive', handlers, links, environment)
    this.id = handlers.application
    this.#registered = registered
    this.#lanes = new BoundedMap(environment.options.lanesMax)
  }

  /**
   * Registers the message handler of this application, for the lifetime of the node.
   *
   * @throws `CONFIG_INVALID` if `handler` is not a function or a handler is already registered
   */
  onMessage(handler: MessageHandler): this {
    checkFunction('onMessage(handler)', handler, 'which receives the payload and the context')
    this.register('message', this.#withMiddleware('message', handler))
    return this
  }

  /**
   * Registers the request handler of this application, for the lifetime of the node.
   *
   * @throws `CONFIG_INVALID` if `handler` is not a function or a handler is already registered
   */
  onRequest(handler: RequestHandler): this {
    checkFunction('onRequest(handler)', handler, 'which returns the reply or a promise of it')
    this.register('request', this.#withMiddleware('request', handler))
    return this
  }

  /** Registers an untyped handler without adding middleware. For layers that wrap a user's handler themselves. */
  register(kind: 'message' | 'request', handler: RequestHandler): void {
    const name = kind === 'message' ? 'onMessage' : 'onRequest'
    if (this.handlers[name] !== null) throw duplicateHandlerError(this.id, name)
    this.handlers[name] = handler as MessageHandler
    this.#registered()
  }

  #withMiddleware(kind: 'message' | 'request', handler: RequestHandler): RequestHandler {
    if (this.handlers.middleware === null) return handler
    return (payload, context) => callHandler(kind, handler, payload, context)
  }

  /**
   * Overrides limits, budgets and timeouts for this application on this node. Omitted options keep their
   * values. The options are those of `layers.messaging`.
   *
   * @throws `CONFIG_INVALID`, listing every problem; no option is changed
   */
  configure(options: Partial<ApplicationOptions>): this {
    this.handlers.policy.configure(options)
    this.handlers.limitsChanged()
    return this
  }

  /** What may give a call headers from its caller's async context. Middleware comes first. @internal */
  get headerSource(): 'middleware' | 'tracer' | 'none' {
    if (this.handlers.outgoing !== null) return 'middleware'
    return this.environment.tracing === null ? 'none' : 'tracer'
  }

  /** Whether this node runs the application, that is, has a handler for it. */
  get isRunning(): boolean {
    return this.handlers.isRunning
  }

  /**
   * Sends a request. Resolves with the reply or rejects with exactly one coded error.
   *
   * The request is retried after a rejection that guarantees the handler did not run. With `idempotent` it is
   * also retried after an unknown outcome or a `retryable` handler error. Retries are limited by
   * `attemptsMax`, `timeoutMs` and the retry budget. Given a list of nodes, each attempt picks a live one at
   * random.
   */
  request(
    to: Target,
    payload: unknown,
    options?: RequestOptions,
    method: string | null = null,
    contract: RequestContract | null = null,
  ): Promise<unknown> {
    const call = { to, payload, options, method, contract }
    const { outgoing } = this.handlers
    if (outgoing !== null && method === null) return this.#requestThrough(outgoing, call)
    return performRequest(call, this.handlers, this.links, this.environment)
  }

  async #requestThrough(outgoing: OutgoingChain, call: RequestCall): Promise<unknown> {
    checkRequest(call.to, call.options)
    const to = copiedTarget(call.to)
    return await outgoing.run(
      untypedCall(this.id, 'request', call.payload),
      call.options,
      (options) =>
        performRequest({ ...call, to, options }, this.handlers, this.links, this.environment),
      adapterMarkOf(call.options),
    )
  }

  /** Starts a streaming call to a contract method. Nothing is sent until the first item is requested. */
  stream(call: StreamRequest): StreamCall {
    return new StreamCall(call, this.handlers, this.links, this.environment)
  }

  /** Returns the sorted ids of live, non-draining members that run this application, including this node. */
  nodes(): readonly string[] {
    return this.environment.directory.candidates(this.id)
  }

  /**
   * Returns the lane with this name. The first call fixes its class, which defaults to `interactive`.
   *
   * @throws `LIMIT_STREAMS` past `lanesMax`; `CONFIG_INVALID` for an invalid name or class, or a class that
   * differs from the lane's
   */
  lane(name: string, options?: LaneOptions): Lane {
    checkLane(options)
    const wanted = options?.class
    let lane = this.#lanes.get(name)
    const known = name === defaultLane ? this : lane
    if (known !== undefined && wanted !== undefined && wanted !== known.class) {
      throw laneClassError(this.id, known, wanted)
    }
    if (lane === undefined) {
      parseStreamName(name, 'lane')
      lane = new Lane(name, wanted ?? 'interactive', this.handlers, this.links, this.environment)
      if (!this.#lanes.set(name, lane)) {
        const limit = messagingLimit('lanesMax', this.#lanes.max)
        throw limitReached('ERR_NODOSUM_LIMIT_STREAMS', `${this.id} has too many lanes`, limit)
      }
    }
    return lane
  }

  /** This lane and the named ones. @internal */
  get lanes(): Lane[] {
    return [this, ...this.#lanes.values()]
  }

  override toString(): string {
    return `Application { id: '${this.id}' }`
  }

  override countTables(tables: TableSizes): void {
    super.countTables(tables)
    tables.add('named_lanes', this.#lanes)
    for (const lane of this.#lanes.values()) lane.countTables(tables)
  }
}

// Without this, console.log of an application would print the whole node, down to its sockets.
const inspect = Symbol.for('nodejs.util.inspect.custom')
Object.defineProperty(Lane.prototype, inspect, {
  value(this: Lane): string {
    return this.toString()
  },
})

/** Builds the error for a second handler. Replacing the first would silently break its module. */
function duplicateHandlerError(id: ApplicationId, call: 'onMessage' | 'onRequest'): NodosumError {
  const message =
    `${call}(handler): application ${id} already has a handler on this node; ` +
    'dispatch on the payload inside one handler, or use another application id'
  return new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
}

/** Builds the error for changing a lane's class, which must stay fixed to preserve message order. */
function laneClassError(id: ApplicationId, lane: Lane, wanted: LaneClass): NodosumError {
  const message =
    `lane(name, options): lane '${lane.name}' of application ${id} was created as ${lane.class} ` +
    `and cannot become ${wanted}; set the class on first use, or use another name`
  return new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
}

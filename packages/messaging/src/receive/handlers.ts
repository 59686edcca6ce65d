import { type ApplicationId, isNodosumError } from '@nodosum/kernel'
import type { PayloadCodec } from '@nodosum/kernel/codec'
import { errorFields } from '@nodosum/kernel/internal'
import { CallingHandler } from '../base/calling-handler.ts'
import { isCancellation } from '../base/cancellation.ts'
import { asksForRetry, DeclaredFailure, invalid, ReadyFailure, refusal } from '../base/failure.ts'
import type {
  MessageHandler,
  MethodHandler,
  RequestHandler,
  StreamHandler,
} from '../contracts/handler.ts'
import type { HandlerContext, MessageContext } from '../contracts/handler-context.ts'
import type { Implementation } from '../contracts/implement.ts'
import type { Environment } from '../environment/environment.ts'
import type { HandlerMiddleware } from '../middleware/handler-middleware.ts'
import type { OutgoingChain } from '../middleware/outgoing-middleware.ts'
import { slotsOf } from '../options.ts'
import { ConcurrencyLimiter, trackingThreshold } from '../overload/concurrency-limiter.ts'
import { HandlerPacer } from '../overload/handler-pacer.ts'
import type { Importance } from '../overload/memory-budget.ts'
import { Shedding } from '../overload/shedding.ts'
import { StreamPacing } from '../overload/stream-pacing.ts'
import type { ApplicationPolicy } from '../policy/application-policy.ts'
import type { AccessDecision, AccessRules, ArrivedCall } from '../ports.ts'
import { ApplicationTraffic } from '../stats/application-traffic.ts'
import { HandlerFailures } from '../stats/handler-failures.ts'
import { type MethodKind, ServedMethod } from '../stats/served-method.ts'
import type { Failure } from '../wire/message-frames.ts'

/** Maximum number of methods listed in a `NO_HANDLER` error, so that its message is not truncated. */
const namesMax = 10

const untypedKeys = { request: Symbol('request'), message: Symbol('message') }

/** Holds one application's handlers on this node, and counts how many are running. */
export class Handlers {
  readonly application: ApplicationId
  readonly policy: ApplicationPolicy
  readonly codec: PayloadCodec
  readonly traffic: ApplicationTraffic
  readonly failures: HandlerFailures
  /** The typed calls behind `context.node`. */
  readonly node: MessageContext['node']
  /** Null for an internal application, as is `outgoing`. */
  readonly middleware: HandlerMiddleware | null
  readonly outgoing: OutgoingChain | null
  readonly shedding: Shedding
  readonly requests: ConcurrencyLimiter
  /** The priority of messages and requests under memory pressure. */
  readonly importance: { readonly messages: Importance; readonly requests: Importance }
  onMessage: MessageHandler | null = null
  onRequest: RequestHandler | null = null
  /** Is told when a message handler's slot becomes free, and when a message without a reservation has taken the last. */
  slotWatcher: { schedule(): void; crowded(): void } | null = null
  /** Whether the handlers apply the access rules themselves, to what each call concerns. */
  authorizesCalls = false
  /** Whether the node is draining and rejects new work. */
  draining = false
  /** The number of running handlers whose calls `currentHandler` does not recognise. */
  untracked = 0
  /** Calls denied by the access rules, or that would have been denied in a dry run. */
  readonly denied: { refused: number; dryRun: number } = { refused: 0, dryRun: 0 }
  #methods: ReadonlyMap<string, MethodHandler> = new Map()
  #topics: readonly string[] = []
  readonly #deps: Environment
  #streams = 0
  #messages = 0
  /** By method, for messages and streams. Only methods with a handler get here, so the contract bounds it. */
  readonly #pacers = new Map<string | null, HandlerPacer>()
  readonly #streamPacing = new Map<string | null, StreamPacing>()
  /** By method, and for untyped calls by kind. Callers cannot add to it. */
  readonly #served = new Map<string | symbol, ServedMethod>()
  readonly #paused = new Set<() => void>()

  constructor(policy: ApplicationPolicy, deps: Environment, node: MessageContext['node']) {
    this.application = policy.application
    this.#deps = deps
    this.policy = policy
    this.codec = policy.isControl ? deps.controlCodec : deps.codec
    this.node = node
    this.traffic = new ApplicationTraffic(policy.application, policy.isControl ? null : deps.peers)
    this.failures = new HandlerFailures(deps.scheduler, () => this.busy)
    this.middleware = policy.isControl ? null : deps.middleware
    this.outgoing = policy.isControl ? null : deps.outgoing
    this.shedding = new Shedding(policy.application, deps.logger)
    this.requests = new ConcurrencyLimiter(policy, this.shedding, deps)
    this.importance = policy.isControl
      ? { messages: 'control', requests: 'control' }
      : { messages: 'bulk', requests: 'interactive' }
  }

  /** The number of running handlers plus queued requests. */
  get busy(): number {
    const { running, waiting } = this.requests
    return this.#messages + running + waiting + this.#streams
  }

  /** The number of running handlers of each kind. */
  get running(): Readonly<Record<'messages' | 'requests' | 'streams', number>> {
    return { messages: this.#messages, requests: this.requests.running, streams: this.#streams }
  }

  /** Whether this node runs the application, that is, has a handler for it. */
  get isRunning(): boolean {
    return this.onMessage !== null || this.onRequest !== null || this.#methods.size > 0
  }

  get methods(): ReadonlyMap<string, MethodHandler> {
    return this.#methods
  }

  /** The kinds of the implemented contract's methods and topics. */
  get kinds(): ReadonlyMap<string, { readonly kind: string }> {
    return new Map<string, { readonly kind: string }>([
      ...this.#methods,
      ...this.#topics.map((name) => [name, { kind: 'topic' }] as const),
    ])
  }

  /** The methods with a message handler; null stands for untyped messages. */
  get messageMethods(): readonly (string | null)[] {
    return [null, ...this.#methods.keys()].filter((method) => this.messageHandler(method) !== null)
  }

  /** @throws `CONFIG_INVALID` if the application is already implemented */
  implement({ methods, topics }: Implementation): void {
    if (this.#methods.size > 0) {
      throw invalid(`contract ${this.application} is already implemented on this node`)
    }
    this.#methods = methods
    this.#topics = topics
    if (this.policy.isControl) return
    for (const [name, handler] of methods)
      this.#served.set(name, new ServedMethod(name, kindOf(handler), this.#deps.scheduler))
  }

  get servedMethods(): readonly ServedMethod[] {
    return [...this.#served.values()]
  }

  /** Returns what measures a handler. Internal applications and topics have nothing. */
  served(method: string | null, kind: 'request' | 'message' = 'request'): ServedMethod | undefined {
    const known = this.#served.get(method ?? untypedKeys[kind])
    if (known !== undefined || method !== null || this.policy.isControl) return known
    const added = new ServedMethod(null, kind, this.#deps.scheduler)
    this.#served.set(untypedKeys[kind], added)
    return added
  }

  /** @param method the contract method, or null for an untyped call */
  messageHandler(method: string | null): MessageHandler | null {
    if (method === null) return this.onMessage
    const found = this.#methods.get(method)
    return found?.kind === 'message' ? (found.handle as MessageHandler) : null
  }

  /** @param method the contract method, or null for an untyped call */
  requestHandler(method: string | null): RequestHandler | null {
    if (method === null) return this.onRequest
    const found = this.#methods.get(method)
    return found?.kind === 'request' ? found.handle : null
  }

  streamHandler(method: string | null): StreamHandler | null {
    const found = method === null ? undefined : this.#methods.get(method)
    return found?.kind === 'streaming' ? found : null
  }

  /** Returns the pacer of a message or streaming method. */
  pacer(method: string | null): HandlerPacer {
    let pacer = this.#pacers.get(method)
    if (pacer === undefined) {
      pacer = new HandlerPacer(this.#deps.loop, this.#deps.scheduler, this.policy.isControl)
      this.#pacers.set(method, pacer)
    }
    return pacer
  }

  streamPacing(method: string | null): StreamPacing {
    let pacing = this.#streamPacing.get(method)
    if (pacing === undefined) {
      pacing = new StreamPacing(this.pacer(method))
      this.#streamPacing.set(method, pacing)
    }
    return pacing
  }

  /** Builds the `NO_HANDLER` message for the sender. */
  noHandler(kind: 'message' | 'request' | 'streaming', method: string | null): string {
    const { application } = this
    const names = [...this.#methods.keys()]
    const more = names.length > namesMax ? ` and ${names.length - namesMax} more` : ''
    const there = `available methods: ${names.slice(0, namesMax).join(', ')}${more}`
    if (method === null) {
      const registers = kind === 'message' ? 'onMessage' : 'onRequest'
      const without = `${application} has no ${kind} handler`
      if (names.length > 0) return `${without} for untyped calls; ${there}`
      return `${without}; register one with ${registers}() before other nodes call it`
    }
    const found = this.#methods.get(method)
    if (found !== undefined)
      return `${application}.${method} is a ${found.kind} method, not a ${kind} method`
    const missing = `${application} has no method ${method} on this node`
    return names.length > 0 ? `${missing}; ${there}` : missing
  }

  /** Counts a new stream. Returns false if `streamsMax` streams are already running. */
  streamStarted(): boolean {
    if (this.#streams >= this.#deps.options.streamsMax) return false
    this.#streams += 1
    return true
  }

  streamFinished(): void {
    this.#streams -= 1
    this.#deps.idleWatch.notify()
  }

  get freeMessageSlots(): number {
    return slotsOf(this.policy.settings) - this.#messages
  }

  get hasOwnLimit(): boolean {
    return this.policy.settings.handlerConcurrencyMax !== undefined
  }

  get messagesAreFull(): boolean {
    return this.#messages >= slotsOf(this.policy.settings)
  }

  /** Returns the tracker for a message handler's outgoing calls, or null if they need no tracking. */
  trackMessageHandler(isNested: boolean): CallingHandler | null {
    const isKnown =
      isNested || this.#messages + 1 >= slotsOf(this.policy.settings) * trackingThreshold
    return isKnown ? new CallingHandler(null) : null
  }

  messageStarted(): void {
    this.#messages += 1
  }

  messageFinished(): void {
    this.#messages -= 1
    this.#deps.idleWatch.notify()
    this.#fillMessageSlots()
  }

  /** @internal Starts the work that a higher limit allows. No handler runs inside the caller's `configure`. */
  limitsChanged(): void {
    this.slotWatcher?.schedule()
    this.requests.limitsChanged()
    if (this.#paused.size > 0) this.#deps.turn.whenNext(() => this.#fillMessageSlots())
  }

  #fillMessageSlots(): void {
    this.slotWatcher?.schedule()
    // Resume one lane at a time, because a resumed lane may take the free handler slot.
    for (const resume of this.#paused) {
      if (this.messagesAreFull) return
      this.#paused.delete(resume)
      resume()
    }
  }

  /** Calls `resume` once, when a message handler slot is free. */
  whenMessageSlotFree(resume: () => void): void {
    this.#paused.add(resume)
  }

  forget(resume: () => void): void {
    this.#paused.delete(resume)
  }

  /** Counts and logs an access decision. Returns `ACL_DENIED` for a denial, except in a dry run. */
  enforce(
    { isDryRun }: AccessRules,
    { refusal: reason, tally }: AccessDecision,
    verb: ArrivedCall['verb'],
    method: string | null,
    from: string,
  ): Failure | null {
    tally?.add()
    if (reason === null) return null
    this.denied[isDryRun ? 'dryRun' : 'refused'] += 1
    const { application } = this
    this.#deps.logger.warn(
      { event: 'access.denied', application, method, verb, peer_id: from, dry_run: isDryRun },
      isDryRun ? `dry run, not enforced: ${reason}` : reason,
    )
    return isDryRun ? null : refusal('ERR_NODOSUM_ACL_DENIED', reason)
  }

  failed(
    kind: 'message' | 'request' | 'streaming',
    context: MessageContext & { readonly method: string | null },
    error: unknown,
  ): void {
    // The sender may repeat the call with the same key.
    void (context as Partial<HandlerContext>).undoFirstTime?.()
    // Do not count these as handler failures: either no handler ran, or it threw a declared error.
    if (error instanceof ReadyFailure || error instanceof DeclaredFailure) return
    if (isCancellation(context, error)) return
    // The node's own services close before its sessions do, and peers may still call them.
    if (this.policy.isControl && isNodosumError(error, 'ERR_NODOSUM_SHUT_DOWN')) return
    const { messages, requests } = this.traffic
    const counters = kind === 'message' ? messages : requests
    counters.handlerErrors += 1
    if (!this.policy.isControl) this.failures.failed(context.method, asksForRetry(error))
    this.served(context.method, kind === 'message' ? kind : 'request')?.failed(error)
    const declared = this.#methods.get(context.method ?? '')
    const isJob = declared?.kind === 'message' && declared.isJob === true
    this.#deps.logger.warn(
      {
        event: 'handler.failed',
        kind,
        method: context.method,
        ...context.logFields,
        ...errorFields(error),
      },
      `a ${isJob ? 'job' : kind} handler of ${this.application} failed`,
    )
    this.middleware?.report(error, context)
  }
}

function kindOf(handler: MethodHandler): MethodKind {
  if (handler.kind === 'message') return handler.isJob === true ? 'job' : 'message'
  return handler.kind === 'streaming' ? 'stream' : 'request'
}

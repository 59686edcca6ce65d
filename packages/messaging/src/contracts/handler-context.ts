import type { Clock, DatabaseClient, DeclaredLocals, HandlerLocals } from '@nodosum/kernel'
import type { PayloadCodec } from '@nodosum/kernel/codec'
import type { HandlerTrace } from '@nodosum/kernel/internal'
import { inRootContext, overdueReason } from '@nodosum/kernel/node/internal'
import { copyOf } from '../base/copied-options.ts'
import { isPinnedId, messageIdPrefix } from '../base/message-id.ts'
import type { KeyCaller, OutboxSlot } from '../base/outbox-port.ts'
import { shareClass } from '../base/shared-class.ts'
import type { IncomingLane, Session } from '../ports.ts'
import type { Envelope } from '../wire/envelope.ts'
import type { EnqueueCalls } from './enqueue-call.ts'
import type { PublishCall, TypedCalls } from './typed-calls.ts'

/** Metadata and helpers passed to a handler with each message or request. */
export interface MessageContext extends DeclaredLocals {
  /** The id of the sending node. */
  readonly from: string
  /** The URI in the sender's certificate; null if this node is the sender. */
  readonly identity: string | null
  readonly messageId: string
  readonly application: string
  readonly lane: string
  /** Aborts when the sender cancels, the deadline passes or the node closes. A sender's orderly exit does not abort a message, and a callback of `state.use` delays the abort. */
  readonly signal: AbortSignal
  /** Milliseconds from now until the request's deadline, and at least 1; null for a message. */
  readonly deadlineMs: number | null
  /** The routing key, if the sender used `ownerOf(key)`; otherwise null. */
  readonly key: string | null
  /** 1 for the first attempt, 2 for the second, and so on. */
  readonly attempt: number
  /** Whether an earlier attempt may already have been handled. */
  readonly redelivered: boolean
  /** The sender's `headers`. Frozen, and empty if there are none. */
  readonly headers: Readonly<Record<string, string>>
  /** The sender's `correlationId`, defaulting to `messageId`. Calls made through `node` inherit it. */
  readonly correlationId: string
  /** The sender's `idempotencyKey`, or null. */
  readonly idempotencyKey: string | null
  /**
   * Fields for your log lines, named as in Nodosum's logs: `application`, `peer_id`, `message_id`,
   * `correlation_id`, and with a tracer `trace_id`, `span_id` and `trace_flags`.
   */
  readonly logFields: Readonly<Record<string, string>>
  /**
   * Records this message as handled, inside your transaction. Resolves to false for a duplicate: return
   * immediately in that case, and the transaction's effects happen exactly once. The transaction's database
   * needs the store's tables. Records are kept for 30 days. A call with an idempotency key is deduplicated
   * by that key instead of its message id.
   *
   * @throws `CONFIG_INVALID` for a pool, or a client outside a transaction
   * @throws `IDEMPOTENCY_KEY_REUSED` if the key was used with a different payload, method or caller
   */
  firstTime(transaction: DatabaseClient): Promise<boolean>
  /** Makes calls to any node, including this one: `request`, `send`, `enqueue`, `broadcast`, `stream`, `publish`. */
  readonly node: TypedCalls & PublishCall & EnqueueCalls
}

/** Runs handlers inside a node's middleware. */
export interface HandlerInterceptor {
  run(
    kind: 'request' | 'message' | 'schedule',
    handler: (payload: unknown, context: MessageContext) => unknown,
    payload: unknown,
    context: HandlerContext,
  ): unknown
  stream(
    open: () => AsyncIterator<unknown>,
    payload: unknown,
    context: HandlerContext,
  ): AsyncIterator<unknown>
}

/** The way of a call with an idempotency key through the middleware. */
export interface KeyedPassage {
  /** Null until all middleware has let the call pass. */
  readonly caller: KeyCaller | null
  /** For a repeat: gives the first call's outcome, in place of the handler. */
  readonly outcome: (() => unknown) | null
  /** Call when all middleware has let the call pass. */
  passed(): void
}

/** Calls a user's handler, inside the middleware of the node that has received the call. */
export function callHandler(
  kind: 'request' | 'message' | 'schedule',
  handler: (payload: unknown, context: MessageContext) => unknown,
  payload: unknown,
  context: MessageContext,
): unknown {
  const { middleware } = context as HandlerContext
  return middleware
    ? middleware.run(kind, handler, payload, context as HandlerContext)
    : handler(payload, context)
}

/** Context fields shared by all calls on one incoming lane. */
export interface Origin extends Pick<MessageContext, 'from' | 'identity' | 'application' | 'lane'> {
  readonly idPrefix: string
  readonly scheduler: Clock
  readonly node: TypedCalls & PublishCall & EnqueueCalls
  readonly codec: PayloadCodec
  readonly jobs: OutboxSlot
  readonly middleware: HandlerInterceptor | null
}

export function originOf(
  session: Session,
  lane: IncomingLane,
  { node, middleware }: Pick<Origin, 'node' | 'middleware'>,
  { codec, jobs, scheduler }: Pick<Origin, 'codec' | 'jobs' | 'scheduler'>,
): Origin {
  return {
    from: session.peer,
    identity: session.uri || null,
    application: lane.application,
    lane: lane.name,
    idPrefix: messageIdPrefix(session.peerBootId, lane),
    node,
    codec,
    jobs,
    scheduler,
    middleware,
  }
}

type Abort = 'aborted' | 'overdue'

function reasonFor(how: Abort): Error | undefined {
  return how === 'overdue' ? overdueReason() : undefined
}

/** Implements `MessageContext`. The abort signal is created lazily. */
export class HandlerContext implements MessageContext {
  /** The time that the call had left when it arrived. @internal */
  readonly allowedMs: number | null
  /** Only declared, because a message has no deadline. @internal */
  declare readonly arrivedMs: number
  /** Whether the caller's cancellation has aborted the call. Only declared, because few calls have it. @internal */
  declare isCancelled?: boolean
  /** Set while aborts must wait. It takes each over, with the function that delivers it. @internal */
  declare holdAbort?: ((abort: () => void) => void) | undefined
  /** Only declared, because few calls have an idempotency key. @internal */
  declare keyed?: KeyedPassage
  /** See `waitedSince`. Only declared, because few calls wait. @internal */
  declare waitedMs?: number
  /** The handler's trace. Null if tracing is off. */
  trace: HandlerTrace | null = null
  readonly #origin: Origin
  #envelope: Envelope & {
    readonly fingerprint?: string
    readonly locals?: HandlerLocals
    readonly undo?: (() => Promise<void>) | undefined
  }
  readonly #sequence: number
  /** A word if the call is aborted before `signal` is read, which saves a separate flag and the reason's stack trace. */
  #controller: AbortController | Abort | null = null
  #calls: HandlerCalls | null = null

  constructor(
    origin: Origin,
    sequence: number,
    envelope: Envelope,
    allowedMs: number | null,
    arrivedMs = 0,
  ) {
    this.allowedMs = allowedMs
    if (allowedMs !== null) this.arrivedMs = arrivedMs
    this.#origin = origin
    this.#envelope = envelope
    this.#sequence = sequence
  }

  get deadlineMs(): number | null {
    if (this.allowedMs === null) return null
    return Math.max(1, this.allowedMs - Math.floor(this.#origin.scheduler.nowMs() - this.arrivedMs))
  }

  get from(): string {
    return this.#origin.from
  }

  get identity(): string | null {
    return this.#origin.identity
  }

  get application(): string {
    return this.#origin.application
  }

  get lane(): string {
    return this.#origin.lane
  }

  get key(): string | null {
    return this.#envelope.key
  }

  get attempt(): number {
    return this.#envelope.attempt
  }

  get redelivered(): boolean {
    return this.#envelope.redelivered
  }

  get headers(): Readonly<Record<string, string>> {
    return this.#envelope.headers
  }

  get correlationId(): string {
    return this.#envelope.correlationId ?? this.messageId
  }

  get idempotencyKey(): string | null {
    return this.#envelope.idempotencyKey
  }

  get logFields(): Readonly<Record<string, string>> {
    return {
      application: this.application,
      peer_id: this.from,
      message_id: this.messageId,
      correlation_id: this.correlationId,
      ...this.trace?.logFields,
    }
  }

  get node(): TypedCalls & PublishCall & EnqueueCalls {
    this.#calls ??= new HandlerCalls(this.#origin.node, this.correlationId)
    return this.#calls
  }

  /** Kept in the envelope, like the fingerprint. */
  get locals(): HandlerLocals {
    if (this.#envelope.locals === undefined)
      this.#envelope = { ...this.#envelope, locals: {} as HandlerLocals }
    return this.#envelope.locals as HandlerLocals
  }

  get middleware(): HandlerInterceptor | null {
    return this.#origin.middleware
  }

  get isDurable(): boolean {
    return this.#envelope.storedId !== null
  }

  /** Bound, so that a handler can destructure it. */
  get firstTime(): MessageContext['firstTime'] {
    return (transaction) => this.#firstTime(transaction)
  }

  /** Deletes the record of `firstTime` if its transaction is a mock. Returns null if there is none. */
  undoFirstTime(): Promise<void> | null {
    const { undo } = this.#envelope
    if (undo === undefined) return null
    this.#envelope = { ...this.#envelope, undo: undefined }
    return undo()
  }

  #firstTime(transaction: DatabaseClient): Promise<boolean> {
    const { application } = this
    const onMocked = (undo: () => Promise<void>): void => {
      const earlier = this.#envelope.undo
      const undoAll = earlier === undefined ? undo : () => earlier().then(undo)
      this.#envelope = { ...this.#envelope, undo: undoAll }
    }
    const { outbox } = this.#origin.jobs
    const { idempotencyKey: key, fingerprint, storedId } = this.#envelope
    if (key === null || fingerprint === undefined) {
      return outbox.firstTime(transaction, application, this.messageId, onMocked)
    }
    const isPinned = isPinnedId(storedId)
    const ofKey = outbox.firstTimeOfKey(
      transaction,
      { application, key, fingerprint, isPinned, caller: this.keyed?.caller ?? null },
      onMocked,
    )
    if (storedId === null) return ofKey
    // A job can outlast the record of its key, but not that of its id.
    return ofKey.then(
      (isFirst) => isFirst && outbox.firstTime(transaction, application, storedId, onMocked),
    )
  }

  /** Ends a wait for a key, which load shedding must not take for the handler's own time. @internal */
  waitedSince(sinceMs: number): void {
    this.waitedMs = (this.waitedMs ?? 0) + this.#origin.scheduler.nowMs() - sinceMs
  }

  /** Stores the payload fingerprint. It goes in the envelope to save a field that few calls would use. */
  identify(fingerprint: string): void {
    this.#envelope = { ...this.#envelope, fingerprint }
  }

  get messageId(): string {
    return (
      this.#envelope.storedId ?? this.#envelope.firstId ?? this.#origin.idPrefix + this.#sequence
    )
  }

  get signal(): AbortSignal {
    const known = this.#controller
    if (known !== null && typeof known !== 'string') return known.signal
    const controller = new AbortController()
    if (known !== null) controller.abort(reasonFor(known))
    this.#controller = controller
    return controller.signal
  }

  /** The contract method, or null for an untyped call. */
  get method(): string | null {
    return this.#envelope.method
  }

  /** Returns the codec for the handler's output. Internal: not for use by handlers. */
  static codecOf(context: MessageContext): PayloadCodec {
    return #origin in context ? context.#origin.codec : classOf(context).codecOf(context)
  }

  /** Returns the receiving node, and the group within which the call was routed. Internal. */
  static routeOf(context: HandlerContext): { node: object; group: Envelope['group'] } {
    if (!(#origin in context)) return classOf(context).routeOf(context)
    return { node: context.#origin.node, group: context.#envelope.group }
  }

  get aborted(): boolean {
    const controller = this.#controller
    return typeof controller === 'string' || controller?.signal.aborted === true
  }

  /** @param isAborted false if the sender has exited in good order, which cancels no message @internal */
  sessionEnded(isAborted: boolean): void {
    if (isAborted) this.abandon()
  }

  /** Aborts a call whose outcome the caller no longer wants. @internal */
  cancel(): void {
    if (!this.aborted) this.isCancelled = true
    this.abort()
  }

  /** Aborts a call whose deadline has passed or whose session is lost. The calls that it awaits may hang. @internal */
  abandon(): void {
    this.#abort('overdue')
  }

  abort(): void {
    this.#abort('aborted')
  }

  /** Gives an aborted call a fresh signal. The returned function aborts that too, and restores the old one. @internal */
  suspendAbort(): () => void {
    const aborted = this.#controller
    this.#controller = null
    return () => {
      const fresh = this.#controller
      this.#controller = aborted
      if (fresh !== null && typeof fresh !== 'string')
        inRootContext(() => fresh.abort(this.signal.reason))
    }
  }

  #abort(how: Abort): void {
    if (this.holdAbort !== undefined) return this.holdAbort(() => this.#abort(how))
    const controller = this.#controller
    if (controller === null) this.#controller = how
    else if (typeof controller !== 'string') inRootContext(() => controller.abort(reasonFor(how)))
  }
}
shareClass(HandlerContext, 'handler-context')

/** If another copy of this package has made a context, only that copy's class can read its private fields. */
function classOf(context: object): typeof HandlerContext {
  return context.constructor as typeof HandlerContext
}

/**
 * Implements `context.node`. Calls inherit the correlation id of the message being handled unless they set
 * their own. The methods are bound, so `const { request } = context.node` works.
 */
class HandlerCalls implements TypedCalls, PublishCall, EnqueueCalls {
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

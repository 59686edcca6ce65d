import type { Tracing } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import { toOwnedPayload } from '@nodosum/kernel/codec/internal'
import { ByteReader, isThenable, type TableSizes } from '@nodosum/kernel/internal'
import { type CallEntry, CallTable } from '../base/call-table.ts'
import type { CallingHandler } from '../base/calling-handler.ts'
import { runHandler } from '../base/current-handler.ts'
import {
  declaredFailure,
  expiredInBuffers,
  handlerFailure,
  refusal,
  withinLimit,
} from '../base/failure.ts'
import { payloadView } from '../base/payload-view.ts'
import { isTooLarge, type SizeLimit, tooLarge } from '../base/size-limit.ts'
import type { RequestHandler } from '../contracts/handler.ts'
import { HandlerContext, type Origin, originOf } from '../contracts/handler-context.ts'
import type { Environment } from '../environment/environment.ts'
import type { MethodQueue, QueuedRequest } from '../overload/method-queue.ts'
import type { HandlerBatch } from '../overload/overdue-handlers.ts'
import type { IncomingLane } from '../ports.ts'
import type { PeerChannel } from '../session/peer-channel.ts'
import type { ServedMethod } from '../stats/served-method.ts'
import { envelopeBit, HeaderDecoder, plainEnvelope } from '../wire/envelope.ts'
import { type Failure, messageFrame } from '../wire/message-frames.ts'
import { Admission } from './admission.ts'
import type { Handlers } from './handlers.ts'
import { runTraced, traceRejection } from './tracing.ts'

/** Estimated memory overhead of a request, excluding its payload. */
const contextBytes = 512

/** Hard limit on running and queued requests from one peer. The configurable limits are always lower. */
const admittedMax = 131_072

interface Arrival {
  readonly sequence: number
  readonly heldBytes: number
  readonly timeoutMs: number
  readonly nowMs: number
  readonly untilMs: number
}

/** A queued or running request. It gets exactly one response. */
class InboundRequest implements QueuedRequest, CallEntry {
  next: this | null = null
  hasThrown = false
  isReleased = false
  readonly sequence: number
  readonly context: HandlerContext
  /** Bytes charged to the memory budget. */
  readonly heldBytes: number
  readonly timeoutMs: number
  readonly untilMs: number
  sinceMs: number
  rank = 0
  queue: MethodQueue | null = null
  batch: HandlerBatch | null = null
  readonly #lane: InboundRequests
  readonly #handler: RequestHandler
  readonly #body: Uint8Array
  /** The request's `envelopeBit` flags. */
  readonly #bits: number
  /** Tracks the handler's outgoing calls. */
  #caller: CallingHandler | null = null
  #served: ServedMethod | undefined
  #startedMs = 0

  constructor(
    lane: InboundRequests,
    handler: RequestHandler,
    context: HandlerContext,
    body: Uint8Array,
    bits: number,
    arrival: Arrival,
  ) {
    this.sequence = arrival.sequence
    this.context = context
    this.heldBytes = arrival.heldBytes
    this.timeoutMs = arrival.timeoutMs
    this.untilMs = arrival.untilMs
    this.sinceMs = arrival.nowMs
    this.#lane = lane
    this.#handler = handler
    this.#body = body
    this.#bits = bits
  }

  get from(): string {
    return this.context.from
  }

  get method(): string | null {
    return this.context.method
  }

  get isCancelled(): boolean {
    return this.context.aborted
  }

  get isRedelivered(): boolean {
    return this.context.redelivered
  }

  get waitedMs(): number {
    return this.context.waitedMs ?? 0
  }

  get isTracked(): boolean {
    return this.#caller !== null
  }

  get isNested(): boolean {
    return (this.#bits & envelopeBit.nested) !== 0
  }

  start(caller: CallingHandler | null): boolean {
    this.#caller = caller
    if (caller === null) this.#lane.handlers.untracked += 1
    let payload: unknown
    try {
      const isCbor = (this.#bits & envelopeBit.cbor) !== 0
      payload = this.#lane.handlers.codec.decode(this.#body, isCbor)
    } catch (error) {
      this.#fail(refusal('ERR_NODOSUM_PAYLOAD_INVALID', (error as Error).message))
      return false
    }
    this.#served = this.#lane.handlers.served(this.context.method)
    this.#startedMs = this.#served?.started() ?? 0
    let result: unknown
    try {
      const { tracing } = this.#lane.deps
      result =
        tracing === null
          ? runHandler(caller, this.#handler, payload, this.context)
          : this.#runTraced(tracing, payload)
    } catch (error) {
      this.#threw(error)
      return false
    }
    if (!isThenable(result)) {
      this.#reply(result)
      return false
    }
    result.then(
      (reply) => this.#reply(reply),
      (error: unknown) => this.#threw(error),
    )
    return true
  }

  #runTraced(tracing: Tracing, payload: unknown): unknown {
    const { context } = this
    const { handlers, deps } = this.#lane
    if (handlers.policy.isControl) return runHandler(this.#caller, this.#handler, payload, context)
    const arrivedMs = this.untilMs - (context.allowedMs ?? 0)
    const waitedMs = deps.scheduler.nowMs() - arrivedMs
    const arrival = { kind: 'request', payloadBytes: this.#body.length, waitedMs } as const
    return runTraced(tracing, arrival, this.#caller, this.#handler, payload, context)
  }

  drop(): void {
    this.#lane.release(this)
  }

  refuse(failure: Failure): void {
    this.#lane.release(this)
    this.#lane.reject(this.sequence, this.context.method, this.#body.length, failure)
  }

  #reply(value: unknown): void {
    this.#served?.ended(this.#startedMs)
    const { channel, handlers, limit } = this.#lane
    try {
      const { bytes, cbor } = handlers.codec.encode(value, 'reply')
      if (isTooLarge(bytes.length, 0, limit.bytesMax)) {
        throw tooLarge('the reply', bytes.length, 0, limit.bytesMax, limit.where)
      }
      if (!channel.replies.hasCapacity(handlers.application, bytes.length))
        return this.#replyLater({ bytes, cbor })
      this.#lane.reply(this.sequence, cbor, bytes)
    } catch (error) {
      this.#served?.failed(error)
      handlers.middleware?.report(error, this.context)
      // The handler has run, so report a handler failure, not a rejection.
      return this.#fail(handlerFailure(error))
    }
    this.#finish()
  }

  #threw(error: unknown): void {
    this.hasThrown = true
    this.#served?.ended(this.#startedMs)
    const { deps, handlers } = this.#lane
    const { codec, messageBytesMax } = deps
    handlers.failed('request', this.context, error)
    const failure = declaredFailure(error, codec, messageBytesMax)
    if (failure instanceof Promise) void failure.then((encoded) => this.#fail(encoded))
    else this.#fail(failure)
  }

  #fail(failure: Failure): void {
    const sent = withinLimit(failure, this.#lane.limit)
    const { data } = sent
    const { channel, handlers } = this.#lane
    if (
      data !== undefined &&
      !channel.replies.hasCapacity(handlers.application, data.bytes.length)
    ) {
      const owned = { ...sent, data: toOwnedPayload(data) }
      return this.#waitForCapacity(data.bytes.length, () => this.#lane.refuse(this.sequence, owned))
    }
    this.#lane.refuse(this.sequence, sent)
    this.#finish()
  }

  #replyLater(payload: EncodedPayload): void {
    const { bytes, cbor } = toOwnedPayload(payload)
    this.#waitForCapacity(bytes.length, () => this.#lane.reply(this.sequence, cbor, bytes))
  }

  #waitForCapacity(bytes: number, write: () => void): void {
    const { channel, deps, handlers } = this.#lane
    channel.replies.add({
      application: handlers.application,
      bytes,
      leftMs: this.untilMs - deps.scheduler.nowMs(),
      signal: this.context.signal,
      send: () => {
        write()
        this.#finish()
      },
      drop: () => this.#finish(),
    })
  }

  #finish(): void {
    if (this.#caller === null) this.#lane.handlers.untracked -= 1
    else this.#caller.end()
    this.#lane.release(this)
    this.#lane.handlers.requests.finished(this)
    this.#lane.deps.idleWatch.notify()
  }
}

/** The requests of one incoming lane. */
export class InboundRequests {
  readonly channel: PeerChannel
  readonly handlers: Handlers
  readonly deps: Environment
  /** The lane's number. */
  readonly stream: number
  /** The size limit for replies. */
  readonly limit: SizeLimit
  readonly #lane: IncomingLane
  readonly #origin: Origin
  readonly #admission: Admission
  readonly #headers = new HeaderDecoder()
  readonly #admitted = new CallTable<InboundRequest>()
  /** The sequence number of the last received request. */
  #arrived = 0
  /** When the last received request was sent, on this node's clock. Infinity if unknown. */
  #sentMs = Number.POSITIVE_INFINITY
  /** Sequences of requests that were cancelled before they arrived. Holds at most `admittedMax`. */
  readonly #cancelledAhead = new Set<number>()

  constructor(channel: PeerChannel, lane: IncomingLane, handlers: Handlers, deps: Environment) {
    this.channel = channel
    this.handlers = handlers
    this.deps = deps
    this.stream = lane.stream
    this.#lane = lane
    this.limit = channel.sizeLimit(handlers.policy)
    this.#origin = originOf(channel.session, lane, handlers, deps)
    const { session, replies } = channel
    this.#admission = new Admission({ verb: 'request', session, replies }, handlers, deps)
  }

  frame(type: number, sequence: number, bytes: Uint8Array, start: number, end: number): void {
    const { handlers } = this
    const reader = new ByteReader(bytes, start, end)
    const timeoutMs = reader.varint()
    const bits = reader.u8()
    if (type !== messageFrame.request || reader.failed) {
      return this.channel.broken(`unexpected frame type ${type} on a request lane`)
    }
    const hasHeaders = (bits & envelopeBit.headers) !== 0
    const envelope = hasHeaders ? this.#headers.decode(reader, bytes) : plainEnvelope
    if (reader.failed) return this.channel.broken('malformed request headers')
    handlers.traffic.requests.received += 1
    handlers.traffic.peers?.count(this.channel.session.peer, 'requestsReceived')
    handlers.failures.called(envelope.method)
    const { memory, scheduler } = this.deps
    const nowMs = scheduler.nowMs()
    if (envelope.timestamp !== null) {
      this.#sentMs = this.channel.clock.received(envelope.timestamp, nowMs)
    } else if ((bits & envelopeBit.sameTimestamp) === 0 || sequence !== this.#arrived + 1) {
      // After a gap in the sequence, the request with the timestamp may have been withdrawn.
      this.#sentMs = Number.POSITIVE_INFINITY
    }
    this.#arrived = sequence
    if (this.#cancelledAhead.size > 0 && this.#cancelledAhead.delete(sequence)) return
    // Internal requests, such as the release of a lock, are useful even when they are late.
    const isDelayed = nowMs > this.#sentMs && !handlers.policy.isControl
    const deadlineMs = isDelayed ? timeoutMs - Math.floor(nowMs - this.#sentMs) : timeoutMs
    if (isDelayed && deadlineMs <= 0) {
      return this.reject(sequence, envelope.method, end - start, expiredInBuffers(timeoutMs))
    }
    let handler = handlers.requestHandler(envelope.method) as RequestHandler
    const isOwed = handlers.draining && this.channel.owes(this.#lane, sequence, bits)
    const rejection = this.#admission.admit(envelope, handler !== null, end - start, nowMs, isOwed)
    if (rejection !== null) return this.reject(sequence, envelope.method, end - start, rejection)
    if (envelope.idempotencyKey !== null) {
      handler = this.deps.keyed.once('request', envelope, handler)
    }
    const request = new InboundRequest(
      this,
      handler,
      new HandlerContext(this.#origin, sequence, envelope, deadlineMs, nowMs),
      payloadView(bytes, reader.offset, end),
      bits,
      {
        sequence,
        heldBytes: end - start + contextBytes,
        timeoutMs,
        nowMs,
        untilMs: nowMs + deadlineMs,
      },
    )
    memory.take(request.heldBytes)
    const refused =
      this.#admitted.size >= admittedMax ? this.#tooManyFailure() : handlers.requests.admit(request)
    if (refused !== null) request.refuse(refused)
    // A synchronous handler has already replied, so there is nothing to track.
    if (!request.isReleased) this.#admitted.add(request)
  }

  /** Handles a CANCEL frame. The request itself may not have arrived yet. */
  cancel(sequence: number, isUnwanted: boolean): void {
    const context = this.#admitted.get(sequence)?.context
    if (isUnwanted) context?.cancel()
    else context?.abandon()
    const isAhead = sequence > this.#arrived && this.#cancelledAhead.size < admittedMax
    if (isAhead) this.#cancelledAhead.add(sequence)
  }

  countTables(tables: TableSizes): void {
    tables.add('admitted_requests', { size: this.#admitted.size, max: admittedMax })
  }

  /** Whether no request is running or queued. */
  get isIdle(): boolean {
    return this.#admitted.size === 0
  }

  closed(): void {
    for (const { context } of this.#admitted.all()) context.abandon()
  }

  /** Rejects a request without running its handler. */
  reject(sequence: number, method: string | null, payloadBytes: number, failure: Failure): void {
    const { from } = this.#origin
    const call = { kind: 'request', method, from, payloadBytes, code: failure.code } as const
    traceRejection(this.deps.tracing, this.handlers, call)
    this.refuse(sequence, failure)
  }

  reply(sequence: number, cbor: boolean, bytes: Uint8Array): void {
    this.channel.reply(this.stream, sequence, cbor, bytes)
    this.channel.replies.shares.add(this.handlers.application, bytes.length)
  }

  /** Sends a failure response, whether or not the handler has run. */
  refuse(sequence: number, failure: Failure): void {
    this.channel.failure(messageFrame.failure, this.stream, sequence, failure)
    this.channel.replies.shares.add(this.handlers.application, failure.data?.bytes.length ?? 0)
  }

  /** Releases the memory and quota held by a request. */
  release(request: InboundRequest): void {
    request.isReleased = true
    this.#admitted.take(request.sequence)
    this.deps.memory.give(request.heldBytes)
    this.handlers.policy.quotas.finished(this.#origin.from)
  }

  #tooManyFailure(): Failure {
    const { application, from } = this.#origin
    const message = `${application} has ${admittedMax} pending requests from ${from}; this limit is not configurable`
    return refusal('ERR_NODOSUM_OVERLOAD', message)
  }
}

import { ByteWriter, NodosumError } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import {
  BoundedMap,
  ByteReader,
  type TableSizes,
  varintLength,
  writeVarint,
} from '@nodosum/kernel/internal'
import { CallingHandler } from '../base/calling-handler.ts'
import { runHandler } from '../base/current-handler.ts'
import {
  errorOf,
  expiredInBuffers,
  laneError,
  limitReached,
  neverSent,
  refusal,
} from '../base/failure.ts'
import { messagingLimit } from '../base/limit.ts'
import { fitsFrame, fitsTimestamp, type SizeLimit, tooLarge } from '../base/size-limit.ts'
import { notSent, withdraw } from '../base/withdrawal.ts'
import type { StreamHandler } from '../contracts/handler.ts'
import { HandlerContext, originOf } from '../contracts/handler-context.ts'
import type { Environment } from '../environment/environment.ts'
import type { AccessRules, IncomingLane, LaneRefusal, OutgoingLane } from '../ports.ts'
import { Admission, drainingFailure } from '../receive/admission.ts'
import type { Handlers } from '../receive/handlers.ts'
import { runTraced, traceRejection } from '../receive/tracing.ts'
import { CallCost } from '../routing/node-load.ts'
import type { PeerChannel } from '../session/peer-channel.ts'
import { decodeHeaders, envelopeBit, plainEnvelope, withTimestamp } from '../wire/envelope.ts'
import { decodeFailure, type Failure, messageFrame, writeFailure } from '../wire/message-frames.ts'
import { firstGrant } from './item-window.ts'
import type { ConsumerHost } from './stream-consumer.ts'
import { StreamConsumer } from './stream-consumer.ts'
import type { ProducerHost } from './stream-producer.ts'
import { StreamProducer } from './stream-producer.ts'

/** A drain lets a stream reach this age, whatever its timeout. Replies end by then, and feeds do not. */
const shortStreamMs = 10_000

type StreamOutcome = 'delivered' | 'rejected' | 'unknown'

/**
 * The streaming replies of one application over one session, in both directions. Each end sends its requests,
 * credit grants and items on one lane of kind `streams`. The receiver never pauses that lane, because the
 * stream windows already bound the traffic.
 */
export class StreamLane {
  readonly notStarted = 0
  readonly cost: CallCost = new CallCost()
  readonly #channel: PeerChannel
  readonly #handlers: Handlers
  readonly #deps: Environment
  readonly #admission: Admission
  readonly #limit: SizeLimit
  /** @throws `LIMIT_STREAMS`, or the error that ended the session */
  readonly #openLane: () => OutgoingLane
  /** Streams requested by this node, by the sequence of their request. */
  readonly #consumers: BoundedMap<number, StreamConsumer>
  /** Streams requested by the peer, by the sequence of their request. */
  readonly #producers: BoundedMap<number, StreamProducer>
  #lane: OutgoingLane | null = null
  #incoming: IncomingLane | null = null
  /** The number of requested streams that have had no response yet. */
  #unanswered = 0

  constructor(
    channel: PeerChannel,
    handlers: Handlers,
    deps: Environment,
    openLane: () => OutgoingLane,
  ) {
    const { streamsMax, streamsPerPeerMax = streamsMax } = deps.options
    this.#channel = channel
    this.#handlers = handlers
    this.#deps = deps
    const checkCapacity = (): Failure | null => this.#checkCapacity()
    const source = { verb: 'stream', session: channel.session, checkCapacity } as const
    this.#admission = new Admission(source, handlers, deps)
    this.#limit = channel.sizeLimit(handlers.policy)
    this.#openLane = openLane
    this.#consumers = new BoundedMap(streamsPerPeerMax)
    this.#producers = new BoundedMap(streamsPerPeerMax)
  }

  /** The number of requested streams that have no outcome yet. A drain waits for those that end in time. */
  get inFlight(): number {
    const { stage, untilMs } = this.#deps.drain
    if (stage === 'serving') return this.#unanswered
    return [...this.#consumers.values()].filter(
      (one) =>
        one.untilMs <= untilMs ||
        (!one.hasStarted && one.untilMs < Infinity) ||
        this.#isYoung(one.beganMs),
    ).length
  }

  /** The number of requested streams that have not ended. */
  get consumed(): number {
    return this.#consumers.size
  }

  /** Whether no stream is open in either direction. */
  get isIdle(): boolean {
    return this.#consumers.size === 0 && this.#producers.size === 0
  }

  countTables(tables: TableSizes): void {
    tables.add('consumed_streams', this.#consumers)
    tables.add('produced_streams', this.#producers)
    for (const consumer of this.#consumers.values()) consumer.countTables(tables)
  }

  /**
   * Requests a stream from the peer.
   *
   * @param deadlineMs the timeout for the whole stream, or null for none
   * @param isNested whether the caller is a handler
   * @throws `LIMIT_STREAMS`, `MESSAGE_TOO_LARGE`, `BACKPRESSURE`, `NOT_CONNECTED`
   */
  open(
    payload: EncodedPayload,
    given: Uint8Array | null,
    deadlineMs: number | null,
    isNested: boolean,
  ): StreamConsumer {
    const { session, clock } = this.#channel
    const { options, codec, scheduler } = this.#deps
    const { bytesMax, where } = this.#limit
    const { peer } = session
    if (session.closed) {
      throw new NodosumError('ERR_NODOSUM_NOT_CONNECTED', `no session to ${peer}`)
    }
    const givenLength = given?.length ?? 0
    if (!fitsFrame(payload.bytes.length, given, bytesMax)) {
      throw tooLarge(`the request to ${peer}`, payload.bytes.length, givenLength, bytesMax, where)
    }
    const hasTimestamp = fitsTimestamp(payload.bytes.length, given, bytesMax)
    const headers = hasTimestamp ? withTimestamp(given, clock.timestamp(scheduler.nowMs())) : given
    const headerLength = headers?.length ?? 0
    if (this.#consumers.isFull) {
      const limit = messagingLimit('streamsPerPeerMax', this.#consumers.max)
      const message = `too many streams from ${peer} are open`
      throw limitReached('ERR_NODOSUM_LIMIT_STREAMS', message, limit)
    }
    const lane = this.#outgoing()
    const limits = { items: options.streamWindowItems, bytes: options.streamWindowBytes }
    const window = { items: firstGrant(limits.items), bytes: limits.bytes }
    const deadline = deadlineMs === null ? 0 : Math.max(1, Math.ceil(deadlineMs))
    const fixed = varintLength(deadline) + varintLength(window.items) + varintLength(window.bytes)
    const length = fixed + 1 + headerLength + payload.bytes.length
    if (!lane.hasRoom(length)) {
      const message = `the stream buffer for ${peer} is full`
      throw new NodosumError('ERR_NODOSUM_BACKPRESSURE', message)
    }
    let at = lane.frame(messageFrame.stream, 0, length)
    const { buffer, sequence } = lane
    at = writeVarint(buffer, at, deadline)
    at = writeVarint(buffer, at, window.items)
    at = writeVarint(buffer, at, window.bytes)
    buffer[at++] =
      (payload.cbor ? envelopeBit.cbor : 0) |
      (headers === null ? 0 : envelopeBit.headers) |
      (isNested ? envelopeBit.nested : 0)
    if (headers !== null) buffer.set(headers, at)
    buffer.set(payload.bytes, at + headerLength)
    this.#handlers.traffic.requests.accepted += 1
    this.#handlers.traffic.requestBytes.add(payload.bytes.length)
    this.#handlers.traffic.peers?.count(this.#channel.session.peer, 'requestsSent')
    this.#unanswered += 1
    const host: ConsumerHost = {
      grant: (items, bytes) => this.#sendVarints(messageFrame.more, sequence, items, bytes),
      stopped: () => {
        this.#consumers.delete(sequence)
        this.#deps.idleWatch.notify()
        if (!consumer.hasStarted) this.#countOutcome('unknown')
        this.#sendVarints(messageFrame.stop, sequence)
      },
    }
    const consumer = new StreamConsumer(host, codec, scheduler, limits)
    // A drain waits for a later stream only through the handler that reads it.
    if (!this.#handlers.draining) {
      consumer.beganMs = scheduler.nowMs()
      consumer.untilMs = consumer.beganMs + (deadlineMs ?? Infinity)
    }
    this.#consumers.set(sequence, consumer)
    return consumer
  }

  /** Records the time from a stream's request to its first item, its end or its rejection. */
  answered(sentMs: number, hasFailed: boolean): void {
    const nowMs = this.#deps.scheduler.nowMs()
    this.cost.record(nowMs - sentMs, hasFailed, nowMs)
    this.#channel.clock.answered(sentMs, nowMs)
  }

  /** Binds the peer's lane. Returns false if the peer has already opened one. */
  bind(lane: IncomingLane): boolean {
    if (this.#incoming !== null) return false
    this.#incoming = lane
    return true
  }

  frame(type: number, sequence: number, bytes: Uint8Array, start: number, end: number): void {
    const reader = new ByteReader(bytes, start, end)
    if (type === messageFrame.stream) this.#onOpen(sequence, reader)
    else if (type === messageFrame.item) this.#onItem(reader)
    else if (type === messageFrame.end) this.#onEnd(reader)
    else if (type === messageFrame.more) {
      const [call, items, most] = [reader.varint(), reader.varint(), reader.varint()]
      if (!reader.failed) this.#producers.get(call)?.granted(items, most)
    } else if (type === messageFrame.stop) this.#producers.get(reader.varint())?.consumerStopped()
    else return this.#channel.broken(`unexpected frame type ${type} on a streaming lane`)
    if (reader.failed) this.#channel.broken(`malformed stream frame of type ${type}`)
  }

  control(type: number, sequence: number, reader: ByteReader): string | null {
    if (type !== messageFrame.failure) return 'is not valid for a streaming lane'
    const failure = decodeFailure(reader)
    if (failure === null) return 'is malformed'
    this.#endConsumer(sequence, 'rejected', errorOf(failure, this.#channel.session.peer))
    return null
  }

  /** The producers that may outlast the deadline of this node's drain, and have had their time to end. */
  get overlong(): readonly StreamProducer[] {
    return [...this.#producers.values()].filter(
      ({ beganMs, untilMs }) => untilMs > this.#deps.drain.untilMs && !this.#isYoung(beganMs),
    )
  }

  #isYoung(beganMs: number): boolean {
    const { drain, scheduler } = this.#deps
    return scheduler.nowMs() < Math.min(beganMs + shortStreamMs, drain.halfwayMs)
  }

  /** Stops those producers with `PEER_DRAINING`. @param sparesFinite keeps the ones with a timeout */
  stopOverlong(sparesFinite: boolean, beganByMs: number): void {
    for (const producer of this.overlong) {
      const isSpared = producer.beganMs > beganByMs || (sparesFinite && producer.untilMs < Infinity)
      if (!isSpared) producer.stop(drainingFailure())
    }
  }

  refuseAfter(last: number, error: NodosumError): void {
    for (const sequence of [...this.#consumers.keys()])
      if (sequence > last) this.#endConsumer(sequence, 'rejected', error)
  }

  /** Applies new access rules, and stops the streams that they deny. */
  reauthorize(rules: AccessRules): void {
    for (const producer of this.#producers.values()) {
      const denied = this.#admission.authorize(rules, producer.method)
      if (denied !== null) producer.stop(denied)
    }
  }

  /** Fails the streams whose request is still buffered, so that they can be opened on another node. */
  failOver(reason: NodosumError): void {
    if (this.#lane === null) return
    for (const sequence of withdraw(this.#lane, [...this.#consumers.keys()])) {
      this.#endConsumer(sequence, 'rejected', notSent(reason))
    }
  }

  /** Ends all streams. Also queues frames that end them on the peer, in case the session resumes. */
  abandon(reason: NodosumError): void {
    for (const sequence of this.#consumers.keys()) this.#sendVarints(messageFrame.stop, sequence)
    const failure = refusal('ERR_NODOSUM_DELIVERY_UNKNOWN', 'the consumer was unreachable')
    for (const producer of this.#producers.values()) producer.abandon(failure)
    this.#endAll(this.#unansweredBy('connection', reason), 'unknown')
  }

  lost(reason: NodosumError): void {
    for (const sequence of [...this.#consumers.keys()]) {
      const unsent = this.#lane === null ? null : neverSent(this.#lane, sequence, reason)
      if (unsent !== null) this.#endConsumer(sequence, 'rejected', unsent)
    }
    this.#endAll(this.#unansweredBy('session', reason), 'unknown')
  }

  laneRefused(refused: LaneRefusal, isUntouched: boolean): void {
    const reason = laneError(refused, this.#channel.session.peer)
    if (isUntouched) this.#endAll(reason, 'rejected')
    else this.#endAll(this.#unansweredBy('lane', reason), 'unknown')
  }

  closed(): void {
    for (const producer of this.#producers.values()) producer.abandon(null)
  }

  #unansweredBy(what: string, reason: NodosumError): NodosumError {
    const { peer } = this.#channel.session
    const message = `the ${what} to ${peer} ended before the stream did: ${reason.message}`
    const details = { node: peer }
    return new NodosumError('ERR_NODOSUM_DELIVERY_UNKNOWN', message, { cause: reason, details })
  }

  #endAll(error: NodosumError, outcome: StreamOutcome): void {
    for (const sequence of [...this.#consumers.keys()]) this.#endConsumer(sequence, outcome, error)
    this.closed()
  }

  /** @param outcome recorded in the stats, unless an item has already arrived */
  #endConsumer(sequence: number, outcome: StreamOutcome, error: NodosumError | null): void {
    const consumer = this.#consumers.get(sequence)
    if (consumer === undefined) return
    this.#consumers.delete(sequence)
    this.#deps.idleWatch.notify()
    if (!consumer.hasStarted) this.#countOutcome(outcome)
    consumer.ended(error)
  }

  #outgoing(): OutgoingLane {
    if (this.#lane !== null && !this.#lane.closed) return this.#lane
    const lane = this.#openLane()
    lane.onRoom = () => {
      for (const producer of [...this.#producers.values()]) producer.resume()
    }
    this.#lane = lane
    return lane
  }

  #onOpen(sequence: number, reader: ByteReader): void {
    const incoming = this.#incoming as IncomingLane
    const timeoutMs = reader.varint()
    const window = { items: reader.varint(), bytes: reader.varint() }
    const bits = reader.u8()
    const envelope = (bits & envelopeBit.headers) === 0 ? plainEnvelope : decodeHeaders(reader)
    if (reader.failed) return
    const { session } = this.#channel
    const { options, scheduler } = this.#deps
    const handlers = this.#handlers
    const { application } = handlers
    handlers.traffic.requests.received += 1
    handlers.traffic.peers?.count(session.peer, 'requestsReceived')
    handlers.failures.called(envelope.method)
    const refuse = (failure: Failure): void => {
      const { method } = envelope
      const [from, payloadBytes] = [session.peer, reader.remaining]
      const call = { kind: 'stream', method, from, payloadBytes, code: failure.code } as const
      traceRejection(this.#deps.tracing, handlers, call)
      this.#channel.failure(messageFrame.failure, incoming.stream, sequence, failure)
    }
    const handler = handlers.streamHandler(envelope.method) as StreamHandler
    const nowMs = scheduler.nowMs()
    const { timestamp } = envelope
    const sentMs = timestamp === null ? nowMs : this.#channel.clock.received(timestamp, nowMs)
    const deadlineMs = timeoutMs === 0 ? null : timeoutMs - Math.max(0, Math.floor(nowMs - sentMs))
    if (deadlineMs !== null && deadlineMs <= 0) return refuse(expiredInBuffers(timeoutMs))
    const isNested = (bits & envelopeBit.nested) !== 0
    const { drain } = this.#deps
    const isOwed =
      handlers.draining &&
      this.#channel.owes(incoming, sequence, bits) &&
      (nowMs + (deadlineMs ?? Infinity) <= drain.untilMs ||
        (isNested && drain.stageOf(session.peer) !== 'serving'))
    const rejection = this.#admission.admit(
      envelope,
      handler !== null,
      reader.remaining,
      nowMs,
      isOwed,
    )
    if (rejection !== null) return refuse(rejection)
    if (!handlers.streamPacing(envelope.method).accepts(deadlineMs, nowMs)) {
      handlers.policy.quotas.finished(session.peer)
      const reason = `cannot end the stream within ${deadlineMs} ms`
      return refuse(handlers.shedding.reject(envelope.method, reason, nowMs))
    }
    if (!handlers.streamStarted()) {
      handlers.policy.quotas.finished(session.peer)
      const limit = messagingLimit('streamsMax', options.streamsMax)
      const message = `${application} is producing too many streams`
      return refuse(refusal('ERR_NODOSUM_LIMIT_STREAMS', message, { limit }))
    }
    const origin = originOf(session, incoming, handlers, this.#deps)
    const context = new HandlerContext(origin, sequence, envelope, deadlineMs, nowMs)
    const producer = new StreamProducer(
      this.#hostOf(sequence),
      handler,
      context,
      window,
      this.#deps,
    )
    this.#producers.set(sequence, producer)
    const body = reader.copy(reader.remaining)
    const caller = isNested ? new CallingHandler(null) : null
    if (caller === null) handlers.untracked += 1
    const { tracing } = this.#deps
    const run = (): Promise<void> => producer.run(body, (bits & envelopeBit.cbor) !== 0)
    const traced = { kind: 'stream', payloadBytes: body.length, waitedMs: 0 } as const
    const running =
      tracing === null
        ? runHandler(caller, run)
        : runTraced(tracing, traced, caller, run, null, context)
    void running.then(caller?.end ?? (() => (handlers.untracked -= 1)))
  }

  /** Checks that this session can carry one more stream. Opens the outgoing lane if needed. */
  #checkCapacity(): Failure | null {
    if (this.#producers.isFull) {
      const limit = messagingLimit('streamsPerPeerMax', this.#producers.max)
      const message = `${this.#handlers.application} has too many open streams to ${this.#channel.session.peer}`
      return refusal('ERR_NODOSUM_LIMIT_STREAMS', message, { limit })
    }
    try {
      this.#outgoing()
      return null
    } catch (error) {
      return refusal('ERR_NODOSUM_LIMIT_STREAMS', (error as Error).message)
    }
  }

  #hostOf(call: number): ProducerHost {
    const handlers = this.#handlers
    return {
      handlers,
      limit: this.#limit,
      item: (payload) => this.#item(call, payload),
      end: (failure) => this.#end(call, failure),
      finished: () => {
        this.#producers.delete(call)
        handlers.streamFinished()
        handlers.policy.quotas.finished(this.#channel.session.peer)
      },
    }
  }

  #onItem(reader: ByteReader): void {
    const call = reader.varint()
    const cbor = reader.u8() === 1
    const bytes = reader.rest()
    const consumer = this.#consumers.get(call)
    // Ignore an item that was already in transit when the consumer stopped.
    if (reader.failed || consumer === undefined) return
    if (!consumer.hasStarted) this.#countOutcome('delivered')
    if (consumer.item(bytes, cbor)) return
    this.#channel.broken('a stream exceeded its flow-control window')
  }

  #onEnd(reader: ByteReader): void {
    const call = reader.varint()
    const failure = reader.remaining === 0 ? null : decodeFailure(reader)
    if (reader.failed) return
    const error = failure === null ? null : errorOf(failure, this.#channel.session.peer)
    const isRefusal = error !== null && error.code !== 'ERR_NODOSUM_REMOTE_ERROR'
    this.#endConsumer(call, isRefusal ? 'rejected' : 'delivered', error)
  }

  #countOutcome(outcome: StreamOutcome): void {
    this.#unanswered -= 1
    this.#handlers.traffic.requests[outcome] += 1
  }

  #item(call: number, { bytes, cbor }: EncodedPayload): boolean {
    const lane = this.#lane as OutgoingLane
    if (lane.closed) return false
    const length = varintLength(call) + 1 + bytes.length
    if (!lane.hasRoom(length)) return false
    let at = lane.frame(messageFrame.item, 0, length)
    const { buffer } = lane
    at = writeVarint(buffer, at, call)
    buffer[at] = cbor ? 1 : 0
    buffer.set(bytes, at + 1)
    return true
  }

  /** Sends an END frame, ignoring the lane's buffer limit: the frame is small and sent once per stream. */
  #end(call: number, failure: Failure | null): void {
    const lane = this.#lane as OutgoingLane
    if (lane.closed) return
    const writer = new ByteWriter()
    writer.varint(call)
    if (failure !== null) writeFailure(writer, failure)
    const body = writer.view()
    const at = lane.frame(messageFrame.end, 0, body.length)
    lane.buffer.set(body, at)
  }

  /** Sends STOP or MORE. These frames are small and rare, so they skip the buffer limit. */
  #sendVarints(type: number, ...numbers: readonly number[]): void {
    const lane = this.#lane as OutgoingLane
    if (lane.closed) return
    const length = numbers.reduce((sum, each) => sum + varintLength(each), 0)
    let at = lane.frame(type, 0, length)
    for (const each of numbers) at = writeVarint(lane.buffer, at, each)
  }
}

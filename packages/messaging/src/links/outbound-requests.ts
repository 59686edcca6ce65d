import { type Clock, NodosumError } from '@nodosum/kernel'
import type { EncodedPayload, PayloadCodec } from '@nodosum/kernel/codec'
import {
  type ByteReader,
  type TableSizes,
  varintLength,
  withoutStack,
  writeVarint,
} from '@nodosum/kernel/internal'
import { errorOf, laneError, limitReached, neverSent } from '../base/failure.ts'
import { messagingLimit } from '../base/limit.ts'
import { messageIdPrefix } from '../base/message-id.ts'
import { payloadView } from '../base/payload-view.ts'
import { fitsFrame, fitsTimestamp, type SizeLimit, tooLarge } from '../base/size-limit.ts'
import { isWithdrawable, notSent, withdraw } from '../base/withdrawal.ts'
import type { Environment } from '../environment/environment.ts'
import { AdaptiveThrottle, throttleFromPerSecond } from '../policy/adaptive-throttle.ts'
import type { LaneRefusal, OutgoingLane, Session } from '../ports.ts'
import type { Handlers } from '../receive/handlers.ts'
import { CallCost } from '../routing/node-load.ts'
import type { PeerChannel } from '../session/peer-channel.ts'
import { timestampIntervalMs } from '../session/session-clock.ts'
import type { DeliveryCounters } from '../stats/delivery-ledger.ts'
import type { OldestRequests } from '../stats/oldest-requests.ts'
import { envelopeBit, withTimestamp } from '../wire/envelope.ts'
import { decodeFailure, type Failure, messageFrame } from '../wire/message-frames.ts'
import { type TimedCall, TimedCalls } from './timed-calls.ts'

/** One attempt of a request. Once it is sent, exactly one of `answered` and `failed` is called. */
export interface Attempt extends TimedCall {
  /** When the attempt is next overdue, or times out. */
  untilMs: number
  sentMs: number
  /** The timeout of this attempt. */
  timeoutMs: number
  /** Whether the caller is a handler. */
  readonly isNested: boolean
  /** The contract method, or null for an untyped call. */
  readonly method: string | null
  /** When the first attempt began. */
  readonly beganMs: number
  /** Whether to fail this attempt as soon as its target is unreachable, instead of waiting for a reconnect. */
  failsOver(wasSent: boolean): boolean
  /** Called repeatedly while a reply is late. The attempt continues. */
  overdue(): void
  answered(reply: unknown): void
  failed(error: unknown): void
}

/** An overdue attempt is looked at this often, because its node may fail, or another become available. */
const overdueIntervalMs = 250

/** A distant peer gets two round trips to answer a ping, but no more than this, as does one that has never replied quickly. */
const pongMsMax = 750

/** One application's requests to one process of a peer, over one session. */
export class OutboundRequests {
  readonly lane: OutgoingLane
  readonly notStarted = 0
  readonly cost: CallCost = new CallCost()
  #pingedMs = Number.NEGATIVE_INFINITY
  #isPinging = false
  /** The fastest response so far, which bounds the round trip. */
  #fastestMs = Number.POSITIVE_INFINITY
  readonly #channel: PeerChannel
  readonly #clock: Clock
  readonly #idPrefix: string
  readonly #counters: DeliveryCounters
  readonly #traffic: Handlers['traffic']
  readonly #codec: PayloadCodec
  readonly #limit: SizeLimit
  readonly #pending: TimedCalls<Attempt>
  readonly #pendingMax: number
  /** When the next request gets a timestamp. */
  #timestampDueMs = Number.NEGATIVE_INFINITY
  /** The next response is reported to the session's clock. Once per timestamp is enough. */
  #isSampling = false
  /** By method. Only methods that the peer handles and has recently rejected get here. */
  readonly #throttles = new Map<string | null, AdaptiveThrottle>()
  readonly #isControl: boolean

  constructor(
    channel: PeerChannel,
    lane: OutgoingLane,
    { traffic, codec, policy }: Handlers,
    { bootId, options, scheduler }: Environment,
  ) {
    this.#clock = scheduler
    this.#idPrefix = messageIdPrefix(bootId, lane)
    this.lane = lane
    this.#channel = channel
    this.#counters = traffic.requests
    this.#traffic = traffic
    this.#codec = codec
    this.#isControl = policy.isControl
    this.#limit = channel.sizeLimit(policy)
    this.#pendingMax = options.pendingRequestsMax
    this.#pending = new TimedCalls(scheduler, (attempt) => this.#expire(attempt))
  }

  get session(): Session {
    return this.#channel.session
  }

  get inFlight(): number {
    return this.#pending.size
  }

  get isIdle(): boolean {
    return this.#pending.size === 0
  }

  /** Adds each pending request to `oldest` if it is among the longest-waiting. */
  addTo(oldest: OldestRequests): void {
    const nowMs = this.#clock.nowMs()
    const to = this.#channel.session.peer
    for (const { method, beganMs, sentMs, timeoutMs } of this.#pending.all()) {
      const waitsMs = nowMs - beganMs
      if (!oldest.takes(waitsMs)) continue
      oldest.add({ method, to, waitsMs, leftMs: Math.max(0, sentMs + timeoutMs - nowMs) })
    }
  }

  countTables(tables: TableSizes): void {
    tables.add('pending_requests', { size: this.#pending.size, max: this.#pendingMax })
  }

  /** Returns the message id that the receiver sees for an attempt. */
  idOf(sequence: number): string {
    return this.#idPrefix + sequence
  }

  /**
   * Sends one attempt, or returns `BACKPRESSURE`, `LIMIT_PENDING`, `MESSAGE_TOO_LARGE`, `NOT_CONNECTED` or
   * `OVERLOAD`. A sent attempt ends with the reply, `REQUEST_TIMEOUT`, `CANCELLED`, `DELIVERY_UNKNOWN` or the peer's error.
   */
  request(
    attempt: Attempt,
    payload: EncodedPayload,
    given: Uint8Array | null,
    nowMs: number,
    overdueMs: number = attempt.timeoutMs,
  ): NodosumError | null {
    if (this.#throttles.size > 0 && this.#isThrottled(attempt, nowMs)) return this.#throttled()
    const { lane } = this
    const { bytes, cbor } = payload
    const sharesTimestamp = nowMs < this.#timestampDueMs
    const hasTimestamp =
      !sharesTimestamp && fitsTimestamp(bytes.length, given, this.#limit.bytesMax)
    const headers = hasTimestamp
      ? withTimestamp(given, this.#channel.clock.timestamp(nowMs))
      : given
    const deadline = Math.max(1, Math.ceil(attempt.timeoutMs))
    const headerLength = headers === null ? 0 : headers.length
    const length = varintLength(deadline) + 1 + headerLength + bytes.length
    if (
      lane.closed ||
      !fitsFrame(bytes.length, given, this.#limit.bytesMax) ||
      this.#pending.size >= this.#pendingMax ||
      !lane.hasRoom(length)
    ) {
      return this.#refusal(bytes.length, given)
    }
    if (hasTimestamp) {
      this.#timestampDueMs = nowMs + timestampIntervalMs
      this.#isSampling = true
    }
    let at = lane.frame(messageFrame.request, 0, length)
    const { buffer } = lane
    at = writeVarint(buffer, at, deadline)
    buffer[at++] =
      (cbor ? envelopeBit.cbor : 0) |
      (headers === null ? 0 : envelopeBit.headers) |
      (sharesTimestamp ? envelopeBit.sameTimestamp : 0) |
      (attempt.isNested ? envelopeBit.nested : 0)
    if (headers !== null) {
      buffer.set(headers, at)
      at += headerLength
    }
    buffer.set(bytes, at)
    this.#counters.accepted += 1
    this.#traffic.requestBytes.add(bytes.length)
    this.#traffic.peers?.count(this.session.peer, 'requestsSent')
    attempt.sequence = lane.sequence
    attempt.sentMs = nowMs
    this.#watch(attempt, overdueMs, nowMs)
    return null
  }

  /** Pings the peer, and returns whether it has left an earlier ping unanswered. For overdue attempts only. */
  isSilent(nowMs: number): boolean {
    // Attempts are looked at once per interval, so the next look at this one must find a near peer's ping late.
    if (
      nowMs - this.#pingedMs <
      Math.max(overdueIntervalMs - 1, Math.min(2 * this.#fastestMs, pongMsMax))
    )
      return false
    if (this.#isPinging) return true
    this.#pingedMs = nowMs
    const pong = this.session.isPeerAlive?.()
    this.#isPinging = pong !== undefined
    void pong?.then((isAlive) => {
      this.#isPinging = false
      if (isAlive) this.#fastestMs = Math.min(this.#fastestMs, this.#clock.nowMs() - nowMs)
    })
    return false
  }

  #watch(attempt: Attempt, inMs: number, nowMs: number): void {
    attempt.untilMs = Math.min(nowMs + inMs, attempt.sentMs + attempt.timeoutMs)
    this.#pending.add(attempt, Math.min(inMs, attempt.timeoutMs - (nowMs - attempt.sentMs)))
  }

  control(type: number, sequence: number, reader: ByteReader, chunk: Uint8Array): string | null {
    if (type === messageFrame.reply) {
      const cbor = reader.u8() === 1
      if (reader.failed) return 'is malformed'
      const { offset, remaining } = reader
      this.#reply(sequence, cbor, payloadView(chunk, offset, offset + remaining))
      return null
    }
    if (type !== messageFrame.failure) return 'is not valid for a request lane'
    const failure = decodeFailure(reader)
    if (failure === null) return 'is malformed'
    this.#failed(sequence, failure)
    return null
  }

  #reply(sequence: number, cbor: boolean, bytes: Uint8Array): void {
    // Ignore a late reply to a cancelled or timed-out request.
    const attempt = this.#pending.take(sequence)
    if (attempt === null) return
    if (this.#isSampling) this.#sample(attempt)
    if (this.#throttles.size > 0) this.#throttles.get(attempt.method)?.replied()
    this.#counters.delivered += 1
    let reply: unknown
    try {
      reply = this.#codec.decode(bytes, cbor)
    } catch (error) {
      return attempt.failed(error)
    }
    attempt.answered(reply)
  }

  #failed(sequence: number, failure: Failure): void {
    const attempt = this.#pending.take(sequence)
    if (attempt === null) return
    this.#sample(attempt)
    const error = errorOf(failure, this.#channel.session.peer)
    if (error.code === 'ERR_NODOSUM_REMOTE_ERROR') this.#counters.delivered += 1
    else this.#counters.rejected += 1
    if (error.code === 'ERR_NODOSUM_OVERLOAD') this.#overloaded(attempt)
    else this.#throttles.get(attempt.method)?.replied()
    attempt.failed(error)
  }

  #overloaded({ method }: Attempt): void {
    if (this.#isControl) return
    const nowMs = this.#clock.nowMs()
    const throttle = this.#throttles.get(method) ?? new AdaptiveThrottle(nowMs)
    this.#throttles.set(method, throttle)
    throttle.rejected(nowMs)
  }

  /** Nested calls are exempt, because work has already been spent on them. */
  #isThrottled({ method, isNested }: Attempt, nowMs: number): boolean {
    const throttle = this.#throttles.get(method)
    if (throttle === undefined || isNested) return false
    if (throttle.isIdle(nowMs)) this.#throttles.delete(method)
    return !throttle.tryTake(nowMs)
  }

  #throttled(): NodosumError {
    const { peer } = this.#channel.session
    const message =
      `${peer} is overloaded and rejects over ${throttleFromPerSecond} calls a second, ` +
      'so this one was not sent; add nodes or lower the call rate'
    const details = { node: peer }
    return withoutStack(() => new NodosumError('ERR_NODOSUM_OVERLOAD', message, { details }))
  }

  #sample({ sentMs }: Attempt): void {
    this.#isSampling = false
    const nowMs = this.#clock.nowMs()
    this.#fastestMs = Math.min(this.#fastestMs, nowMs - sentMs)
    this.#channel.clock.answered(sentMs, nowMs)
  }

  /** Cancels an attempt, unless it has ended. @param isUnwanted false if the caller has only run out of time */
  cancel(attempt: Attempt, error: NodosumError, isUnwanted: boolean): void {
    if (this.#pending.take(attempt.sequence) !== null)
      this.#cancelAtPeer(attempt, error, isUnwanted)
  }

  refuseAfter(last: number, error: NodosumError): void {
    for (const attempt of this.#pending.all()) {
      if (attempt.sequence <= last || this.#pending.take(attempt.sequence) === null) continue
      this.#counters.rejected += 1
      attempt.failed(error)
    }
  }

  failOver(reason: NodosumError): void {
    const all = this.#pending.all()
    const moving = all.filter((one) => one.failsOver(!isWithdrawable(this.lane, one.sequence)))
    this.#abandon(moving, reason)
  }

  abandon(reason: NodosumError): void {
    this.#abandon(this.#pending.all(), reason)
  }

  lost(reason: NodosumError): void {
    const unknown = this.#unanswered('session', reason)
    for (const attempt of this.#pending.clear()) {
      const unsent = neverSent(this.lane, attempt.sequence, reason)
      this.#counters[unsent === null ? 'unknown' : 'rejected'] += 1
      attempt.failed(unsent ?? unknown)
    }
  }

  laneRefused(refusal: LaneRefusal, isUntouched: boolean): void {
    const reason = laneError(refusal, this.#channel.session.peer)
    const error = isUntouched ? reason : this.#unanswered('lane', reason)
    const all = this.#pending.clear()
    this.#counters[isUntouched ? 'rejected' : 'unknown'] += all.length
    for (const attempt of all) attempt.failed(error)
  }

  /** Fails the attempts. Unsent ones are withdrawn, so that a resumed session does not deliver them. */
  #abandon(attempts: readonly Attempt[], reason: NodosumError): void {
    const sequences = attempts.map(({ sequence }) => sequence)
    const withdrawn = withdraw(this.lane, sequences)
    const unknown = this.#unanswered('connection', reason)
    const unsent = notSent(reason)
    for (const attempt of attempts) {
      if (this.#pending.take(attempt.sequence) === null) continue
      if (withdrawn.has(attempt.sequence)) {
        this.#counters.rejected += 1
        attempt.failed(unsent)
      } else this.#cancelAtPeer(attempt, unknown)
    }
  }

  #refusal(bytes: number, headers: Uint8Array | null): NodosumError {
    const { peer } = this.#channel.session
    if (this.lane.closed) {
      return new NodosumError('ERR_NODOSUM_NOT_CONNECTED', `no session to ${peer}`)
    }
    const { bytesMax, where } = this.#limit
    if (!fitsFrame(bytes, headers, bytesMax)) {
      return tooLarge(`the request to ${peer}`, bytes, headers?.length ?? 0, bytesMax, where)
    }
    if (this.#pending.size >= this.#pendingMax) {
      const limit = messagingLimit('pendingRequestsMax', this.#pendingMax)
      const message = `too many requests to ${peer} are awaiting a reply`
      return limitReached('ERR_NODOSUM_LIMIT_PENDING', message, limit)
    }
    return new NodosumError('ERR_NODOSUM_BACKPRESSURE', `the request buffer for ${peer} is full`)
  }

  #unanswered(what: string, reason: NodosumError): NodosumError {
    const { peer } = this.#channel.session
    const message = `the ${what} to ${peer} ended before the reply: ${reason.message}`
    const details = { node: peer }
    return new NodosumError('ERR_NODOSUM_DELIVERY_UNKNOWN', message, { cause: reason, details })
  }

  #expire(attempt: Attempt): void {
    const nowMs = this.#clock.nowMs()
    if (Math.max(nowMs, attempt.untilMs) < attempt.sentMs + attempt.timeoutMs) {
      this.#watch(attempt, overdueIntervalMs, nowMs)
      return attempt.overdue()
    }
    const { peer } = this.#channel.session
    const message = `${peer} did not reply within ${Math.round(attempt.timeoutMs)} ms`
    const details = { node: peer }
    const error = new NodosumError('ERR_NODOSUM_REQUEST_TIMEOUT', message, { details })
    this.#cancelAtPeer(attempt, error)
  }

  #cancelAtPeer(attempt: Attempt, error: NodosumError, isUnwanted = false): void {
    this.#counters.unknown += 1
    this.#channel.cancel(this.lane.stream, attempt.sequence, isUnwanted)
    attempt.failed(error)
  }
}

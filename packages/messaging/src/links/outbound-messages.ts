import { type Clock, type ErrorCode, isNodosumError, type NodosumError } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import type { ByteReader, TableSizes } from '@nodosum/kernel/internal'
import { errorOf, laneError, notConnected, unconfirmed } from '../base/failure.ts'
import { messageIdPrefix } from '../base/message-id.ts'
import { fitsFrame, type SizeLimit, tooLarge } from '../base/size-limit.ts'
import { isWithdrawable, withdraw } from '../base/withdrawal.ts'
import type { Environment } from '../environment/environment.ts'
import type { Undelivered } from '../policy/application-snapshot.ts'
import type { LaneRefusal, OutgoingLane, Session } from '../ports.ts'
import type { Handlers } from '../receive/handlers.ts'
import type { MethodRoutes } from '../routing/method-routes.ts'
import { CallCost } from '../routing/node-load.ts'
import type { PeerChannel } from '../session/peer-channel.ts'
import type { TopicLaneListener } from '../session/topic-lane-listener.ts'
import type { ApplicationTraffic } from '../stats/application-traffic.ts'
import { type Confirmation, LaneLedger } from '../stats/delivery-ledger.ts'
import { envelopeBit, methodOf } from '../wire/envelope.ts'
import {
  decodeFailure,
  deliveryHeaderBytesMax,
  messageFrame,
  unawaitedName,
} from '../wire/message-frames.ts'
import { topicFrame, topicsApplication } from '../wire/topic-frames.ts'

/** @param lostBy the application under which to log the loss, or null if nothing is missing */
export type ReportUndelivered = (message: Undelivered, lostBy: string | null) => void

/** The outgoing messages of one lane within one session. */
export class OutboundMessages {
  readonly lane: OutgoingLane
  readonly application: string
  readonly isControl: boolean
  /** Samples the time until a message's handler starts. */
  readonly cost: CallCost = new CallCost()
  /** Called when the peer rejects the lane, so that queued sends can be failed. */
  onRefused: ((error: NodosumError) => void) | null = null
  /** Called if the lane ends while it has broadcasts whose handlers may not have started. */
  onBroadcastsLost: ((peerBootId: string) => void) | null = null
  /** The contract of a member's topic lane. A client logs its unconfirmed publishes itself. */
  topicContract: string | null = null
  topicListener: TopicLaneListener | null = null
  /** Returns the number of sends that wait for room in this lane. */
  queued: () => number = () => 0
  readonly #methods = new SentMethods()
  readonly #channel: PeerChannel
  readonly #clock: Clock
  readonly #drain: Environment['drain']
  readonly #ledger: LaneLedger
  readonly #inFlightMax: number
  readonly #limit: SizeLimit
  readonly #idPrefix: string
  readonly #undelivered: ReportUndelivered
  readonly #routes: MethodRoutes
  readonly #traffic: ApplicationTraffic
  /** The sequence of the message sampled for latency (0 for none), and when it was accepted. */
  #timed = 0
  #timedMs = 0
  /** The sequence of the last non-durable broadcast message. */
  #lastBroadcast = 0
  /** Messages up to this sequence already have the outcome `unknown`. Late confirmations are ignored. */
  #abandoned = 0

  constructor(
    channel: PeerChannel,
    lane: OutgoingLane,
    { application, traffic, policy }: Handlers,
    { options, bootId, scheduler, drain }: Environment,
    undelivered: ReportUndelivered,
  ) {
    this.#clock = scheduler
    this.#drain = drain
    this.lane = lane
    this.isControl = policy.isControl
    this.#channel = channel
    this.application = application
    this.#undelivered = undelivered
    this.#traffic = traffic
    this.#routes = policy.messageRoutes
    this.#inFlightMax = options.inFlightMax
    this.#limit = channel.sizeLimit(policy)
    this.#idPrefix = messageIdPrefix(bootId, lane)
    // The OPEN frame used the lane's first sequence number.
    this.#ledger = new LaneLedger(traffic.messages, lane.sequence + 1)
  }

  get session(): Session {
    return this.#channel.session
  }

  get inFlight(): number {
    return this.#ledger.inFlight
  }

  get notStarted(): number {
    return this.#ledger.notStarted
  }

  get isIdle(): boolean {
    return this.#ledger.inFlight === 0
  }

  countTables(tables: TableSizes): void {
    tables.add('messages_in_flight', { size: this.#ledger.held, max: this.#inFlightMax })
  }

  /** The id of the most recently accepted message. */
  get lastId(): string {
    return this.#idPrefix + this.lane.sequence
  }

  /** Writes one message to the lane. Returns `accepted` or an error code. */
  offer(
    { bytes, cbor }: EncodedPayload,
    headers: Uint8Array | null,
    confirm: 'accepted' | 'received' | 'handled' = 'accepted',
    confirmation: Confirmation | null = null,
    marks = 0,
  ): 'accepted' | ErrorCode {
    const { lane } = this
    if (lane.closed) return 'ERR_NODOSUM_NOT_CONNECTED'
    const headerLength = headers === null ? 0 : headers.length
    const length = 1 + headerLength + bytes.length
    if (
      !fitsFrame(bytes.length, headers, this.#limit.bytesMax) &&
      !this.#fitsInReserve(length, confirmation)
    ) {
      return 'ERR_NODOSUM_MESSAGE_TOO_LARGE'
    }
    if (this.#ledger.held >= this.#inFlightMax || !lane.hasRoom(length)) {
      return 'ERR_NODOSUM_BACKPRESSURE'
    }
    const isUnhurried = this.topicContract !== null && confirmation === null && this.#hasTime
    lane.expectsResponse = isUnhurried
    let at = lane.frame(messageFrame.message, 0, length)
    const { buffer } = lane
    buffer[at++] =
      (cbor ? envelopeBit.cbor : 0) |
      (confirm === 'handled' ? envelopeBit.confirmHandled : 0) |
      (headers === null ? 0 : envelopeBit.headers) |
      marks
    if (headers !== null) {
      buffer.set(headers, at)
      at += headers.length
    }
    buffer.set(bytes, at)
    const when = confirm === 'handled' ? 'handled' : 'started'
    this.#ledger.accept(lane.sequence, when, confirmation)
    this.#methods.add(lane.sequence, headers, marks)
    if ((marks & envelopeBit.broadcast) !== 0 && confirmation?.isDurable !== true) {
      this.#lastBroadcast = lane.sequence
    }
    this.#traffic.payloadBytes.add(bytes.length)
    if ((marks & envelopeBit.gap) === 0)
      this.#traffic.peers?.countMessage(this.session.peer, this.application, 'messagesSent')
    // Sample one message at a time, so the clock is read once per batch of confirmations.
    if (this.#timed === 0 && !isUnhurried) {
      this.#timed = lane.sequence
      this.#timedMs = this.#clock.nowMs()
    }
    return 'accepted'
  }

  /** Whether neither a drain nor the limit of messages in flight waits for a confirmation. */
  get #hasTime(): boolean {
    return this.#drain.stage === 'serving' && 2 * this.#ledger.held < this.#inFlightMax - 2
  }

  /** The size of a durable message was checked when it was stored. The header of a delivery may use the peer's reserve. */
  #fitsInReserve(length: number, confirmation: Confirmation | null): boolean {
    const reserveBytes = this.#channel.session.peerMessageLimit?.reserveBytes ?? 0
    return (
      confirmation?.isDurable === true &&
      length <= this.#limit.bytesMax + Math.min(deliveryHeaderBytesMax, reserveBytes)
    )
  }

  /** Builds the full error after `offer` has returned `MESSAGE_TOO_LARGE`. */
  tooLarge(payload: EncodedPayload, headers: Uint8Array | null): NodosumError {
    const what = `the message to ${this.#channel.session.peer}`
    const { bytesMax, where } = this.#limit
    return tooLarge(what, payload.bytes.length, headers?.length ?? 0, bytesMax, where)
  }

  control(type: number, sequence: number, reader: ByteReader): string | null {
    if (type >= topicFrame.filter && type <= topicFrame.fetch && this.topicListener !== null)
      return this.topicListener.control(this.#channel, this.lane, type, sequence, reader)
    if (sequence <= this.#abandoned && this.#abandoned > 0) return null
    if (type === messageFrame.started) {
      if (!this.#ledger.settle(sequence)) return 'refers to a message that is not in flight'
      this.#methods.settled(sequence)
      if (this.#timed !== 0 && sequence >= this.#timed) this.#timedStarted()
    } else if (type === messageFrame.handled && reader.remaining === 0) {
      if (!this.#ledger.handle(sequence, null)) return null
    } else {
      const failure = decodeFailure(reader)
      if (failure === null) return 'is malformed'
      if (failure.name === unawaitedName) {
        this.#routes.failed(failure.message || null, this.#channel.session.peer, true)
        return null
      }
      const error = errorOf(failure, this.#channel.session.peer)
      if (error.code !== 'ERR_NODOSUM_NO_HANDLER') this.cost.record(0, true, this.#clock.nowMs())
      if (type === messageFrame.handled) {
        if (!this.#ledger.handle(sequence, error)) return null
      } else if (type !== messageFrame.refused) return 'is not valid for a message lane'
      else if (!this.#reject(sequence, error)) return 'refers to a message that is not in flight'
    }
    // Wake queued sends, because finished messages no longer count towards the in-flight limit.
    this.lane.onRoom?.()
    return null
  }

  refuseAfter(last: number, error: NodosumError): void {
    for (const sequence of this.#unstarted()) if (sequence > last) this.#reject(sequence, error)
  }

  failOver(reason: NodosumError): void {
    this.#moveUnsent(reason)
    this.#ledger.failStored(this.#unconfirmed('it became unreachable', reason))
  }

  abandon(reason: NodosumError): void {
    this.#abandoned = this.#ledger.accepted
    this.#timed = 0
    this.#lose('unknown', this.#unconfirmed('it became unreachable', reason))
  }

  lost(reason: NodosumError): void {
    this.#moveUnsent(reason)
    this.#lose('unknown', this.#unconfirmed('its session ended', reason))
  }

  laneRefused(refusal: LaneRefusal, isUntouched: boolean): void {
    const reason = laneError(refusal, this.#channel.session.peer)
    if (isUntouched) this.#lose('rejected', reason)
    else this.#lose('unknown', this.#unconfirmed('it rejected the lane', reason))
    this.onRefused?.(reason)
  }

  #unstarted(): number[] {
    const { settled, accepted } = this.#ledger
    return Array.from({ length: accepted - settled }, (_, at) => settled + 1 + at)
  }

  /** Gives back the messages that never left this process, if another node can take them. */
  #moveUnsent(reason: NodosumError): void {
    const movable = this.#unstarted().filter(
      (one) =>
        isWithdrawable(this.lane, one) && this.#ledger.confirmationOf(one)?.watcher?.canMove(false),
    )
    if (movable.length === 0) return
    const error = notConnected(
      `the message to ${this.#channel.session.peer} was never sent`,
      reason,
    )
    for (const sequence of withdraw(this.lane, movable)) this.#reject(sequence, error)
  }

  /** Returns false if the message is not waiting for its handler. */
  #reject(sequence: number, error: NodosumError): boolean {
    const confirmation = this.#ledger.confirmationOf(sequence)
    if (!this.#ledger.reject(sequence, error)) return false
    if (sequence === this.#timed) this.#timed = 0
    const mayBeResent = confirmation?.isDurable === true || confirmation?.watcher != null
    if (!mayBeResent) this.#reportUndelivered(sequence, error)
    return true
  }

  #timedStarted(): void {
    const nowMs = this.#clock.nowMs()
    this.#traffic.latencyMs.add(nowMs - this.#timedMs)
    this.cost.record(nowMs - this.#timedMs, false, nowMs)
    this.#timed = 0
  }

  #unconfirmed(event: string, reason: NodosumError): NodosumError {
    return unconfirmed(this.#channel.session.peer, event, reason)
  }

  #lose(as: 'unknown' | 'rejected', error: NodosumError): void {
    if (this.#lastBroadcast > this.#ledger.settled) {
      this.onBroadcastsLost?.(this.#channel.session.peerBootId)
    }
    const handling = this.#ledger.handling()
    for (const sequence of this.#ledger.lose(as, error))
      this.#reportUndelivered(sequence, error, handling.get(sequence))
  }

  #reportUndelivered(sequence: number, error: NodosumError, headers?: Uint8Array | null): void {
    const { method, marks } =
      headers === undefined ? this.#methods.get(sequence) : { method: methodOf(headers), marks: 0 }
    const { code } = error
    const messageId = this.#idPrefix + sequence
    const to = this.#channel.session.peer
    this.#traffic.countDropped(to, error)
    this.#undelivered(
      { application: this.application, ...(method !== null && { method }), messageId, to, code },
      this.#lostBy(marks, error),
    )
  }

  /** Broadcasts are not meant for a draining node, nor topic messages for a subscriber that has closed. */
  #lostBy(marks: number, { code, cause }: NodosumError): string | null {
    if (this.application !== topicsApplication) {
      const isSkipped =
        (marks & envelopeBit.broadcast) !== 0 && code === 'ERR_NODOSUM_PEER_DRAINING'
      return isSkipped ? null : this.application
    }
    const hasClosed = isNodosumError(cause) && cause.details.isOrderly === true
    return hasClosed || (marks & envelopeBit.gap) !== 0 ? null : this.topicContract
  }
}

/** Remembers the methods of a lane's unconfirmed messages. A run of equal headers takes one entry. */
class SentMethods {
  #runs: { readonly from: number; readonly headers: Uint8Array | null; readonly marks: number }[] =
    []
  #headers: Uint8Array | null = null
  #marks = -1

  add(sequence: number, headers: Uint8Array | null, marks: number): void {
    if (headers === this.#headers && marks === this.#marks) return
    this.#headers = headers
    this.#marks = marks
    this.#runs.push({ from: sequence, headers, marks })
  }

  /** Returns the method and the envelope bits of a message. */
  get(sequence: number): { readonly method: string | null; readonly marks: number } {
    const run = this.#runs[this.#indexOf(sequence)]
    return { method: methodOf(run?.headers ?? null), marks: run?.marks ?? 0 }
  }

  /** Forgets the messages before this one. It waits until they fill half of the list, to stay cheap. */
  settled(sequence: number): void {
    if (this.#runs.length < 2) return
    const count = this.#indexOf(sequence)
    if (2 * count >= this.#runs.length) this.#runs = this.#runs.slice(count)
  }

  #indexOf(sequence: number): number {
    let [low, high] = [0, this.#runs.length]
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((this.#runs[middle]?.from ?? 0) <= sequence) low = middle + 1
      else high = middle
    }
    return low - 1
  }
}

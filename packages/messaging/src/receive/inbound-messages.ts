import type { ErrorCode } from '@nodosum/kernel'
import { ByteReader } from '@nodosum/kernel/internal'
import { refusal } from '../base/failure.ts'
import { payloadView } from '../base/payload-view.ts'
import type { Environment } from '../environment/environment.ts'
import type { IncomingLane } from '../ports.ts'
import type { PeerChannel } from '../session/peer-channel.ts'
import { decodeHeaders, envelopeBit, HeaderDecoder, plainEnvelope } from '../wire/envelope.ts'
import { decodeGapNotice } from '../wire/gap-notice.ts'
import { type Failure, messageFrame } from '../wire/message-frames.ts'
import type { Handlers } from './handlers.ts'
import type { JobBridge, JobReceiver } from './job-bridge.ts'
import { type Arrival, MessageRunner } from './message-runner.ts'
import { PlainDelivery } from './plain-delivery.ts'

/**
 * A batch of this many messages is probably followed by more, so one STARTED frame at the end of the turn
 * confirms them all. A write after each chunk costs both ends more than the chunk's messages.
 */
const bulkMessages = 32

type ReusableArrival = { -readonly [Field in keyof Arrival]: Arrival[Field] }

const noBytes = new Uint8Array(0)

function blankArrival(): ReusableArrival {
  return { sequence: 0, bits: 0, envelope: plainEnvelope, body: noBytes, bytes: 0 }
}

/** Reads the frames of one incoming lane, and starts its messages in their order. */
export class InboundMessages {
  readonly keepsBacklog: boolean
  readonly #lane: IncomingLane
  readonly #channel: PeerChannel
  readonly #handlers: Handlers
  readonly #deps: Environment
  readonly #runner: MessageRunner
  readonly #plain: PlainDelivery
  readonly #bridge: JobReceiver
  readonly #headers = new HeaderDecoder()
  /** Reused, because V8 does not always optimize a new one away. Null while a message uses it. */
  #spare: ReusableArrival | null = null
  #startedSequence = 0
  #confirmedSequence = 0
  #hasBroadcasts = false
  /** Whether messages were lost when the session ended. */
  #isCutShort = false
  /** Set by `abort`: why the messages that are still waiting will not be handled. */
  #aborted: Failure | null = null

  constructor(
    channel: PeerChannel,
    lane: IncomingLane,
    handlers: Handlers,
    deps: Environment,
    bridge: JobBridge,
  ) {
    this.keepsBacklog = !handlers.policy.isControl
    this.#lane = lane
    this.#channel = channel
    this.#handlers = handlers
    this.#deps = deps
    this.#runner = new MessageRunner(channel.session, lane, handlers, deps)
    this.#bridge = bridge(this.#runner, {
      handled: (sequence) => channel.mark(messageFrame.handled, lane.stream, sequence),
      failed: (type, sequence, failure) => channel.failure(type, lane.stream, sequence, failure),
    })
    this.#plain = new PlainDelivery(this.#runner, channel, lane, deps, (sequence, envelope) =>
      this.#bridge.contextOfPlain(sequence, envelope),
    )
  }

  frame(type: number, sequence: number, bytes: Uint8Array, start: number, end: number): void {
    if (type !== messageFrame.message || start === end) {
      return this.#channel.broken(`unexpected frame type ${type} on a message lane`)
    }
    const bits = bytes[start] as number
    const isFull = this.#handlers.messagesAreFull && this.#aborted === null
    if (isFull && this.#hold(sequence, bytes.subarray(start, end))) return
    this.#started(sequence)
    const isNotice = (bits & envelopeBit.gap) !== 0
    if (!isNotice && this.#aborted === null) this.#runner.countReceived()
    let at = start + 1
    let envelope = plainEnvelope
    if ((bits & envelopeBit.headers) !== 0) {
      const reader = new ByteReader(bytes, at, end)
      envelope = this.#headers.decode(reader, bytes)
      if (reader.failed) {
        const failure = refusal('ERR_NODOSUM_DECODE_FAILED', 'headers')
        return this.#plain.refuse(sequence, plainEnvelope, failure)
      }
      at = reader.offset
    }
    if (isNotice) return this.#gapNotice(bytes.subarray(at, end))
    const arrival = this.#spare ?? blankArrival()
    this.#spare = null
    arrival.sequence = sequence
    arrival.bits = bits
    arrival.envelope = envelope
    arrival.body = payloadView(bytes, at, end)
    arrival.bytes = end - start
    this.#deliver(arrival)
    // The body would retain the whole chunk.
    arrival.body = noBytes
    this.#spare = arrival
  }

  #deliver(arrival: Arrival): void {
    if (this.#bridge.take(arrival)) return
    if ((arrival.bits & envelopeBit.broadcast) !== 0) this.#hasBroadcasts = true
    if (this.#aborted === null) this.#runner.invoke(arrival, this.#plain)
    else this.#plain.discard(arrival, this.#aborted)
  }

  /** Whether no handler is running or due, and every started message has been confirmed. */
  get isIdle(): boolean {
    const isConfirmed = this.#confirmedSequence === this.#startedSequence
    return this.#runner.isIdle && isConfirmed && !this.hasBacklog
  }

  /** Whether messages have arrived and wait for their turn. */
  get hasBacklog(): boolean {
    const { pauses } = this.#runner
    return pauses.isHolding || (pauses.isPaused && (this.#lane.heldBytes ?? 0) > 0)
  }

  /** Whether the lane has delivered a message that has neither started nor been rejected. */
  get isHolding(): boolean {
    return this.#runner.pauses.isHolding
  }

  /** Received messages outlive the session, until `abort`. */
  closed(): void {
    if (!this.keepsBacklog) return this.abort('ERR_NODOSUM_CONNECTION_LOST')
    const { heldBytes = 0, creditBytes = 0 } = this.#lane
    // A sender that had used up its credit may have had more to send.
    if (this.#runner.pauses.isPaused) this.#isCutShort ||= heldBytes >= creditBytes
    else this.#reportCut()
    this.#runner.sessionEnded(false)
  }

  /** Aborts the handlers and drops the backlog. Call it only after the session has ended. */
  abort(code: ErrorCode): void {
    const { pauses } = this.#runner
    this.#aborted = refusal(code, 'the session has ended')
    this.#isCutShort ||= pauses.isPaused
    pauses.close()
    this.#reportCut()
    this.#runner.sessionEnded(true)
  }

  /** The sender may never reconnect, so this node reports the gap itself. */
  #reportCut(): void {
    if (this.#isCutShort && this.#hasBroadcasts) this.#plain.missedBroadcasts(0)
    this.#isCutShort = false
  }

  /** Holds a message back until a slot is free. Returns false if it needs none, or may not wait. */
  #hold(sequence: number, body: Uint8Array): boolean {
    const bits = body[0] as number
    // A nested message may exceed the limit, because the handler that awaits it may hold the last slot.
    if ((bits & (envelopeBit.nested | envelopeBit.gap)) !== 0 || this.#handlers.policy.isControl)
      return false
    const leftMs =
      (bits & envelopeBit.headers) === 0
        ? null
        : this.#bridge.timeLeftMs(decodeHeaders(new ByteReader(body, 1, body.length)))
    if (leftMs !== null && leftMs < 0) return false
    const copy = new Uint8Array(body)
    const retry = (): void => this.frame(messageFrame.message, sequence, copy, 0, copy.length)
    this.#runner.pauses.hold(retry, leftMs)
    return true
  }

  #gapNotice(bytes: Uint8Array): void {
    const notice = decodeGapNotice(bytes)
    if (notice === null) return this.#channel.broken('malformed gap notice')
    const { bootId, gaps } = this.#deps
    const isForThisProcess = notice.bootId === '' || notice.bootId === bootId
    if (isForThisProcess && gaps.wasRunning(notice.ageMs))
      this.#plain.missedBroadcasts(notice.durationMs)
  }

  #started(sequence: number): void {
    // One STARTED frame confirms the whole batch.
    if (this.#startedSequence === this.#confirmedSequence)
      this.#channel.afterwards(this.#confirmBatch)
    this.#startedSequence = sequence
  }

  readonly #confirmBatch = (): void => {
    const isBulk = this.#startedSequence - this.#confirmedSequence >= bulkMessages
    if (isBulk) this.#deps.scheduler.immediate(this.#confirm)
    else this.#confirm()
  }

  readonly #confirm = (): void => {
    this.#confirmedSequence = this.#startedSequence
    this.#channel.mark(messageFrame.started, this.#lane.stream, this.#startedSequence)
  }
}

import type { SessionLimits } from '../options.ts'
import { connectionFrame, frameType } from '../wire/frame.ts'
import {
  encodeAcknowledgement,
  encodeHeld,
  encodeProgress,
  type Progress,
} from '../wire/progress.ts'
import type { ReceiveStream } from './receive-stream.ts'

/** A session counts as quiet after this long without sending an acknowledgement. */
const quietMs = 100

/**
 * Streams without a tight limit on their bytes in flight are acknowledged this many times less often. Each ACK
 * is a write and a read, and fewer of them gain 12 % in the benchmark `h2-oneway`.
 */
const relaxedFactor = 3

/** A window is not tight if it holds this many relaxed ACK intervals. */
const relaxedIntervalsMin = 4

/** A shorter hold cannot add up to a stall, which takes 150 ms. */
const reportedHoldMs = 50

/** More would cost a busy session a write for each reply. */
const piggybacksPerDelay = 4

/** Batches the delayed ACKs of all streams. Acknowledges immediately after enough bytes, or on request. */
export class Acknowledgements {
  /** An ACK must be sent now. */
  isDue = false
  /** Deadline of the next ACK; null if there is nothing to acknowledge. */
  atMs: number | null = null
  /** Whether the peer waits for the next ACK. */
  isAwaited = false
  /** Whether the next ACK covers the frames of a lane. */
  coversLane = false
  #streams: ReceiveStream[] = []
  #piggybacks = 0
  #piggybacksSinceMs = Number.NEGATIVE_INFINITY
  /** Lane bytes received on the current connection. The next field counts those already acknowledged. */
  #arrivedBytes = 0
  #acknowledgedBytes = 0
  #nowMs = Number.NEGATIVE_INFINITY
  #sentMs = Number.NEGATIVE_INFINITY
  /** When the oldest unacknowledged frame of a lane arrived. */
  #heldSinceMs: number | null = null
  /** The received bytes that trigger an ACK. The strictest stream since the last ACK decides. */
  #dueBytes: number | null = null
  readonly #atOnceBytes: number
  readonly #withinMs: number
  readonly #mayDefer: boolean

  constructor(limits: SessionLimits) {
    this.#atOnceBytes = limits.acknowledgeBytes
    this.#withinMs = limits.acknowledgeWithinMs
    this.#mayDefer = limits.deferAcknowledgements
  }

  get isEmpty(): boolean {
    return this.#streams.length === 0
  }

  /** Records delivered frames of a stream. Returns whether an ACK became due. */
  handedOn(stream: ReceiveStream): boolean {
    const { unacknowledgedBytes, isAsked } = stream
    if (unacknowledgedBytes === 0 && !isAsked) return false
    if (!stream.isListed) {
      stream.isListed = true
      this.#streams.push(stream)
    }
    this.isAwaited ||= stream.isAwaited || !this.#mayDefer
    this.coversLane ||= stream.stream !== 0
    if (this.isDue) return false
    const dueBytes = this.#dueBytesOf(stream)
    if (stream.stream !== 0) this.#dueBytes = Math.min(dueBytes, this.#dueBytes ?? dueBytes)
    this.isDue = isAsked || unacknowledgedBytes >= dueBytes
    return this.isDue
  }

  /** The sender limits its bulk and scheduled lanes by the ACKs that it receives, so they need them promptly. */
  #dueBytesOf({ laneClass, windowBytes }: ReceiveStream): number {
    const relaxedBytes = relaxedFactor * this.#atOnceBytes
    const isRelaxed =
      laneClass === 'interactive' && windowBytes >= relaxedIntervalsMin * relaxedBytes
    return isRelaxed ? relaxedBytes : this.#atOnceBytes
  }

  /** Records the total bytes received on the connection. Returns whether an ACK became due. */
  arrived(bytes: number): boolean {
    this.#arrivedBytes = bytes
    const dueBytes = this.#dueBytes ?? this.#atOnceBytes
    if (this.isDue || bytes - this.#acknowledgedBytes < dueBytes) return false
    this.isDue = true
    return true
  }

  /** Starts the ACK delay for frames delivered since the last call. */
  turn(nowMs: number): void {
    this.#nowMs = nowMs
    if (this.coversLane) this.#heldSinceMs ??= nowMs
    if (!this.isAwaited || this.isDue) return
    this.atMs ??= nowMs + this.#withinMs
  }

  /** Adds an ACK to other outgoing data to save a packet. Returns whether it has. */
  piggyback(): boolean {
    if (this.isEmpty) return false
    if (this.#nowMs - this.#piggybacksSinceMs >= this.#withinMs) {
      this.#piggybacksSinceMs = this.#nowMs
      this.#piggybacks = 0
    }
    if (++this.#piggybacks <= (this.#mayDefer ? piggybacksPerDelay : 1)) {
      this.isDue = true
      return true
    }
    // This response may be the last one, so the frames that counted on it get a deadline.
    this.isAwaited ||= this.coversLane
    this.turn(this.#nowMs)
    return false
  }

  /**
   * Records incoming data. A reply whose sender waits, on a quiet session, is acknowledged immediately: there is no later data to
   * piggyback on, and QUIC sends a packet now anyway. Returns whether an ACK became due.
   */
  received(nowMs: number): boolean {
    const isQuiet = nowMs - this.#sentMs >= quietMs
    const becomesDue = isQuiet && !this.isDue && this.isAwaited && !this.coversLane
    this.isDue ||= becomesDue
    this.turn(nowMs)
    return becomesDue
  }

  advance(nowMs: number): void {
    if (this.atMs === null || nowMs < this.atMs) return
    this.atMs = null
    this.isDue = true
  }

  /** Returns a HELD frame, once, if the sender could mistake the delay of the next ACK for packet loss. */
  heldFrame(): Uint8Array | null {
    const heldMs = this.#nowMs - (this.#heldSinceMs ?? this.#nowMs)
    this.#heldSinceMs = null
    const isLong = !this.isAwaited && heldMs >= reportedHoldMs
    return isLong ? connectionFrame(frameType.held, encodeHeld(heldMs)) : null
  }

  /** Returns the ACK frame for all delivered frames. */
  frame(): Uint8Array {
    const entries = this.#acknowledge(this.#streams)
    this.#sentMs = this.#nowMs
    this.#acknowledgedBytes = this.#arrivedBytes
    return connectionFrame(frameType.ack, encodeAcknowledgement(this.#arrivedBytes, entries))
  }

  /** Returns the RESUME frame, with the next expected sequence number of every stream. */
  resumption(streams: readonly ReceiveStream[]): Uint8Array {
    const entries = this.#acknowledge(streams)
    this.#arrivedBytes = 0
    this.#acknowledgedBytes = 0
    return connectionFrame(frameType.resume, encodeProgress(entries))
  }

  #acknowledge(streams: readonly ReceiveStream[]): Progress[] {
    this.#streams = []
    this.#dueBytes = null
    this.isAwaited = false
    this.coversLane = false
    this.#heldSinceMs = null
    this.isDue = false
    this.atMs = null
    return streams.map((stream) => {
      stream.acknowledged(this.#nowMs)
      return { stream: stream.stream, next: stream.expected, creditLimit: stream.grantedBytes }
    })
  }
}

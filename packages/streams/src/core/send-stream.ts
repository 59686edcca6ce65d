import { invariant, varintLength, writeVarint } from '@nodosum/kernel'
import {
  frameBodyBytesMax,
  frameFlag,
  frameFlagsOffset,
  frameHeaderBytesMax,
  frameType,
  frameTypeOffset,
  writeFrameHeader,
} from '../wire/frame.ts'
import type { LaneRefusal } from '../wire/lane-end.ts'
import type { LaneClass } from '../wire/open.ts'
import type { ByteBudget } from './byte-budget.ts'
import { RetransmitQueue, type Segment } from './retransmit-queue.ts'
import { firstSlabBytes, type Slab, type SlabPool, slabBytes } from './slab-pool.ts'

/** A slab with less room than this is full. */
const slabRestBytesMin = 4_096

/** Taken from the budgets in advance, so that few messages have to ask. */
const aheadBytes = 32_768

/** What every stream may buffer, even when the budgets are used up. */
export const streamBytesMin = 65_536

const nothing = new Uint8Array(0)

/** Frames that may not have arrived: sequences of the first and the last. */
export interface UnknownFrames {
  readonly from: number
  readonly to: number
}

/** Who sends on a lane. */
export interface LaneOwner {
  /** Nothing about the lane is pending, so it may be closed when nobody sends on it. */
  readonly isIdle: boolean
  /**
   * The lane is closed; open another one for the next message. Called synchronously; must not throw.
   * Not called when the session ends.
   *
   * @param refusal why the peer refused the lane; null when it was idle
   * @param isUntouched no message of it has reached the application at the peer
   */
  closed(refusal: LaneRefusal | null, isUntouched: boolean): void
}

interface LargeMessage {
  readonly type: number
  readonly flags: number
  readonly body: Uint8Array
}

/**
 * The sending end of one stream. Frames are written into large shared buffers, so that each costs a
 * header and one copy of its body. They are kept until the peer has acknowledged them, and sent again
 * when the session goes on over another connection.
 */
export class SendStream {
  readonly stream: number
  /** Unique among all lanes that this process has opened; 0 for the control stream. */
  readonly serial: number
  /** Its name in log messages. */
  readonly label: string
  /** Null for the control stream. */
  readonly laneClass: LaneClass | null
  /** Called when there is room again after `hasRoom` returned false. */
  onRoom: (() => void) | null = null
  /** Who sends on it. A lane without an owner is a leak: it is closed when it is quiet. */
  owner: LaneOwner | null = null
  /** How often `hasRoom` returned false. */
  refusedMessages = 0
  /** The schedule has it in its list of streams with something to send. */
  isListed = false
  /** The connection accepts no more bytes of this stream for now. */
  isBlocked = false
  #number = 0
  #lastSent = 0
  #sequence = 0
  #slab: Slab | null = null
  #buffer: Uint8Array = nothing
  #start = 0
  #at = 0
  #cutSequence = 0
  #lastFrameAt = -1
  /** A message that takes several frames, until it is cut into them. */
  #large: LargeMessage | null = null
  #largeBytes = 0
  #limit: number
  #isStarved = false
  #isClosed = false
  readonly #segments: RetransmitQueue
  readonly #pool: SlabPool
  readonly #bufferBytesMax: number
  readonly #budget: ByteBudget
  /** What this stream has taken from the budgets: what it buffers, and some in advance. */
  #takenBytes = 0
  readonly #wake: (stream: SendStream) => void

  constructor(options: {
    stream: number
    serial: number
    label: string
    laneClass: LaneClass | null
    bufferBytesMax: number
    budget: ByteBudget
    creditLimit: number
    pool: SlabPool
    /** Called when there is something to send. */
    wake: (stream: SendStream) => void
  }) {
    this.stream = options.stream
    this.serial = options.serial
    this.label = options.label
    this.laneClass = options.laneClass
    this.#bufferBytesMax = options.bufferBytesMax
    this.#budget = options.budget
    this.#limit = options.creditLimit
    this.#pool = options.pool
    this.#wake = options.wake
    this.#segments = new RetransmitQueue(options.pool)
  }

  /** The number of the last message; 0 before the first. */
  get sequence(): number {
    return this.#number
  }

  /** Messages with a higher number have never left this process. */
  get lastSent(): number {
    return this.#lastSent
  }

  /** Bytes that the peer has not acknowledged, sent or not. */
  get bufferedBytes(): number {
    return this.#segments.unacknowledgedBytes + this.#uncutBytes
  }

  /** Bytes that were not sent over the current connection. */
  get waitingBytes(): number {
    return this.#segments.waitingBytes + this.#uncutBytes
  }

  /** Frames so far, without those of a large message that is not cut yet. */
  get frames(): number {
    return this.#sequence
  }

  /** The peer has acknowledged all frames up to this one. */
  get acknowledgedFrames(): number {
    return this.#segments.acknowledgedSequence
  }

  /** Bytes of all messages so far, with their headers. */
  get sentBytes(): number {
    return this.#segments.endOffset + this.#uncutBytes
  }

  /** How many more bytes the peer accepts. */
  get creditBytes(): number {
    return Math.max(0, this.#limit - (this.#segments.endOffset - this.#segments.waitingBytes))
  }

  /** What was sent again over another connection. */
  get retransmitted(): { readonly frames: number; readonly bytes: number } {
    const { retransmittedFrames, retransmittedBytes } = this.#segments
    return { frames: retransmittedFrames, bytes: retransmittedBytes }
  }

  get closed(): boolean {
    return this.#isClosed
  }

  /** Whether a message of this size may be written. Ask before every `frame`. */
  hasRoom(bodyLength: number): boolean {
    if (this.#isClosed) return false
    const whole = this.bufferedBytes + bodyLength + frameHeaderBytesMax
    if (whole <= this.#takenBytes || this.#takes(whole)) return true
    this.#isStarved = true
    this.refusedMessages += 1
    if (this.#lastFrameAt >= this.#start) {
      const flagsAt = this.#lastFrameAt + frameFlagsOffset
      this.#buffer[flagsAt] = (this.#buffer[flagsAt] as number) | frameFlag.acknowledgeNow
    }
    return false
  }

  /** The buffer for the body of the frame that was started last. Read it after every `frame`. */
  get buffer(): Uint8Array {
    return this.#buffer
  }

  /**
   * Starts the next message. Write exactly `bodyLength` bytes into `buffer` at the returned offset,
   * at once.
   */
  frame(type: number, flags: number, bodyLength: number): number {
    invariant(!this.#isClosed, 'a frame was written to a stream that is closed')
    const afterLarge = this.#large !== null
    if (afterLarge) this.#cutLarge()
    this.#number += 1
    if (!this.isListed) this.#wake(this)
    if (bodyLength > frameBodyBytesMax) {
      const at = this.#startLarge(type, flags, bodyLength)
      if (afterLarge) this.#takeKept()
      return at
    }
    const bytesMost = frameHeaderBytesMax + bodyLength
    if (this.#at + bytesMost > this.#buffer.length) this.#roll(bytesMost)
    const offset = this.#at
    const sequence = ++this.#sequence
    const at = writeFrameHeader(
      this.#buffer,
      offset,
      type,
      flags,
      this.stream,
      sequence,
      bodyLength,
    )
    this.#lastFrameAt = offset
    this.#at = at + bodyLength
    if (afterLarge) this.#takeKept()
    return at
  }

  /**
   * Makes the peer skip these messages, so that they can be sent elsewhere without being handled twice.
   * Their frames stay, because sequences have no gaps.
   *
   * @param numbers of messages after `lastSent`; others are ignored
   */
  withdraw(numbers: ReadonlySet<number>): void {
    if (this.#isClosed || numbers.size === 0) return
    this.#cut()
    let number = this.#number + 1
    for (const frame of this.#segments.waitingFrames().reverse()) {
      const endsMessage = ((frame[frameFlagsOffset] as number) & frameFlag.more) === 0
      if (endsMessage) number -= 1
      if (number <= this.#lastSent) return
      if (numbers.has(number)) frame[frameTypeOffset] = frameType.withdrawn
    }
  }

  /** The next segment that may be sent, or null. */
  next(): Segment | null {
    if (this.isBlocked) return null
    this.#cut()
    const segment = this.#segments.next(this.#limit)
    if (segment !== null) this.#lastSent = this.#number
    return segment
  }

  /** Returns false when the peer acknowledges what was never sent. */
  acknowledged(sequence: number, creditLimit: number): boolean {
    if (!this.#segments.acknowledge(sequence)) return false
    this.#giveBack()
    this.#moved(creditLimit)
    return true
  }

  /** The session goes on over another connection, where the peer expects this sequence next. */
  resumed(nextSequence: number, creditLimit: number): boolean {
    this.#cut()
    if (nextSequence > this.#sequence + 1 || !this.#segments.rewind(nextSequence)) return false
    this.isBlocked = false
    this.#giveBack()
    this.#moved(creditLimit)
    return true
  }

  /** Closes it and returns the frames that may not have arrived, null for none. */
  close(): UnknownFrames | null {
    if (!this.#isClosed) this.#cut()
    this.#isClosed = true
    const from = this.#segments.acknowledgedSequence + 1
    this.#segments.clear()
    this.#slab = null
    this.#buffer = nothing
    this.#start = 0
    this.#at = 0
    this.#giveBack()
    this.onRoom = null
    return from <= this.#sequence ? { from, to: this.#sequence } : null
  }

  /** Closes it when everything is acknowledged, so that its memory can be used again. */
  retire(): void {
    this.#leaveSlab()
    this.close()
  }

  get #uncutBytes(): number {
    return this.#at - this.#start + this.#largeBytes
  }

  /** Whether it may buffer `whole` bytes. If so, takes them from the budgets, and some in advance. */
  #takes(whole: number): boolean {
    const isBulk = this.laneClass === 'bulk' || this.laneClass === 'scheduled'
    // An empty buffer accepts any message.
    if (this.bufferedBytes > 0) {
      if (whole > this.#bufferBytesMax) return false
      // The control stream is not held back: at its limit the session ends.
      const isFree = this.laneClass === null || whole <= streamBytesMin
      if (!isFree && !this.#budget.admits(whole - this.#takenBytes, isBulk)) return false
    }
    const ahead = Math.min(whole + aheadBytes, this.#bufferBytesMax)
    const isRoomy = ahead > whole && this.#budget.hasRoom(ahead - this.#takenBytes, isBulk)
    this.#take(isRoomy ? ahead : whole)
    return true
  }

  /** The headers of a large message are known only when it is cut. */
  #takeKept(): void {
    if (this.bufferedBytes > this.#takenBytes) this.#take(this.bufferedBytes)
  }

  #take(whole: number): void {
    this.#budget.take(whole - this.#takenBytes)
    this.#takenBytes = whole
  }

  #giveBack(): void {
    const bytes = this.#takenBytes - this.bufferedBytes
    this.#takenBytes -= bytes
    this.#budget.take(-bytes)
  }

  #moved(creditLimit: number): void {
    if (creditLimit > this.#limit) this.#limit = creditLimit
    if (!this.isListed && this.waitingBytes > 0) this.#wake(this)
    if (!this.#isStarved || this.bufferedBytes * 2 > this.#bufferBytesMax) return
    this.#isStarved = false
    this.onRoom?.()
  }

  /** Makes a segment of what was written since the last cut. */
  #cut(): void {
    if (this.#large !== null) this.#cutLarge()
    this.#takeKept()
    if (this.#at === this.#start) return
    this.#segments.add({
      stream: this.stream,
      bytes: this.#buffer.subarray(this.#start, this.#at),
      tail: null,
      first: this.#cutSequence + 1,
      last: this.#sequence,
      end: this.#segments.endOffset + this.#at - this.#start,
      slab: this.#slab,
    })
    this.#cutSequence = this.#sequence
    this.#start = this.#at
  }

  #roll(need: number): void {
    this.#cut()
    this.#leaveSlab()
    const isLarge = need > slabBytes - slabRestBytesMin
    const isFirst = this.#sequence === 0 && need <= firstSlabBytes
    this.#slab = this.#pool.take(isLarge ? need : isFirst ? firstSlabBytes : slabBytes)
    this.#buffer = this.#slab.bytes
  }

  #leaveSlab(): void {
    if (this.#slab !== null) {
      this.#slab.isDone = true
      this.#pool.giveBack(this.#slab)
    }
    this.#slab = null
    this.#buffer = nothing
    this.#start = 0
    this.#at = 0
    this.#lastFrameAt = -1
  }

  /** The body gets a buffer of its own. Frame headers are sent between its parts, without a copy. */
  #startLarge(type: number, flags: number, bodyLength: number): number {
    this.#cut()
    this.#leaveSlab()
    const body = this.#pool.take(bodyLength).bytes
    this.#large = { type, flags, body }
    this.#largeBytes = bodyLength
    this.#buffer = body
    return 0
  }

  #cutLarge(): void {
    const { type, flags, body } = this.#large as LargeMessage
    this.#large = null
    this.#largeBytes = 0
    this.#buffer = nothing
    for (let at = 0; at < body.length; at += frameBodyBytesMax) {
      const tail = body.subarray(at, at + frameBodyBytesMax)
      const sequence = ++this.#sequence
      const isLast = at + tail.length === body.length
      const head = new Uint8Array(frameHeaderBytesMax + varintLength(body.length))
      const sizeLength = at === 0 ? varintLength(body.length) : 0
      const parts = flags | (isLast ? 0 : frameFlag.more)
      const length = sizeLength + tail.length
      let end = writeFrameHeader(head, 0, type, parts, this.stream, sequence, length)
      if (at === 0) end = writeVarint(head, end, body.length)
      const bytes = head.subarray(0, end)
      const offset = this.#segments.endOffset + end + tail.length
      this.#segments.add({
        stream: this.stream,
        bytes,
        tail,
        first: sequence,
        last: sequence,
        end: offset,
        slab: null,
      })
    }
    this.#cutSequence = this.#sequence
  }
}

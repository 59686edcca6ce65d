import { frameBytesAt } from '../wire/frame.ts'
import type { Write } from './session-types.ts'
import type { Slab, SlabPool } from './slab-pool.ts'

/** Consecutive frames of one stream that are sent together. */
export interface Segment extends Write {
  /** Sequence numbers of the first and last frame. */
  readonly first: number
  readonly last: number
  /** Stream offset of the segment's end, counted from the start of the session. */
  readonly end: number
  /** The slab that contains `bytes`; null for a separate buffer. */
  readonly slab: Slab | null
}

/** Acknowledged segments are removed from the array in batches of at least this many. */
const compactionMin = 16

/**
 * The unacknowledged segments of one stream, sent or not.
 *
 * This is a lane's only queue, and its limit is the backpressure. An acknowledgement means "handed on", not
 * "received", so a connection can break while a lane is paused: the sender still has the bytes. Credit belongs
 * to the session, and the transport is always read, so a connection on which nothing moves is broken.
 */
export class RetransmitQueue {
  /** The highest sequence that was sent over any connection. */
  sentSequence = 0
  acknowledgedSequence = 0
  /** Frames and bytes resent after a change of connection. */
  retransmittedFrames = 0
  retransmittedBytes = 0
  /** Offset of the first unacknowledged segment. */
  startOffset = 0
  /** Offset at which the next segment starts. */
  endOffset = 0
  #segments: Segment[] = []
  /** Index of the first unacknowledged segment. */
  #first = 0
  /** Index of the first segment that was not sent over the current connection. */
  #next = 0
  readonly #pool: SlabPool

  constructor(pool: SlabPool) {
    this.#pool = pool
  }

  /** Bytes that were not sent over the current connection. */
  get waitingBytes(): number {
    const next = this.#segments[this.#next]
    return next === undefined ? 0 : this.endOffset - startOf(next)
  }

  add(segment: Segment): void {
    if (segment.slab !== null) segment.slab.segments += 1
    this.#segments.push(segment)
    this.endOffset = segment.end
  }

  /** Returns the next segment to send, with only the frames that start below `limit`. */
  next(limit: number): Segment | null {
    const segment = this.#segments[this.#next]
    if (segment === undefined || startOf(segment) >= limit) return null
    if (segment.end > limit) this.#split(segment, (offset) => offset >= limit)
    const taken = this.#segments[this.#next++] as Segment
    if (taken.last > this.sentSequence) this.sentSequence = taken.last
    return taken
  }

  /** Applies a cumulative acknowledgement. Returns false if that sequence number was never sent. */
  acknowledge(sequence: number): boolean {
    if (sequence > this.sentSequence) return false
    if (sequence <= this.acknowledgedSequence) return true
    this.acknowledgedSequence = sequence
    this.#forget(sequence)
    return true
  }

  /** Rewinds to this sequence number, to retransmit over a new connection. */
  rewind(sequence: number): boolean {
    if (sequence <= this.acknowledgedSequence || !this.acknowledge(sequence - 1)) return false
    this.#next = this.#first
    const partial = this.#segments[this.#first]
    if (partial !== undefined && partial.first < sequence) {
      const frames = sequence - partial.first
      this.#split(partial, (_offset, index) => index === frames)
      this.#forget(sequence - 1)
    }
    for (let index = this.#first; index < this.#segments.length; index++) {
      const segment = this.#segments[index] as Segment
      const { slab, first, last } = segment
      if (first > this.sentSequence) break
      // The old connection may still read this buffer, so it must not be reused.
      if (slab !== null) slab.isShared = true
      this.retransmittedFrames += Math.min(last, this.sentSequence) - first + 1
      this.retransmittedBytes += segmentBytes(segment)
    }
    return true
  }

  /** Lists the frames not yet sent on the current connection, in order. Each view starts at a frame header. */
  waitingFrames(): Uint8Array[] {
    const frames: Uint8Array[] = []
    for (const { bytes } of this.#segments.slice(this.#next)) {
      for (let at = 0; at < bytes.length; at += frameBytesAt(bytes, at)) {
        frames.push(bytes.subarray(at))
      }
    }
    return frames
  }

  clear(): void {
    this.#segments = []
    this.#first = 0
    this.#next = 0
    this.startOffset = this.endOffset
  }

  #forget(sequence: number): void {
    for (;;) {
      const segment = this.#segments[this.#first]
      if (segment === undefined || segment.last > sequence) break
      this.#first += 1
      this.startOffset = segment.end
      if (segment.slab === null) continue
      segment.slab.segments -= 1
      this.#pool.giveBack(segment.slab)
    }
    if (this.#next < this.#first) this.#next = this.#first
    if (this.#first < compactionMin || this.#first * 2 < this.#segments.length) return
    this.#segments.splice(0, this.#first)
    this.#next -= this.#first
    this.#first = 0
  }

  /** Splits the segment at `#next` before the first frame for which `isAfter` is true. */
  #split(segment: Segment, isAfter: (offset: number, index: number) => boolean): void {
    const { bytes, first, last, slab } = segment
    if (first === last) return
    const start = startOf(segment)
    let at = frameBytesAt(bytes, 0)
    for (let index = 1; index <= last - first; index++) {
      if (isAfter(start + at, index)) {
        const head = { ...segment, bytes: bytes.subarray(0, at), last: first + index - 1 }
        const rest = { ...segment, bytes: bytes.subarray(at), first: first + index }
        this.#segments.splice(this.#next, 1, { ...head, end: start + at }, rest)
        if (slab !== null) slab.segments += 1
        return
      }
      at += frameBytesAt(bytes, at)
    }
  }
}

export function segmentBytes({ bytes, tail }: Segment): number {
  return bytes.length + (tail === null ? 0 : tail.length)
}

function startOf(segment: Segment): number {
  return segment.end - segmentBytes(segment)
}

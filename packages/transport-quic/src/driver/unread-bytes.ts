/**
 * Estimates a connection's unread bytes, which the engine does not report. The estimate is bytes received
 * minus bytes read, capped at the total window size of the streams with unread data. Out-of-order bytes are
 * not counted; only the stream windows limit them.
 */
export class UnreadBytes {
  readonly #windowBytes: number
  readonly #takenBytes: () => number
  #heldBytes = 0
  #streams = 0
  /** The values of `#takenBytes()` and `#heldBytes` when the current backlog began. */
  #takenAtStart = 0
  #heldAtStart = 0
  #readSince = 0

  /**
   * @param windowBytes receive window of one stream
   * @param takenBytes total bytes the engine has authenticated; called only when needed
   */
  constructor(windowBytes: number, takenBytes: () => number) {
    this.#windowBytes = windowBytes
    this.#takenBytes = takenBytes
  }

  /**
   * Whether more than `bytesMax` is unread. Forged datagrams, which the engine drops, do not count.
   *
   * Reading the engine's counters takes 5 µs, so they are consulted only when the estimate exceeds the limit.
   */
  exceeds(bytesMax: number): boolean {
    if (this.#estimate() <= bytesMax) return false
    const taken = this.#takenBytes() - this.#takenAtStart
    const left = this.#heldAtStart + taken - this.#readSince
    this.#heldBytes = Math.min(this.#heldBytes, Math.max(0, left))
    return this.#estimate() > bytesMax
  }

  received(datagramBytes: number): void {
    this.#heldBytes += Math.max(0, datagramBytes - overheadBytes)
  }

  /**
   * Records the bytes read in one turn.
   *
   * @param streams number of streams that still have unread data
   */
  read(bytes: number, streams: number): void {
    const isStart = this.#streams === 0 && streams > 0
    this.#streams = streams
    // Reset when the backlog is empty; otherwise headers and retransmissions would inflate the estimate.
    this.#heldBytes = streams === 0 ? 0 : Math.max(0, this.#heldBytes - bytes)
    this.#readSince += bytes
    if (!isStart) return
    this.#takenAtStart = this.#takenBytes()
    this.#heldAtStart = this.#heldBytes
    this.#readSince = 0
  }

  #estimate(): number {
    return Math.min(this.#heldBytes, this.#streams * this.#windowBytes)
  }
}

/** Minimum overhead of a datagram: packet header with connection id, AEAD tag and frame header. */
const overheadBytes = 1 + 20 + 1 + 16 + 2

/** Minimum duration of a sample. The clock and the event loop cannot resolve shorter times. */
const elapsedMsMin = 0.05

/** Smoothing weight of a sample below the current bandwidth estimate. */
const slowdownShare = 1 / 8

/**
 * Estimates the bandwidth-delay product of the path to the peer from acknowledged lane bytes. Sending more
 * than that only fills buffers and delays later data.
 *
 * Bulk lanes stay within this estimate, because nothing can overtake bytes that have left the process: HTTP/2's
 * `priority()` has no effect, and both TCP and the QUIC engine take megabytes. Acknowledgements alone would
 * mistake a stopped reader for a full path. A window for each bulk lane would add up, a lower high-water mark
 * would limit only the first queue, and weights by time would need a clock in the core.
 */
export class PathEstimate {
  #sentBytes = 0
  #arrivedBytes = 0
  /** Whether sending was throttled during this sample, which means that the path was full. */
  #isFull = false
  /** The sample ends when this many bytes have arrived; null if no sample is running. */
  #markBytes: number | null = null
  #markMs = 0
  #markArrivedBytes = 0
  #bytesPerMs = 0
  #roundTripMs = Number.POSITIVE_INFINITY
  readonly #spareBytes: number

  /** @param spareBytes bytes allowed in flight beyond the bandwidth-delay product */
  constructor(spareBytes: number) {
    this.#spareBytes = spareBytes
  }

  get bytesInFlight(): number {
    return this.#sentBytes - this.#arrivedBytes
  }

  /** The limit for `bytesInFlight`. It includes headroom for busy endpoints and rising bandwidth. */
  get bytesInFlightMax(): number {
    if (this.#bytesPerMs === 0) return this.#spareBytes
    return this.#spareBytes + this.#bytesPerMs * this.#roundTripMs
  }

  hasRoom(): boolean {
    if (this.bytesInFlight < this.bytesInFlightMax) return true
    this.#isFull = true
    return false
  }

  sent(bytes: number, nowMs: number): void {
    this.#sentBytes += bytes
    if (this.#markBytes !== null) return
    this.#markBytes = this.#sentBytes
    this.#markMs = nowMs
    this.#markArrivedBytes = this.#arrivedBytes
    this.#isFull = false
  }

  /** Records how many bytes the peer has received on this connection. False if that is more than was sent. */
  arrived(bytes: number): boolean {
    if (bytes > this.#sentBytes) return false
    if (bytes > this.#arrivedBytes) this.#arrivedBytes = bytes
    return true
  }

  /** Completes the current sample once its bytes have arrived. */
  turn(nowMs: number): void {
    if (this.#markBytes === null || this.#arrivedBytes < this.#markBytes) return
    this.#markBytes = null
    const elapsedMs = Math.max(elapsedMsMin, nowMs - this.#markMs)
    const bytesPerMs = (this.#arrivedBytes - this.#markArrivedBytes) / elapsedMs
    if (elapsedMs < this.#roundTripMs) this.#roundTripMs = elapsedMs
    if (bytesPerMs >= this.#bytesPerMs) this.#bytesPerMs = bytesPerMs
    // Lower the estimate only if the path was full; otherwise there was just too little to send.
    else if (this.#isFull) this.#bytesPerMs += (bytesPerMs - this.#bytesPerMs) * slowdownShare
  }
}

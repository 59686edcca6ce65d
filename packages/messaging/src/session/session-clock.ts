import type { Timestamp } from '../wire/envelope.ts'

/** A lane sends at most one timestamp in this time. Requests in between share the previous one. */
export const timestampIntervalMs = 4

/** The clocks of two machines are assumed to drift apart by at most this fraction, the limit of NTP. */
const driftMax = 0.0005

/**
 * Measures how long the requests of one session spend in buffers, without synchronized clocks.
 *
 * Requests carry the sender's monotonic time. The smallest difference between arrival time and timestamp is
 * the offset between the two clocks, and any excess is queueing delay, as in LEDBAT (RFC 6817). The estimate
 * errs towards too little delay, so a request is not rejected while its caller still waits.
 */
export class SessionClock {
  /** When the most recently answered request was sent, and when its response arrived. */
  #answeredSentMs = 0
  #answeredMs = 0
  /** This node's clock minus the peer's clock, plus the shortest transit time. */
  #offsetMs = Number.POSITIVE_INFINITY
  #updatedMs = 0
  /** The timestamp and the arrival time of one received request, kept until the peer reports a response. */
  #sampleSentMs = Number.NEGATIVE_INFINITY
  #sampleArrivedMs = Number.NEGATIVE_INFINITY

  /** Returns the timestamp for an outgoing request. */
  timestamp(nowMs: number): Timestamp {
    return {
      sentMs: wholeMs(nowMs),
      answeredSentMs: wholeMs(this.#answeredSentMs),
      answeredMs: wholeMs(this.#answeredMs),
    }
  }

  /** Records that the peer has responded to an outgoing request. */
  answered(sentMs: number, nowMs: number): void {
    this.#answeredSentMs = sentMs
    this.#answeredMs = nowMs
  }

  /** Returns the latest time, on this node's clock, at which a request with this timestamp was sent. */
  received({ sentMs, answeredSentMs, answeredMs }: Timestamp, nowMs: number): number {
    let offsetMs = this.#offsetMs + (nowMs - this.#updatedMs) * driftMax
    if (answeredSentMs >= this.#sampleSentMs && sentMs > answeredSentMs) {
      // A response arrives after its request. Without this lower bound, a peer whose clock stopped for a while,
      // as in a suspended VM, would appear to send nothing but expired requests.
      offsetMs = Math.max(offsetMs, this.#sampleArrivedMs - answeredMs)
      this.#sampleSentMs = sentMs
      this.#sampleArrivedMs = nowMs
    }
    this.#offsetMs = Math.min(offsetMs, nowMs - sentMs)
    this.#updatedMs = nowMs
    return sentMs + this.#offsetMs + timestampIntervalMs + 1
  }
}

/** Timestamps travel as varints. */
function wholeMs(ms: number): number {
  return Math.max(0, Math.round(ms))
}

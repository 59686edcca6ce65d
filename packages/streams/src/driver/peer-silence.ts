import type { SessionCore } from '../core/session-core.ts'

/** Minimum interval between two reports that the peer was heard. */
const heardIntervalMs = 100

/** Measures how long a session's peer sends nothing while it owes an acknowledgement. */
export class PeerSilence {
  /** When the latest connection was attached. Silence before that time does not count. */
  attachedMs = 0
  #heardMs = Number.NEGATIVE_INFINITY
  /** When data last arrived. Unlike `#heardMs`, it is updated for every chunk. */
  #lastChunkMs = Number.NEGATIVE_INFINITY
  #longestMs = 0
  /** When this end began waiting for an acknowledgement; null if everything is acknowledged. */
  #waitsSinceMs: number | null = null
  /** When this end first sent data since the latest ACK. */
  #sentMs: number | null = null
  /** How long nothing had arrived when the peer was last reported as heard. */
  #gapMs = 0
  readonly #core: SessionCore

  constructor(core: SessionCore) {
    this.#core = core
  }

  /** When the peer went silent with an acknowledgement pending; null if none is pending. */
  get unansweredSinceMs(): number | null {
    if (this.#waitsSinceMs === null || !this.#core.awaitsAcknowledgement) return null
    return Math.max(this.#waitsSinceMs, this.#heardMs, this.attachedMs)
  }

  flushed(nowMs: number): void {
    if (this.#waitsSinceMs === null && this.#core.awaitsAcknowledgement) this.#waitsSinceMs = nowMs
    if (this.#sentMs === null && this.#core.awaitsResponse) this.#sentMs = nowMs
  }

  /** Records an ACK that may have waited for a handler. Only the rest of its delay is the path's. */
  responded(nowMs: number, heldMs: number): void {
    const lateMs = nowMs - Math.max(this.#sentMs ?? nowMs, this.attachedMs) - heldMs
    const isBehindReply = nowMs - this.#heardMs < heardIntervalMs
    const gapMs = isBehindReply ? this.#gapMs : nowMs - this.#lastChunkMs
    this.#longestMs = Math.max(this.#longestMs, Math.min(lateMs, gapMs))
    this.#sentMs = null
  }

  /** Records that the peer has acknowledged everything. */
  acknowledged(): void {
    this.#waitsSinceMs = null
  }

  /** Records a chunk. Returns true if it is time to report that the peer was heard. */
  received(nowMs: number): boolean {
    const isDue = nowMs - this.#heardMs >= heardIntervalMs
    if (isDue) {
      this.#heardMs = nowMs
      this.#gapMs = nowMs - this.#lastChunkMs
      const sinceMs = Math.max(this.#waitsSinceMs ?? nowMs, this.#lastChunkMs, this.attachedMs)
      this.#longestMs = Math.max(this.#longestMs, nowMs - sinceMs)
    }
    this.#lastChunkMs = nowMs
    return isDue
  }

  /** Returns the longest silence that has ended since the previous call. */
  takeLongestMs(): number {
    const longestMs = this.#longestMs
    this.#longestMs = 0
    return longestMs
  }
}

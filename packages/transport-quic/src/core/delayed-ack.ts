/** How long an acknowledgement waits for a reply to travel with. */
const delayMs = 50
/** What peers add to their retransmission timeout (RFC 9000, section 13.2.1). It allows for a late timer. */
export const maxAckDelayMs: number = delayMs + 25
/** After this long without sending, the engine has nothing in flight or blocked that a delay could hold up. */
const quietMs = 200

/**
 * Delays the acknowledgement of a single packet on a quiet connection. That packet is usually a request, and a lone
 * acknowledgement would wake its caller once more (benchmark `cold-50-quic`).
 */
export class DelayedAck {
  /** When the acknowledgement has to be sent; `Infinity` while none is delayed. */
  deadlineMs: number = Number.POSITIVE_INFINITY
  #sentMs: number
  /** Datagrams since the last flush. */
  #received = 0
  #hasOutput = false

  constructor(nowMs: number) {
    this.#sentMs = nowMs
  }

  received(): void {
    this.#received += 1
  }

  /** Call this when the connection has more to send than an acknowledgement. */
  hurry(): void {
    this.#hasOutput = true
  }

  /** Call this before sending. Returns whether to send nothing yet. @param hasInput whether the turn has read stream data */
  waits(hasInput: boolean, nowMs: number): boolean {
    if (this.#received !== 1 || this.#hasOutput) return false
    if (this.deadlineMs !== Number.POSITIVE_INFINITY) return nowMs < this.deadlineMs
    if (!hasInput || nowMs - this.#sentMs < quietMs) return false
    this.deadlineMs = nowMs + delayMs
    return true
  }

  /** Call this when the engine's packets have been flushed. */
  flushed(hasSent: boolean, nowMs: number): void {
    if (hasSent) this.#sentMs = nowMs
    this.#received = 0
    this.#hasOutput = false
    this.deadlineMs = Number.POSITIVE_INFINITY
  }
}

import type { Scheduler } from '@nodosum/kernel'

/**
 * Coalesces the writes of sessions and flushes them at the end of the event loop turn. Two kinds of write are
 * flushed earlier, as soon as the current callback returns: a session's first of a turn, so that a lone call is
 * not delayed, and the first after incoming data, because a connection is fastest while being read.
 */
export class FlushQueue {
  readonly #scheduler: Scheduler
  /** Sessions to flush. May contain duplicates, because flushing a session twice is cheap. */
  #sessions: { flush(): void }[] = []
  /**
   * The sessions that have written in this turn. A write at the end of the turn misses QUIC's sending, and waits
   * for the next turn, which in a busy process is long (benchmark `cold-50-quic`).
   */
  readonly #written = new Set<object>()
  #flushesSoon = false
  /** Whether the next write follows incoming data. */
  #followsData = false
  #endsTurn = false

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  /** @param isBulk defers the flush to the end of the turn, because large writes have higher throughput */
  add(session: { flush(): void }, isBulk = false): void {
    this.#sessions.push(session)
    if (this.#followsData && !isBulk && this.#scheduler.soon !== undefined) {
      // Nothing is left for the end of the turn, which saves an immediate for each batch of replies.
      this.#followsData = false
      return this.#flushSoon()
    }
    if (!isBulk && !this.#written.has(session)) {
      this.#written.add(session)
      this.#flushSoon()
    }
    if (this.#endsTurn) return
    this.#endsTurn = true
    this.#scheduler.immediate(this.#endTurn)
  }

  /** Records incoming data, so that a reply is flushed immediately. */
  arrived(): void {
    this.#followsData = true
  }

  #flushSoon(): void {
    if (this.#flushesSoon) return
    this.#flushesSoon = true
    this.#scheduler.soon?.(this.#flush)
  }

  readonly #endTurn = (): void => {
    this.#endsTurn = false
    this.#written.clear()
    this.#followsData = false
    this.#flush()
  }

  readonly #flush = (): void => {
    this.#flushesSoon = false
    const sessions = this.#sessions
    if (sessions.length === 0) return
    this.#sessions = []
    for (const session of sessions) session.flush()
  }
}

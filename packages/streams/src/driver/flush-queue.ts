import type { Scheduler } from '@nodosum/kernel'

/**
 * Flushes sessions that have something to send. In a turn of the event loop, the first thing that is
 * written leaves as soon as the callback that wrote has returned, so that a single request waits for
 * nobody. So does the first after data has arrived: a connection is quickest while it is being read. What
 * other callbacks write in the same turn is sent together at its end.
 */
export class FlushQueue {
  readonly #scheduler: Scheduler
  /** An array: a Set would leave a table behind in each turn. A second flush of a session is cheap. */
  #sessions: { flush(): void }[] = []
  /** What is written next does not wait for the end of the turn. */
  #isPrompt = true
  #endsTurn = false

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  /** @param isBulk the session waits for the end of the turn: few large writes move more than many small ones */
  add(session: { flush(): void }, isBulk = false): void {
    this.#sessions.push(session)
    if (this.#isPrompt && !isBulk) {
      this.#isPrompt = false
      this.#scheduler.soon?.(this.#flush)
    }
    if (this.#endsTurn) return
    this.#endsTurn = true
    this.#scheduler.immediate(this.#endTurn)
  }

  /** Data has arrived, which may be answered at once. */
  arrived(): void {
    this.#isPrompt = true
  }

  readonly #endTurn = (): void => {
    this.#endsTurn = false
    this.#isPrompt = true
    this.#flush()
  }

  readonly #flush = (): void => {
    const sessions = this.#sessions
    if (sessions.length === 0) return
    this.#sessions = []
    for (const session of sessions) session.flush()
  }
}

/** Limits the log lines about a lasting condition to one per interval. */
export class LogThrottle {
  readonly #intervalMs: number
  #loggedMs = Number.NEGATIVE_INFINITY

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs
  }

  /** Returns true if a line is due, and then counts it as written. */
  allows(nowMs: number): boolean {
    if (nowMs - this.#loggedMs < this.#intervalMs) return false
    this.#loggedMs = nowMs
    return true
  }
}

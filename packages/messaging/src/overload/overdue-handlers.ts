const trialIntervalMs = 500

/** Handlers that started at about the same time. Counting them together needs neither a list nor a timer. */
export class HandlerBatch {
  running = 0
  /** When the last of them will have run for its whole timeout. */
  untilMs: number = Number.NEGATIVE_INFINITY
  isOverdue = false
}

/** Counts the handlers of one method that have outlived their timeouts. It notices each within one more timeout. */
export class OverdueHandlers {
  /**
   * The overdue handlers that a later one has overtaken. They wait for something that is lost, not in a queue
   * such as that of a connection pool, so starting others beside them does no harm.
   */
  overtaken = 0
  #count = 0
  #startedMs = 0
  #older = new HandlerBatch()
  #newer = new HandlerBatch()

  count(nowMs: number): number {
    this.#age(nowMs)
    this.#age(nowMs)
    return this.#count
  }

  /** Whether a handler may start without a slot, because only that can show that the overdue ones are lost. */
  isTrialDue(nowMs: number): boolean {
    return nowMs - this.#startedMs >= trialIntervalMs && this.count(nowMs) > this.overtaken
  }

  /** Pass the result to `finished`. */
  started(timeoutMs: number, nowMs: number): HandlerBatch {
    this.count(nowMs)
    this.#startedMs = nowMs
    const batch = this.#newer
    batch.running += 1
    batch.untilMs = Math.max(batch.untilMs, nowMs + timeoutMs)
    return batch
  }

  finished(batch: HandlerBatch, hasSucceeded: boolean): void {
    batch.running -= 1
    if (batch.isOverdue) this.overtaken = Math.min(this.overtaken, --this.#count)
    else if (hasSucceeded) this.overtaken = this.#count
  }

  #age(nowMs: number): void {
    const older = this.#older
    if (older.running === 0 ? this.#newer.running === 0 : nowMs <= older.untilMs) return
    older.isOverdue = true
    this.#count += older.running
    this.#older = this.#newer
    this.#newer = new HandlerBatch()
  }
}

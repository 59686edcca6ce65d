/** Weight of a new sample of a handler's duration. */
const smoothing = 1 / 8

/** A backlog ends, and its measurements are discarded, when the queue has been empty for this long. */
const backlogGapMs = 1_000

/** The drain rate is averaged over at least this time and this many handlers. */
const horizonMs = 1_000
const horizonHandlers = 16

/** A longer interval between two replies than this is taken for a pause, unless such intervals are usual. */
const pauseMs = 250

/** No request is rejected on an estimate until the backlog is this old, or a tenth of its timeout. */
const warmUpMaxMs = 2_000

/** Allowance for sending the reply. */
const replyMs = 2

/**
 * Measures how fast one method's queue drains and how long its handlers take. By Little's law, a request
 * waits for its position in the queue times the interval between replies.
 *
 * Every backlog is measured afresh, so an estimate from an earlier peak or pause never rejects a request.
 */
export class WaitEstimate {
  /** The mean time from the start of a handler to its reply. */
  serviceMs = 0
  #deviationMs = 0
  #samples = 0
  #backlogSinceMs = 0
  /** The last time at which requests were known to be queued. */
  #queuedAtMs = Number.NEGATIVE_INFINITY
  #drainingMs = 0
  #drained = 0
  #started = 0

  /** The mean interval between replies while requests are queued; 0 if unknown. */
  get intervalMs(): number {
    return this.#drained < 2 ? 0 : this.#drainingMs / Math.max(this.#drained, this.#started)
  }

  backlogAgeMs(nowMs: number): number {
    return nowMs - this.#backlogSinceMs
  }

  /** Whether requests were queued a moment ago. */
  hadBacklog(nowMs: number): boolean {
    return nowMs - this.#queuedAtMs < Math.max(backlogGapMs, 2 * this.serviceMs)
  }

  isWarm(timeoutMs: number, nowMs: number): boolean {
    return this.backlogAgeMs(nowMs) >= Math.min(warmUpMaxMs, timeoutMs / 10)
  }

  /**
   * The time that a request needs from its start. A request that has lost almost none of its time always
   * gets its chance, because its handler may be faster than the mean, and it corrects the estimate.
   *
   * @param isAlone omits the margin for slow handlers, because no queued request could use the slot instead
   */
  neededMs(timeoutMs: number, isAlone = false): number {
    if (this.#samples < 2) return 0
    const marginMs = isAlone ? 0 : this.#deviationMs
    return Math.min(this.serviceMs + marginMs + replyMs, 0.9 * timeoutMs)
  }

  /**
   * Call when a request enters the empty queue. Returns true if this begins a new backlog.
   *
   * @param wasHeld held requests arrive as a burst, about which the trickle before them says nothing
   */
  queueFilled(nowMs: number, wasHeld = false): boolean {
    const isNew = wasHeld || !this.hadBacklog(nowMs)
    this.#queuedAtMs = nowMs
    if (!isNew) return false
    this.#backlogSinceMs = nowMs
    this.#drainingMs = 0
    this.#drained = 0
    this.#started = 0
    this.#samples = Math.min(this.#samples, 1)
    return true
  }

  /** Call when a queued request starts. A queue that empties in batches may see few replies while it is filled. */
  started(): void {
    this.#started += 1
  }

  /** Call when the last request leaves the queue. */
  queueEmptied(nowMs: number): void {
    this.#addTime(nowMs)
  }

  /** @param isQueued whether requests are waiting in the queue */
  finished(durationMs: number, nowMs: number, isQueued: boolean): void {
    const errorMs =
      this.#samples < 2
        ? durationMs - this.serviceMs
        : Math.min(durationMs - this.serviceMs, Math.max(pauseMs, 2 * this.serviceMs))
    this.#samples += 1
    this.serviceMs += errorMs * Math.max(smoothing, 1 / this.#samples)
    if (this.#samples > 1) this.#deviationMs += (Math.abs(errorMs) - this.#deviationMs) * smoothing
    if (!isQueued) return
    this.#addTime(nowMs)
    this.#drained += 1
    if (this.#drained < horizonHandlers) return
    // A short horizon in a young backlog forgets its slow beginning.
    const keptMs = Math.min(this.backlogAgeMs(nowMs) / 2, Math.max(horizonMs, 4 * this.serviceMs))
    if (this.#drainingMs < Math.max(keptMs, 2 * this.serviceMs)) return
    this.#drainingMs *= 0.75
    this.#drained *= 0.75
    this.#started *= 0.75
  }

  #addTime(nowMs: number): void {
    const usualMs = Math.max(pauseMs, 2 * this.serviceMs, 4 * this.intervalMs)
    this.#drainingMs += Math.min(nowMs - this.#queuedAtMs, usualMs)
    this.#queuedAtMs = nowMs
  }
}

import type { Scheduler, StoredMessage, TimerHandle } from '@nodosum/kernel'

/** Prefetching starts at this many finished jobs per window, and ends with a window that has fewer. */
const windowMs = 100
const finishedMin = 100
const aheadMax = 256
/** A job that has waited this long for a slot goes back, so that another worker can take it. */
const ageMaxMs = 200

/**
 * Jobs of one queue that are claimed before they have a slot. If handlers take less time than a store write, slots
 * would otherwise mostly wait for claims (benchmark `sqlite-jobs`).
 */
export class Prefetch {
  /** Jobs in `buffer`, plus those that the writes in flight may add. */
  ahead = 0
  /** Jobs were put back while later ones were being claimed. Those must follow, or they would overtake. */
  isUnwinding = false
  readonly buffer: { readonly message: StoredMessage; readonly untilMs: number }[] = []
  readonly #scheduler: Scheduler
  readonly #onEnd: () => void
  #limit = 0
  #finished = 0
  #isForbidden = false
  #isSuspended = false
  #timer: TimerHandle | null = null

  constructor(scheduler: Scheduler, onEnd: () => void) {
    this.#scheduler = scheduler
    this.#onEnd = onEnd
  }

  get isActive(): boolean {
    return this.#limit > 0
  }

  get capacity(): number {
    return this.isUnwinding ? 0 : Math.max(0, this.#limit - this.ahead)
  }

  add(message: StoredMessage): void {
    this.buffer.push({ message, untilMs: this.#scheduler.nowMs() + ageMaxMs })
    if (!this.#isForbidden) this.#timer ??= this.#scheduler.after(windowMs, this.#endWindow)
  }

  /** Whether the jobs from this index on may go on waiting for a slot. */
  mayKeep(index: number): boolean {
    return !this.#isSuspended && this.#scheduler.nowMs() < (this.buffer[index]?.untilMs ?? 0)
  }

  finished(): void {
    if (this.#isForbidden) return
    this.#timer ??= this.#scheduler.after(windowMs, this.#endWindow)
    if (++this.#finished < finishedMin) return
    this.#isSuspended = false
    this.#limit = Math.min(aheadMax, Math.max(this.#limit, this.#finished))
  }

  /** Ends prefetching until enough further jobs have finished. */
  suspend(): void {
    this.#isSuspended = true
    this.#limit = 0
    this.#finished = 0
  }

  /** Ends prefetching for good. */
  forbid(): void {
    this.#isForbidden = true
    this.suspend()
    this.#timer?.cancel()
  }

  readonly #endWindow = (): void => {
    this.#limit = this.#finished < finishedMin ? 0 : Math.min(aheadMax, this.#finished)
    this.#finished = 0
    this.#timer =
      this.isActive || this.ahead > 0 ? this.#scheduler.after(windowMs, this.#endWindow) : null
    if (this.buffer.length > 0) this.#onEnd()
  }
}

/** The history fades with time and holds at most `keptMs` of blocked time, so that it follows changes. */
const historyHalfLifeMs = 100
const keptMs = 400

/** The number of finished handlers from which the estimate is trusted. */
const trustedHandlers = 8

/** Half-life of an estimate that is not yet trusted. */
const untrustedHalfLifeMs = 500

/** A claim above this and four times the estimate may include a pause, or the work of many handlers. */
const outlierMs = 100

/** Presumed time counts for at most this many times the recent maximum. */
const repeatFactor = 2

/** Estimates how long one async handler of a method blocks the event loop. */
export class HandlerCost {
  meanMs = 0
  /** The part of `meanMs` that is only presumed. */
  presumedMeanMs = 0
  #handlers = 0
  #claimedMs = 0
  /** Blocked time that is only presumed to be these handlers'. */
  #presumedMs = 0
  #recentPresumedMs = 0
  #running = 1

  /** The most that one handler is believed to have taken. */
  get plausibleMs(): number {
    return Math.max(outlierMs, 4 * this.meanMs)
  }

  /** Records handlers that have finished, and the blocked time that they claimed. */
  finished(handlers: number, claimedMs: number): void {
    this.#handlers += handlers
    this.#claimedMs += claimedMs
    this.#update()
  }

  /** Records blocked time during which no handler finished, as when handlers compute and then wait. */
  sampled(presumedMs: number, running: number, elapsedMs: number): void {
    // A single long turn proves nothing: reading a burst causes one, and so does garbage collection.
    this.#presumedMs += Math.min(presumedMs, repeatFactor * this.#recentPresumedMs)
    const fading = 0.5 ** (Math.min(elapsedMs, outlierMs) / untrustedHalfLifeMs)
    this.#recentPresumedMs = Math.max(presumedMs, this.#recentPresumedMs * fading)
    this.#running = Math.max(1, running)
    const totalMs = this.#claimedMs + this.#presumedMs
    if (this.#handlers < trustedHandlers) {
      // Long polls may not finish for minutes, so a wrong guess must fade without further samples.
      this.#scale(fading)
    } else {
      const excess = Math.min(0.5 ** (elapsedMs / historyHalfLifeMs), keptMs / totalMs)
      const factor = Math.max(excess, trustedHandlers / this.#handlers)
      this.#handlers = Math.max(trustedHandlers, this.#handlers * factor)
      this.#scale(factor)
    }
    this.#update()
  }

  /** Forgets the blocked time that was only presumed to be these handlers'. */
  forgetPresumed(): void {
    this.#presumedMs = 0
    this.#update()
  }

  #scale(factor: number): void {
    this.#claimedMs *= factor
    this.#presumedMs *= factor
  }

  #update(): void {
    const handlers = Math.max(1, this.#handlers)
    this.presumedMeanMs = this.#presumedMs / Math.max(handlers, this.#running)
    this.meanMs = this.#claimedMs / handlers + this.presumedMeanMs
  }
}

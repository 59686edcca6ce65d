/** The history is scaled down to this many handlers, or this much time, so that it follows changes. */
const handlersKept = 256
const keptMs = 400

/** The number of finished handlers from which the estimate is trusted. */
const trustedHandlers = 8

/** Half-life of an estimate that is not yet trusted. */
const untrustedHalfLifeMs = 500

/** A sample counts for at most this, or four times the estimate, because it may include a pause. */
const outlierMs = 100

/** Estimates how long one async handler of a method blocks the event loop. */
export class HandlerCost {
  meanMs = 0
  /** The part of `meanMs` that is only presumed. */
  presumedMeanMs = 0
  #handlers = 0
  #claimedMs = 0
  /** Blocked time that is only presumed to be these handlers'. */
  #presumedMs = 0
  #running = 1

  /** Records handlers that have finished, and the blocked time that they claimed. */
  finished(handlers: number, claimedMs: number): void {
    this.#handlers += handlers
    this.#claimedMs += Math.min(claimedMs, handlers * Math.max(outlierMs, 4 * this.meanMs))
    this.#update()
  }

  /** Records blocked time during which no handler finished, as when handlers compute and then wait. */
  sampled(presumedMs: number, running: number, elapsedMs: number): void {
    this.#presumedMs += Math.min(presumedMs, running * Math.max(outlierMs, 4 * this.meanMs))
    this.#running = Math.max(1, running)
    const totalMs = this.#claimedMs + this.#presumedMs
    if (this.#handlers < trustedHandlers) {
      // Long polls may not finish for minutes, so a wrong guess must fade without further samples.
      this.#scale(0.5 ** (Math.min(elapsedMs, outlierMs) / untrustedHalfLifeMs))
    } else {
      const excess = Math.min(1, handlersKept / this.#handlers, keptMs / totalMs)
      const factor = Math.max(excess, trustedHandlers / this.#handlers)
      this.#handlers = Math.max(trustedHandlers, this.#handlers * factor)
      this.#scale(factor)
    }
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

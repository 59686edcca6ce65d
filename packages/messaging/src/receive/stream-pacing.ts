import type { HandlerPacer } from './handler-pacer.ts'

/** Weight of a new sample of a stream's length. */
const smoothing = 1 / 8

/** The part of its timeout within which a new stream is expected to end. Later ones will slow it further. */
const timeoutShare = 2 / 3

/**
 * Paces the streams of one method. A step, which produces one item, counts as one async handler. Streams take
 * turns, so each one that is admitted beyond the node's capacity would delay all the others too.
 */
export class StreamPacing {
  readonly pacer: HandlerPacer
  /** Streams that are waiting to take a step. */
  waiting = 0
  #steps = 1

  constructor(pacer: HandlerPacer) {
    this.pacer = pacer
  }

  /** Whether a new stream is expected to end in time. */
  accepts(deadlineMs: number | null): boolean {
    if (deadlineMs === null || !this.pacer.isCpuBound) return true
    return this.waiting * this.#steps * this.pacer.costMs <= timeoutShare * deadlineMs
  }

  /** @param isComplete false if the stream was stopped, so that it would have taken more steps */
  ended(steps: number, isComplete: boolean): void {
    if (isComplete || steps > this.#steps) this.#steps += (steps - this.#steps) * smoothing
  }
}

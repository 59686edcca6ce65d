import type { HandlerPacer } from './handler-pacer.ts'
import { WaitEstimate } from './wait-estimate.ts'

/** Weight of a new sample of a stream's length. */
const smoothing = 1 / 8

/** Longer streams count as this long, so that subscriptions, which never end in time, are still admitted. */
const stepsMax = 64

/** The part of its timeout within which a new stream is expected to end. Later ones will slow it further. */
const timeoutShare = 2 / 3

/**
 * Paces the streams of one method. A step, which produces one item, counts as one async handler. Streams take
 * turns, so each one that is admitted beyond the node's capacity would delay all the others too.
 */
export class StreamPacing {
  readonly pacer: HandlerPacer
  readonly #estimate = new WaitEstimate()
  /** Streams that are waiting to take a step. */
  #waiting = 0
  #steps = 1
  #samples = 0

  constructor(pacer: HandlerPacer) {
    this.pacer = pacer
  }

  /** Whether a new stream is expected to end in time. */
  accepts(deadlineMs: number | null, nowMs: number): boolean {
    if (deadlineMs === null || !this.#estimate.isWarm(deadlineMs, nowMs)) return true
    // Steps that only wait are about to get a larger window.
    if (this.pacer.isInSlowStart && this.pacer.costMs < this.#estimate.intervalMs / 4) return true
    return this.#waiting * this.#steps * this.#estimate.intervalMs <= timeoutShare * deadlineMs
  }

  waitBegan(nowMs: number): void {
    if (this.#waiting++ === 0) this.#estimate.queueFilled(nowMs)
  }

  /** @param hasStepBegun false if the stream was stopped while it waited */
  waitEnded(hasStepBegun: boolean, nowMs: number): void {
    if (hasStepBegun) this.#estimate.finished(0, nowMs, true)
    if (--this.#waiting === 0) this.#estimate.queueEmptied(nowMs)
  }

  /** Cheap steps seldom wait, so each batch of them counts as one. Otherwise a fast stream would seem slow. */
  batchEnded(): void {
    this.#estimate.started()
  }

  /** @param hasTimedOut whether the stream was cut short, so that it needed more steps than it took */
  ended(steps: number, hasTimedOut: boolean): void {
    const needed = Math.min(stepsMax, hasTimedOut ? 2 * Math.max(steps, this.#steps) : steps)
    this.#samples += 1
    this.#steps += (needed - this.#steps) * Math.max(smoothing, 1 / this.#samples)
  }
}

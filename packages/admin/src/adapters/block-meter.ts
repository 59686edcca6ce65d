import { performance } from 'node:perf_hooks'

/** Sampling interval on a busy event loop. It can be coarse, because shorter delays are harmless. */
const sampleIntervalMs = 100

/** With more turns than this between two readings, a sampling timer is cheaper than timing each turn. */
const timedTurnsMax = 200

/**
 * Measures for how long the event loop is blocked, without waking an idle process.
 *
 * An unreferenced immediate runs whenever the loop turns for another reason, so it can time every turn of a
 * quiet loop. A busy loop is awake anyway, and is sampled by the lateness of a timer instead.
 */
export class BlockMeter {
  #immediate: NodeJS.Immediate | undefined
  #sampler: NodeJS.Timeout | null = null
  #turns = 0
  #longestMs = 0
  /** The start of the current turn in active time, or the next sample's due time while sampling. */
  #markMs = 0

  constructor() {
    this.#timeTurns()
  }

  /**
   * Returns the longest block since the previous call.
   *
   * @param isQuiet whether the event loop was mostly idle since then
   */
  read(isQuiet: boolean): number {
    const longestMs = Math.max(this.#longestMs, this.#takeElapsedMs())
    this.#longestMs = 0
    this.#turns = 0
    if (isQuiet && this.#sampler !== null) this.#timeTurns()
    return longestMs
  }

  close(): void {
    clearImmediate(this.#immediate)
    if (this.#sampler !== null) clearInterval(this.#sampler)
    this.#sampler = null
  }

  #timeTurns(): void {
    this.close()
    this.#markMs = activeMs()
    this.#immediate = setImmediate(this.#onTurn).unref()
  }

  readonly #onTurn = (): void => {
    this.#measure()
    this.#turns += 1
    if (this.#turns < timedTurnsMax) {
      this.#immediate = setImmediate(this.#onTurn).unref()
      return
    }
    this.#markMs = performance.now() + sampleIntervalMs
    this.#sampler = setInterval(this.#onSample, sampleIntervalMs).unref()
  }

  readonly #onSample = (): void => {
    this.#measure()
    this.#markMs = performance.now() + sampleIntervalMs
  }

  #measure(): void {
    this.#longestMs = Math.max(this.#longestMs, this.#takeElapsedMs())
  }

  #takeElapsedMs(): number {
    const nowMs = this.#sampler === null ? activeMs() : performance.now()
    const elapsedMs = nowMs - this.#markMs
    if (elapsedMs > 0) this.#markMs = nowMs
    return elapsedMs
  }
}

/** A clock that stops while the event loop waits for events. */
function activeMs(): number {
  return performance.now() - performance.nodeTiming.idleTime
}

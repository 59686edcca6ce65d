/** Bounds for how long a filter outlives the traffic that justified it. */
const creditMax = 512

/** The credit that the smallest filter needs. Each KiB needs one more. */
const priceMin = 8

/** A fetch takes a round trip, during which its lane waits. */
const fetchCost = 4

/** Counts, in messages, what a filter saves or would save on one lane, less what it costs. */
export class FilterCredit {
  #credit = 0
  /** Unwanted copies since the last filter. */
  #unwanted = 0

  get isSpent(): boolean {
    return this.#credit === 0
  }

  /** Each copy costs one, because with a filter it follows a batch of stubs. */
  copies(count: number): void {
    this.#change(-count)
  }

  /** Takes back the cost of a copy that a filter would have saved. */
  unwanted(): void {
    this.#unwanted += 1
    this.#change(2)
  }

  stubs(count: number): void {
    this.#change(count)
  }

  fetched(): void {
    this.#change(-fetchCost)
  }

  /** They count double while there is no filter, so that it does not switch back and forth. */
  announcements(count: number, hasFilter: boolean): void {
    this.#change(hasFilter ? -count : -2 * count)
  }

  /**
   * Whether to send a filter now. Each filter has to be earned anew.
   *
   * @param isRepeat whether few keys have changed since the last one
   */
  buys(filterBytes: number, isRepeat: boolean): boolean {
    const price = priceMin + (filterBytes >>> 10)
    if (this.#credit < price || this.#unwanted < (isRepeat ? 64 * price : price)) return false
    this.#unwanted = 0
    return true
  }

  #change(by: number): void {
    this.#credit = Math.max(0, Math.min(creditMax, this.#credit + by))
  }
}

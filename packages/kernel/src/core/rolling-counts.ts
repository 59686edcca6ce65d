/** Two counters over a sliding window of `windowMs`, divided into time slots. */
export class RollingCounts {
  readonly windowMs: number
  readonly #slotMs: number
  readonly #first: Float64Array
  readonly #second: Float64Array
  /** The number of the current slot, counted from time 0. */
  #slot = Number.NEGATIVE_INFINITY
  #slotEndsMs = Number.NEGATIVE_INFINITY
  /** The array index of the current slot. */
  #at = 0
  #sumFirst = 0
  #sumSecond = 0

  /** @param slots number of slots in the window, at least 2 */
  constructor(windowMs: number, slots: number) {
    this.windowMs = windowMs
    this.#slotMs = windowMs / slots
    this.#first = new Float64Array(slots)
    this.#second = new Float64Array(slots)
  }

  addFirst(nowMs: number): void {
    if (nowMs >= this.#slotEndsMs) this.#advance(nowMs)
    this.#sumFirst += 1
    this.#first[this.#at] = (this.#first[this.#at] as number) + 1
  }

  addSecond(nowMs: number): void {
    if (nowMs >= this.#slotEndsMs) this.#advance(nowMs)
    this.#sumSecond += 1
    this.#second[this.#at] = (this.#second[this.#at] as number) + 1
  }

  first(nowMs: number): number {
    this.#advance(nowMs)
    return this.#sumFirst
  }

  second(nowMs: number): number {
    this.#advance(nowMs)
    return this.#sumSecond
  }

  /** Expires old slots. Does nothing if the clock has moved backwards. */
  #advance(nowMs: number): void {
    const slot = Math.max(0, Math.floor(nowMs / this.#slotMs))
    if (slot <= this.#slot) return
    const { length } = this.#first
    const stale = Math.min(length, slot - this.#slot)
    for (let step = 0; step < stale; step++) {
      // Add `length`, because `slot - step` can be negative just after the clock starts.
      const at = (slot - step + length) % length
      this.#sumFirst -= this.#first[at] as number
      this.#sumSecond -= this.#second[at] as number
      this.#first[at] = 0
      this.#second[at] = 0
    }
    this.#slot = slot
    this.#slotEndsMs = (slot + 1) * this.#slotMs
    this.#at = slot % length
  }
}

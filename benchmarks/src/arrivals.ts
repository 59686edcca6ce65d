/** Counts the messages that arrive at a process. */
export class Arrivals {
  #count = 0
  #total = Number.POSITIVE_INFINITY
  #reached: () => void = () => undefined

  get count(): number {
    return this.#count
  }

  readonly one = (): void => {
    this.#count += 1
    if (this.#count === this.#total) this.#reached()
  }

  /** Resolves when so many have arrived since the start, with the time of the monotonic clock. */
  async all(total: number): Promise<bigint> {
    if (this.#count > total) throw new Error(`${this.#count - total} messages too many`)
    if (this.#count < total) {
      await new Promise<void>((resolve) => {
        this.#total = total
        this.#reached = resolve
      })
    }
    return process.hrtime.bigint()
  }
}

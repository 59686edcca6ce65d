/** The concurrency slots of an application. A running handler occupies one. */
export interface Slots {
  /** Lends a handler's slot to nested requests while the handler awaits an outgoing call. */
  lend(): void
  reclaim(): void
}

/** Tracks the outgoing calls of a running handler. */
export class CallingHandler {
  readonly #slots: Slots | null
  #calls = 0
  /** Whether the handler has finished. Calls that it makes afterwards do not count as nested. */
  isOver = false

  /** @param slots null if the handler has no slot to lend */
  constructor(slots: Slots | null) {
    this.#slots = slots
  }

  callBegan(): void {
    this.#calls += 1
    if (this.#calls === 1 && !this.isOver) this.#slots?.lend()
  }

  callEnded(): void {
    this.#calls -= 1
    if (this.#calls === 0 && !this.isOver) this.#slots?.reclaim()
  }

  readonly end = (): void => {
    if (this.#calls > 0 && !this.isOver) this.#slots?.reclaim()
    this.isOver = true
  }
}

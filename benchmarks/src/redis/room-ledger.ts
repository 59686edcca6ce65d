import { Arrivals } from '../arrivals.ts'
import type { RoomEvent } from './backend.ts'

/** Checks that the events of each room arrive once and in order. */
export class RoomLedger {
  readonly #arrivals = new Arrivals()
  readonly #lostAfterMs: number
  #problem: string | null = null

  constructor(lostAfterMs = 20_000) {
    this.#lostAfterMs = lostAfterMs
  }

  handlerFor(room: string): (event: RoomEvent) => void {
    let next = 0
    return ({ sequence }) => {
      if (sequence !== next)
        this.#problem ??= `${room} received event ${sequence} instead of ${next}`
      next += 1
      this.#arrivals.one()
    }
  }

  /**
   * Resolves when at least `total` events have arrived since the start.
   *
   * @throws if one is lost, repeated or out of order
   */
  async waitFor(total: number): Promise<void> {
    if (this.#problem === null && this.#arrivals.count < total) {
      const timeout = Promise.withResolvers<void>()
      const timer = setTimeout(timeout.resolve, this.#lostAfterMs)
      await Promise.race([this.#arrivals.all(total), timeout.promise])
      clearTimeout(timer)
    }
    if (this.#problem !== null) throw new Error(this.#problem)
    const { count } = this.#arrivals
    if (count < total) throw new Error(`only ${count} of ${total} events arrived`)
  }
}

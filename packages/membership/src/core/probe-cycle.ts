import type { Random } from '@nodosum/kernel'
import type { Entry } from './entry.ts'
import { isDown } from './member.ts'

/**
 * Round-robin probe order, reshuffled for each round (SWIM, section 4.3), which bounds the time to the first
 * probe of a dead member. A new member is inserted at a random position in the rest of the round.
 */
export class ProbeCycle {
  #order: Entry[] = []
  #at = 0
  readonly #random: Random

  constructor(random: Random) {
    this.#random = random
  }

  add(entry: Entry): void {
    const index = this.#random.integer(this.#at, this.#order.length)
    const moved = this.#order[index]
    this.#order[index] = entry
    if (moved !== undefined) this.#order.push(moved)
  }

  /** Returns the next active member, skipping those that have failed or left. */
  next(present: readonly Entry[]): Entry | undefined {
    for (let round = 0; round < 2; round += 1) {
      while (this.#at < this.#order.length) {
        const entry = this.#order[this.#at] as Entry
        this.#at += 1
        if (!isDown(entry.state)) return entry
      }
      this.#order = this.#random.shuffle([...present])
      this.#at = 0
    }
    return undefined
  }
}

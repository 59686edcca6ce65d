/** A node remembers the ids of at least this many handled jobs. */
export const handledMin = 65_536

/** The mask bit for an id that does not end in a digit. Other ids use bits 0 to 9. */
const wholeId = 10

/** The ids of the jobs that have succeeded on this node. If an ack is lost, the handler does not run again. */
export class SucceededJobs {
  readonly max: number = 2 * handledMin
  /**
   * Bit masks of ids. Ids are mostly consecutive, so ten ids that differ only in the last digit share
   * one entry. This keeps the map small; a large map would dominate the cost of this class.
   */
  #recent = new Map<string, number>()
  /** The previous `#recent` map, moved here when it became full. */
  #older: ReadonlyMap<string, number> = new Map()

  /** The number of entries. */
  get size(): number {
    return this.#recent.size + this.#older.size
  }

  has(id: string): boolean {
    const [group, bit] = entryOf(id)
    return (((this.#recent.get(group) ?? 0) | (this.#older.get(group) ?? 0)) & bit) !== 0
  }

  add(id: string): void {
    const [group, bit] = entryOf(id)
    const known = this.#recent.get(group)
    if (known === undefined && this.#recent.size === handledMin) {
      this.#older = this.#recent
      this.#recent = new Map()
    }
    this.#recent.set(group, (known ?? 0) | bit)
  }
}

function entryOf(id: string): [group: string, bit: number] {
  const digit = id.charCodeAt(id.length - 1) - 48
  return digit >= 0 && digit <= 9 ? [id.slice(0, -1), 1 << digit] : [id, 1 << wholeId]
}

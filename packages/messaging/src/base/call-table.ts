/** An in-flight call stored in a `CallTable`. */
export interface CallEntry {
  /** The sequence number of the call's frame. */
  sequence: number
  /** The next entry in the same bucket. Used only by the table. */
  next: this | null
}

const bucketsMin = 64

/**
 * A hash table of in-flight calls, keyed by sequence number.
 *
 * It avoids `Map` on purpose. Under constant insertion and deletion, a Map reallocates its backing table
 * every few dozen entries, and V8 links each old table to its successor. Once one table is promoted to the
 * old generation, all its successors survive minor GCs, along with every call they reference.
 */
export class CallTable<Entry extends CallEntry> {
  size = 0
  #buckets: (Entry | null)[] = new Array(bucketsMin).fill(null)

  add(entry: Entry): void {
    if (this.size >= this.#buckets.length) this.#grow()
    this.size += 1
    this.#put(entry)
  }

  get(sequence: number): Entry | null {
    let entry = this.#buckets[sequence & (this.#buckets.length - 1)] as Entry | null
    while (entry !== null && entry.sequence !== sequence) entry = entry.next
    return entry
  }

  /** Removes and returns an entry, or returns null if the sequence is not in the table. */
  take(sequence: number): Entry | null {
    const bucket = sequence & (this.#buckets.length - 1)
    let before: Entry | null = null
    let entry = this.#buckets[bucket] as Entry | null
    while (entry !== null && entry.sequence !== sequence) {
      before = entry
      entry = entry.next
    }
    if (entry === null) return null
    if (before === null) this.#buckets[bucket] = entry.next
    else before.next = entry.next
    entry.next = null
    this.size -= 1
    return entry
  }

  /** All entries, in no particular order. */
  all(): Entry[] {
    const all: Entry[] = []
    for (let entry of this.#buckets) for (; entry !== null; entry = entry.next) all.push(entry)
    return all
  }

  /** Removes all entries and returns them in sequence order. */
  clear(): Entry[] {
    const all = this.all()
    for (const entry of all) entry.next = null
    this.#buckets = new Array(bucketsMin).fill(null)
    this.size = 0
    return all.sort((a, b) => a.sequence - b.sequence)
  }

  #put(entry: Entry): void {
    const bucket = entry.sequence & (this.#buckets.length - 1)
    entry.next = this.#buckets[bucket] as Entry | null
    this.#buckets[bucket] = entry
  }

  #grow(): void {
    const all = this.all()
    this.#buckets = new Array(this.#buckets.length * 4).fill(null)
    for (const entry of all) this.#put(entry)
  }
}

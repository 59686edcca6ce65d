import { BloomFilter, filterBytesFor, filterHashesMax } from './bloom-filter.ts'
import type { KeyFilter } from './key-wire.ts'

/** A filter is shared by publishers until this share of its keys has changed. */
const staleShare = 1 / 8

/** The hashes of the keys that a node wants of one contract. */
export class WantedKeys {
  /** Counts the keys that were ever added, which orders them against the frames of a lane. */
  serial = 0
  readonly #counts = new Map<number, number>()
  /** Only for keys that some publisher's filter may have lacked. */
  readonly #additions = new Map<number, { readonly serial: number; readonly sinceMs: number }>()
  /** By topic id. */
  readonly #shapes = new Map<string, number>()
  #filter: KeyFilter | null = null
  #changes = 0

  get filterBytes(): number {
    return filterBytesFor(this.#counts.size)
  }

  /** Whether `filter` would return the same as last time. */
  isCurrent(filter: KeyFilter | null): boolean {
    const isFresh = this.#changes <= this.#counts.size * staleShare
    return filter !== null && filter === this.#filter && isFresh
  }

  /** Whether keys of this shape can be filtered. A topic keeps its first shape, on which sent filters rely. */
  claim(topicId: string, shape: number): boolean {
    if (!this.#shapes.has(topicId)) {
      this.#shapes.set(topicId, shape)
      this.#filter = null
    }
    return this.#shapes.get(topicId) === shape
  }

  /** Returns whether the key is new. */
  add(hash: number): boolean {
    const count = this.#counts.get(hash) ?? 0
    this.#counts.set(hash, count + 1)
    if (count > 0) return false
    this.serial += 1
    this.#changes += 1
    this.#filter?.hashes.add(hash)
    return true
  }

  /** Records that the key that was just added is owed no message that would have been read before this time. */
  owedSince(hash: number, sinceMs: number): void {
    this.#additions.set(hash, { serial: this.serial, sinceMs })
  }

  delete(hash: number): void {
    const count = this.#counts.get(hash) ?? 0
    if (count > 1) this.#counts.set(hash, count - 1)
    else if (this.#counts.delete(hash)) {
      this.#additions.delete(hash)
      this.#changes += 1
    }
  }

  /**
   * Whether a copy would have found one of these keys.
   *
   * @param arrivalMs when it would have arrived
   * @param serial its value when the lane had finished the frames before it
   */
  wants(hashes: readonly number[], arrivalMs: number, serial: number): boolean {
    for (const hash of hashes) {
      if (!this.#counts.has(hash)) continue
      const added = this.#additions.get(hash)
      if (added === undefined || added.serial <= serial || added.sinceMs <= arrivalMs) return true
    }
    return false
  }

  /** Makes the next filter exact. Deleted keys leave it in no other way. */
  discardFilter(): void {
    if (this.#changes > 0) this.#filter = null
  }

  /** Returns null if there are too many keys. */
  filter(): KeyFilter | null {
    if (this.#counts.size > filterHashesMax) return null
    if (this.isCurrent(this.#filter)) return this.#filter
    const hashes = new BloomFilter(new Uint8Array(this.filterBytes))
    for (const hash of this.#counts.keys()) hashes.add(hash)
    this.#changes = 0
    this.#filter = { shapes: [...this.#shapes.values()], hashes }
    return this.#filter
  }
}

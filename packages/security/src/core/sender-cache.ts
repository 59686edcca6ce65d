import { BoundedMap, invariant, type TableSizes } from '@nodosum/kernel/internal'

/** The state per sender: its derived key and its replay window. */
export interface KnownSender<Key> {
  readonly key: Key
  readonly window: ReplayWindow
}

/** The capacity of the map of evicted senders, as a multiple of `sendersMax`. */
export const evictedPerSender = 16

/**
 * An LRU cache of the replay windows of authenticated senders. On eviction, a sender's highest counter moves
 * to a second, larger map. If the sender returns, all counters up to that one count as seen. A replay can
 * therefore succeed only after 17 × `sendersMax` other senders with the gossip key have sent packets.
 */
export class SenderCache<Key> {
  readonly #known: BoundedMap<string, KnownSender<Key>>
  readonly #floors: BoundedMap<string, number>

  constructor(sendersMax: number) {
    this.#known = new BoundedMap(sendersMax)
    this.#floors = new BoundedMap(sendersMax * evictedPerSender)
  }

  countTables(tables: TableSizes): void {
    tables.add('packet_senders', this.#known)
    tables.add('forgotten_senders', this.#floors)
  }

  get size(): number {
    return this.#known.size
  }

  /** Looks up a sender without updating the LRU order. */
  find(sender: string): KnownSender<Key> | undefined {
    return this.#known.get(sender)
  }

  /** Creates a sender's window. Counters up to its last known highest counter count as seen. */
  newWindow(sender: string): ReplayWindow {
    return new ReplayWindow(this.#floors.get(sender) ?? 0)
  }

  /** Marks a sender as most recently used. Call it only after the packet is authenticated. */
  touch(sender: string, known: KnownSender<Key>): void {
    this.#floors.delete(sender)
    if (this.#known.isFull && !this.#known.has(sender)) this.#evictOldest()
    this.#known.setNewest(sender, known)
  }

  #evictOldest(): void {
    const [oldest] = this.#known
    if (oldest === undefined) return
    const [sender, { window }] = oldest
    this.#known.delete(sender)
    this.#floors.setNewest(sender, window.highest)
  }
}

/** The number of recent packet counters that the replay window tracks. */
export const replayWindowBits = 1_024

const words = replayWindowBits / 32

/**
 * Tracks which counters of one sender have been seen, in any order. Stores the highest counter and a bitmap
 * of the latest 1,024 counters. Older counters count as seen.
 */
export class ReplayWindow {
  readonly #bits = new Uint32Array(words)
  #highest: number

  /** @param floor counters up to this one count as seen */
  constructor(floor = 0) {
    this.#highest = floor
    this.#bits.fill(0xffff_ffff)
  }

  get highest(): number {
    return this.#highest
  }

  /** Returns whether the counter was seen or is older than the window. */
  seen(counter: number): boolean {
    if (counter > this.#highest) return false
    if (counter <= this.#highest - replayWindowBits) return true
    return (this.#word(counter) & this.#mask(counter)) !== 0
  }

  /** Marks a counter as seen. Call it only after the packet is authenticated. */
  mark(counter: number): void {
    invariant(
      Number.isSafeInteger(counter) && counter >= 0,
      'a counter must be a non-negative safe integer',
    )
    if (counter > this.#highest) this.#advance(counter)
    if (counter <= this.#highest - replayWindowBits) return
    this.#bits[this.#index(counter)] = this.#word(counter) | this.#mask(counter)
  }

  // The bitmap is a ring buffer, so the bits that new counters reuse must be cleared.
  #advance(counter: number): void {
    const steps = counter - this.#highest
    if (steps >= replayWindowBits) {
      this.#bits.fill(0)
    } else {
      for (let next = this.#highest + 1; next <= counter; next++) {
        this.#bits[this.#index(next)] = this.#word(next) & ~this.#mask(next)
      }
    }
    this.#highest = counter
  }

  #index(counter: number): number {
    return Math.floor((counter % replayWindowBits) / 32)
  }

  #word(counter: number): number {
    return this.#bits[this.#index(counter)] as number
  }

  #mask(counter: number): number {
    return 1 << (counter % 32)
  }
}

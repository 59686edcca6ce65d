import type { Clock } from '@nodosum/kernel'
import { catchRejection } from '@nodosum/kernel/internal'
import { invalid } from '../base/failure.ts'
import type { KeyedStateOptions, StateCounters } from './types.ts'

export interface Entry extends Expiring {
  readonly key: string
  value: unknown
  isLoaded: boolean
  /** Whether a call is loading or using the entry. */
  isLocked: boolean
  /** Whether the entry was invalidated while locked. */
  isStale: boolean
  /** Whether it is locked until `unload` has saved it. */
  isLeaving: boolean
  older: Entry | null
  newer: Entry | null
}

/** Saves the values of a state with `unload`. */
export interface Unloader {
  /** Takes a locked entry, and unlocks it once it is saved. */
  add(entry: Entry): void
  /** Saves the entry before the others, because a call is waiting for its key. */
  hurry(entry: Entry): void
  /** Reports an entry that must not be saved. */
  discarded(): void
}

/** How many entries beyond its limit a table holds while they are being saved. */
const excessMax = 1_024

/** An LRU table that never evicts a locked entry: only unlocked entries are in the recency list. */
export class EntryTable {
  readonly max: number
  readonly expiry: Expiry<Entry> | null
  locked = 0
  unloader: Unloader | null = null
  #leaving = 0
  readonly #entries = new Map<string, Entry>()
  readonly #counters: StateCounters
  #oldest: Entry | null = null
  #newest: Entry | null = null

  constructor(max: number, counters: StateCounters, expiry: Expiry<Entry> | null = null) {
    this.expiry = expiry
    this.max = max
    this.#counters = counters
  }

  get size(): number {
    return this.#entries.size
  }

  get(key: string): Entry | undefined {
    return this.#entries.get(key)
  }

  /** Like `get`, but first retires the entry if it has expired. */
  live(key: string): Entry | undefined {
    const entry = this.#entries.get(key)
    return entry !== undefined && this.#expire(entry) ? this.#entries.get(key) : entry
  }

  /** Retires an entry if it has expired and is not in use. Returns whether it did. */
  #expire(entry: Entry): boolean {
    if (entry.isLocked || !this.expiry?.hasPassed(entry.expiresAtMs)) return false
    this.retire(entry)
    this.#counters.expired += 1
    return true
  }

  /** Removes up to `limit` expired entries. Returns how many it has removed. */
  sweep(limit: number): number {
    let removed = 0
    while (removed < limit) {
      const entry = this.expiry?.takeExpired()
      if (entry === undefined) break
      // A locked entry gets a new time when its call ends.
      if (this.#expire(entry)) removed += 1
    }
    return removed
  }

  /** Whether an entry can be added without evicting a live one. */
  makeRoom(): boolean {
    return this.size - this.#leaving < this.max || this.sweep(1) === 1
  }

  keys(): Iterable<string> {
    return this.#entries.keys()
  }

  values(): Iterable<Entry> {
    return this.#entries.values()
  }

  /**
   * Adds an empty entry. Returns null if the table is full of locked entries.
   *
   * @param isUnsaved its value exists nowhere else, so it is added even then
   */
  add(key: string, isUnsaved = false): Entry | null {
    if (!isUnsaved && this.size >= this.max + excessMax) return null
    while (!this.makeRoom()) {
      if (this.#oldest === null && isUnsaved) break
      if (this.#oldest === null) return null
      this.retire(this.#oldest)
      this.#counters.evicted += 1
    }
    const entry: Entry = {
      key,
      value: undefined,
      isLoaded: false,
      isLocked: false,
      isStale: false,
      isLeaving: false,
      expiresAtMs: Infinity,
      heapIndex: -1,
      older: null,
      newer: null,
    }
    this.#entries.set(key, entry)
    this.#link(entry)
    return entry
  }

  lock(entry: Entry): void {
    this.#unlink(entry)
    entry.isLocked = true
    this.locked += 1
  }

  unlock(entry: Entry): void {
    entry.isLocked = false
    this.locked -= 1
    if (entry.isLeaving) this.#leaving -= 1
    if (entry.isLoaded && !entry.isStale && !entry.isLeaving) this.#link(entry)
    else this.#delete(entry)
  }

  /** Removes an unlocked entry whose value is current. With an unloader, it stays locked until that has saved it. */
  retire(entry: Entry): void {
    if (this.unloader === null) return this.remove(entry)
    this.lock(entry)
    entry.isLeaving = true
    this.#leaving += 1
    this.unloader.add(entry)
  }

  /** Retires the entries that are not in use. */
  retireAll(): void {
    while (this.#oldest !== null) this.retire(this.#oldest)
  }

  /** Lets go of an unlocked entry whose key has moved without its value. */
  abandon(entry: Entry): void {
    if (this.unloader === null) this.invalidate(entry)
    else this.retire(entry)
  }

  /** Removes an unlocked entry. */
  remove(entry: Entry): void {
    this.#unlink(entry)
    this.#delete(entry)
  }

  /** Discards an entry. A locked one stays until it is unlocked, so that it still excludes other calls. */
  invalidate(entry: Entry): void {
    if (this.unloader === null && this.#expire(entry)) return
    if (!entry.isStale) this.#counters.invalidated += 1
    if (!entry.isStale && entry.isLoaded) this.unloader?.discarded()
    if (entry.isLocked) entry.isStale = true
    else this.remove(entry)
  }

  invalidateWhere(matches: (entry: Entry) => boolean): void {
    for (const entry of this.#entries.values()) if (matches(entry)) this.invalidate(entry)
  }

  /** Discards all entries on the application's request, which is not a loss. */
  clear(): void {
    for (const entry of this.#entries.values()) {
      if (entry.isLocked) entry.isStale = true
      else this.remove(entry)
    }
  }

  #delete(entry: Entry): void {
    this.#entries.delete(entry.key)
    this.expiry?.delete(entry)
  }

  #link(entry: Entry): void {
    entry.older = this.#newest
    if (this.#newest === null) this.#oldest = entry
    else this.#newest.newer = entry
    this.#newest = entry
  }

  #unlink(entry: Entry): void {
    const { older, newer } = entry
    if (older === null) this.#oldest = newer
    else older.newer = newer
    if (newer === null) this.#newest = older
    else newer.older = older
    entry.older = null
    entry.newer = null
  }
}

const roundingMs = 2

interface Expiring {
  /** On the monotonic clock, so that setting the system time expires nothing. */
  expiresAtMs: number
  /** The position in the heap, or -1. */
  heapIndex: number
}

/**
 * Computes when entries expire, and keeps them in a binary heap by that time. Sampling would be cheaper, but
 * a full table has to find its only expired entry before it evicts a live one.
 */
export class Expiry<Item extends Expiring> {
  readonly #options: Pick<KeyedStateOptions<unknown>, 'expiresAt' | 'ttlMs'>
  readonly #clock: Clock
  readonly #heap: Item[] = []

  constructor(options: Pick<KeyedStateOptions<unknown>, 'expiresAt' | 'ttlMs'>, clock: Clock) {
    this.#options = options
    this.#clock = clock
  }

  /** Whether the time depends on the last use, which a new owner cannot tell from the value. */
  get hasTtl(): boolean {
    return this.#options.ttlMs !== undefined
  }

  /** Returns when a value that is used now expires. Throws if `expiresAt` does, or returns no time. */
  timeOf(value: unknown, leftMs: number = Infinity): number {
    const { expiresAt } = this.#options
    const atMs: unknown = expiresAt === undefined ? Infinity : expiresAt(value)
    if (typeof atMs !== 'number' || Number.isNaN(atMs)) {
      // A promise is refused, whatever its outcome.
      catchRejection(atMs, () => undefined)
      throw invalid('keyedState({ expiresAt }) must return milliseconds since 1970, or Infinity')
    }
    return (
      this.#clock.nowMs() +
      Math.min(atMs - this.#clock.wallMs(), leftMs, this.#options.ttlMs ?? Infinity)
    )
  }

  hasPassed(atMs: number): boolean {
    return atMs !== Infinity && atMs <= this.#clock.nowMs()
  }

  /** Removes and returns an item whose time has passed. */
  takeExpired(): Item | undefined {
    const first = this.#heap[0]
    if (first === undefined || !this.hasPassed(first.expiresAtMs)) return undefined
    this.delete(first)
    return first
  }

  set(item: Item, atMs: number): void {
    // The two clocks round separately, so an unchanged time comes out slightly different in each use.
    if (item.heapIndex >= 0 && atMs <= item.expiresAtMs && item.expiresAtMs - atMs < roundingMs)
      return
    item.expiresAtMs = atMs
    if (atMs === Infinity) this.delete(item)
    else this.#sift(item, item.heapIndex >= 0 ? item.heapIndex : this.#heap.push(item) - 1)
  }

  delete(item: Item): void {
    if (item.heapIndex < 0) return
    const last = this.#heap.pop() as Item
    if (last !== item) this.#sift(last, item.heapIndex)
    item.heapIndex = -1
  }

  #sift(item: Item, start: number): void {
    let at = start
    for (;;) {
      const parent = (at - 1) >> 1
      const left = 2 * at + 1
      const child = this.#timeAt(left + 1) < this.#timeAt(left) ? left + 1 : left
      const rises = at > 0 && this.#timeAt(parent) > item.expiresAtMs
      if (!rises && this.#timeAt(child) >= item.expiresAtMs) return this.#place(item, at)
      const next = rises ? parent : child
      this.#place(this.#heap[next] as Item, at)
      at = next
    }
  }

  #timeAt(index: number): number {
    return index < this.#heap.length ? (this.#heap[index] as Item).expiresAtMs : Infinity
  }

  #place(item: Item, index: number): void {
    this.#heap[index] = item
    item.heapIndex = index
  }
}

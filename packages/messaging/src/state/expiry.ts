import type { Clock } from '@nodosum/kernel'
import { catchRejection } from '@nodosum/kernel/internal'
import { invalid } from '../base/failure.ts'
import type { KeyedStateOptions } from './types.ts'

const roundingMs = 2

export interface Expiring {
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

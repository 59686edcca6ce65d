import type { Scheduler, TimerHandle } from '@nodosum/kernel'
import { loopMeterOf } from '@nodosum/kernel/internal'
import type { KeyPattern } from '../../contracts/topic-key.ts'
import type { WantedLabels } from '../../middleware/adapter-mark.ts'
import { BloomFilter, filterBytesFor, filterHashesMax } from './bloom-filter.ts'
import { hashOf, labelParts, patternHashOf, shapeOf, topicHashOf } from './key-hashes.ts'
import { encodeHashes, type KeyFilter } from './key-wire.ts'

/**
 * A copy might have taken this much longer in the network than its stub. The guarantee does not depend on it: a
 * message that is published after its key was added cannot seem to be older.
 */
const jitterMs = 50

/** The subscriber's end of one publisher's lane. */
export interface InterestedLane {
  unwanted(): void
  announce(hashes: Uint8Array): void
}

/** Follows what this node wants of one contract, and tells the publishers that have a filter of it. */
export class Interest {
  readonly keys: WantedKeys = new WantedKeys()
  /** Counts the turns that have added keys, each of which is a message to every publisher with a filter. */
  announcements = 0
  /** How long middleware last delayed a message on its way to an adapter. */
  middlewareMs = 0
  /** The newest lane of each publisher. */
  readonly lanes: Map<string, InterestedLane> = new Map()
  /** The lanes whose publishers have a filter. */
  readonly filtered: Set<InterestedLane> = new Set()
  readonly #scheduler: Scheduler
  /** Runs from the first filter on. Before it, there are no stubs. */
  #watch: TimerHandle | null = null
  #added: number[] = []
  #isAnnouncing = false
  #isClosed = false

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  /** Returns the hash of a subscription, which is the same on each call. */
  hashOf(topicId: string, parts: readonly string[], pattern: KeyPattern): number {
    const shape = shapeOf(topicId, parts)
    const hash = patternHashOf(shape, pattern)
    return hash !== null && this.keys.claim(topicId, shape) ? hash : topicHashOf(topicId)
  }

  add(hash: number): void {
    if (!this.keys.add(hash)) return
    const scheduler = this.#scheduler
    if (this.#watch !== null) {
      // A copy that waited in the socket or in middleware until now would still find this key.
      const waitedMs = loopMeterOf(scheduler).unreadMs() + this.middlewareMs + jitterMs
      this.keys.owedSince(hash, scheduler.nowMs() - waitedMs)
    }
    if (this.filtered.size > 0) this.#added.push(hash)
    if (this.#isAnnouncing || this.lanes.size === 0) return
    this.#isAnnouncing = true
    scheduler.immediate(this.#announce)
  }

  /** Call it before a publisher gets a filter. Returns false if the node has closed. */
  expectStubs(): boolean {
    if (!this.#isClosed) this.#watch ??= loopMeterOf(this.#scheduler).watch()
    return !this.#isClosed
  }

  close(): void {
    this.#isClosed = true
    this.#watch?.cancel()
    this.#watch = null
  }

  readonly #announce = (): void => {
    const hashes = encodeHashes(this.#added)
    this.#added = []
    this.#isAnnouncing = false
    this.announcements += 1
    if (hashes.length > 0) for (const lane of this.filtered) lane.announce(hashes)
  }
}

/** The labels that one subscription of an adapter wants. */
export class Labels implements WantedLabels {
  readonly #interest: Interest
  readonly #shape: number
  /** How often each hash was added. Null once the subscription has closed. */
  #counts: Map<number, number> | null = new Map()

  constructor(interest: Interest, topicId: string) {
    this.#interest = interest
    this.#shape = shapeOf(topicId, labelParts)
    // Filters then list the shape of another subscription's keys, which says nothing about this one.
    if (!interest.keys.claim(topicId, this.#shape)) this.#add(topicHashOf(topicId))
  }

  add(label: string): void {
    this.#add(hashOf(this.#shape, label))
  }

  delete(label: string): void {
    const hash = hashOf(this.#shape, label)
    const count = this.#counts?.get(hash) ?? 0
    if (count > 1) this.#counts?.set(hash, count - 1)
    else if (this.#counts?.delete(hash)) this.#interest.keys.delete(hash)
  }

  unwanted(from: string): void {
    this.#interest.lanes.get(from)?.unwanted()
  }

  close(): void {
    for (const hash of this.#counts?.keys() ?? []) this.#interest.keys.delete(hash)
    this.#counts = null
  }

  #add(hash: number): void {
    if (this.#counts === null) return
    const count = this.#counts.get(hash) ?? 0
    this.#counts.set(hash, count + 1)
    if (count === 0) this.#interest.add(hash)
  }
}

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

import type { Scheduler, TimerHandle } from '@nodosum/kernel'
import { loopMeterOf } from '@nodosum/kernel/internal'
import type { KeyPattern } from '../../contracts/topic-key.ts'
import type { WantedLabels } from '../../middleware/adapter-mark.ts'
import { hashOf, labelParts, patternHashOf, shapeOf, topicHashOf } from './key-hashes.ts'
import { encodeHashes } from './key-wire.ts'
import { WantedKeys } from './wanted-keys.ts'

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

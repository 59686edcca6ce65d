import type { MethodQueue } from './method-queue.ts'

/** The part of a shared limit that a method leaves to others that were crowded out within `crowdedForMs`. */
const reservedShare = 1 / 16
const crowdedForMs = 5_000

/**
 * Keeps a slow method from taking the whole of a limit that the user has set, which all methods share.
 * Until another method has found the limit reached, one method may use all of it.
 */
export class MethodReserve {
  readonly #queues: ReadonlyMap<string, MethodQueue>

  constructor(queues: ReadonlyMap<string, MethodQueue>) {
    this.#queues = queues
  }

  /** A method that was crowded out keeps its reserve for as long as its requests meet a backlog. */
  note(queue: MethodQueue, isLimitReached: boolean, nowMs: number): void {
    if (isLimitReached || nowMs - queue.crowdedMs < crowdedForMs) queue.crowdedMs = nowMs
  }

  /** Whether a method that has `used` of `max` may take one more. */
  allows(queue: MethodQueue, used: number, max: number, nowMs: number): boolean {
    if (used < max - Math.floor(max * reservedShare)) return true
    return !this.#hasOther(queue, (other) => nowMs - other.crowdedMs < crowdedForMs)
  }

  /** The running handlers may be waiting for a held request, which then needs a slot to go ahead. */
  keepsLastSlot(queue: MethodQueue, max: number): boolean {
    // Small limits reserve nothing, and a last request must not lose a whole round to the reserve.
    if (max * reservedShare < 1 || queue.size < 2) return false
    return this.#hasOther(queue, (other) => other.held > 0)
  }

  #hasOther(queue: MethodQueue, matches: (other: MethodQueue) => boolean): boolean {
    for (const other of this.#queues.values()) if (other !== queue && matches(other)) return true
    return false
  }
}

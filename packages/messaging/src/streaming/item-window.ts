/** The window with which a stream starts, and which a slow reader keeps. */
export const initialWindowItems = 64

/** A window lasts the reader this many times as long as it had to wait, so that the next wait hardly counts. */
const waitsCovered = 8

/** Shorter waits count as this long, because a coarse clock does not show them. */
const waitMinMs = 1

/** A window does not grow beyond the items that flow in this time, however long the producer was idle. */
const flowMaxMs = 1_000

/** Returns the items that the request of a stream grants. @param max the limit of its window */
export function firstGrant(max: number): number {
  return Math.min(max, initialWindowItems)
}

/**
 * How many items a producer may be ahead of its reader. Like a TCP receive window, it grows to fit the
 * reader's pace and the time that new items take to arrive. An empty buffer alone would prove nothing: it is
 * also what a slow reader finds if it blocks the event loop, and any reader if the producer is slow.
 */
export class ItemWindow {
  readonly #max: number
  #size: number
  /** The start of the current measurement, which spans at least one window of items. */
  #sinceMs: number
  #sinceItems = 0
  #waitedMs = 0
  #longestWaitMs = 0

  constructor(max: number, nowMs: number) {
    this.#max = max
    this.#size = firstGrant(max)
    this.#sinceMs = nowMs
  }

  get size(): number {
    return this.#size
  }

  /** Call when the reader wants an item and none is buffered. @param takenItems the total read so far */
  emptied(takenItems: number, nowMs: number): void {
    const items = takenItems - this.#sinceItems
    if (items < this.#size) return
    const elapsedMs = nowMs - this.#sinceMs
    const readingMs = Math.max(0, elapsedMs - this.#waitedMs)
    // The longest wait is left out, because a window that is too small causes it.
    const flowingMs = Math.max(0, elapsedMs - this.#longestWaitMs)
    const coveredMs = waitsCovered * Math.max(waitMinMs, this.#waitedMs)
    const wanted = Math.floor(items * Math.min(coveredMs / readingMs, flowMaxMs / flowingMs))
    this.#size = Math.min(this.#max, Math.max(this.#size, wanted))
    this.#sinceMs = nowMs
    this.#sinceItems = takenItems
    this.#waitedMs = 0
    this.#longestWaitMs = 0
  }

  /** Call when the reader's wait has ended. */
  waited(waitMs: number): void {
    this.#waitedMs += waitMs
    this.#longestWaitMs = Math.max(this.#longestWaitMs, waitMs)
  }
}

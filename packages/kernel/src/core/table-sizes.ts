/** Usage of all bounded collections of one kind. */
export interface TableSize {
  /** Total number of entries. */
  readonly entries: number
  /** Utilization of the fullest collection, from 0 to 1. */
  readonly fullest: number
}

/** Aggregates a node's bounded collections by kind, such as the queues of all lanes. */
export class TableSizes {
  readonly #kinds = new Map<string, { entries: number; fullest: number }>()

  /** @param table a `BoundedMap`, a `BoundedQueue`, or any object with `size` and `max` */
  add(kind: string, { size, max }: { readonly size: number; readonly max: number }): void {
    const used = size === 0 ? 0 : size / max
    const known = this.#kinds.getOrInsert(kind, { entries: 0, fullest: 0 })
    known.entries += size
    known.fullest = Math.max(known.fullest, used)
  }

  snapshot(): Record<string, TableSize> {
    return Object.fromEntries(this.#kinds)
  }
}

/** Maximum operations in flight. More would only wait at the voters, time out there and be sent again. */
const runningMax = 256

export interface QueuedOperation {
  readonly key: string
  /** Urgent operations, such as lease renewals, get the next free slot. */
  readonly isUrgent: boolean
  begin(): void
}

/** Limits the operations in flight, and runs one per register: concurrent ones would preempt each other. */
export class OperationQueue {
  readonly #byKey = new Map<string, Set<QueuedOperation>>()
  readonly #urgent = new Set<QueuedOperation>()
  readonly #ordinary = new Set<QueuedOperation>()
  readonly #running = new Set<QueuedOperation>()
  #isStarting = false

  add(operation: QueuedOperation): void {
    this.#advance(this.#byKey.getOrInsert(operation.key, new Set()).add(operation))
  }

  remove(operation: QueuedOperation): void {
    const queue = this.#byKey.get(operation.key)
    if (queue === undefined) return
    for (const set of [queue, this.#urgent, this.#ordinary, this.#running]) set.delete(operation)
    if (queue.size === 0) this.#byKey.delete(operation.key)
    this.#advance(queue)
  }

  #advance([first]: ReadonlySet<QueuedOperation>): void {
    if (first !== undefined && !this.#running.has(first)) {
      const waiting = first.isUrgent ? this.#urgent : this.#ordinary
      waiting.add(first)
    }
    // An operation can end within `begin`. Recursing for each would overflow the stack.
    if (this.#isStarting) return
    this.#isStarting = true
    while (this.#running.size < runningMax) {
      const waiting = this.#urgent.size > 0 ? this.#urgent : this.#ordinary
      const [next] = waiting
      if (next === undefined) break
      waiting.delete(next)
      this.#running.add(next)
      next.begin()
    }
    this.#isStarting = false
  }
}

import type { NodeId } from '@nodosum/kernel'

/** A waiter asks again at each of its polls, once a second. */
const keptMs = 2_000
/** Awaited jobs per sender. Their waiters ask again for those beyond it. */
const idsMax = 4_096

/** Asks a worker for the slots of its waiting handlers, on behalf of awaited jobs. */
export interface BorrowRequest {
  readonly kind: 'borrow'
  readonly application: string
  readonly method: string
  /** Message ids. */
  readonly ids: readonly string[]
  /** The jobs have at least this priority. */
  readonly priority: number
  /** The node whose own store has the jobs, or null for a shared store. */
  readonly holder: NodeId | null
}

/** The awaited jobs that one sender can claim. */
export interface Borrower {
  /** Each with the end of its request, earliest first. */
  readonly ids: Map<string, number>
  /** The lowest of the recent requests, because a claim takes the first awaited jobs, whichever a slot was lent for. */
  priorityMin: number
  priorityUntilMs: number
}

/**
 * The awaited jobs of one application that may have the slot of a handler that is itself waiting. Each request is
 * good for one slot per job, and that slot only for a job of their priority. Otherwise the loans would admit a whole
 * backlog of parents.
 */
export class SlotLoans {
  /** By sender. Null stands for any. */
  readonly #borrowers = new Map<NodeId | null, Borrower>()

  get isEmpty(): boolean {
    return this.#borrowers.size === 0
  }

  add(sender: NodeId | null, { ids, priority }: BorrowRequest, nowMs: number): void {
    this.expire(nowMs)
    const untilMs = nowMs + keptMs
    const borrower = this.#borrowers.getOrInsert(sender, {
      ids: new Map<string, number>(),
      priorityMin: priority,
      priorityUntilMs: untilMs,
    })
    for (const given of ids) {
      const id = String(given).slice(0, 64)
      borrower.ids.delete(id)
      if (borrower.ids.size < idsMax) borrower.ids.set(id, untilMs)
    }
    if (priority > borrower.priorityMin && nowMs < borrower.priorityUntilMs) return
    borrower.priorityMin = priority
    borrower.priorityUntilMs = untilMs
  }

  /** Returns those whose jobs this sender may have. */
  of(sender: NodeId): Borrower | undefined {
    const own = this.#borrowers.get(sender)
    return own?.ids.size ? own : this.#borrowers.get(null)
  }

  /** Call when slots have been lent. */
  use({ ids }: Borrower, count: number): void {
    const left = ids.size - count
    for (const id of ids.keys()) {
      if (ids.size <= left) return
      ids.delete(id)
    }
  }

  expire(nowMs: number): void {
    for (const [sender, { ids, priorityUntilMs }] of this.#borrowers) {
      for (const [id, untilMs] of ids) {
        if (untilMs > nowMs) break
        ids.delete(id)
      }
      if (ids.size === 0 && priorityUntilMs <= nowMs) this.#borrowers.delete(sender)
    }
  }
}

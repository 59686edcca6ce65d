import { type Limit, messagingLimit } from '../base/limit.ts'

/** Load-shedding priority under memory pressure: `bulk` is shed first, then `interactive`, never `control`. */
export type Importance = 'control' | 'interactive' | 'bulk'

/** Memory held by in-flight work, and the resulting load shedding. */
export interface MemorySnapshot {
  readonly heldBytes: number
  readonly maxBytes: number
  /** The traffic currently being shed: nothing, bulk, or everything except control. */
  readonly sheds: 'nothing' | 'bulk' | 'interactive'
  /** Number of calls rejected with `MEMORY_PRESSURE`. */
  readonly refused: number
  /** Number of times a message lane was paused because memory was low. */
  readonly held: number
}

/** Bulk work is shed once this fraction of the budget is used. */
const bulkShare = 0.75

/** Counts the memory of queued sends, requests awaiting a reply, and queued or running incoming calls. */
export class MemoryBudget {
  readonly maxBytes: number
  refused = 0
  held = 0
  #heldBytes = 0
  readonly #waiting = new Set<() => void>()
  #isWaking = false

  constructor(maxBytes: number) {
    this.maxBytes = maxBytes
  }

  /** A description of the current memory usage, for error messages. */
  get description(): string {
    return `in-flight work is holding ${this.#heldBytes} bytes`
  }

  get limit(): Limit {
    return messagingLimit('memoryBytesMax', this.maxBytes)
  }

  /** Whether work of this priority is currently being shed. */
  isShortFor(importance: Importance): boolean {
    if (importance === 'control') return false
    const share = importance === 'bulk' ? bulkShare : 1
    return this.#heldBytes >= this.maxBytes * share
  }

  take(bytes: number): void {
    this.#heldBytes += bytes
  }

  give(bytes: number): void {
    this.#heldBytes -= bytes
    if (this.#waiting.size === 0 || this.#isWaking) return
    this.#isWaking = true
    // Resume one waiter at a time, because each may use up the freed memory.
    for (const resume of this.#waiting) {
      if (this.isShortFor('bulk')) break
      this.#waiting.delete(resume)
      resume()
    }
    this.#isWaking = false
  }

  /** Calls `resume` once, as soon as bulk work is accepted again. */
  whenBulkResumes(resume: () => void): void {
    this.held += 1
    this.#waiting.add(resume)
  }

  forget(resume: () => void): void {
    this.#waiting.delete(resume)
  }

  snapshot(): MemorySnapshot {
    const sheds = (['interactive', 'bulk'] as const).find((one) => this.isShortFor(one))
    const { maxBytes, refused, held } = this
    return { heldBytes: this.#heldBytes, maxBytes, sheds: sheds ?? 'nothing', refused, held }
  }
}

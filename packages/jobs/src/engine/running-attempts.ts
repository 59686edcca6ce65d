import type { StoredMessage } from '@nodosum/kernel'
import type { Slot } from './workers.ts'

export interface HeldAttempt {
  readonly message: StoredMessage
  readonly slot: Slot | undefined
  /** On the monotonic clock. */
  readonly startedMs: number
  /** Set once the job is back in a shared store, or in the store of another node. */
  isGivenUp: boolean
  /** Set once another node has taken the claim over. */
  isClaimLost?: true
  index: number
}

/**
 * The attempts whose outcome this node is waiting for. A `Map` would move every job into V8's old generation,
 * because each table that it outgrows keeps its entries and points to the next (6 % in benchmark `h2-stored-64`).
 */
export class RunningAttempts {
  readonly #attempts: HeldAttempt[] = []

  /** In no particular order. */
  get all(): readonly HeldAttempt[] {
    return this.#attempts
  }

  add(message: StoredMessage, slot: Slot | undefined, startedMs = 0): HeldAttempt {
    const attempt = { message, slot, startedMs, isGivenUp: false, index: this.#attempts.length }
    this.#attempts.push(attempt)
    return attempt
  }

  /** Call once for each attempt. */
  remove(attempt: HeldAttempt): void {
    const last = this.#attempts.pop() as HeldAttempt
    if (last === attempt) return
    last.index = attempt.index
    this.#attempts[last.index] = last
  }

  find(message: StoredMessage): HeldAttempt | undefined {
    return this.#attempts.find((attempt) => attempt.message === message)
  }
}

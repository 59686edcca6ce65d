import { wireLimits } from '../wire/limits.ts'
import type { Timer } from './timers.ts'

/**
 * Returns Lifeguard's suspicion timeout, `max(min, max - (max - min) * ln(c + 1) / ln(k + 1))`, given c of k
 * required confirmations. Returns `min` if no other member could confirm the suspicion.
 */
export function suspicionTimeoutMs(
  { minMs, maxMs }: { readonly minMs: number; readonly maxMs: number },
  confirmations: number,
  needed: number,
): number {
  if (needed < 1) return minMs
  const share = Math.log(confirmations + 1) / Math.log(needed + 1)
  return Math.max(minMs, maxMs - (maxMs - minMs) * share)
}

/** Caps the confirmations at the number of members other than the suspect and its first accuser. */
export function confirmationsNeeded(asked: number, clusterSize: number): number {
  return Math.max(0, Math.min(asked, clusterSize - 2))
}

/** The suspicion of one member: its accusers and its deadline. */
export class Suspicion {
  readonly startedMs: number
  /** Whether anti-entropy has reported the member as failed. */
  isReportedDown = false
  /** Whether another node has declared the member failed, and this node doubts it. */
  isDeclaredFailed = false
  /** Whether a probe by this node has failed too. */
  isProbeFailed = false
  /** Whether the deadline has passed, and the suspicion continues because the member seems only slow. */
  isExtended = false
  /** How long the suspicion may last because of the signs of overload seen since it began. */
  allowedMs = 0
  /** Whether the minimum timeout applies regardless of confirmations. */
  isShortened = false
  /** Time added to the deadline because this process stalled and could not receive a refutation. */
  graceMs = 0
  /** When this node last reported the member's traffic to its watchers. */
  witnessedMs: number
  readonly #timer: Timer
  #accusers: readonly number[]

  constructor(startedMs: number, accusers: readonly number[], timer: Timer) {
    this.startedMs = startedMs
    this.witnessedMs = startedMs
    this.#accusers = accusers.slice(0, wireLimits.accusers)
    this.#timer = timer
  }

  /** Hashed ids of the members that suspect this member because their probes of it failed. */
  get accusers(): readonly number[] {
    return this.#accusers
  }

  /** Adds accusers, up to four. Returns true if one is new. */
  confirm(accusers: readonly number[]): boolean {
    const before = this.#accusers
    for (const accuser of accusers) {
      if (this.#accusers.length >= wireLimits.accusers) break
      if (!this.#accusers.includes(accuser)) this.#accusers = [...this.#accusers, accuser]
    }
    return this.#accusers !== before
  }

  /**
   * Sets the deadline, but never earlier than now. A new accuser can shorten the timeout, and a deadline in
   * the past would look like a stall of this process.
   */
  arm(nowMs: number, timeoutMs: number): void {
    this.#timer.set(Math.max(nowMs, this.startedMs + timeoutMs + this.graceMs))
  }

  armAt(dueMs: number): void {
    this.#timer.set(dueMs)
  }

  end(): void {
    this.#timer.cancel()
  }
}

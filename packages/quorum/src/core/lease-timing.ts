import type { NodeId } from '@nodosum/kernel'
import { encodeLease, isLockKey, type LeaseRecord } from './lease-record.ts'
import { isSameWrite, type Versioned } from './voter.ts'

/** Safety margin for clock drift between machines. */
export const driftFactor = 1.1

/**
 * Decides when another holder's lease has expired, without comparing clocks: the last renewal must be older
 * than the lease duration. The holder starts its timer before it sends a renewal, so it always gives up the
 * lock first.
 */
export class LeaseExpiry {
  #seen: Versioned | null = null
  #sinceMs = 0

  /**
   * Returns the time until the lease expires; 0 once it has.
   *
   * @param ageMs how long a voter has had this renewal; 0 if no voter reported it
   */
  waitMs(lease: LeaseRecord, current: Versioned, ageMs: number, nowMs: number): number {
    const isKnown = this.#seen !== null && isSameWrite(this.#seen, current)
    this.#seen = current
    this.#sinceMs = Math.min(isKnown ? this.#sinceMs : nowMs, nowMs - ageMs)
    return Math.max(0, this.#sinceMs + lease.leaseMs * driftFactor - nowMs)
  }
}

/**
 * Tracks how long a voter has stored each lease renewal, by its monotonic clock. With that age, a new caller
 * does not have to watch the lock for a full lease. Holds at most one entry per register.
 */
export class LeaseAges {
  readonly #acceptedMs = new Map<string, number>()

  /** @param startedMs when the votes were read from disk; they are at least that old */
  constructor(votes: Iterable<readonly [string, Versioned]>, startedMs: number) {
    for (const [key, vote] of votes) this.accepted(key, undefined, vote, startedMs)
  }

  get size(): number {
    return this.#acceptedMs.size
  }

  keys(): readonly string[] {
    return [...this.#acceptedMs.keys()]
  }

  clear(): void {
    this.#acceptedMs.clear()
  }

  accepted(key: string, before: Versioned | undefined, next: Versioned, nowMs: number): void {
    if (!isLockKey(key)) return
    if (next.value === null) this.#acceptedMs.delete(key)
    // Readers write the same renewal back, which must not extend the lease.
    else if (before?.value == null || !isSameWrite(before, next)) this.#acceptedMs.set(key, nowMs)
  }

  /** Returns the age of the last lease renewal, or undefined if the register holds no lease. */
  ageMs(key: string, { value }: Versioned, nowMs: number): number | undefined {
    if (value === null || !isLockKey(key)) return undefined
    return Math.floor(nowMs - (this.#acceptedMs.get(key) ?? nowMs))
  }
}

/** Claim id of the placeholder lease for an unknown holder. */
export const graceClaim = 'grace'

/**
 * Protects locks after the voters have lost their disks, when an earlier holder may still be running. A voter
 * reports each never-written lock as held by an unknown node since the bootstrap, with the epoch as its
 * version. Callers of any Nodosum version then wait for that lease to expire, and fencing tokens continue
 * from the epoch.
 */
export class LockGrace {
  readonly #leaseMs: number
  readonly #sinceMs: number
  #isEnded = false

  /** @param sinceMs a time after the history was bootstrapped */
  constructor(leaseMs: number, sinceMs: number) {
    this.#leaseMs = leaseMs
    this.#sinceMs = sinceMs
  }

  /** Ends the grace period early, when no earlier holder can exist. */
  end(): void {
    this.#isEnded = true
  }

  isOver(nowMs: number): boolean {
    return this.#isEnded || nowMs - this.#sinceMs >= this.#leaseMs * driftFactor
  }

  unwrittenLock(epoch: number, nowMs: number): Versioned & { readonly ageMs: number } {
    const lease = { holder: '' as NodeId, claim: graceClaim, token: epoch, sinceMs: 0 }
    return {
      version: epoch,
      value: this.isOver(nowMs) ? null : encodeLease({ ...lease, leaseMs: this.#leaseMs }),
      writers: [],
      ageMs: Math.floor(nowMs - this.#sinceMs),
    }
  }
}

import type { Settlement, StoredMessage, TimerHandle } from '@nodosum/kernel'
import type { OutboxDependencies } from '../ports.ts'
import { type ClaimedJob, expectedRow } from './job-state.ts'

/** A lease expiry that never arrives. It exceeds any Date, so it is never mistaken for a due time. */
const neverMs = Number.MAX_SAFE_INTEGER

const renewalsPerLease = 3
/** A renewal also finds the jobs that were stopped, which a long lease must not delay. */
const renewalIntervalMaxMs = 10_000

interface LeaseDependencies extends Pick<OutboxDependencies, 'store' | 'scheduler'> {
  /** Returns milliseconds since the Unix epoch. */
  nowMs(): number
  onError(error: unknown): void
}

/** Renews the claims on in-flight messages, so that other nodes that share the store do not take them. */
export class Lease {
  /** Whether other nodes can claim a message whose lease has expired. */
  readonly isShared: boolean
  /** Called when another node has taken over a message in flight, or has completed it. */
  onLost: ((message: StoredMessage) => void) | null = null
  readonly #durationMs: number
  readonly #dependencies: LeaseDependencies
  readonly #held = new Set<StoredMessage>()
  /** The latest lease expiry that a renewal may have written, by payload, which copies of a message share. */
  readonly #renewedUntilMs = new WeakMap<Uint8Array, number>()
  #timer: TimerHandle | null = null
  /** Consecutive renewals that have not succeeded. */
  #unconfirmed = 0
  /** The expiry that the last successful renewal has written. */
  #confirmedUntilMs = 0
  #isRenewing = false

  constructor(dependencies: LeaseDependencies) {
    const { store } = dependencies
    this.#dependencies = dependencies
    this.isShared = store.shared !== null
    this.#durationMs = store.shared?.leaseMs ?? neverMs
  }

  /** Whether two renewals in a row are unconfirmed, so that the leases may end before the next. */
  get isLapsing(): boolean {
    return this.#held.size > 0 && this.#unconfirmed >= renewalsPerLease - 1
  }

  /** Returns the expiry of a lease that is acquired or renewed now. */
  untilMs(nowMs: number): number {
    return this.isShared ? nowMs + this.#durationMs : neverMs
  }

  /** Settles a message that this node has claimed. Returns false if the message is gone or was reclaimed. */
  settle(message: ClaimedJob, settlement: Settlement): Promise<boolean> {
    const { position, payload, dueMs } = message
    const untilMs = this.#renewedUntilMs.get(payload) ?? dueMs
    const claim = expectedRow(message, untilMs, settlement.kind !== 'delivered' && this.isShared)
    return this.#dependencies.store.settle(
      position,
      // Every job is acked, and a literal is cheaper than a spread (benchmark `h2-stored-64`).
      settlement.kind === 'delivered'
        ? { kind: 'delivered', claim, precedesClaim: settlement.precedesClaim }
        : { ...settlement, claim },
    )
  }

  /** Renews the lease of a message until `work` settles. */
  renewDuring<Result>(message: StoredMessage, work: Promise<Result>): Promise<Result> {
    if (!this.isShared) return work
    this.#held.add(message)
    this.#renewLater()
    return work.finally(() => this.#held.delete(message))
  }

  /** Cancels the renewal timer. Call it when no message is in flight. */
  close(): void {
    this.#timer?.cancel()
  }

  #renewLater(): void {
    if (this.#timer !== null || this.#held.size === 0) return
    const { scheduler, nowMs, onError } = this.#dependencies
    const delayMs = Math.min(renewalIntervalMaxMs, this.#durationMs / renewalsPerLease)
    this.#timer = scheduler.after(delayMs, () => {
      this.#timer = null
      this.#renewAll(this.untilMs(nowMs())).catch(onError)
      this.#renewLater()
    })
  }

  async #renewAll(dueMs: number): Promise<void> {
    const { shared } = this.#dependencies.store
    const held = [...this.#held]
    this.#unconfirmed = held.length === 0 ? 0 : this.#unconfirmed + 1
    // A node that examines a lapsed lease extends it, so from now on only the attempt identifies the claim.
    for (const { payload } of held) this.#renewedUntilMs.set(payload, neverMs)
    if (this.#isRenewing || held.length === 0) return
    this.#isRenewing = true
    try {
      const contested = held.filter((message) => this.#isContested(message)).map(({ id }) => id)
      const taken = new Set(await shared?.queues.renew(held, dueMs, contested))
      this.#confirmedUntilMs = dueMs
      this.#unconfirmed = 0
      // A message that this node has acked meanwhile is no longer held.
      for (const message of held) {
        if (taken.has(message.id) && this.#held.delete(message)) this.onLost?.(message)
      }
    } finally {
      this.#isRenewing = false
    }
  }

  /**
   * Whether the job may have an earlier attempt, or a later one because the lease has lapsed. Otherwise a missing row
   * was lost by the database, as in a failover, and this attempt is all that is left of the job.
   */
  #isContested({ attempts, failures, dueMs }: StoredMessage): boolean {
    const hasLapsed = this.#dependencies.nowMs() >= Math.max(dueMs, this.#confirmedUntilMs)
    return attempts > 1 || failures.length > 0 || hasLapsed
  }
}

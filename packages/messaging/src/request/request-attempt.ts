import { isNodosumError, type NodeId } from '@nodosum/kernel'
import { declaredCause } from '../base/failure.ts'
import type { Attempt, OutboundRequests } from '../links/outbound-requests.ts'
import type { BreakerWindow } from '../policy/method-breaker.ts'
import type { RequestBreaker } from '../policy/request-breaker.ts'
import type { MethodLoad } from '../routing/node-load.ts'
import type { CountOutcome } from '../stats/canary-counters.ts'

/** A timeout that fires later than this shows that the caller's own event loop was blocked. */
const timerLagMaxMs = 250

/** The request, as its attempts see it. */
export interface AttemptOwner
  extends Pick<Attempt, 'isNested' | 'method' | 'beganMs' | 'failsOver'> {
  answered(attempt: RequestAttempt, reply: unknown): void
  failed(attempt: RequestAttempt, error: unknown): void
  overdue(attempt: RequestAttempt): void
}

/** One attempt of a request, from the choice of its node to its outcome. */
export class RequestAttempt implements Attempt {
  sequence = 0
  next: this | null = null
  untilMs = 0
  timeoutMs = 0
  sentMs = 0
  node: NodeId | null = null
  /** Null until the attempt is sent. */
  lane: OutboundRequests | null = null
  /** Null for an untyped call. */
  load: MethodLoad | null = null
  breaker: RequestBreaker | null = null
  window: BreakerWindow | null = null
  /** Null unless a canary is being analysed. */
  count: CountOutcome | null = null
  isOver = false
  readonly #request: AttemptOwner

  constructor(request: AttemptOwner) {
    this.#request = request
  }

  get isNested(): boolean {
    return this.#request.isNested
  }

  get method(): string | null {
    return this.#request.method
  }

  get beganMs(): number {
    return this.#request.beganMs
  }

  failsOver(wasSent: boolean): boolean {
    return this.#request.failsOver(wasSent)
  }

  answered(reply: unknown): void {
    this.#request.answered(this, reply)
  }

  failed(error: unknown): void {
    if (!this.isOver) this.#request.failed(this, error)
  }

  overdue(): void {
    this.#request.overdue(this)
  }

  /**
   * Reports the outcome to the circuit breaker and to load balancing.
   *
   * @param error null after a reply
   */
  end(error: unknown, isNamed: boolean, nowMs: number): void {
    const { lane, sentMs, timeoutMs } = this
    if (!this.isOver) this.load?.add(-1)
    this.isOver = true
    // If this node's event loop was blocked, the reply may have arrived in time and still be unread.
    const wasBlocked = lane !== null && error !== null && nowMs > sentMs + timeoutMs + timerLagMaxMs
    if (this.window !== null)
      this.breaker?.ended(this.window, wasBlocked ? undefined : error, nowMs)
    if (lane === null || isNamed) return
    const code = error !== null && isNodosumError(error) ? error.code : null
    // A node that lacks one method is as good as any for the others.
    if (code === 'ERR_NODOSUM_CANCELLED' || code === 'ERR_NODOSUM_NO_HANDLER') return
    // An overloaded node rejects quickly, but would not have replied within the timeout.
    this.recordCost(
      code === 'ERR_NODOSUM_OVERLOAD' ? timeoutMs : nowMs - sentMs,
      error !== null && declaredCause(error) === null,
      nowMs,
    )
  }

  recordCost(latencyMs: number, hasFailed: boolean, nowMs: number): void {
    this.lane?.cost.record(latencyMs, hasFailed, nowMs)
    this.load?.cost.record(latencyMs, hasFailed, nowMs)
  }
}

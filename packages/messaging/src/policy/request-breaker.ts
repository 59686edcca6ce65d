import { type Clock, isNodosumError, NodosumError, type Random } from '@nodosum/kernel'
import { CircuitBreaker } from '@nodosum/kernel/breaker'
import type { ApplicationOptions } from '../options.ts'
import { ErrorBudget } from './error-budget.ts'

/** The settings of a request circuit breaker and its error budget. */
export type RequestBreakerSettings = Pick<
  ApplicationOptions,
  Extract<keyof ApplicationOptions, `breaker${string}` | `errorBudget${string}`>
>

/** The state of one breaker. */
export interface RequestBreakerSnapshot {
  readonly peer: string
  /** `half-open`: the pause has elapsed, and one trial request is allowed. */
  readonly state: 'closed' | 'open' | 'half-open'
  /** Number of times the breaker has opened. */
  readonly opened: number
  /** Milliseconds until the next request is allowed; 0 when it is allowed now. */
  readonly retryAfterMs: number
  /** Code of the failure that opened the breaker; null while it is closed. */
  readonly lastError: string | null
}

const unanswered: ReadonlySet<string> = new Set([
  'ERR_NODOSUM_REQUEST_TIMEOUT',
  'ERR_NODOSUM_DELIVERY_UNKNOWN',
])

/**
 * Errors that count as a response, and so do not open the breaker. An overloaded node rejects excess requests
 * immediately and keeps working on the rest, so an open breaker would only leave it idle.
 */
const answered: ReadonlySet<string> = new Set([
  'ERR_NODOSUM_OVERLOAD',
  'ERR_NODOSUM_MEMORY_PRESSURE',
  'ERR_NODOSUM_REMOTE_ERROR',
  'ERR_NODOSUM_NO_HANDLER',
  'ERR_NODOSUM_ACL_DENIED',
  'ERR_NODOSUM_NOT_OWNER',
  'ERR_NODOSUM_PEER_DRAINING',
])

/** The window has ten buckets. A new bucket starts after one second or 100 requests. */
const bucketMs = 1_000
const bucketRequests = 100
const buckets = 10

/** A node counts as overloaded for this long after its last `OVERLOAD` and its last reply. */
const overloadMs = 5_000

/** Rolling counts of a breaker's recent requests. Every state change starts a new window. */
export class BreakerWindow {
  asked = 0
  unanswered = 0
  readonly #asked: number[] = new Array(buckets).fill(0)
  readonly #unanswered: number[] = new Array(buckets).fill(0)
  #bucket = 0
  #bucketEndsMs: number

  constructor(nowMs: number) {
    this.#bucketEndsMs = nowMs + bucketMs
  }

  ask(nowMs: number): void {
    if ((this.#asked[this.#bucket] as number) >= bucketRequests || nowMs >= this.#bucketEndsMs) {
      this.#advance(nowMs)
    }
    this.#asked[this.#bucket] = (this.#asked[this.#bucket] as number) + 1
    this.asked += 1
  }

  fail(): void {
    this.#unanswered[this.#bucket] = (this.#unanswered[this.#bucket] as number) + 1
    this.unanswered += 1
  }

  #advance(nowMs: number): void {
    const passed = Math.floor((nowMs - this.#bucketEndsMs) / bucketMs) + 1
    for (let step = Math.min(buckets, Math.max(1, passed)); step > 0; step--) {
      this.#bucket = (this.#bucket + 1) % buckets
      this.asked -= this.#asked[this.#bucket] as number
      this.unanswered -= this.#unanswered[this.#bucket] as number
      this.#asked[this.#bucket] = 0
      this.#unanswered[this.#bucket] = 0
    }
    this.#bucketEndsMs = nowMs + bucketMs
  }
}

/** A circuit breaker for one node. Opens if too many requests go unanswered, then allows a trial. */
export class RequestBreaker {
  /**
   * The node's error budget, which detects failure rates too low to open the breaker. It uses a longer window
   * and counts in every breaker state.
   */
  readonly errors: ErrorBudget
  readonly #peer: string
  readonly #application: string
  readonly #settings: RequestBreakerSettings
  readonly #random: Random
  readonly #clock: Clock
  readonly #circuit: CircuitBreaker
  /** Replaced on each state change, so that requests begun in an earlier state no longer count. */
  #window: BreakerWindow
  #opened = 0
  /** True while the trial request of a half-open breaker is in flight. */
  #isProbing = false
  #lastError: NodosumError | null = null
  #repliedMs = Number.NEGATIVE_INFINITY
  #overloadedMs = Number.NEGATIVE_INFINITY
  /** Requests that went unanswered since `#silentSinceMs`, with no response but `OVERLOAD` in between. */
  #silences = 0
  #silentSinceMs = 0

  constructor(options: {
    peer: string
    application: string
    settings: RequestBreakerSettings
    random: Random
    clock: Clock
  }) {
    this.#peer = options.peer
    this.#application = options.application
    this.#settings = options.settings
    this.#random = options.random
    this.#clock = options.clock
    this.#circuit = new CircuitBreaker(options.clock)
    this.#window = new BreakerWindow(options.clock.nowMs())
    this.errors = new ErrorBudget(options.settings.errorBudgetWindowMs)
  }

  /** Milliseconds until the next request is allowed; 0 when it is allowed now. */
  get pauseMs(): number {
    // While the trial request is in flight, return a minimal delay so that other requests wait.
    return this.#isProbing ? 1 : this.#circuit.retryInMs
  }

  /** Whether this breaker can be evicted without losing state. */
  get isPristine(): boolean {
    return this.#circuit.isClosed
  }

  /**
   * Counts a request that is about to be sent. Pass the returned window to `ended`.
   *
   * @throws `CIRCUIT_OPEN`
   */
  begin(nowMs: number): BreakerWindow {
    if (!this.#circuit.isClosed) this.#probe(nowMs)
    this.#window.ask(nowMs)
    return this.#window
  }

  /** @param error the request's error; null when it succeeded, undefined if it says nothing about the node */
  ended(window: BreakerWindow, error: unknown, nowMs: number): void {
    const code = isNodosumError(error) ? error.code : ''
    if (error === null) this.#repliedMs = nowMs
    else if (code === 'ERR_NODOSUM_OVERLOAD') this.#overloadedMs = nowMs
    const isUnanswered = error !== null && unanswered.has(code)
    const isAnswered = error === null || answered.has(code)
    // Other errors, such as a cancellation by the caller, reveal nothing about the node.
    if (isUnanswered || isAnswered) this.errors.ended(nowMs, isUnanswered)
    if (isAnswered && code !== 'ERR_NODOSUM_OVERLOAD') this.#silences = 0
    if (window !== this.#window) return
    if (isUnanswered) {
      window.fail()
      this.#lastError = error as NodosumError
      const { breakerErrorShare: share, breakerRequestsMin: least } = this.#settings
      const isOverThreshold = window.asked >= least && window.unanswered / window.asked > share
      // A node that both replies and sheds load is overloaded, not broken. Its peers usually are as well, so
      // opening their breakers would leave the whole cluster idle.
      const isOverloaded = nowMs - Math.min(this.#repliedMs, this.#overloadedMs) < overloadMs
      // A node whose handlers hang sheds most requests, which must not dilute the timeouts of the others.
      const isShedding = nowMs - this.#overloadedMs < overloadMs
      const isHanging = this.#countSilence(nowMs) >= least && isShedding && share < 1
      if (((isOverThreshold || isHanging) && !isOverloaded) || this.#isProbing) this.#open()
    } else if (this.#isProbing) {
      this.#isProbing = false
      if (!isAnswered) return
      this.#circuit.close()
      this.#window = new BreakerWindow(this.#clock.nowMs())
    }
  }

  snapshot(): RequestBreakerSnapshot {
    const { state } = this.#circuit
    const lastError = state === 'closed' ? null : (this.#lastError?.code ?? null)
    return { peer: this.#peer, state, opened: this.#opened, retryAfterMs: this.pauseMs, lastError }
  }

  #countSilence(nowMs: number): number {
    if (nowMs - this.#silentSinceMs > buckets * bucketMs) this.#silences = 0
    if (this.#silences === 0) this.#silentSinceMs = nowMs
    return ++this.#silences
  }

  #probe(nowMs: number): void {
    const { pauseMs } = this
    if (pauseMs > 0) throw this.#refusal(pauseMs)
    if (this.#circuit.tryHalfOpen()) this.#window = new BreakerWindow(nowMs)
    this.#isProbing = true
  }

  #open(): void {
    this.#circuit.open(this.#settings.breakerPauseMs * (0.5 + this.#random.float() / 2))
    this.#opened += 1
    this.#silences = 0
    this.#isProbing = false
    this.#window = new BreakerWindow(this.#clock.nowMs())
  }

  #refusal(retryAfterMs: number): NodosumError {
    const last = this.#lastError
    const message =
      `circuit breaker is open: ${this.#peer} left too many requests of ${this.#application} unanswered ` +
      `(last: ${last?.code ?? 'unknown'}); retry in ${retryAfterMs} ms`
    const details = { node: this.#peer, retryAfterMs, lastError: last?.code ?? null }
    const cause = last ?? undefined
    return new NodosumError('ERR_NODOSUM_CIRCUIT_OPEN', message, { cause, details })
  }
}

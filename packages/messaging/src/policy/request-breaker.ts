import { type Clock, isNodosumError, type Random } from '@nodosum/kernel'
import { PeerBreakers } from '@nodosum/kernel/breaker'
import { BoundedMap, type TableSizes } from '@nodosum/kernel/internal'
import { ErrorBudget, type PeerErrorBudgetSnapshot } from './budgets.ts'
import {
  type BreakerOptions,
  type BreakerWindow,
  MethodBreaker,
  outcomeOf,
  type RequestBreakerSettings,
} from './method-breaker.ts'

const methodsMax = 1_024

/** The state of one node's breakers. Each method has its own, and the one with the longest pause stands for all. */
export interface RequestBreakerSnapshot {
  readonly peer: string
  /** `half-open`: the pause has elapsed, and one trial request is allowed. */
  readonly state: 'closed' | 'open' | 'half-open'
  /** Number of times a breaker has opened. */
  readonly opened: number
  /** Milliseconds until the next request is allowed; 0 when it is allowed now. */
  readonly retryAfterMs: number
  /** Code of the failure that opened the breaker; null while it is closed. */
  readonly lastError: string | null
  /** The contract methods whose breakers are not closed. Absent if there are none. */
  readonly methods?: readonly string[]
}

/** The circuit breakers of one application for one node. Each method has one, so that a hanging method stops no other. */
export class RequestBreaker {
  /**
   * The node's error budget, which detects failure rates too low to open a breaker. It uses a longer window
   * and counts in every breaker state.
   */
  readonly errors: ErrorBudget
  readonly #options: BreakerOptions
  readonly #methods = new BoundedMap<string, MethodBreaker>(methodsMax)
  #opened = 0
  #repliedMs = Number.NEGATIVE_INFINITY

  constructor(options: BreakerOptions) {
    const onOpened = (): void => {
      this.#opened += 1
      options.onOpened?.()
    }
    this.#options = { ...options, onOpened }
    this.errors = new ErrorBudget(options.settings.errorBudgetWindowMs)
  }

  /** Milliseconds for which the node as a whole is avoided, because a breaker has opened and it has not replied since. */
  get pauseMs(): number {
    if (this.#opened === 0) return 0
    let longestMs = 0
    for (const { openedMs, pauseMs } of this.#methods.values())
      if (openedMs >= this.#repliedMs) longestMs = Math.max(longestMs, pauseMs)
    return longestMs
  }

  /** Whether this breaker can be evicted without losing state. */
  get isPristine(): boolean {
    return [...this.#methods.values()].every(({ state }) => state === 'closed')
  }

  /** Whether the method's breaker is rejecting requests. */
  rejects(method: string | null): boolean {
    return (this.#methods.get(method ?? '')?.pauseMs ?? 0) > 0
  }

  /**
   * Counts a request that is about to be sent. Pass the returned window to `ended`.
   *
   * @throws `CIRCUIT_OPEN`
   */
  begin(nowMs: number, method: string | null = null): BreakerWindow {
    let breaker = this.#methods.get(method ?? '')
    if (breaker === undefined) {
      breaker = new MethodBreaker(method, this.#options)
      this.#methods.setNewest(method ?? '', breaker)
    }
    return breaker.begin(nowMs)
  }

  /** @param error the request's error; null when it succeeded, undefined if it says nothing about the node */
  ended(window: BreakerWindow, error: unknown, nowMs: number): void {
    const outcome = error === null ? 'reply' : outcomeOf(isNodosumError(error) ? error.code : '')
    if (outcome === 'reply') this.#repliedMs = nowMs
    if (outcome !== 'unknown') this.errors.ended(nowMs, outcome === 'silence')
    window.breaker.ended(window, outcome, error, nowMs)
  }

  snapshot(): RequestBreakerSnapshot {
    // A method that is no longer called would stay half-open, although the node has replied to others.
    const tripped = [...this.#methods.values()]
      .filter((one) => one.state !== 'closed' && !one.isUnusedAt(this.#repliedMs))
      .sort((a, b) => b.pauseMs - a.pauseMs)
    const methods = tripped.flatMap(({ method }) => method ?? []).sort()
    const [worst] = tripped
    return {
      peer: this.#options.peer,
      state: worst?.state ?? 'closed',
      opened: this.#opened,
      retryAfterMs: worst?.pauseMs ?? 0,
      lastError: worst?.lastError?.code ?? null,
      ...(methods.length > 0 && { methods }),
    }
  }
}

/** Maximum number of circuit breakers per application. Each peer has one. */
const peersMax = 4_096

/** The circuit breakers for one application's requests, one per peer. */
export class ApplicationBreakers extends PeerBreakers<RequestBreaker> {
  /** Until a breaker has opened, a request need not look for one. */
  haveOpened = false
  readonly #scheduler: Clock
  #settings: RequestBreakerSettings

  constructor(options: {
    application: string
    settings: RequestBreakerSettings
    scheduler: Clock
    random: Random
  }) {
    const { application, scheduler: clock, random } = options
    const onOpened = (): void => {
      this.haveOpened = true
    }
    const shared = { application, random, clock, onOpened }
    super(peersMax, (peer) => new RequestBreaker({ ...shared, peer, settings: this.#settings }))
    this.#settings = options.settings
    this.#scheduler = clock
  }

  /** Applies new settings and resets all breakers. */
  use(settings: RequestBreakerSettings): void {
    this.#settings = settings
    this.clear()
  }

  /** Milliseconds for which the peer as a whole is avoided. */
  pauseMs(peer: string): number {
    return this.get(peer)?.pauseMs ?? 0
  }

  /** Lists the breakers that have opened at least once. */
  snapshot(): RequestBreakerSnapshot[] {
    return [...this.values()]
      .map((breaker) => breaker.snapshot())
      .filter(({ opened }) => opened > 0)
  }

  /** The error budgets of the nodes that have left requests unanswered. */
  errorBudgets(): PeerErrorBudgetSnapshot[] {
    const nowMs = this.#scheduler.nowMs()
    return [...this]
      .map(([peer, { errors }]) => ({ peer, ...errors.snapshot(nowMs, this.#settings) }))
      .filter(({ failures }) => failures > 0)
  }

  countTables(tables: TableSizes): void {
    tables.add('request_breakers', this)
  }

  close(): void {
    this.clear()
  }
}

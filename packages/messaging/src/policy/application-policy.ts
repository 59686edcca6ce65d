import {
  type ApplicationId,
  isNodosumError,
  type Logger,
  type NodeId,
  type Random,
  type Scheduler,
} from '@nodosum/kernel'
import {
  ErrorCounts,
  Histogram,
  type HistogramSnapshot,
  latencyBoundsMs,
} from '@nodosum/kernel/internal'
import { invalid } from '../base/failure.ts'
import type { Avoided } from '../base/target.ts'
import { type ApplicationOptions, applicationDefaults, applicationOptions } from '../options.ts'
import { MethodRoutes } from '../routing/method-routes.ts'
import { MethodLoads } from '../routing/node-load.ts'
import { type SlowCall, SlowestCalls } from '../stats/slowest-calls.ts'
import {
  ErrorBudget,
  type ErrorBudgetSnapshot,
  type PeerErrorBudgetSnapshot,
  RetryBudget,
} from './budgets.ts'
import { Quotas } from './quotas.ts'
import {
  ApplicationBreakers,
  type RequestBreaker,
  type RequestBreakerSnapshot,
} from './request-breaker.ts'

/** Retry, request and circuit breaker stats of an application. */
export interface PolicySnapshot {
  /** Total number of retries. */
  readonly retries: number
  /** Retries skipped because the retry budget was exhausted. */
  readonly retriesRefused: number
  /** Second attempts of idempotent requests whose node was silent or had failed. They also count as retries. */
  readonly hedges: number
  /** Requests made by this node. */
  readonly requests: {
    /** Requests in flight. */
    readonly pending: number
    /** Requests that received a reply. */
    readonly answered: number
    /** Failed requests, by error code. */
    readonly failed: Readonly<Record<string, number>>
    /** Duration of finished requests, including all attempts. */
    readonly durationMs: HistogramSnapshot
  }
  /** This node's slowest requests of the last 15 minutes, slowest first. */
  readonly slowest: readonly SlowCall[]
  readonly errorBudget: ErrorBudgetSnapshot
  /** The error budget of each node that left requests unanswered within the window. */
  readonly peerErrorBudgets: readonly PeerErrorBudgetSnapshot[]
  /** Circuit breakers that are open or half-open, or have opened before. */
  readonly breakers: readonly RequestBreakerSnapshot[]
}

/** Errors caused by the caller. They do not count against the error budget. */
const callerErrors: ReadonlySet<string> = new Set([
  'ERR_NODOSUM_CANCELLED',
  'ERR_NODOSUM_CONFIG_INVALID',
  'ERR_NODOSUM_PAYLOAD_INVALID',
  'ERR_NODOSUM_MESSAGE_TOO_LARGE',
  'ERR_NODOSUM_SHUT_DOWN',
  'ERR_NODOSUM_ACL_DENIED',
])

/** The settings, budgets, breakers and quotas of one application. */
export class ApplicationPolicy {
  readonly application: ApplicationId
  /** True for an internal application, which is exempt from all limits. */
  readonly isControl: boolean
  readonly retries: RetryBudget = new RetryBudget()
  /** Total number of hedges. */
  hedges = 0
  readonly breakers: ApplicationBreakers
  readonly quotas: Quotas
  /** The nodes that a call avoids on its first attempt. */
  readonly avoided: Avoided
  /** For requests and streams. Messages have their own, because an untyped call has no method to tell them apart. @internal */
  readonly requestRoutes: MethodRoutes
  /** @internal */
  readonly messageRoutes: MethodRoutes
  /** @internal */
  readonly requestLoads: MethodLoads
  readonly slowest: SlowestCalls = new SlowestCalls()
  readonly #errors: ErrorBudget
  #pending = 0
  #answered = 0
  readonly #failed = new ErrorCounts()
  readonly #durationMs = new Histogram(latencyBoundsMs)
  readonly #scheduler: Scheduler
  #settings: ApplicationOptions
  #defaults: ApplicationOptions
  /** Per-application overrides set with `configure`. */
  #own: Partial<ApplicationOptions> = {}

  constructor(options: {
    application: ApplicationId
    isControl: boolean
    settings: ApplicationOptions
    scheduler: Scheduler
    random: Random
    logger?: Logger
  }) {
    const { application, scheduler, random } = options
    this.application = application
    this.isControl = options.isControl
    this.#scheduler = scheduler
    this.#defaults = applicationDefaults(options.settings)
    this.#settings = this.#defaults
    this.#errors = new ErrorBudget(this.#settings.errorBudgetWindowMs)
    this.quotas = new Quotas(this.#settings, scheduler.nowMs())
    const nobody = new Set<NodeId>()
    this.avoided = { failed: nobody, busy: nobody, isOpen: (node) => this.avoids(node) }
    const onEjected = (method: string | null, peer: NodeId): void =>
      options.logger?.warn(
        { event: 'route.ejected', application, method, peer_id: peer },
        `${peer} fails far more calls of ${application}${method === null ? '' : `.${method}`} than its peers, so it gets only probes until it recovers`,
      )
    this.requestRoutes = new MethodRoutes(scheduler, onEjected)
    this.messageRoutes = new MethodRoutes(scheduler, onEjected)
    this.requestLoads = new MethodLoads(scheduler)
    const settings = this.#settings
    this.breakers = new ApplicationBreakers({ application, settings, scheduler, random })
  }

  get settings(): ApplicationOptions {
    return this.#settings
  }

  /** @throws `CONFIG_INVALID`, listing every problem */
  configure(given: Partial<ApplicationOptions>): void {
    if (typeof given !== 'object' || given === null) {
      throw invalid('application.configure(options) expects an object')
    }
    const own = { ...this.#own, ...given }
    const settings = applicationOptions.parse({ ...this.#defaults, ...own })
    this.#own = own
    this.#use(settings)
  }

  /** Replaces the defaults. Per-application overrides are kept. */
  useDefaults(defaults: ApplicationOptions): void {
    this.#defaults = defaults
    this.#use({ ...defaults, ...this.#own })
  }

  #use(settings: ApplicationOptions): void {
    this.#settings = settings
    this.#errors.useWindow(settings.errorBudgetWindowMs)
    this.quotas.use(settings, this.#scheduler.nowMs())
    this.breakers.use(settings)
  }

  /** Returns the circuit breaker for a peer, or null for an internal application. */
  breaker(peer: string): RequestBreaker | null {
    return this.isControl ? null : this.breakers.of(peer)
  }

  /** Whether a circuit breaker of the peer is open, and the peer has not replied since. */
  avoids(peer: string): boolean {
    return !this.isControl && this.breakers.pauseMs(peer) > 0
  }

  /** Whether the peer's circuit breaker for a method is rejecting requests. @internal */
  rejects(peer: string, method: string | null): boolean {
    return this.breakers.get(peer)?.rejects(method) === true
  }

  /** @internal */
  avoidedByRequest(method: string | null): Avoided {
    const avoided = this.avoidedBy(this.requestRoutes, method)
    if (!this.breakers.haveOpened) return avoided
    return { ...avoided, isOpen: (node) => this.rejects(node, method) }
  }

  /** Adds what is known about a method to `avoided`. @internal */
  avoidedBy(routes: MethodRoutes, method: string | null): Avoided {
    if (!routes.follows(method)) return this.avoided
    return {
      ...this.avoided,
      lacks: (node) => routes.lacks(method, node),
      isDoubtful: (node) => routes.isEjected(method, node),
    }
  }

  /** Forgets which methods a node lacks or fails. @internal */
  forgetRoutes(node: NodeId): void {
    this.requestRoutes.forget(node)
    this.messageRoutes.forget(node)
    this.requestLoads.forget(node)
  }

  requestBegan(): void {
    this.#pending += 1
  }

  /** Records a finished request. `error` is undefined if it received a reply. */
  requestEnded(error: unknown, startMs: number, nowMs: number, isManual = false): void {
    this.#pending -= 1
    this.#durationMs.add(nowMs - startMs)
    if (error === undefined) {
      this.#answered += 1
      return this.#errors.ended(nowMs, false)
    }
    this.#failed.add(error)
    if (isManual) return
    const code = isNodosumError(error) ? error.code : ''
    if (!callerErrors.has(code)) this.#errors.ended(nowMs, code !== 'ERR_NODOSUM_REMOTE_ERROR')
  }

  snapshot(): PolicySnapshot {
    return {
      retries: this.retries.retries,
      retriesRefused: this.retries.refused,
      hedges: this.hedges,
      requests: {
        pending: this.#pending,
        answered: this.#answered,
        failed: this.#failed.snapshot(),
        durationMs: this.#durationMs.snapshot(),
      },
      slowest: this.slowest.snapshot(this.#scheduler.nowMs()),
      errorBudget: this.#errors.snapshot(this.#scheduler.nowMs(), this.#settings),
      peerErrorBudgets: this.breakers.errorBudgets(),
      breakers: this.breakers.snapshot(),
    }
  }
}

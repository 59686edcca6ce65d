import { isNodosumError, type NodeId, type SendingTrace, type Tracing } from '@nodosum/kernel'
import { type EncodedPayload, isOwnedPayload } from '@nodosum/kernel/codec'
import { checkRequest } from '../base/call-checks.ts'
import type { RequestOptions } from '../base/call-options.ts'
import type { CallingHandler } from '../base/calling-handler.ts'
import { copiedOptions, copiedTarget } from '../base/copied-options.ts'
import { currentHandler } from '../base/current-handler.ts'
import { limitReached } from '../base/failure.ts'
import { PooledCopy } from '../base/pooled-copy.ts'
import { keyOf, type Target, targetWithKey } from '../base/target.ts'
import { cancelled } from '../base/waits.ts'
import type { Environment } from '../environment/environment.ts'
import type { Attempt, OutboundRequests } from '../links/outbound-requests.ts'
import type { PeerLinks } from '../links/peer-links.ts'
import type { BreakerWindow, RequestBreaker } from '../policy/request-breaker.ts'
import type { Handlers } from '../receive/handlers.ts'
import { tracedFailure, withTrace } from '../receive/tracing.ts'
import { Attempts, type AttemptsDependencies } from '../send/attempts.ts'
import { type Choice, canaryDraw, chooseNode } from '../send/choose-node.ts'
import { type CountOutcome, failureCode } from '../stats/canary-counters.ts'
import { encodeHeaders } from '../wire/envelope.ts'

/** The timeout and abort signal for async schema validation. */
export interface Waiting {
  readonly leftMs: number
  readonly signal: AbortSignal | undefined
}

/** The contract-specific behaviour of a request. */
export interface RequestContract {
  readonly idempotent: boolean
  /** True for an operator's call, whose failure does not use up the application's error budget. */
  readonly isManual?: boolean
  /** Validates a reply. Returns a promise if the schema is async. */
  read(reply: unknown, waiting: Waiting): unknown
  /** Converts an error to the error that the caller receives. */
  explain(error: unknown, leftMs: number): Promise<unknown>
}

/** The arguments of one `request` call. */
export interface RequestCall {
  readonly to: Target
  readonly payload: unknown
  readonly options: RequestOptions | undefined
  /** The contract method, or null for an untyped call. */
  readonly method: string | null
  readonly contract: RequestContract | null
}

/** An idempotent request divides its timeout among this many attempts. */
const idempotentAttempts = 3

/** A timeout that fires later than this shows that the caller's own event loop was blocked. */
const timerLagMaxMs = 250

/** Estimated memory overhead of a pending request, excluding its payload. */
const pendingBytes = 1_024

/** Sends a request, and retries until it gets a response, times out or must not be retried. */
export function performRequest(
  call: RequestCall,
  handlers: Handlers,
  links: PeerLinks,
  deps: RequestDependencies,
): Promise<unknown> {
  return new Promise((resolve, reject) => {
    // Typed calls have already validated their options.
    if (call.contract === null) checkRequest(call.to, call.options)
    new Request(call, handlers, links, deps, resolve, reject).begin()
  })
}

type RequestDependencies = AttemptsDependencies &
  Pick<Environment, 'memory' | 'tracing' | 'canary' | 'self' | 'drain' | 'view'>

/**
 * A request and its current attempt. If a session exists, the first attempt is sent before `begin` returns.
 * Retry state lives in `Attempts`, which is created only when needed.
 */
class Request implements Attempt, Waiting {
  sequence = 0
  next: this | null = null
  untilMs = 0
  timeoutMs = 0
  readonly isNested: boolean
  readonly #call: RequestCall
  readonly #to: Target
  readonly #options: RequestOptions | undefined
  readonly #handlers: Handlers
  readonly #links: PeerLinks
  readonly #deps: RequestDependencies
  #resolve: (reply: unknown) => void
  #reject: (error: unknown) => void
  /** The handler that is awaiting the reply, if any. */
  readonly #caller: CallingHandler | null = currentHandler()
  readonly #draw: number
  readonly beganMs: number
  readonly #endMs: number
  /** The encoded payload. Null once its bytes have been copied to `#copy`. */
  #payload: EncodedPayload | null = null
  #copy: PooledCopy | null = null
  #heldBytes = 0
  #node: NodeId | null = null
  /** The lane on which the current attempt was sent. */
  #lane: OutboundRequests | null = null
  #breaker: RequestBreaker | null = null
  #window: BreakerWindow | null = null
  #sentMs = 0
  #attempts: Attempts | null = null
  /** The id of the first attempt, used as the correlation id of retries. */
  #firstId: string | undefined
  /** Null if tracing is off. */
  #trace: SendingTrace | null = null
  /** Counts the current attempt. Null unless a canary is being analysed. */
  #count: CountOutcome | null = null

  constructor(
    call: RequestCall,
    handlers: Handlers,
    links: PeerLinks,
    deps: RequestDependencies,
    resolve: (reply: unknown) => void,
    reject: (error: unknown) => void,
  ) {
    const { requestTimeoutMs } = handlers.policy.settings
    this.#call = call
    this.isNested = this.#caller !== null || (deps.drain.isFollowUp && !handlers.policy.isControl)
    const key = call.options?.idempotencyKey
    this.#to = copiedTarget(key === undefined ? call.to : targetWithKey(call.to, key))
    this.#options = copiedOptions(call.options)
    this.#handlers = handlers
    this.#links = links
    this.#deps = deps
    this.#resolve = resolve
    this.#reject = reject
    this.#draw = canaryDraw(call.to, deps)
    this.beganMs = deps.scheduler.nowMs()
    this.#endMs = this.beganMs + (call.options?.timeoutMs ?? requestTimeoutMs)
  }

  get method(): string | null {
    return this.#call.method
  }

  get leftMs(): number {
    return Math.max(1, this.#endMs - this.#deps.scheduler.nowMs())
  }

  get signal(): AbortSignal | undefined {
    return this.#options?.signal
  }

  begin(): void {
    this.#caller?.callBegan()
    const { policy, importance, codec } = this.#handlers
    policy.requestBegan()
    const { memory, tracing, view } = this.#deps
    if (tracing !== null) this.#trace = this.#traced(tracing)
    try {
      this.#payload = codec.encode(this.#call.payload)
      if (memory.isShortFor(importance.requests)) {
        memory.refused += 1
        throw limitReached('ERR_NODOSUM_MEMORY_PRESSURE', memory.description, memory.limit)
      }
    } catch (error) {
      return this.#end(error)
    }
    policy.retries.requested(this.beganMs)
    this.#heldBytes = this.#payload.bytes.length + pendingBytes
    memory.take(this.#heldBytes)
    if (view.isStale && !policy.isControl) this.#startWhenFresh()
    else this.#startAttempt(this.beganMs)
    this.#copyPayload()
  }

  #startWhenFresh(): void {
    const { view, scheduler } = this.#deps
    view
      .whenFresh(this.leftMs, this.signal, () => this.#startAttempt(scheduler.nowMs()))
      .catch((error: unknown) => this.#end(error))
  }

  #traced(tracing: Tracing): SendingTrace | null {
    const { application, policy } = this.#handlers
    if (policy.isControl) return null
    const { method } = this.#call
    const correlationId = this.#options?.correlationId
    const to = typeof this.#to === 'string' ? this.#to : null
    const kind = 'request'
    return tracing.sending({ kind, application, method, correlationId, hasCopies: false, to })
  }

  /** Copies a binary payload for retries, because the caller may reuse its buffer once `request` returns. */
  #copyPayload(): void {
    const payload = this.#payload
    if (payload === null || isOwnedPayload(payload)) return
    this.#copy = new PooledCopy(payload.bytes)
    this.#payload = null
  }

  answered(reply: unknown): void {
    const nowMs = this.#deps.scheduler.nowMs()
    this.#attemptEnded(null, nowMs)
    if (this.#trace !== null) this.#endTrace(this.#trace, undefined, reply)
    this.#release(undefined, nowMs)
    const { contract } = this.#call
    if (contract === null) return this.#resolve(reply)
    try {
      this.#resolve(contract.read(reply, this))
    } catch (error) {
      this.#reject(error)
    }
  }

  failsOver(wasSent: boolean): boolean {
    // Internal protocols, such as voting, always fail fast, because they pick another node themselves.
    if (this.#handlers.policy.isControl) return true
    return typeof this.#to !== 'string' && (!wasSent || this.#isIdempotent())
  }

  failed(error: unknown): void {
    const { scheduler } = this.#deps
    this.#attemptEnded(error, scheduler.nowMs())
    this.#attempts ??= this.#newAttempts()
    const attempts = this.#attempts
    const sentMs = this.#lane === null ? null : this.#sentMs
    const waitMs = attempts.fail(error, this.#node, sentMs, this.#lane?.session)
    if (waitMs !== null) {
      this.#count?.(failureCode(error))
      this.#count = null
      this.#firstId ??= this.#lane?.idOf(this.sequence)
      this.#trace?.retried(attempts.asked.length, this.#node, tracedFailure(error))
    }
    this.#lane = null
    if (waitMs === null) return this.#end(attempts.finalError(error))
    attempts.pause(waitMs, this.#options?.signal).then(
      () => this.#startAttempt(scheduler.nowMs()),
      (ended) => this.#end(attempts.finalError(ended)),
    )
  }

  /** Abort listener for the caller's signal. */
  handleEvent(): void {
    this.#lane?.cancel(this, cancelled('request'))
  }

  /** Starts an attempt: chooses a node and finds the lane to it. */
  #startAttempt(nowMs: number): void {
    const { application, policy } = this.#handlers
    const to = this.#to
    const options = this.#options
    const links = this.#links
    this.#node = null
    let choice: Choice
    let lane: OutboundRequests | null
    try {
      if (options?.signal?.aborted) throw cancelled('request')
      const avoided = this.#attempts ?? policy.avoided
      const last = this.#attempts?.last
      const { requestLoad } = links
      choice = chooseNode(
        to,
        application,
        links,
        this.#deps,
        avoided,
        this.#draw,
        requestLoad,
        last,
      )
      this.#node = choice.node
      this.#count = this.#deps.canary.begin(application, this.method, this.#deps.self, choice.node)
      this.#breaker = policy.breaker(choice.node)
      this.#window = this.#breaker?.begin(nowMs) ?? null
      lane = links.get(choice.node)?.requests(application) ?? null
    } catch (error) {
      return this.failed(error)
    }
    if (lane !== null) return this.#send(lane, choice, nowMs)
    const { scheduler, waits } = this.#deps
    const opening = links.open(choice.node).then((link) => link.requests(application))
    waits.during(opening, this.#endMs - nowMs, options?.signal).then(
      (opened) => this.#send(opened, choice, scheduler.nowMs()),
      (error) => this.failed(error),
    )
  }

  #send(lane: OutboundRequests, { node, group }: Choice, nowMs: number): void {
    const options = this.#options
    const attempts = this.#attempts
    let headers: Uint8Array | null
    try {
      const denial = this.#links.denial(node, this.#handlers.application)
      if (denial !== null) throw denial
      headers = encodeHeaders({
        key: keyOf(this.#to),
        method: this.#call.method,
        group,
        attempt: attempts === null ? 1 : attempts.asked.length + 1,
        redelivered: attempts !== null && attempts.ambiguous !== null,
        headers:
          this.#trace === null
            ? options?.headers
            : withTrace(options?.headers, this.#trace.headers),
        correlationId: options?.correlationId ?? this.#firstId,
        idempotencyKey: options?.idempotencyKey,
      })
    } catch (error) {
      return this.failed(error)
    }
    this.#sentMs = nowMs
    this.timeoutMs = Math.max(1, this.#attemptMs(lane, nowMs))
    const refusal = lane.request(this, this.#sendable(), headers, nowMs)
    if (refusal !== null) return this.failed(refusal)
    this.#lane = lane
    options?.signal?.addEventListener('abort', this, { once: true })
  }

  /** Reports the attempt's outcome to the circuit breaker and to routing, and removes the abort listener. */
  #attemptEnded(error: unknown, nowMs: number): void {
    const lane = this.#lane
    // If this node's event loop was blocked, the reply may have arrived in time and still be unread.
    const wasBlocked = lane !== null && error !== null && nowMs > this.untilMs + timerLagMaxMs
    if (this.#window !== null)
      this.#breaker?.ended(this.#window, wasBlocked ? undefined : error, nowMs)
    this.#window = null
    if (lane === null) return
    this.#options?.signal?.removeEventListener('abort', this)
    if (typeof this.#to === 'string' || isNodosumError(error, 'ERR_NODOSUM_CANCELLED')) return
    // An overloaded node rejects quickly, but would not have replied within the timeout.
    const isOverloaded = isNodosumError(error, 'ERR_NODOSUM_OVERLOAD')
    lane.cost.record(isOverloaded ? this.timeoutMs : nowMs - this.#sentMs, error !== null, nowMs)
  }

  /** Releases the request's resources and records its stats. @param error undefined after a reply */
  #release(error: unknown, nowMs: number): void {
    this.#caller?.callEnded()
    if (this.#count !== null) this.#countWhenSettled(this.#count)
    this.#deps.memory.give(this.#heldBytes)
    this.#payload = null
    this.#copy?.release()
    this.#copy = null
    const { policy } = this.#handlers
    policy.requestEnded(error, this.beganMs, nowMs, this.#call.contract?.isManual)
    const tookMs = nowMs - this.beganMs
    if (policy.slowest.takes(tookMs, nowMs)) this.#noteSlow(tookMs, error)
  }

  /** Defers the last attempt's outcome until the contract has validated its reply or declared error. */
  #countWhenSettled(count: CountOutcome): void {
    const { promise, resolve, reject } = Promise.withResolvers<unknown>()
    promise.then(
      () => count(null),
      (error: unknown) => count(failureCode(error)),
    )
    this.#resolve(promise)
    this.#resolve = resolve
    this.#reject = reject
  }

  #noteSlow(tookMs: number, error: unknown): void {
    const asked = this.#attempts?.asked
    const wasAnswered = error === undefined
    this.#handlers.policy.slowest.note({
      method: this.#call.method,
      to: this.#node ?? asked?.at(-1) ?? null,
      tookMs,
      attempts: (asked?.length ?? 0) + (wasAnswered ? 1 : 0),
      endedMs: this.beganMs + tookMs,
      error: wasAnswered ? null : isNodosumError(error) ? error.code : 'other',
    })
  }

  #endTrace(trace: SendingTrace, error: unknown, reply?: unknown): void {
    const failed = this.#attempts?.asked.length ?? 0
    const outcome = {
      node: this.#node,
      attempts: error === undefined ? failed + 1 : failed,
      payloadBytes: Math.max(0, this.#heldBytes - pendingBytes),
      reply,
    }
    trace.ended(outcome, error === undefined ? null : tracedFailure(error))
  }

  #end(error: unknown): void {
    const wasSent = this.#attempts !== null && this.#attempts.asked.length > 0
    if (!wasSent) this.#handlers.traffic.requests.refused += 1
    if (this.#trace !== null) this.#endTrace(this.#trace, error)
    this.#release(error, this.#deps.scheduler.nowMs())
    const { contract } = this.#call
    if (contract === null) this.#reject(error)
    else contract.explain(error, this.leftMs).then(this.#reject, this.#reject)
  }

  #sendable(): EncodedPayload {
    return this.#payload ?? { bytes: (this.#copy as PooledCopy).bytes, cbor: false }
  }

  #isIdempotent(): boolean {
    const { contract } = this.#call
    return contract === null ? this.#options?.idempotent === true : contract.idempotent
  }

  #attemptsMax(): number {
    return this.#options?.attemptsMax ?? this.#handlers.policy.settings.attemptsMax
  }

  #newAttempts(): Attempts {
    const call = {
      to: this.#to,
      policy: this.#handlers.policy,
      isIdempotent: this.#isIdempotent(),
      attemptsMax: this.#attemptsMax(),
      startMs: this.beganMs,
      endMs: this.#endMs,
      draw: this.#draw,
    }
    return new Attempts(call, this.#links, this.#deps)
  }

  /** Returns the timeout of one attempt: all the remaining time, unless a retry may follow. */
  #attemptMs({ session }: OutboundRequests, nowMs: number): number {
    const leftMs = this.#endMs - nowMs
    if (!this.#isIdempotent()) return leftMs
    const { retries, settings } = this.#handlers.policy
    const attempt = this.#attempts === null ? 1 : this.#attempts.counted + 1
    if (attempt >= this.#attemptsMax() || this.#attempts?.isAfterDeath(session) === true)
      return leftMs
    if (!retries.allows(nowMs, settings)) {
      this.#attempts ??= this.#newAttempts()
      this.#attempts.isFinalAttempt = true
      return leftMs
    }
    const share = (this.#endMs - this.beganMs) / Math.min(idempotentAttempts, this.#attemptsMax())
    return Math.min(leftMs, Math.max(share, settings.retryBaseMs))
  }
}

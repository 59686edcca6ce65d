import { isNodosumError, type NodeId, NodosumError, type Tracing } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import { isOwnedPayload } from '@nodosum/kernel/codec/internal'
import type { SendingTrace } from '@nodosum/kernel/internal'
import { isTimeoutReason } from '@nodosum/kernel/node/internal'
import { checkRequest } from '../base/call-checks.ts'
import type { RequestOptions } from '../base/call-options.ts'
import type { CallingHandler } from '../base/calling-handler.ts'
import { copiedOptions, copiedTarget } from '../base/copied-options.ts'
import { currentHandler } from '../base/current-handler.ts'
import { declaredCause, limitReached } from '../base/failure.ts'
import { PooledCopy } from '../base/pooled-copy.ts'
import { hasChoice, keyOf, type Target, targetWithKey } from '../base/target.ts'
import { cancelled } from '../base/waits.ts'
import type { Environment } from '../environment/environment.ts'
import type { OutboundRequests } from '../links/outbound-requests.ts'
import type { PeerLinks } from '../links/peer-links.ts'
import type { Handlers } from '../receive/handlers.ts'
import { tracedFailure, withTrace } from '../receive/tracing.ts'
import { Attempts } from '../send/attempts.ts'
import { type Choice, canaryDraw, chooseNode, routingFor } from '../send/choose-node.ts'
import { type CountOutcome, failureCode, movingOn } from '../stats/canary-counters.ts'
import { encodeHeaders } from '../wire/envelope.ts'
import { type AttemptOwner, RequestAttempt } from './request-attempt.ts'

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

/** After this share of its timeout, an idempotent request leaves a node that is silent or has failed. */
const hedgeShare = 1 / 3

/** Estimated memory overhead of a pending request, excluding its payload. */
const pendingBytes = 1_024

/** Sends a request, and retries until it gets a response, times out or must not be retried. */
export function performRequest(
  call: RequestCall,
  handlers: Handlers,
  links: PeerLinks,
  deps: Environment,
): Promise<unknown> {
  return new Promise((resolve, reject) => {
    // Typed calls have already validated their options.
    if (call.contract === null) checkRequest(call.to, call.options)
    new Request(call, handlers, links, deps, resolve, reject).begin()
  })
}

/**
 * A request and its attempts, of which at most two overlap. If a session exists, the first attempt is sent before `begin` returns.
 * Retry state lives in `Attempts`, which is created only when needed.
 */
class Request implements AttemptOwner, Waiting {
  readonly isNested: boolean
  readonly #call: RequestCall
  readonly #to: Target
  readonly #options: RequestOptions | undefined
  readonly #handlers: Handlers
  readonly #links: PeerLinks
  readonly #deps: Environment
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
  /** The older attempt in progress, or else the last one. */
  #current: RequestAttempt = new RequestAttempt(this)
  #hedge: RequestAttempt | null = null
  #attempts: Attempts | null = null
  /** The id of the first attempt, used as the correlation id of retries. */
  #firstId: string | undefined
  /** Null if tracing is off. */
  #trace: SendingTrace | null = null

  constructor(
    call: RequestCall,
    handlers: Handlers,
    links: PeerLinks,
    deps: Environment,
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
    this.signal?.addEventListener('abort', this, { once: true })
    if (view.isStale && !policy.isControl) this.#startWhenFresh()
    else this.#start(this.#current, this.beganMs)
    this.#copyPayload()
  }

  #startWhenFresh(): void {
    const { view, scheduler } = this.#deps
    view
      .whenFresh(this.leftMs, this.signal, () => this.#start(this.#current, scheduler.nowMs()))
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

  answered(attempt: RequestAttempt, reply: unknown): void {
    const nowMs = this.#deps.scheduler.nowMs()
    this.#attemptEnded(attempt, null, nowMs)
    if (this.#hedge !== null) this.#cancelRival(attempt, true, nowMs)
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

  failed(attempt: RequestAttempt, error: unknown): void {
    const { scheduler } = this.#deps
    const { node, lane } = attempt
    const attempts = this.#retries()
    this.#attemptEnded(attempt, error, scheduler.nowMs())
    const sentMs = lane === null ? null : attempt.sentMs
    const hedge = this.#hedge
    if (hedge !== null && !endsOverlap(error, attempt === hedge)) {
      attempts.failBeside(error, node, sentMs, lane?.session)
      attempt.count?.(movingOn(failureCode(error)))
      if (attempt !== hedge) this.#current = hedge
      this.#hedge = null
      return
    }
    if (hedge !== null) this.#cancelRival(attempt, declaredCause(error) !== null, scheduler.nowMs())
    const waitMs = attempts.fail(error, node, sentMs, lane?.session)
    if (waitMs === null) return this.#end(attempts.finalError(error))
    attempt.count?.(movingOn(failureCode(error)))
    attempt.count = null
    this.#firstId ??= lane?.idOf(attempt.sequence)
    this.#trace?.retried(attempts.asked.length, node, tracedFailure(error))
    attempts.pause(waitMs, this.signal).then(
      () => {
        this.#current = new RequestAttempt(this)
        this.#start(this.#current, scheduler.nowMs())
      },
      (ended) => this.#end(attempts.finalError(ended)),
    )
  }

  /** Sends the request to another node too, if its own is silent or has failed. */
  overdue(attempt: RequestAttempt): void {
    const [node, lane] = [attempt.node as NodeId, attempt.lane as OutboundRequests]
    const hasKey = this.#options?.idempotencyKey !== undefined
    const attempts = this.#retries()
    if (attempt === this.#hedge) attempts.checkFirst()
    if (this.#hedge !== null || !attempts.tryHedge(lane, hasKey)) return
    const nowMs = this.#deps.scheduler.nowMs()
    const message = `${node} did not reply within ${Math.round(nowMs - attempt.sentMs)} ms`
    const error = new NodosumError('ERR_NODOSUM_REQUEST_TIMEOUT', message, { details: { node } })
    // One key must not run on two nodes, so its attempt at the failed node ends first.
    if (hasKey) return lane.cancel(attempt, error, false)
    this.#firstId ??= lane.idOf(attempt.sequence)
    this.#trace?.retried(attempts.asked.length + 1, node, tracedFailure(error))
    this.#handlers.policy.hedges += 1
    this.#hedge = new RequestAttempt(this)
    this.#start(this.#hedge, nowMs)
  }

  /** Abort listener for the caller's signal. An attempt that waits for its session listens itself. */
  handleEvent(): void {
    const isUnwanted = !isTimeoutReason(this.signal?.reason)
    this.#current.lane?.cancel(this.#current, cancelled('request'), isUnwanted)
  }

  /** Chooses a node and finds the lane to it. */
  #start(attempt: RequestAttempt, nowMs: number): void {
    const { application, policy } = this.#handlers
    const { method, signal } = this
    const links = this.#links
    let choice: Choice
    let lane: OutboundRequests | null
    try {
      if (signal?.aborted) throw cancelled('request')
      const avoided = this.#attempts ?? policy.avoidedByRequest(method)
      const last = this.#attempts?.last
      choice = chooseNode(
        this.#to,
        application,
        links,
        routingFor(this.#options?.idempotencyKey, this.#deps),
        avoided,
        this.#draw,
        policy.requestLoads.ownLoad(method) ?? links.requestLoad,
        last,
      )
      attempt.node = choice.node
      if (method !== null) attempt.load = policy.requestLoads.began(method, choice.node)
      attempt.count = this.#deps.canary.begin(application, method, this.#deps.self, choice.node)
      attempt.breaker = policy.breaker(choice.node)
      attempt.window = attempt.breaker?.begin(nowMs, method) ?? null
      if (hasChoice(this.#to)) policy.requestRoutes.sent(method, choice.node)
      lane = links.get(choice.node)?.requests(application) ?? null
    } catch (error) {
      return attempt.failed(error)
    }
    if (lane !== null) return this.#send(attempt, lane, choice, nowMs)
    this.#retries()
      .open(choice.node, (link) => link.requests(application), signal)
      .then(
        (opened) =>
          attempt.isOver || this.#send(attempt, opened, choice, this.#deps.scheduler.nowMs()),
        (error) => attempt.failed(error),
      )
  }

  #send(
    attempt: RequestAttempt,
    lane: OutboundRequests,
    { node, group }: Choice,
    nowMs: number,
  ): void {
    const options = this.#options
    const attempts = this.#attempts
    const isHedge = attempt === this.#hedge
    let headers: Uint8Array | null
    try {
      if (options?.signal?.aborted) throw cancelled('request')
      const denial = this.#links.denial(node, this.#handlers.application)
      if (denial !== null) throw denial
      headers = encodeHeaders({
        key: keyOf(this.#to),
        method: this.#call.method,
        group,
        attempt: attempts === null ? 1 : attempts.asked.length + (isHedge ? 2 : 1),
        redelivered: isHedge || (attempts !== null && attempts.ambiguous !== null),
        headers:
          this.#trace === null
            ? options?.headers
            : withTrace(options?.headers, this.#trace.headers),
        correlationId: options?.correlationId ?? this.#firstId,
        idempotencyKey: options?.idempotencyKey,
      })
    } catch (error) {
      return attempt.failed(error)
    }
    attempt.timeoutMs = Math.max(1, this.#endMs - nowMs)
    const overdueMs = this.#isIdempotent()
      ? (this.#endMs - this.beganMs) * hedgeShare
      : attempt.timeoutMs
    const refusal = lane.request(attempt, this.#sendable(), headers, nowMs, overdueMs)
    if (refusal !== null) return attempt.failed(refusal)
    attempt.lane = lane
  }

  #attemptEnded(attempt: RequestAttempt, error: unknown, nowMs: number): void {
    attempt.end(error, typeof this.#to === 'string', nowMs)
    if (attempt.lane !== null && hasChoice(this.#to))
      this.#handlers.policy.requestRoutes.ended(this.method, attempt.node as NodeId, error)
  }

  /** Cancels the other of two overlapping attempts, which counts for no circuit breaker. */
  #cancelRival(winner: RequestAttempt, hasReplied: boolean, nowMs: number): void {
    const rival = winner === this.#hedge ? this.#current : (this.#hedge as RequestAttempt)
    const isOvertaken = hasReplied && winner === this.#hedge
    const [node, error] = [rival.node as NodeId, cancelled('request')]
    this.#current = winner
    this.#hedge = null
    rival.end(error, false, nowMs)
    rival.count?.(isOvertaken ? 'ERR_NODOSUM_REQUEST_TIMEOUT' : 'ERR_NODOSUM_SHUT_DOWN')
    if (rival.lane === null) return
    this.#retries().asked.push(node)
    rival.lane.cancel(rival, error, true)
    if (!isOvertaken) return
    rival.breaker?.errors.ended(nowMs, true)
    rival.recordCost(nowMs - rival.sentMs, true, nowMs)
    if (this.#deps.directory.isPresent(node))
      this.#handlers.policy.requestRoutes.failed(this.method, node)
  }

  /** Releases the request's resources and records its stats. @param error undefined after a reply */
  #release(error: unknown, nowMs: number): void {
    this.#caller?.callEnded()
    this.signal?.removeEventListener('abort', this)
    if (this.#current.count !== null) this.#countWhenSettled(this.#current.count)
    this.#deps.memory.give(this.#heldBytes)
    this.#payload = null
    this.#copy?.release()
    this.#copy = null
    const { policy } = this.#handlers
    policy.requestEnded(error, this.beganMs, nowMs, this.#call.contract?.isManual)
    const tookMs = nowMs - this.beganMs
    if (policy.slowest.takes(this.method, tookMs, nowMs)) this.#noteSlow(tookMs, error)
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
      to: this.#current.node ?? asked?.at(-1) ?? null,
      tookMs,
      attempts: (asked?.length ?? 0) + (wasAnswered ? 1 : 0),
      endedMs: this.beganMs + tookMs,
      error: wasAnswered ? null : isNodosumError(error) ? error.code : 'other',
    })
  }

  #endTrace(trace: SendingTrace, error: unknown, reply?: unknown): void {
    const failed = this.#attempts?.asked.length ?? 0
    const outcome = {
      node: this.#current.node,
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

  #retries(): Attempts {
    if (this.#attempts !== null) return this.#attempts
    const { policy } = this.#handlers
    const call = {
      to: this.#to,
      method: this.method,
      policy,
      isIdempotent: this.#isIdempotent(),
      attemptsMax: this.#options?.attemptsMax ?? policy.settings.attemptsMax,
      startMs: this.beganMs,
      endMs: this.#endMs,
      draw: this.#draw,
    }
    this.#attempts = new Attempts(call, this.#links, this.#deps)
    return this.#attempts
  }
}

/** Whether an error ends a request whose other attempt is still running. A hedge's undeclared error may be its node's fault. */
function endsOverlap(error: unknown, isHedge: boolean): boolean {
  if (isNodosumError(error, 'ERR_NODOSUM_CANCELLED')) return true
  if (declaredCause(error) !== null) return true
  return (
    !isHedge && isNodosumError(error, 'ERR_NODOSUM_REMOTE_ERROR') && !error.details.remoteRetryable
  )
}

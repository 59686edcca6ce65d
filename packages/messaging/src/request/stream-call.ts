import { type NodeId, NodosumError, type TimerHandle } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import type { SendingTrace } from '@nodosum/kernel/internal'
import type { StreamOptions } from '../base/call-options.ts'
import { currentHandler, waitingFor } from '../base/current-handler.ts'
import { isInputRefusal } from '../base/failure.ts'
import { classifyFailure } from '../base/retry-rule.ts'
import { hasChoice, keyOf, type Target } from '../base/target.ts'
import { cancelled } from '../base/waits.ts'
import type { Environment } from '../environment/environment.ts'
import type { PeerLink } from '../links/peer-link.ts'
import type { PeerLinks } from '../links/peer-links.ts'
import type { Handlers } from '../receive/handlers.ts'
import { tracedFailure, withTrace } from '../receive/tracing.ts'
import { Attempts } from '../send/attempts.ts'
import { canaryDraw, chooseNode } from '../send/choose-node.ts'
import { failureCode, movingOn } from '../stats/canary-counters.ts'
import { type StreamConsumer, streamEnd } from '../streaming/stream-consumer.ts'
import type { StreamLane } from '../streaming/stream-lane.ts'
import { encodeHeaders } from '../wire/envelope.ts'

/** One streaming call to a contract method. */
export interface StreamRequest {
  readonly method: string
  readonly to: Target
  readonly options: StreamOptions
  /** A snapshot of the input. Resolves once it has passed validation. */
  readonly payload: Promise<EncodedPayload>
  /** Validates an item before the caller gets it. */
  readonly check: (item: unknown) => Promise<unknown>
  /** Converts an error to the error that the caller receives. */
  readonly explain: (error: unknown) => Promise<unknown>
}

const done: IteratorReturnResult<undefined> = { done: true, value: undefined }

/**
 * The async iterator of one streaming call. Nothing is sent until the first `next()`. If the call is rejected
 * before its handler runs, it is retried for up to `requestTimeoutMs`, on another node if the target allows.
 * The producer is always notified when the stream ends.
 */
export class StreamCall implements AsyncIterableIterator<unknown> {
  readonly #call: StreamRequest
  readonly #handlers: Handlers
  readonly #links: PeerLinks
  readonly #deps: Environment
  /** Aborts any wait while the stream is being opened. */
  readonly #ending = new AbortController()
  #consumer: StreamConsumer | null = null
  /** The target of the current attempt, until its outcome is counted. */
  #target: NodeId | null = null
  #hasItems = false
  #isOver = false
  #hasBegun = false
  /** The error with which this node ended the stream, after an abort or timeout; otherwise null. */
  #reason: NodosumError | null = null
  #timer: TimerHandle | null = null
  /** Null if tracing is off. */
  #trace: SendingTrace | null = null
  /** Serializes concurrent `next()` calls. */
  #tail: Promise<unknown> = Promise.resolve()

  constructor(call: StreamRequest, handlers: Handlers, links: PeerLinks, deps: Environment) {
    this.#call = call
    this.#handlers = handlers
    this.#links = links
    this.#deps = deps
  }

  next(): Promise<IteratorResult<unknown, undefined>> {
    const step = waitingFor(this.#tail.then(() => this.#next()))
    this.#tail = step.catch(() => undefined)
    return step
  }

  /** Ends the stream on both sides. A pending `next()` resolves as done. */
  async return(): Promise<IteratorReturnResult<undefined>> {
    // A stream that is abandoned before its first item has not succeeded.
    if (!this.#hasItems) this.#target = null
    this.#finish()
    return done
  }

  [Symbol.asyncIterator](): this {
    return this
  }

  async #next(): Promise<IteratorResult<unknown, undefined>> {
    if (this.#isOver) return done
    try {
      if (!this.#hasBegun) this.#begin()
      this.#consumer ??= await this.#open()
      const item = await this.#consumer.take()
      if (this.#isOver) return done
      if (!this.#hasItems) this.#rate(null)
      if (item === streamEnd) {
        if (this.#reason !== null) throw this.#reason
        this.#finish()
        return done
      }
      const value = await this.#call.check(item)
      this.#hasItems = true
      return this.#isOver ? done : { done: false, value }
    } catch (error) {
      if (this.#isOver) return done
      if (!this.#hasItems) this.#rate(error)
      this.#finish(this.#reason ?? error)
      const explained = await this.#call.explain(this.#reason ?? error)
      // Aborting is the usual way to end a subscription.
      const isUnsubscribed = this.#hasItems && this.#reason?.code === 'ERR_NODOSUM_CANCELLED'
      this.#count(isUnsubscribed ? null : failureCode(explained))
      throw explained
    }
  }

  #begin(): void {
    this.#hasBegun = true
    const { tracing } = this.#deps
    if (tracing !== null) {
      const { application } = this.#handlers
      const { method, options } = this.#call
      const { correlationId } = options
      const call = { kind: 'stream', application, method, correlationId, hasCopies: false } as const
      this.#trace = tracing.sending(call)
    }
    const { timeoutMs, signal } = this.#call.options
    if (signal?.aborted) throw cancelled('stream')
    signal?.addEventListener('abort', this.#abort, { once: true })
    if (timeoutMs === undefined) return
    this.#timer = this.#deps.scheduler.after(timeoutMs, () => {
      const message = `the stream did not end within ${timeoutMs} ms`
      this.#end(new NodosumError('ERR_NODOSUM_REQUEST_TIMEOUT', message))
    })
  }

  readonly #abort = (): void => this.#end(cancelled('stream'))

  /** Ends the stream with an error for the caller. */
  #end(error: NodosumError): void {
    this.#reason ??= error
    this.#ending.abort()
    this.#consumer?.stop(error)
  }

  #finish(error?: unknown): void {
    if (this.#isOver) return
    this.#isOver = true
    if (error === undefined) this.#count(null)
    this.#trace?.ended({}, error === undefined ? null : tracedFailure(error))
    this.#timer?.cancel()
    this.#call.options.signal?.removeEventListener('abort', this.#abort)
    this.#ending.abort()
    this.#consumer?.stop(null)
  }

  /** Tells routing how the stream has begun. @param error null after its first item */
  #rate(error: unknown): void {
    if (this.#target !== null && hasChoice(this.#call.to))
      this.#handlers.policy.requestRoutes.ended(this.#call.method, this.#target, error)
  }

  /** A stream may stay open indefinitely, so a canary analysis counts it only when it ends. */
  #count(code: string | null): void {
    if (this.#target === null) return
    const { canary, self } = this.#deps
    canary.begin(this.#handlers.application, this.#call.method, self, this.#target)?.(code)
    this.#target = null
  }

  async #open(): Promise<StreamConsumer> {
    const { to, method, options } = this.#call
    const deps = this.#deps
    const { policy } = this.#handlers
    const { attemptsMax, requestTimeoutMs } = policy.settings
    const payload = await this.#call.payload
    const draw = canaryDraw(to, deps)
    const startMs = deps.scheduler.nowMs()
    if (deps.view.isStale)
      await deps.view.whenFresh(
        this.#call.options.timeoutMs ?? requestTimeoutMs,
        this.#ending.signal,
      )
    const endMs = deps.scheduler.nowMs() + requestTimeoutMs
    const attempted = { to, method, policy, isIdempotent: false, attemptsMax, startMs, endMs, draw }
    const attempts = new Attempts(attempted, this.#links, deps)
    policy.retries.requested(startMs)
    for (;;) {
      let node: NodeId | null = null
      let sentMs: number | null = null
      try {
        if (this.#isOver || this.#reason !== null) throw this.#reason ?? cancelled('stream')
        const links = this.#links
        const choice = chooseNode(
          to,
          policy.application,
          links,
          deps,
          attempts,
          draw,
          links.streamLoad,
        )
        node = choice.node
        this.#target = node
        if (hasChoice(to)) policy.requestRoutes.sent(method, node)
        const laneOf = (link: PeerLink): StreamLane => link.streams(policy.application)
        const link = links.get(node)
        const lane = await (link === null
          ? attempts.open(node, laneOf, this.#ending.signal)
          : laneOf(link))
        const denial = links.denial(node, policy.application)
        if (denial !== null) throw denial
        const attempt = attempts.asked.length + 1
        const envelope = { key: keyOf(to), method, group: choice.group, attempt }
        const { headers: given, correlationId } = options
        const trace = this.#trace
        const all = trace === null ? given : withTrace(given, trace.headers)
        const headers = encodeHeaders({ ...envelope, headers: all, correlationId })
        const isNested = currentHandler() !== null || deps.drain.isFollowUp
        const consumer = lane.open(payload, headers, this.#leftMs(startMs), isNested)
        sentMs = deps.scheduler.nowMs()
        this.#consumer = consumer
        await consumer.answered()
        lane.answered(sentMs, consumer.refusal !== null)
        if (consumer.refusal === null || !isSafeToRetry(consumer.refusal)) return consumer
        throw consumer.refusal
      } catch (error) {
        this.#consumer = null
        this.#rate(error)
        const waitMs = attempts.fail(error, node, sentMs)
        if (waitMs === null) {
          if (attempts.asked.length === 0) this.#handlers.traffic.requests.refused += 1
          throw attempts.finalError(error)
        }
        this.#count(movingOn(failureCode(error)))
        await deps.waits.pause(waitMs, this.#ending.signal)
      }
    }
  }

  /** Returns the remaining time of the caller's timeout, or null if no timeout is set. */
  #leftMs(startedMs: number): number | null {
    const { timeoutMs } = this.#call.options
    if (timeoutMs === undefined) return null
    return Math.max(1, startedMs + timeoutMs - this.#deps.scheduler.nowMs())
  }
}

/** Whether the handler definitely did not run, so that opening the stream is safe to retry. */
function isSafeToRetry(refusal: NodosumError): boolean {
  const retry = classifyFailure(refusal.code, false)
  const mayMoveOn = refusal.code === 'ERR_NODOSUM_NO_HANDLER' || isInputRefusal(refusal)
  return retry === 'retry' || retry === 'other-node' || mayMoveOn
}

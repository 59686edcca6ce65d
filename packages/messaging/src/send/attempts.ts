import { fullJitter, isNodosumError, type NodeId, NodosumError } from '@nodosum/kernel'
import { isServerDenial, notConnected, reasonOf, withoutStack } from '../base/failure.ts'
import { messagingLimit } from '../base/limit.ts'
import { classifyFailure } from '../base/retry-rule.ts'
import { type Avoided, isRule, type Target } from '../base/target.ts'
import type { Environment } from '../environment/environment.ts'
import type { PeerLinks } from '../links/peer-links.ts'
import type { ApplicationPolicy } from '../policy/application-policy.ts'
import type { Session } from '../ports.ts'
import { noLoad } from '../routing/node-load.ts'
import { chooseNode, type RoutingDependencies } from './choose-node.ts'

/** Error codes after which the handler may have run. */
const mayHaveRun: ReadonlySet<string> = new Set([
  'ERR_NODOSUM_REMOTE_ERROR',
  'ERR_NODOSUM_DELIVERY_UNKNOWN',
  'ERR_NODOSUM_CANCELLED',
])

/** A node that was slow to send a call elsewhere has probably paused, which says nothing about the next node. */
const movedAnswerMs = 250

export interface AttemptedCall {
  readonly to: Target
  readonly policy: ApplicationPolicy
  readonly isIdempotent: boolean
  readonly attemptsMax: number
  readonly startMs: number
  /** The deadline for all attempts. */
  readonly endMs: number
  /** The random number that decides whether this call goes to the canary. */
  readonly draw: number
}

export type AttemptsDependencies = RoutingDependencies & Pick<Environment, 'scheduler' | 'waits'>

/** Tracks the failed attempts of one call and decides whether to retry. */
export class Attempts implements Avoided {
  /** The target node of each attempt that was sent, in order. */
  readonly asked: NodeId[] = []
  readonly failed: Set<NodeId> = new Set()
  readonly busy: Set<NodeId> = new Set()
  /** The error of an earlier attempt whose outcome is unknown. Null if there is none. */
  ambiguous: NodosumError | null = null
  /** The last error that was more specific than `NOT_CONNECTED`. */
  reason: NodosumError | null = null
  last: unknown
  /** Whether the current attempt gets all the remaining time, because the retry budget is exhausted. */
  isFinalAttempt = false
  /** Whether a retry was skipped only because the retry budget was exhausted. */
  #isOverBudget = false
  /** The sessions of the processes that received the request but did not respond, one per process. */
  readonly #unanswered: Session[] = []
  /** The entry of `#unanswered` whose process then failed a liveness check. */
  #silent: Session | null = null
  #failures = 0
  #redirects = 0
  readonly #call: AttemptedCall
  readonly #links: PeerLinks
  readonly #deps: AttemptsDependencies

  constructor(call: AttemptedCall, links: PeerLinks, deps: AttemptsDependencies) {
    this.#call = call
    this.#links = links
    this.#deps = deps
  }

  /** The number of attempts that count toward `attemptsMax`. */
  get counted(): number {
    return this.asked.length - this.#redirects
  }

  /** A draining node finishes the calls that it has begun. */
  get isCommitted(): boolean {
    return this.failed.size > 0 && this.#deps.drain?.stage === 'finishing'
  }

  isOpen(node: NodeId): boolean {
    return this.#call.policy.avoids(node)
  }

  /**
   * Records a failed attempt.
   *
   * @param node the target, or null if none was found
   * @param sentMs when the attempt was sent, or null if it was not
   * @param session the session it was sent on
   * @returns the delay before the next attempt, or null if `error` is final
   */
  fail(
    error: unknown,
    node: NodeId | null,
    sentMs: number | null,
    session: Session | null = null,
  ): number | null {
    const { policy, isIdempotent } = this.#call
    if (node !== null) {
      this.failed.add(node)
      if (sentMs !== null) this.asked.push(node)
    }
    this.last = error
    this.reason = reasonOf(error) ?? this.reason
    this.#failures += 1
    // A shared certificate can turn out to lack the right only when the session has opened.
    if (isServerDenial(error)) return node !== null && this.#hasOtherNode(node) ? 0 : null
    const code = isNodosumError(error) ? error.code : ''
    const isRetryable = isNodosumError(error) && error.details.remoteRetryable === true
    const retry = classifyFailure(code, isRetryable)
    if (retry === 'never' || (retry === 'if-idempotent' && !isIdempotent)) return null
    if (retry === 'if-idempotent' && sentMs !== null) this.ambiguous = error as NodosumError
    if (retry === 'if-idempotent' && !isRetryable && session !== null) this.#noteUnanswered(session)
    if (this.#lostFirst !== null) return null
    // A call that was not sent failed for a local reason, unless it was throttled for its target.
    const isLocal = sentMs === null && code !== 'ERR_NODOSUM_OVERLOAD'
    if (retry === 'other-node' && (isLocal || !this.#hasOtherNode(node))) return null
    // The members agree on an owner only when all have heard of a change, which a pause can delay for seconds.
    const isRedirect =
      code === 'ERR_NODOSUM_NOT_OWNER' &&
      this.#call.attemptsMax > 1 &&
      this.#deps.directory.members !== undefined
    if (isRedirect) this.#redirects += 1
    if (this.counted >= this.#call.attemptsMax) return null
    const { scheduler } = this.#deps
    const nowMs = scheduler.nowMs()
    const waitMs = this.#backoffMs()
    // Leave time for a response. Otherwise the retry would turn a rejection into an unknown outcome.
    const answerMs = retry === 'if-idempotent' || sentMs === null ? 0 : nowMs - sentMs
    const hasMoved = isRedirect || (code === 'ERR_NODOSUM_PEER_DRAINING' && isRule(this.#call.to))
    const expectedMs = hasMoved ? Math.min(answerMs, movedAnswerMs) : answerMs
    const neededMs = Math.max(policy.settings.retryBaseMs, 2 * expectedMs)
    if (this.#call.endMs - nowMs - waitMs < neededMs) return null
    if (hasMoved) {
      policy.retries.retries += 1
      return waitMs
    }
    // An attempt that was never sent caused no load, so it costs no retry budget.
    this.#isOverBudget = sentMs !== null && !policy.retries.tryRetry(nowMs, policy.settings)
    return this.#isOverBudget ? null : waitMs
  }

  /**
   * Waits before the next attempt. Crashes are often detected late, so before a third process gets the
   * request, the earlier unresponsive processes (except the latest) must pass a liveness check.
   *
   * @throws the last error if a check fails, or the error that interrupted the wait
   */
  async pause(waitMs: number, signal: AbortSignal | undefined): Promise<void> {
    const { waits } = this.#deps
    await waits.pause(waitMs, signal)
    for (const session of this.#unanswered.slice(0, -1)) {
      if (await this.#isAlive(session, signal)) continue
      this.#silent = session
      throw this.last
    }
  }

  /** Whether a process other than `next` died while handling the request. If so, retries stop at `next`. */
  isAfterDeath(next: Session): boolean {
    return this.#unanswered.some((one) => one.isPeerAway && one.peerBootId !== next.peerBootId)
  }

  /** Returns the error to report to the caller. */
  finalError(error: unknown): unknown {
    const final = this.withBudget(this.#combine(error))
    const lost = this.#lostFirst
    if (lost === null || !isNodosumError(final)) return final
    const ended = lost.isPeerAway ? 'exited' : 'may have exited'
    const why = `the process of ${lost.peer} ${ended} while handling this request`
    return notRetried(final, why, { ended: lost.peer })
  }

  /** Adds a note to the error if the retry budget prevented another attempt. */
  withBudget(error: unknown): unknown {
    if (!isNodosumError(error)) return error
    const isLate = this.isFinalAttempt && error.code === 'ERR_NODOSUM_REQUEST_TIMEOUT'
    if (!this.#isOverBudget && !isLate) return error
    const { application, settings } = this.#call.policy
    const share = messagingLimit('retryShare', settings.retryShare)
    const least = messagingLimit('retriesPerSecondMin', settings.retriesPerSecondMin)
    const why =
      `the retry budget of ${application} is exhausted ` +
      `(${share.option} is ${share.value}, ${least.option} is ${least.value})`
    return notRetried(error, why, { retryBudget: 'used up' })
  }

  #noteUnanswered(session: Session): void {
    const isKnown = this.#unanswered.some(({ peerBootId }) => peerBootId === session.peerBootId)
    if (!isKnown) this.#unanswered.push(session)
  }

  async #isAlive(session: Session, signal: AbortSignal | undefined): Promise<boolean> {
    if (session.isPeerAway) return false
    if (session.isPeerAlive === undefined) return true
    const { scheduler, waits } = this.#deps
    const leftMs = this.#call.endMs - scheduler.nowMs()
    try {
      return await waits.during(session.isPeerAlive(), leftMs, signal)
    } catch (error) {
      // The deadline passed without a response, so treat the process as dead.
      if (isNodosumError(error, 'ERR_NODOSUM_NOT_CONNECTED')) return false
      throw error
    }
  }

  /**
   * The first process that may have died while handling the request. Null until a second process has also
   * failed to respond. Retries then stop; otherwise a poison request would crash every node in turn.
   */
  get #lostFirst(): Session | null {
    const before = this.#unanswered.slice(0, -1)
    return before.find((session) => session.isPeerAway || session === this.#silent) ?? null
  }

  /** Builds the final error. Even if the last attempt was rejected, an earlier one may have been handled. */
  #combine(error: unknown): unknown {
    if (isNodosumError(error, 'ERR_NODOSUM_REQUEST_TIMEOUT')) return this.#timeout(error)
    const { ambiguous, reason } = this
    if (ambiguous !== null && isNodosumError(error) && !mayHaveRun.has(error.code)) {
      const message =
        `an earlier attempt may have been handled (${ambiguous.message}); ` +
        `the last one was rejected: ${error.message}`
      const details = { ...ambiguous.details, attempts: this.asked.length }
      return new NodosumError('ERR_NODOSUM_DELIVERY_UNKNOWN', message, { cause: error, details })
    }
    // If a `NOT_CONNECTED` error has no cause, attach the last known reason.
    const isBare = isNodosumError(error, 'ERR_NODOSUM_NOT_CONNECTED') && error.cause === undefined
    return isBare && reason !== null ? notConnected(error.message, reason) : error
  }

  /** Builds a timeout error that reports the time spent on all attempts, not only the last. */
  #timeout(cause: NodosumError): NodosumError {
    const { startMs, endMs } = this.#call
    const passedMs = this.#deps.scheduler.nowMs() - startMs
    const waitedMs = Math.round(Math.min(endMs - startMs, passedMs))
    const nodes = [...new Set(this.asked)].join(', ')
    const attempts = this.asked.length === 1 ? '' : ` (${this.asked.length} attempts)`
    const message = `${nodes} did not reply within ${waitedMs} ms${attempts}`
    const details = { node: this.asked.at(-1) ?? null, attempts: this.asked.length }
    return new NodosumError('ERR_NODOSUM_REQUEST_TIMEOUT', message, { cause, details })
  }

  #backoffMs(): number {
    const { retryBaseMs, retryMaxMs } = this.#call.policy.settings
    const backoff = { baseMs: retryBaseMs, maxMs: retryMaxMs, attempt: this.#failures - 1 }
    return fullJitter(backoff, this.#deps.random)
  }

  /** Marks a node as overloaded and returns whether another node is available. */
  #hasOtherNode(node: NodeId | null): boolean {
    if (node !== null) this.busy.add(node)
    const { to, policy, draw } = this.#call
    try {
      chooseNode(to, policy.application, this.#links, this.#deps, this, draw, () => noLoad)
      return true
    } catch {
      return false
    }
  }
}

function notRetried(error: NodosumError, why: string, more: object): NodosumError {
  const message = `${error.message}; not retried because ${why}`
  const details = { ...error.details, ...more }
  return withoutStack(() => new NodosumError(error.code, message, { cause: error.cause, details }))
}

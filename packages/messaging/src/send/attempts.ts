import { isNodosumError, type NodeId, NodosumError } from '@nodosum/kernel'
import { fullJitter, withoutStack } from '@nodosum/kernel/internal'
import { isInputRefusal, isServerDenial, notConnected, reasonOf } from '../base/failure.ts'
import { messagingLimit } from '../base/limit.ts'
import { classifyFailure, type RetryPolicy, refusalsMax } from '../base/retry-rule.ts'
import { type Avoided, hasChoice, type Target } from '../base/target.ts'
import type { Environment } from '../environment/environment.ts'
import type { OutboundRequests } from '../links/outbound-requests.ts'
import type { PeerLink } from '../links/peer-link.ts'
import { openingPatienceMs, type PeerLinks } from '../links/peer-links.ts'
import type { ApplicationPolicy } from '../policy/application-policy.ts'
import type { Session } from '../ports.ts'
import { noLoad } from '../routing/node-load.ts'
import { chooseNode } from './choose-node.ts'

/** Error codes after which the handler may have run. */
const mayHaveRun: ReadonlySet<string> = new Set([
  'ERR_NODOSUM_REMOTE_ERROR',
  'ERR_NODOSUM_DELIVERY_UNKNOWN',
  'ERR_NODOSUM_CANCELLED',
])

/** These say less than an earlier refusal of the input: only that no further node took the call. */
const foundNoNode: ReadonlySet<string> = new Set([
  'ERR_NODOSUM_NO_TARGET',
  'ERR_NODOSUM_NO_HANDLER',
  'ERR_NODOSUM_NOT_CONNECTED',
  'ERR_NODOSUM_PEER_DRAINING',
])

/** A node that was slow to send a call elsewhere has probably paused, which says nothing about the next node. */
const movedAnswerMs = 250

export interface AttemptedCall {
  readonly to: Target
  readonly method: string | null
  readonly policy: ApplicationPolicy
  readonly isIdempotent: boolean
  readonly attemptsMax: number
  readonly startMs: number
  /** The deadline for all attempts. */
  readonly endMs: number
  /** The random number that decides whether this call goes to the canary. */
  readonly draw: number
}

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
  /** Whether a retry was skipped only because the retry budget was exhausted. */
  #isOverBudget = false
  /** The sessions of the processes that received the request but did not respond, one per process. */
  readonly #unanswered: Session[] = []
  /** The entry of `#unanswered` whose process then failed a liveness check. */
  #silent: Session | null = null
  /** The first `NO_HANDLER`, after which the call looks for a node that has the method. */
  #lacked: NodosumError | null = null
  /** The first refusal of the input. Another node may run a release that accepts it. */
  #refused: NodosumError | null = null
  /** The handler's error of a hedge. It is final unless the older attempt succeeds. */
  #thrown: NodosumError | null = null
  /** The node that a hedge must avoid, because it is running the call. */
  #running: NodeId | null = null
  /** The latest error of `open`. */
  #unopened: unknown = null
  #isChecked = false
  #failures = 0
  #redirects = 0
  readonly #call: AttemptedCall
  readonly #links: PeerLinks
  readonly #deps: Environment

  constructor(call: AttemptedCall, links: PeerLinks, deps: Environment) {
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
    return this.#call.policy.rejects(node, this.#call.method)
  }

  lacks(node: NodeId): boolean {
    return this.#call.policy.requestRoutes.lacks(this.#call.method, node)
  }

  isDoubtful(node: NodeId): boolean {
    const { method, policy } = this.#call
    if (this.failed.has(node) && this.#links.get(node) === null) return true
    if (policy.requestRoutes.isEjected(method, node)) return true
    // Early in a deploy, a new value or method is most likely known to the node that sends it.
    if (this.#refused !== null) return node !== this.#deps.directory.self
    return (
      this.#lacked !== null &&
      node !== this.#deps.directory.self &&
      !policy.requestRoutes.hasHandled(method, node)
    )
  }

  /** Waits for a lane to the node, but only briefly if the call may go elsewhere. */
  open<Lane>(
    node: NodeId,
    laneOf: (link: PeerLink) => Lane,
    signal: AbortSignal | undefined,
  ): Promise<Lane> {
    const { scheduler, waits, directory } = this.#deps
    const { to, startMs, endMs } = this.#call
    const patienceMs = Math.min(openingPatienceMs, (endMs - startMs) / 3)
    const { promise, resolve, reject } = Promise.withResolvers<Lane>()
    const fail = (error: unknown): void => {
      this.#unopened = error
      reject(error)
    }
    const check = (): void => {
      const other = this.#otherThan(node)
      const isBetter =
        other !== null && (!this.failed.has(other) || this.#links.get(other) !== null)
      if (isBetter) fail(notConnected(`no session to ${node} yet`, this.reason))
      else timer = scheduler.after(patienceMs, check)
    }
    // Once another node has refused the input, this one is worth the wait.
    const stays = typeof to === 'string' || (this.#refused !== null && node === directory.self)
    let timer = stays ? null : scheduler.after(patienceMs, check)
    this.#links.open(node).then(laneOf).then(resolve, fail)
    const waiting = waits.during(promise, endMs - scheduler.nowMs(), signal)
    const stop = (): void => timer?.cancel()
    waiting.then(stop, stop)
    return waiting
  }

  /**
   * Decides whether a request that is overdue goes to another node, which it does only if its own is silent or has
   * failed. A key stays with its node until that has failed. Leaving a failed node adds no load, so it costs no retry budget.
   *
   * @param isReplacement whether the overdue attempt will be cancelled first
   */
  tryHedge(lane: OutboundRequests, isReplacement: boolean): boolean {
    const { session } = lane
    const node = session.peer
    const { to, policy, attemptsMax } = this.#call
    const { directory, scheduler } = this.#deps
    const hasFailed = !directory.isPresent(node)
    if (!hasFailed && (isReplacement || !hasChoice(to))) return false
    // A request that one process has left unanswered may have crashed it, so no third one gets it.
    if (
      this.#unanswered.some((one) => one.peerBootId !== session.peerBootId) ||
      this.#thrown !== null ||
      this.counted + 1 >= attemptsMax
    )
      return false
    const nowMs = scheduler.nowMs()
    if (!hasFailed && this.#isOverBudget && !policy.retries.allows(nowMs, policy.settings))
      return false
    // A node that answers pings still runs the attempt. If a hedge won, that could take effect after the caller's next call.
    if (!hasFailed && !lane.isSilent(nowMs)) return false
    const other = this.#otherThan(node)
    if (other === null || this.isOpen(other) || this.asked.includes(other)) return false
    if (isReplacement) return true
    if (!this.#spendRetry(hasFailed, nowMs)) return false
    this.#running = node
    this.#noteUnanswered(session)
    this.busy.add(node)
    return true
  }

  /** Pings the first process when a hedge is overdue too, so that a timeout can name a crash that is not yet detected. */
  checkFirst(): void {
    const [first] = this.#unanswered
    if (first?.isPeerAlive === undefined || this.#isChecked) return
    this.#isChecked = true
    this.#silent = first
    void first.isPeerAlive().then((isAlive) => {
      if (isAlive) this.#silent = null
    })
  }

  /** Records the failure of one of two overlapping attempts. The other continues. */
  failBeside(error: unknown, node: NodeId | null, sentMs: number | null, session?: Session): void {
    const retry = this.#record(error, node, sentMs, session)
    if (retry === 'never' && isNodosumError(error, 'ERR_NODOSUM_REMOTE_ERROR')) this.#thrown = error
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
    session?: Session,
  ): number | null {
    const { to, policy, isIdempotent, attemptsMax } = this.#call
    const { scheduler, directory } = this.#deps
    const retry = this.#record(error, node, sentMs, session)
    const code = isNodosumError(error) ? error.code : ''
    // A shared certificate can turn out to lack the right only when the session has opened.
    if (isServerDenial(error) || (retry === 'never' && error === this.#unopened))
      return node !== null && this.#hasOtherNode(node) ? 0 : null
    if (code === 'ERR_NODOSUM_NO_HANDLER') return this.#afterNoHandler(error as NodosumError, node)
    if (sentMs !== null && isInputRefusal(error)) return this.#afterRefusal(error, node, sentMs)
    if (retry === 'never' || (retry === 'if-idempotent' && !isIdempotent)) return null
    if (this.#lostFirst !== null || this.#thrown !== null) return null
    if (code === 'ERR_NODOSUM_NO_TARGET' && (this.#lacked ?? this.#refused) !== null) return null
    // A call that was not sent failed for a local reason, unless it was throttled for its target.
    const isLocal = sentMs === null && code !== 'ERR_NODOSUM_OVERLOAD'
    if (retry === 'other-node' && (isLocal || !this.#hasOtherNode(node))) return null
    // The members agree on an owner only when all have heard of a change, which a pause can delay for seconds.
    const isRedirect =
      code === 'ERR_NODOSUM_NOT_OWNER' && attemptsMax > 1 && directory.members !== undefined
    if (isRedirect) this.#redirects += 1
    if (this.counted >= attemptsMax) return null
    const nowMs = scheduler.nowMs()
    const waitMs = this.#backoffMs()
    const isWithdrawn = code === 'ERR_NODOSUM_NOT_CONNECTED'
    // Leave time for a response. Otherwise the retry would turn a rejection into an unknown outcome.
    const answerMs =
      retry === 'if-idempotent' || sentMs === null || isWithdrawn ? 0 : nowMs - sentMs
    const hasMoved = isRedirect || (code === 'ERR_NODOSUM_PEER_DRAINING' && typeof to !== 'string')
    const expectedMs = hasMoved ? Math.min(answerMs, movedAnswerMs) : answerMs
    const neededMs = Math.max(policy.settings.retryBaseMs, 2 * expectedMs)
    if (this.#call.endMs - nowMs - waitMs < neededMs) return null
    // An attempt that was never sent caused no load, and one at a dead node causes no more.
    if (sentMs === null) return waitMs
    const isDead =
      typeof to !== 'string' &&
      (code === 'ERR_NODOSUM_DELIVERY_UNKNOWN' || !directory.isPresent(node as NodeId))
    return this.#spendRetry(hasMoved || isWithdrawn || isDead, nowMs) ? waitMs : null
  }

  #record(
    error: unknown,
    node: NodeId | null,
    sentMs: number | null,
    session?: Session,
  ): RetryPolicy {
    if (node !== null) {
      this.failed.add(node)
      if (sentMs !== null) this.asked.push(node)
      if (node === this.#running) this.busy.delete(node)
    }
    this.last = error
    this.reason = reasonOf(error) ?? this.reason
    const code = isNodosumError(error) ? error.code : ''
    if (code !== 'ERR_NODOSUM_NO_HANDLER') this.#failures += 1
    const isRetryable = isNodosumError(error) && error.details.remoteRetryable === true
    const retry = classifyFailure(code, isRetryable)
    if (retry !== 'if-idempotent' || !this.#call.isIdempotent) return retry
    if (sentMs !== null) this.ambiguous = error as NodosumError
    if (!isRetryable && session !== undefined) this.#noteUnanswered(session)
    return retry
  }

  /** Each node is asked at most once, so the search needs neither a backoff nor a budget. */
  #afterNoHandler(error: NodosumError, node: NodeId | null): 0 | null {
    const { to, attemptsMax, endMs, policy } = this.#call
    const hasTime = endMs - this.#deps.scheduler.nowMs() >= policy.settings.retryBaseMs
    if (!hasChoice(to) || attemptsMax === 1 || !hasTime) return null
    this.#lacked ??= error
    this.#redirects += 1
    return this.#hasOtherNode(node) ? 0 : null
  }

  /** No handler has run and the search is short, so it needs neither a backoff nor a budget. */
  #afterRefusal(error: NodosumError, node: NodeId | null, sentMs: number): 0 | null {
    const { to, attemptsMax, endMs, policy } = this.#call
    const nowMs = this.#deps.scheduler.nowMs()
    const hasTime = endMs - nowMs >= Math.max(policy.settings.retryBaseMs, 2 * (nowMs - sentMs))
    this.#refused ??= error
    // The caller's own node is next, even if its session was slow to open before.
    const { self } = this.#deps.directory
    if (!this.asked.includes(self)) this.failed.delete(self)
    if (!hasChoice(to) || !hasTime || this.counted >= Math.min(attemptsMax, refusalsMax))
      return null
    return this.#hasOtherNode(node) ? 0 : null
  }

  #spendRetry(isFree: boolean, nowMs: number): boolean {
    const { retries, settings } = this.#call.policy
    if (isFree) retries.retries += 1
    this.#isOverBudget = !isFree && !retries.tryRetry(nowMs, settings)
    return !this.#isOverBudget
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

  /** Returns the error to report to the caller. */
  finalError(error: unknown): unknown {
    if (
      this.#thrown !== null &&
      (this.ambiguous === error || !isNodosumError(error) || !mayHaveRun.has(error.code))
    )
      return this.#thrown
    const final = this.#withBudget(this.#combine(this.#earlierCauseOf(error) ?? error))
    const lost = this.#lostFirst
    if (lost === null || !isNodosumError(final)) return final
    const ended = lost.isPeerAway ? 'exited' : 'may have exited'
    const why = `the process of ${lost.peer} ${ended} while handling this request`
    return notRetried(final, why, { ended: lost.peer })
  }

  /** Returns the rejection that made the call look for another node, if that search has failed. */
  #earlierCauseOf(error: unknown): NodosumError | null {
    if (!isNodosumError(error) || !foundNoNode.has(error.code)) return null
    return this.#refused ?? (error.code === 'ERR_NODOSUM_NO_TARGET' ? this.#lacked : null)
  }

  /** Adds a note to the error if the retry budget prevented another attempt. */
  #withBudget(error: unknown): unknown {
    if (!this.#isOverBudget || !isNodosumError(error)) return error
    // A hedge that was not sent explains only an error that a retry could have avoided.
    if (classifyFailure(error.code, error.details.remoteRetryable === true) === 'never')
      return error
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
    if (reason === null || !isNodosumError(error, 'ERR_NODOSUM_NOT_CONNECTED')) return error
    // The last attempt may only have met the dial backoff that a connection limit caused.
    if (reason.code === 'ERR_NODOSUM_LIMIT_CONNECTIONS') return reason
    // If a `NOT_CONNECTED` error has no cause, attach the last known reason.
    return error.cause === undefined ? notConnected(error.message, reason) : error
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

  /** Excludes a node from further attempts, and returns whether another is available. */
  #hasOtherNode(node: NodeId | null): boolean {
    if (node !== null) this.busy.add(node)
    return this.#otherThan(node) !== null
  }

  /** Returns a node that could take the call instead, or null. */
  #otherThan(node: NodeId | null): NodeId | null {
    const { to, policy, draw } = this.#call
    const isAdded = node !== null && !this.busy.has(node) && this.busy.add(node)
    try {
      const other = withoutStack(() =>
        chooseNode(to, policy.application, this.#links, this.#deps, this, draw, () => noLoad),
      ).node
      return this.lacks(other) ? null : other
    } catch {
      return null
    } finally {
      if (isAdded) this.busy.delete(node)
    }
  }
}

function notRetried(error: NodosumError, why: string, more: object): NodosumError {
  const message = `${error.message}; no further attempt was made because ${why}`
  const details = { ...error.details, ...more }
  return withoutStack(() => new NodosumError(error.code, message, { cause: error.cause, details }))
}

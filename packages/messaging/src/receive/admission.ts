import type { ApplicationId } from '@nodosum/kernel'
import { type Group, quoting } from '@nodosum/kernel/internal'
import { refusal, unservedFailure } from '../base/failure.ts'
import type { Environment } from '../environment/environment.ts'
import type { AccessDecision, AccessRules, CallVerb, Session } from '../ports.ts'
import { servingOwner } from '../routing/rendezvous.ts'
import type { ReplyQueue } from '../session/reply-queue.ts'
import type { Envelope } from '../wire/envelope.ts'
import type { Failure } from '../wire/message-frames.ts'
import type { Handlers } from './handlers.ts'

/** The retry delay suggested with `MEMORY_PRESSURE`. */
const memoryRetryMs = 100

/** Maximum number of cached access decisions. Bounded because a peer can send arbitrary method names. */
const decisionsMax = 64

const handlerKinds = {
  send: 'message',
  broadcast: 'message',
  request: 'request',
  stream: 'streaming',
} as const

export type AdmissionDependencies = Pick<
  Environment,
  'access' | 'directory' | 'drain' | 'keyGates' | 'memory' | 'self'
>

/** The source of the calls that one `Admission` checks. */
interface CallSource {
  readonly verb: CallVerb
  readonly session: Pick<Session, 'peer' | 'uri' | 'controlIsLate'> &
    Partial<Pick<Session, 'closed'>>
  readonly replies?: Pick<ReplyQueue, 'isBystander'>
  /** Checks the lane's own limits. Returns a rejection, or null. */
  readonly checkCapacity?: () => Failure | null
}

/** Admits or rejects one kind of call, such as requests, from one peer to one application. */
export class Admission {
  readonly #source: CallSource
  readonly #handlers: Handlers
  readonly #deps: AdmissionDependencies
  /** The access rules from which the cached decisions were computed. */
  #rules: AccessRules | null = null
  readonly #decisions = new Map<string | null, AccessDecision>()

  constructor(source: CallSource, handlers: Handlers, deps: AdmissionDependencies) {
    this.#source = source
    this.#handlers = handlers
    this.#deps = deps
  }

  /**
   * Returns a rejection, or null. Call `policy.quotas.finished` when an admitted request or stream ends.
   *
   * @param isOwed whether a drain has to finish this call
   */
  admit(call: Envelope, hasHandler: boolean, bytes = 0, nowMs = 0, isOwed = false): Failure | null {
    const { access } = this.#deps
    const denied = access === null ? null : this.authorize(access, call.method)
    return denied ?? this.admitAuthorized(call, hasHandler, bytes, nowMs, isOwed)
  }

  /** Like `admit`, for a call that has passed the access rules in another sender's name. */
  admitAuthorized(
    call: Envelope,
    hasHandler: boolean,
    bytes: number,
    nowMs: number,
    isOwed: boolean,
  ): Failure | null {
    const { verb, session, checkCapacity } = this.#source
    const handlers = this.#handlers
    const { access, directory, self } = this.#deps
    const { method, key } = call
    if (!hasHandler) {
      return refusal('ERR_NODOSUM_NO_HANDLER', handlers.noHandler(handlerKinds[verb], method))
    }
    const unserved = access && directory.servers?.denial(handlers.application, self)
    // The caller has other rules. `ACL_DENIED` would make it give up a call that another node can take.
    if (unserved) return unservedFailure(unserved.message)
    if (
      verb === 'request' &&
      session.controlIsLate &&
      !this.#source.replies?.isBystander(handlers.application)
    )
      return slowReaderFailure(session.peer)
    // Check draining before capacity, because only a draining rejection makes the caller retry elsewhere.
    if (handlers.draining && !isOwed) return drainingFailure()
    const full = checkCapacity?.() ?? null
    if (full !== null) return full
    if (key !== null && !this.#owns(handlers.application, key, call.group)) {
      return refusal('ERR_NODOSUM_NOT_OWNER', quoting('not the owner of ', key))
    }
    // Messages are never rejected for load. `LanePauses` applies backpressure instead.
    return verb === 'request' || verb === 'stream' ? this.#checkLoad(bytes, nowMs) : null
  }

  /** Checks only the access rules. Decisions are cached until the rules change. */
  authorize(rules: AccessRules, method: string | null): Failure | null {
    if (this.#handlers.authorizesCalls) return null
    if (rules !== this.#rules) {
      this.#rules = rules
      this.#decisions.clear()
    }
    const { verb, session } = this.#source
    const { peer: from, uri } = session
    let decision = this.#decisions.get(method)
    if (decision === undefined) {
      const { application } = this.#handlers
      decision = rules.judge({ application, method, verb, from, identity: uri || null })
      if (this.#decisions.size < decisionsMax) this.#decisions.set(method, decision)
    }
    const denied = this.#handlers.enforce(rules, decision, verb, method, from)
    if (denied !== null) rules.refused(from)
    return denied
  }

  /** Whether this node owns a routing key, according to its view of the cluster. */
  #owns(application: ApplicationId, key: string, group: Group | null): boolean {
    const { directory, drain, self } = this.#deps
    const owner = servingOwner(
      key,
      group,
      application,
      directory.candidates(application),
      this.#deps,
    )
    // A refusal would lose the call if no member is ready, or its sender has exited. State checks its keys itself.
    if (this.#source.session.closed || (owner === undefined && drain.stage === 'finishing'))
      return true
    return owner === self
  }

  #checkLoad(bytes: number, nowMs: number): Failure | null {
    const { application, policy, importance } = this.#handlers
    const { memory } = this.#deps
    if (memory.isShortFor(importance.requests)) {
      memory.refused += 1
      const details = { limit: memory.limit, retryAfterMs: memoryRetryMs }
      return refusal('ERR_NODOSUM_MEMORY_PRESSURE', memory.description, details)
    }
    if (!policy.quotas.isLimited || policy.isControl) return null
    const { peer } = this.#source.session
    const quota = policy.quotas.admit(peer, bytes, nowMs)
    if (quota === null) return null
    const message = `rate limit of ${application} exceeded for calls from ${peer}`
    return refusal('ERR_NODOSUM_RATE_LIMITED', message, quota)
  }
}

export function drainingFailure(): Failure {
  return refusal('ERR_NODOSUM_PEER_DRAINING', 'the node is draining')
}

function slowReaderFailure(peer: string): Failure {
  const message =
    `${peer} is reading replies too slowly: they fill more than half of the buffer ` +
    '(layers.streams.controlBufferBytesMax)'
  return refusal('ERR_NODOSUM_OVERLOAD', message)
}

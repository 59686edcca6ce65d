import { type ApplicationId, isNodosumError } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import { BoundedMap, isThenable, type TableSizes } from '@nodosum/kernel/internal'
import { declaredFailure, keyReused, ReadyFailure, refusal } from '../base/failure.ts'
import { messagingLimit } from '../base/limit.ts'
import type { NodeContext } from '../base/node-context.ts'
import type {
  JobKey,
  KeyCaller,
  KeyedWork,
  OutboxSlot,
  RecordedCaller,
} from '../base/outbox-port.ts'
import type { RequestHandler } from '../contracts/handler.ts'
import type { HandlerContext, KeyedPassage } from '../contracts/handler-context.ts'
import type { Envelope } from '../wire/envelope.ts'
import type { CallResult, KeyRoute } from '../wire/key-messages.ts'
import { type Failure, shortFailure } from '../wire/message-frames.ts'
import { callerOf, comparedHeaders, fingerprintOf } from './call-identity.ts'
import { type CacheEntry, compactResult, IdempotencyCache, idOf } from './idempotency-cache.ts'
import type { MovingKeys } from './moving-keys.ts'

const recentJobsMax = 10_000
const methodsMax = 1_024

/** Whether a job may use a key. A failure is that of the key's first call, or reports its reuse. */
export type KeyVerdict =
  | 'granted'
  | 'busy'
  | 'done'
  | {
      readonly doneFor: string
      readonly headersHash?: string | undefined
      readonly failure?: Failure
    }
  | Failure

/** One call with an idempotency key. */
interface IdempotentCall extends JobKey {
  readonly kind: 'message' | 'request'
  /** Whether this is a job, which is redelivered until its handler succeeds. */
  readonly isStored: boolean
  readonly context: HandlerContext
  readonly keyed: KeyedCall
  /** Null if the key stays on this node. */
  readonly route: KeyRoute | null
  run(): unknown
  /** Returns the encoded result of a job that has run. */
  readonly jobResult: (() => string | undefined) | null
}

interface IdempotencyDependencies extends NodeContext {
  readonly jobs: OutboxSlot
}

/** Takes a call with an idempotency key through the middleware, and finds out who its caller is. */
class KeyedCall implements KeyedPassage, KeyedWork {
  caller: KeyCaller | null = null
  outcome: (() => unknown) | null = null
  readonly key: JobKey
  readonly #context: HandlerContext
  readonly #handle: () => unknown
  readonly #callerOf: (context: HandlerContext) => KeyCaller

  /** @param handle runs the handler inside the middleware */
  constructor(
    key: JobKey,
    context: HandlerContext,
    handle: () => unknown,
    findCaller: (context: HandlerContext) => KeyCaller,
  ) {
    this.key = key
    this.#context = context
    this.#handle = handle
    this.#callerOf = findCaller
    context.keyed = this
  }

  passed(): void {
    this.caller = this.#callerOf(this.#context)
  }

  /** Runs the key's first call. */
  run(): unknown {
    if (this.#context.middleware === null) this.passed()
    return this.#handle()
  }

  /** Answers with the first call's outcome, unless middleware refuses the call or its caller is another. */
  async repeat(firstCaller: RecordedCaller, first?: () => unknown): Promise<unknown> {
    const outcome = (): unknown => {
      const { name, headers } = this.caller as KeyCaller
      if (differ(firstCaller.name, name)) throw keyReused(this.key)
      if (differ(firstCaller.headers, headers)) throw keyReused(this.key, 'headers')
      // Memory takes over a key that was found in the store. A stranger's headers must not lock out its first caller.
      this.caller = { name, headers: firstCaller.headers }
      return first?.()
    }
    if (this.#context.middleware === null) this.passed()
    else {
      this.outcome = outcome
      try {
        const answer = await this.#handle()
        if (this.caller === null) return answer
      } catch (error) {
        if (this.caller === null) throw error
      }
    }
    // Middleware has shaped this outcome once already, so what it made of it this time is dropped.
    return outcome()
  }
}

/** Runs a handler once per idempotency key, and returns its result to every call with that key. */
export class IdempotentCalls {
  /** Null on a client, and without membership. */
  moving: MovingKeys | null = null
  readonly calls: IdempotencyCache = new IdempotencyCache()
  /** The store has the keys of finished jobs. The latest are also here, for calls that do not read the store. */
  readonly #recentJobs = new BoundedMap<
    string,
    { fingerprint: string; method: string; finishedMs: number; caller: RecordedCaller }
  >(recentJobsMax)
  /** By method: when the last job finished whose key only the store knows. Its messages then read the store. */
  readonly #forgottenMs = new BoundedMap<string, number>(methodsMax)
  /** Resolves when the messages that read the store have started, so that later ones keep their order. */
  #lookups = Promise.resolve()
  /** The applications that have been told that headers stand in for a caller. Bounded by `applicationsMax`. */
  readonly #warned = new Set<string>()
  readonly #deps: IdempotencyDependencies

  constructor(deps: IdempotencyDependencies) {
    this.#deps = deps
  }

  countTables(tables: TableSizes): void {
    this.#evictExpired()
    const { size, bytes } = this.calls
    // Estimate the capacity from the average entry size.
    const max = (size * this.#deps.options.idempotencyBytesMax) / Math.max(1, bytes)
    tables.add('idempotency_keys', { size, max })
    tables.add('job_caches', this.#recentJobs)
    tables.add('job_caches', this.#forgottenMs)
  }

  /** Wraps a handler with deduplication by idempotency key. */
  once(kind: 'message' | 'request', envelope: Envelope, handler: RequestHandler): RequestHandler {
    return (payload, given) => {
      const context = given as HandlerContext
      const keyed = this.identify(kind, envelope, payload, context, () => handler(payload, context))
      const { key } = keyed
      const mayBeStored = (): boolean =>
        kind === 'message' &&
        envelope.key !== null &&
        this.#isRecent(this.#forgottenMs.get(methodOf(key)))
      const run = (): unknown => (mayBeStored() ? this.#unlessStored(keyed) : keyed.run())
      const route = this.#routeOf(key.application, envelope)
      return this.#handle({
        kind,
        ...key,
        isStored: false,
        context,
        keyed,
        route,
        run,
        jobResult: null,
      })
    }
  }

  /** Whether an earlier owner has yet to say if it knows the call's key. If so, it is being asked. */
  isLookingUp(application: string, envelope: Envelope): boolean {
    const { idempotencyKey } = envelope
    if (idempotencyKey === null) return false
    return this.#lookUp(this.#routeOf(application, envelope), idempotencyKey) !== null
  }

  /** Gives a call its key with the fingerprint of its payload, which its context then knows too. */
  identify(
    kind: 'message' | 'request',
    { method, idempotencyKey }: Envelope,
    payload: unknown,
    context: HandlerContext,
    handle: () => unknown,
  ): KeyedCall {
    const fingerprint = fingerprintOf(`${kind} ${method}`, payload, this.#deps.codec)
    context.identify(fingerprint)
    const key = {
      application: context.application,
      key: idempotencyKey as string,
      fingerprint,
      method,
    }
    return new KeyedCall(key, context, handle, this.#callerOf)
  }

  readonly #callerOf = ({ application, headers, locals }: HandlerContext): KeyCaller => {
    const { options, logger } = this.#deps
    const caller = callerOf(headers, locals, options.idempotencyCallerNames)
    // A header that changes would otherwise show only at a repeat, which is rare until something fails.
    if (caller.headers && !this.#warned.has(application)) {
      this.#warned.add(application)
      logger.warn(
        {
          event: 'idempotency.caller_unknown',
          application,
          header_names: comparedHeaders(headers),
        },
        `a call of ${application} has an idempotency key but no known name of a caller, so its repeats must have the same headers; list those that name the caller in layers.messaging.idempotencyCallerNames, or set it to [] if none does`,
      )
    }
    return caller
  }

  /**
   * Like `once`, for a job. A failure is not the outcome of its key, because the job is retried.
   *
   * @param moves null if the key needs no copy, because the next owner reads the same store
   */
  onceForJob(
    keyed: KeyedCall,
    context: HandlerContext,
    run: () => unknown,
    moves: { readonly envelope: Envelope; readonly result: () => string | undefined } | null,
  ): Promise<unknown> {
    const { key } = keyed
    const route = moves && this.#routeOf(key.application, moves.envelope)
    const jobResult = moves && moves.result
    return this.#handle({
      kind: 'message',
      ...key,
      isStored: true,
      context,
      keyed,
      route,
      run,
      jobResult,
    })
  }

  /** Judges the key of a job that another worker is about to run. */
  verdictOn(job: JobKey): KeyVerdict {
    const known = this.#find(job)
    if (known === undefined) return 'granted'
    if (known.fingerprint !== job.fingerprint) return keyReused(job).failure
    if (known.result === undefined) return 'busy'
    const { caller, headersHash } = known.result
    const failure = 'failure' in known.result ? known.result.failure : undefined
    if (caller === undefined) return failure ?? 'done'
    return { doneFor: caller, headersHash, ...(failure && { failure }) }
  }

  /** Treats a key as running until the returned function is called, with null if the job's outcome is unknown. */
  hold(job: JobKey): (isDone: boolean | null, caller: RecordedCaller) => void {
    const { promise: outcome, resolve } = Promise.withResolvers<CallResult | null>()
    this.calls.began(idOf(job), { fingerprint: job.fingerprint, route: null, outcome })
    return (isDone, caller) => {
      const nowMs = this.#deps.scheduler.nowMs()
      if (isDone) this.#rememberJob(job, nowMs, caller)
      else if (isDone === null) this.#forget(methodOf(job), nowMs)
      this.calls.ended(idOf(job), null, nowMs)
      resolve(isDone ? { reply: undefined, ...fieldsOf(caller) } : null)
    }
  }

  /** @throws `ReadyFailure` if the call is rejected */
  #handle(call: IdempotentCall): Promise<unknown> {
    const known = this.#find(call)
    if (known === undefined) {
      const lookup = this.#lookUp(call.route, call.key)
      return lookup === null ? this.#runFirst(call) : this.#handleAfter(lookup, call)
    }
    if (known.fingerprint !== call.fingerprint) throw keyReused(call)
    return this.#replay(call, known)
  }

  #routeOf(application: string, { key, group }: Envelope): KeyRoute | null {
    if (key === null || this.moving === null) return null
    return { application: application as ApplicationId, key, group }
  }

  #lookUp(route: KeyRoute | null, key: string): Promise<void> | null {
    return (route && this.moving?.lookups.lookUp(route, key)) ?? null
  }

  async #handleAfter(lookup: Promise<void>, call: IdempotentCall): Promise<unknown> {
    const sinceMs = this.#deps.scheduler.nowMs()
    await lookup.catch(() => {
      throw new ReadyFailure(refusal('ERR_NODOSUM_PEER_DRAINING', 'the node is closing'))
    })
    call.context.waitedSince(sinceMs)
    if ((call.kind === 'request' || call.isStored) && call.context.aborted) throw cancelled()
    return await this.#handle(call)
  }

  async #unlessStored(keyed: KeyedCall): Promise<void> {
    const [earlier, { promise, resolve }] = [this.#lookups, Promise.withResolvers<void>()]
    let hasStarted = false
    this.#lookups = promise
    const inTurn = async (start: () => unknown): Promise<void> => {
      await earlier
      hasStarted = true
      resolve()
      await start()
    }
    try {
      await this.#deps.jobs.outbox.onceForKey(
        { ...keyed.key, isPinned: false },
        {
          get caller() {
            return keyed.caller
          },
          run: () => inTurn(() => keyed.run()),
          repeat: (firstCaller) => inTurn(() => keyed.repeat(firstCaller)),
        },
      )
    } catch (error) {
      // A failure of the store is not the outcome of the key.
      if (hasStarted || !isNodosumError(error)) throw error
      throw new ReadyFailure(refusal(error.code, error.message))
    } finally {
      resolve(earlier)
    }
  }

  #find(call: JobKey): CacheEntry | undefined {
    this.#evictExpired()
    const job = this.#recentJobs.get(idOf(call))
    if (job === undefined || !this.#isRecent(job.finishedMs)) return this.#findCall(idOf(call))
    const result = { reply: undefined, ...fieldsOf(job.caller) }
    return { fingerprint: job.fingerprint, route: null, outcome: Promise.resolve(result), result }
  }

  #findCall(id: string): CacheEntry | undefined {
    return this.moving === null
      ? this.calls.get(id, Number.NEGATIVE_INFINITY)
      : this.moving.copies.find(id)
  }

  #isRecent(atMs: number | undefined): boolean {
    const { options, scheduler } = this.#deps
    return atMs !== undefined && scheduler.nowMs() - atMs < options.idempotencyWindowMs
  }

  #keepJob(call: IdempotentCall, outcome: CallResult, finishedMs: number): void {
    const { fingerprint, route } = call
    const entry = { fingerprint, route: null, outcome: Promise.resolve(outcome) }
    if (this.#isKeyStored(call)) this.#rememberJob(call, finishedMs, callerIn(outcome))
    else this.calls.add(idOf(call), entry, outcome, finishedMs)
    if (route === null) return
    const result = { ...outcome, jobResult: call.jobResult?.() }
    this.moving?.copies.keep(idOf(call), { fingerprint, route }, result, finishedMs)
  }

  #rememberJob(job: JobKey, finishedMs: number, caller: RecordedCaller): void {
    const oldest = this.#recentJobs.isFull && this.#recentJobs.values().next().value
    if (oldest) this.#forget(oldest.method, oldest.finishedMs)
    const { fingerprint } = job
    this.#recentJobs.setNewest(idOf(job), {
      fingerprint,
      method: methodOf(job),
      finishedMs,
      caller,
    })
  }

  #forget(method: string, finishedMs: number): void {
    this.#forgottenMs.setNewest(
      method,
      Math.max(finishedMs, this.#forgottenMs.get(method) ?? finishedMs),
    )
  }

  #isKeyStored({ isStored }: IdempotentCall): boolean {
    return isStored && this.#deps.jobs.outbox.hasStore
  }

  async #replay(call: IdempotentCall, known: CacheEntry): Promise<unknown> {
    const sinceMs = known.result === undefined ? this.#deps.scheduler.nowMs() : null
    const ended = await known.outcome
    if (sinceMs !== null) call.context.waitedSince(sinceMs)
    if (ended !== null) {
      const first = (): unknown => {
        if ('failure' in ended) throw new ReadyFailure(ended.failure)
        if (call.isStored) return ended.jobResult
        const { reply } = ended
        return reply && this.#deps.codec.decode(reply.bytes, reply.cbor)
      }
      return await call.keyed.repeat(callerIn(ended), first)
    }
    if (call.context.aborted) throw cancelled()
    // The earlier call with this key left no result, so handle this call as a new one.
    return await this.#handle(call)
  }

  #runFirst(call: IdempotentCall): Promise<unknown> {
    // The key may have moved while the request waited, and this node may have told its new owner that it is unused.
    if (call.kind === 'request' && call.route && this.moving?.owners.otherOwner(call.route))
      throw new ReadyFailure(refusal('ERR_NODOSUM_NOT_OWNER', 'the idempotency key has moved'))
    const { idempotencyBytesMax } = this.#deps.options
    if (this.calls.bytes >= idempotencyBytesMax && !this.#isKeyStored(call)) {
      const limit = messagingLimit('idempotencyBytesMax', idempotencyBytesMax)
      const message = 'idempotency cache is full'
      throw new ReadyFailure(refusal('ERR_NODOSUM_OVERLOAD', message, { limit }))
    }
    let result: unknown
    try {
      result = call.run()
    } catch (error) {
      if (error instanceof ReadyFailure) throw error
      result = Promise.reject(error as Error)
    }
    const reply = this.#encodeReply(call, result)
    const { fingerprint, route } = call
    this.calls.began(idOf(call), { fingerprint, route, outcome: this.#cacheResult(call, reply) })
    return reply
  }

  /** Encodes the reply immediately, because the handler may reuse the object for its next reply. */
  async #encodeReply(call: IdempotentCall, result: unknown): Promise<EncodedPayload | undefined> {
    const reply = isThenable(result) ? await result : result
    return call.kind === 'request' ? this.#deps.codec.take(reply, 'reply') : undefined
  }

  async #cacheResult(
    call: IdempotentCall,
    reply: Promise<EncodedPayload | undefined>,
  ): Promise<CallResult | null> {
    const ended = await reply.then(
      (encoded) => compactResult({ reply: encoded }),
      (error: unknown) => this.#failureOf(call, error),
    )
    // What middleware answers in place of the handler is not the outcome of the key.
    const caller = call.keyed.caller
    const outcome = ended === null || caller === null ? null : { ...ended, ...fieldsOf(caller) }
    const finishedMs = this.#deps.scheduler.nowMs()
    const id = idOf(call)
    const entry = this.calls.ended(id, call.isStored ? null : outcome, finishedMs)
    if (entry !== null) this.moving?.copies.finished(id, entry)
    if (outcome !== null && call.isStored) this.#keepJob(call, outcome, finishedMs)
    return outcome
  }

  /** Returns the failure to cache for the key, or null if the next call should run the handler again. */
  async #failureOf(call: IdempotentCall, error: unknown): Promise<CallResult | null> {
    // Do not cache the error of an aborted call, because the abort may have caused it.
    if (call.isStored || call.context.aborted || error instanceof ReadyFailure) return null
    const { codec, messageBytesMax } = this.#deps
    const failure = await declaredFailure(error, codec, messageBytesMax)
    return failure.retryable ? null : compactResult({ failure: shortFailure(failure) })
  }

  #evictExpired(): void {
    const { options, scheduler } = this.#deps
    const untilMs = scheduler.nowMs() - options.idempotencyWindowMs
    this.calls.evict(untilMs)
    this.moving?.copies.spare.evict(untilMs)
  }
}

function differ(first: string | undefined, next: string | undefined): boolean {
  return first !== undefined && next !== undefined && first !== next
}

function fieldsOf({ name, headers }: RecordedCaller): Pick<CallResult, 'caller' | 'headersHash'> {
  return { caller: name, headersHash: headers }
}

function callerIn({ caller, headersHash }: CallResult): RecordedCaller {
  return { name: caller, headers: headersHash }
}

function methodOf({ application, method }: JobKey): string {
  return `${application} ${method}`
}

function cancelled(): ReadyFailure {
  return new ReadyFailure(refusal('ERR_NODOSUM_CANCELLED', 'the caller cancelled or timed out'))
}

import { BoundedMap, type HandledKey, type Scheduler, type TableSizes } from '@nodosum/kernel'
import type { EncodedPayload, PayloadCodec } from '@nodosum/kernel/codec'
import { declaredFailure, keyReused, ReadyFailure, refusal } from '../base/failure.ts'
import { fingerprintOf } from '../base/fingerprint.ts'
import { messagingLimit } from '../base/limit.ts'
import type { OutboxPort } from '../base/stored-call.ts'
import { isPinnedId } from '../base/stored-call.ts'
import { isThenable } from '../base/thenable.ts'
import type { RequestHandler } from '../contracts/handler.ts'
import type { HandlerContext } from '../contracts/handler-context.ts'
import type { MessagingOptions } from '../options.ts'
import type { Envelope } from '../wire/envelope.ts'
import type { Failure } from '../wire/message-frames.ts'
import { IdempotencyCache } from './idempotency-cache.ts'

const recentJobsMax = 10_000

/** A handler's result, shared by all calls with the same key. */
type CallResult = { readonly reply: EncodedPayload | undefined } | { readonly failure: Failure }

/** One call with an idempotency key. */
interface IdempotentCall extends HandledKey {
  readonly kind: 'message' | 'request'
  /** Whether this is a job, which is redelivered until its handler succeeds. */
  readonly isStored: boolean
  readonly context: HandlerContext
  run(): unknown
}

interface IdempotencyDependencies {
  readonly options: MessagingOptions
  readonly scheduler: Scheduler
  readonly codec: PayloadCodec
  readonly messageBytesMax: number
  readonly outbox: OutboxPort
}

/** Runs a handler once per idempotency key, and returns its result to every call with that key. */
export class IdempotentCalls {
  readonly #calls = new IdempotencyCache<CallResult>()
  /** The store has the keys of finished jobs. The latest are also here, for calls that do not read the store. */
  readonly #recentJobs = new BoundedMap<string, { fingerprint: string; finishedMs: number }>(
    recentJobsMax,
  )
  readonly #deps: IdempotencyDependencies

  constructor(deps: IdempotencyDependencies) {
    this.#deps = deps
  }

  countTables(tables: TableSizes): void {
    this.#evictExpired()
    const { size, bytes } = this.#calls
    // Estimate the capacity from the average entry size.
    const max = (size * this.#deps.options.idempotencyBytesMax) / Math.max(1, bytes)
    tables.add('idempotency_keys', { size, max })
    tables.add('job_caches', this.#recentJobs)
  }

  /** Wraps a handler with deduplication by idempotency key. */
  once(
    kind: 'message' | 'request',
    { method, idempotencyKey, storedId }: Envelope,
    handler: RequestHandler,
  ): RequestHandler {
    const { codec, outbox } = this.#deps
    const key = idempotencyKey as string
    const isStored = storedId !== null
    return (payload, given) => {
      const context = given as HandlerContext
      const { application } = context
      const fingerprint = fingerprintOf(`${kind} ${method}`, payload, codec)
      context.identify(fingerprint)
      const run = (): unknown => handler(payload, context)
      const handled = { application, key, fingerprint, isPinned: isPinnedId(storedId) }
      return this.#handle({
        ...{ kind, ...handled, isStored, context },
        run: isStored ? () => outbox.onceForKey(handled, run) : run,
      })
    }
  }

  /** @throws `ReadyFailure` if the call is rejected */
  #handle(call: IdempotentCall): Promise<unknown> {
    this.#evictExpired()
    const known = this.#calls.get(idOf(call)) ?? this.#recentJob(call)
    if (known === undefined) return this.#runFirst(call)
    if (known.fingerprint !== call.fingerprint) throw keyReused(call)
    return this.#replay(call, known.outcome)
  }

  #recentJob(
    call: IdempotentCall,
  ): { fingerprint: string; outcome: Promise<CallResult> } | undefined {
    const { options, scheduler } = this.#deps
    const job = this.#recentJobs.get(idOf(call))
    if (job === undefined || scheduler.nowMs() - job.finishedMs >= options.idempotencyWindowMs)
      return undefined
    return { fingerprint: job.fingerprint, outcome: Promise.resolve({ reply: undefined }) }
  }

  #isKeyStored({ isStored }: IdempotentCall): boolean {
    return isStored && this.#deps.outbox.hasStore
  }

  async #replay(call: IdempotentCall, outcome: Promise<CallResult | null>): Promise<unknown> {
    const ended = await outcome
    if (ended !== null) {
      if ('failure' in ended) throw new ReadyFailure(ended.failure)
      const { reply } = ended
      return reply && this.#deps.codec.decode(reply.bytes, reply.cbor)
    }
    if (call.context.aborted) {
      throw new ReadyFailure(refusal('ERR_NODOSUM_CANCELLED', 'the caller cancelled or timed out'))
    }
    // The earlier call with this key left no result, so handle this call as a new one.
    return await this.#handle(call)
  }

  #runFirst(call: IdempotentCall): Promise<unknown> {
    const { idempotencyBytesMax } = this.#deps.options
    if (this.#calls.bytes >= idempotencyBytesMax && !this.#isKeyStored(call)) {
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
    const { fingerprint } = call
    this.#calls.began(idOf(call), { fingerprint, outcome: this.#cacheResult(call, reply) })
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
    const outcome = await reply.then(
      (encoded) => ({ reply: compact(encoded) }),
      (error: unknown) => this.#failureOf(call, error),
    )
    const finishedMs = this.#deps.scheduler.nowMs()
    const isKeyStored = this.#isKeyStored(call)
    if (outcome !== null && isKeyStored)
      this.#recentJobs.setNewest(idOf(call), { fingerprint: call.fingerprint, finishedMs })
    this.#calls.ended(
      idOf(call),
      outcome === null || isKeyStored ? null : bytesOf(outcome),
      finishedMs,
    )
    return outcome
  }

  /** Returns the failure to cache for the key, or null if the next call should run the handler again. */
  async #failureOf(call: IdempotentCall, error: unknown): Promise<CallResult | null> {
    // Do not cache the error of an aborted call, because the abort may have caused it.
    if (call.isStored || call.context.aborted || error instanceof ReadyFailure) return null
    const { codec, messageBytesMax } = this.#deps
    const failure = await declaredFailure(error, codec, messageBytesMax)
    return failure.retryable ? null : { failure: { ...failure, data: compact(failure.data) } }
  }

  #evictExpired(): void {
    const { options, scheduler } = this.#deps
    this.#calls.evict(scheduler.nowMs() - options.idempotencyWindowMs)
  }
}

/** Returns the cache key, scoped by application. Ids contain no spaces, so it is unambiguous. */
function idOf({ application, key }: IdempotentCall): string {
  return `${application} ${key}`
}

/** Copies encoded bytes, so that the cache does not retain the encoder's larger buffer. */
function compact(payload: EncodedPayload | undefined): EncodedPayload | undefined {
  return payload && { bytes: new Uint8Array(payload.bytes), cbor: payload.cbor }
}

function bytesOf(outcome: CallResult): number {
  if ('reply' in outcome) return outcome.reply?.bytes.length ?? 0
  const { message, data } = outcome.failure
  return 2 * message.length + (data?.bytes.length ?? 0)
}

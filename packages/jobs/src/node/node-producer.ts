import { type DatabaseClient, type NodeId, NodosumError, type Tracing } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import type { Enqueued, EventDefinition, MessageMethod } from '@nodosum/messaging'
import {
  awaitValidation,
  captureOutgoing,
  type DurableMessage,
  invalid,
  isRule,
  type Subscribers,
  type TransactionBinder,
  tracedFailure,
  type ValidationResult,
  validate,
  withTrace,
} from '@nodosum/messaging/internal'
import type { Producer } from '../enqueue/enqueue-calls.ts'
import { type CallJob, type CheckedOptions, type JobSubject, newJob } from '../enqueue/new-job.ts'
import { withPayloadKeys } from '../enqueue/payload-keys.ts'
import { authorizeSend } from '../queries/job-access.ts'
import { eventOf } from '../records/families.ts'
import { orderingKeyOf } from '../records/job-ids.ts'
import type { CallOutbox, NodeStore } from './node-store.ts'
import type { JobHost } from './ports.ts'
import { checkSize, receiverLimits } from './stored-size.ts'

/** Adds to a job what only a node has: its lanes, traces, access rules and counters. */
export class NodeProducer implements Producer {
  readonly name = 'node'
  readonly scheduler: Producer['scheduler']
  readonly options: Producer['options']
  readonly subscribers: Subscribers
  readonly serversStore: Producer['serversStore']
  readonly logger: Producer['logger']
  readonly outgoing: Producer['outgoing']
  readonly #host: JobHost
  readonly #stored: NodeStore

  constructor(host: JobHost, stored: NodeStore) {
    const { scheduler, options, outgoing } = host.environment
    this.scheduler = scheduler
    this.options = options
    this.subscribers = host.subscribers
    const shared = () => stored.store?.shared ?? null
    this.serversStore =
      host.isClient && host.openStore
        ? () => (stored.current === null ? stored.open().then(shared) : shared())
        : null
    this.logger = host.logger
    this.outgoing = outgoing
    this.#host = host
    this.#stored = stored
  }

  get sender(): Producer['sender'] {
    return this.#stored.signature
  }

  get binder(): TransactionBinder | null {
    return this.#stored.binder
  }

  encode(
    subject: MessageMethod | EventDefinition,
    payload: unknown,
  ): EncodedPayload | Promise<EncodedPayload> {
    const { environment, application } = this.#host
    const { sendTimeoutMs: leftMs } =
      subject.kind === 'event'
        ? environment.options
        : application(subject.application).policy.settings
    return captureOutgoing(environment, subject, subject.payload, payload, 'payload', { leftMs })
  }

  parse(
    method: MessageMethod,
    { bytes, cbor }: EncodedPayload,
  ): ValidationResult | Promise<ValidationResult> {
    const { environment } = this.#host
    const validation = validate(method.payload, environment.codec.decode(bytes, cbor), 'payload')
    if (!(validation instanceof Promise)) return validation
    const waiting = { leftMs: environment.options.sendTimeoutMs }
    return awaitValidation(environment, method, 'payload', validation, waiting).then(
      () => validation,
    )
  }

  laneOf(application: string, name: string | undefined): JobSubject['lane'] {
    const endpoint = this.#host.application(application)
    return name === undefined ? endpoint : endpoint.lane(name)
  }

  check(job: CallJob): void {
    const { environment, links } = this.#host
    const { self: from, directory, access, messageBytesMax } = environment
    const { application, call } = job
    checkSize(job, messageBytesMax, () => receiverLimits(job, links, environment))
    // A denied job could hold up its ordering key until a worker dead-letters it. Without `servedBy`, programs rely
    // on that dead letter. The job of an event always gets one, so that a subscriber's rules cannot fail the emitter.
    if (!job.isOfEvent && directory.servers?.restricts(application)) {
      const verb = call.isBroadcast ? 'broadcast' : 'send'
      const decision = access?.judge({
        application,
        method: call.method,
        verb,
        from,
        identity: null,
      })
      if (decision?.refusal) {
        decision.tally?.add()
        throw new NodosumError('ERR_NODOSUM_ACL_DENIED', decision.refusal)
      }
    }
    if (call.features?.id !== undefined)
      authorizeSend(
        { application, method: call.method },
        { access, caller: { from, identity: null } },
      )
    // The volatile store is only for ticks, which have an id.
    if (this.#stored.hasStore || job.id !== undefined) return
    const what = call.features ? 'a job' : "guarantee: 'at-least-once'"
    throw invalid(`${what} requires a store: set dataDirectory or store`)
  }

  store(jobs: readonly CallJob[], transaction: DatabaseClient | undefined): Promise<Enqueued[]> {
    const { tracing } = this.#host.environment
    return tracing === null
      ? this.storeUntraced(jobs, transaction)
      : this.#storeTraced(tracing, jobs, transaction)
  }

  /** Stores a message with a `guarantee`, which its lane has traced. */
  async storeMessage(message: DurableMessage): Promise<string> {
    const { application, method, declared, payload, lane, to, isBroadcast, options } = message
    const { directory } = this.#host.environment
    const copy = isBroadcast
      ? { isDisposable: directory.isDisposable?.(to as NodeId) === true }
      : undefined
    const call = isBroadcast ? 'broadcast' : 'send'
    const subject = { call, application, method, declared, payload, lane, copy }
    const keying = withPayloadKeys<CheckedOptions>(this, declared, payload, { ...options, to })
    const keyed = keying instanceof Promise ? await keying : keying
    // The copy for an absent member must not hold up those for the others.
    const orderingKey =
      isBroadcast && keyed.orderingKey !== undefined
        ? orderingKeyOf(JSON.stringify([to, keyed.orderingKey]))
        : keyed.orderingKey
    const job = newJob(subject, { ...keyed, orderingKey }, this.options)
    return ((await this.storeUntraced([job], options.transaction))[0] as Enqueued).messageId
  }

  async storeUntraced(jobs: readonly CallJob[], transaction?: DatabaseClient): Promise<Enqueued[]> {
    try {
      for (const job of jobs) this.check(job)
      const outbox = this.#stored.current ?? (await this.#stored.open())
      return await outbox.store(
        jobs.map((job) => this.#addressed(job, outbox)),
        transaction,
      )
    } catch (error) {
      for (const { application } of jobs) this.#host.application(application).countNotStored()
      throw error
    }
  }

  async #storeTraced(
    tracing: Tracing,
    jobs: readonly CallJob[],
    transaction: DatabaseClient | undefined,
  ): Promise<Enqueued[]> {
    const spans = jobs.map((job) => {
      const { application, payload, call } = job
      const { method, correlationId } = call
      const to = typeof call.to === 'string' ? call.to : null
      const kind = 'message'
      const trace = tracing.sending({
        kind,
        application,
        method,
        correlationId,
        event: eventOf(call),
        hasCopies: false,
        to,
      })
      const headers = withTrace(call.headers, trace.headers)
      return { trace, payloadBytes: payload.length, job: { ...job, call: { ...call, headers } } }
    })
    try {
      const stored = await this.storeUntraced(
        spans.map(({ job }) => job),
        transaction,
      )
      for (const [index, { trace, payloadBytes }] of spans.entries()) {
        // The repeat of a family resolves with the jobs of the first call, which may be fewer.
        const { messageId } = stored[index] ?? {}
        trace.ended(messageId === undefined ? { payloadBytes } : { messageId, payloadBytes }, null)
      }
      return stored
    } catch (error) {
      for (const { trace, payloadBytes } of spans)
        trace.ended({ payloadBytes }, tracedFailure(error))
      throw error
    }
  }

  /** Adds what the other nodes of a shared store need to deliver the job. */
  #addressed(job: CallJob, { isShared }: CallOutbox): CallJob {
    if (!isShared) return job
    const { subscribers, isAlone, isClient } = this.#host
    const call = { ...job.call, sender: this.sender }
    // Other nodes announce their subscribers in a tag.
    if (job.isOfEvent && (isAlone || isClient)) call.subscribers ??= subscribers.digest ?? undefined
    const { idempotencyKey, orderingKey, to } = call
    if (idempotencyKey === undefined || orderingKey !== undefined || !isRule(to))
      return { ...job, call }
    // Duplicates run one after another, so that each finds the key of the one before, on whichever worker.
    call.orderingKey = orderingKeyOf(idempotencyKey)
    return { ...job, call, isOrderedWhenDue: true }
  }
}

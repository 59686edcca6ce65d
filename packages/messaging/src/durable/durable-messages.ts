import {
  authorizeSend,
  type CountingNode,
  DeadLetters,
  Handoff,
  type HandoffChannel,
  type JobEvent,
  Outbox,
  Pauses,
  requireRecords,
  requireShared,
  type ScopedKey,
  type WorkerStatus,
  withBoundTransaction,
} from '@nodosum/jobs/internal'
import {
  type Audit,
  type DatabaseClient,
  errorFields,
  type HealthCheck,
  healthCheck,
  type MessageStore,
  type NodeId,
  NodosumError,
  parseNodeId,
  type StoredMessage,
  type TableSizes,
} from '@nodosum/kernel'
import { inRootContext } from '@nodosum/kernel/node'
import { invalid, keyReused } from '../base/failure.ts'
import type { DurableMessage, OutboxPort, StoredCall } from '../base/stored-call.ts'
import { isRule } from '../base/target.ts'
import type { MessageContext } from '../contracts/handler-context.ts'
import type { Environment } from '../environment/environment.ts'
import type { AccessRules } from '../ports.ts'
import { type DeadLetter, deadLetterFormat } from './dead-letters.ts'
import type { JobLane } from './job-envelope.ts'
import { orderingKeyOf } from './job-route.ts'
import { JobSender, type JobSenderDependencies } from './job-sender.ts'
import { classifyError } from './redelivery.ts'
import { formatStoredCall, parseStoredCall } from './stored-json.ts'

/** The outbox of a messaging service. */
export type CallOutbox = Outbox<StoredCall, DeadLetter>

interface DurableMessagesDependencies
  extends JobSenderDependencies,
    Pick<Environment, 'codec' | 'logger'> {
  /** The URI in this node's certificate. */
  identity(): string | null
  opened(): void
  readonly onlyEnqueues?: (() => boolean) | undefined
  readonly openStore: (() => Promise<MessageStore>) | null
  readonly audit: Audit
  application(
    id: string,
  ): JobLane & { lane(name: string, options: Pick<JobLane, 'class'>): JobLane }
  access(): AccessRules | null
  /** Returns the error for a message that is too large to deliver, or null. */
  sizeError(message: DurableMessage): NodosumError | null
}

/** Connects messaging to the engine of `@nodosum/jobs`, which it opens on first use. */
export class DurableMessages implements OutboxPort {
  readonly deadLetters: DeadLetters<DeadLetter> = DeadLetters.lazy(() => this.open())
  /** `store` and `outbox` are null until the store is open. */
  store: MessageStore | null = null
  outbox: CallOutbox | null = null
  sender: JobSender | null = null
  readonly deadLetterListeners: Set<(letter: DeadLetter) => void> = new Set()
  onJobEvent: ((event: JobEvent) => void) | null = null
  workerStatus: WorkerStatus | undefined
  countingNode: CountingNode | undefined
  /** See `JobShutdown.lastResort`. */
  lastResort: (application?: string) => boolean = () => false
  /** See `KeyReservations.outdated`. */
  outdatedOwners: ReadonlySet<NodeId> = new Set()
  /** Opens a store for named jobs only, on a node that has no durable one. */
  openVolatileStore: (() => Promise<MessageStore>) | null = null
  readonly #dependencies: DurableMessagesDependencies
  #opening: Promise<CallOutbox> | null = null
  #handoff: Handoff<MessageContext> | null = null
  #openError: Error | null = null
  #isDraining = false
  #closeError: NodosumError | null = null

  constructor(dependencies: DurableMessagesDependencies) {
    this.#dependencies = dependencies
  }

  get hasStore(): boolean {
    return this.#dependencies.openStore !== null
  }

  get isLosingLeases(): boolean {
    return this.outbox?.isLosingLeases === true
  }

  /** The id of the store, if it is open and shared. */
  get sharedId(): string | null {
    return this.store?.queues?.sharedId ?? null
  }

  open(): Promise<CallOutbox> {
    if (this.#closeError !== null) return Promise.reject(this.#closeError)
    this.#opening ??= this.#openOutbox().catch((error: unknown) => {
      // Forget the failed attempt, so that the next call tries to open the store again.
      this.#opening = null
      if (this.#dependencies.openStore !== null) this.#openError = error as Error
      throw error
    })
    return this.#opening
  }

  enqueue(message: DurableMessage): Promise<string> {
    const error = this.#dependencies.sizeError(message) ?? this.#denialOf(message)
    if (error !== null) return Promise.reject(error)
    if (!this.hasStore && message.call.features !== undefined)
      return Promise.reject(invalid('a job requires a store: set dataDirectory or store'))
    if (this.openVolatileStore !== null && message.id === undefined)
      return Promise.reject(noStore())
    return this.outbox === null || this.#closeError !== null
      ? this.open().then((outbox) => this.#enqueue(outbox, message))
      : this.#enqueue(this.outbox, message)
  }

  /**
   * A denied job could hold up its ordering key until a worker dead-letters it. Without `servedBy`, programs rely
   * on that dead letter.
   */
  #denialOf({ application, call }: DurableMessage): NodosumError | null {
    const { self: from, directory, access } = this.#dependencies
    if (!directory.servers?.restricts(application)) return null
    const verb = call.isBroadcast ? 'broadcast' : 'send'
    const decision = access()?.judge({
      application,
      method: call.method,
      verb,
      from,
      identity: null,
    })
    if (!decision?.refusal) return null
    decision.tally?.add()
    return new NodosumError('ERR_NODOSUM_ACL_DENIED', decision.refusal)
  }

  /** Makes this node obey the pauses of a store. Returns false if it has another store. */
  async readPauses(sharedId: string | null): Promise<boolean> {
    if (this.store?.shared === undefined || sharedId !== this.sharedId) return false
    await this.sender?.pauses.read(this.store.shared)
    this.outbox?.workersChanged()
    this.outbox?.wake()
    return true
  }

  /** This node, as the access rules of a worker see it. */
  get signature(): NonNullable<StoredCall['sender']> {
    return { from: this.#dependencies.self, identity: this.#dependencies.identity() }
  }

  /** Rejects the features that the store lacks. A job that needs none of them is stored as a plain one. */
  #supported(message: DurableMessage): DurableMessage {
    const { application, call } = message
    if (call.features === undefined) return message
    const store = this.store as MessageStore
    const { self, access } = this.#dependencies
    if (call.features.keepMs > 0) requireRecords(store)
    if (message.ownId !== undefined) {
      requireShared(store, 'enqueue(…, { id })')
      authorizeSend(
        { application, method: call.method },
        { access: access(), caller: { from: self, identity: null } },
      )
    }
    return store.records === undefined
      ? { ...message, call: { ...call, features: undefined } }
      : message
  }

  #enqueue(outbox: CallOutbox, given: DurableMessage): Promise<string> {
    const message = this.#supported(given)
    for (const option of ['handlerTimeoutMs', 'crashesMax'] as const) {
      if (this.store?.queues !== undefined || message.call[option] === undefined) continue
      const text = `${option} requires a store with queues; this one is a custom store, or was not migrated`
      return Promise.reject(invalid(text))
    }
    return outbox.enqueue(
      this.#signed(this.store?.queues?.sharedId ? inKeyOrder(message) : message),
    )
  }

  /** Records the sender if another node may deliver the message. */
  #signed<Message extends Pick<DurableMessage, 'call'>>(message: Message): Message {
    if (this.store?.leaseMs === null) return message
    return { ...message, call: { ...message.call, sender: this.signature } }
  }

  firstTime(...[transaction, ...rest]: Parameters<Outbox['firstTime']>): Promise<boolean> {
    return this.#inTransaction(transaction, (outbox, bound) => outbox.firstTime(bound, ...rest))
  }

  firstTimeOfKey(
    ...[transaction, ...rest]: Parameters<Outbox['firstTimeOfKey']>
  ): Promise<boolean> {
    return this.#inTransaction(transaction, (outbox, bound) =>
      outbox.firstTimeOfKey(bound, ...rest),
    )
  }

  async #inTransaction(
    transaction: DatabaseClient,
    call: (outbox: CallOutbox, bound: DatabaseClient) => Promise<boolean>,
  ): Promise<boolean> {
    const outbox = (this.#closeError === null && this.outbox) || (await this.open())
    return await withBoundTransaction(this.store, { transaction }, (bound) =>
      call(outbox, bound.transaction),
    )
  }

  async onceForKey(handled: ScopedKey, run: () => unknown): Promise<void> {
    if (this.#dependencies.openStore === null) await run()
    else await (await this.open()).keys.once(handled, run, keyReused)
  }

  enableHandoff(channel: HandoffChannel<MessageContext>): void {
    const { self, access } = this.#dependencies
    this.#handoff = new Handoff<MessageContext>(channel, async (message, { from, identity }) => {
      // Reject handoffs while draining, because this node could not pass the message on.
      if (this.#isDraining) throw new NodosumError('ERR_NODOSUM_PEER_DRAINING', 'node is draining')
      const received = parseStoredCall(message.envelope)
      if (received === null)
        throw new NodosumError(
          'ERR_NODOSUM_PAYLOAD_INVALID',
          'malformed envelope in a message handoff',
        )
      const { application } = message
      authorizeHandoff(access(), application, received, { from: parseNodeId(from), identity })
      authorizeHandoff(access(), application, received, { from: self, identity: null })
      const outbox = await this.open()
      const { call } = this.#signed({ call: received })
      await outbox.adopt({ ...message, envelope: formatStoredCall(call) })
    })
  }

  async handOff(
    isOver: () => boolean,
    includesRunning: boolean,
    leftMs?: () => number,
  ): Promise<void> {
    this.#isDraining = true
    const handoff = this.#handoff
    if (handoff === null || !handoff.hasReceivers) return
    const give = (message: StoredMessage, nowMs: number): Promise<void> =>
      handoff.send(message, nowMs, leftMs, this.#receiverFilter(message.application))
    await Promise.all([
      this.outbox?.handOver(give, isOver, (id) => handoff.hasReceiver(this.#receiverFilter(id))),
      includesRunning && this.outbox?.handOverRunning(give),
    ])
  }

  /** A handoff shows the payload to its receiver, so only a node that could run the job may get it. */
  #receiverFilter(application: string): ((node: string) => boolean) | undefined {
    const { servers } = this.#dependencies.directory
    if (!servers?.restricts(application)) return undefined
    return (node) =>
      servers.isIdentified(node as NodeId) && servers.allows(application, node as NodeId)
  }

  undrain(): void {
    this.#isDraining = false
    this.outbox?.resume()
  }

  countTables(tables: TableSizes): void {
    for (const owner of [this.store, this.outbox, this.sender, this.#handoff])
      owner?.countTables?.(tables)
  }

  health(): HealthCheck {
    if (this.outbox !== null) return this.outbox.health()
    if (this.#openError !== null) {
      return healthCheck('store', '', [
        {
          title: 'The store cannot be opened',
          detail: this.#openError.message,
          remedy: 'Check the database or dataDirectory. The next job tries again.',
          severity: 'critical',
        },
      ])
    }
    const summary =
      this.#dependencies.openStore === null
        ? 'not configured: durable messages require dataDirectory or store'
        : 'not in use: no job has been enqueued'
    return healthCheck('store', summary, [])
  }

  /** Stops claiming messages from the store, and rejects new calls with `error`. */
  stop(error: NodosumError): void {
    this.#closeError = error
    this.sender?.close()
    void this.outbox?.close()
  }

  async closeStore(): Promise<void> {
    await this.#opening?.catch(() => undefined)
    await this.outbox?.close()
    await this.store?.close()
  }

  async #openOutbox(): Promise<CallOutbox> {
    const { self, options, codec, scheduler, random, logger, audit } = this.#dependencies
    const openStore = this.#dependencies.openStore ?? this.openVolatileStore
    if (openStore === null) throw noStore()
    const [store, pauses] = [await openStore(), new Pauses()]
    // Before the first claim, which a wake-up can cause sooner than a poll.
    if (store.shared !== undefined)
      await pauses.read(store.shared).catch(async (error: unknown) => {
        await store.close()
        throw error
      })
    this.store = store
    const sender = new JobSender(
      this.store,
      {
        ...this.#dependencies,
        random: random.stream('jobs'),
        lastResort: this.lastResort,
        outdatedOwners: this.outdatedOwners,
      },
      pauses,
    )
    const format = deadLetterFormat(codec)
    this.sender = sender
    this.outbox = new Outbox<StoredCall, DeadLetter>({
      ...{ store: this.store, self, options, scheduler, logger, audit, classifyError },
      random: random.stream('outbox'),
      format,
      parseEnvelope: parseStoredCall,
      formatEnvelope: formatStoredCall,
      pauses,
      onJobEvent: (event) => this.onJobEvent?.(event),
      workers: sender,
      lastResort: this.lastResort,
      workerStatus: this.workerStatus,
      countingNode: this.countingNode,
      onlyEnqueues: this.#dependencies.onlyEnqueues,
      onDeadLetter: (summary, envelope) => this.#reportDead(format.describe(summary, envelope)),
      deliver: (message, call, slot) => {
        const application = this.#dependencies.application(message.application)
        const isDefault = call.lane === application.name
        const lane = isDefault ? application : application.lane(call.lane, { class: call.class })
        return sender.deliver(lane, message, call, slot)
      },
    })
    if (this.#closeError === null) this.#dependencies.opened()
    else this.stop(this.#closeError)
    return this.outbox
  }

  #reportDead(letter: DeadLetter): void {
    for (const listener of [...this.deadLetterListeners]) {
      inRootContext(async () => listener(letter)).catch((error: unknown) => {
        const fields = { event: 'task.failed', task: 'dead-letter', ...errorFields(error) }
        this.#dependencies.logger.error(fields, 'a listener for dead letters failed')
      })
    }
  }
}

function noStore(): NodosumError {
  return invalid("guarantee: 'at-least-once' requires a store: set dataDirectory or store")
}

/** Runs duplicates one after another, so that each finds the key of the one before, on whichever worker. */
function inKeyOrder(message: DurableMessage): DurableMessage {
  const { to, idempotencyKey, orderingKey } = message.call
  if (idempotencyKey === undefined || orderingKey !== undefined || !isRule(to)) return message
  return {
    ...message,
    isOrderedWhenDue: true,
    call: { ...message.call, orderingKey: orderingKeyOf(idempotencyKey) },
  }
}

/**
 * Receivers check the permissions of the node that delivers a message. So both the old and the new sender
 * must be allowed to send it; otherwise a handoff could escalate privileges or leave the message
 * undeliverable.
 *
 * @throws a retryable error, so that the sender tries another node
 */
function authorizeHandoff(
  rules: AccessRules | null,
  application: string,
  { method, isBroadcast }: StoredCall,
  sender: { readonly from: NodeId; readonly identity: string | null },
): void {
  if (rules === null || rules.isDryRun) return
  const verb = isBroadcast ? 'broadcast' : 'send'
  const { refusal } = rules.judge({ application, method, verb, ...sender })
  if (refusal !== null) throw Object.assign(new Error(refusal), { retryable: true })
}

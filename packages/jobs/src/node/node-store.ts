import {
  type DatabaseClient,
  type HealthCheck,
  isNodosumError,
  type MessageStore,
  type NodeId,
  NodosumError,
  parseNodeId,
} from '@nodosum/kernel'
import { errorFields, healthCheck, type TableSizes } from '@nodosum/kernel/internal'
import { inRootContext } from '@nodosum/kernel/node/internal'
import { type KeyedWork, type ScopedKey, withBoundTransaction } from '@nodosum/messaging/internal'
import { DeadLetters } from '../engine/dead-letters.ts'
import { Handoff, type LeavingJob } from '../engine/handoff.ts'
import { Outbox } from '../engine/outbox.ts'
import { Pauses } from '../engine/pauses.ts'
import { invalid } from '../job-errors.ts'
import type { DeadLetterSummary, HandoffChannel, OutboxDependencies } from '../ports.ts'
import { authorizeSend } from '../queries/job-access.ts'
import type { AccessRules } from '../queries/ports.ts'
import { orderingKeyOf } from '../records/job-ids.ts'
import { completeStore } from '../store/complete-store.ts'
import { noQueuesError, requireRecords, requireShared } from '../store/features.ts'
import type { JobStore } from '../store/job-store.ts'
import { turnTakers } from '../workers/job-channel.ts'
import { type RateRegisters, recordRegisters } from '../workers/stored-rate.ts'
import { JobSender, type JobSenderDependencies } from './job-sender.ts'
import type { JobCall, NewJob } from './ports.ts'

type NodeStoreDependencies<
  Call extends JobCall,
  Letter extends DeadLetterSummary,
> = JobSenderDependencies<Call, Letter> &
  Pick<OutboxDependencies, 'onJobEvent' | 'workerStatus' | 'countingNode'>

/** The parts of a `NodeStore` that do not depend on the format of envelopes. */
export interface OpenStore
  extends Pick<
    NodeStore<never, never>,
    'store' | 'sharedId' | 'readPauses' | 'handOff' | 'arrivalOf'
  > {
  readonly outbox: Omit<Outbox, 'enqueue' | 'keep' | 'deadLetters'> | null
  readonly sender: Pick<JobSender<never>, 'granted' | 'locate'> | null
}

type Sender = { readonly from: string; readonly identity: string | null }

/** A node's store and its engine, which open on first use. */
export class NodeStore<Call extends JobCall, Letter extends DeadLetterSummary> {
  readonly deadLetters: DeadLetters<Letter> = DeadLetters.lazy(() => this.open())
  /** These three are null until the store is open. */
  store: JobStore | null = null
  outbox: Outbox<Call, Letter> | null = null
  sender: JobSender<Call> | null = null
  readonly deadLetterListeners: Set<(letter: Letter) => void> = new Set()
  /** Opens a store for named jobs only, on a node that has no durable one. */
  openVolatileStore: (() => Promise<MessageStore>) | null = null
  readonly #dependencies: NodeStoreDependencies<Call, Letter>
  /** By application. */
  readonly #runningMax = new Map<string, number>()
  #opening: Promise<Outbox<Call, Letter>> | null = null
  #handoff: Handoff<Sender> | null = null
  #openError: Error | null = null
  #isDraining = false
  #closeError: Error | null = null

  constructor(dependencies: NodeStoreDependencies<Call, Letter>) {
    this.#dependencies = dependencies
  }

  get hasStore(): boolean {
    return this.#dependencies.openStore !== null
  }

  /** The id of the store, if it is open and shared. */
  get sharedId(): string | null {
    return this.store?.queues.sharedId ?? null
  }

  open(): Promise<Outbox<Call, Letter>> {
    if (this.#closeError !== null) return Promise.reject(this.#closeError)
    this.#opening ??= this.#openOutbox().catch((error: unknown) => {
      // Forget the failed attempt, so that the next call tries to open the store again.
      this.#opening = null
      if (this.#dependencies.openStore !== null) this.#openError = error as Error
      throw error
    })
    return this.#opening
  }

  enqueue(message: NewJob<Call>): Promise<string> {
    const error = this.#dependencies.calls.sizeError(message) ?? this.#denialOf(message)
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
   * on that dead letter. The job of an event always gets one, so that a subscriber's rules cannot fail the emitter.
   */
  #denialOf({ application, call, batch }: NewJob<Call>): NodosumError | null {
    const { self: from, directory, access } = this.#dependencies
    if (batch || !directory.servers?.restricts(application)) return null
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
    if (!this.store?.has.sharedJobs || sharedId !== this.sharedId) return false
    await this.sender?.pauses.read(this.store.shared)
    this.outbox?.workersChanged()
    this.outbox?.wake()
    return true
  }

  /** Returns the registers in which `clusterRate` outlives the workers. */
  async registers(): Promise<RateRegisters | undefined> {
    const { openRegisters, scheduler } = this.#dependencies
    if (!this.hasStore) return undefined
    await this.open()
    if (this.sharedId !== null) return openRegisters?.()
    return this.store?.has.records ? recordRegisters(this.store.records, scheduler) : undefined
  }

  /** Lets the store hold a `clusterConcurrencyMax` where permits cannot, because the workers do not know each other. */
  limitRunning(application: string, max: number): void {
    if (!this.#dependencies.isAlone) return
    this.#runningMax.set(application, max)
    this.store?.queues.limitRunning(application, max)
  }

  /** This node, as the access rules of a worker see it. */
  get signature(): Sender {
    return { from: this.#dependencies.self, identity: this.#dependencies.identity() }
  }

  /** Rejects the features that the store lacks. A job that needs none of them is stored as a plain one. */
  #supported(message: NewJob<Call>): NewJob<Call> {
    const { application, call } = message
    if (call.features === undefined) return message
    const store = this.store as JobStore
    const { self, access } = this.#dependencies
    if (call.features.keepMs > 0) requireRecords(store)
    if (message.ownId !== undefined) {
      requireShared(store, 'enqueue(…, { id })')
      authorizeSend(
        { application, method: call.method },
        { access: access(), caller: { from: self, identity: null } },
      )
    }
    return store.has.records ? message : { ...message, call: { ...call, features: undefined } }
  }

  #enqueue(outbox: Outbox<Call, Letter>, given: NewJob<Call>): Promise<string> {
    const message = this.#supported(given)
    const store = this.store as JobStore
    for (const option of ['handlerTimeoutMs', 'crashesMax'] as const)
      if (!store.has.queues && message.call[option] !== undefined)
        return Promise.reject(noQueuesError(option))
    if (!store.has.records && message.call.deadLettersKeptMs !== undefined)
      return Promise.reject(store.missing('records', 'deadLettersKeptMs', true))
    return outbox.enqueue(this.#signed(store.queues.sharedId ? this.#inKeyOrder(message) : message))
  }

  /** Runs duplicates one after another, so that each finds the key of the one before, on whichever worker. */
  #inKeyOrder(message: NewJob<Call>): NewJob<Call> {
    const { idempotencyKey, orderingKey } = message.call
    if (idempotencyKey === undefined || orderingKey !== undefined) return message
    if (!this.#dependencies.calls.hasRule(message.call)) return message
    const call = { ...message.call, orderingKey: orderingKeyOf(idempotencyKey) }
    return { ...message, isOrderedWhenDue: true, call }
  }

  /** Records the sender if another node may deliver the message. */
  #signed<Message extends Pick<NewJob<Call>, 'call'>>(message: Message): Message {
    if (this.store?.isShared === false) return message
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
    call: (outbox: Outbox<Call, Letter>, bound: DatabaseClient) => Promise<boolean>,
  ): Promise<boolean> {
    const outbox = (this.#closeError === null && this.outbox) || (await this.open())
    return await withBoundTransaction(this.store, { transaction }, (bound) =>
      call(outbox, bound.transaction),
    )
  }

  async onceForKey(handled: ScopedKey, work: KeyedWork): Promise<void> {
    if (this.#dependencies.openStore === null) await work.run()
    else await (await this.open()).keys.onceForCall(handled, work, this.#dependencies.keys.reused)
  }

  enableHandoff(channel: HandoffChannel<Sender>): void {
    const { self, access, calls } = this.#dependencies
    this.#handoff = new Handoff<Sender>(channel, async (message, { from, identity }) => {
      // Reject handoffs while draining, because this node could not pass the message on.
      if (this.#isDraining) throw new NodosumError('ERR_NODOSUM_PEER_DRAINING', 'node is draining')
      const received = calls.parse(message.envelope)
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
      await outbox.adopt({ ...message, envelope: calls.format(call) })
    })
  }

  arrivalOf(id: string): Promise<void> | undefined {
    return this.#handoff?.arrivalOf(id)
  }

  async handOff(
    isOver: () => boolean,
    includesRunning: boolean,
    leftMs?: () => number,
  ): Promise<void> {
    this.#isDraining = true
    const handoff = this.#handoff
    if (handoff === null || !handoff.hasReceivers) return
    const give = (message: LeavingJob, nowMs: number): Promise<void> =>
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
      owner?.countTables(tables)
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
        ? 'not configured: jobs require dataDirectory or store'
        : 'not in use: no job has been enqueued'
    return healthCheck('store', summary, [])
  }

  /** Stops claiming messages from the store, and rejects new calls with `error`. */
  stop(error: Error): void {
    this.#closeError = error
    this.sender?.close()
    void this.outbox?.close()
  }

  async close(): Promise<void> {
    await this.#opening?.catch(() => undefined)
    await this.outbox?.close()
    await this.store?.close()
  }

  async #openOutbox(): Promise<Outbox<Call, Letter>> {
    const { self, options, scheduler, logger, audit, calls, frames, random } = this.#dependencies
    const { lastResort, workerStatus, countingNode, onlyEnqueues, onJobEvent } = this.#dependencies
    const openStore = this.#dependencies.openStore ?? this.openVolatileStore
    if (openStore === null) throw noStore()
    const [store, pauses] = [completeStore(await openStore()), new Pauses()]
    // Before the first claim, which a wake-up can cause sooner than a poll.
    await pauses.read(store.shared).catch(async (error: unknown) => {
      // A client may start before its cluster's first server. The store refuses its calls until then.
      if (isNodosumError(error, 'ERR_NODOSUM_CONFIG_INVALID') && onlyEnqueues?.()) return
      await store.close()
      throw error
    })
    for (const [application, max] of this.#runningMax) store.queues.limitRunning(application, max)
    this.store = store
    const sender = new JobSender(
      store,
      { ...this.#dependencies, random: random.stream('jobs') },
      pauses,
    )
    this.sender = sender
    this.outbox = new Outbox<Call, Letter>({
      ...{ self, options, scheduler, logger, audit, store, pauses, workers: sender },
      ...{ lastResort, workerStatus, countingNode, onlyEnqueues, onJobEvent },
      random: random.stream('outbox'),
      turnTakers: () => turnTakers(this.#dependencies.directory, store.queues.sharedId),
      format: calls.deadLetters,
      parseEnvelope: calls.parse,
      formatEnvelope: calls.format,
      onDeadLetter: (...letter) => this.#reportDead(calls.deadLetters.describe(...letter)),
      deliver: (message, call, slot) => sender.deliver(message, call, slot),
      endingOf: frames.endingOf,
    })
    if (this.#closeError === null) this.#dependencies.storeOpened()
    else this.stop(this.#closeError)
    return this.outbox
  }

  #reportDead(letter: Letter): void {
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
  { method, isBroadcast }: JobCall,
  sender: { readonly from: NodeId; readonly identity: string | null },
): void {
  if (rules === null || rules.isDryRun) return
  const verb = isBroadcast ? 'broadcast' : 'send'
  const { refusal } = rules.judge({ application, method, verb, ...sender })
  if (refusal !== null) throw Object.assign(new Error(refusal), { retryable: true })
}

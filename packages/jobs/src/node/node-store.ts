import {
  type DatabaseClient,
  type HealthCheck,
  type MessageStore,
  type NodeId,
  NodosumError,
  parseNodeId,
  type StoredMessage,
  type StoreTransactions,
} from '@nodosum/kernel'
import { acceptStore, errorFields, healthCheck, type TableSizes } from '@nodosum/kernel/internal'
import { inRootContext } from '@nodosum/kernel/node/internal'
import {
  invalid,
  type KeyedWork,
  keyReused,
  type ScopedKey,
  withBoundTransaction,
} from '@nodosum/messaging/internal'
import { endingOf } from '../attempts/job-frames.ts'
import { DeadLetters } from '../engine/dead-letters.ts'
import { Handoff, type HandoffChannel } from '../engine/handoff.ts'
import { Outbox } from '../engine/outbox.ts'
import { Pauses } from '../engine/pauses.ts'
import type { OutboxDependencies } from '../ports.ts'
import type { AccessRules } from '../queries/ports.ts'
import type { StoredCall } from '../records/stored-call.ts'
import { turnTakers } from '../workers/job-channel.ts'
import { type RateRegisters, recordRegisters } from '../workers/stored-rate.ts'
import { type DeadLetter, deadLetterFormat } from './dead-letters.ts'
import { JobSender, type JobSenderDependencies } from './job-sender.ts'
import { formatStoredCall, parseStoredCall } from './stored-json.ts'

type NodeStoreDependencies = JobSenderDependencies &
  Pick<OutboxDependencies, 'onJobEvent' | 'workerStatus' | 'countingNode'>

/** The outbox of a node. */
export type CallOutbox = Outbox<StoredCall, DeadLetter>

/** A node's store and its engine, which open on first use. */
export class NodeStore {
  readonly deadLetters: DeadLetters<DeadLetter> = DeadLetters.lazy(() => this.open())
  /** These three are null until the store is open. */
  store: MessageStore | null = null
  outbox: CallOutbox | null = null
  sender: JobSender | null = null
  readonly deadLetterListeners: Set<(letter: DeadLetter) => void> = new Set()
  /** Opens a store for named jobs only, on a node that has no durable one. */
  openVolatileStore: (() => Promise<MessageStore>) | null = null
  readonly #dependencies: NodeStoreDependencies
  /** By application. */
  readonly #runningMax = new Map<string, number>()
  #opening: Promise<CallOutbox> | null = null
  #handoff: Handoff | null = null
  #openError: Error | null = null
  #isDraining = false
  #closeError: Error | null = null

  constructor(dependencies: NodeStoreDependencies) {
    this.#dependencies = dependencies
  }

  get hasStore(): boolean {
    return Boolean(this.#dependencies.openStore)
  }

  /** The id of the store, if it is open and shared. */
  get sharedId(): string | null {
    return this.store?.shared?.id ?? null
  }

  get binder(): StoreTransactions | null {
    return this.store?.transactions ?? null
  }

  /** Null unless the outbox is open, and takes new jobs. */
  get current(): CallOutbox | null {
    return this.#closeError === null ? this.outbox : null
  }

  open(): Promise<CallOutbox> {
    if (this.#closeError !== null) return Promise.reject(this.#closeError)
    this.#opening ??= this.#openOutbox().catch((error: unknown) => {
      // Forget the failed attempt, so that the next call tries to open the store again.
      this.#opening = null
      if (this.hasStore) this.#openError = error as Error
      throw error
    })
    return this.#opening
  }

  /** A client may start before its cluster's first server. Until its store is open, each of these calls tries to open it. */
  withOpening<Calls extends object>(calls: Calls): Calls {
    if (!this.#dependencies.isClient) return calls
    const entries = Object.entries(calls).map(([name, call]) => [
      name,
      (...given: unknown[]): unknown =>
        this.outbox === null && this.#openError !== null
          ? this.open().then(() => call(...given))
          : call(...given),
    ])
    return Object.fromEntries(entries)
  }

  /** Makes this node obey the pauses of a store. Returns false if it has another store. */
  async readPauses(sharedId: string | null): Promise<boolean> {
    if (!this.store?.shared || sharedId !== this.sharedId) return false
    await this.sender?.pauses.read(this.store.shared)
    this.outbox?.workersChanged()
    this.outbox?.wake()
    return true
  }

  /** Returns the registers in which `clusterRate` outlives the workers. */
  async registers(): Promise<RateRegisters | undefined> {
    const { storeRegisters, scheduler } = this.#dependencies
    if (!this.hasStore) return undefined
    await this.open()
    if (this.sharedId !== null) return storeRegisters?.()
    return recordRegisters((this.store as MessageStore).records, scheduler)
  }

  /** Lets the store hold a `clusterConcurrencyMax` where permits cannot, because the workers do not know each other. */
  limitRunning(application: string, max: number): void {
    if (!this.#dependencies.isAlone) return
    this.#runningMax.set(application, max)
    this.store?.shared?.queues.limitRunning(application, max)
  }

  /** This node, as the access rules of a worker see it. */
  get signature(): NonNullable<StoredCall['sender']> {
    return { from: this.#dependencies.self, identity: this.#dependencies.identity?.() ?? null }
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
    const outbox = this.current ?? (await this.open())
    return await withBoundTransaction(this.binder, { transaction }, (bound) =>
      call(outbox, bound.transaction),
    )
  }

  async onceForKey(handled: ScopedKey, work: KeyedWork): Promise<void> {
    if (!this.hasStore) await work.run()
    else await (await this.open()).keys.onceForCall(handled, work, keyReused)
  }

  enableHandoff(channel: HandoffChannel): void {
    const { self, access } = this.#dependencies
    this.#handoff = new Handoff(channel, async (message, { from, identity }) => {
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
      const call = outbox.isShared ? { ...received, sender: this.signature } : received
      await outbox.adopt({ ...message, envelope: formatStoredCall(call) })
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
    const summary = this.hasStore
      ? 'not in use: no job has been enqueued'
      : 'not configured: jobs require dataDirectory or store'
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

  async #openOutbox(): Promise<CallOutbox> {
    const { self, options, scheduler, logger, audit, codec, random } = this.#dependencies
    const { lastResort, workerStatus, countingNode, onlyEnqueues, onJobEvent } = this.#dependencies
    const openStore = this.#dependencies.openStore ?? this.openVolatileStore
    if (openStore === null)
      throw invalid("guarantee: 'at-least-once' requires a store: set dataDirectory or store")
    const [store, pauses] = [acceptStore(await openStore()), new Pauses()]
    // Before the first claim, which a wake-up can cause sooner than a poll.
    await pauses.read(store.shared).catch(async (error: unknown) => {
      await store.close()
      throw error
    })
    const { isClient, subscriberLists, subscribers } = this.#dependencies
    if (store.shared !== null && !isClient)
      await subscriberLists?.record(subscribers.format(), store.shared)
    for (const [application, max] of this.#runningMax)
      store.shared?.queues.limitRunning(application, max)
    this.store = store
    const sender = new JobSender(
      store,
      { ...this.#dependencies, random: random.stream('jobs') },
      pauses,
    )
    this.sender = sender
    const format = deadLetterFormat(codec)
    this.outbox = new Outbox<StoredCall, DeadLetter>({
      ...{ self, options, scheduler, logger, audit, store, pauses, workers: sender },
      ...{ lastResort, workerStatus, countingNode, onlyEnqueues, onJobEvent },
      random: random.stream('outbox'),
      idleWatch: this.#dependencies.environment.idleWatch,
      turnTakers: () => turnTakers(this.#dependencies.directory, this.sharedId),
      format,
      parseEnvelope: parseStoredCall,
      formatEnvelope: formatStoredCall,
      onDeadLetter: (...letter) => this.#reportDead(format.describe(...letter)),
      deliver: (message, call, slot) => sender.deliver(message, call, slot),
      endingOf,
    })
    if (this.#closeError === null) this.#dependencies.announce()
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

import {
  type DatabaseClient,
  type HealthCheck,
  type HealthProblem,
  type JobReport,
  type MessageStore,
  newBootId,
  type QueueName,
  type SqlClient,
  type StoredJob,
  type StoredMessage,
} from '@nodosum/kernel'
import {
  acceptStore,
  hashText,
  neverExpiresInMs,
  type TableSizes,
  within,
} from '@nodosum/kernel/internal'
import type { Enqueued } from '@nodosum/messaging'
import { type GivenKey, type OnMocked, withBoundTransaction } from '@nodosum/messaging/internal'
import { type JobWriter, type NewJob, storeJobs } from '../enqueue/store-jobs.ts'
import type { DeadLetterSummary, Envelope, OutboxDependencies } from '../ports.ts'
import type { StoredSnapshot } from '../stats/snapshot.ts'
import { StoreCounter } from '../stats/store-counter.ts'
import { requireTransactions } from '../store/require-shared.ts'
import type { Claim } from './claim-queue.ts'
import { Cleaner } from './cleaner.ts'
import { Completer } from './completer.ts'
import { DeadLetters } from './dead-letters.ts'
import { Executor } from './executor.ts'
import { expectRow } from './expected-rows.ts'
import type { HandoffMessage } from './handoff.ts'
import { IdempotencyKeys } from './idempotency-keys.ts'
import { Lease } from './lease.ts'
import { type Give, HandoffTurns, LeavingBacklog, moveMessages } from './leaving-backlog.ts'
import { OutboxMonitor } from './outbox-monitor.ts'
import { OutboxState } from './outbox-state.ts'
import { PoisonJobs } from './poison-jobs.ts'
import { Poller } from './poller.ts'
import { Recorder } from './recorder.ts'
import { markInDoubt } from './retry-policy.ts'
import { Ticker } from './ticker.ts'
import { localWorkers, type NewJobs } from './workers.ts'

/** How long `close` waits for a shared store. What stays claimed is recovered when its lease ends. */
const sharedCloseTimeoutMs = 5_000
/** How long the abort of a job whose claim is lost waits for the store to say why. */
const stopLookupMs = 250

/** A message to deliver at least once. */
export interface NewMessage<Call> {
  /** Up to 64 printable ASCII characters. The store does not check that it is unique. Default: a new id. */
  readonly id?: string | undefined
  readonly application: string
  /** Must not be modified until the message is delivered. */
  readonly payload: Uint8Array
  /** The envelope. Default: `deliveriesMax` from the options, and no delay. */
  readonly call?: Call | undefined
  /** Default: `expiresInMs` from the options, or else never. */
  readonly expiresInMs?: number | undefined
  /** Stores the message only if this transaction commits. Requires the PostgreSQL store. */
  readonly transaction?: DatabaseClient | undefined
  /** See `MessageToStore.isReplacement`. */
  readonly isReplacement?: boolean | undefined
  /** In a shared store, restricts the message's delivery and its idempotency key to this node. */
  readonly isPinned?: boolean | undefined
}

/** A durable queue that retries each message until it is delivered or dead-lettered. */
export class Outbox<
  Call extends Envelope = Envelope,
  Letter extends DeadLetterSummary = DeadLetterSummary,
> {
  readonly deadLetters: DeadLetters<Letter>
  readonly keys: IdempotencyKeys
  /** @internal */
  readonly writer: JobWriter<Call>
  /** @internal */
  readonly completer: Completer<Call>
  /** @internal */
  readonly recorder: Recorder
  /** @internal */
  readonly counter: StoreCounter
  /** @internal */
  readonly monitor: OutboxMonitor
  /** Settles when the messages that `handOver` has claimed have moved or are back in their queues. @internal */
  handoffInFlight: Promise<unknown> | null = null
  /** @internal */
  readonly turns: HandoffTurns = new HandoffTurns()
  readonly #dependencies: OutboxDependencies<Call, Letter>
  readonly #nowMs: () => number
  readonly #state: OutboxState
  readonly #lease: Lease
  readonly #poller: Poller
  readonly #executor: Executor<Call>
  readonly #backlog: LeavingBacklog<Call>
  readonly #cleaner: Cleaner
  readonly #poison: PoisonJobs
  /** Message id prefix. Random for each outbox, so that ids do not repeat after a store is restored. */
  readonly #idPrefix: string
  /** The id prefix of pinned messages. Ids are never encrypted, so no extra column is needed. */
  readonly #pinnedPrefix: string
  #sequence = 0
  #closing: Promise<void> | null = null

  constructor(dependencies: OutboxDependencies<Call, Letter>) {
    const { store, self, scheduler, random, logger } = dependencies
    // Round down, so that nothing is due early.
    const nowMs = (): number => Math.floor(scheduler.wallMs())
    const pinnedPrefix = `pin-${hashText(self).toString(16)}.`
    const state = new OutboxState(store, logger, scheduler)
    state.idleWatch = dependencies.idleWatch ?? null
    const workers = dependencies.workers ?? localWorkers(pinnedPrefix)
    const lease = new Lease({ store, scheduler, nowMs, onError: state.reportError })
    this.#idPrefix = newBootId(random)
    const processId = `${self} ${this.#idPrefix}`
    const shared = { ...dependencies, workers, state, lease, nowMs, processId }
    this.#poison = new PoisonJobs({
      store,
      scheduler,
      callOf: (job) => this.completer.callOf(job),
    })
    const dispatch = (message: StoredMessage, claim: Claim): Promise<void> => {
      const settled = this.#executor.dispatch(message, claim)
      if (message.failures.length > 0)
        this.#poison.claimed(message, claim.route.state === 'lost' ? settled : null)
      return settled
    }
    const poller = new Poller({ ...shared, dispatch })
    this.counter = new StoreCounter(shared)
    state.jobs.counter = this.counter
    this.completer = new Completer<Call>({ ...shared, poller })
    this.recorder = new Recorder(shared)
    const engine = { ...shared, poller, completer: this.completer, recorder: this.recorder }
    this.monitor = new OutboxMonitor(shared)
    this.#executor = new Executor<Call>({ ...engine, postponed: this.monitor.postponed })
    this.#backlog = new LeavingBacklog<Call>({
      ...engine,
      executor: this.#executor,
      turns: this.turns,
    })
    this.writer = {
      store,
      nowMs,
      newId: () => this.#newId(),
      formatEnvelope: dependencies.formatEnvelope ?? JSON.stringify,
      routeOf: (id, application, call) =>
        this.completer.routeOf({ id, application, failures: [] }, call, 0),
      expect: (row, job, transaction) => expectRow(engine, row, job, transaction),
    }
    const ticker = new Ticker<Call>({ ...engine, writer: this.writer })
    poller.onPolled = (nextTickMs) => {
      ticker.polled(nextTickMs)
      this.monitor.polled()
      store.shared?.queues.maintain()
    }
    lease.onLost = (message) => void this.#abortLost(message)
    this.deadLetters = new DeadLetters(async () => ({ ...dependencies, wake: () => this.wake() }))
    this.keys = new IdempotencyKeys({ ...shared, onError: state.reportError })
    this.#dependencies = dependencies
    this.#nowMs = nowMs
    this.#state = state
    this.#lease = lease
    this.#poller = poller
    this.#pinnedPrefix = pinnedPrefix
    void poller.poll()
    this.#cleaner = new Cleaner({
      ...dependencies,
      failures: state.taskFailures,
      turns: () => poller.turns,
    })
  }

  /**
   * Stores a message, and resolves with its id when it is on disk.
   *
   * @throws `STORE_FULL`, `STORE_FAILED`, `LIMIT_PENDING`; `CONFIG_INVALID` for a transaction in a local store
   */
  async enqueue({ transaction, isPinned, ...message }: NewMessage<Call>): Promise<string> {
    const { deliveriesMax, expiresInMs = neverExpiresInMs } = this.#dependencies.options
    const pin = isPinned === true && this.isShared ? this.#pinnedPrefix : ''
    const job = {
      ...message,
      id: message.id ?? pin + this.#newId(),
      call: {
        ...message.call,
        deliveriesMax: message.call?.deliveriesMax ?? deliveriesMax,
      } as Call,
      expiresInMs: message.expiresInMs ?? expiresInMs,
    }
    return ((await this.store([job], transaction))[0] as Enqueued).messageId
  }

  /** @internal */
  store(jobs: readonly NewJob<Call>[], transaction?: DatabaseClient): Promise<Enqueued[]> {
    return withBoundTransaction(this.writer.store.transactions, { transaction }, (bound) =>
      storeJobs(this.writer, jobs, bound),
    )
  }

  /** Whether other nodes claim from the same store. @internal */
  get isShared(): boolean {
    return this.#lease.isShared
  }

  #newId(): string {
    return `${this.#idPrefix}.${++this.#sequence}`
  }

  /** Stores a message that another node has handed off. */
  async adopt({ leftMs, history, isWoken, ...message }: HandoffMessage): Promise<void> {
    const nowMs = this.#nowMs()
    const call = JSON.parse(message.envelope) as Envelope
    const { notBeforeMs = 0, priority = 0, orderingKey, deliveriesMax } = call
    const dueMs = Math.max(nowMs, notBeforeMs)
    // The failure history marks the redelivery, so the sender's extra attempt is taken back.
    const queued = {
      ...message,
      expiresMs: nowMs + leftMs,
      acceptedMs: nowMs - history.ageMs,
      envelope: JSON.stringify({ ...call, deliveriesMax: deliveriesMax - 1 }),
      attempts: message.attempts - 1,
      failures: markInDoubt(history.failures, nowMs),
      dueMs: dueMs === nowMs ? 0 : dueMs,
      placement: { route: 'unrouted', priority, orderingKey, isRunning: false },
    }
    await this.#dependencies.store.append(queued)
    this.#state.writeSucceeded()
    // The job is stored, so an error would only make the sender give it to a second node.
    if (isWoken)
      await this.#dependencies.store.queues.markWoken(message.id).catch(this.#state.reportError)
    this.#poller.placed({ application: message.application, route: 'unrouted' }, queued.dueMs)
  }

  /**
   * Moves the pending messages of a store whose node has stopped to this outbox, and resolves with their count.
   *
   * @throws the errors of either store; the remaining messages stay in `source`
   */
  adoptAll(source: MessageStore, isOver: () => boolean): Promise<number> {
    const adopt = (message: HandoffMessage): Promise<void> => this.adopt(message)
    return moveMessages(acceptStore(source), adopt, isOver, this.#nowMs)
  }

  /**
   * Hands waiting messages off to other nodes, until none is left or no node accepts one. What remains is
   * delivered as before.
   *
   * @param give resolves when another node has stored the message
   * @param isOver returns true when the time for the handoff is up
   */
  async handOver(
    give: Give,
    isOver: () => boolean,
    hasReceiver: (application: string) => boolean = () => true,
  ): Promise<void> {
    this.#setPaused(true)
    // A shared store needs no handoff, because other nodes claim from it directly.
    if (this.#lease.isShared) return
    try {
      await this.#backlog.handOver(give, isOver, hasReceiver, (batch) => {
        this.handoffInFlight = batch
      })
    } finally {
      this.handoffInFlight = null
      this.#setPaused(false)
    }
  }

  /** Claims jobs from a shared store again. Call it only after `handOver` has resolved. */
  resume(): void {
    this.#setPaused(false)
    this.#poller.pollWithin(0)
  }

  /** Hands off the jobs that are running. Their workers continue, and report to the node that takes them. */
  async handOverRunning(give: Give): Promise<void> {
    if (!this.#lease.isShared) await this.#backlog.handOverRunning(give)
  }

  /** Whether jobs are about to be delivered, or their outcomes are being written. */
  get hasWork(): boolean {
    return this.#poller.hasWork || this.#state.inFlight > this.#executor.running.all.length
  }

  /** Whether a claim or an outcome is being written, or this node's own worker has yet to report one. @internal */
  get isSettling(): boolean {
    const { all } = this.#executor.running
    const elsewhere = all.filter(({ slot }) => slot?.worker !== this.#dependencies.self)
    return this.#state.isClaiming || this.#state.inFlight > elsewhere.length
  }

  /**
   * Ends all claims and background work in a shared store, for good. Jobs can still be enqueued.
   *
   * @param settled resolves when the attempts that are still running should be left to other nodes
   * @internal
   */
  async leaveStore(settled: Promise<void>): Promise<void> {
    this.#setPaused(true)
    await settled
    const stopped = this.#stopTasks()
    this.#lease.close()
    await Promise.all([stopped, this.#executor.abandonRunning(), this.monitor.close()])
  }

  /** Whether other nodes may soon claim this node's running jobs, because their leases cannot be renewed. */
  get isLosingLeases(): boolean {
    return this.#lease.isLapsing
  }

  /** Returns the ids of the jobs whose outcome this node is waiting for. */
  runningIds(): ReadonlySet<string> {
    const held = this.#executor.running.all.filter(
      ({ isGivenUp, isClaimLost }) => !isClaimLost && !(isGivenUp && this.#lease.isShared),
    )
    // A rescuer would count an attempt for these, although none has started.
    const unclaimingIds = this.#dependencies.store.shared?.queues.unclaimingIds ?? []
    return new Set([...held.map(({ message }) => message.id), ...unclaimingIds])
  }

  /** Returns the ids of the paused jobs that this node has passed to its own worker. @internal */
  pausedIds(): string[] {
    const { self, workers } = this.#dependencies
    return this.#executor.running.all.flatMap(({ message, slot }) => {
      const call = slot?.worker === self && this.completer.callOf(message)
      return call && workers?.isPaused?.(message.application, call) ? message.id : []
    })
  }

  /** Returns the worker and the start of an attempt whose outcome this node is waiting for. @internal */
  attemptOf(id: string): Pick<StoredJob, 'worker' | 'startedMs'> {
    const attempt = this.#executor.running.all.find(({ message }) => message.id === id)
    if (attempt?.slot === undefined) return {}
    const ageMs = this.#dependencies.scheduler.nowMs() - attempt.startedMs
    return { worker: attempt.slot.worker, startedMs: Math.round(this.#nowMs() - ageMs) }
  }

  /** Marks a message as handled in a transaction. Returns false for a duplicate. @throws `CONFIG_INVALID` */
  async firstTime(
    transaction: DatabaseClient,
    application: string,
    id: string,
    onMocked?: OnMocked,
  ): Promise<boolean> {
    const { store } = this.#dependencies
    const transactions = requireTransactions(store, 'context.firstTime(transaction)')
    const isFirst = await transactions.firstTime(transaction as SqlClient, application, id)
    if (isFirst) onMocked?.(() => transactions.undoMockedRecord(application, { id }))
    return isFirst
  }

  /** Like `firstTime`, for a call with an idempotency key. @throws `IDEMPOTENCY_KEY_REUSED` */
  async firstTimeOfKey(
    transaction: DatabaseClient,
    handled: GivenKey,
    onMocked?: OnMocked,
  ): Promise<boolean> {
    return await this.keys.firstTime(transaction, handled, onMocked)
  }

  /** Schedules a poll, or a claim from one queue. Call it after making messages due directly in the store. */
  wake(queue?: QueueName & NewJobs): void {
    if (queue !== undefined) return this.#poller.woken(queue)
    this.#state.jobs.changed()
    this.#poller.pollWithin(0)
  }

  /** Resolves when each job that this node has claimed so far has started, or is back in its queue. @internal */
  async settleClaims(application: string): Promise<void> {
    await this.#poller.dispatchClaimed(application)
    await Promise.all(this.#executor.returning)
  }

  /** Call this when workers may have appeared. */
  workersChanged(): void {
    this.#poller.reconsider()
  }

  /** Call this when a member has ended. If it has crashed, it could not report the jobs that it had claimed. @internal */
  memberGone(): void {
    const { store, self, turnTakers } = this.#dependencies
    if (store.shared === null) return
    this.#poison.search()
    // The member may have had the only timer of a group that waits for its rate. One node is enough to replace it.
    if ((turnTakers?.()[0] ?? self) === self && !this.#state.isClosed)
      store.shared.queues.recoverGroups().catch(this.#state.reportError)
  }

  countTables(tables: TableSizes): void {
    this.#state.jobs.countTables(tables)
    this.#state.activity.countTables(tables)
    this.completer.offers.countTables(tables)
  }

  /**
   * Reports the latest counts and the recent attempts, without waiting for the store.
   *
   * @param detailed the application whose completed jobs to include
   * @param wantsRecount brings the next count forward
   */
  jobReport(detailed: string | undefined, wantsRecount: boolean): JobReport {
    return this.monitor.jobReport(detailed, wantsRecount)
  }

  snapshot(): StoredSnapshot {
    return this.#state.snapshot()
  }

  /** Reports `degraded` after a store error, for a missing encryption key or an old snapshot, or if the store is over 90% full. */
  health(): HealthCheck {
    return this.monitor.health()
  }

  /** Reports failing jobs, an ageing backlog and dead letters. It uses the last count, and never queries the store. */
  jobHealth(others: readonly HealthProblem[] = []): HealthCheck[] {
    const problems = [...this.#poison.problems(), ...others, ...this.#cleaner.abandoned]
    return this.monitor.jobHealth(problems)
  }

  /**
   * The stop of a job may have missed its worker, whose slot a hung handler would then keep for good. A signal keeps
   * its first reason, so the abort waits briefly to learn whether a stop has ended the claim.
   */
  async #abortLost(message: StoredMessage): Promise<void> {
    const { running } = this.#executor
    const attempt = running.find(message)
    if (attempt !== undefined) attempt.isClaimLost = true
    const { store, scheduler } = this.#dependencies
    const isStopped = store.records.read(message.id).then(
      (records) => records.some(({ name }) => name === 'stopped'),
      () => false,
    )
    if (!(await within(scheduler, stopLookupMs, isStopped))) running.find(message)?.slot?.abort?.()
    if (await isStopped) running.find(message)?.slot?.abort?.(true)
  }

  /** Stops claiming messages, and resolves when those in flight have finished. Does not close the store. */
  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  #setPaused(isPaused: boolean): void {
    this.#state.isPaused = isPaused
    this.#poller.reconsider()
  }

  #stopTasks(): Promise<void> {
    this.#state.isClosed = true
    this.#state.jobs.close()
    this.#poller.close()
    this.#poison.close()
    return this.#cleaner.close()
  }

  async #close(): Promise<void> {
    const { scheduler } = this.#dependencies
    const finished = Promise.all([this.#stopTasks(), this.#state.idle()])
    if (!this.#lease.isShared) await finished
    for (let isOver = !this.#lease.isShared; !isOver;) {
      const awaitsOnlyStore = this.#executor.running.all.length === 0
      isOver = (await within(scheduler, sharedCloseTimeoutMs, finished)) !== null || awaitsOnlyStore
    }
    this.#lease.close()
    await Promise.all([this.monitor.close(), this.#executor.starts.close()])
  }
}

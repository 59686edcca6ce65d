import type {
  ControlCaller,
  DatabaseClient,
  HealthCheck,
  HealthProblem,
  NodeId,
} from '@nodosum/kernel'
import { healthCheck, schedulePrefix, type TableSizes } from '@nodosum/kernel/internal'
import { errorOf, ReadyFailure } from '@nodosum/messaging/internal'
import type { Attempt, Work } from '../attempts/attempt.ts'
import { JobKeys } from '../attempts/job-keys.ts'
import { KeyReservations } from '../attempts/key-reservations.ts'
import { RunningJobs } from '../attempts/running-jobs.ts'
import { UnusableJobs } from '../attempts/unusable-jobs.ts'
import { WorkerDrain } from '../attempts/worker-drain.ts'
import { DeadLetters } from '../engine/dead-letters.ts'
import { authorizeJob, type Caller, denialOf, isRestricted } from '../queries/job-access.ts'
import type { Jobs } from '../queries/job-api.ts'
import { JobInspector } from '../queries/job-inspector.ts'
import { nodeJobs } from '../queries/node-api.ts'
import type { JobQuery } from '../queries/query-table.ts'
import { stuckJobProblems } from '../stats/stuck-jobs.ts'
import { toleratedWaitMs } from '../stats/wait-causes.ts'
import { HandlerWaits, type ParentDependencies } from '../waiters/handler-waits.ts'
import { withLargeReports } from '../waiters/job-reporter.ts'
import { withLoopback } from '../workers/job-channel.ts'
import { LeavingWorkers } from '../workers/leaving-workers.ts'
import { workerStatus } from '../workers/worker-status.ts'
import { AwaitedJobs } from './awaited-jobs.ts'
import type { DeadLetter } from './dead-letters.ts'
import { JobControl } from './job-control.ts'
import { JobEvents } from './job-events.ts'
import { NodeProducer } from './node-producer.ts'
import { NodeStore } from './node-store.ts'
import { NodeWorkers } from './node-workers.ts'
import type { JobHost } from './ports.ts'
import { StoreQueries } from './store-queries.ts'
import { parseStoredCall } from './stored-json.ts'

/** The jobs of one node: its store, its worker, and the queries for the jobs of its cluster. */
export class NodeJobs {
  readonly stored: NodeStore
  readonly producer: NodeProducer
  readonly workers: NodeWorkers
  readonly running: RunningJobs
  readonly drain: WorkerDrain
  readonly keys: JobKeys
  readonly unusable: UnusableJobs
  /** Handles the messages and requests of the host's `channel`. */
  readonly control: JobControl
  readonly queries: Jobs
  readonly inspector: JobInspector
  /** Limited by the access rules to what this node may read and change. */
  readonly guardedDeadLetters: DeadLetters<DeadLetter>
  /** Limited to what the caller may read. It does not check the right to change jobs. */
  readonly deadLettersFor: (caller: ControlCaller) => DeadLetters<DeadLetter>
  readonly #host: JobHost
  readonly #events: JobEvents
  readonly #leaving: LeavingWorkers
  readonly #reservations: KeyReservations
  readonly #parent: ParentDependencies<Attempt>

  constructor(given: JobHost) {
    const { self, directory, scheduler, environment } = given
    const own = { from: self, identity: null }
    const channel = withLoopback(given.channel, self, (message) => {
      try {
        return this.control.onMessage(message, own)
      } catch (error) {
        // A caller on another node would get the same.
        throw error instanceof ReadyFailure ? errorOf(error.failure, self) : error
      }
    })
    const host = { ...given, channel }
    const drain = new WorkerDrain((application) => this.#isAwaitedHere(application))
    const { lastResort } = drain
    const isLeaving = (): boolean => drain.isLeaving
    const leaving: LeavingWorkers = new LeavingWorkers({
      ...host,
      isLeaving,
      isAwaited: (application) => events.waiters.awaitsAny((id) => id === application),
      reconsider: (hasChanged) => {
        stored.outbox?.workersChanged()
        // A queue without workers is forgotten until a poll finds it again.
        if (hasChanged) stored.outbox?.wake()
      },
    })
    const reservations = new KeyReservations(
      { ...host, keyed: environment.keyed },
      () => stored.sharedId !== null,
    )
    const store: StoreQueries = new StoreQueries(host, () => stored)
    const stored: NodeStore = new NodeStore({
      ...{ ...host, lastResort, leaving },
      countingNode: store.countingNode,
      hasFreeSlot: (application) => workers.hasFreeSlot(application),
      onJobEvent: (event) => events.publish(event),
      workerStatus: workerStatus(directory, channel, () =>
        this.#stuckJobs().flatMap(({ subject }) => subject?.name ?? []),
      ),
    })
    const events: JobEvents = new JobEvents(host, stored, lastResort)
    const workers: NodeWorkers = new NodeWorkers({
      ...{ ...host, lastResort, isLeaving },
      registers: () => stored.registers(),
      countAwaiting: (application) =>
        running.all.filter((one) => one.application === application && HandlerWaits.isWaiting(one))
          .length,
      limitRunning: (application, max) => stored.limitRunning(application, max),
    })
    const outputs = { channel: withLargeReports(channel), results: events.results }
    const running: RunningJobs = new RunningJobs({
      ...{ ...host, ...outputs, drain },
      store: () => stored.store,
      sessionOf: (peer) => host.sessions.get(peer),
      isLosingLeases: () => stored.outbox?.isLosingLeases === true,
      takeSlot: (attempt, payload) => workers.takeSlot(attempt, payload),
    })
    const authorize = (what: string): void => {
      const denial = host.control?.authorizeControl('manageJobs', own, what)
      if (denial) throw denial
    }
    const producer = new NodeProducer(host, stored)
    const queries = {
      ...{ producer, directory, authorize, channel, logger: host.logger, codec: host.codec },
      timeoutMs: host.options.jobQueryTimeoutMs,
      random: host.random.stream('schedules'),
      sharedId: () => stored.sharedId,
      answerHere: (query: JobQuery, transaction?: DatabaseClient) =>
        store.answer(query, own, transaction),
      context: async () => store.contextOf(own),
      ownAccess: () => store.accessOf(own),
    }
    const lettersOf = (caller: Caller, guard?: typeof authorize): DeadLetters<DeadLetter> =>
      DeadLetters.lazy(
        async () => stored,
        guard,
        (isShared) => {
          // A store that is not shared holds only what this node has sent or was allowed to take over.
          if (caller.from === self && !isShared) return undefined
          if (!isRestricted(store.accessOf(caller))) return undefined
          return {
            allows: (job) => denialOf(job, store.accessOf(caller)) === null,
            authorize: (job) => authorizeJob(job, store.accessOf(caller)),
          }
        },
      )
    const callerOf = ({ from, identity = null }: ControlCaller): Caller => ({
      from: from as NodeId,
      identity,
    })
    this.#host = host
    const awaiting = { ...host, storePeers: () => store.peers() }
    this.#parent = {
      clock: scheduler,
      onWaiting: ({ application }) => workers.slotsOf(application)?.schedule(),
      childrenOf: (attempt) => new AwaitedJobs(attempt, awaiting),
    }
    this.#events = events
    this.#leaving = leaving
    this.#reservations = reservations
    this.stored = stored
    this.producer = producer
    this.workers = workers
    this.running = running
    this.drain = drain
    this.keys = new JobKeys({ ...outputs, scheduler, reservations, stored })
    this.queries = stored.withOpening(nodeJobs({ ...queries, scheduler, waiters: events.waiters }))
    this.unusable = new UnusableJobs({ ...host, jobs: this.queries })
    this.inspector = new JobInspector({
      ...{ ...queries, stored, parseEnvelope: parseStoredCall },
      isVisibleTo: async (peer, id) =>
        !isRestricted(store.accessOf(callerOf(peer))) ||
        (await store.answer({ verb: 'find', id, withoutResult: true }, callerOf(peer))) !== null,
    })
    this.guardedDeadLetters = lettersOf(own, authorize)
    this.deadLettersFor = (caller) => lettersOf(callerOf(caller))
    this.control = new JobControl({
      ...{ ...host, stored, workers, running, drain, events, reservations },
      queries: store,
    })
  }

  /** Whether this node is about to start or settle jobs. */
  get hasDueJobs(): boolean {
    return this.stored.outbox?.hasWork === true || this.#leaving.isDeciding
  }

  /** Runs an attempt that `running.create` has made. */
  run(attempt: Attempt, payload: unknown, work: Work): Attempt['ending'] {
    if (attempt.terms === null || !this.#canBeAwaited(attempt.application))
      return this.running.run(attempt, payload, work)
    const handle = (): unknown => HandlerWaits.track(attempt, this.#parent, work.handle)
    return this.running.run(attempt, payload, { ...work, handle })
  }

  health(): HealthCheck[] {
    const problems = [
      ...this.#blockedQueues(),
      ...this.#stuckJobs(),
      ...this.unusable.problems(),
      ...this.workers.crashes.problems(),
    ]
    const { outbox } = this.stored
    if (outbox !== null) return outbox.jobHealth(problems)
    return problems.length === 0 ? [] : [healthCheck('jobs', '', problems)]
  }

  sessionLost(peer: NodeId): void {
    this.workers.sessionLost(peer)
    this.stored.sender?.sessionLost(peer)
    this.#reservations.sessionLost(peer)
    this.#leaving.forget(peer)
  }

  countTables(tables: TableSizes): void {
    const { stored, running, unusable, workers } = this
    for (const part of [stored, running, unusable, workers, this.#reservations, this.#events])
      part.countTables(tables)
    this.#leaving.countTables(tables)
  }

  /** Claims no more jobs, grants no more slots, and rejects new calls. Running jobs end with their sessions. */
  stop(error: Error): void {
    this.stored.stop(error)
    this.#events.waiters.close(error)
    this.drain.isClosing = true
    this.running.failFinalAttempts()
    this.unusable.close()
    this.#leaving.close()
    this.workers.close()
  }

  /** Call this after `stop`, once the sessions have ended. */
  close(): Promise<void> {
    this.running.close()
    return this.stored.close()
  }

  /** Only a queue whose jobs can be awaited can block itself, so the others do not pay for an async context. */
  #canBeAwaited(application: string): boolean {
    const handlers = this.#host.handlersOf(application)
    for (const one of handlers?.methods.values() ?? [])
      if (one.kind === 'message' && one.keepMs) return true
    return false
  }

  #isAwaitedHere(application: string | undefined): boolean {
    const { directory, handlersOf, applications } = this.#host
    return (
      applications.busy > 0 &&
      this.#events.waiters.awaitsAny((id) => {
        const handlers = id === (application ?? id) ? handlersOf(id) : undefined
        return (
          handlers?.isRunning === true && directory.candidates(handlers.application).length === 0
        )
      })
    )
  }

  #blockedQueues(): HealthProblem[] {
    const { scheduler, options } = this.#host
    const running = Map.groupBy(this.running.all, ({ application }) => application)
    return [...running].flatMap(([application, contexts]) => {
      const slots = this.workers.slotsOf(application)
      if (!slots?.isFull && !slots?.permits?.isAtConcurrencyLimit) return []
      // These jobs wait by the user's choice.
      const isHeldBack =
        slots.permits?.limitReached === 'cluster-rate' ||
        this.stored.sender?.pauses.affects(application)
      if (isHeldBack && slots.hasDefaultLimit) return []
      const queue = {
        ...{ application, contexts, lendsSlots: slots.hasDefaultLimit },
        succeededMs: this.running.lastSucceededMs(application),
        toleratedMs: toleratedWaitMs(options),
      }
      return HandlerWaits.problems(queue, scheduler)
    })
  }

  #stuckJobs(): HealthProblem[] {
    const { scheduler, handlersOf } = this.#host
    const running = this.running
      .list()
      // Declared schedules have a check of their own.
      .filter(({ application }) => !application.startsWith(schedulePrefix))
      .map((job) => {
        const method = handlersOf(job.application)?.methods.get(job.method ?? '')
        return {
          ...job,
          expectedDurationMs: method?.kind === 'message' ? method.expectedDurationMs : undefined,
        }
      })
    const hasWaitingJobs = (application: string): boolean =>
      this.stored.outbox?.monitor.hasWaitingJobs(application) === true
    return stuckJobProblems(running, hasWaitingJobs, scheduler)
  }
}

import type { ControlCaller, HealthCheck, MessageStore } from '@nodosum/kernel'
import { silentAudit } from '@nodosum/kernel/internal'
import type { MessagingService } from '@nodosum/messaging'
import type { Environment, JobsPort } from '@nodosum/messaging/internal'
import { enqueueCalls } from '../enqueue/enqueue-calls.ts'
import type { Jobs } from '../queries/job-api.ts'
import type { JobInspector } from '../queries/job-inspector.ts'
import type { StoredSnapshot } from '../stats/snapshot.ts'
import { SubscriberLists } from '../stats/subscriber-lists.ts'
import { sharedStoreApplication, turnsApplication } from '../workers/job-channel.ts'
import type { DeadLetter, DeadLetters } from './dead-letters.ts'
import { JobIntake } from './job-intake.ts'
import { JobShutdown } from './job-shutdown.ts'
import { type NamedJobs, namedJobs } from './named-jobs.ts'
import { NodeJobs } from './node-jobs.ts'
import type { NodeProducer } from './node-producer.ts'
import type { CallOutbox } from './node-store.ts'
import type { OpenJobsOptions } from './ports.ts'

/**
 * Adds jobs, and messages with a `guarantee`, to a messaging service. Call it on each node that enqueues or runs
 * them, before `implement`. They drain and close with messaging.
 *
 * @throws `CONFIG_INVALID` if that service already has jobs
 */
export function openJobs(options: OpenJobsOptions): JobService {
  return new JobService(options)
}

/** The jobs of one node. */
export class JobService {
  /** The jobs of the whole cluster. */
  readonly jobs: Jobs
  /** Jobs that could not be delivered. */
  readonly deadLetters: DeadLetters
  /** Like `deadLetters`, but limited by the access rules to what this node may read and change. */
  readonly guardedDeadLetters: DeadLetters
  /** The dead letters that a node may read. It does not check the rules of `nodosum.jobs`. */
  readonly deadLettersFor: (caller: ControlCaller) => DeadLetters
  /** Reads jobs for the admin API. @internal */
  readonly jobInspector: JobInspector
  /** Enqueues jobs with given ids, for schedules. */
  readonly namedJobs: NamedJobs
  /** The test cluster records what passes through it. @internal */
  readonly producer: NodeProducer
  /** Null without the option `subscribers`. @internal */
  readonly subscriberLists: SubscriberLists | null
  readonly #messaging: MessagingService
  readonly #jobs: NodeJobs

  /** @internal */
  constructor(options: OpenJobsOptions) {
    const { messaging, audit = silentAudit } = options
    const host = messaging.jobsHost
    const { context, environment, applications } = host
    const channel = applications.jobChannel.application
    const { subscribers } = messaging
    const { digest } = subscribers
    const subscriberLists = digest === null ? null : new SubscriberLists(digest, context.scheduler)
    const jobs = new NodeJobs({
      ...options,
      ...host,
      ...context,
      audit,
      channel,
      subscribers,
      subscriberLists,
      // Look up `application` on each call, because the test cluster replaces that method to record sends.
      application: (id) => messaging.application(id),
      access: () => environment.access,
      handlersOf: (id) => applications.get(id)?.handlers,
    })
    host.attach(portOf(jobs, environment))
    channel.onMessage(jobs.control.onMessage)
    channel.onRequest(jobs.control.onRequest)
    this.#messaging = messaging
    this.#jobs = jobs
    this.subscriberLists = subscriberLists
    this.jobs = jobs.queries
    this.deadLetters = jobs.stored.deadLetters
    this.guardedDeadLetters = jobs.guardedDeadLetters
    this.deadLettersFor = jobs.deadLettersFor
    this.jobInspector = jobs.inspector
    this.namedJobs = namedJobs(jobs.producer, context.codec)
    this.producer = jobs.producer
  }

  /** Whether other nodes use the same store. */
  get isStoreShared(): boolean {
    return this.#jobs.stored.sharedId !== null
  }

  /** A snapshot of the outbox; null until the store is open. */
  get stored(): StoredSnapshot | null {
    return this.#jobs.stored.outbox?.snapshot() ?? null
  }

  /** Calls the listener for each job that this node dead-letters. @returns a function that removes it */
  onDeadLetter(listener: (letter: DeadLetter) => void): () => void {
    this.#jobs.stored.deadLetterListeners.add(listener)
    return () => void this.#jobs.stored.deadLetterListeners.delete(listener)
  }

  /** Returns the health of the job store. Reports healthy if the node has no store. */
  storeHealth(): HealthCheck {
    return this.#jobs.stored.health()
  }

  /** Returns the checks of the stored jobs; without an open store, only if this worker has got unusable ones. */
  jobHealth(): HealthCheck[] {
    return this.#jobs.health()
  }

  /**
   * Opens the store if necessary and starts delivering its jobs.
   *
   * @throws `CONFIG_INVALID` for a node without a store, `SHUT_DOWN`, and the errors of `openStore`
   */
  openOutbox(): Promise<CallOutbox> {
    return this.#jobs.stored.open()
  }

  /** Gives a node without a store one for `namedJobs`. Durable sends are still rejected. */
  useVolatileStore(open: () => Promise<MessageStore>): void {
    this.#jobs.stored.openVolatileStore = open
  }

  /**
   * Enables the handoff of jobs to and from draining nodes.
   *
   * @param application the internal application that all nodes with a store run
   */
  relayStored(application: string): void {
    this.#jobs.stored.enableHandoff(this.#messaging.application(application))
  }

  /**
   * Tells running jobs of a drain, hands stored ones off to other nodes, and stops accepting handoffs. Resolves when
   * no jobs are left, no node accepts them, or `isOver` returns true. `messaging.finishWork` does this itself.
   */
  handOverStored(
    isOver: () => boolean,
    includesRunning = false,
    leftMs?: () => number,
  ): Promise<void> {
    this.#jobs.running.drain()
    return this.#jobs.stored.handOff(isOver, includesRunning, leftMs)
  }

  /** Backs up the store to a new file. @throws the errors of `openOutbox` and `MessageStore.backUp` */
  async backUpStore(path: string): Promise<void> {
    await this.openOutbox()
    await this.#jobs.stored.store?.backUp(path)
  }
}

function portOf(jobs: NodeJobs, environment: Environment): JobsPort {
  const { stored, producer } = jobs
  return {
    outbox: stored,
    calls: { ...enqueueCalls(producer), storeMessage: (message) => producer.storeMessage(message) },
    receiver: (runner, outcomes) => new JobIntake(runner, outcomes, environment, jobs),
    guest: new JobShutdown(jobs, environment),
    announced: () =>
      stored.sharedId === null ? [] : [sharedStoreApplication(stored.sharedId), turnsApplication],
    limit: (application, limits) => jobs.workers.limit(application, limits),
    wake: () => stored.outbox?.wake(),
    countTables: (tables) => jobs.countTables(tables),
  }
}

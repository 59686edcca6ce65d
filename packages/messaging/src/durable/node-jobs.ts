import {
  authorizeJob,
  DeadLetters as DeadLetterQueue,
  denialOf,
  HandlerWaits,
  type Job,
  type JobChannel,
  JobInspector,
  type JobRequest,
  type Jobs,
  nodeJobs,
  stuckJobProblems,
  withLoopback,
  workerStatus,
} from '@nodosum/jobs/internal'
import {
  type DatabaseClient,
  type HealthCheck,
  type HealthProblem,
  healthCheck,
  type TableSizes,
} from '@nodosum/kernel'
import { schedulePrefix } from '@nodosum/kernel/internal'
import { errorOf, ReadyFailure } from '../base/failure.ts'
import type { RunningJobs } from '../environment/running-jobs.ts'
import type { DeadLetters } from './dead-letters.ts'
import { JobControl, type JobControlDependencies } from './job-control.ts'
import { JobEvents } from './job-events.ts'
import type { JobRunDependencies } from './job-run.ts'
import { jobSchemas } from './job-schemas.ts'
import { JobShutdown, type JobShutdownDependencies } from './job-shutdown.ts'
import { KeyResults } from './key-results.ts'
import { StoreQueries, type StoreQueriesDependencies } from './store-queries.ts'
import { parseStoredCall } from './stored-json.ts'
import { UnusableJobs } from './unusable-jobs.ts'

interface NodeJobsDependencies
  extends Omit<JobControlDependencies, 'channel' | 'running' | 'queries' | 'events'>,
    Pick<JobShutdownDependencies, 'hasRunningHandlers'>,
    StoreQueriesDependencies {
  /** The internal application for the control messages of jobs. */
  readonly application: JobChannel & {
    onMessage(handler: JobControl['onMessage']): unknown
    onRequest(handler: JobControl['onRequest']): unknown
  }
}

/** Composes what a node needs as a worker, and to query the jobs of its cluster. */
export class NodeJobs {
  readonly channel: JobChannel
  readonly control: JobControl
  readonly running: RunningJobs
  readonly shutdown: JobShutdown
  readonly unusable: UnusableJobs
  readonly queries: Jobs
  readonly inspector: JobInspector
  readonly guardedDeadLetters: DeadLetters
  readonly visibleDeadLetters: DeadLetters
  readonly runs: JobRunDependencies
  readonly #events: JobEvents
  readonly #dependencies: NodeJobsDependencies

  constructor(dependencies: NodeJobsDependencies) {
    const { environment, durable, application, control } = dependencies
    const { self, directory, scheduler, logger, codec } = environment
    const own = { from: self, identity: null }
    const channel = (): JobChannel => this.channel
    const authorize = (what: string): void => {
      const denial = control?.authorizeControl('manageJobs', own, what)
      if (denial) throw denial
    }
    const timeoutMs = environment.options.jobQueryTimeoutMs
    const store = new StoreQueries(dependencies, channel)
    const events = new JobEvents(environment, durable, channel)
    const queries = {
      ...{ timeoutMs, directory, authorize, channel, sharedId: () => durable.sharedId },
      answerHere: (request: JobRequest, transaction?: DatabaseClient) =>
        store.answer(request, own, transaction),
      ...jobSchemas({ ...environment, sender: () => durable.signature }),
      logger,
      codec,
      random: environment.random.stream('schedules'),
      context: async () => store.contextOf(own),
      binder: () => durable.store,
      ownAccess: () => store.accessOf(own),
    }
    this.#events = events
    this.#dependencies = dependencies
    durable.countingNode = store.countingNode
    durable.workerStatus = workerStatus(directory, channel, () =>
      this.#stuckJobs().flatMap(({ subject }) => subject?.name ?? []),
    )
    this.queries = nodeJobs({ ...queries, scheduler, waiters: events.waiters })
    this.inspector = new JobInspector({
      ...queries,
      durable,
      parseEnvelope: parseStoredCall,
    })
    const access: Parameters<typeof DeadLetterQueue.lazy>[2] = () =>
      environment.access === null
        ? undefined
        : {
            allows: (job) => denialOf(job, store.accessOf(own)) === null,
            authorize: (job) => authorizeJob(job, store.accessOf(own)),
          }
    this.guardedDeadLetters = DeadLetterQueue.lazy(async () => durable, authorize, access)
    this.visibleDeadLetters = DeadLetterQueue.lazy(async () => durable, undefined, access)
    this.running = environment.jobs
    this.shutdown = new JobShutdown(dependencies, events.waiters)
    this.running.lastResort = this.shutdown.lastResort
    durable.lastResort = this.shutdown.lastResort
    this.unusable = new UnusableJobs({
      ...environment,
      channel,
      jobs: this.queries,
      schemaOf: (job) => this.#methodOf(job)?.payload,
    })
    this.control = new JobControl({
      ...dependencies,
      channel,
      running: this.running,
      queries: store,
      events,
    })
    environment.keyed.reservations = this.control.keys
    durable.outdatedOwners = this.control.keys.outdated
    this.channel = withLoopback(application, self, (message) => {
      try {
        return this.control.onMessage(message, own)
      } catch (error) {
        throw error instanceof ReadyFailure ? errorOf(error.failure, self) : error
      }
    })
    this.runs = {
      codec,
      scheduler,
      durable,
      jobs: this.running,
      drain: environment.drain,
      channel: this.channel,
      results: events.results,
    }
    environment.keyed.results = new KeyResults(this.runs)
    application.onMessage(this.control.onMessage)
    application.onRequest(this.control.onRequest)
  }

  health(): HealthCheck[] {
    const problems = [
      ...this.#blockedQueues(),
      ...this.#stuckJobs(),
      ...this.unusable.problems(),
      ...this.control.crashes.problems(),
    ]
    const { outbox } = this.#dependencies.durable
    if (outbox !== null) return outbox.jobHealth(problems)
    return problems.length === 0 ? [] : [healthCheck('jobs', '', problems)]
  }

  #blockedQueues(): HealthProblem[] {
    const { environment, handlersOf } = this.#dependencies
    const running = Map.groupBy(this.running.contexts(), ({ application }) => application)
    return [...running].flatMap(([application, contexts]) => {
      const handlers = handlersOf(application)
      const isFull = handlers?.messagesAreFull || handlers?.slots?.permits?.isAtConcurrencyLimit
      return isFull ? HandlerWaits.problems(application, contexts, environment.scheduler) : []
    })
  }

  #stuckJobs(): HealthProblem[] {
    const { durable, environment } = this.#dependencies
    const running = this.running
      .list()
      // Declared schedules have a check of their own.
      .filter(({ application }) => !application.startsWith(schedulePrefix))
      .map((job) => ({ ...job, expectedDurationMs: this.#methodOf(job)?.expectedDurationMs }))
    const hasWaitingJobs = (application: string): boolean =>
      durable.outbox?.hasWaitingJobs(application) === true
    return stuckJobProblems(running, hasWaitingJobs, environment.scheduler)
  }

  #methodOf(job: Pick<Job, 'application' | 'method'>) {
    const method = this.#dependencies.handlersOf(job.application)?.methods.get(job.method ?? '')
    return method?.kind === 'message' ? method : undefined
  }

  countTables(tables: TableSizes): void {
    for (const part of [this.running, this.unusable, this.control, this.#events])
      part.countTables(tables)
  }

  /** Grants no more slots. Running jobs end with their sessions. */
  stop(error: Error): void {
    this.#events.waiters.close(error)
    this.running.isClosing = true
    this.unusable.close()
    this.control.close()
  }
}

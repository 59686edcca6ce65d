import {
  authorizeJob,
  DeadLetters as DeadLetterQueue,
  denialOf,
  type JobChannel,
  JobInspector,
  type JobRequest,
  type Jobs,
  nodeJobs,
  withLoopback,
} from '@nodosum/jobs/internal'
import {
  type DatabaseClient,
  type HealthCheck,
  healthCheck,
  type TableSizes,
} from '@nodosum/kernel'
import { errorOf, ReadyFailure } from '../base/failure.ts'
import type { RunningJobs } from '../environment/running-jobs.ts'
import type { DeadLetters } from './dead-letters.ts'
import type { DurableMessages } from './durable-messages.ts'
import { JobControl, type JobControlDependencies } from './job-control.ts'
import { JobEvents } from './job-events.ts'
import type { JobRunDependencies } from './job-run.ts'
import { jobSchemas } from './job-schemas.ts'
import { StoreQueries, type StoreQueriesDependencies } from './store-queries.ts'
import { parseStoredCall } from './stored-json.ts'
import { UnusableJobs } from './unusable-jobs.ts'

interface NodeJobsDependencies
  extends Omit<JobControlDependencies, 'channel' | 'running' | 'queries' | 'events'>,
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
  readonly unusable: UnusableJobs
  readonly queries: Jobs
  readonly inspector: JobInspector
  readonly guardedDeadLetters: DeadLetters
  readonly visibleDeadLetters: DeadLetters
  readonly runs: JobRunDependencies
  readonly #events: JobEvents
  readonly #durable: DurableMessages

  constructor(dependencies: NodeJobsDependencies) {
    const { environment, durable, application, control } = dependencies
    const { self, directory, scheduler, logger, codec, middleware } = environment
    const own = { from: self, identity: null }
    const channel = (): JobChannel => this.channel
    const authorize = (what: string): void => {
      const denial = control?.authorizeControl('manageJobs', own, what)
      if (denial) throw denial
    }
    const timeoutMs = environment.options.jobQueryTimeoutMs
    const store = new StoreQueries(dependencies)
    const events = new JobEvents(environment, durable, channel)
    const queries = {
      ...{ timeoutMs, directory, authorize, channel, sharedId: () => durable.sharedId },
      answerHere: (request: JobRequest, transaction?: DatabaseClient) =>
        store.answer(request, own, transaction),
    }
    this.#events = events
    this.#durable = durable
    this.queries = nodeJobs({
      ...{ ...queries, scheduler, logger, codec, waiters: events.waiters },
      ...jobSchemas({ ...environment, sender: () => durable.signature }),
      random: environment.random.stream('schedules'),
      context: async () => store.contextOf(own),
    })
    this.inspector = new JobInspector({
      ...queries,
      durable,
      codec,
      parseEnvelope: parseStoredCall,
    })
    const access: Parameters<typeof DeadLetterQueue.lazy>[2] = () =>
      environment.access === null
        ? undefined
        : {
            allows: ({ application, method = null }) =>
              denialOf({ application, method }, store.accessOf(own)) === null,
            authorize: ({ application, method = null }) =>
              authorizeJob({ application, method }, store.accessOf(own)),
          }
    this.guardedDeadLetters = DeadLetterQueue.lazy(async () => durable, authorize, access)
    this.visibleDeadLetters = DeadLetterQueue.lazy(async () => durable, undefined, access)
    this.running = environment.jobs
    this.unusable = new UnusableJobs({
      self,
      directory,
      scheduler,
      logger,
      channel,
      middleware,
      jobs: this.queries,
      schemaOf: (job) => {
        const method = dependencies.handlersOf(job.application)?.methods.get(job.method ?? '')
        return method?.kind === 'message' ? method.payload : undefined
      },
    })
    this.control = new JobControl({
      ...dependencies,
      channel,
      running: this.running,
      queries: store,
      events,
    })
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
      channel: this.channel,
      results: events.results,
    }
    application.onMessage(this.control.onMessage)
    application.onRequest(this.control.onRequest)
  }

  health(): HealthCheck[] {
    const unusable = this.unusable.problems()
    const { outbox } = this.#durable
    if (outbox !== null) return outbox.jobHealth(unusable)
    return unusable.length === 0 ? [] : [healthCheck('jobs', '', unusable)]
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

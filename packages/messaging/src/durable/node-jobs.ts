import {
  ClusterJobs,
  DeadLetters as DeadLetterQueue,
  type JobChannel,
  JobInspector,
  type Jobs,
  withLoopback,
} from '@nodosum/jobs/internal'
import { type HealthCheck, healthCheck, type TableSizes } from '@nodosum/kernel'
import { errorOf, ReadyFailure } from '../base/failure.ts'
import type { RunningJobs } from '../environment/running-jobs.ts'
import type { DeadLetters } from './dead-letters.ts'
import type { DurableMessages } from './durable-messages.ts'
import { JobControl, type JobControlDependencies } from './job-control.ts'
import { parseStoredCall } from './stored-json.ts'
import { UnusableJobs } from './unusable-jobs.ts'

interface NodeJobsDependencies extends Omit<JobControlDependencies, 'channel' | 'running'> {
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
    const queries = { timeoutMs, directory, authorize, channel, sharedId: () => durable.sharedId }
    this.#durable = durable
    this.queries = new ClusterJobs(queries)
    this.inspector = new JobInspector({
      ...queries,
      durable,
      codec,
      parseEnvelope: parseStoredCall,
    })
    this.guardedDeadLetters = DeadLetterQueue.lazy(async () => durable, authorize)
    this.running = environment.jobs
    this.unusable = new UnusableJobs({
      self,
      directory,
      scheduler,
      logger,
      channel,
      middleware,
      jobs: this.queries,
    })
    this.control = new JobControl({ ...dependencies, channel, running: this.running })
    this.channel = withLoopback(application, self, (message) => {
      try {
        return this.control.onMessage(message, own)
      } catch (error) {
        throw error instanceof ReadyFailure ? errorOf(error.failure, self) : error
      }
    })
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
    for (const part of [this.running, this.unusable, this.control]) part.countTables(tables)
  }

  /** Grants no more slots. Running jobs end with their sessions. */
  stop(): void {
    this.running.isClosing = true
    this.unusable.close()
    this.control.close()
  }
}

import type { JobWaiters } from '@nodosum/jobs/internal'
import type { ApplicationId } from '@nodosum/kernel'
import { sleep } from '@nodosum/kernel/internal'
import type { Environment } from '../environment/environment.ts'
import type { Handlers } from '../receive/handlers.ts'
import type { DurableMessages } from './durable-messages.ts'

const pollIntervalMs = 10

export interface JobShutdownDependencies {
  readonly environment: Environment
  readonly durable: DurableMessages
  handlersOf(application: string): Handlers | undefined
  hasRunningHandlers(): boolean
}

/** Decides which jobs a draining node still runs, and gives up the others before the application's close hooks. */
export class JobShutdown {
  readonly #dependencies: JobShutdownDependencies
  readonly #waiters: JobWaiters

  constructor(dependencies: JobShutdownDependencies, waiters: JobWaiters) {
    this.#dependencies = dependencies
    this.#waiters = waiters
  }

  /**
   * Whether this draining node has to run the jobs of the application, or of any. If all workers drain at once, a
   * handler that awaits a job's result would otherwise wait until the deadline, and then fail.
   */
  readonly lastResort = (application?: string): boolean => {
    const { environment, handlersOf, hasRunningHandlers } = this.#dependencies
    const { jobs, directory } = environment
    if (!jobs.isDraining || jobs.isReturning || jobs.isClosing || !hasRunningHandlers())
      return false
    return this.#waiters.awaitsAny(
      (id) =>
        id === (application ?? id) &&
        handlersOf(id)?.isRunning === true &&
        directory.candidates(id as ApplicationId).length === 0,
    )
  }

  /**
   * Aborts the running jobs, and returns them to their queues without counting the attempt. From then on, this node
   * uses a shared store only when the program calls it.
   *
   * @param abortWaitMs how long the handlers get to react
   */
  async returnJobs(abortWaitMs: number, timeoutMs: number): Promise<void> {
    const { environment, durable } = this.#dependencies
    const { jobs, scheduler } = environment
    const { outbox, store } = durable
    const untilMs = scheduler.nowMs() + timeoutMs
    const settled = jobs
      .returnAll(abortWaitMs)
      .then(() => this.#waitWhile(() => outbox?.isSettling === true, untilMs))
    if (outbox !== null && store?.leaseMs !== null) return await outbox.leaveStore(settled)
    await settled
    // A hook may close the node, so the returned jobs cannot wait for the handoff after the hooks.
    await this.handOff(Math.min(abortWaitMs, untilMs - scheduler.nowMs()))
  }

  /** Moves the jobs that are left in this node's own store to other nodes. */
  async handOff(timeoutMs: number): Promise<void> {
    const { environment, durable } = this.#dependencies
    const { scheduler, jobs } = environment
    const { outbox, store } = durable
    if (outbox === null || store?.leaseMs !== null || store.figures.pending === 0) return
    const untilMs = scheduler.nowMs() + timeoutMs
    const leftMs = (): number => Math.ceil(untilMs - scheduler.nowMs())
    // A job that is on its way to a worker is neither waiting nor running, so the handoff would miss it.
    await this.#waitWhile(
      () => outbox.hasWork || outbox.runningIds().size > 0,
      untilMs - timeoutMs / 2,
    )
    await durable.handOff(() => leftMs() <= 0 || jobs.isClosing, true, leftMs)
  }

  async #waitWhile(isBusy: () => boolean, untilMs: number): Promise<void> {
    const { scheduler } = this.#dependencies.environment
    while (isBusy() && scheduler.nowMs() < untilMs) await sleep(scheduler, pollIntervalMs)
  }
}

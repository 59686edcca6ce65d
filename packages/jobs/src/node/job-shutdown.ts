import type { Scheduler } from '@nodosum/kernel'
import { sleep } from '@nodosum/kernel/internal'
import type { RunningJobs } from '../attempts/running-jobs.ts'
import type { WorkerDrain } from '../attempts/worker-drain.ts'
import type { NodeStore } from './node-store.ts'

const pollIntervalMs = 10

interface JobShutdownDependencies {
  readonly scheduler: Scheduler
  readonly stored: NodeStore
  readonly running: RunningJobs
  readonly drain: WorkerDrain
}

/** Gives up the jobs of a node that is shutting down. */
export class JobShutdown {
  readonly #dependencies: JobShutdownDependencies

  constructor(dependencies: JobShutdownDependencies) {
    this.#dependencies = dependencies
  }

  /** Leaves new jobs to the workers that are staying, for each queue that has one. It cannot be undone. */
  leaveNewJobs(): void {
    const { stored, drain } = this.#dependencies
    drain.isLeaving = true
    stored.outbox?.workersChanged()
  }

  /**
   * Aborts the running jobs, and returns them to their queues without counting the attempt. From then on, this node
   * uses a shared store only when the program calls it.
   *
   * @param abortWaitMs how long the handlers get to react
   */
  async returnJobs(abortWaitMs: number, timeoutMs: number): Promise<void> {
    const { scheduler, stored, running } = this.#dependencies
    const { outbox, store } = stored
    const untilMs = scheduler.nowMs() + timeoutMs
    const settled = running
      .returnAll(abortWaitMs)
      .then(() => this.#waitWhile(() => outbox?.isSettling === true, untilMs))
    if (outbox !== null && store?.shared) return await outbox.leaveStore(settled)
    await settled
    // A hook may close the node, so the returned jobs cannot wait for the handoff after the hooks.
    await this.handOff(Math.min(abortWaitMs, untilMs - scheduler.nowMs()))
  }

  /** Moves the jobs that are left in this node's own store to other nodes. */
  async handOff(timeoutMs: number): Promise<void> {
    const { scheduler, stored, drain } = this.#dependencies
    const { outbox, store } = stored
    if (outbox === null || store?.shared !== null || store.figures.pending === 0) return
    const untilMs = scheduler.nowMs() + timeoutMs
    const leftMs = (): number => Math.ceil(untilMs - scheduler.nowMs())
    // A job that is on its way to a worker is neither waiting nor running, so the handoff would miss it.
    await this.#waitWhile(
      () => outbox.hasWork || outbox.runningIds().size > 0,
      untilMs - timeoutMs / 2,
    )
    await stored.handOff(() => leftMs() <= 0 || drain.isClosing, true, leftMs)
  }

  async #waitWhile(isBusy: () => boolean, untilMs: number): Promise<void> {
    const { scheduler } = this.#dependencies
    while (isBusy() && scheduler.nowMs() < untilMs) await sleep(scheduler, pollIntervalMs)
  }
}

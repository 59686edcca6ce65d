import type {
  DrainStep,
  Guest,
  GuestReport,
  GuestWork,
  LeaveStep,
  MemberNews,
} from '@nodosum/kernel/internal'
import type { Environment } from '@nodosum/messaging/internal'
import type { NodeJobs } from './node-jobs.ts'

/** Gives up the jobs of a node that drains or closes. */
export class JobShutdown implements Guest {
  /** Messaging counts the attempts, because it carries them. */
  readonly inFlight = 0
  readonly #jobs: NodeJobs
  readonly #node: Pick<Environment, 'scheduler' | 'idleWatch'>

  constructor(jobs: NodeJobs, node: Pick<Environment, 'scheduler' | 'idleWatch'>) {
    this.#jobs = jobs
    this.#node = node
  }

  has(work: GuestWork): boolean {
    return work === 'queue' && this.#jobs.hasDueJobs
  }

  memberChanged(news: MemberNews): void {
    const { outbox } = this.#jobs.stored
    if (news.kind === 'ready' || news.kind === 'applications') outbox?.workersChanged()
    else if (news.kind === 'gone') outbox?.memberGone()
    else if (news.kind === 'sessionLost') this.#jobs.sessionLost(news.node)
  }

  drain(step: DrainStep): void {
    const { stored, running, drain } = this.#jobs
    if (step === 'announced' || step === 'cutOff') running.drain()
    else if (step === 'shutdown') {
      // New jobs are left to the workers that are staying, for each queue that has one.
      drain.isLeaving = true
      stored.outbox?.workersChanged()
    } else if (step === 'undone') {
      stored.undrain()
      drain.isDraining = false
    }
  }

  watchDrain(): () => Partial<GuestReport> {
    return () => ({ stored: () => this.#jobs.stored.outbox?.snapshot().pending ?? 0 })
  }

  async leave(step: LeaveStep): Promise<void> {
    if (step.name === 'backlog' || step.name === 'running')
      await this.#jobs.stored.handOff(step.isOver, step.name === 'running', step.leftMs)
    else if (step.name === 'beforeHooks') await this.#returnJobs(step.waitMs, step.timeoutMs)
    else if (step.name === 'afterHooks') await this.#handOff(step.timeoutMs)
    else if (step.name === 'disconnected') await this.#jobs.close()
  }

  close(error: Error): void {
    this.#jobs.stop(error)
  }

  /**
   * Aborts the running jobs, and returns them to their queues without counting the attempt. From then on, this node
   * uses a shared store only when the program calls it.
   *
   * @param abortWaitMs how long the handlers get to react
   */
  async #returnJobs(abortWaitMs: number, timeoutMs: number): Promise<void> {
    const { scheduler } = this.#node
    const { stored, running } = this.#jobs
    const { outbox, store } = stored
    const untilMs = scheduler.nowMs() + timeoutMs
    const settled = running
      .returnAll(abortWaitMs)
      .then(() => this.#waitWhile(() => outbox?.isSettling === true, untilMs))
    if (outbox !== null && store?.shared) return await outbox.leaveStore(settled)
    await settled
    // A hook may close the node, so the returned jobs cannot wait for the handoff after the hooks.
    await this.#handOff(Math.min(abortWaitMs, untilMs - scheduler.nowMs()))
  }

  /** Moves the jobs that are left in this node's own store to other nodes. */
  async #handOff(timeoutMs: number): Promise<void> {
    const { scheduler } = this.#node
    const { stored, drain } = this.#jobs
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

  #waitWhile(isBusy: () => boolean, untilMs: number): Promise<void> {
    const { scheduler, idleWatch } = this.#node
    return idleWatch.waitWhile(isBusy, () => untilMs - scheduler.nowMs())
  }
}

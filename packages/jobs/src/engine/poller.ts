import type { QueueName, TimerHandle } from '@nodosum/kernel'
import { Claimer, type ClaimerDependencies } from './claimer.ts'

/** The shortest delay for a due time, so that jobs that are due close together share a poll. */
const dueDelayMinMs = 10

/** Polls the store for queues with ready jobs, and keeps a claimer for each of their applications. */
export class Poller {
  /** False until the backlog of an earlier process is known, if a poll can show it. */
  hasPolled: boolean
  /** Gets the time of the next stored schedule after each poll. */
  onPolled: ((nextTickMs?: number) => void) | null = null
  readonly #dependencies: ClaimerDependencies
  readonly #claimers = new Map<string, Claimer>()
  #timer: TimerHandle | null = null
  /** On the monotonic clock. */
  #nextPollMs = Number.POSITIVE_INFINITY
  #isPolling = false

  constructor(dependencies: ClaimerDependencies) {
    this.#dependencies = dependencies
    this.hasPolled = dependencies.queues.only !== null
    dependencies.store.queues.watchKeys((job) => {
      if (!dependencies.state.isClosed) this.placed(job, 0, job.priority)
    })
  }

  get hasWork(): boolean {
    return (
      !this.#dependencies.state.isPaused && [...this.#claimers.values()].some((one) => one.hasWork)
    )
  }

  claimer(application: string): Claimer {
    const name = this.#dependencies.queues.only?.application ?? application
    let claimer = this.#claimers.get(name)
    if (claimer === undefined) {
      claimer = new Claimer(name, this.#dependencies, () => this.pollWithin(dueDelayMinMs))
      this.#claimers.set(name, claimer)
    }
    return claimer
  }

  /** Call when a job has been written to a queue. */
  placed(queue: QueueName, dueMs: number, priority = 0, isUncommitted = false): void {
    const { queues, lease, nowMs } = this.#dependencies
    if (dueMs > 0) return this.pollWithin(Math.max(dueDelayMinMs, dueMs - nowMs()))
    const { application, route } = queues.only ?? queue
    const claimer = this.claimer(application)
    const jobs = { count: 1, priority, isUncommitted }
    claimer.added(route, jobs)
    if (lease.isShared) claimer.notify(route, jobs)
    this.pollWithin()
  }

  async dispatchClaimed(application: string): Promise<void> {
    await this.#claimers.get(application)?.dispatchClaimed()
  }

  /** Checks every queue's workers again. */
  reconsider(): void {
    for (const claimer of this.#claimers.values()) claimer.schedule()
  }

  pollWithin(delayMs?: number): void {
    if (delayMs === undefined && this.#timer !== null) return
    const { queues, scheduler, state } = this.#dependencies
    const intervalMs = queues.pollIntervalMs
    const afterMs = Math.min(delayMs ?? intervalMs, intervalMs)
    const atMs = scheduler.nowMs() + afterMs
    if (atMs >= this.#nextPollMs || state.isClosed) return
    this.#nextPollMs = atMs
    this.#timer?.cancel()
    this.#timer = scheduler.after(afterMs, () => void this.poll())
  }

  async poll(): Promise<void> {
    const { store, state, lease, scheduler, lastResort } = this.#dependencies
    if (this.#isPolling || state.isClosed) return
    this.#resetTimer()
    this.#isPolling = true
    try {
      if (!state.isPaused || lastResort?.()) await this.#findReady()
    } catch (error) {
      state.reportError(error)
    }
    this.#isPolling = false
    // A timer may have fired during this poll.
    const wantedMs = this.#nextPollMs - scheduler.nowMs()
    this.#resetTimer()
    const isIdle =
      store.figures.pending === 0 && state.problem === null && wantedMs === Number.POSITIVE_INFINITY
    if (lease.isShared || !isIdle) this.pollWithin(wantedMs)
  }

  close(): void {
    this.#resetTimer()
    for (const claimer of this.#claimers.values()) claimer.close()
  }

  #resetTimer(): void {
    this.#timer?.cancel()
    this.#timer = null
    this.#nextPollMs = Number.POSITIVE_INFINITY
  }

  async #findReady(): Promise<void> {
    const { queues, state, nowMs } = this.#dependencies
    const endings = [...this.#claimers.values()].map((claimer) => claimer.beginPoll())
    const setPauses = this.#dependencies.pauses?.beginRead()
    const { ready, nextDueMs, nextTickMs, pauses } = await queues.poll(nowMs())
    setPauses?.(pauses)
    this.onPolled?.(nextTickMs)
    this.hasPolled = true
    if (queues.only === null) state.readSucceeded()
    state.jobs.polled()
    for (const end of endings) end()
    for (const head of ready) this.claimer(head.application).wake(head.route, undefined, head)
    for (const [application, claimer] of this.#claimers) {
      if (claimer.prune()) this.#claimers.delete(application)
      else claimer.schedule()
    }
    if (nextDueMs !== null) this.pollWithin(Math.max(dueDelayMinMs, nextDueMs - nowMs()))
  }
}

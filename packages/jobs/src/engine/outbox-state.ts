import {
  isNodosumError,
  type Logger,
  type MessageStore,
  type NodosumError,
  type Scheduler,
} from '@nodosum/kernel'
import { errorFields, type IdleWatch, sleep } from '@nodosum/kernel/internal'
import { JobActivity } from '../stats/job-activity.ts'
import { JobStats } from '../stats/job-stats.ts'
import type { OutboxCounters, StoredSnapshot } from '../stats/snapshot.ts'
import { TaskFailures } from '../stats/task-failures.ts'

const writeRetryMs = 1_000

/** The state that the parts of an outbox share: counters, in-flight messages and the last store error. */
export class OutboxState {
  readonly counters: OutboxCounters = { accepted: 0, delivered: 0, deadLettered: 0, failed: 0 }
  readonly jobs: JobStats
  readonly activity: JobActivity
  readonly taskFailures: TaskFailures
  inFlight = 0
  /** By application: the size of the results that workers have reported, and that are not yet stored. */
  readonly resultBytes: Map<string, number> = new Map()
  #claims = 0
  /** Whether claiming is paused, because the node is handing off its backlog. */
  isPaused = false
  isClosed = false
  /** Notified when the jobs in flight or about to start may have changed. */
  idleWatch: Pick<IdleWatch, 'notify'> | null = null
  problem: NodosumError | null = null
  /** The size of the store when the problem occurred. */
  #problemBytes = 0
  #idle: PromiseWithResolvers<void> | null = null
  readonly #store: MessageStore
  readonly #logger: Logger
  readonly #scheduler: Scheduler

  constructor(store: MessageStore, logger: Logger, scheduler: Scheduler) {
    this.taskFailures = new TaskFailures(logger, scheduler)
    const hasStoreProblem = (): boolean => this.problem !== null
    this.jobs = new JobStats({ store, scheduler, failures: this.taskFailures, hasStoreProblem })
    this.activity = new JobActivity(scheduler)
    this.#store = store
    this.#logger = logger
    this.#scheduler = scheduler
  }

  delivering(change: number): void {
    this.inFlight += change
    this.idleWatch?.notify()
    if (this.inFlight + this.#claims === 0) this.#idle?.resolve()
  }

  claiming(change: number): void {
    this.#claims += change
    this.delivering(0)
  }

  get isClaiming(): boolean {
    return this.#claims > 0
  }

  writeSucceeded(): void {
    this.problem = null
    this.jobs.changed()
  }

  /** Repeats a write until it succeeds, or the outbox closes. */
  async persist<Result>(write: (isRetry: boolean) => Promise<Result>): Promise<Result> {
    for (let isRetry = false; ; isRetry = true) {
      try {
        const result = await write(isRetry)
        this.writeSucceeded()
        return result
      } catch (error) {
        if (this.isClosed) throw error
        this.reportError(error)
      }
      await sleep(this.#scheduler, writeRetryMs)
    }
  }

  /** A full store can still be read. */
  readSucceeded(): void {
    if (this.problem?.code !== 'ERR_NODOSUM_STORE_FULL') this.problem = null
  }

  /** Resolves when no message is in flight. Call it only after closing. */
  async idle(): Promise<void> {
    if (this.inFlight + this.#claims === 0) return
    this.#idle ??= Promise.withResolvers()
    await this.#idle.promise
  }

  recordError(error: unknown): void {
    if (!isNodosumError(error)) return
    // A caller's rollback or wrong transaction says nothing about the store.
    if (error.details.transactionEnded === true || error.details.otherDatabase === true) return
    this.problem = error
    this.#problemBytes = this.#store.figures.bytes
  }

  /** Records and logs a store error that no caller receives. */
  readonly reportError = (error: unknown): void => {
    if (this.isClosed && isNodosumError(error, 'ERR_NODOSUM_SHUT_DOWN')) return
    // A failed batch rejects all its writes with one error.
    if (error === this.problem) return
    this.recordError(error)
    const fields = { event: 'store.failed', ...errorFields(error) }
    this.#logger.error(fields, 'store operation failed; jobs stay pending')
  }

  snapshot(): StoredSnapshot {
    const { figures } = this.#store
    const { pending, dead, bytes, bytesMax, restarts = 0 } = figures
    // Clear the error if the store has shrunk: a purge frees space without a write that would clear it.
    if (this.problem?.code === 'ERR_NODOSUM_STORE_FULL' && bytes < this.#problemBytes)
      this.problem = null
    const [delivering, problem] = [this.inFlight, this.problem ?? figures.problem ?? null]
    return {
      pending,
      dead,
      bytes,
      bytesMax,
      restarts,
      isShared: this.#store.shared !== null,
      ...this.counters,
      delivering,
      problem,
      jobs: this.jobs.snapshot(),
    }
  }
}

import type { HealthProblem, Logger, Scheduler } from '@nodosum/kernel'
import { errorFields, LogThrottle } from '@nodosum/kernel/internal'

/** Fewer failures in a row are a passing fault. */
const lastingFailures = 3
const logIntervalMs = 60_000

interface Failing {
  count: number
  readonly log: LogThrottle
  message: string
}

/** Logs and reports the background tasks that keep failing. No caller would see their errors. */
export class TaskFailures {
  readonly #logger: Logger
  readonly #scheduler: Scheduler
  /** By task. The tasks are fixed in the code. */
  readonly #failing = new Map<string, Failing>()

  constructor(logger: Logger, scheduler: Scheduler) {
    this.#logger = logger
    this.#scheduler = scheduler
  }

  /** @param task completes the sentence that starts with "cannot" */
  failed(task: string, error: unknown): void {
    const nowMs = this.#scheduler.nowMs()
    const first = { count: 0, log: new LogThrottle(logIntervalMs), message: '' }
    const failing = this.#failing.getOrInsert(task, first)
    failing.count += 1
    failing.message = (error as Error).message
    if (!failing.log.allows(nowMs)) return
    this.#logger.error({ event: 'store.failed', ...errorFields(error) }, `cannot ${task}`)
  }

  succeeded(task: string): void {
    this.#failing.delete(task)
  }

  problems(): HealthProblem[] {
    return [...this.#failing]
      .filter(([, { count }]) => count >= lastingFailures)
      .map(([task, { message }]) => ({
        title: 'Housekeeping of the store is failing',
        detail: `cannot ${task}: ${message}`,
        remedy:
          "Fix the cause, such as a missing grant for the database's role. It is retried automatically.",
      }))
  }
}

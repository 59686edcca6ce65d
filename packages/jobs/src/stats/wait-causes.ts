import type { OutboxOptions } from '../options.ts'
import type { OutboxDependencies, WorkerStatus } from '../ports.ts'
import type { QueueProgress } from './job-stats.ts'

const askIntervalMs = 15_000

interface Wait {
  /** Null while the application has a worker. */
  noWorkerSinceMs: number | null
  limit: Awaited<ReturnType<WorkerStatus['limitReached']>>
  askedMs: number
}

type WaitCausesDependencies = Pick<
  OutboxDependencies,
  'scheduler' | 'options' | 'pauses' | 'workerStatus'
>

/** Finds out why the jobs of each application are waiting, which the counts of the store do not say. */
export class WaitCauses {
  readonly #dependencies: WaitCausesDependencies
  /** Holds only the applications that had waiting jobs at the last count. */
  #waits = new Map<string, Wait>()

  constructor(dependencies: WaitCausesDependencies) {
    this.#dependencies = dependencies
  }

  /** Call after each poll of the store. */
  update(queues: readonly QueueProgress[]): void {
    const { scheduler, options, workerStatus } = this.#dependencies
    if (workerStatus === undefined) return
    const [nowMs, earlier] = [scheduler.nowMs(), this.#waits]
    this.#waits = new Map()
    for (const { application, waiting, waitedMs, isGrowing } of queues) {
      if (waiting === 0) continue
      const wait = earlier.get(application) ?? {
        noWorkerSinceMs: null,
        limit: null,
        askedMs: Number.NEGATIVE_INFINITY,
      }
      this.#waits.set(application, wait)
      if (workerStatus.hasWorker(application)) wait.noWorkerSinceMs = null
      else wait.noWorkerSinceMs ??= nowMs
      // Asking early means that the answer is there when the backlog becomes too old.
      const matters = isGrowing || waitedMs >= toleratedWaitMs(options) / 2
      if (!matters || nowMs - wait.askedMs < askIntervalMs) continue
      wait.askedMs = nowMs
      void workerStatus.limitReached(application).then((answer) => {
        wait.limit = answer
      })
    }
  }

  explain(queue: QueueProgress): QueueProgress {
    const { pauses } = this.#dependencies
    const wait = this.#waits.get(queue.application)
    return {
      ...queue,
      isPaused: pauses?.affects(queue.application),
      pausedQueues: pauses?.queuesOf(queue.application),
      isRateLimited: wait?.limit === 'rate',
      isAtDefaultLimit: wait?.limit === 'default-slots',
      noWorkerMs: this.#noWorkerMs(queue),
    }
  }

  #noWorkerMs({ application, oldestDueMs }: QueueProgress): number {
    const { scheduler, pauses, workerStatus } = this.#dependencies
    const sinceMs = this.#waits.get(application)?.noWorkerSinceMs ?? null
    if (sinceMs === null || oldestDueMs === null) return 0
    if (pauses?.stops(application) || workerStatus?.hasWorker(application)) return 0
    // An empty store is not polled, so the record may be older than these jobs.
    return Math.min(scheduler.nowMs() - sinceMs, scheduler.wallMs() - oldestDueMs)
  }
}

/** Returns how long a due job may wait before its queue counts as a backlog. */
export function toleratedWaitMs({ backlogToleratedMs = 300_000 }: OutboxOptions): number {
  return backlogToleratedMs
}

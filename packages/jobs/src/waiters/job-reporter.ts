import type { NodeId, Scheduler, TimerHandle } from '@nodosum/kernel'
import { isLargeResult, lostResult, sizeProblemOf } from '../records/job-results.ts'
import { NodeQueues } from '../records/read-queue.ts'
import type { JobChannel } from '../workers/job-channel.ts'

/** Of the reports beyond this rate, only the last is sent, so that a tight loop does not fill the control lane. */
const burst = { reports: 20, ms: 100 }

/** Asks a worker for the result of a job whose report did not arrive. */
export interface ResultRequest {
  readonly kind: 'result'
  readonly id: string
}

interface JobReporterDependencies {
  readonly scheduler: Scheduler
  readonly channel: JobChannel
  /** The node that holds the job's claim now. */
  holder(): NodeId
}

/** Grants and wake-ups share the reports' lane, and are dropped while it is full. */
const largeReportsMax = 2

/** Sends the progress and the result of one attempt from its worker to the node that has claimed it. */
export class JobReporter {
  readonly #id: string
  readonly #dependencies: JobReporterDependencies
  #progress: string | undefined
  #reports = 0
  #timer: TimerHandle | null = null

  constructor(messageId: string, dependencies: JobReporterDependencies) {
    this.#id = messageId
    this.#dependencies = dependencies
  }

  progress(progress: string): void {
    const { scheduler, channel, holder } = this.#dependencies
    this.#progress = progress
    if (++this.#reports <= burst.reports)
      channel.trySend(holder(), { kind: 'report', id: this.#id, progress })
    this.#timer ??= scheduler.after(burst.ms, () => {
      const isBehind = this.#reports > burst.reports
      this.#timer = null
      this.#reports = 0
      if (isBehind) this.progress(this.#progress as string)
    })
  }

  /** Resolves when the holder has the report, so that it cannot arrive after the job's confirmation. */
  async finish(result: string | undefined): Promise<void> {
    const { channel, holder } = this.#dependencies
    this.#timer?.cancel()
    if ((result ?? this.#progress) === undefined) return
    const report = { kind: 'report', id: this.#id, progress: this.#progress, result } as const
    // The next holder asks for the result.
    await channel.send(holder(), report, { confirm: 'received' }).catch(() => undefined)
  }
}

/**
 * Sends a worker's large results to each holder a few at a time. Their attempts keep their slots meanwhile. A holder
 * whose limit is too low for a result gets the cause instead.
 */
export function withLargeReports(channel: JobChannel): JobChannel {
  const queues = new NodeQueues(() => largeReportsMax)
  return {
    ...channel,
    send: async (to, message, options) => {
      if (message.kind !== 'report' || !isLargeResult(message.result))
        return await channel.send(to, message, options)
      try {
        return await queues.run(to, () => channel.send(to, message, options))
      } catch (error) {
        const problem = sizeProblemOf(error)
        if (problem === null) throw error
        return await channel.send(to, { ...message, result: lostResult(problem) }, options)
      }
    },
  }
}

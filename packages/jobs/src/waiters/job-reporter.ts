import {
  BoundedMap,
  type NodeId,
  type Scheduler,
  type TableSizes,
  type TimerHandle,
} from '@nodosum/kernel'
import type { JobChannel } from '../workers/job-channel.ts'

/** Of the reports beyond this rate, only the last is sent, so that a tight loop does not fill the control lane. */
const burst = { reports: 20, ms: 100 }
const resultsMax = 4_096
const resultBytesMax = 16_777_216

/** Asks a worker for the result of a job whose report did not arrive. */
export interface ResultRequest {
  readonly kind: 'result'
  readonly id: string
}

interface Result {
  readonly application: string
  readonly method: string | null
  readonly result: string
}

/** The last results of a worker, for a node that takes over a job's claim when its handler has already returned. */
export class RecentResults {
  readonly #results = new BoundedMap<string, Result>(resultsMax)
  #bytes = 0

  add(id: string, entry: Result): void {
    this.#delete(id)
    this.#bytes += entry.result.length
    while (this.#results.isFull || this.#bytes > resultBytesMax)
      this.#delete(this.#results.oldestKey() as string)
    this.#results.set(id, entry)
  }

  get(id: string): Result | undefined {
    return this.#results.get(id)
  }

  countTables(tables: TableSizes): void {
    tables.add('job_caches', this.#results)
  }

  #delete(id: string): void {
    this.#bytes -= this.#results.get(id)?.result.length ?? 0
    this.#results.delete(id)
  }
}

interface JobReporterDependencies {
  readonly scheduler: Scheduler
  readonly channel: JobChannel
  /** The node that holds the job's claim now. */
  holder(): NodeId
}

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

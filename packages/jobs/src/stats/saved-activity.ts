import type { JobReport, Scheduler } from '@nodosum/kernel'
import { within } from '@nodosum/kernel/internal'
import { ProcessRecord, type ProcessRecordDependencies } from '../records/process-record.ts'
import { type ActivitySnapshot, type JobActivity, reportActivity } from './job-activity.ts'
import { windowMs } from './minute-counter.ts'

/** The overview must load while the database hangs. It then shows what was read last. */
const readTimeoutMs = 400

/** Keeps each process's activity in the store, so that the overview still counts it after the process has ended. */
export class SavedActivity {
  readonly #record: ProcessRecord<ActivitySnapshot>
  readonly #scheduler: Scheduler
  #others = new Map<string, ActivitySnapshot>()
  #reading: Promise<void> | null = null

  constructor(activity: JobActivity, dependencies: ProcessRecordDependencies) {
    const snapshot = () => ({ value: activity.snapshot(), keepMs: windowMs })
    this.#record = new ProcessRecord('activity', snapshot, dependencies)
    this.#scheduler = dependencies.scheduler
    activity.onChange = () => this.#record.changed()
  }

  /** Reports what the other processes have saved, whether or not they are still running. */
  async report(detailed: string | undefined): Promise<NonNullable<JobReport['saved']>> {
    this.#reading ??= this.#read()
    await within(this.#scheduler, readTimeoutMs, this.#reading)
    return [...this.#others].map(([processId, snapshot]) => ({
      processId,
      activity: reportActivity(snapshot, this.#scheduler.wallMs(), detailed),
    }))
  }

  close(): Promise<void> {
    return this.#record.close()
  }

  async #read(): Promise<void> {
    this.#others = await this.#record.readOthers().catch(() => this.#others)
    this.#reading = null
  }
}

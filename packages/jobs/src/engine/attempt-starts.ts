import type { StoredMessage } from '@nodosum/kernel'
import { ProcessRecord, type ProcessRecordDependencies } from '../records/process-record.ts'
import type { RunningAttempts } from './running-attempts.ts'

const savedMax = 1_000
const keepMs = 86_400_000

/** The start of each attempt that was running at `atMs`, by message id. */
interface Starts {
  readonly atMs: number
  readonly starts: Readonly<Record<string, number>>
}

/**
 * Tells when an attempt started whose process has crashed. A shared store records that in the claim. A local store does
 * not, so its node saves the starts of its running attempts.
 */
export class AttemptStarts {
  readonly #dependencies: ProcessRecordDependencies
  readonly #record: ProcessRecord<Starts> | null
  #earlier: Promise<Map<string, Starts> | null> | undefined

  constructor(running: RunningAttempts, dependencies: ProcessRecordDependencies) {
    const { store, scheduler } = dependencies
    const snapshot = () => {
      const atMs = Math.floor(scheduler.wallMs())
      const epochMs = atMs - scheduler.nowMs()
      const starts = running.all
        .slice(0, savedMax)
        .map(({ message, startedMs }) => [message.id, Math.round(epochMs + startedMs)] as const)
      return { value: { atMs, starts: Object.fromEntries(starts) }, keepMs }
    }
    this.#dependencies = dependencies
    this.#record =
      store.shared !== null ? null : new ProcessRecord('starts', snapshot, dependencies)
  }

  started(): void {
    this.#record?.changed()
  }

  /** Falls back to the earliest time at which the attempt can have started. It never rejects. */
  async find({ id, acceptedMs, runAtMs = acceptedMs }: StoredMessage): Promise<number> {
    if (this.#record === null) {
      const jobs = await this.#dependencies.store.shared?.find(id, 0).catch(() => null)
      return jobs?.[0]?.startedMs ?? runAtMs
    }
    this.#earlier ??= this.#record.readOthers().catch(() => null)
    const saved = [...((await this.#earlier)?.values() ?? [])]
    const known = saved.flatMap(({ starts }) => starts[id] ?? [])
    return known.length > 0
      ? Math.min(...known)
      : Math.max(runAtMs, ...saved.map(({ atMs }) => atMs))
  }

  async close(): Promise<void> {
    await this.#record?.close()
  }
}

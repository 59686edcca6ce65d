import type { JobRecords } from '@nodosum/kernel'
import { BoundedMap } from '@nodosum/kernel/internal'

/** More than can be running at once. A mark that outlives its job is evicted in time. */
const marksMax = 65_536
const markKeptMs = 30 * 86_400_000
const recordId = 'woken'

/**
 * The jobs for which `runNow` was called during their attempt. Claims and settlements ask only the memory. The records
 * are for the next process, because an attempt on another node outlives this one.
 */
export class SqliteWakeUps {
  /** Whether `load` has succeeded. */
  isLoaded = false
  readonly #ids = new BoundedMap<string, true>(marksMax)
  readonly #records: JobRecords

  constructor(records: JobRecords) {
    this.#records = records
  }

  async load(): Promise<void> {
    const marks = await this.#records.readAll(recordId, Date.now())
    if (!this.isLoaded) for (const { name } of marks) this.#ids.setNewest(name, true)
    this.isLoaded = true
  }

  has(id: string): boolean {
    return this.#ids.size > 0 && this.#ids.has(id)
  }

  /** Sets `isWoken` in the jobs that have a mark. */
  async marked<Job extends { readonly id: string }>(jobs: readonly Job[]): Promise<Job[]> {
    if (!this.isLoaded) await this.load()
    return jobs.map((job) => (this.has(job.id) ? { ...job, isWoken: true } : job))
  }

  add(id: string): Promise<void> {
    this.#ids.setNewest(id, true)
    return this.#write(id, Date.now() + markKeptMs)
  }

  delete(id: string): void {
    if (!this.has(id)) return
    this.#ids.delete(id)
    // A record that stays behind can only end one postponement early.
    this.#write(id, 0).catch(() => undefined)
  }

  #write(name: string, expiresMs: number): Promise<void> {
    return this.#records.write({ id: recordId, name, value: '', expiresMs }, true)
  }
}

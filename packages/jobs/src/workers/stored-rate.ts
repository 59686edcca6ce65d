import {
  isNodosumError,
  type JobRecords,
  type LockStore,
  NodosumError,
  type Scheduler,
} from '@nodosum/kernel'
import { parseRecord } from '../json-checks.ts'

/** A worker's recent starts in groups, each with the age of its last start at the time of the report. */
export type Starts = readonly (readonly [count: number, ageMs: number])[]

/** The spent permits by process, so that a later coordinator knows of the workers that have gone. */
export type Spent = readonly (readonly [
  process: string,
  spent: number,
  ageMs: number,
  starts?: Starts,
])[]

export type RateRegisters = Pick<LockStore, 'read' | 'write'>

/** Far beyond the longest period, because a nearly full store first evicts the records that expire soonest. */
const recordKeptMs = 400 * 86_400_000

/** Registers in a node's own store. They need no versions, because no other process writes them. */
export function recordRegisters(records: JobRecords, scheduler: Scheduler): RateRegisters {
  return {
    read: async (id) => {
      const [record] = await records.readAll(id, Math.floor(scheduler.wallMs()))
      return { version: 0, value: record ? new TextEncoder().encode(record.value) : null }
    },
    write: async (id, version, bytes) => {
      const value = new TextDecoder().decode(bytes)
      const expiresMs = Math.ceil(scheduler.wallMs()) + recordKeptMs
      await records
        .write({ id, name: 'starts', value, expiresMs }, true)
        .catch((error: unknown) => {
          // Only jobs that run can empty a full store.
          if (!isNodosumError(error, 'ERR_NODOSUM_STORE_FULL')) throw error
        })
      return version
    },
  }
}

/** A coordinator's copy of the spent permits in its store, where it outlives all workers. */
export class StoredRate {
  readonly #registers: RateRegisters
  readonly #key: string
  readonly #scheduler: Scheduler
  #version = 0
  #writing: Promise<unknown> = Promise.resolve()
  #queued: Promise<void> | null = null

  constructor(registers: RateRegisters, application: string, scheduler: Scheduler) {
    this.#registers = registers
    this.#key = `nodosum.rate/${application}`
    this.#scheduler = scheduler
  }

  async load(): Promise<Spent> {
    await this.#writing
    const { version, value } = await this.#registers.read(this.#key)
    this.#version = version
    if (value === null) return []
    const { atMs, spent } = parseRecord(new TextDecoder().decode(value))
    if (typeof atMs !== 'number' || !Array.isArray(spent)) return []
    const elapsedMs = Math.max(0, this.#scheduler.wallMs() - atMs)
    return (spent as Spent).map(([process, count, ageMs, starts = []]) => [
      process,
      count,
      ageMs + elapsedMs,
      starts,
    ])
  }

  /** Calls during a write share the next one. @throws `STORE_FAILED`, after which `load` must be called */
  save(current: () => Spent): Promise<void> {
    this.#queued ??= this.#writing.then(() => {
      this.#queued = null
      return this.#write(current())
    })
    this.#writing = this.#queued.catch(() => undefined)
    return this.#queued
  }

  async #write(spent: Spent): Promise<void> {
    const value = new TextEncoder().encode(
      JSON.stringify({ atMs: this.#scheduler.wallMs(), spent }),
    )
    const version = await this.#registers.write(this.#key, this.#version, value)
    if (version === null)
      throw new NodosumError(
        'ERR_NODOSUM_STORE_FAILED',
        `another coordinator has written ${this.#key}`,
      )
    this.#version = version
  }
}

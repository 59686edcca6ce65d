import { afterCoarse, type MessageStore, type Scheduler, type TimerHandle } from '@nodosum/kernel'
import { asciiJson, within } from '@nodosum/kernel/internal'

/** A process that is killed loses the changes of this interval, or of the record's spacing. */
export const saveIntervalMs = 2_000
/** A shutdown waits no longer than this for a database that hangs. */
const closeTimeoutMs = 1_000
/** It has no space, because the cleaner takes the value of `latest <cluster>` for a message id. */
const namePrefix = 'latest:'

export interface ProcessRecordDependencies {
  readonly store: MessageStore
  readonly scheduler: Scheduler
  /** Differs after each restart. */
  readonly processId: string
}

type Snapshot<Value> = () => { readonly value: Value; readonly keepMs: number }

/** Saves a value that should outlive this process as one job record, and reads those of the cluster's other processes. */
export class ProcessRecord<Value> {
  readonly #dependencies: ProcessRecordDependencies
  readonly #id: string
  readonly #snapshot: Snapshot<Value>
  readonly #spacingMs: number
  #savedMs = Number.NEGATIVE_INFINITY
  #timer: TimerHandle | null = null
  #saving: Promise<void> | null = null
  #isChanged = false
  #isClosed = false

  /** @param spacingMs the least time between two saves */
  constructor(
    kind: string,
    snapshot: Snapshot<Value>,
    dependencies: ProcessRecordDependencies,
    spacingMs = 0,
  ) {
    this.#dependencies = dependencies
    this.#id = `${kind} ${dependencies.store.records.cluster}`
    this.#snapshot = snapshot
    this.#spacingMs = spacingMs
  }

  changed(): void {
    if (this.#isClosed) return
    this.#isChanged = true
    if (this.#timer !== null) return
    const { scheduler } = this.#dependencies
    const delayMs = Math.max(saveIntervalMs, this.#savedMs + this.#spacingMs - scheduler.nowMs())
    this.#timer = afterCoarse(scheduler, delayMs, () => {
      this.#savedMs = scheduler.nowMs()
      this.#saving = this.#save().then(() => {
        this.#timer = null
        if (this.#isChanged) this.changed()
      })
    })
  }

  /** Returns the values by process id. */
  async readOthers(): Promise<Map<string, Value>> {
    const { store, scheduler, processId } = this.#dependencies
    const records = await store.records.readAll(this.#id, Math.floor(scheduler.wallMs()))
    const others = records.filter(({ name }) => name !== namePrefix + processId)
    return new Map(
      others.map(({ name, value }) => [name.slice(namePrefix.length), JSON.parse(value) as Value]),
    )
  }

  /** Saves the last changes. It never rejects. */
  async close(): Promise<void> {
    if (this.#isClosed) return
    this.#isClosed = true
    if (this.#timer === null) return
    this.#timer.cancel()
    const saved = Promise.resolve(this.#saving).then(() => this.#save())
    await within(this.#dependencies.scheduler, closeTimeoutMs, saved)
  }

  async #save(): Promise<void> {
    if (!this.#isChanged) return
    const { store, scheduler, processId } = this.#dependencies
    const name = namePrefix + processId
    this.#isChanged = false
    const { value, keepMs } = this.#snapshot()
    const expiresMs = Math.ceil(scheduler.wallMs() + keepMs)
    const record = { id: this.#id, name, value: asciiJson(JSON.stringify(value)), expiresMs }
    // The writes of the jobs themselves report a store that fails.
    await store.records.write(record, true).catch(() => {
      this.#isChanged = true
    })
  }
}

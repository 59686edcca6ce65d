import {
  type JobQueues,
  type MessageStore,
  NodosumError,
  type Random,
  type StoreSource,
} from '@nodosum/kernel'
import { memoryStore } from '@nodosum/store/memory'

/** Writes that a full disk rejects. */
export type Refusal = 'nothing' | 'new messages' | 'everything'

/** A pending write and its callbacks. */
interface Write {
  readonly onDisk: () => Promise<unknown>
  readonly done: (result: Promise<unknown>) => void
}

/** Maximum sync duration in milliseconds. */
const syncMaxMs = 8

/**
 * A node's messages on a simulated disk that outlives its processes. As in `@nodosum/store`, one transaction
 * commits while the next collects writes. A crash loses unsynced writes.
 */
export class SimulatedDisk implements StoreSource {
  refuses: Refusal = 'nothing'
  /** Called after a transaction is durable but before it is acknowledged. May kill the process. */
  onSync: () => void = () => undefined
  readonly after: (delayMs: number, run: () => void) => void
  readonly random: Random
  readonly #synced: StoreSource = memoryStore()
  #store: SimulatedStore | null = null

  constructor(after: (delayMs: number, run: () => void) => void, random: Random) {
    this.after = after
    this.random = random
  }

  async open(): Promise<MessageStore> {
    this.#store = new SimulatedStore(this, await this.#synced.open())
    return this.#store
  }

  /** Number of waiting or in-flight messages on the disk. */
  get pending(): number {
    return this.#store?.figures.pending ?? 0
  }

  /** Simulates a crash of the process or the machine. */
  losePower(): void {
    this.#store?.die()
  }
}

/** One process's handle to its disk. */
export class SimulatedStore implements MessageStore {
  readonly shared = null
  readonly transactions = null
  readonly queues: JobQueues
  readonly records: MessageStore['records']
  readonly newest: MessageStore['newest']
  readonly #disk: SimulatedDisk
  readonly #synced: MessageStore
  #gathering: Write[] = []
  #atWork: Write[] = []
  #isClosed = false
  #isDead = false
  #idle: (() => void) | null = null

  constructor(disk: SimulatedDisk, synced: MessageStore) {
    this.#disk = disk
    this.#synced = synced
    this.queues = { ...synced.queues, poll: (nowMs) => this.poll(nowMs) }
    this.records = {
      ...synced.records,
      write: (...given) => this.#write(() => synced.records.write(...given)),
    }
    this.newest = synced.newest
  }

  get figures(): MessageStore['figures'] {
    return this.#synced.figures
  }

  async append(message: Parameters<MessageStore['append']>[0]): Promise<number> {
    if (this.#disk.refuses === 'new messages') throw full()
    const own = { ...message, payload: Uint8Array.from(message.payload) }
    return await this.#write(() => this.#synced.append(own))
  }

  async appendAll(messages: Parameters<MessageStore['appendAll']>[0]): Promise<readonly number[]> {
    if (this.#disk.refuses === 'new messages') throw full()
    const own = messages.map((one) => ({ ...one, payload: Uint8Array.from(one.payload) }))
    return await this.#write(() => this.#synced.appendAll(own))
  }

  readonly claimForHandoff: MessageStore['claimForHandoff'] = (...given) =>
    this.#write(() => this.#synced.claimForHandoff(...given))

  readonly rewrite: MessageStore['rewrite'] = (...given) =>
    this.#write(() => this.#synced.rewrite(...given))

  readonly trimDeadLetters: MessageStore['trimDeadLetters'] = (...given) =>
    this.#write(() => this.#synced.trimDeadLetters(...given))

  readonly tallyGroup: MessageStore['tallyGroup'] = (...given) =>
    this.#write(() => this.#synced.tallyGroup(...given))

  readonly forgetKeys: MessageStore['forgetKeys'] = (...given) =>
    this.#write(() => this.#synced.forgetKeys(...given))

  countTables(): void {}

  due(wanted: Parameters<MessageStore['due']>[0]): ReturnType<MessageStore['due']> {
    return this.#write(() => this.#synced.due(wanted))
  }

  poll(nowMs: number): ReturnType<JobQueues['poll']> {
    return this.#write(() => this.#synced.queues.poll(nowMs))
  }

  settle(...given: Parameters<MessageStore['settle']>): Promise<boolean> {
    return this.#write(() => this.#synced.settle(...given))
  }

  readonly jobs: MessageStore['jobs'] = (...given) => this.#write(() => this.#synced.jobs(...given))

  deadLetters(
    ...given: Parameters<MessageStore['deadLetters']>
  ): ReturnType<MessageStore['deadLetters']> {
    return this.#write(() => this.#synced.deadLetters(...given))
  }

  payloadOf(position: number): Promise<Uint8Array | null> {
    return this.#write(() => this.#synced.payloadOf(position))
  }

  revive(...given: Parameters<MessageStore['revive']>): Promise<boolean> {
    return this.#write(() => this.#synced.revive(...given))
  }

  remove(positions: readonly number[]): Promise<number> {
    return this.#write(() => this.#synced.remove(positions))
  }

  purge(filter: Parameters<MessageStore['purge']>[0]): Promise<number> {
    return this.#write(() => this.#synced.purge(filter))
  }

  fingerprintOf(
    ...given: Parameters<MessageStore['fingerprintOf']>
  ): ReturnType<MessageStore['fingerprintOf']> {
    return this.#write(() => this.#synced.fingerprintOf(...given))
  }

  recordKey(
    ...given: Parameters<MessageStore['recordKey']>
  ): ReturnType<MessageStore['recordKey']> {
    return this.#write(() => this.#synced.recordKey(...given))
  }

  backUp(path: string): Promise<void> {
    return this.#synced.backUp(path)
  }

  async close(): Promise<void> {
    this.#isClosed = true
    if (this.#atWork.length > 0) {
      await new Promise<void>((resolve) => {
        this.#idle = resolve
      })
    }
    if (!this.#isDead) await this.#synced.close()
  }

  /** Simulates a crash: the current transaction is either fully written or lost. */
  die(): void {
    if (this.#isDead) return
    this.#isDead = true
    const isThere = this.#disk.random.integer(0, 1) === 0
    for (const { onDisk } of isThere ? this.#atWork : []) void onDisk().catch(() => undefined)
    this.#settle([...this.#atWork, ...this.#gathering.splice(0)])
  }

  async #write<Result>(onDisk: () => Promise<Result>): Promise<Result> {
    if (this.#isClosed || this.#isDead) throw closed()
    if (this.#disk.refuses === 'everything') throw full()
    return await new Promise<Result>((resolve) => {
      const done = (result: Promise<unknown>): void => resolve(result as Promise<Result>)
      this.#gathering.push({ onDisk, done })
      this.#begin()
    })
  }

  #begin(): void {
    if (this.#atWork.length > 0 || this.#gathering.length === 0) return
    this.#atWork = this.#gathering.splice(0)
    const syncMs = this.#disk.random.integer(0, syncMaxMs)
    this.#disk.after(syncMs, () => {
      if (this.#isDead) return
      const work = this.#atWork
      const results = work.map(({ onDisk }) => onDisk())
      this.#atWork = []
      this.#disk.onSync()
      this.#settle(work, results)
      this.#begin()
    })
  }

  /** After a crash, every write fails with the shutdown error. */
  #settle(work: readonly Write[], results: readonly Promise<unknown>[] = []): void {
    for (const [index, { done }] of work.entries()) {
      const result = results[index]
      // A rejection in a killed process must not count as unhandled.
      result?.catch(() => undefined)
      done(this.#isDead || result === undefined ? Promise.reject(closed()) : result)
    }
    this.#atWork = this.#isDead ? [] : this.#atWork
    if (this.#gathering.length === 0) this.#idle?.()
  }
}

function closed(): NodosumError {
  return new NodosumError('ERR_NODOSUM_SHUT_DOWN', 'the store is closed')
}

function full(): NodosumError {
  return new NodosumError('ERR_NODOSUM_STORE_FULL', 'the disk is full')
}

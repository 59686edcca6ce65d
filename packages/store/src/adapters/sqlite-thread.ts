import { Worker } from 'node:worker_threads'
import { BoundedQueue, type TableSizes } from '@nodosum/kernel'
import { openDiskReserve } from './disk-reserve.ts'
import {
  type Operation,
  type SqliteFailure,
  type SqliteReply,
  type SqliteRequest,
  type SqliteResult,
  type SqliteWorkerData,
  type SqlValue,
  serveSqlite,
} from './sqlite-worker.ts'

/** Most statements and bytes of one transaction. */
const batchMax = 4_096
const batchBytesMax = 4_194_304

/** So many do not wait for others that may come in this turn of the event loop. */
const largeBatch = 256

/** Most statements that wait for a transaction. */
const waitingMax = 1_048_576

/** What a statement takes beside its payload, roughly. */
const statementBytes = 512

interface Waiting {
  readonly operation: Operation
  readonly bytes: number
  readonly resolve: (result: SqliteResult) => void
  readonly reject: (error: Error) => void
}

/** What SQLite, or its thread, refuses. */
export class SqliteError extends Error {
  /** The result code without its details, such as 13 for a full disk. */
  readonly number: number

  constructor({ number, message }: SqliteFailure) {
    super(message)
    this.number = number & 0xff
  }
}

/**
 * A database behind a thread of its own. One transaction is at work while the next one gathers, so that
 * many writers share one wait for the disk.
 */
export class SqliteThread {
  readonly #worker: Worker
  readonly #waiting: BoundedQueue<Waiting> = new BoundedQueue(waitingMax)
  #working: readonly Waiting[] = []
  /** What the last reply has measured. */
  measured = 0
  /** Whether the disk was nearly full at the last reply. Known only with `needReserve`. */
  isDiskLow = false
  #waitingBytes = 0
  #isStarting = false
  #backup: PromiseWithResolvers<void> | null = null
  #failure: Error | null = null
  #isLost = false
  #closing: PromiseWithResolvers<void> | null = null

  private constructor(worker: Worker) {
    this.#worker = worker
    worker.on('message', (reply: SqliteReply) => this.#replied(reply))
    worker.on('error', (error: Error) => this.#failed(error))
    worker.on('exit', () => this.#failed(new Error('the thread of the store has ended')))
  }

  /** @throws `SqliteError` */
  static async open(workerData: SqliteWorkerData): Promise<SqliteThread> {
    const worker = new Worker(`(${serveSqlite})(${openDiskReserve})`, {
      eval: true,
      workerData,
      // Node 22 calls its SQLite experimental, on the standard error of its user.
      execArgv: ['--disable-warning=ExperimentalWarning'],
    })
    const reply = await new Promise<SqliteReply>((resolve, reject) => {
      worker.once('message', resolve)
      worker.once('error', reject)
      worker.once('exit', () => reject(new Error('the thread of the store did not start')))
    })
    if (reply.kind === 'opened' && reply.failure !== null) throw new SqliteError(reply.failure)
    return new SqliteThread(worker)
  }

  /** What waits and is being written, with what it takes beside payloads. */
  get waitingBytes(): number {
    return this.#waitingBytes
  }

  /** Whether the thread has ended by itself. What it had not confirmed may be on disk or not. */
  get isLost(): boolean {
    return this.#isLost
  }

  countTables(tables: TableSizes): void {
    tables.add('waiting_statements', this.#waiting)
  }

  /**
   * Runs a statement in the next transaction. Resolves when that is on disk.
   *
   * @param payloadBytes how much of it is payload
   * @throws `SqliteError`, and what ended the thread
   */
  run(operation: Operation, payloadBytes = 0): Promise<SqliteResult> {
    return new Promise((resolve, reject) => {
      if (this.#failure !== null) return reject(this.#failure)
      const bytes = payloadBytes + statementBytes
      if (!this.#waiting.offer({ operation, bytes, resolve, reject })) {
        return reject(new Error('too many statements wait for the disk'))
      }
      this.#waitingBytes += bytes
      if (this.#working.length === 0) this.#gather()
    })
  }

  /** Runs a statement that may not be in a transaction. To be awaited before anything else runs. */
  async runAlone(...operation: Operation): Promise<SqliteResult> {
    return await new Promise((resolve, reject) => {
      if (this.#failure !== null) return reject(this.#failure)
      this.#working = [{ operation, bytes: 0, resolve, reject }]
      this.#worker.postMessage(requestFor([operation], false))
    })
  }

  /** Copies the database to a new file. */
  async backUp(path: string): Promise<void> {
    while (this.#backup !== null) await this.#backup.promise.catch(() => undefined)
    if (this.#failure !== null) throw this.#failure
    this.#backup = Promise.withResolvers()
    this.#post({ kind: 'backUp', path })
    await this.#backup.promise
  }

  /** Resolves when everything that was asked for is done and the file is closed. */
  async close(reason: Error): Promise<void> {
    if (this.#closing === null) {
      this.#closing = Promise.withResolvers()
      if (this.#failure !== null) this.#closing.resolve()
      this.#failure ??= reason
      if (this.#working.length === 0) this.#gather()
    }
    await this.#closing.promise
    await this.#worker.terminate()
  }

  #post(request: SqliteRequest): void {
    this.#worker.postMessage(request)
  }

  /**
   * Begins a transaction at the end of this turn of the event loop: whoever was just told of the last one
   * may write again, and then shares this one.
   */
  #gather(): void {
    if (this.#isStarting) return
    this.#isStarting = true
    setImmediate(() => {
      this.#isStarting = false
      if (this.#working.length === 0) this.#next()
    })
  }

  #next(): void {
    const batch: Waiting[] = []
    let bytes = 0
    while (batch.length < batchMax && bytes < batchBytesMax) {
      const next = this.#waiting.poll()
      if (next === undefined) break
      batch.push(next)
      bytes += next.bytes
    }
    this.#working = batch
    if (batch.length > 0) {
      const request = requestFor(
        batch.map(({ operation }) => operation),
        true,
      )
      this.#worker.postMessage(request, [request.payloads.buffer])
    } else if (this.#closing !== null && this.#backup === null) this.#post({ kind: 'close' })
  }

  #replied(reply: SqliteReply): void {
    if (reply.kind === 'closed') return this.#closing?.resolve()
    if (reply.kind === 'backUp') {
      const { failure } = reply
      const backup = this.#backup
      this.#backup = null
      if (failure === null) backup?.resolve()
      else backup?.reject(new SqliteError(failure))
      if (this.#closing !== null && this.#working.length === 0) this.#gather()
      return
    }
    if (reply.kind !== 'run') return
    this.measured = reply.measured
    this.isDiskLow = reply.isDiskLow
    const done = this.#working
    // Before anybody is told, because they may ask for more.
    for (const { bytes } of done) this.#waitingBytes -= bytes
    this.#working = []
    if (this.#waiting.size >= largeBatch) this.#next()
    else this.#gather()
    for (const [index, { resolve, reject }] of done.entries()) {
      const result = reply.results[index] as SqliteResult
      if (typeof result === 'object' && 'failure' in result) reject(new SqliteError(result.failure))
      else resolve(result)
    }
  }

  /** The thread is gone, and with it everything that was not confirmed. */
  #failed(error: Error): void {
    this.#isLost = this.#closing === null
    this.#failure ??= error
    const lost = this.#working
    this.#working = []
    for (const { reject } of lost) reject(error)
    for (let next = this.#waiting.poll(); next !== undefined; next = this.#waiting.poll()) {
      next.reject(error)
    }
    this.#waitingBytes = 0
    this.#backup?.reject(error)
    this.#backup = null
    this.#closing?.resolve()
  }
}

function requestFor(operations: readonly Operation[], isTransaction: boolean) {
  const values: SqlValue[] = []
  const places: number[] = []
  const found: Uint8Array[] = []
  let end = 0
  for (const operation of operations) {
    values.push(operation[0], operation.length - 1)
    for (let index = 1; index < operation.length; index += 1) {
      const value = operation[index] as SqlValue
      if (value instanceof Uint8Array) {
        found.push(value)
        end += value.length
        places.push(values.length, end)
        values.push(null)
      } else values.push(value)
    }
  }
  const payloads = new Uint8Array(end)
  for (const [index, payload] of found.entries()) {
    payloads.set(payload, (places[index * 2 + 1] as number) - payload.length)
  }
  const request = { kind: 'run', values, payloads, places, isTransaction } as const
  return request satisfies SqliteRequest
}

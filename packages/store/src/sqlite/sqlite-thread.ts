import { Worker } from 'node:worker_threads'
import { BoundedQueue } from '@nodosum/kernel'
import type { TableSizes } from '@nodosum/kernel/internal'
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

/** Maximum number of statements, and of bytes, per transaction. */
const batchMax = 4_096
const batchBytesMax = 4_194_304

/** A batch of this size starts immediately instead of waiting for the end of the event loop turn. */
const largeBatch = 256

/**
 * An idle worker gets a transaction's statements in parts of this size, and runs them while the main thread
 * prepares the rest (12 % in benchmark `h2-stored-64`).
 */
const partSize = 16

/** Maximum number of queued statements. */
const waitingMax = 1_048_576

/** Estimated memory per statement, excluding its payload. */
const statementBytes = 512

interface QueuedStatement {
  readonly operation: Operation
  readonly bytes: number
  readonly resolve: (result: SqliteResult) => void
  readonly reject: (error: Error) => void
}

/** An error from SQLite or its worker thread. */
export class SqliteError extends Error {
  /** The primary SQLite result code, such as 13 for a full disk. */
  readonly number: number

  constructor({ number, message }: SqliteFailure) {
    super(message)
    this.number = number & 0xff
  }
}

/**
 * A SQLite database in a worker thread, with group commit: while one transaction runs, new statements queue
 * for the next, so that many writers share one fsync.
 */
export class SqliteThread {
  readonly #worker: Worker
  readonly #waiting: BoundedQueue<QueuedStatement> = new BoundedQueue(waitingMax)
  readonly #isExclusive: boolean
  /** The statements that the worker has received. */
  #running: QueuedStatement[] = []
  #runningBytes = 0
  #awaitsReply = false
  /** The latest result of the `measure` query. */
  measured = 0
  /** Whether the disk was nearly full at the last reply. Always false without `needReserve`. */
  isDiskLow = false
  /** Bytes of queued and running statements, including per-statement overhead. */
  waitingBytes = 0
  /** Whether the worker exited unexpectedly. Its unconfirmed writes may or may not be on disk. */
  isLost = false
  #isScheduled = false
  #backup: PromiseWithResolvers<void> | null = null
  #failure: Error | null = null
  #closing: PromiseWithResolvers<void> | null = null

  private constructor(worker: Worker, isExclusive: boolean) {
    this.#isExclusive = isExclusive
    this.#worker = worker
    worker.on('message', (reply: SqliteReply) => this.#onReply(reply))
    worker.on('error', (error: Error) => this.#onFailure(error))
    worker.on('exit', () => this.#onFailure(new Error('the SQLite worker thread exited')))
  }

  /** @throws `SqliteError` */
  static async open(workerData: SqliteWorkerData): Promise<SqliteThread> {
    const worker = new Worker(`(${serveSqlite})(${openDiskReserve})`, {
      eval: true,
      workerData,
      // The application's flags, such as `--input-type` and `--import`, are not meant for this thread.
      execArgv: [],
    })
    const reply = await new Promise<SqliteReply>((resolve, reject) => {
      worker.once('message', resolve)
      worker.once('error', reject)
      worker.once('exit', () => reject(new Error('the SQLite worker thread failed to start')))
    })
    if (reply.kind === 'opened' && reply.failure !== null) throw new SqliteError(reply.failure)
    return new SqliteThread(worker, workerData.isExclusive === true)
  }

  countTables(tables: Pick<TableSizes, 'add'>): void {
    tables.add('waiting_statements', this.#waiting)
  }

  /**
   * Runs a statement in the next transaction. Resolves when that transaction is on disk.
   *
   * @param payloadBytes size of the payload among its parameters
   * @throws `SqliteError`, or the error that ended the worker
   */
  run(operation: Operation, payloadBytes = 0): Promise<SqliteResult> {
    return new Promise((resolve, reject) => {
      if (this.#failure !== null) return reject(this.#failure)
      // The worker would take it for a repeat of the previous statement's parameter.
      if ((operation as readonly unknown[]).includes(undefined)) {
        const message = `${operation[0]}: cannot bind undefined; use null`
        return reject(new SqliteError({ number: 0, message }))
      }
      const bytes = payloadBytes + statementBytes
      if (!this.#waiting.offer({ operation, bytes, resolve, reject })) {
        return reject(new Error('the SQLite statement queue is full'))
      }
      this.waitingBytes += bytes
      if (!this.#awaitsReply) this.#scheduleBatch()
    })
  }

  /** Runs a statement outside a transaction. Await it before running anything else. */
  async runAlone(...operation: Operation): Promise<SqliteResult> {
    return await new Promise((resolve, reject) => {
      if (this.#failure !== null) return reject(this.#failure)
      this.#running = [{ operation, bytes: 0, resolve, reject }]
      this.#awaitsReply = true
      this.#worker.postMessage(requestFor([operation], false, false))
    })
  }

  /** Copies the database to a new file. */
  async backUp(path: string): Promise<void> {
    while (this.#backup !== null) await this.#backup.promise.catch(() => undefined)
    if (this.#failure !== null) throw this.#failure
    this.#backup = Promise.withResolvers()
    if (!this.#awaitsReply) this.#commit()
    this.#post({ kind: 'backUp', path })
    await this.#backup.promise
  }

  /** Resolves when all queued work is done and the file is closed. */
  async close(reason: Error): Promise<void> {
    if (this.#closing === null) {
      this.#closing = Promise.withResolvers()
      if (this.#failure !== null) this.#closing.resolve()
      this.#failure ??= reason
      if (!this.#awaitsReply) this.#scheduleBatch()
    }
    await this.#closing.promise
    await this.#worker.terminate()
  }

  #post(request: SqliteRequest): void {
    this.#worker.postMessage(request)
  }

  /** Commits a transaction at the end of this event loop turn, so that follow-up writes can join it. */
  #scheduleBatch(): void {
    // A backup advances only between transactions.
    if (this.#waiting.size >= partSize && this.#isExclusive && this.#backup === null)
      this.#send(true)
    if (this.#isScheduled) return
    this.#isScheduled = true
    setImmediate(() => {
      this.#isScheduled = false
      if (!this.#awaitsReply) this.#commit()
    })
  }

  #commit(): void {
    if (this.#running.length + this.#waiting.size > 0) this.#send(false)
    else if (this.#closing !== null && this.#backup === null) this.#post({ kind: 'close' })
  }

  /** Adds waiting statements to the transaction. Without `hasMore`, it then commits. */
  #send(hasMore: boolean): void {
    const operations: Operation[] = []
    while (this.#running.length < batchMax && this.#runningBytes < batchBytesMax) {
      const next = this.#waiting.poll()
      if (next === undefined) break
      this.#running.push(next)
      this.#runningBytes += next.bytes
      operations.push(next.operation)
    }
    if (hasMore && operations.length === 0) return
    this.#awaitsReply = !hasMore
    const request = requestFor(operations, true, hasMore)
    this.#worker.postMessage(request, [request.payloads.buffer])
  }

  #onReply(reply: SqliteReply): void {
    if (reply.kind === 'closed') return this.#closing?.resolve()
    if (reply.kind === 'backUp') {
      const { failure } = reply
      const backup = this.#backup
      this.#backup = null
      if (failure === null) backup?.resolve()
      else backup?.reject(new SqliteError(failure))
      if (this.#closing !== null && !this.#awaitsReply) this.#scheduleBatch()
      return
    }
    if (reply.kind !== 'run') return
    this.measured = reply.measured
    this.isDiskLow = reply.isDiskLow
    const done = this.#running
    // Free the capacity before resolving, because the callers may write again.
    this.waitingBytes -= this.#runningBytes
    this.#running = []
    this.#runningBytes = 0
    this.#awaitsReply = false
    if (this.#waiting.size >= largeBatch) this.#commit()
    else this.#scheduleBatch()
    for (const [index, { resolve, reject }] of done.entries()) {
      const result = reply.results[index] as SqliteResult
      if (typeof result === 'object' && 'failure' in result) reject(new SqliteError(result.failure))
      else resolve(result)
    }
  }

  /** Rejects all outstanding work after the worker has exited. */
  #onFailure(error: Error): void {
    this.isLost = this.#closing === null
    this.#failure ??= error
    for (const { reject } of [...this.#running, ...this.#waiting.clear()]) reject(error)
    this.#running = []
    this.#runningBytes = 0
    this.waitingBytes = 0
    this.#backup?.reject(error)
    this.#backup = null
    this.#closing?.resolve()
  }
}

/** Runs a statement outside a transaction, and returns the first column of its first row. */
export async function queryValue(
  thread: SqliteThread,
  name: string,
): Promise<SqlValue | undefined> {
  const rows = await thread.runAlone(name)
  return Array.isArray(rows) ? Object.values<SqlValue>(rows[0] ?? {})[0] : undefined
}

function requestFor(operations: readonly Operation[], isTransaction: boolean, hasMore: boolean) {
  const values: (SqlValue | undefined)[] = []
  const offsets: number[] = []
  const found: Uint8Array[] = []
  let end = 0
  let previous: readonly SqlValue[] = []
  for (const operation of operations) {
    values.push(operation[0] === previous[0] ? undefined : operation[0], operation.length - 1)
    for (let index = 1; index < operation.length; index += 1) {
      const value = operation[index] as SqlValue
      if (value instanceof Uint8Array) {
        found.push(value)
        end += value.length
        offsets.push(values.length, end)
        values.push(null)
      } else values.push(value === previous[index] ? undefined : value)
    }
    previous = operation
  }
  const payloads = new Uint8Array(end)
  for (const [index, payload] of found.entries()) {
    payloads.set(payload, (offsets[index * 2 + 1] as number) - payload.length)
  }
  const request = { kind: 'run', values, payloads, offsets, isTransaction, hasMore } as const
  return request satisfies SqliteRequest
}

import type {
  DeadLetter,
  DeadLetterFilter,
  HandledKey,
  MessageStore,
  MessageToStore,
  Settlement,
  StoredMessage,
  StoreFigures,
  TableSizes,
} from '@nodosum/kernel'
import { NodosumError } from '@nodosum/kernel'
import type { StoreOptions } from '../options.ts'
import {
  appendOperation,
  deadLetterOf,
  filterValues,
  messageOf,
  type StatementName,
} from './message-table.ts'
import { storeError } from './sqlite-errors.ts'
import type { SqliteThread } from './sqlite-thread.ts'
import type { Operation, SqliteResult, SqlValue } from './sqlite-worker.ts'

type Rows = readonly Readonly<Record<string, SqlValue>>[]

/** What was in the file when it was opened. */
export interface OpenedTable {
  readonly pending: number
  readonly dead: number
  /** The highest position. */
  readonly last: number
}

/** A thread that has the file open. */
export interface OpenedFile {
  readonly thread: SqliteThread
  readonly table: OpenedTable
}

/** After a thread that could not be started, the next one is tried no sooner. */
const startAgainMs = 1_000

/** Messages in a file of SQLite, which belongs to one process at a time. */
export class SqliteStore implements MessageStore {
  /** Why the previous file was put aside; null if it was not. */
  readonly problem: NodosumError | null
  readonly leaseMs = null
  #thread: SqliteThread
  readonly #reopen: () => Promise<OpenedFile>
  /** The start of another thread, while it goes on and for a moment after it has failed. */
  #starting: Promise<void> | null = null
  #restarts = 0
  readonly #path: string
  readonly #options: StoreOptions
  #last: number
  #pending: number
  #dead: number
  #isClosed = false
  #keys: Promise<unknown> | null = null

  constructor(file: {
    readonly path: string
    readonly options: StoreOptions
    readonly problem: NodosumError | null
    readonly opened: OpenedFile
    readonly reopen: () => Promise<OpenedFile>
  }) {
    const { thread, table } = file.opened
    this.#thread = thread
    this.#reopen = file.reopen
    this.#path = file.path
    this.#options = file.options
    this.problem = file.problem
    this.#last = table.last
    this.#pending = table.pending
    this.#dead = table.dead
  }

  get figures(): StoreFigures {
    return {
      pending: this.#pending,
      dead: this.#dead,
      bytes: this.#thread.measured,
      bytesMax: this.#options.bytesMax,
      restarts: this.#restarts,
    }
  }

  countTables(tables: TableSizes): void {
    this.#thread.countTables(tables)
  }

  append(message: MessageToStore): Promise<number> {
    const { waitingBytesMax } = this.#options
    if (this.#thread.waitingBytes >= waitingBytesMax) {
      const text = `${this.#path} takes no more messages at a time (layers.store.waitingBytesMax is ${waitingBytesMax})`
      const details = { option: 'layers.store.waitingBytesMax', limit: waitingBytesMax }
      return Promise.reject(new NodosumError('ERR_NODOSUM_LIMIT_PENDING', text, { details }))
    }
    this.#last += 1
    const position = this.#last
    return this.#ask(appendOperation(position, message), message.payload.length, (added) => {
      // None, if a thread wrote it before it ended: then the next thread has counted it.
      this.#pending += added as number
      return position
    })
  }

  async due(wanted: {
    readonly nowMs: number
    readonly untilMs: number
    readonly limit: number
    readonly bytesMax: number
  }): Promise<readonly StoredMessage[]> {
    const { nowMs, untilMs, limit, bytesMax } = wanted
    const times = [Math.round(untilMs), Math.round(nowMs)]
    const rows = (await this.#run('due', [...times, limit, bytesMax])) as Rows
    const messages: StoredMessage[] = []
    for (const row of rows) {
      const message = messageOf(row)
      if (message !== null) messages.push(message)
      else await this.#putAside(row.position as number, nowMs)
    }
    return messages.sort((one, other) => one.position - other.position)
  }

  settle(position: number, settlement: Settlement): Promise<boolean> {
    if (settlement.kind !== 'delivered') return this.#keepFailures(position, settlement)
    return this.#ask(['delivered', position], 0, this.#deleted)
  }

  readonly #deleted = (changed: SqliteResult): boolean => {
    this.#pending -= changed as number
    return changed !== 0
  }

  async #keepFailures(
    position: number,
    settlement: Exclude<Settlement, { readonly kind: 'delivered' }>,
  ): Promise<boolean> {
    const failures = JSON.stringify(settlement.failures)
    if (settlement.kind === 'postponed') {
      const { dueMs, attempts } = settlement
      const values = [Math.round(dueMs), attempts, failures, position]
      return ((await this.#run('postponed', values)) as number) > 0
    }
    const { diedMs, reason } = settlement
    const values = [Math.round(diedMs), reason, failures, position]
    const changed = (await this.#run('dead', values)) as number
    this.#pending -= changed
    this.#dead += changed
    return changed > 0
  }

  async fingerprintOf(application: string, key: string, sinceMs: number): Promise<string | null> {
    await this.#haveKeys()
    const [row] = (await this.#run('fingerprint', [application, key, Math.round(sinceMs)])) as Rows
    return row === undefined ? null : (row.fingerprint as string)
  }

  async recordKey(
    { application, key, fingerprint }: HandledKey,
    times: { readonly nowMs: number; readonly sinceMs: number },
  ): Promise<string | null> {
    await this.#haveKeys()
    const [nowMs, sinceMs] = [Math.round(times.nowMs), Math.round(times.sinceMs)]
    const [rows] = await Promise.all([
      this.#run('recordKey', [application, key, fingerprint, nowMs, sinceMs]),
      this.#run('forgetKeys', [sinceMs]),
    ])
    return (rows as Rows).length > 0 ? null : await this.fingerprintOf(application, key, sinceMs)
  }

  async deadLetters(
    filter: DeadLetterFilter,
    { after, limit }: { readonly after: number; readonly limit: number },
  ): Promise<readonly DeadLetter[]> {
    const rows = await this.#run('list', [...filterValues(filter), after, limit])
    return (rows as Rows).map(deadLetterOf)
  }

  async payloadOf(position: number): Promise<Uint8Array | null> {
    const [row] = (await this.#run('payload', [position])) as Rows
    return row === undefined ? null : (row.payload as Uint8Array)
  }

  async revive(position: number, dueMs: number, expiresMs: number): Promise<boolean> {
    const values = [Math.round(dueMs), Math.round(expiresMs), position]
    const changed = (await this.#run('revive', values)) as number
    this.#pending += changed
    this.#dead -= changed
    return changed > 0
  }

  async purge(filter: DeadLetterFilter): Promise<number> {
    const { beforeMs, ...others } = filter
    const isOnlyByTime = Object.values(others).every((value) => value === undefined)
    return beforeMs !== undefined && isOnlyByTime
      ? await this.#delete('purgeOld', [beforeMs])
      : await this.#delete('purge', filterValues(filter))
  }

  async remove(positions: readonly number[]): Promise<number> {
    return await this.#delete('remove', [JSON.stringify(positions)])
  }

  async backUp(path: string): Promise<void> {
    try {
      await this.#thread.backUp(path)
    } catch (error) {
      throw storeError(path, error)
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#thread.close(closed(this.#path))
  }

  async #delete(statement: StatementName, values: readonly SqlValue[]): Promise<number> {
    const changed = (await this.#run(statement, values)) as number
    this.#dead -= changed
    return changed
  }

  #run(statement: StatementName, values: readonly SqlValue[]): Promise<SqliteResult> {
    return this.#ask([statement, ...values], 0, (result) => result)
  }

  /** Each message passes here twice. So it is no async function, and reads the result without another promise. */
  #ask<Result>(
    operation: Operation,
    payloadBytes: number,
    read: (result: SqliteResult) => Result,
    isRepeat = false,
  ): Promise<Result> {
    if (this.#isClosed) return Promise.reject(closed(this.#path))
    const thread = this.#thread
    if (thread.isLost) {
      return this.#replace(thread).then(() => this.#ask(operation, payloadBytes, read, isRepeat))
    }
    return thread.run(operation, payloadBytes).then(read, (error: unknown) => {
      // Whoever sends would not know whether the message is stored. The same position takes it only once.
      const isInDoubt = operation[0] === 'append' && thread.isLost && !this.#isClosed
      if (!isInDoubt || isRepeat) throw storeError(this.#path, error)
      return this.#replace(thread).then(() => this.#ask(operation, payloadBytes, read, true))
    })
  }

  /** Resolves when another thread has taken the place of a lost one. */
  async #replace(lost: SqliteThread): Promise<void> {
    try {
      if (this.#thread === lost) await this.#restart()
    } catch (error) {
      throw storeError(this.#path, error)
    }
  }

  /** Opens the file again. What nobody has confirmed to be delivered is due again. */
  #restart(): Promise<void> {
    this.#starting ??= this.#reopen().then(
      ({ thread, table }) => {
        this.#starting = null
        if (this.#isClosed) return thread.close(closed(this.#path))
        this.#thread = thread
        this.#restarts += 1
        this.#pending = table.pending
        this.#dead = table.dead
        this.#last = Math.max(this.#last, table.last)
      },
      (error: unknown) => {
        setTimeout(() => {
          this.#starting = null
        }, startAgainMs).unref()
        throw error
      },
    )
    return this.#starting
  }

  /** Creates the table of keys. A full disk may refuse that, and take it later. */
  async #haveKeys(): Promise<void> {
    this.#keys ??= Promise.all([this.#run('createKeys', []), this.#run('createHandled', [])])
    try {
      await this.#keys
    } catch (error) {
      this.#keys = null
      throw error
    }
  }

  /** The disk has changed a message: somebody has to look at it. */
  async #putAside(position: number, diedMs: number): Promise<void> {
    const message = 'the message on disk is not what was written'
    const failures = [{ atMs: Math.round(diedMs), code: 'ERR_NODOSUM_STORE_CORRUPT', message }]
    await this.settle(position, {
      kind: 'dead',
      diedMs,
      reason: 'ERR_NODOSUM_STORE_CORRUPT',
      failures,
    })
  }
}

function closed(path: string): NodosumError {
  return new NodosumError('ERR_NODOSUM_SHUT_DOWN', `${path} is closed`)
}

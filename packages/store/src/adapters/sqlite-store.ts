import type {
  DeadLetter,
  DeadLetterFilter,
  FailedDelivery,
  HandledKey,
  MessageStore,
  MessageToStore,
  Settlement,
  StoredMessage,
  StoreFigures,
  TableSizes,
} from '@nodosum/kernel'
import { isNodosumError, NodosumError } from '@nodosum/kernel'
import type { StoreOptions } from '../options.ts'
import { type FailedSettlement, minimalHistory, shortenHistory } from './failure-history.ts'
import {
  appendOperation,
  deadLetterOf,
  filterValues,
  messageOf,
  type StatementName,
} from './message-table.ts'
import { changeAllRows, runWithinSpace } from './row-batches.ts'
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
  /** Makes due what the previous process had claimed. Null once done; a full disk may have prevented it. */
  readonly releaseClaims: (() => Promise<unknown>) | null
}

/** After a thread that could not be started, the next one is tried no sooner. */
const startAgainMs = 1_000

/**
 * `bytesMax` rejects only new messages, because delivering the stored ones writes too. These multiples of it bound
 * that growth: above the first, failure histories are shortened; above the second, idempotency keys are rejected.
 */
const fullHistoryShare = 1.25
const keysShare = 1.5

/** A row can leave up to half of its page unused. */
const pageWasteFactor = 2

/** Expired keys that each new key deletes: they never pile up, and no call waits for many. */
const keysForgottenPerKey = 4

/** Messages in a file of SQLite, which belongs to one process at a time. */
export class SqliteStore implements MessageStore {
  /** Why the previous file was put aside; null if it was not. */
  readonly problem: NodosumError | null
  readonly leaseMs = null
  #thread: SqliteThread
  #releaseClaims: OpenedFile['releaseClaims']
  readonly #reopen: () => Promise<OpenedFile>
  /** The start of another thread, while it goes on and for a moment after it has failed. */
  #starting: Promise<void> | null = null
  #restarts = 0
  readonly #path: string
  readonly #options: StoreOptions
  #last: number
  #pending: number
  #dead: number
  /** Failure histories on their way to the disk. */
  #waitingHistoryBytes = 0
  #isClosed = false
  #keys: Promise<unknown> | null = null

  constructor(file: {
    readonly path: string
    readonly options: StoreOptions
    readonly problem: NodosumError | null
    readonly opened: OpenedFile
    readonly reopen: () => Promise<OpenedFile>
  }) {
    const { thread, table, releaseClaims } = file.opened
    this.#releaseClaims = releaseClaims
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
    const { bytesMax, waitingBytesMax } = this.#options
    if (this.#thread.waitingBytes >= waitingBytesMax) {
      const text = `${this.#path} takes no more messages at a time (layers.store.waitingBytesMax is ${waitingBytesMax})`
      const details = { option: 'layers.store.waitingBytesMax', limit: waitingBytesMax }
      return Promise.reject(new NodosumError('ERR_NODOSUM_LIMIT_PENDING', text, { details }))
    }
    this.#last += 1
    const position = this.#last
    const bytes = message.payload.length + message.envelope.length
    let operation = appendOperation(position, message)
    if (message.isReplacement === true) operation = unlimited(operation)
    else if (this.#projectedBytes(bytes) > bytesMax) {
      // Near the limit only the thread knows whether the message fits.
      operation = ['appendIfFits', ...operation.slice(1), bytesMax - bytes]
    }
    return this.#ask(operation, bytes, (added, [statement]) => {
      if (added === 0 && statement === 'appendIfFits')
        throw this.#full(`a message of ${bytes} bytes`)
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
    if (this.#releaseClaims !== null) await this.#finishOpening()
    const [rows] = await runWithinSpace(limit, (most) =>
      this.#run('due', [...times, most, bytesMax]),
    )
    const messages: StoredMessage[] = []
    for (const row of rows as Rows) {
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

  async #keepFailures(position: number, settlement: FailedSettlement): Promise<boolean> {
    const failures = JSON.stringify(this.#historyOf(settlement))
    this.#waitingHistoryBytes += failures.length
    try {
      return await this.#writeFailures(position, settlement, failures)
    } catch (error) {
      if (!isNodosumError(error, 'ERR_NODOSUM_STORE_FULL')) throw error
      const minimal = JSON.stringify(minimalHistory(settlement))
      return await this.#writeFailures(position, settlement, minimal)
    } finally {
      this.#waitingHistoryBytes -= failures.length
    }
  }

  #historyOf(settlement: FailedSettlement): readonly FailedDelivery[] {
    if (this.#thread.isDiskLow) return minimalHistory(settlement)
    const { failures, kind } = settlement
    const bytes = this.#thread.measured + this.#waitingHistoryBytes
    const isOverLimit = bytes > this.#options.bytesMax * fullHistoryShare
    return isOverLimit ? shortenHistory(failures, kind === 'dead') : failures
  }

  async #writeFailures(
    position: number,
    settlement: FailedSettlement,
    failures: string,
  ): Promise<boolean> {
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
    if (this.#thread.measured > this.#options.bytesMax * keysShare) {
      const known = await this.fingerprintOf(application, key, sinceMs)
      if (known === null) throw this.#full('an idempotency key')
      return known
    }
    const [rows] = await Promise.all([
      this.#run('recordKey', [application, key, fingerprint, nowMs, sinceMs]),
      this.#run('forgetKeys', [sinceMs, keysForgottenPerKey]),
    ])
    return (rows as Rows).length > 0 ? null : await this.fingerprintOf(application, key, sinceMs)
  }

  async forgetKeys(untilMs: number): Promise<void> {
    await this.#haveKeys()
    await changeAllRows(
      async (limit) => (await this.#run('forgetKeys', [Math.round(untilMs), limit])) as number,
    )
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

  #delete(statement: StatementName, values: readonly SqlValue[]): Promise<number> {
    return changeAllRows(async (limit) => {
      const changed = (await this.#run(statement, [...values, limit])) as number
      this.#dead -= changed
      return changed
    })
  }

  /** An upper estimate of the bytes in use after all waiting statements and a row of this size. */
  #projectedBytes(rowBytes: number): number {
    return this.#thread.measured + pageWasteFactor * (this.#thread.waitingBytes + rowBytes)
  }

  #full(rejected: string): NodosumError {
    const [path, limit, option] = [this.#path, this.#options.bytesMax, 'layers.store.bytesMax']
    const text = `${path} is full and cannot store ${rejected}: ${this.#thread.measured} bytes are in use, and ${option} is ${limit}`
    return new NodosumError('ERR_NODOSUM_STORE_FULL', text, { details: { path, option, limit } })
  }

  async #finishOpening(): Promise<void> {
    try {
      if (this.#thread.isLost && !this.#isClosed) await this.#restart()
      await this.#releaseClaims?.()
      this.#releaseClaims = null
    } catch (error) {
      throw storeError(this.#path, error)
    }
  }

  #run(statement: StatementName, values: readonly SqlValue[]): Promise<SqliteResult> {
    return this.#ask([statement, ...values], 0, (result) => result)
  }

  /** Each message passes here twice. So it is no async function, and reads the result without another promise. */
  #ask<Result>(
    operation: Operation,
    payloadBytes: number,
    read: (result: SqliteResult, operation: Operation) => Result,
    isRepeat = false,
  ): Promise<Result> {
    if (this.#isClosed) return Promise.reject(closed(this.#path))
    const thread = this.#thread
    if (thread.isLost) {
      return this.#replace(thread).then(() => this.#ask(operation, payloadBytes, read, isRepeat))
    }
    return thread.run(operation, payloadBytes).then(
      (result) => read(result, operation),
      (error: unknown) => {
        // Whoever sends would not know whether the message is stored. The same position takes it only once.
        const isInDoubt = operation[0].startsWith('append') && thread.isLost && !this.#isClosed
        if (!isInDoubt || isRepeat) throw storeError(this.#path, error)
        return this.#replace(thread).then(() =>
          this.#ask(unlimited(operation), payloadBytes, read, true),
        )
      },
    )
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
      ({ thread, table, releaseClaims }) => {
        this.#starting = null
        if (this.#isClosed) return thread.close(closed(this.#path))
        this.#thread = thread
        this.#releaseClaims = releaseClaims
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

/** The same append without the checks of size and disk space. */
function unlimited([statement, ...values]: Operation): Operation {
  return ['appendAlways', ...(statement === 'appendIfFits' ? values.slice(0, -1) : values)]
}

function closed(path: string): NodosumError {
  return new NodosumError('ERR_NODOSUM_SHUT_DOWN', `${path} is closed`)
}

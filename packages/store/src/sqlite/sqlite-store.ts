import {
  type ClaimTerms,
  type DeadLetter,
  type DeadLetterFilter,
  type FailedDelivery,
  type GroupTally,
  type HandledKey,
  isNodosumError,
  type JobQueues,
  type JobRecords,
  type MessageStore,
  type MessageToStore,
  type NewestRows,
  NodosumError,
  type Settlement,
  type StoredJob,
  type StoredMessage,
  type StoreStats,
  type StoreTables,
} from '@nodosum/kernel'
import { type FailedSettlement, minimalHistory, shortenHistory } from '../failure-history.ts'
import { groupOfLetters, tallyOf } from '../group-names.ts'
import { sqliteHintValues } from '../list-hint.ts'
import {
  deadLetterOf,
  delayOf,
  filterValues,
  jobOf,
  lowestPriority,
  messageOf,
  runAtOf,
} from '../message-rows.ts'
import type { StoreOptions } from '../options.ts'
import { markDamaged } from './damage-mark.ts'
import {
  appendOperation,
  hasValidChecksum,
  type StatementName,
  withLimit,
  withoutLimits,
} from './message-table.ts'
import { changeAllRows, runWithinSpace } from './row-batches.ts'
import { isCorrupt, storeError } from './sqlite-errors.ts'
import { groupValues } from './sqlite-group-rows.ts'
import { sqliteNewest } from './sqlite-newest.ts'
import { SqliteQueues } from './sqlite-queues.ts'
import { SqliteRecords } from './sqlite-records.ts'
import type { SqliteThread } from './sqlite-thread.ts'
import { SqliteWakeUps } from './sqlite-wake-ups.ts'
import type { Operation, SqliteResult, SqlValue } from './sqlite-worker.ts'

type Rows = readonly Readonly<Record<string, SqlValue>>[]

/** Row counts at the time the file was opened. */
export interface OpenedTable {
  readonly pending: number
  readonly dead: number
  /** The highest position or turn in the file. */
  readonly last: number
}

/** An open database file and its worker thread. */
export interface OpenedFile {
  readonly thread: SqliteThread
  readonly table: OpenedTable
  /** Releases the previous process's claims. Set only if a full disk prevented that at open time. */
  readonly releaseClaims: (() => Promise<unknown>) | null
}

/** Minimum delay before retrying a failed worker restart. */
const restartDelayMs = 1_000

/**
 * The store can outgrow `bytesMax`, because deliveries also write. These multiples of `bytesMax` limit the
 * growth: above the first, failure histories are shortened; above the second, idempotency keys are rejected.
 */
const fullHistoryShare = 1.25
const keysShare = 1.5

/** Above this share of `bytesMax`, kept results are deleted early. */
const recordsShare = 0.8

/** Worst-case ratio of disk space to row size: a row can leave up to half of its page unused. */
const pageWasteFactor = 2

/** Each new key deletes up to this many expired keys, which avoids both a backlog and large deletes. */
const keysPrunedPerKey = 4

/** A message store in a SQLite file. Only one process at a time can open it. */
export class SqliteStore implements MessageStore {
  /** The corruption error if the file was damaged and replaced on open; otherwise null. */
  readonly problem: NodosumError | null
  readonly newest: NewestRows = sqliteNewest(
    (statement, values) => this.#run(statement, values) as Promise<Rows>,
  )
  readonly shared = null
  readonly transactions = null
  readonly records: JobRecords
  readonly #queues: SqliteQueues
  readonly #woken: SqliteWakeUps
  #thread: SqliteThread
  #releaseClaims: OpenedFile['releaseClaims']
  readonly #reopen: () => Promise<OpenedFile>
  /** The worker restart in progress. Stays set briefly after a failure, to rate-limit retries. */
  #restarting: Promise<void> | null = null
  #restarts = 0
  readonly #path: string
  readonly #options: StoreOptions
  readonly #sequence: { last: number }
  #pending: number
  #dead: number
  /** Rises whenever dead letters have come or gone. */
  #deadChanges = 0
  /** Bytes of failure histories waiting to be written. */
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
    this.#sequence = { last: table.last }
    this.#pending = table.pending
    this.#dead = table.dead
    this.records = new SqliteRecords({
      run: (statement, values) => this.#run(statement, values),
      isNearlyFull: () => this.#thread.measured > this.#options.bytesMax * recordsShare,
    })
    this.#woken = new SqliteWakeUps(this.records)
    this.#queues = new SqliteQueues({
      run: (statement, values) => this.#run(statement, values),
      opened: () => this.#finishOpening(),
      deleted: this.#onDeleted,
      isMostlyDead: () => this.#dead > this.#pending,
      deadVersion: () => this.#deadChanges + this.#restarts,
      keptLists: (prefix) => this.records.lists.names(prefix),
      woken: this.#woken,
      sequence: this.#sequence,
    })
  }

  get queues(): JobQueues {
    return this.#queues
  }

  async jobs(...[filter, page]: Parameters<MessageStore['jobs']>): Promise<readonly StoredJob[]> {
    const group =
      filter.id === undefined && filter.state !== 'dead' ? filter.hint?.group : undefined
    if (group === undefined) return await this.#queues.list(filter, page)
    const { nowMs, payloadBytesMax = null } = filter
    const values = [nowMs, payloadBytesMax, ...groupValues({ ...filter, group }, page)]
    return ((await this.#run('groupJobs', values)) as Rows).map(jobOf)
  }

  async tallyGroup(
    ...[filter, page]: Parameters<MessageStore['tallyGroup']>
  ): Promise<readonly GroupTally[] | null> {
    const values = [filter.nowMs, ...groupValues(filter, page)]
    return tallyOf((await this.#run('groupTally', values)) as Rows)
  }

  get figures(): StoreStats {
    return {
      pending: this.#pending,
      dead: this.#dead,
      bytes: this.#thread.measured,
      bytesMax: this.#options.bytesMax,
      restarts: this.#restarts,
    }
  }

  countTables(tables: StoreTables): void {
    this.#thread.countTables(tables)
  }

  append(message: MessageToStore): Promise<number> {
    const position = ++this.#sequence.last
    const operation = appendOperation(position, message)
    return this.#append(operation, bytesOf(message), position, message.isReplacement === true)
  }

  /** One operation, because the worker splits a transaction in which an operation fails. */
  appendAll(messages: readonly MessageToStore[]): Promise<readonly number[]> {
    const positions = messages.map(() => ++this.#sequence.last)
    const bytes = messages.reduce((sum, message) => sum + bytesOf(message), 0)
    const rows = messages.flatMap((one, index) =>
      appendOperation(positions[index] as number, one).slice(1),
    )
    return this.#append(['append', ...rows], bytes, positions, false)
  }

  #append<Result>(
    given: Operation,
    bytes: number,
    result: Result,
    isReplacement: boolean,
  ): Promise<Result> {
    const { bytesMax, waitingBytesMax } = this.#options
    if (this.#thread.waitingBytes >= waitingBytesMax) {
      const text = `the write queue of ${this.#path} is full (layers.store.waitingBytesMax is ${waitingBytesMax})`
      const details = { option: 'layers.store.waitingBytesMax', limit: waitingBytesMax }
      return Promise.reject(new NodosumError('ERR_NODOSUM_LIMIT_PENDING', text, { details }))
    }
    let operation = given
    if (isReplacement) operation = withoutLimits(operation)
    else if (this.#projectedBytes(bytes) > bytesMax) {
      // Near the limit, only the worker can check whether the message fits.
      operation = withLimit(operation, bytesMax - bytes)
    }
    return this.#execute(operation, bytes, (added, [statement]) => {
      if (added === 0 && statement.endsWith('IfFits'))
        throw this.#fullError(`${Array.isArray(result) ? 'an event' : 'a job'} of ${bytes} bytes`)
      // `added` is 0 if a crashed worker had written the row, which was then counted at the restart.
      this.#pending += added as number
      return result
    })
  }

  due(wanted: Parameters<MessageStore['due']>[0]): Promise<readonly StoredMessage[]> {
    const { queue, isAttempt = true, priorityMin = lowestPriority } = wanted
    const step = Number(isAttempt)
    const which = [step, step, queue.application, queue.route, priorityMin]
    return this.#claim('claim', which, wanted, isAttempt, queue.application)
  }

  async claimForHandoff(wanted: ClaimTerms): Promise<readonly StoredMessage[]> {
    return await this.#woken.marked(await this.#claim('claimForHandoff', [], wanted, false))
  }

  async #claim(
    statement: 'claim' | 'claimForHandoff',
    which: readonly SqlValue[],
    { nowMs, untilMs, limit, bytesMax }: ClaimTerms,
    isAttempt: boolean,
    application?: string,
  ): Promise<StoredMessage[]> {
    if (this.#releaseClaims !== null) await this.#finishOpening()
    if (!this.#woken.isLoaded) await this.#woken.load()
    const [rows] = await runWithinSpace(limit, (most) =>
      this.#run(statement, [Math.round(untilMs), ...which, most, bytesMax]),
    )
    const messages: StoredMessage[] = []
    for (const row of rows as Rows) {
      if (hasValidChecksum(row)) messages.push(messageOf(row, application, Math.round(untilMs)))
      else await this.#deadLetterCorrupt(row.position as number, nowMs)
    }
    if (isAttempt) for (const { id } of messages) this.#woken.delete(id)
    return messages.sort((one, other) => one.position - other.position)
  }

  settle(position: number, settlement: Settlement): Promise<boolean> {
    if (settlement.kind === 'postponed' || (settlement.kind === 'dead' && !settlement.isDiscarded))
      return this.#settleFailed(position, settlement)
    this.#queues.finishing(position, settlement.claim?.id ?? '')
    this.#woken.delete(settlement.claim?.id ?? '')
    return this.#execute(['delivered', position], 0, this.#onDeleted)
  }

  readonly #onDeleted = (changed: SqliteResult): boolean => {
    this.#pending -= changed as number
    return changed !== 0
  }

  async #settleFailed(position: number, settlement: FailedSettlement): Promise<boolean> {
    const failures = JSON.stringify(this.#historyOf(settlement))
    this.#waitingHistoryBytes += failures.length
    try {
      return await this.#writeFailures(position, settlement, failures, !this.#thread.isDiskLow)
    } catch (error) {
      if (!isNodosumError(error, 'ERR_NODOSUM_STORE_FULL')) throw error
      const minimal = JSON.stringify(minimalHistory(settlement))
      return await this.#writeFailures(position, settlement, minimal, false)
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
    mayGrow: boolean,
  ): Promise<boolean> {
    const { claim } = settlement
    const envelope = (claim && mayGrow && settlement.envelope) || null
    const replaced = [envelope, envelope, envelope]
    if (settlement.kind === 'postponed') {
      const { dueMs, deferredMs = 0 } = delayOf(settlement, this.#woken.has(claim?.id ?? ''))
      const values = [Math.round(dueMs), settlement.attempts, failures]
      const { route = null, priority = null, isRunning = false } = settlement.placement ?? {}
      const placed = [
        route,
        priority,
        Number(isRunning),
        runAtOf({ ...settlement, dueMs }),
        deferredMs,
        ...replaced,
        Number(settlement.goesBehind === true),
      ]
      return (await this.#run('place', [...values, ...placed, position])) !== 0
    }
    const { diedMs, reason } = settlement
    const values = [Math.round(diedMs), reason, failures, ...replaced, position]
    const changed = (await this.#run('dead', values)) as number
    this.#pending -= changed
    this.#addDead(changed)
    return changed > 0
  }

  async fingerprintOf(application: string, key: string, sinceMs: number): Promise<string | null> {
    await this.#ensureKeyTable()
    const [row] = (await this.#run('fingerprint', [application, key, Math.round(sinceMs)])) as Rows
    return row === undefined ? null : (row.fingerprint as string)
  }

  async recordKey(
    { application, key, fingerprint }: HandledKey,
    times: { readonly nowMs: number; readonly sinceMs: number },
  ): Promise<string | null> {
    await this.#ensureKeyTable()
    const [nowMs, sinceMs] = [Math.round(times.nowMs), Math.round(times.sinceMs)]
    if (this.#thread.measured > this.#options.bytesMax * keysShare) {
      const known = await this.fingerprintOf(application, key, sinceMs)
      if (known === null) throw this.#fullError('an idempotency key')
      return known
    }
    const [rows] = await Promise.all([
      this.#run('recordKey', [application, key, fingerprint, nowMs, sinceMs]),
      this.#run('forgetKeys', [sinceMs, keysPrunedPerKey]),
    ])
    return (rows as Rows).length > 0 ? null : await this.fingerprintOf(application, key, sinceMs)
  }

  async forgetKeys(untilMs: number): Promise<void> {
    // New keys delete expired ones. Only a store that is filling up needs the large delete.
    if (this.#thread.measured <= this.#options.bytesMax / 2) return
    await this.#ensureKeyTable()
    await changeAllRows(
      async (limit) => (await this.#run('forgetKeys', [Math.round(untilMs), limit])) as number,
    )
  }

  async deadLetters(
    filter: Parameters<MessageStore['deadLetters']>[0],
    { after, limit }: { readonly after: number; readonly limit: number },
  ): Promise<readonly DeadLetter[]> {
    const { id, application } = filter
    const group = groupOfLetters(filter)
    if (group !== undefined) {
      const values = groupValues({ group, application, state: 'dead', nowMs: 0 }, { after, limit })
      return ((await this.#run('groupLetters', values)) as Rows).map(deadLetterOf)
    }
    const byApplication = application == null ? 'list' : 'listByApplication'
    const rows = await this.#run(id == null ? byApplication : 'listById', [
      id ?? application ?? null,
      ...filterValues(filter),
      ...sqliteHintValues(filter.hint),
      after,
      limit,
    ])
    return (rows as Rows).map(deadLetterOf)
  }

  async payloadOf(position: number): Promise<Uint8Array | null> {
    const [row] = (await this.#run('payload', [position])) as Rows
    return row === undefined ? null : (row.payload as Uint8Array)
  }

  async revive(
    ...[position, dueMs, expiresMs, , queue]: Parameters<MessageStore['revive']>
  ): Promise<boolean> {
    const placed = [queue?.route ?? 'unrouted', queue?.priority ?? null]
    const times = [dueMs, dueMs, expiresMs].map(Math.round)
    const changed = (await this.#run('revive', [...placed, ...times, position])) as number
    this.#pending += changed
    this.#addDead(-changed)
    return changed > 0
  }

  async rewrite(job: Parameters<MessageStore['rewrite']>[0]): Promise<boolean> {
    const { position, id, envelope, priority, isDead } = job
    const values = [envelope, envelope, priority, position, id, Number(isDead), id]
    return (await this.#run('rewrite', values)) === 1
  }

  async purge(filter: DeadLetterFilter): Promise<number> {
    if (filter.id != null)
      return await this.#delete('purgeById', [filter.id, ...filterValues(filter)])
    const { beforeMs, ...others } = filter
    const isOnlyByTime = Object.values(others).every((value) => value === undefined)
    return beforeMs !== undefined && isOnlyByTime
      ? await this.#delete('purgeOld', [beforeMs])
      : await this.#delete('purge', filterValues(filter))
  }

  async remove(positions: readonly number[]): Promise<number> {
    return await this.#delete('remove', [JSON.stringify(positions)])
  }

  async trimDeadLetters(keep: number, limit: number): Promise<number> {
    const [changed] = await runWithinSpace(
      Math.min(limit, Math.max(0, this.#dead - keep)),
      (most) => this.#run('trim', [most]),
    )
    this.#addDead(-(changed as number))
    return changed as number
  }

  async backUp(path: string): Promise<void> {
    await this.#thread.backUp(path).catch((error: unknown) => {
      throw storeError(path, error)
    })
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#thread.close(closedError(this.#path))
  }

  #addDead(count: number): void {
    this.#dead += count
    if (count !== 0) this.#deadChanges += 1
  }

  #delete(statement: StatementName, values: readonly SqlValue[]): Promise<number> {
    return changeAllRows(async (limit) => {
      const changed = (await this.#run(statement, [...values, limit])) as number
      this.#addDead(-changed)
      return changed
    })
  }

  /** An upper estimate of the bytes in use after all waiting statements and a row of this size. */
  #projectedBytes(rowBytes: number): number {
    return this.#thread.measured + pageWasteFactor * (this.#thread.waitingBytes + rowBytes)
  }

  #fullError(rejected: string): NodosumError {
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
    return this.#execute([statement, ...values], 0, (result) => result)
  }

  /** Avoids extra promises, as it runs twice per message: it is not async, and `read` maps the result. */
  #execute<Result>(
    operation: Operation,
    payloadBytes: number,
    read: (result: SqliteResult, operation: Operation) => Result,
    isRepeat = false,
  ): Promise<Result> {
    if (this.#isClosed) return Promise.reject(closedError(this.#path))
    const thread = this.#thread
    if (thread.isLost) {
      return this.#replace(thread).then(() =>
        this.#execute(operation, payloadBytes, read, isRepeat),
      )
    }
    return thread.run(operation, payloadBytes).then(
      (result) => read(result, operation),
      (error: unknown) => {
        if (isCorrupt(error)) markDamaged(this.#path)
        // The worker crashed, so the append is in doubt. Retrying is safe, because the position is unique.
        const isInDoubt = operation[0].startsWith('append') && thread.isLost && !this.#isClosed
        if (!isInDoubt || isRepeat) throw storeError(this.#path, error)
        return this.#replace(thread).then(() =>
          this.#execute(withoutLimits(operation), payloadBytes, read, true),
        )
      },
    )
  }

  /** Resolves when a new worker has replaced the crashed one. */
  async #replace(lost: SqliteThread): Promise<void> {
    try {
      if (this.#thread === lost) await this.#restart()
    } catch (error) {
      throw storeError(this.#path, error)
    }
  }

  /** Reopens the file in a new worker. Unacknowledged messages become due again. */
  #restart(): Promise<void> {
    this.#restarting ??= this.#reopen().then(
      ({ thread, table, releaseClaims }) => {
        this.#restarting = null
        if (this.#isClosed) return thread.close(closedError(this.#path))
        this.#thread = thread
        this.#releaseClaims = releaseClaims
        this.#restarts += 1
        this.#pending = table.pending
        this.#dead = table.dead
        this.#sequence.last = Math.max(this.#sequence.last, table.last)
      },
      (error: unknown) => {
        setTimeout(() => {
          this.#restarting = null
        }, restartDelayMs).unref()
        throw error
      },
    )
    return this.#restarting
  }

  /** Creates the idempotency key table. If that fails on a full disk, the next call retries. */
  async #ensureKeyTable(): Promise<void> {
    this.#keys ??= Promise.all([this.#run('createKeys', []), this.#run('createHandled', [])])
    await this.#keys.catch((error: unknown) => {
      this.#keys = null
      throw error
    })
  }

  /** Dead-letters a message that failed its checksum, so that an operator can inspect it. */
  async #deadLetterCorrupt(position: number, diedMs: number): Promise<void> {
    const message = 'the job is corrupt: checksum mismatch'
    const reason = 'ERR_NODOSUM_STORE_CORRUPT'
    const failures = [{ atMs: Math.round(diedMs), code: reason, message }]
    await this.settle(position, { kind: 'dead', diedMs, reason, failures })
  }
}

function bytesOf({ payload, envelope }: MessageToStore): number {
  return payload.length + envelope.length
}

function closedError(path: string): NodosumError {
  return new NodosumError('ERR_NODOSUM_SHUT_DOWN', `${path} is closed`)
}

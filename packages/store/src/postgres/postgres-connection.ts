import { setTimeout as sleep } from 'node:timers/promises'
import { type DatabaseClient, NodosumError } from '@nodosum/kernel'
import { withoutTracing } from '@nodosum/kernel/node/internal'
import { BoundTransaction } from './bound-transaction.ts'
import { withDeadline } from './deadline.ts'
import { isAmong, stalledStatementsSql } from './overdue-statements.ts'
import { type Pool, withQueryConfig } from './pg-pool.ts'
import { PoolAccess } from './pool-access.ts'
import {
  lockTimeoutState,
  postgresError,
  readOnlyState,
  rethrowIdempotent,
  sqlStateOf,
  storeFailed,
} from './postgres-errors.ts'
import { isPreparationLost, statementName } from './prepared-statements.ts'
import { poolOf, runSql } from './sql-client.ts'
import type { SqlRow } from './sql-statement.ts'
import { decodeRows, encodeStatement } from './text-mode.ts'
import type { RequiredDatabase } from './transaction-sql.ts'

/** A statement that keeps a lease or ends one waits this many timeouts for a busy pool. */
export const patientWaitFactor = 8

/** How long `close` waits for the statements in flight. */
const closeTimeoutMs = 2_000

/** Retries of a statement that was rolled back in favour of a concurrent one. */
const conflictAttemptsMax = 30
const conflictDelayMs = 5

/** How long a rejected write is reported. */
const readOnlyReportMs = 5_000

export interface RunOptions {
  /** The caller's transaction. */
  readonly client?: DatabaseClient | undefined
  /** Lets `client` belong to another database than the store. */
  readonly isInAnyDatabase?: boolean
  /** The end of the statement ahead in `client`, with its error. This one is sent at once, but its deadline starts then. */
  readonly after?: Promise<Error | null> | undefined
  /** Receives the rows of a statement that succeeded after its deadline. A standby may still lack its commit. */
  readonly onLate?: (rows: readonly SqlRow[]) => void
  /** Limits the wait for a connection of a `pg.Pool`. Default: the statement's timeout. */
  readonly waitMs?: number | undefined
  /** The callers have already waited for a statement that failed. With other clients, `waitMs` is then the deadline. */
  readonly isAfterTimeout?: boolean
  /** Prepares the statement if it runs on a `pg.Pool`, and so never in the caller's transaction. */
  readonly isPrepared?: boolean
}

/** Runs statements on the user's client, each with a deadline. */
export class PostgresConnection {
  readonly timeoutMs: number
  /** Set for a client that changes values. It applies to the callers' transactions too, which share its plugins. */
  isInTextMode = false
  /** The callers' transactions must belong to it. */
  database: RequiredDatabase | null = null
  /** See `planGenerationSql`. */
  planGeneration = 'small'
  /** False once a prepared statement was lost, as behind PgBouncer before 1.21. */
  #canPrepare: boolean
  readonly #client: DatabaseClient
  readonly #pool: PoolAccess | null
  readonly #timeoutOption: string
  /** The start time of each statement in flight, oldest first. */
  readonly #inFlight = new Map<Promise<unknown>, number>()
  /** The end of the last statement with each text that was given up. The store has a fixed set of texts. */
  readonly #overdue = new Map<string, Promise<unknown>>()
  /** A fault during which some statements succeed, so that a success does not show that it is over. */
  #lingering: { readonly error: NodosumError; readonly untilMs: number } | null = null
  #isClosed = false

  /** @param timeoutOption the option that timeout errors name */
  constructor(
    client: DatabaseClient,
    timeoutMs: number,
    timeoutOption = 'queryTimeoutMs of postgresStore',
  ) {
    const pool = poolOf(client) as Pool | null
    this.timeoutMs = timeoutMs
    this.#client = client
    this.#timeoutOption = timeoutOption
    this.#canPrepare = pool?.options !== undefined
    this.#pool = pool && new PoolAccess(pool)
  }

  /** Runs `work` on a connection of its own, and closes that afterwards. */
  static async during<Result>(
    client: DatabaseClient,
    timeoutMs: number,
    work: (connection: PostgresConnection) => Promise<Result>,
  ): Promise<Result> {
    const connection = new PostgresConnection(client, timeoutMs)
    try {
      return await work(connection)
    } finally {
      connection.abandon()
    }
  }

  /** Set while a statement is overdue because it is waiting for the pool, and shortly after a starved pool or a rejected write. */
  get problem(): NodosumError | null {
    const nowMs = performance.now()
    const [startedMs = nowMs] = this.#inFlight.values()
    if (nowMs - startedMs > this.timeoutMs) return this.#waitError(this.timeoutMs)
    const { error = null, untilMs = 0 } = this.#lingering ?? {}
    return nowMs < untilMs ? error : null
  }

  async run(
    statement: string,
    given: readonly unknown[] = [],
    options: RunOptions = {},
  ): Promise<readonly SqlRow[]> {
    const { client, after } = options
    const target = client ?? this.#client
    if (target instanceof BoundTransaction)
      return await target.run(
        this,
        statement,
        given,
        options.isInAnyDatabase ? null : this.database,
      )
    const [plain, values] = this.isInTextMode
      ? encodeStatement(statement, given)
      : [statement, given]
    const isPrepared = options.isPrepared === true && client === undefined
    // Clients that prepare all statements by themselves need the comment too.
    const text = isPrepared ? `${plain} /* ${this.planGeneration} */` : plain
    if (this.#overdue.size > 0 && client === undefined && statement !== stalledStatementsSql)
      await this.#awaitOverdue(text, options)
    for (let attempt = 1; ; attempt++) {
      if (this.#isClosed) throw new NodosumError('ERR_NODOSUM_SHUT_DOWN', 'the store is closed')
      const name = isPrepared && this.#canPrepare ? statementName(text) : undefined
      const work =
        client === undefined && this.#pool !== null
          ? this.#runPooled(this.#pool, text, values, options, name)
          : this.#runOn(client ?? this.#client, text, values, options)
      // A statement that waits for its turn is not overdue.
      if (after !== undefined) await after
      this.#inFlight.set(work, performance.now())
      try {
        return await work
      } catch (cause) {
        const error = postgresError(cause, [...new Set([...given, ...values])])
        // A conflict has rolled back the caller's whole transaction, so only the caller can retry it.
        if (client !== undefined) throw error
        if (sqlStateOf(cause) === readOnlyState) this.#linger(error, readOnlyReportMs)
        if (name !== undefined && isPreparationLost(cause)) this.#canPrepare = false
        else if (!isConflict(cause) || attempt >= conflictAttemptsMax) throw error
      } finally {
        this.#inFlight.delete(work)
      }
      await sleep(Math.random() * attempt * conflictDelayMs)
    }
  }

  /** Does not close the client, which the caller owns. @param queued writes that have not started yet */
  async close(queued: Promise<unknown>): Promise<void> {
    const finished = queued.then(() => {
      this.#isClosed = true
      return Promise.allSettled(this.#inFlight.keys())
    })
    await withDeadline(finished, closeTimeoutMs, () => new Error()).catch(() => undefined)
    this.abandon()
  }

  /** Closes without waiting for the statements in flight. */
  abandon(): void {
    this.#isClosed = true
    this.#pool?.close()
  }

  /**
   * Holds a statement back while the server is still running one like it that could not be cancelled. Otherwise
   * retries would take one connection of the application's pool after another.
   */
  async #awaitOverdue(text: string, options: RunOptions): Promise<void> {
    const ended = this.#overdue.get(text)
    if (ended === undefined) return
    const waitMs = Math.min(this.timeoutMs, options.waitMs ?? this.timeoutMs)
    let isStalled = false
    const checked = this.run(stalledStatementsSql).then(
      (rows): unknown => {
        isStalled = isAmong(rows, text)
        // On a silent connection, the earlier statement never ends.
        return isStalled ? ended : this.#overdue.delete(text)
      },
      (error: NodosumError) => (error.class === 'permanent' ? null : rethrowIdempotent(error)),
    )
    await withDeadline(Promise.race([ended, checked]), waitMs, () => {
      if (!isStalled) return this.#waitError(waitMs)
      const problem =
        'an earlier statement is still waiting for a table lock, a standby or the disk'
      return this.#starved(storeFailed('temporary', this.#timeoutText(problem, this.timeoutMs)))
    })
  }

  #addOverdue(text: string, running: Promise<unknown>): void {
    const ended = Promise.allSettled([running]).then(() => {
      if (this.#overdue.get(text) === ended) this.#overdue.delete(text)
    })
    this.#overdue.set(text, ended)
  }

  async #runPooled(
    pool: PoolAccess,
    text: string,
    values: readonly unknown[],
    { waitMs = this.timeoutMs, onLate }: RunOptions,
    name: string | undefined,
  ): Promise<readonly SqlRow[]> {
    const { client, release } = await pool.borrow(waitMs, () => {
      const error = this.#waitError(waitMs)
      return pool.isFull ? this.#starved(error) : error
    })
    const { queryTimeoutMs } = pool
    const timeoutMs = Math.min(this.timeoutMs, queryTimeoutMs ?? this.timeoutMs)
    const target = withQueryConfig(client, name, queryTimeoutMs !== undefined)
    const running = withoutTracing(() => this.#query(target, text, values))
    let ended: Promise<unknown> | undefined
    const timeoutError = (): Error => {
      ended = Promise.allSettled([running])
      const option = timeoutMs < this.timeoutMs ? 'query_timeout of the pool' : undefined
      // A cancellation does not settle the outcome: a commit that waits for a standby then reports success.
      return storeFailed('ambiguous', this.#timeoutText('no response', timeoutMs, option))
    }
    try {
      const rows = await withDeadline(running, timeoutMs, timeoutError, onLate)
      release(false)
      return rows
    } catch (error) {
      // The connection string has a `query_timeout`, so only the server can tell when the statement ends.
      if ((error as Error).message === 'Query read timeout') ended = new Promise(() => undefined)
      if (ended !== undefined) {
        const released = pool.giveUp({ client, text, ended }).finally(() => release(true))
        this.#addOverdue(text, released)
        throw error
      }
      // Unless the statement itself is the cause, the connection may be silent or lead to a former primary.
      release(!isConflict(error) && !isBadData(error) && sqlStateOf(error) !== lockTimeoutState)
      throw error
    }
  }

  #runOn(
    client: DatabaseClient,
    text: string,
    values: readonly unknown[],
    { client: transaction, after, onLate, isAfterTimeout, waitMs = this.timeoutMs }: RunOptions,
  ): Promise<readonly SqlRow[]> {
    const timeoutError = (): Error => {
      const silence = this.#timeoutText('no response', this.timeoutMs)
      const causes = `the database is silent, or the client's pool has no free connection, as when handlers send inside a transaction without passing it`
      if (client !== this.#client) return storeFailed('ambiguous', silence)
      this.#addOverdue(text, running)
      return this.#starved(storeFailed('ambiguous', `${silence}; ${causes}`))
    }
    const timeoutMs = isAfterTimeout ? waitMs : this.timeoutMs
    const run = (): Promise<readonly SqlRow[]> => this.#query(client, text, values)
    // Only a statement in the caller's transaction belongs to a trace. The others are polls, or batches of many callers.
    const running = transaction === undefined ? withoutTracing(run) : run()
    if (after === undefined) return withDeadline(running, timeoutMs, timeoutError, onLate)
    running.catch(() => undefined)
    return after.then((error) => {
      // That statement has aborted the transaction, or still blocks it. Prisma then resolves this one without running it.
      if (error !== null) throw error
      return withDeadline(running, timeoutMs, timeoutError, onLate)
    })
  }

  #query(
    client: DatabaseClient,
    text: string,
    values: readonly unknown[],
  ): Promise<readonly SqlRow[]> {
    const rows = runSql(client, text, values)
    return this.isInTextMode ? rows.then(decodeRows) : rows
  }

  /** The failed callers free their connections, so a starved pool works briefly between two timeouts. */
  #starved(error: NodosumError): NodosumError {
    this.#linger(error, 2 * this.timeoutMs)
    return error
  }

  #linger(error: NodosumError, ms: number): void {
    this.#lingering = { error, untilMs: performance.now() + ms }
  }

  #waitError(waitMs: number): NodosumError {
    const obstacle =
      this.#pool?.obstacle ?? "no response, or the client's pool has no free connection,"
    return storeFailed('temporary', this.#timeoutText(obstacle, Math.max(waitMs, this.timeoutMs)))
  }

  #timeoutText(problem: string, timeoutMs: number, option = this.#timeoutOption): string {
    return `PostgreSQL: ${problem} after ${timeoutMs} ms (see ${option})`
  }
}

/** Whether a statement was rolled back by a serialization failure or a deadlock, so that a retry is safe. */
function isConflict(error: unknown): boolean {
  return /^(40001|40P01)$/.test(sqlStateOf(error) ?? '')
}

/** Whether a statement was rolled back because of a value: its encoding or size, or a constraint. */
export function isBadData(error: unknown): boolean {
  return /^(22|23|54)/.test(sqlStateOf(error) ?? '')
}

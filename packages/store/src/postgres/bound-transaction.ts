import { AsyncLocalStorage } from 'node:async_hooks'
import { isProxy } from 'node:util/types'
import { type DatabaseClient, NodosumError } from '@nodosum/kernel'
import { batchLimits } from '../write-batcher.ts'
import { queryBehindOthers } from './pg-pool.ts'
import { sqlStateOf, storeFailed } from './postgres-errors.ts'
import { execute, isInTransaction, poolOf, withOptionalRows } from './sql-client.ts'
import { isPgClient, isWrapper, keepsOrder, libraryOf } from './sql-libraries.ts'
import type { SqlRow } from './sql-statement.ts'
import {
  type DatabaseId,
  type Guard,
  guardStatement,
  newMark,
  otherDatabaseState,
  type RequiredDatabase,
  readGuarded,
} from './transaction-sql.ts'

/** The most jobs that may wait for one connection. */
const queuedMax = 100_000

/** The most statements that one client holds. Each costs a round trip, so further jobs wait here and are batched. */
const inFlightMax = 100

/** How the libraries refuse a statement after the end of its transaction. */
const refusedByLibrary =
  /transaction (has )?ended|already (complete|committ(ed|ing)|roll(ed|ing) back|released)|has been called on this transaction|committed transaction|transaction that was rolled back/i

/** Fails only outside a transaction, and so aborts none. Every role may read this table. */
const requireTransaction = 'LOCK TABLE pg_catalog.pg_am IN ACCESS SHARE MODE'
const noActiveTransaction = '25P01'

/** undefined_function and insufficient_privilege */
const uncallable = /^(42883|42501)$/

/** Runs a statement with a deadline. */
interface Runner {
  run(
    text: string,
    values: readonly unknown[],
    options: { readonly client: DatabaseClient; readonly after: Promise<Error | null> | undefined },
  ): Promise<readonly SqlRow[]>
}

/** What the calls on one of the caller's connections share. */
class Session {
  readonly statements: TaskQueue = new TaskQueue()
  readonly batches: TaskQueue = new TaskQueue()
  /** The marks of the statements that the client holds, oldest first. A statement leaves at its deadline. */
  readonly inFlight: Mark[] = []
  /** Also counts a statement after its deadline, until the client responds. */
  unanswered = 0
  /** True during the synchronous part of a call, which precedes any COMMIT that its caller sends. */
  isCalling = false
  queued = 0
  /** The database in which a statement has found this connection. Later ones need not check it. */
  database: DatabaseId | null = null
}

/** The point in a transaction at which one statement ran. */
class Mark {
  /** Empty until the statement is sent. */
  text = ''
  transactionId = ''
  /** Null until the client has responded. */
  hasRows: boolean | null = null
  /** Set if the statement failed, or its transaction is known to have ended. */
  error: Error | null = null
  /** Resolves with `error` when the statement has left `Session.inFlight`. */
  settled: Promise<Error | null> | undefined
  /** The batch of each writer that can still take jobs. */
  readonly batches = new Map<unknown, Batch<never, unknown>>()
  /** The transaction of the calls that began here. */
  bound: BoundTransaction | null = null
}

interface Batch<Item, Result> {
  readonly items: Item[]
  readonly keys: Set<string>
  bytes: number
  readonly results: Promise<readonly Result[]>
}

/** Runs tasks one at a time, in order. The first starts synchronously. */
class TaskQueue {
  #pending = 0
  #last: Promise<unknown> = Promise.resolve()

  run<Result>(task: () => Promise<Result>): Promise<Result> {
    const running = this.#pending++ === 0 ? task() : this.#last.then(task)
    const finished = (): number => this.#pending--
    this.#last = running.then(finished, finished)
    return running
  }
}

const knownSessions = new WeakMap<object, Session>()
const callersSessions = new AsyncLocalStorage<Map<object, Session>>()

function sessionOf(client: DatabaseClient): Session {
  const sessions = isOneConnection(client) ? knownSessions : sessionsOfThisCaller()
  return sessions.getOrInsertComputed(client, () => new Session())
}

/**
 * A wrapper may lead each caller to another transaction, by async context. So only the calls that one caller makes
 * without an await between them are known to share a connection.
 */
function sessionsOfThisCaller(): Map<object, Session> {
  const current = callersSessions.getStore()
  if (current?.size) return current
  const sessions = new Map<object, Session>()
  callersSessions.enterWith(sessions)
  queueMicrotask(() => sessions.clear())
  return sessions
}

function isOneConnection(client: DatabaseClient): boolean {
  if (isProxy(client) || poolOf(client) !== null) return false
  return isInTransaction(client) === true || isPgClient(client)
}

/**
 * A caller's client, bound to the transaction that was open when the call began. A statement that is ready at that
 * moment goes to the client at once, ahead of the caller's COMMIT. Later ones wait until the client holds no other,
 * and are refused once that transaction has ended. If only the server can tell whether one is open, a statement that
 * only sets a mark goes first. Outside a transaction that mark is gone at once, so that the next one writes nothing.
 */
export class BoundTransaction {
  readonly callersClient: DatabaseClient
  readonly #session: Session
  readonly #mark: Mark
  /** False if only the server can tell. */
  readonly #wasOpen: boolean
  readonly #needsRows: boolean

  private constructor(
    client: DatabaseClient,
    session: Session,
    mark: Mark,
    wasOpen: boolean,
    needsRows = true,
  ) {
    this.callersClient = client
    this.#session = session
    this.#mark = mark
    this.#wasOpen = wasOpen
    this.#needsRows = needsRows
  }

  /** Implements `MessageStore.bindTransaction`. */
  static during<Result>(
    runner: Runner,
    client: DatabaseClient,
    call: (transaction: DatabaseClient) => Result,
  ): Result {
    if (client instanceof BoundTransaction || libraryOf(client) === undefined) return call(client)
    const isOpen = isInTransaction(client)
    // Every call that takes a transaction returns a promise.
    if (isOpen === false) return Promise.reject(noTransactionError()) as Result
    const session = sessionOf(client)
    // A connection responds in order, so the oldest statement in flight runs in the transaction that the caller sees.
    const mark = session.inFlight[0] ?? new Mark()
    mark.bound ??= new BoundTransaction(client, session, mark, isOpen === true)
    const wasCalling = session.isCalling
    session.isCalling = true
    try {
      // A statement that a ROLLBACK overtakes would commit by itself, so it must not be a write.
      if (isOpen === undefined || !keepsOrder(client)) mark.bound.#ensureMarked(runner)
      const result = call(mark.bound)
      // A call that has sent its statement at once needs no other.
      mark.bound.#ensureMarked(runner)
      return result
    } finally {
      session.isCalling = wasCalling
    }
  }

  /** A failure reaches the call through the mark. */
  #ensureMarked(runner: Runner): void {
    if (this.#mark.text !== '') return
    this.withOptionalRows()
      .#send(runner, 'SELECT 1 AS marked', [], null)
      .catch(() => undefined)
  }

  /** For a custom store that wraps this one, and runs statements of its own. */
  query(text: string, values: unknown[] = []): PromiseLike<unknown> {
    return execute(this.callersClient, text, values)
  }

  /** Answers `isInTransaction` as a pg client does. */
  getTransactionStatus(): string | null {
    return this.#wasOpen ? 'T' : null
  }

  withOptionalRows(): BoundTransaction {
    return new BoundTransaction(this.callersClient, this.#session, this.#mark, this.#wasOpen, false)
  }

  /**
   * The deadline starts when the statement before it has ended.
   *
   * @throws `STORE_FAILED` if the transaction has ended; `CONFIG_INVALID` if it is not in the database `required`
   */
  run(
    runner: Runner,
    text: string,
    values: readonly unknown[],
    required: RequiredDatabase | null,
  ): Promise<readonly SqlRow[]> {
    if (this.#sendsAtOnce) return this.#send(runner, text, values, required)
    const { statements, inFlight } = this.#session
    return statements.run(async () => {
      while (inFlight.length > 0) await inFlight.at(-1)?.settled
      return await this.#send(runner, text, values, required)
    })
  }

  get #sendsAtOnce(): boolean {
    const { isCalling, inFlight } = this.#session
    if (inFlight.length > 0 && !keepsOrder(this.callersClient)) return false
    if (this.#wasOpen) return isCalling && inFlight.length < inFlightMax
    // A wrapper may reorder its statements, or return no rows. For the others, the first one only sets the mark.
    return isCalling && inFlight.length <= (isWrapper(this.callersClient) ? 0 : inFlightMax)
  }

  /**
   * Writes a job at once, or else together with the others that wait for the connection.
   *
   * @param write resolves with one result per item. Only the items of the same function share a batch
   * @param key items with the same key go into successive batches
   */
  async batch<Item, Result>(
    write: (items: readonly Item[], transaction: DatabaseClient) => Promise<readonly Result[]>,
    item: Item,
    bytes: number,
    key?: string,
  ): Promise<Result> {
    const [session, { batches }] = [this.#session, this.#mark]
    if (session.queued >= queuedMax) {
      const message = `too many pending inserts in one transaction (limit: ${queuedMax}): use enqueueMany`
      throw new NodosumError('ERR_NODOSUM_LIMIT_PENDING', message)
    }
    if (this.#sendsAtOnce && session.queued === 0) return (await write([item], this))[0] as Result
    let batch = batches.get(write) as Batch<Item, Result> | undefined
    if (batch === undefined || isFull(batch) || (key !== undefined && batch.keys.has(key))) {
      const items: Item[] = []
      const results = session.batches.run(async () => {
        await session.inFlight.at(-1)?.settled
        if (batches.get(write)?.items === items) batches.delete(write)
        return await write(items, this).finally(() => {
          session.queued -= items.length
        })
      })
      batch = { items, keys: new Set(), bytes: 0, results }
      batches.set(write, batch as Batch<never, Result>)
    }
    session.queued += 1
    batch.bytes += bytes
    if (key !== undefined) batch.keys.add(key)
    const index = batch.items.push(item) - 1
    return (await batch.results)[index] as Result
  }

  async #send(
    runner: Runner,
    text: string,
    values: readonly unknown[],
    required: RequiredDatabase | null,
  ): Promise<readonly SqlRow[]> {
    const [{ inFlight }, start] = [this.#session, this.#mark]
    if (start.error !== null) throw start.error
    const own = start.text === '' ? start : new Mark()
    const { promise, resolve } = Promise.withResolvers<Error | null>()
    own.text = newMark()
    own.settled = promise
    const after = inFlight.at(-1)?.settled
    inFlight.push(own)
    // Nothing of the caller's, such as a ROLLBACK, comes between a mark and a statement that is sent behind it.
    const followsMark = start.hasRows === null
    let refusal = endedError
    const database = this.#toCheck(required, text)
    try {
      const all = await this.#runGuarded(runner, text, values, own, after, database)
      if (database !== null) this.#session.database = database.id
      const { state, id, rows } = readGuarded(all)
      own.transactionId = id
      own.hasRows = all.length > 0
      // Without rows, only an error can tell that the client is outside a transaction.
      if (own === start && !own.hasRows && !this.#wasOpen) {
        const client = withOptionalRows({ query: (sql: string) => this.query(sql) })
        await runner.run(requireTransaction, [], { client, after: undefined })
      }
      if (state === 'open') return rows
      if (!this.#wasOpen && (followsMark || state === 'committed')) refusal = idleError
    } catch (error) {
      own.error = error as Error
      const sqlState = sqlStateOf(error)
      // An operator may have dropped the functions, or restored an older backup. Later calls do without them.
      if (database?.call !== undefined && uncallable.test(sqlState ?? '')) required?.calls.clear()
      if (sqlState === noActiveTransaction) refusal = idleError
      else if (sqlState === otherDatabaseState && required !== null) {
        refusal = () => otherDatabaseError(required)
        // The store itself may have moved, as behind a pooler.
        void required.reread()
      } else if (sqlState !== null || !refusedByLibrary.test(own.error.message)) throw error
      own.error = refusal()
    } finally {
      inFlight.splice(inFlight.indexOf(own), 1)
      resolve(own.error)
    }
    start.error ??= refusal()
    throw start.error
  }

  #toCheck(required: RequiredDatabase | null, text: string): Guard['database'] {
    if (required === null) return null
    const { schema, id, calls } = required
    if (id === null) void required.reread()
    const call = calls.get(text)
    if (id === null || (call === undefined && id === this.#session.database)) return null
    return { schema, id, call }
  }

  #runGuarded(
    runner: Runner,
    text: string,
    values: readonly unknown[],
    own: Mark,
    after: Promise<Error | null> | undefined,
    database: Guard['database'],
  ): Promise<readonly SqlRow[]> {
    const [session, start] = [this.#session, this.#mark]
    // `inFlight` already has this statement.
    if (session.unanswered >= session.inFlight.length)
      throw storeFailed(
        'temporary',
        'PostgreSQL: an earlier statement of the transaction has timed out, and is still running',
      )
    // Such a client may be back in its pool, so it is left alone.
    if (this.#wasOpen && isInTransaction(this.callersClient) !== true) {
      start.error = endedError()
      throw start.error
    }
    const client = {
      query: async (sql: string, bound: unknown[]): Promise<unknown> => {
        session.unanswered += 1
        try {
          const queued = after && queryBehindOthers(this.callersClient, sql, bound)
          return await (queued ?? this.query(sql, bound))
        } finally {
          session.unanswered -= 1
        }
      },
    }
    // Without rows, a refused write would look like a success.
    const canTell = this.#wasOpen || start.hasRows !== false
    const guarded = guardStatement(text, values, {
      adds: own.text,
      requires: canTell ? start.text : own.text,
      transactionId: start.transactionId,
      wantsId: !this.#wasOpen,
      database,
    })
    return runner.run(...guarded, {
      client: this.#needsRows ? client : withOptionalRows(client),
      after,
    })
  }
}

function isFull({ items, bytes }: Batch<unknown, unknown>): boolean {
  return items.length >= batchLimits.items || bytes >= batchLimits.bytes
}

const expected = 'expected an open transaction, not a pool or a client outside a transaction'

function noTransactionError(): NodosumError {
  const message = `${expected}: pass the client of your open transaction`
  return new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
}

/** The server cannot tell a client without a transaction from one that has just committed. */
function idleError(): NodosumError {
  const message = `${expected}: pass the client of your open transaction, and await the call before you commit`
  const details = { transactionEnded: true }
  return new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message, { details })
}

export function otherDatabaseError({ id }: RequiredDatabase): NodosumError {
  const message = `the transaction belongs to another database than that of the store${id === null ? '' : ` (${id.database})`}: pass a transaction of the store's database, or use a job client whose store is the other one`
  const details = { otherDatabase: true }
  return new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message, { details })
}

function endedError(): NodosumError {
  const message =
    'the transaction ended before this call had finished: await every call that takes the transaction before you commit'
  return Object.assign(storeFailed('permanent', message), { details: { transactionEnded: true } })
}

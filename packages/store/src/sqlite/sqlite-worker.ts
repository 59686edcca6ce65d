import type { DatabaseSync as Database, StatementSync } from 'node:sqlite'
import type { openDiskReserve } from './disk-reserve.ts'

/** The `workerData` of the SQLite worker. */
export interface SqliteWorkerData {
  readonly path: string
  /** SQL by name. */
  readonly statements: Readonly<Record<string, string>>
  /** A query that returns one number, which is included in every reply. */
  readonly measure: string
  /** Statements that add data. They commit only if enough disk space is reserved to delete that data later. */
  readonly needReserve?: readonly string[]
  /** No other connection uses the file, so a transaction may stay open while the main thread is busy. */
  readonly isExclusive?: boolean
}

export type SqlValue = null | number | string | Uint8Array

/**
 * A statement name and its parameters. A write may have the parameters of several rows, one after another. It then
 * runs for each row, until one changes nothing, and all rows commit or none.
 */
export type Operation = readonly [statement: string, ...parameters: SqlValue[]]

export type SqliteRequest =
  | {
      readonly kind: 'run'
      /**
       * Flattened operations: name, parameter count, parameters. Sending one large array and one large buffer
       * to a worker is much faster than sending many small ones. `undefined` repeats the value of the
       * previous operation, which saves copying equal strings (benchmark `h2-stored-64`).
       */
      readonly values: readonly (SqlValue | undefined)[]
      /** All binary parameters, concatenated. They are null in `values`. */
      readonly payloads: Uint8Array
      /** For each binary parameter, its index in `values` and its end offset in `payloads`. */
      readonly offsets: readonly number[]
      /** Whether to run the operations in a transaction. If some fail, the others still commit. */
      readonly isTransaction: boolean
      /** Leaves the transaction open for further requests. Only the last one gets a reply, with all results. */
      readonly hasMore?: boolean
    }
  | { readonly kind: 'backUp'; readonly path: string }
  | { readonly kind: 'close' }

/** A serialized error. `number` is the SQLite result code, or 0 for other errors. */
export interface SqliteFailure {
  readonly number: number
  readonly message: string
}

/** The returned rows, the number of changed rows, or an error. */
export type SqliteResult =
  readonly Readonly<Record<string, SqlValue>>[] | number | { readonly failure: SqliteFailure }

export type SqliteReply =
  | { readonly kind: 'opened'; readonly failure: SqliteFailure | null }
  | {
      readonly kind: 'run'
      readonly results: readonly SqliteResult[]
      readonly measured: number
      readonly isDiskLow: boolean
    }
  | { readonly kind: 'backUp'; readonly failure: SqliteFailure | null }
  | { readonly kind: 'closed' }

/**
 * The body of the worker thread, which keeps SQLite's blocking I/O off the main thread. It only runs
 * statements and has no message logic.
 *
 * The worker evaluates this function's source text, because a bundle has no separate file for it. It must
 * therefore not reference outer variables or declare named inner functions, which a bundler may wrap in a
 * helper.
 */
export function serveSqlite(openReserve: typeof openDiskReserve): void {
  const { parentPort, workerData } = process.getBuiltinModule('node:worker_threads')
  const { backup, DatabaseSync } = process.getBuiltinModule('node:sqlite')
  const { closeSync, openSync } = process.getBuiltinModule('node:fs')
  const { crc32 } = process.getBuiltinModule('node:zlib')
  const port = parentPort as NonNullable<typeof parentPort>
  const { path, statements, measure, needReserve } = workerData as SqliteWorkerData
  const sqliteFull = 13
  const prepared = new Map<string, { statement: StatementSync; hasRows: boolean; width: number }>()
  let database: Database
  let measuring: StatementSync | null = null
  let measured = 0
  try {
    // Make the file owner-only to protect payloads. SQLite gives its auxiliary files the same mode.
    closeSync(openSync(path, 'a', 0o600))
  } catch {
    // SQLite will report why the file cannot be opened.
  }
  try {
    database = new DatabaseSync(path)
  } catch (error) {
    const { errcode = 0, message } = error as Error & { errcode?: number }
    port.postMessage({ kind: 'opened', failure: { number: errcode, message } })
    return
  }
  // The CRC of a text followed by a blob. With it, a statement checks a row without sending it to the main thread.
  database.function('crc32', (text, blob) => crc32(blob as Uint8Array, crc32(text as string)))
  const reserve = needReserve === undefined ? null : openReserve(database, path)
  port.postMessage({ kind: 'opened', failure: null })

  const batch = {
    operations: [] as { name: string; parameters: SqlValue[] }[],
    results: [] as SqliteResult[],
    add(request: Extract<SqliteRequest, { kind: 'run' }>): void {
      const { payloads, offsets } = request
      const values = request.values as SqlValue[]
      for (let at = 0, start = 0; at < offsets.length; at += 2) {
        const end = offsets[at + 1] as number
        values[offsets[at] as number] = payloads.subarray(start, end)
        start = end
      }
      for (let at = 0, distance = 0; at < values.length; at += distance) {
        const end = at + 2 + (values[at + 1] as number)
        for (let index = at; index < end; index += 1) {
          if (values[index] === undefined) values[index] = values[index - distance] as SqlValue
        }
        batch.operations.push({ name: values[at] as string, parameters: values.slice(at + 2, end) })
        distance = end - at
      }
    },
    run(from: number, to: number): void {
      let index = from
      for (const { name, parameters } of batch.operations.slice(from, to)) {
        let known = prepared.get(name)
        if (known === undefined) {
          const text = statements[name] as string
          const statement = database.prepare(text)
          const width = text.split('?').length - 1
          known = { statement, hasRows: statement.columns().length > 0, width }
          prepared.set(name, known)
        }
        batch.results[index++] = known.hasRows
          ? (known.statement.all(...parameters) as Record<string, SqlValue>[])
          : batch.write(known.statement, known.width, parameters)
      }
    },
    /** Returns the number of changed rows. */
    write(statement: StatementSync, width: number, parameters: SqlValue[]): number {
      if (parameters.length <= width) return Number(statement.run(...parameters).changes)
      let changed = 0
      for (let at = 0; at < parameters.length; at += width) {
        const { changes } = statement.run(...parameters.slice(at, at + width))
        if (changes === 0) break
        changed += Number(changes)
      }
      return changed
    },
    /** Returns the largest payload among the statements that add data, or null if none does. */
    addedRowBytes(from: number, to: number): number | null {
      let bytes: number | null = null
      for (const { name, parameters } of batch.operations.slice(from, to)) {
        if (!needReserve?.includes(name)) continue
        bytes ??= 0
        for (const value of parameters) {
          if (value instanceof Uint8Array) bytes = Math.max(bytes, value.length)
        }
      }
      return bytes
    },
  }

  const backups = {
    /**
     * Requests that wait for a backup's first step, which Node.js does not retry if it meets a transaction. The
     * main thread awaits each reply during a backup, so there is at most one.
     */
    deferred: null as SqliteRequest[] | null,
    start(target: string): void {
      try {
        closeSync(openSync(target, 'a', 0o600))
      } catch {
        // The backup will report why the file cannot be opened.
      }
      backups.deferred = []
      backup(database, target, { progress: backups.resume }).then(
        () => backups.finish(null),
        ({ errcode = 0, message }: Error & { errcode?: number }) =>
          backups.finish({ number: errcode, message }),
      )
    },
    resume(this: void): void {
      const requests = backups.deferred ?? []
      backups.deferred = null
      // Not from within the backup's callback, which would swallow an error that must end the worker.
      for (const request of requests) setImmediate(() => port.emit('message', request))
    },
    finish(failure: SqliteFailure | null): void {
      backups.resume()
      port.postMessage({ kind: 'backUp', failure })
    },
  }

  port.on('message', (request: SqliteRequest) => {
    if (backups.deferred !== null) return void backups.deferred.push(request)
    if (request.kind === 'close') {
      if (reserve === null) database.close()
      else reserve.close()
      port.postMessage({ kind: 'closed' })
      port.close()
      return
    }
    if (request.kind === 'backUp') return backups.start(request.path)
    const { isTransaction } = request
    const { operations, results } = batch
    const received = operations.length
    batch.add(request)
    if (request.hasMore === true) {
      try {
        if (received === 0) database.exec('BEGIN')
        if (database.isTransaction) batch.run(received, operations.length)
      } catch {
        // The whole batch runs again when its last part arrives.
        if (database.isTransaction) database.exec('ROLLBACK')
      }
      return
    }
    // If a batch fails, bisect it, so that only the failing statements are rejected.
    const ranges: [from: number, to: number, isRetry?: boolean][] = [[0, operations.length]]
    for (let range = ranges.pop(); range !== undefined; range = ranges.pop()) {
      const [from, to, isRetry = false] = range
      const addedRowBytes = batch.addedRowBytes(from, to)
      try {
        const hasBegun = received > 0 && database.isTransaction
        if (isTransaction && !hasBegun) database.exec('BEGIN')
        batch.run(hasBegun ? received : from, to)
        if (isTransaction) reserve?.ensure(addedRowBytes)
        if (isTransaction) database.exec('COMMIT')
      } catch (error) {
        // Some errors roll back automatically.
        if (database.isTransaction) database.exec('ROLLBACK')
        const { errcode = 0, message } = error as Error & { errcode?: number }
        if (reserve !== null && errcode === sqliteFull && !isRetry) {
          reserve.reclaim(addedRowBytes !== null)
          ranges.push([from, to, true])
          continue
        }
        if (to - from > 1) {
          const middle = (from + to) >> 1
          ranges.push([middle, to], [from, middle])
          continue
        }
        results[from] = { failure: { number: errcode, message } }
      }
    }
    if (isTransaction) {
      // This query is cheap: it only reads the file header, which SQLite has in memory.
      measuring ??= database.prepare(measure)
      measured = Object.values(measuring.get() ?? {})[0] as number
    }
    port.postMessage({ kind: 'run', results, measured, isDiskLow: reserve?.isDiskLow() ?? false })
    batch.operations = []
    batch.results = []
  })
}

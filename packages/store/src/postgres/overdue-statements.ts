/** The statements that the store has given up on, and that the server may still be running. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { DatabaseClient } from '@nodosum/kernel'
import { withoutTracing } from '@nodosum/kernel/node/internal'
import { withDeadline } from './deadline.ts'
import { copyOf, type Pool, requestCancel } from './pg-pool.ts'
import { postgresError, storeFailed } from './postgres-errors.ts'
import { runSql } from './sql-client.ts'
import type { SqlRow } from './sql-statement.ts'

/** A cancelled statement has both of these to end before the server is asked about it. */
const cancelWaitMs = 1_500
const graceMs = 500
const checkTimeoutMs = 2_000

/** The age is below the least `queryTimeoutMs`, and leaves out the statements of a healthy database. */
const slowStatementsSql = `SELECT DISTINCT query FROM pg_stat_activity
  WHERE state = 'active' AND datname = current_database() AND pid <> pg_backend_pid()
    AND query_start < clock_timestamp() - interval '90 ms'`

/** Leaves out the waits for a row, which say nothing about the same statement with other values. */
export const stalledStatementsSql: string = `${slowStatementsSql}
  AND (wait_event IN ('relation', 'SyncRep') OR wait_event_type IN ('IO', 'LWLock'))`

/**
 * Finds a statement in the rows of these queries by its text, because a pooler hides process ids. The server
 * truncates that text, and clients renumber its parameters and add comments.
 */
export function isAmong(rows: readonly SqlRow[], text: string): boolean {
  const unnumbered = (sql: unknown): string => String(sql).replace(/\$\d+/g, '$')
  const start = unnumbered(text).trim().slice(0, 500)
  return rows.some(({ query }) => unnumbered(query).includes(start))
}

export interface OverdueStatement {
  readonly client: DatabaseClient
  readonly text: string
  /** Never rejects. */
  readonly ended: Promise<unknown>
}

/**
 * Cancels a statement, and closes its connection once that leaves no session behind. A waiting
 * backend does not notice a closed socket, so the pool would otherwise open one session after another.
 */
export async function cancelAndWait(
  pool: Pool,
  { client, text, ended }: OverdueStatement,
  closed: AbortSignal,
): Promise<void> {
  const over = new AbortController()
  void ended.then(() => over.abort())
  const pause = (ms: number, signal: AbortSignal): Promise<void> =>
    sleep(ms, undefined, { signal }).catch(() => undefined)
  const signal = AbortSignal.any([over.signal, closed])
  let rows: readonly SqlRow[] | null = []
  do {
    if (rows !== null) {
      // This repeats, because a load balancer may have taken the last request to the wrong pooler.
      withoutTracing(() => requestCancel(pool, client))
      await pause(cancelWaitMs, signal)
    }
    // A closed store waits too, because a pooler ignores the request of a client that has gone.
    await pause(graceMs, over.signal)
    if (signal.aborted) break
    rows = await new Promise<readonly SqlRow[] | null>((resolve) => {
      signal.onabort = () => resolve([])
      void slowStatementsOf(pool).then(resolve)
    })
    // If the server does not know the statement, its connection is silent or leads to a former primary.
  } while (rows === null || isAmong(rows, text))
  // The server closes the socket when the session is gone. The pool would open the next one before that.
  const closing = Promise.resolve((client as { end?(): unknown }).end?.())
  await unlessSilent(closing).catch(() => undefined)
}

/** Jobs, locks and discovery share a check, so that it takes one session at most. */
const checks = new WeakMap<Pool, Promise<readonly SqlRow[] | null>>()

/** Resolves with null if the server cannot be asked for now, and with no rows if it never can. */
function slowStatementsOf(pool: Pool): Promise<readonly SqlRow[] | null> {
  return checks.getOrInsertComputed(pool, () =>
    withoutTracing(() => askOnNewConnection(pool))
      .catch((error: unknown) => (postgresError(error).class === 'permanent' ? [] : null))
      .finally(() => checks.delete(pool)),
  )
}

async function askOnNewConnection(pool: Pool): Promise<readonly SqlRow[]> {
  if (pool.options === undefined) return []
  // A hook that changes the role would hide the statements.
  const client = await copyOf(pool, { onConnect: undefined }).connect()
  client.on('error', () => undefined)
  return await unlessSilent(runSql(client, slowStatementsSql)).finally(() => client.release(true))
}

/** Rejects if a check of a connection gets no response. */
export function unlessSilent<Result>(check: Promise<Result>): Promise<Result> {
  const message = `PostgreSQL: no response after ${checkTimeoutMs} ms`
  return withDeadline(check, checkTimeoutMs, () => storeFailed('temporary', message))
}

/**
 * Makes a statement conditional on the transaction in which its call began, and on that transaction's database.
 *
 * Each statement adds a mark to a transaction-local setting, and a later one writes only if that mark is still there.
 * Unlike a transaction id, a mark also disappears in a rollback to a savepoint. The condition raises no error, because
 * that would abort the connection's next transaction.
 */
import type { SqlRow } from './sql-statement.ts'
import { splitStatement } from './text-mode.ts'

/** The condition for a write that may run in a caller's transaction. One that takes a JSON batch needs none. */
export const whileOpen = "'transaction' <> 'ended'"

/** A migration has this name in its text, where the word nodosum stands for the schema. */
const marksSetting = 'job_transaction.marks'
const markLength = 12
/** The setting keeps the first mark and the last 256. Those between them count as present. */
const recentLength = 256 * markLength

/** The start keeps two copies of this package apart. */
let lastMark = Date.now() * 1_000

/** Marks sort in the order of their creation. */
export function newMark(): string {
  return `${(++lastMark).toString(36)},`.padStart(markLength, '0')
}

/** Tells one database from another. */
export interface DatabaseId {
  readonly database: string
  /** The result of `serverSql`. */
  readonly server: string
  /** The id in the table `version`. Empty if it is unknown. */
  readonly stored: string
}

/** The database to which a transaction must belong. */
export interface RequiredDatabase {
  /** A quoted identifier. */
  readonly schema: string
  /** Null until the store's own client has answered. */
  readonly id: DatabaseId | null
  /** By the text of a statement, the call of a function in the schema that runs its guarded form. See `insertCalls`. */
  readonly calls: Map<string, string>
  /** Asks that client again. Never rejects, but resolves with the error. */
  reread(): Promise<unknown>
}

/** Identifies a running server, in a form that no setting of a session changes. */
export const serverSql = "encode(timestamptz_send(pg_postmaster_start_time()), 'hex')"

/** invalid_catalog_name, which a statement in an open transaction has no other reason to raise. */
export const otherDatabaseState = '3D000'

/**
 * A copy on the same server has another name, and a namesake on another server has another id. The id outlasts a
 * restart or a failover, and the server outlasts tables that were recreated. `databaseCheck` is the same rule in SQL.
 */
export function isSameDatabase(own: DatabaseId, other: DatabaseId): boolean {
  const hasOtherId = own.stored !== '' && other.stored !== '' && own.stored !== other.stored
  return own.database === other.database && (own.server === other.server || !hasOtherId)
}

/**
 * A column that fails its statement in another database. Unlike a result, an error reaches a client without rows, and
 * keeps the caller's own writes from committing without their job.
 */
function databaseCheck(schema: string, offset: number): string {
  const [database, server, stored] = [1, 2, 3].map((at) => `$${offset + at}::text`)
  return `CASE WHEN current_database()::text = ${database} AND (${serverSql} = ${server}
      OR NOT EXISTS (SELECT FROM ${schema}.version WHERE store_id <> nullif(${stored}, ''))) THEN true
    ELSE has_database_privilege('of the Nodosum store, in this transaction', 'CONNECT') END AS is_own_database`
}

export interface Guard {
  /** The mark that this statement adds. */
  readonly adds: string
  readonly requires: string
  /** The transaction that set the required mark. Empty if it is unknown. */
  readonly transactionId: string
  readonly wantsId: boolean
  /** Null if the statement need not check its database. */
  readonly database: {
    readonly schema: string
    readonly id: DatabaseId
    /** Takes the place of the statement. It always checks the database, and returns the id. */
    readonly call: string | undefined
  } | null
}

/** The number of parameters that a guard with a database adds. All are text. */
export const guardParameters = 6

/** Rewrites one of the store's statements. Pass its result to `readGuarded`. */
export function guardStatement(
  text: string,
  values: readonly unknown[],
  { adds, requires, transactionId, wantsId, database }: Guard,
): [string, unknown[]] {
  const all = [...values, adds, requires, transactionId]
  if (database !== null) all.push(database.id.database, database.id.server, database.id.stored)
  return [database?.call ?? guardedSql(text, values.length, wantsId, database?.schema), all]
}

/**
 * @param count the number of the statement's own parameters
 * @param schema the store's, if the statement must check its database
 */
export function guardedSql(text: string, count: number, wantsId: boolean, schema?: string): string {
  const [added, required, marker] = [1, 2, 3].map((at) => `$${count + at}::text`)
  const check = schema === undefined ? '' : `, ${databaseCheck(schema, count + 3)}`
  const caller = `caller AS MATERIALIZED (
    SELECT xid, strpos(marks, ${required}) > 0
      OR (length(marks) > ${recentLength} AND ${required} COLLATE "C" BETWEEN marks AND substr(marks, ${markLength + 1})) AS is_open${check}
    FROM (SELECT txid_current_if_assigned() AS xid, set_config('${marksSetting}',
        left(marks, ${markLength}) || right(substr(marks, ${markLength + 1}), ${recentLength}), true) AS marks
      FROM concat(current_setting('${marksSetting}', true), ${added}) AS marks) AS marked)`
  const isOpen = '(SELECT is_open FROM caller)'
  const { queries, main, hasRows } = splitStatement(
    text
      .replaceAll(whileOpen, isOpen)
      .replace(/(\$\d+::text)(?=::json)/g, `(CASE WHEN ${isOpen} THEN $1 END)`)
      // `wantsId` assigns an id, which the statement must not take for a sign of an earlier write.
      .replaceAll('txid_current_if_assigned()', '(SELECT xid FROM caller)'),
  )
  const id = wantsId ? 'CASE WHEN NOT pg_is_in_recovery() THEN txid_current() END' : "''"
  const state = `concat(CASE WHEN is_open THEN 'open '
    WHEN txid_status(nullif(${marker}, '')::bigint) = 'committed' THEN 'committed ' ELSE 'ended ' END, ${id}) AS guard`
  const from = hasRows
    ? `, found.* FROM caller LEFT JOIN (SELECT 'row'::text AS present, * FROM guarded) AS found ON true`
    : ' FROM caller'
  const head = queries.replace(/WITH( RECURSIVE)?/, (start) => `${start} ${caller},`)
  return `${head} guarded AS (${main}) SELECT ${state}${from}`
}

/** `id` is that of the transaction. It is empty if it was not wanted, or if the client returns no rows. */
export function readGuarded(all: readonly SqlRow[]): {
  /** Of the transaction in which the call began. A client that returns no rows counts as `open`. */
  readonly state: 'open' | 'committed' | 'ended'
  readonly id: string
  readonly rows: readonly SqlRow[]
} {
  const [state, id = ''] = ((all[0]?.guard ?? '') as string).split(' ')
  return {
    state: state === 'committed' || state === 'ended' ? state : 'open',
    id,
    rows: all.filter(({ present }) => present),
  }
}

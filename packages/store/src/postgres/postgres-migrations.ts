/** Applies the numbered migrations of a PostgreSQL store, and refuses a schema that lacks a required one. */
import { type DatabaseClient, NodosumError } from '@nodosum/kernel'
import {
  describeObject,
  isForeignSql,
  isOwnHistorySql,
  jobObjects,
  type ObjectName,
} from './name-conflicts.ts'
import { isLargeSql, type OnlineIndex } from './online-indexes.ts'
import { PostgresConnection } from './postgres-connection.ts'
import { sqlStateOf, storeFailed } from './postgres-errors.ts'
import {
  fileOf,
  lastRequiredMigration,
  type Migration,
  migrations,
  postgresVersion,
  savedStoreIdSql,
  tables,
} from './postgres-schema.ts'
import { type DatabaseId, serverSql } from './transaction-sql.ts'

/** The first migration may build indexes on a table of any size. */
export const migrationTimeoutMs = 600_000

/**
 * Above READ COMMITTED, a node that has waited for another's migration has a stale snapshot. It fails with a
 * duplicate object, or on PostgreSQL 18 with an internal error.
 */
const staleSnapshot = /^(23505|42P06|42P07|42701|42710|XX000)$/
const attemptsMax = 3

const namespace = "to_regnamespace('nodosum')"
const laterObjects: readonly ObjectName[] = ['migrations', ...jobObjects]

/** One statement, so that a concurrent migration cannot make the store's objects seem foreign. */
const objectsSql = [
  `SELECT relname::text AS name, 'present' AS state FROM pg_class WHERE relnamespace = ${namespace}`,
  ...laterObjects.map(
    (name) => `SELECT '${name}', 'foreign' WHERE ${isForeignSql(name, namespace)}`,
  ),
  ...migrations.map(({ number, existsSql }) => `SELECT '${number}', 'applied' WHERE ${existsSql}`),
].join(' UNION ALL ')

/** What a schema lacks. */
interface SchemaState {
  readonly missingTables: readonly string[]
  /** The migrations that are not recorded. */
  readonly pending: readonly Migration[]
  /** Those whose objects do not exist, apart from indexes. */
  readonly absent: readonly Migration[]
  /** The names that the app uses for objects of its own. */
  readonly conflicts: readonly ObjectName[]
}

interface Gaps extends SchemaState {
  /** The migrations that a process would have to do without. */
  readonly missing: readonly Migration[]
  readonly lacksIndex: boolean
}

/** What a process may do to the schema. */
export interface SchemaTerms {
  /** Why it may apply no migration. */
  readonly refusal?: string | undefined
  /** Whether it creates the tables in an empty schema, or even replaces dropped ones. */
  readonly creates?: 'empty' | 'dropped' | undefined
  /** It also applies the optional migrations, and must be able to build the indexes that lag. */
  readonly maintains?: boolean | undefined
  /** False in a transaction, where an index cannot be built concurrently. */
  readonly isOnline?: boolean | undefined
}

/** What a usable schema still lacks. */
interface Remainder {
  /** Names the optional migrations that could not be applied. */
  readonly warning: NodosumError | null
  readonly lacksIndex: boolean
}

/**
 * The way into the tables for every process: it applies the required migrations, or fails.
 *
 * @throws `STORE_FAILED`, which names the files to run. It is temporary if the cause is, such as a backup's lock
 */
export async function requireSchema(
  client: DatabaseClient,
  connection: PostgresConnection,
  schema: string,
  terms: SchemaTerms,
): Promise<Remainder> {
  let state = await readGaps(connection, schema, terms)
  let failure: NodosumError | null = null
  const isUsable = !state.missing.some(isRequired)
  if (!isUsable || (terms.maintains && state.pending.length > 0)) {
    const obstacle = (isUsable ? undefined : obstacleOf(state, schema, terms)) ?? terms.refusal
    failure =
      obstacle === undefined
        ? await migrate(client, schema, state.pending, terms.isOnline)
        : storeFailed('permanent', obstacle)
    // A failure may have aborted the caller's transaction.
    state = await readGaps(connection, schema, terms).catch((error: Error) =>
      failure === null ? Promise.reject(error) : state,
    )
  }
  const { missing, lacksIndex } = state
  if (missing.some(isRequired)) throw missingError(state, schema, failure)
  const warns = terms.maintains && missing.length > 0
  return { warning: warns ? missingError(state, schema, failure) : null, lacksIndex }
}

function missingError(
  { missing, pending }: Gaps,
  schema: string,
  failure: NodosumError | null,
): NodosumError {
  const first = missing[0] as Migration
  const lost = `an object of ${fileOf(first)} has been dropped or replaced, so first run DELETE FROM ${schema}.migrations WHERE number >= ${first.number}`
  const cause = pending.includes(first)
    ? (failure ?? storeFailed('permanent', 'this role cannot build their indexes'))
    : storeFailed('permanent', lost)
  const files = migrations.filter(
    (one) => missing.includes(one) || (one.number > first.number && pending.includes(one)),
  )
  const wait = cause.class === 'permanent' ? '' : 'try again, as when a backup has ended, or '
  const some = `, or only ${files.map(fileOf).join(', ')} from postgres/migrations`
  const message = `the schema ${schema} lacks migrations (${cause.message}): ${wait}as its owner, call createPostgresTables(client) or run postgres/schema.sql${files.length < migrations.length ? some : ''}`
  return storeFailed(cause.class, message, cause.cause)
}

function isRequired({ number }: Migration): boolean {
  return number <= lastRequiredMigration
}

/** Why the pending migrations must not be applied. */
function obstacleOf(
  { missingTables, conflicts }: SchemaState,
  schema: string,
  { creates }: SchemaTerms,
): string | undefined {
  const names = conflicts.map((name) => describeObject(name, schema.replaceAll('"', '')))
  if (names.length > 0)
    return `the store needs the name of ${names.join(' and of ')}, which it did not create, so first rename or move yours`
  // A table that was dropped is not silently replaced by an empty one. Earlier releases lacked these two.
  const isOld = missingTables.includes('version') || missingTables.includes('nodes')
  const mayCreate = missingTables.includes('messages')
    ? creates === 'empty' && missingTables.length === tables.length
    : isOld || missingTables.length === 0
  if (mayCreate || creates === 'dropped') return undefined
  return `the tables of postgresStore are missing: ${missingTables.join(', ')}`
}

/** An index may lag only on a large table, where it has to be built concurrently. */
async function readGaps(
  connection: PostgresConnection,
  schema: string,
  { maintains, refusal }: SchemaTerms,
): Promise<Gaps> {
  const state = await readSchema(connection, schema)
  const { pending, absent, missingTables } = state
  const indexes = missingTables.length > 0 ? [] : await missingIndexes(connection, schema, pending)
  const missing = migrations.filter((migration) => {
    const own = indexes.filter(({ index }) => migration.indexes.includes(index))
    const mayLag = own.some(
      ({ isLarge, isOwner }) => isLarge && (!maintains || (isOwner && refusal === undefined)),
    )
    return absent.includes(migration) || (own.length > 0 && !mayLag)
  })
  return { ...state, missing, lacksIndex: indexes.length > 0 }
}

/** Takes no lock, and needs no privilege beyond USAGE. @param schema a quoted identifier */
export async function readSchema(
  connection: PostgresConnection,
  schema: string,
): Promise<SchemaState> {
  const rows = await connection.run(objectsSql.replaceAll('nodosum', schema))
  const is = (state: string, name: string): boolean =>
    rows.some((row) => row.state === state && String(row.name) === name)
  const missingTables = tables.filter((table) => !is('present', table))
  const conflicts = laterObjects.filter((name) => is('foreign', name))
  const isReadable = is('present', 'migrations') && !is('foreign', 'migrations')
  const recorded = isReadable
    ? await connection.run(`SELECT number::text FROM (SELECT number FROM ${schema}.migrations UNION SELECT 1) AS applied
        WHERE ${isOwnHistorySql(schema)}`)
    : []
  if (isReadable && recorded.length === 0) conflicts.unshift('migrations')
  // Earlier releases applied the first migration without recording it.
  const pending = migrations.filter(({ number }) =>
    number === 1
      ? missingTables.length > 0
      : !recorded.some((row) => Number(row.number) === number),
  )
  const absent = migrations.filter(({ number }) => !is('applied', String(number)))
  return { missingTables, pending, absent, conflicts }
}

export async function missingIndexes(
  connection: PostgresConnection,
  schema: string,
  among: readonly Migration[] = migrations,
): Promise<{ index: OnlineIndex; isLarge: boolean; isOwner: boolean }[]> {
  const all = among.flatMap(({ indexes }) => indexes)
  const checks = all.map(
    ({ table, isMissingSql }, at) => `SELECT ${at} AS at, (${isLargeSql('oid')})::text AS large,
      pg_has_role(relowner, 'USAGE')::text AS owner FROM pg_class WHERE oid = to_regclass('nodosum.${table}') AND ${isMissingSql}`,
  )
  if (checks.length === 0) return []
  const rows = await connection.run(checks.join(' UNION ALL ').replaceAll('nodosum', schema))
  return rows.map(({ at, large, owner }) => ({
    index: all[Number(at)] as OnlineIndex,
    isLarge: String(large) === 'true',
    isOwner: String(owner) === 'true',
  }))
}

/**
 * Applies migrations in order, up to the first that fails, and returns its error. Any number of nodes may do so at once.
 *
 * @param isOnline leaves the index of a large table to `finishMigrations`
 */
export function migrate(
  client: DatabaseClient,
  schema: string,
  pending: readonly Migration[],
  isOnline = true,
): Promise<NodosumError | null> {
  return PostgresConnection.during(client, migrationTimeoutMs, async (connection) => {
    for (const { sql, onlineSql } of pending)
      await apply(connection, (isOnline ? onlineSql : sql).replaceAll('nodosum', schema))
    return null
  }).catch((error: NodosumError) => error)
}

async function apply(connection: PostgresConnection, sql: string): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      return void (await connection.run(sql))
    } catch (error) {
      if (attempt === attemptsMax || !staleSnapshot.test(sqlStateOf(error) ?? '')) throw error
    }
  }
}

export interface StoreId extends DatabaseId {
  /** Null if the table `version` is empty. */
  readonly version: number | null
  /** What nodes compare. It also depends on the name of the database. */
  readonly sharedId: string
}

/** @throws `STORE_FAILED` if the store needs a newer release */
export async function readStoreId(
  connection: PostgresConnection,
  schema: string,
): Promise<StoreId> {
  const [row] = await connection.run(
    `SELECT version, stored, left(md5(concat(stored, current_database())), 8) AS id,
      current_database()::text AS database, ${serverSql} AS server FROM (
      SELECT max(version) AS version, coalesce(max(store_id), ${savedStoreIdSql.replaceAll('nodosum', schema)}, '') AS stored
      FROM ${schema}.version) AS store`,
  )
  if (Number(row?.version) <= postgresVersion)
    return {
      version: Number(row?.version) || null,
      stored: String(row?.stored),
      sharedId: String(row?.id),
      database: String(row?.database),
      server: String(row?.server),
    }
  const message = `the tables of postgresStore have schema version ${Number(row?.version)}, but this release supports ${postgresVersion}`
  throw new NodosumError('ERR_NODOSUM_STORE_FAILED', message)
}

/** For a client that returns no rows, and so cannot read the schema. Repeating a migration is harmless. */
export async function migrateUnseen(
  client: DatabaseClient,
  connection: PostgresConnection,
  schema: string,
): Promise<void> {
  const failure = await migrate(client, schema, migrations.filter(isRequired), false)
  if (failure !== null) throw failure
  const checks = migrations
    .filter(isRequired)
    .map(
      (one) =>
        `IF NOT (${one.existsSql}) THEN RAISE 'the schema lacks ${fileOf(one)}, because the app uses one of its names'; END IF;`,
    )
  await connection.run(`DO $$ BEGIN ${checks.join(' ').replaceAll('nodosum', schema)} END $$`)
  await migrate(client, schema, migrations.slice(lastRequiredMigration), false)
}

/** A migration grants what it creates, but a restore may have left that out. @throws `STORE_FAILED` */
export async function requireGrants(connection: PostgresConnection, schema: string): Promise<void> {
  const rows = await connection.run(
    `SELECT name FROM unnest(ARRAY['job_records', 'schedules', 'known_clusters']) AS name
      WHERE NOT has_table_privilege('${schema}.' || name, 'UPDATE')
    UNION ALL SELECT name FROM pg_get_serial_sequence('${schema}.messages', 'position') AS name
      WHERE NOT has_sequence_privilege(name, 'USAGE')`,
  )
  if (rows.length === 0) return
  const message = `this role may not use ${rows.map(({ name }) => name).join(', ')} in the schema ${schema}: grant it SELECT, INSERT, UPDATE and DELETE on all tables, and USAGE on all sequences`
  throw storeFailed('permanent', message)
}

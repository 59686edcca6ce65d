/** Applies the numbered migrations of a PostgreSQL store. */
import { type DatabaseClient, NodosumError } from '@nodosum/kernel'
import { PostgresConnection } from './postgres-connection.ts'
import { sqlStateOf } from './postgres-errors.ts'
import { type Migration, migrations, postgresVersion, tables } from './postgres-schema.ts'
import type { SchemaFeatures } from './postgres-sql.ts'

/** The first migration may build indexes on a table of any size. */
const migrationTimeoutMs = 600_000

/**
 * Above READ COMMITTED, a node that has waited for another's migration has a stale snapshot. It fails with a
 * duplicate object, or on PostgreSQL 18 with an internal error.
 */
const staleSnapshot = /^(23505|42P06|42P07|42701|42710|XX000)$/
const attemptsMax = 3

/** What a schema lacks. */
export interface SchemaState {
  readonly missingTables: readonly string[]
  readonly pending: readonly Migration[]
}

/** Takes no lock, and needs no privilege beyond USAGE. @param schema a quoted identifier */
export async function readSchema(
  connection: PostgresConnection,
  schema: string,
  known: readonly Migration[] = migrations,
): Promise<SchemaState> {
  const rows = await connection.run(
    'SELECT relname::text AS name FROM pg_class WHERE relnamespace = to_regnamespace($1::text)',
    [schema],
  )
  const present = new Set(rows.map(({ name }) => name))
  const missingTables = tables.filter((table) => !present.has(table))
  const recorded = present.has('migrations')
    ? await connection.run(`SELECT number::text FROM ${schema}.migrations`)
    : []
  // Earlier releases applied the first migration without recording it.
  const isPending = ({ number }: Migration): boolean =>
    number === 1 ? missingTables.length > 0 : !recorded.some((row) => row.number === `${number}`)
  return { missingTables, pending: known.filter(isPending) }
}

/** Applies migrations in order. Any number of nodes may do so at once. */
export async function migrate(
  client: DatabaseClient,
  schema: string,
  pending: readonly Migration[],
): Promise<void> {
  await PostgresConnection.during(client, migrationTimeoutMs, async (connection) => {
    for (const [index, { sql }] of pending.entries()) {
      try {
        await apply(connection, sql.replaceAll('nodosum', schema))
      } catch (error) {
        if (pending.slice(index).some(({ isRequired }) => isRequired)) throw error
        return
      }
    }
  })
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

/** Returns the id of the store. @throws `STORE_FAILED` if it needs a newer release */
export async function readStoreId(connection: PostgresConnection, schema: string): Promise<string> {
  const [row] = await connection.run(
    `SELECT max(version) AS version, left(md5(concat(max(store_id), current_database())), 8) AS id
    FROM ${schema}.version`,
  )
  if (Number(row?.version) <= postgresVersion) return String(row?.id)
  const message = `the tables of postgresStore have schema version ${Number(row?.version)}, but this release supports ${postgresVersion}`
  throw new NodosumError('ERR_NODOSUM_STORE_FAILED', message)
}

/** Finds the optional parts of the schema that exist, and that this role may use. */
export async function readFeatures(
  connection: PostgresConnection,
  schema: string,
): Promise<SchemaFeatures> {
  const rows = await connection.run(
    `SELECT attname::text AS name FROM pg_attribute WHERE has_table_privilege(attrelid, 'DELETE')
      AND (attrelid, attname) IN ((to_regclass($1::text || '.job_records'), 'written'),
        (to_regclass($1::text || '.schedules'), 'tick_ms'), (to_regclass($1::text || '.messages'), 'claimed'))`,
    [schema],
  )
  const has = (column: string): boolean => rows.some(({ name }) => name === column)
  return { hasRecords: has('written') && has('tick_ms'), hasWorkers: has('claimed') }
}

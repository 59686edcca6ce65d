import { type DatabaseClient, type Logger, NodosumError } from '@nodosum/kernel'
import { PolledCheck } from '@nodosum/kernel/internal'
import type { ClusterRecord } from './cluster-record.ts'
import { finishMigrations } from './late-migrations.ts'
import type { PostgresConnection } from './postgres-connection.ts'
import { readStoreId, type StoreId } from './postgres-migrations.ts'

const intervalMs = 10_000
const retryMaxMs = 3_600_000

/** Keeps a raised sequence above the positions that are drawn while it is being raised. */
const positionMargin = 100_000

interface WatchedSchema {
  readonly client: DatabaseClient
  readonly connection: PostgresConnection
  /** A quoted identifier. */
  readonly schema: string
  readonly storeId: StoreId
  readonly record: ClusterRecord
  readonly hasLateMigrations: boolean
  readonly logger: Logger | undefined
}

/** Repairs what administration has done to the tables of a running node, and reports what it cannot repair. */
export class SchemaWatch {
  problem: NodosumError | null = null
  readonly #watched: WatchedSchema
  readonly #pace = new PolledCheck(performance.now() + intervalMs)
  #migrateAtMs: number
  #retryMs = intervalMs

  constructor(watched: WatchedSchema) {
    this.#watched = watched
    this.#migrateAtMs = watched.hasLateMigrations ? 0 : Number.POSITIVE_INFINITY
  }

  /** Starts the work that is due. */
  tick(): void {
    if (performance.now() >= this.#migrateAtMs) void this.#migrate()
    if (!this.#pace.polled(performance.now())) return
    // One after the other, or they would open a second connection. The polls report an outage.
    this.check()
      .finally(() => this.#watched.record.refresh())
      .catch(() => undefined)
  }

  async check(): Promise<void> {
    this.#pace.dueAt(Number.POSITIVE_INFINITY)
    try {
      const { connection, schema, logger } = this.#watched
      const problem = (await repairSequence(connection, schema, logger)) ?? (await this.#repairId())
      if (problem !== null && this.problem === null)
        logger?.warn({ event: 'store.tables_changed' }, problem.message)
      this.problem = problem
    } finally {
      this.#pace.dueAt(performance.now() + intervalMs, this.problem !== null)
    }
  }

  async #repairId(): Promise<NodosumError | null> {
    const { connection, schema, storeId } = this.#watched
    const found = await readStoreId(connection, schema)
    // A table that was empty from the start stays so, because replication or a restore may be about to fill it.
    if (found.version === null && storeId.version !== null) {
      const restore = `INSERT INTO ${schema}.version VALUES (${storeId.version}, $1::text) ON CONFLICT DO NOTHING`
      const isRestored = await connection.run(restore, [storeId.stored]).then(
        () => true,
        () => false,
      )
      if (isRestored) return null
    }
    if (found.sharedId === storeId.sharedId) return null
    return tablesProblem(
      'The tables of the store have been reset',
      `the id in ${schema}.version has changed since this node started, so newer nodes take it for another store`,
      'Restart this node.',
    )
  }

  async #migrate(): Promise<void> {
    const { client, connection, schema, logger } = this.#watched
    this.#migrateAtMs = Number.POSITIVE_INFINITY
    try {
      if (!(await finishMigrations(client, connection, schema)))
        this.#migrateAtMs = performance.now() + intervalMs
    } catch (cause) {
      const error = cause as NodosumError
      if (error.code === 'ERR_NODOSUM_SHUT_DOWN') return
      const message = `cannot finish the migrations of the schema ${schema} (${error.message}): run postgres/schema.sql as its owner`
      logger?.warn({ event: 'store.migration_missing' }, message)
      if (error.class !== 'permanent') this.#migrateAtMs = performance.now() + this.#retryMs
      this.#retryMs = Math.min(retryMaxMs, 2 * this.#retryMs)
    }
  }
}

/**
 * Raises the sequence of positions above the stored jobs, because logical replication copies rows but no sequences.
 * No statement fails for lack of a privilege, so this is safe in a caller's transaction.
 *
 * @returns the problem, if the role may not repair it
 */
async function repairSequence(
  connection: PostgresConnection,
  schema: string,
  logger?: Logger,
): Promise<NodosumError | null> {
  const [sequence] = await connection.run(
    `SELECT name, has_sequence_privilege(name, 'UPDATE')::text AS writable,
      has_table_privilege(to_regclass('${schema}.dead_letters'), 'SELECT')::text AS letters
    FROM pg_get_serial_sequence('${schema}.messages', 'position') AS name
    WHERE has_sequence_privilege(name, 'SELECT') AND has_column_privilege('${schema}.messages', 'position', 'SELECT')`,
  )
  if (sequence === undefined) return null
  const name = String(sequence.name)
  const isWritable = String(sequence.writable) === 'true'
  // Jobs work beside dead letters with higher positions, so these justify a repair but no health problem.
  const tables =
    isWritable && String(sequence.letters) === 'true' ? ['messages', 'dead_letters'] : ['messages']
  const lastValue = 'coalesce(pg_sequence_last_value($1::text::regclass), 0)'
  // The bound keeps the scan away from the index entries of finished jobs.
  const highest = tables.map(
    (table) =>
      `(SELECT max(position) FROM ${schema}.${table} WHERE position > (SELECT ${lastValue}))`,
  )
  const [row] = await connection.run(`SELECT greatest(${highest.join()})::text AS highest`, [name])
  if (row?.highest == null) return null
  const top = BigInt(String(row.highest))
  // After ALTER SEQUENCE … RESTART, the last value is null until the next one is drawn, however high that is.
  const [behind] = await connection.run(
    `SELECT 1 AS behind FROM ${name} WHERE last_value - (NOT is_called)::int < ${top}`,
  )
  if (behind === undefined) return null
  const detail = `the sequence ${name} is behind the stored jobs, as after logical replication`
  const raise = `SELECT setval('${name}', ${top + BigInt(positionMargin)})`
  if (!isWritable)
    return tablesProblem(
      'New jobs can fail or run out of order',
      detail,
      `Run "${raise}" as its owner.`,
    )
  // The value is read again under the lock, so that a second node cannot set it back.
  await connection.run(
    `${raise}::text WHERE CASE WHEN pg_advisory_xact_lock(1315923057)::text = '' THEN ${lastValue} < ${top} END`,
    [name],
  )
  logger?.warn({ event: 'store.tables_changed' }, `${detail}; it has been raised`)
  return null
}

function tablesProblem(title: string, detail: string, remedy: string): NodosumError {
  return new NodosumError('ERR_NODOSUM_STORE_FAILED', `${detail}. ${remedy}`, {
    details: { title, remedy },
  })
}

/** Finishes the migrations that have had to wait for a long transaction, or for a concurrent index build. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { DatabaseClient } from '@nodosum/kernel'
import { dropInvalidIndexSql } from './online-indexes.ts'
import { PostgresConnection } from './postgres-connection.ts'
import { migrate, migrationTimeoutMs, missingIndexes, readSchema } from './postgres-migrations.ts'
import { withoutBlocking } from './postgres-schema.ts'

const pollMs = 250
const pollsMax = 40

const isOnOurTablesSql = `relation IN (to_regclass('nodosum.messages'), to_regclass('nodosum.dead_letters'),
  to_regclass('nodosum.job_records'))`

/** The transactions that a migration or a concurrent build would wait for. */
const transactionsSql = `SELECT DISTINCT virtualtransaction AS id FROM pg_locks JOIN pg_stat_activity USING (pid)
  WHERE datname = current_database() AND pid <> pg_backend_pid() AND pid NOT IN (SELECT pid FROM pg_stat_progress_vacuum)
    AND (backend_xmin IS NOT NULL OR ${isOnOurTablesSql})`

/** Two builds that start together deadlock. A build outlasts the lease, but holds its lock on the table throughout. */
const electSql = `INSERT INTO nodosum.locks AS held VALUES ('', 'migration', '', '', clock_timestamp() + interval '5 s')
  ON CONFLICT (cluster, name) DO UPDATE SET expires = excluded.expires WHERE held.expires < clock_timestamp()
    AND NOT EXISTS (SELECT FROM pg_locks JOIN pg_stat_activity USING (pid) WHERE datname = current_database()
      AND mode = 'ShareUpdateExclusiveLock' AND pid NOT IN (SELECT pid FROM pg_stat_progress_vacuum) AND ${isOnOurTablesSql})
  RETURNING name`
const resignSql = `DELETE FROM nodosum.locks WHERE cluster = '' AND name = 'migration'`

/**
 * Starts only when the transactions that are open now have ended. A concurrent build would otherwise hold one of
 * the app's connections for as long as a backup takes.
 *
 * @returns false if it must be called again, as when they are still open after 10 s
 */
export async function finishMigrations(
  client: DatabaseClient,
  connection: PostgresConnection,
  schema: string,
): Promise<boolean> {
  const run = (sql: string, on = connection): ReturnType<PostgresConnection['run']> =>
    on.run(sql.replaceAll('nodosum', schema))
  let open: unknown[] | null = null
  for (let poll = 0; ; poll++) {
    const ids = (await run(transactionsSql)).map(({ id }) => id)
    open = ids.filter((id): boolean => open?.includes(id) ?? true)
    if (open.length === 0) {
      if ((await run(electSql)).length > 0) break
      open = null
    }
    if (poll === pollsMax) return false
    await sleep(pollMs)
  }
  try {
    for (const { index } of await missingIndexes(connection, schema)) {
      await PostgresConnection.during(client, migrationTimeoutMs, async (patient) => {
        await run(withoutBlocking(dropInvalidIndexSql(index)), patient)
        await run(
          `CREATE INDEX CONCURRENTLY ${index.name} ON nodosum.${index.table} ${index.definition}`,
          patient,
        )
      })
    }
    const { pending } = await readSchema(connection, schema)
    const failure = await migrate(client, schema, pending)
    if (failure !== null) throw failure
    return true
  } finally {
    await run(resignSql).catch(() => undefined)
  }
}

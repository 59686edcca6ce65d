/** The public functions of the PostgreSQL store. */

import {
  type DatabaseClient,
  type Logger,
  type MessageStore,
  NodosumError,
  parseClusterName,
  type StoreSource,
} from '@nodosum/kernel'
import { type CallOptions, callDuration, checkCallOptions } from '@nodosum/kernel/options/internal'
import { BoundTransaction, otherDatabaseError } from './bound-transaction.ts'
import { adaptToClient } from './client-probe.ts'
import { ClusterRecord, type Role, readAsClient, recordMove } from './cluster-record.ts'
import { canCallInsertsSql, insertCalls } from './insert-functions.ts'
import { finishMigrations } from './late-migrations.ts'
import { PostgresConnection } from './postgres-connection.ts'
import { rethrowIdempotent } from './postgres-errors.ts'
import { moveRecordsSql } from './postgres-job-sql.ts'
import { PostgresLocks } from './postgres-locks.ts'
import {
  migrateUnseen,
  readStoreId,
  requireGrants,
  requireSchema,
  type SchemaTerms,
} from './postgres-migrations.ts'
import { PostgresRegistry } from './postgres-registry.ts'
import { PostgresStore } from './postgres-store.ts'
import { rateColumnSql } from './rate-column.ts'
import { SchemaWatch } from './schema-watch.ts'
import { checkClient, withOptionalRows } from './sql-client.ts'
import { StoreDatabase } from './store-database.ts'

/** Default deduplication window of `firstTime`: 30 days. */
const handledKeptMsDefault = 2_592_000_000

const queryTimeoutMsDefault = 15_000

/**
 * A shorter lease would gain little, because a worker must also be declared failed. With a longer one, the lists
 * of running jobs, which look ten minutes ahead, would have too little margin for clock skew.
 */
const jobLease = { defaultMs: 30_000, minMs: 5_000, maxMs: 300_000 }

/** For the functions that scripts call, which have no `queryTimeoutMs`. */
const setUpTimeoutMs = 60_000

const moveBatchSize = 5_000

type Scope = Partial<NonNullable<Parameters<StoreSource['open']>[0]>>

/** Options of `postgresStore`. */
export interface PostgresStoreOptions {
  /**
   * How long `context.firstTime` remembers a job at least, in milliseconds. It never forgets a job that is still
   * stored, or whose dead letter is. Default: 30 days.
   */
  readonly handledKeptMs?: number | undefined
  /**
   * How long this node's jobs stay claimed after it dies or blocks, from 5,000 to 300,000 milliseconds. The lease
   * is renewed while a job runs, so it does not limit a job's duration. Nodes may differ. Default: 30,000.
   */
  readonly jobLeaseMs?: number | undefined
  /**
   * Whether the store creates and migrates its tables when it opens. Turn it off during logical replication, which
   * does not copy changes of the schema. It then does not open without the required migrations. Default: true.
   */
  readonly migrate?: boolean | undefined
  /** The schema of the tables. Pass the same to `createPostgresTables`. Default: `nodosum`. */
  readonly schema?: string | undefined
  /** The deadline of each statement, in milliseconds. Default: 15,000. */
  readonly queryTimeoutMs?: number | undefined
}

const schemaOptions: CallOptions = new Map([
  [
    'schema',
    {
      takes: 'a name of 1 to 63 characters from A-Z a-z 0-9 _ -',
      accepts: (value) => typeof value === 'string' && /^[\w-]{1,63}$/.test(value),
    },
  ],
])
const knownOptions: CallOptions = new Map([
  ...schemaOptions,
  ['migrate', { takes: 'true or false', accepts: (value) => typeof value === 'boolean' }],
  ['queryTimeoutMs', callDuration(100)],
  [
    'jobLeaseMs',
    {
      takes: `a number of milliseconds from ${jobLease.minMs} to ${jobLease.maxMs}`,
      accepts: (value) =>
        typeof value === 'number' && value >= jobLease.minMs && value <= jobLease.maxMs,
    },
  ],
  [
    'handledKeptMs',
    {
      takes: 'a number of milliseconds, at least 60000',
      accepts: (value) => typeof value === 'number' && value >= 60_000,
    },
  ],
])

/**
 * Stores messages in your PostgreSQL database, so that you can enqueue them in your own transactions. All
 * nodes that use the database share the messages: if one node dies, another delivers its backlog. Without
 * `voters`, the database also holds the locks and registers. Without `discovery`, nodes find each other in it.
 *
 * @param client a SQL client or pool; its number of connections limits the concurrent statements
 * @throws `CONFIG_INVALID` if `client` is not a SQL client
 */
export function postgresStore(
  client: DatabaseClient,
  options: PostgresStoreOptions = {},
): StoreSource {
  checkClient('postgresStore(client)', client)
  checkCallOptions('postgresStore(client, options)', options, knownOptions)
  const { handledKeptMs = handledKeptMsDefault, queryTimeoutMs = queryTimeoutMsDefault } = options
  const jobLeaseMs = Math.ceil(options.jobLeaseMs ?? jobLease.defaultMs)
  const schema = quotedSchema(options)
  const refusal = options.migrate === false ? 'postgresStore has migrate: false' : undefined
  const prepare = (connection: PostgresConnection, terms: SchemaTerms = {}) =>
    requireSchema(client, connection, schema, { ...terms, refusal: terms.refusal ?? refusal })
  /** The check of the schema is costly, and on a busy database it could outlast the short deadline of a first lock. */
  let hasOpened = false

  async function open(scope: Scope, cluster: string): Promise<MessageStore> {
    const { transaction, skipsMigrations, isClient, logger } = scope
    const connection = new PostgresConnection(client, queryTimeoutMs)
    const reader = transaction ? new PostgresConnection(transaction, queryTimeoutMs) : connection
    const maintains = !isClient && !skipsMigrations
    try {
      await prepareClient(reader, logger)
      connection.isInTextMode = reader.isInTextMode
      const { warning, lacksIndex } = await prepare(reader, {
        refusal: skipsMigrations || transaction ? 'this process applies none' : undefined,
        creates: scope.createsTables ? 'empty' : undefined,
        maintains,
      })
      if (warning !== null) logger?.warn({ event: 'store.migration_missing' }, warning.message)
      if (maintains) await requireGrants(connection, schema)
      const askedMs = performance.now()
      const storeId = await readStoreId(reader, schema)
      const database = StoreDatabase.of(client, schema, queryTimeoutMs)
      if (transaction === undefined) database.id = storeId
      else if (await database.differsFrom(transaction, storeId, performance.now() - askedMs))
        throw otherDatabaseError(database)
      connection.database = database
      const record = await ClusterRecord.open(connection, reader, {
        schema,
        cluster,
        role: roleOf(scope),
        // A caller that does not say may encrypt by itself.
        hasKeys: scope.hasPayloadKeys ?? true,
        hasOwnDiscovery: scope.hasOwnDiscovery,
      })
      const hasLateMigrations =
        maintains && (lacksIndex || (warning !== null && warning.class !== 'permanent'))
      const watch = new SchemaWatch({
        client,
        connection,
        schema,
        storeId,
        record,
        hasLateMigrations,
        logger,
      })
      // A read-only database cannot be repaired yet, and must still open.
      // In a caller's transaction, the check would keep its lock, and conflict with other serializable enqueues.
      if (transaction === undefined) await watch.check().catch(() => undefined)
      const { canCallInserts, ...server } = await readServer(reader, schema)
      const settings = { ...server, schema, clusterSql: record.clusterSql }
      if (!canCallInserts) database.calls.clear()
      else for (const [text, call] of insertCalls(settings)) database.calls.set(text, call)
      const store = new PostgresStore(connection, {
        ...settings,
        record,
        cluster,
        handledKeptMs,
        jobLeaseMs,
        sharedId: storeId.sharedId,
        watch,
      })
      if (scope.skipsCount !== true) await store.count()
      hasOpened ||= transaction === undefined
      return store
    } catch (error) {
      connection.abandon()
      throw error
    } finally {
      if (reader !== connection) reader.abandon()
    }
  }

  return {
    open: async (scope) => {
      const cluster = scope === undefined ? '' : parseClusterName(scope.cluster, 'cluster')
      return await open(scope ?? {}, cluster).catch((error: NodosumError) => {
        if (scope?.transaction === undefined || !needsPool(error)) throw error
        return open({ ...scope, transaction: undefined }, cluster)
      })
    },
    bindTransaction: (transaction, call) =>
      BoundTransaction.during(
        {
          run: (text, values, own) =>
            PostgresConnection.during(own.client, queryTimeoutMs, (one) =>
              one.run(text, values, own),
            ),
        },
        transaction,
        call,
      ),
    ping: (signal) =>
      PostgresConnection.during(client, queryTimeoutMs, async (connection) => {
        signal.addEventListener('abort', () => connection.abandon())
        await adaptToClient(connection)
      }),
    openLocks: ({ cluster, timeoutMs, isClient }) =>
      new PostgresLocks(client, {
        schema,
        cluster,
        timeoutMs,
        queryTimeoutMs,
        prepare: async (connection) => {
          if (!hasOpened) await prepare(connection)
          // Under a mistyped name, a client's lock would exclude nobody.
          return !isClient || (await readAsClient(connection, { schema, cluster })).isKnown
        },
      }),
    openRegistry: (scope) =>
      new PostgresRegistry(client, {
        ...scope,
        schema,
        queryTimeoutMs,
        prepare: (connection) => prepare(connection, { creates: 'empty' }),
      }),
  }
}

/**
 * Creates or migrates the tables of `postgresStore`, as `postgres/schema.sql` does. If an optional migration fails,
 * or a long transaction delays an index, it emits a process warning with the cause.
 *
 * @throws `STORE_FAILED` if a required migration is missing afterwards
 */
export function createPostgresTables(
  client: DatabaseClient,
  options: Pick<PostgresStoreOptions, 'schema'>,
): Promise<void>
export function createPostgresTables(client: DatabaseClient): Promise<void>
export async function createPostgresTables(
  client: DatabaseClient,
  given?: PostgresStoreOptions | number,
): Promise<void> {
  checkClient('createPostgresTables(client)', client)
  // `pools.map(createPostgresTables)` passes an index.
  const options = typeof given === 'number' ? {} : (given ?? {})
  checkCallOptions('createPostgresTables(client, options)', options, schemaOptions)
  const schema = quotedSchema(options)
  const writer = withOptionalRows(client)
  await PostgresConnection.during(writer, setUpTimeoutMs, async (connection) => {
    // A concurrent build cannot run in a transaction, where all statements have the same start time.
    const began = async (): Promise<unknown> =>
      (await connection.run('SELECT now()::text AS began'))[0]?.began
    const firstBegan = await began()
    if (firstBegan === undefined) return await migrateUnseen(writer, connection, schema)
    const isOnline = firstBegan !== (await began())
    const terms = { creates: 'dropped', maintains: true, isOnline } as const
    const { warning, lacksIndex } = await requireSchema(writer, connection, schema, terms)
    if (warning !== null) process.emitWarning(warning.message, 'NodosumWarning')
    if (lacksIndex && !(await finishMigrations(writer, connection, schema))) {
      const message = `a long transaction is delaying an index of the schema ${schema}: call createPostgresTables(client) again after it`
      process.emitWarning(message, 'NodosumWarning')
    }
  }).catch(rethrowIdempotent)
}

/**
 * Moves the jobs, dead letters and stored schedules of one cluster to another that uses the same tables, as after a blue/green
 * deployment or a change of the cluster's name. Both clusters may be running. Resolves with the counts.
 *
 * @throws `CONFIG_INVALID`; `STORE_FAILED`, after which another call moves the rest
 */
export async function movePostgresJobs(
  client: DatabaseClient,
  options: { readonly from: string; readonly to: string } & Pick<PostgresStoreOptions, 'schema'>,
): Promise<{ readonly jobs: number; readonly deadLetters: number }> {
  const call = 'movePostgresJobs(client, options)'
  checkClient(call, client)
  const { from, to, ...rest } = options ?? {}
  checkCallOptions(call, rest, schemaOptions)
  const names = [parseClusterName(from, 'from'), parseClusterName(to, 'to')]
  if (names[0] === names[1]) {
    throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', `${call}: from and to are both ${from}`)
  }
  const move = async (connection: PostgresConnection, name: string): Promise<number> => {
    const table = `${quotedSchema(rest)}.${name}`
    // Oldest first, so that no job overtakes an earlier one with its ordering key.
    const text = `UPDATE ${table} SET cluster = $2 WHERE cluster = $1 AND position = ANY (ARRAY(
      SELECT position FROM ${table} WHERE cluster = $1 ORDER BY position LIMIT ${moveBatchSize} FOR UPDATE))
      RETURNING 1 AS moved`
    for (let total = 0; ;) {
      const { length } = await connection.run(text, names)
      total += length
      if (length < moveBatchSize) return total
    }
  }
  return await PostgresConnection.during(client, setUpTimeoutMs, async (connection) => {
    const schema = quotedSchema(rest)
    await requireSchema(client, connection, schema, {})
    await recordMove(connection, schema, from, to)
    // Before the jobs, so that no further tick is left behind, and no paused job starts.
    await connection.run(moveRecordsSql(schema), names)
    return {
      jobs: await move(connection, 'messages'),
      deadLetters: await move(connection, 'dead_letters'),
    }
  }).catch(rethrowIdempotent)
}

/** Only the pool can replace a wrapper without rows or a transaction of another database, or migrate the tables. None is an error of the database. */
function needsPool({ class: kind, cause, details }: NodosumError): boolean {
  return kind === 'permanent' && cause === undefined && details.knownClusters === undefined
}

function roleOf({ hasPayloadKeys, skipsMigrations, isClient, isDevelopment }: Scope): Role {
  if (hasPayloadKeys === undefined || skipsMigrations) return 'tool'
  if (isClient) return 'client'
  return isDevelopment ? 'development server' : 'server'
}

function quotedSchema({ schema }: PostgresStoreOptions): string {
  return schema === undefined ? 'nodosum' : `"${schema}"`
}

/** A client that changes values is accepted only if the caller can be warned. */
async function prepareClient(connection: PostgresConnection, logger?: Logger): Promise<void> {
  const fault = await adaptToClient(connection)
  if (fault === null) return
  if (logger === undefined) throw fault
  logger.warn(
    { event: 'store.text_mode' },
    `jobs are transferred as text, which costs more, because ${fault.message}`,
  )
}

async function readServer(
  connection: PostgresConnection,
  schema: string,
): Promise<Record<'isUtf8' | 'hasLz4' | 'hasRates' | 'canCallInserts', boolean>> {
  const [row] = await connection.run(`SELECT current_setting('server_encoding') AS encoding,
    (SELECT name FROM pg_settings WHERE name = 'default_toast_compression' AND 'lz4' = ANY (enumvals)) AS compression,
    ${rateColumnSql(schema)}, (SELECT 1 WHERE ${canCallInsertsSql(schema)}) AS inserts`)
  const [hasLz4, hasRates] = [row?.compression != null, row?.rates != null]
  const canCallInserts = hasRates && row?.inserts != null
  return { isUtf8: row?.encoding === 'UTF8', hasLz4, hasRates, canCallInserts }
}

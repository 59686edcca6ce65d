/** The public functions of the PostgreSQL store. */

import {
  type DatabaseClient,
  type Logger,
  NodosumError,
  parseClusterName,
  type StoreSource,
} from '@nodosum/kernel'
import { type CallOptions, callDuration, checkCallOptions } from '@nodosum/kernel/options/internal'
import { BoundTransaction } from './bound-transaction.ts'
import { adaptToClient } from './client-probe.ts'
import { deadCountedAlways } from './dead-counts.ts'
import { ClientCheck, recordCluster, recordMove } from './known-cluster.ts'
import { finishMigrations, lacksIndex } from './late-migrations.ts'
import { describeObject, type ObjectName } from './name-conflicts.ts'
import { PostgresConnection } from './postgres-connection.ts'
import { lockTimeoutState, rethrowIdempotent, sqlStateOf, storeFailed } from './postgres-errors.ts'
import { moveRecordsSql } from './postgres-job-sql.ts'
import { PostgresLocks } from './postgres-locks.ts'
import {
  migrate,
  migrationIsOff,
  migrationWarning,
  readFeatures,
  readSchema,
  readStoreId,
} from './postgres-migrations.ts'
import { PostgresRegistry } from './postgres-registry.ts'
import { type Migration, tables } from './postgres-schema.ts'
import { PostgresStore, type StoreSettings } from './postgres-store.ts'
import { SchemaWatch } from './schema-watch.ts'
import { checkClient, withOptionalRows } from './sql-client.ts'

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
   * does not copy changes of the schema. Default: true.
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
  const migrates = options.migrate ?? true
  return {
    open: async (scope) => {
      const cluster = scope === undefined ? '' : parseClusterName(scope.cluster, 'cluster')
      const connection = new PostgresConnection(client, queryTimeoutMs)
      const reader = scope?.transaction
        ? new PostgresConnection(scope.transaction, queryTimeoutMs)
        : connection
      try {
        await prepareClient(reader, scope?.logger)
        connection.isInTextMode = reader.isInTextMode
        const found = await prepareSchema(client, reader, schema, { ...scope, migrates })
        const hasKeys = scope?.hasPayloadKeys
        let clientCheck: ClientCheck | null = null
        if (hasKeys !== undefined) {
          const own = { schema, cluster, hasKeys }
          if (scope?.isClient) clientCheck = await ClientCheck.open(connection, reader, own)
          else await recordCluster(connection, own, scope?.logger)
        }
        const store = new PostgresStore(connection, {
          clientCheck,
          schema,
          cluster,
          handledKeptMs,
          jobLeaseMs,
          ...found,
        })
        // A start must not wait for a scan of all dead letters. The node counts the rest in the background.
        if (scope?.skipsCount !== true) await store.count(deadCountedAlways)
        // Under a mistyped name, the store would look empty, and a pause would stop nothing.
        if (clientCheck !== null)
          connection.gate = (transaction) => clientCheck.admit(transaction, 'any')
        return store
      } catch (error) {
        connection.abandon()
        throw error
      } finally {
        if (reader !== connection) reader.abandon()
      }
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
    openLocks: (scope) => new PostgresLocks(client, { ...scope, schema, queryTimeoutMs }),
    openRegistry: (scope) =>
      new PostgresRegistry(client, { ...scope, migrates, schema, queryTimeoutMs }),
  }
}

/**
 * Creates or migrates the tables of `postgresStore`, as `postgres/schema.sql` does. If an optional migration fails,
 * it emits a process warning with the cause.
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
  // Through a wrapper that returns no rows, every migration seems pending. Repeating one is harmless.
  const writer = withOptionalRows(client)
  await PostgresConnection.during(writer, setUpTimeoutMs, async (connection) => {
    const cause = await migrateFully(writer, connection, schema)
    if (cause !== null) process.emitWarning(migrationWarning(schema, cause), 'NodosumWarning')
  }).catch(rethrowIdempotent)
}

/** Returns the reason why optional migrations are still missing, or null. */
async function migrateFully(
  client: DatabaseClient,
  connection: PostgresConnection,
  schema: string,
): Promise<string | null> {
  const { pending, conflicts } = await readSchema(connection, schema)
  if (pending.length === 0) return null
  // A concurrent build cannot run in a transaction, where all statements have the same start time.
  const began = async (): Promise<unknown> =>
    (await connection.run('SELECT now()::text AS began'))[0]?.began
  const firstBegan = await began()
  const isOnline = firstBegan !== (await began())
  const failure = await migrate(client, schema, pending, isOnline)
  if (failure !== null) return failure.message
  if (conflicts.length > 0)
    return `the app must first rename ${conflicts.map((name) => describeObject(name, schema)).join(' and ')}`
  if (!isOnline || !(await lacksIndex(connection, schema))) return null
  return await finishMigrations(client, connection, schema).then(
    (isDone) => (isDone ? null : 'a long transaction is delaying an index'),
    (error: Error) => error.message,
  )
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
    await recordMove(connection, schema, from, to)
    // Before the jobs, so that no further tick is left behind, and no paused job starts.
    if ((await readFeatures(connection, schema)).hasRecords)
      await connection.run(moveRecordsSql(schema), names)
    return {
      jobs: await move(connection, 'messages'),
      deadLetters: await move(connection, 'dead_letters'),
    }
  }).catch(rethrowIdempotent)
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

/** Warns of the app's objects that keep a feature from this store, and returns the cause with its remedy. */
function reportConflicts(
  conflicts: readonly ObjectName[],
  schema: string,
  hasRecords: boolean,
  logger?: Logger,
): string | undefined {
  // If the job tables exist, a table of migrations that is foreign or unreadable blocks no feature.
  const names = conflicts.filter((name) => !hasRecords || name !== 'migrations')
  if (names.length === 0) return undefined
  const objects = names.map((name) => describeObject(name, schema.replaceAll('"', '')))
  const obstacle = `the store needs the name of ${objects.join(' and of ')}, which it did not create: rename or move yours, run createPostgresTables(client) or postgres/schema.sql, and restart`
  const effect = hasRecords
    ? 'busy ordering keys slow down beside a long transaction'
    : 'job results, progress, own ids, steps, pauses, stored schedules and job clients are unavailable'
  logger?.warn({ event: 'store.name_conflict' }, `${effect}, because ${obstacle}`)
  return obstacle
}

/** The last migration that a client needs. */
const jobTablesMigration = 3

/** Applies the migrations that an existing schema lacks. */
async function prepareSchema(
  client: DatabaseClient,
  connection: PostgresConnection,
  schema: string,
  scope: Partial<Parameters<StoreSource['open']>[0]> & { readonly migrates: boolean },
): Promise<
  Pick<StoreSettings, 'sharedId' | 'outdated' | 'isUtf8' | 'features' | 'recordsObstacle' | 'watch'>
> {
  const { createsTables, skipsMigrations, isClient, migrates, logger } = scope
  const { missingTables, pending, conflicts } = await readSchema(connection, schema)
  const apply = async (wanted: readonly Migration[]): Promise<NodosumError | null> => {
    if (wanted.length === 0) return null
    if (migrates) return await migrate(client, schema, wanted)
    const refusal = storeFailed('permanent', migrationIsOff)
    if (wanted.some(({ isRequired }) => isRequired)) throw refusal
    return refusal
  }
  if (missingTables.includes('messages')) {
    const message = `the tables of postgresStore are missing from the schema ${schema}: call createPostgresTables(client) once, or run postgres/schema.sql`
    if (!createsTables || missingTables.length < tables.length)
      throw new NodosumError('ERR_NODOSUM_STORE_FAILED', message)
    await apply(pending).catch((cause: NodosumError) => {
      if (cause.class !== 'permanent') throw cause
      const reason = `${message} (this node cannot create them: ${cause.message})`
      throw new NodosumError('ERR_NODOSUM_STORE_FAILED', reason, { cause })
    })
    return await prepareSchema(client, connection, schema, { ...scope, createsTables: false })
  }
  const isVersion1 = missingTables.includes('version')
  let features = await readFeatures(connection, schema)
  const wanted = pending.filter(({ number }) => {
    if (skipsMigrations) return false
    // A table that was dropped is not silently replaced by an empty one.
    if (number === 1) return isVersion1
    return !isClient || (!features.hasRecords && number <= jobTablesMigration)
  })
  let outdated: NodosumError | null = null
  const failure = await apply(wanted).catch((cause: NodosumError) => {
    if (cause.class !== 'permanent' && sqlStateOf(cause) !== lockTimeoutState) throw cause
    const effect = isVersion1 ? ', so all jobs share one queue' : ''
    const message = `cannot migrate the schema ${schema} (${cause.message})${effect}; run postgres/schema.sql as its owner, and restart`
    const details = { needsMigration: true }
    outdated = new NodosumError('ERR_NODOSUM_STORE_FAILED', message, { cause, details })
    return cause
  })
  const warning = failure === null ? undefined : migrationWarning(schema, failure.message)
  if (warning !== undefined) logger?.warn({ event: 'store.migration_missing' }, warning)
  const storeId = isVersion1 && outdated !== null ? null : await readStoreId(connection, schema)
  const [row] = await connection.run(`SELECT current_setting('server_encoding') AS encoding`)
  if (wanted.length > 0) features = await readFeatures(connection, schema)
  const recordsObstacle = reportConflicts(conflicts, schema, features.hasRecords, logger) ?? warning
  const hasLateMigrations =
    !isClient &&
    wanted.length > 0 &&
    (failure === null ? await lacksIndex(connection, schema) : failure.class !== 'permanent')
  const watch =
    storeId && new SchemaWatch({ client, connection, schema, storeId, hasLateMigrations, logger })
  // A read-only database cannot be repaired yet, and must still open.
  // In a caller's transaction, the check would keep its lock, and conflict with other serializable enqueues.
  if (scope.transaction === undefined) await watch?.check().catch(() => undefined)
  const sharedId = storeId?.sharedId ?? null
  return { sharedId, outdated, features, recordsObstacle, watch, isUtf8: row?.encoding === 'UTF8' }
}

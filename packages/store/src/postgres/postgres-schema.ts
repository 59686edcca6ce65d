/**
 * The schema of a PostgreSQL store, as numbered migrations. `postgres/` has the same SQL as files.
 *
 * In a rolling deploy, the previous release runs on a migrated schema, so a migration only adds tables, or columns with a constant
 * default. It must not scan or rewrite an existing table, because it holds that table's lock until it commits. An
 * index is the exception: see `onlineSql`. Every migration must also succeed if its objects exist without its record.
 */

import { hasInsertFunctionsSql, insertFunctions } from './insert-functions.ts'
import {
  describeObject,
  hasJobTablesSql,
  isForeignSql,
  isOwnHistorySql,
  isOwnSql,
  jobObjects,
  type ObjectName,
  schemaComment,
} from './name-conflicts.ts'
import {
  createIndexSql,
  deadLetterIndex,
  deadPageIndexes,
  groupIndex,
  groupNameIndexes,
  hasColumnSql,
  type OnlineIndex,
  turnIndex,
  unlistedIndex,
} from './online-indexes.ts'
import { ownIdFunction } from './own-id-function.ts'
import { hasRateColumnSql } from './rate-column.ts'

/** The value in the table `version`. A node refuses a higher one. */
export const postgresVersion = 2

/** The last migration of the previous release. A later one is optional: see docs/policies.md. */
export const lastRequiredMigration = 12

export interface Migration {
  readonly number: number
  readonly name: string
  /** One statement, which is idempotent and safe to run on several nodes concurrently. */
  readonly sql: string
  /** What a node runs instead of `sql`. On a large table, it stays pending until its indexes have been built concurrently. */
  readonly onlineSql: string
  /** Those that it adds to existing tables. */
  readonly indexes: readonly OnlineIndex[]
  /** Whether its other objects exist. Unlike its record, they survive a truncation, and every role can see them. */
  readonly existsSql: string
}

const namespace = "to_regnamespace('nodosum')"

/** Wraps statements in a transaction that does not hold up running nodes. They end early with `EXIT migration`. */
export function withoutBlocking(statements: string): string {
  return `DO $$
DECLARE writer regrole; callers_timeout text := current_setting('lock_timeout');
BEGIN
-- Serializes nodes that start at the same time.
PERFORM pg_advisory_xact_lock(1315923055);
-- Other statements queue behind a lock request, so wait only briefly, and try again for 10 s.
SET LOCAL lock_timeout = '100ms';
<<migration>> LOOP BEGIN
${statements}
  EXIT migration;
EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
  IF clock_timestamp() > statement_timestamp() + interval '10 s' THEN RAISE; END IF;
  PERFORM pg_sleep(0.5);
END; END LOOP;
-- A migration tool may go on in the same transaction.
PERFORM set_config('lock_timeout', callers_timeout, true);
END $$`
}

interface Definition {
  /** The statements that run unless `existsSql` holds, so that restoring a lost record needs neither a lock nor ownership. */
  readonly creates?: readonly [existsSql: string, statements: string]
  readonly indexes?: readonly OnlineIndex[]
  readonly comment?: string
  /** Runs after the indexes have been built. */
  readonly last?: string
  /** The objects that it creates or uses. If the app has taken one of their names, it changes nothing. */
  readonly needs?: readonly ObjectName[]
}

/** Defines a migration that runs once, and records itself in the table `migrations`. */
export function recordedMigration(
  number: number,
  name: string,
  { creates, indexes = [], comment, last, needs = [] }: Definition,
): Migration {
  const skip = (object: ObjectName): string =>
    `RAISE WARNING 'skipped migration ${number}: ${describeObject(object, 'nodosum')} does not belong to Nodosum'; EXIT migration;`
  const guards = ['migrations' as const, ...needs].map(
    (object) => `  IF ${isForeignSql(object, namespace)} THEN\n    ${skip(object)}\n  END IF;`,
  )
  const statements = (isOnline: boolean): (string | undefined)[] => [
    comment && `  -- ${comment}`,
    creates && `  IF NOT (${creates[0]}) THEN\n${creates[1]}\n  END IF;`,
    ...indexes.map((index) => createIndexSql(index, isOnline)),
    last,
  ]
  const sqlOf = (isOnline: boolean): string =>
    withoutBlocking(`  -- The schema may be shared with an app, whose objects must stay untouched.
${guards.join('\n')}
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = ${namespace} AND relname = 'migrations') THEN
    IF NOT ${isOwnHistorySql('nodosum')} THEN
      ${skip('migrations')}
    END IF;
    IF EXISTS (SELECT FROM nodosum.migrations WHERE number = ${number}) THEN EXIT migration; END IF;
  END IF;
${statements(isOnline).filter(Boolean).join('\n')}
  INSERT INTO nodosum.migrations (number, name) VALUES (1, 'tables'), (${number}, '${name}') ON CONFLICT DO NOTHING;`)
  const existsSql = creates?.[0] ?? 'true'
  return { number, name, sql: sqlOf(false), onlineSql: sqlOf(true), indexes, existsSql }
}

/** The id that migration 6 has saved in the catalogue. The oid keeps a schema-only copy from inheriting it. */
export const savedStoreIdSql = `substring(obj_description('nodosum.version'::regclass, 'pg_class')
    FROM '^Store (.+) in table ' || 'nodosum.version'::regclass::oid || '[.]')`

/** Creates version 2 of the schema, or upgrades version 1. */
const firstTables = `  -- IF NOT EXISTS would need the right to create schemas.
  IF to_regnamespace('nodosum') IS NULL THEN CREATE SCHEMA nodosum; END IF;

  -- Waiting and in-flight messages.
  CREATE TABLE IF NOT EXISTS nodosum.messages (
    position bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    id text NOT NULL, application text NOT NULL, envelope text NOT NULL, payload bytea NOT NULL,
    accepted_ms bigint NOT NULL, expires_ms bigint NOT NULL,
    due_ms bigint NOT NULL, attempts int NOT NULL, failures text NOT NULL DEFAULT '[]'
  ) WITH (autovacuum_vacuum_scale_factor = 0,
    autovacuum_vacuum_threshold = 1000, autovacuum_vacuum_cost_delay = 0);

  CREATE TABLE IF NOT EXISTS nodosum.dead_letters (
    position bigint PRIMARY KEY,
    id text NOT NULL, application text NOT NULL, envelope text NOT NULL, payload bytea NOT NULL,
    accepted_ms bigint NOT NULL, expires_ms bigint NOT NULL, attempts int NOT NULL,
    failures text NOT NULL, died_ms bigint NOT NULL, reason text NOT NULL);

  -- Ids of messages that handlers have committed, for deduplication.
  CREATE TABLE IF NOT EXISTS nodosum.handled (
    application text NOT NULL, id text NOT NULL, handled_ms bigint NOT NULL,
    PRIMARY KEY (application, id));
  IF to_regclass('nodosum.handled_ms') IS NULL THEN
    CREATE INDEX handled_ms ON nodosum.handled (handled_ms);
  END IF;

  -- Idempotency keys.
  CREATE TABLE IF NOT EXISTS nodosum.keys (
    application text NOT NULL, key text NOT NULL, fingerprint text NOT NULL, handled_ms bigint NOT NULL,
    PRIMARY KEY (application, key));
  IF to_regclass('nodosum.keys_handled_ms') IS NULL THEN
    CREATE INDEX keys_handled_ms ON nodosum.keys (handled_ms);
  END IF;

  -- Version 2: a queue per cluster, application and route. A row with due_ms = 0 is ready to be claimed.
  IF to_regclass('nodosum.messages_running_key') IS NULL OR NOT EXISTS (SELECT FROM pg_attribute
      WHERE attrelid = to_regclass('nodosum.dead_letters') AND attname = 'cluster') THEN
    ALTER TABLE nodosum.messages
      ADD IF NOT EXISTS cluster text COLLATE "C" NOT NULL DEFAULT '',
      ADD IF NOT EXISTS route text COLLATE "C" NOT NULL DEFAULT 'unrouted',
      ADD IF NOT EXISTS priority int NOT NULL DEFAULT 0,
      ADD IF NOT EXISTS running boolean NOT NULL DEFAULT false,
      ADD IF NOT EXISTS parked boolean NOT NULL DEFAULT false,
      ADD IF NOT EXISTS run_at_ms bigint,
      ADD IF NOT EXISTS ordering_key text COLLATE "C",
      ALTER id TYPE text COLLATE "C";
    ALTER TABLE nodosum.dead_letters ADD IF NOT EXISTS cluster text NOT NULL DEFAULT '';
    CREATE INDEX IF NOT EXISTS messages_ready ON nodosum.messages
      (cluster, application, route, priority DESC, position) WHERE due_ms = 0 AND attempts >= 0;
    CREATE INDEX IF NOT EXISTS messages_expiry ON nodosum.messages
      (cluster, expires_ms) WHERE due_ms = 0 AND expires_ms >= 0;
    CREATE INDEX IF NOT EXISTS messages_due ON nodosum.messages (cluster, due_ms) WHERE due_ms > 0;
    CREATE INDEX IF NOT EXISTS messages_timed ON nodosum.messages
      (cluster, application, attempts) WHERE due_ms > 0 AND NOT running;
    CREATE INDEX IF NOT EXISTS messages_id ON nodosum.messages (id);
    CREATE INDEX IF NOT EXISTS messages_key ON nodosum.messages
      (cluster, application, ordering_key, position) WHERE ordering_key IS NOT NULL;
    CREATE INDEX IF NOT EXISTS messages_running_key ON nodosum.messages
      (cluster, application, ordering_key) WHERE ordering_key IS NOT NULL AND running;
  END IF;

  -- Held locks. A release deletes the row.
  CREATE TABLE IF NOT EXISTS nodosum.locks (
    cluster text COLLATE "C", name text COLLATE "C", id text NOT NULL, holder text NOT NULL,
    expires timestamptz NOT NULL, PRIMARY KEY (cluster, name)
  ) WITH (autovacuum_vacuum_scale_factor = 0,
    autovacuum_vacuum_threshold = 1000, autovacuum_vacuum_cost_delay = 0);
  CREATE TABLE IF NOT EXISTS nodosum.registers (
    cluster text COLLATE "C", name text COLLATE "C", version bigint NOT NULL, value bytea NOT NULL,
    PRIMARY KEY (cluster, name));

  -- Running processes, for discovery.
  CREATE TABLE IF NOT EXISTS nodosum.nodes (
    cluster text COLLATE "C", boot_id text COLLATE "C", node_id text NOT NULL,
    hosts text NOT NULL, port int NOT NULL, client_host text, key_ids text NOT NULL, member boolean NOT NULL,
    registered timestamptz NOT NULL DEFAULT clock_timestamp(),
    renewed timestamptz NOT NULL DEFAULT clock_timestamp(), PRIMARY KEY (cluster, boot_id));

  FOR writer IN SELECT grantee::regrole FROM pg_class, aclexplode(relacl)
      WHERE oid = to_regclass('nodosum.messages') AND privilege_type = 'DELETE' AND grantee <> 0 LOOP
    EXECUTE format('GRANT SELECT, INSERT, UPDATE, DELETE ON nodosum.locks, nodosum.registers, nodosum.nodes TO %s', writer);
  END LOOP;

  -- Fencing tokens follow the clock in microseconds, so they also grow after a restore or a move from voters.
  -- They stay 4 to 5 s behind it, and so below the tokens of new voters that a node has not noticed yet.
  CREATE SEQUENCE IF NOT EXISTS nodosum.lock_tokens;
  CREATE OR REPLACE FUNCTION nodosum.raise_lock_tokens() RETURNS bigint
    LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $body$
    SELECT pg_advisory_xact_lock(1315923056);
    -- The margin keeps the new value above the tokens that are drawn meanwhile.
    SELECT setval('nodosum.lock_tokens', clock) FROM nodosum.lock_tokens,
      CAST(extract(epoch FROM clock_timestamp()) * 1e6 - 4e6 AS bigint) AS clock WHERE last_value < clock - 1e6
  $body$;
  -- Both can only raise the tokens, and need USAGE on the schema.
  GRANT USAGE ON SEQUENCE nodosum.lock_tokens TO PUBLIC;
  GRANT EXECUTE ON FUNCTION nodosum.raise_lock_tokens() TO PUBLIC;

  -- One row: the oldest schema version that a release must know, and a random id of this store.
  CREATE TABLE IF NOT EXISTS nodosum.version (version int PRIMARY KEY, store_id text NOT NULL);
  INSERT INTO nodosum.version SELECT ${postgresVersion}, coalesce(${savedStoreIdSql}, md5(random()::text))
    WHERE NOT EXISTS (SELECT FROM nodosum.version);
  -- Roles that were granted the tables of version 1 need no further grant.
  GRANT SELECT ON nodosum.version TO PUBLIC;

  -- Releases that know only version 1 check this comment, and ignore the additions above.
  IF EXISTS (SELECT FROM pg_namespace WHERE oid = to_regnamespace('nodosum')
      AND pg_has_role(nspowner, 'USAGE') AND obj_description(oid, 'pg_namespace') IS NULL) THEN
    COMMENT ON SCHEMA nodosum IS '${schemaComment}';
  END IF;`

const migrationsTable = `  CREATE TABLE nodosum.migrations (
    number int PRIMARY KEY, name text NOT NULL, applied timestamptz NOT NULL DEFAULT now());
  GRANT SELECT ON nodosum.migrations TO PUBLIC;
  -- The role that creates this table need not be the one that runs later migrations.
  FOR writer IN SELECT grantee::regrole FROM pg_class, aclexplode(relacl)
      WHERE oid = to_regclass('nodosum.messages') AND privilege_type = 'DELETE' AND grantee <> 0 LOOP
    EXECUTE format('GRANT INSERT ON nodosum.migrations TO %s', writer);
  END LOOP;`

/** Creates the only secondary index of a new table, under a second name if the app has taken the first. */
function createIndex(name: string, table: string, definition: string): string {
  return `CREATE INDEX IF NOT EXISTS ${name} ON nodosum.${table} ${definition};
  IF NOT EXISTS (SELECT FROM pg_index WHERE indrelid = to_regclass('nodosum.${table}') AND NOT indisprimary) THEN
    CREATE INDEX IF NOT EXISTS ${name}_of_store ON nodosum.${table} ${definition};
  END IF;`
}

const jobTables = `  -- Results, progress and steps by message id; the latest job of each own id; paused queues.
  CREATE TABLE IF NOT EXISTS nodosum.job_records (
    id text COLLATE "C", name text COLLATE "C", value text NOT NULL, expires_ms bigint NOT NULL,
    written timestamptz NOT NULL DEFAULT clock_timestamp(), PRIMARY KEY (id, name));
  ${createIndex('job_records_expiry', 'job_records', '(expires_ms)')}

  -- Stored schedules. due_ms equals tick_ms, except while a node has claimed the row.
  CREATE TABLE IF NOT EXISTS nodosum.schedules (
    cluster text COLLATE "C", key text COLLATE "C", timing text NOT NULL, value text NOT NULL,
    revision text NOT NULL, tick_ms bigint NOT NULL, due_ms bigint NOT NULL, PRIMARY KEY (cluster, key));
  ${createIndex('schedules_due', 'schedules', '(cluster, due_ms) WHERE due_ms > 0')}

  -- Returns added or replaced if the caller may insert its job, and otherwise the id of the job that stays.
  -- Unlike one statement, a function sees the jobs that were committed while it waited for the lock on the key.
  CREATE OR REPLACE FUNCTION nodosum.reserve_job_id(
      scope text, prefix text, new_id text, replaces boolean, until_ms bigint, may_wait boolean)
    RETURNS text LANGUAGE plpgsql SET enable_seqscan = off AS $body$
  DECLARE status text;
  BEGIN
    IF NOT may_wait THEN PERFORM set_config('lock_timeout', '100ms', true); END IF;
    INSERT INTO nodosum.job_records AS known (id, name, value, expires_ms)
      VALUES (prefix, 'latest ' || scope, new_id, until_ms) ON CONFLICT (id, name) DO UPDATE
      SET value = new_id, expires_ms = until_ms;
    IF replaces THEN
      DELETE FROM nodosum.messages WHERE cluster = scope AND id BETWEEN prefix AND prefix || '~' AND NOT running;
      RETURN CASE WHEN FOUND THEN 'replaced' ELSE 'added' END;
    END IF;
    -- The job that stays must not start before the transaction of the caller has committed its data.
    PERFORM FROM nodosum.messages WHERE cluster = scope AND id BETWEEN prefix AND prefix || '~' AND NOT running
      FOR SHARE;
    SELECT id INTO status FROM nodosum.messages WHERE cluster = scope AND id BETWEEN prefix AND prefix || '~'
      ORDER BY position + 0 DESC LIMIT 1;
    IF NOT FOUND THEN RETURN 'added'; END IF;
    UPDATE nodosum.job_records SET value = status WHERE id = prefix AND name = 'latest ' || scope;
    RETURN status;
  END $body$;
  GRANT EXECUTE ON FUNCTION nodosum.reserve_job_id(text, text, text, boolean, bigint, boolean) TO PUBLIC;

  FOR writer IN SELECT grantee::regrole FROM pg_class, aclexplode(coalesce(relacl, acldefault('r', relowner)))
      WHERE oid = to_regclass('nodosum.messages') AND privilege_type = 'DELETE' AND grantee <> 0 LOOP
    EXECUTE format('GRANT SELECT, INSERT, UPDATE, DELETE ON nodosum.job_records, nodosum.schedules TO %s', writer);
  END LOOP;`

/** Apart from `jobTables`, because only this one needs a lock that a long transaction can withhold. */
const claimedColumn = `  -- The number, start time and worker of the last attempt.
  ALTER TABLE nodosum.messages ADD IF NOT EXISTS claimed text;`

const lookups = `  -- Another role than the owner may only restore the record of this migration.
  IF NOT has_sequence_privilege('public', pg_get_serial_sequence('nodosum.messages', 'position'), 'SELECT')
      OR pg_has_role((SELECT relowner FROM pg_class WHERE oid = 'nodosum.version'::regclass), 'USAGE') THEN
    -- Lets every node notice a sequence that logical replication has left behind.
    EXECUTE format('GRANT SELECT ON SEQUENCE %s TO PUBLIC', pg_get_serial_sequence('nodosum.messages', 'position'));
    -- The id of the store must outlive a truncation, because running nodes recognize each other by it.
    EXECUTE format('COMMENT ON TABLE %s IS %L', 'nodosum.version'::regclass,
      (SELECT 'Store ' || coalesce(max(store_id), ${savedStoreIdSql})
        || ' in table ' || 'nodosum.version'::regclass::oid || '.' FROM nodosum.version));
  END IF;`

const turnColumn = `  -- The place in its queue of a job that was retried or postponed, from the sequence of the positions.
  ALTER TABLE nodosum.messages ADD IF NOT EXISTS turn bigint;
  EXECUTE format('GRANT USAGE ON SEQUENCE %s TO PUBLIC', pg_get_serial_sequence('nodosum.messages', 'position'));`

const groupColumns = `  -- A hash of the job's group, its groupConcurrencyMax, its place in the group, and the due time that it got when it was blocked.
  ALTER TABLE nodosum.messages ADD IF NOT EXISTS group_key text COLLATE "C",
    ADD IF NOT EXISTS group_max int, ADD IF NOT EXISTS group_place bigint, ADD IF NOT EXISTS blocked_until_ms bigint;`

const rateColumn = `  -- The max and perMs of the job's groupRate. A third element says that its start has been counted.
  ALTER TABLE nodosum.messages ADD IF NOT EXISTS group_rate int[];`

const clustersTable = `  -- The clusters whose servers have used these tables, and whether they have payloadKeys.
  -- A role that may only insert jobs must see them too.
  IF to_regclass('nodosum.known_clusters') IS NULL THEN
    CREATE TABLE nodosum.known_clusters (known_cluster text COLLATE "C" PRIMARY KEY, is_encrypted boolean NOT NULL);
    GRANT SELECT ON nodosum.known_clusters TO PUBLIC;
    FOR writer IN SELECT grantee::regrole FROM pg_class, aclexplode(coalesce(relacl, acldefault('r', relowner)))
        WHERE oid = to_regclass('nodosum.messages') AND privilege_type = 'DELETE' AND grantee <> 0 LOOP
      EXECUTE format('GRANT INSERT, UPDATE, DELETE ON nodosum.known_clusters TO %s', writer);
    END LOOP;
  END IF;`

const factsColumn = `  -- What else the servers record about their cluster, as an object. An app's table with this name stays untouched.
  EXIT migration WHEN NOT ${hasColumnSql('known_clusters', 'known_cluster')};
  ALTER TABLE nodosum.known_clusters ADD IF NOT EXISTS facts jsonb NOT NULL DEFAULT '{}';`

/** The tables of the first migration. */
export const tables: readonly string[] = [
  'messages',
  'dead_letters',
  'handled',
  'keys',
  'locks',
  'registers',
  'nodes',
  'version',
]

const firstSql = withoutBlocking(firstTables)

export const migrations: readonly Migration[] = [
  {
    number: 1,
    name: 'tables',
    sql: firstSql,
    onlineSql: firstSql,
    indexes: [],
    existsSql: tables.map((table) => `to_regclass('nodosum.${table}') IS NOT NULL`).join(' AND '),
  },
  // An unreadable table of migrations keeps no statement from working.
  {
    ...recordedMigration(2, 'migrations', {
      creates: [isOwnSql('migrations', namespace), migrationsTable],
    }),
    existsSql: hasColumnSql('migrations', 'applied'),
  },
  recordedMigration(3, 'jobs', {
    creates: [hasJobTablesSql(namespace), jobTables],
    needs: jobObjects,
  }),
  recordedMigration(4, 'workers', {
    creates: [hasColumnSql('messages', 'claimed'), claimedColumn],
  }),
  recordedMigration(5, 'bookmarks', {
    comment:
      'This record keeps an earlier release from adding its optional trigger rekeyed. Where that trigger exists, it stays.',
    needs: jobObjects,
  }),
  recordedMigration(6, 'lookups', { indexes: [deadLetterIndex], last: lookups }),
  recordedMigration(7, 'ids', {
    creates: [
      `EXISTS (SELECT FROM pg_proc WHERE pronamespace = ${namespace} AND proname = 'reserve_job_id' AND prosrc LIKE '%own_id.replaced%')`,
      ownIdFunction,
    ],
    needs: jobObjects,
  }),
  recordedMigration(8, 'history', {
    comment:
      'Finds the jobs that an earlier release has finished, which are not yet in the lists of kept jobs.',
    indexes: [unlistedIndex],
    needs: jobObjects,
  }),
  recordedMigration(9, 'turns', {
    creates: [hasColumnSql('messages', 'turn'), turnColumn],
    indexes: [turnIndex],
  }),
  recordedMigration(10, 'groups', {
    creates: [hasColumnSql('messages', 'blocked_until_ms'), groupColumns],
    indexes: [groupIndex],
  }),
  {
    ...recordedMigration(11, 'clusters', { last: clustersTable }),
    existsSql: hasColumnSql('known_clusters', 'known_cluster'),
  },
  recordedMigration(12, 'pages', { indexes: [...deadPageIndexes, ...groupNameIndexes] }),
  recordedMigration(13, 'facts', {
    creates: [hasColumnSql('known_clusters', 'facts'), factsColumn],
  }),
  recordedMigration(14, 'rates', { creates: [hasRateColumnSql, rateColumn] }),
  recordedMigration(15, 'inserts', { creates: [hasInsertFunctionsSql, insertFunctions] }),
]

export function fileOf({ number, name }: Migration): string {
  return `${String(number).padStart(3, '0')}-${name}.sql`
}

/** All migrations in one script: the content of `postgres/schema.sql`. */
export const postgresSchema: string = migrations.map(({ sql }) => sql).join(';\n\n')

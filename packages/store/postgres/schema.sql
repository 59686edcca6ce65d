DO $$
DECLARE writer regrole; callers_timeout text := current_setting('lock_timeout');
BEGIN
-- Serializes nodes that start at the same time.
PERFORM pg_advisory_xact_lock(1315923055);
-- Other statements queue behind a lock request, so wait only briefly, and try again for 10 s.
SET LOCAL lock_timeout = '100ms';
<<migration>> LOOP BEGIN
  -- IF NOT EXISTS would need the right to create schemas.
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
  INSERT INTO nodosum.version SELECT 2, coalesce(substring(obj_description('nodosum.version'::regclass, 'pg_class')
    FROM '^Store (.+) in table ' || 'nodosum.version'::regclass::oid || '[.]'), md5(random()::text))
    WHERE NOT EXISTS (SELECT FROM nodosum.version);
  -- Roles that were granted the tables of version 1 need no further grant.
  GRANT SELECT ON nodosum.version TO PUBLIC;

  -- Releases that know only version 1 check this comment, and ignore the additions above.
  IF EXISTS (SELECT FROM pg_namespace WHERE oid = to_regnamespace('nodosum')
      AND pg_has_role(nspowner, 'USAGE') AND obj_description(oid, 'pg_namespace') IS NULL) THEN
    COMMENT ON SCHEMA nodosum IS 'Messages of Nodosum, version 1';
  END IF;
  EXIT migration;
EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
  IF clock_timestamp() > statement_timestamp() + interval '10 s' THEN RAISE; END IF;
  PERFORM pg_sleep(0.5);
END; END LOOP;
-- A migration tool may go on in the same transaction.
PERFORM set_config('lock_timeout', callers_timeout, true);
END $$;

DO $$
DECLARE writer regrole; callers_timeout text := current_setting('lock_timeout');
BEGIN
-- Serializes nodes that start at the same time.
PERFORM pg_advisory_xact_lock(1315923055);
-- Other statements queue behind a lock request, so wait only briefly, and try again for 10 s.
SET LOCAL lock_timeout = '100ms';
<<migration>> LOOP BEGIN
  -- The schema may be shared with an app, whose objects must stay untouched.
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations'
      UNION ALL SELECT FROM pg_type WHERE typnamespace = to_regnamespace('nodosum') AND typname = 'migrations')
    AND NOT ('{number int4,name text,applied timestamptz}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations' AND attrelid = c.oid AND atttypid = t.oid
      AND has_table_privilege(c.oid, 'SELECT'))) THEN
    RAISE WARNING 'skipped migration 2: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations') THEN
    IF NOT (EXISTS (SELECT FROM nodosum.migrations WHERE number = 1 AND name = 'tables')
      OR NOT EXISTS (SELECT FROM nodosum.migrations WHERE name NOT IN ('migrations', 'jobs', 'workers', 'bookmarks'))
      AND (EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')
      OR has_table_privilege('public', 'nodosum.migrations', 'SELECT')
      AND obj_description(to_regnamespace('nodosum'), 'pg_namespace') IS NOT DISTINCT FROM 'Messages of Nodosum, version 1')) THEN
      RAISE WARNING 'skipped migration 2: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
    END IF;
    IF EXISTS (SELECT FROM nodosum.migrations WHERE number = 2) THEN EXIT migration; END IF;
  END IF;
  IF NOT ('{number int4,name text,applied timestamptz}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations' AND attrelid = c.oid AND atttypid = t.oid
      AND has_table_privilege(c.oid, 'SELECT'))) THEN
  CREATE TABLE nodosum.migrations (
    number int PRIMARY KEY, name text NOT NULL, applied timestamptz NOT NULL DEFAULT now());
  GRANT SELECT ON nodosum.migrations TO PUBLIC;
  -- The role that creates this table need not be the one that runs later migrations.
  FOR writer IN SELECT grantee::regrole FROM pg_class, aclexplode(relacl)
      WHERE oid = to_regclass('nodosum.messages') AND privilege_type = 'DELETE' AND grantee <> 0 LOOP
    EXECUTE format('GRANT INSERT ON nodosum.migrations TO %s', writer);
  END LOOP;
  END IF;
  INSERT INTO nodosum.migrations (number, name) VALUES (1, 'tables'), (2, 'migrations') ON CONFLICT DO NOTHING;
  EXIT migration;
EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
  IF clock_timestamp() > statement_timestamp() + interval '10 s' THEN RAISE; END IF;
  PERFORM pg_sleep(0.5);
END; END LOOP;
-- A migration tool may go on in the same transaction.
PERFORM set_config('lock_timeout', callers_timeout, true);
END $$;

DO $$
DECLARE writer regrole; callers_timeout text := current_setting('lock_timeout');
BEGIN
-- Serializes nodes that start at the same time.
PERFORM pg_advisory_xact_lock(1315923055);
-- Other statements queue behind a lock request, so wait only briefly, and try again for 10 s.
SET LOCAL lock_timeout = '100ms';
<<migration>> LOOP BEGIN
  -- The schema may be shared with an app, whose objects must stay untouched.
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations'
      UNION ALL SELECT FROM pg_type WHERE typnamespace = to_regnamespace('nodosum') AND typname = 'migrations')
    AND NOT ('{number int4,name text,applied timestamptz}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations' AND attrelid = c.oid AND atttypid = t.oid
      AND has_table_privilege(c.oid, 'SELECT'))) THEN
    RAISE WARNING 'skipped migration 3: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'job_records'
      UNION ALL SELECT FROM pg_type WHERE typnamespace = to_regnamespace('nodosum') AND typname = 'job_records')
    AND NOT ('{id text,name text,value text,expires_ms int8,written timestamptz}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'job_records' AND attrelid = c.oid AND atttypid = t.oid)
    AND EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')) THEN
    RAISE WARNING 'skipped migration 3: the table nodosum.job_records does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'schedules'
      UNION ALL SELECT FROM pg_type WHERE typnamespace = to_regnamespace('nodosum') AND typname = 'schedules')
    AND NOT ('{cluster text,key text,timing text,value text,revision text,tick_ms int8,due_ms int8}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'schedules' AND attrelid = c.oid AND atttypid = t.oid)
    AND EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')) THEN
    RAISE WARNING 'skipped migration 3: the table nodosum.schedules does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean')
    AND NOT (EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')) THEN
    RAISE WARNING 'skipped migration 3: the function nodosum.reserve_job_id does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations') THEN
    IF NOT (EXISTS (SELECT FROM nodosum.migrations WHERE number = 1 AND name = 'tables')
      OR NOT EXISTS (SELECT FROM nodosum.migrations WHERE name NOT IN ('migrations', 'jobs', 'workers', 'bookmarks'))
      AND (EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')
      OR has_table_privilege('public', 'nodosum.migrations', 'SELECT')
      AND obj_description(to_regnamespace('nodosum'), 'pg_namespace') IS NOT DISTINCT FROM 'Messages of Nodosum, version 1')) THEN
      RAISE WARNING 'skipped migration 3: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
    END IF;
    IF EXISTS (SELECT FROM nodosum.migrations WHERE number = 3) THEN EXIT migration; END IF;
  END IF;
  IF NOT ('{id text,name text,value text,expires_ms int8,written timestamptz}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'job_records' AND attrelid = c.oid AND atttypid = t.oid)
    AND EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%') AND '{cluster text,key text,timing text,value text,revision text,tick_ms int8,due_ms int8}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'schedules' AND attrelid = c.oid AND atttypid = t.oid)
    AND EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')) THEN
  -- Results, progress and steps by message id; the latest job of each own id; paused queues.
  CREATE TABLE IF NOT EXISTS nodosum.job_records (
    id text COLLATE "C", name text COLLATE "C", value text NOT NULL, expires_ms bigint NOT NULL,
    written timestamptz NOT NULL DEFAULT clock_timestamp(), PRIMARY KEY (id, name));
  CREATE INDEX IF NOT EXISTS job_records_expiry ON nodosum.job_records (expires_ms);
  IF NOT EXISTS (SELECT FROM pg_index WHERE indrelid = to_regclass('nodosum.job_records') AND NOT indisprimary) THEN
    CREATE INDEX IF NOT EXISTS job_records_expiry_of_store ON nodosum.job_records (expires_ms);
  END IF;

  -- Stored schedules. due_ms equals tick_ms, except while a node has claimed the row.
  CREATE TABLE IF NOT EXISTS nodosum.schedules (
    cluster text COLLATE "C", key text COLLATE "C", timing text NOT NULL, value text NOT NULL,
    revision text NOT NULL, tick_ms bigint NOT NULL, due_ms bigint NOT NULL, PRIMARY KEY (cluster, key));
  CREATE INDEX IF NOT EXISTS schedules_due ON nodosum.schedules (cluster, due_ms) WHERE due_ms > 0;
  IF NOT EXISTS (SELECT FROM pg_index WHERE indrelid = to_regclass('nodosum.schedules') AND NOT indisprimary) THEN
    CREATE INDEX IF NOT EXISTS schedules_due_of_store ON nodosum.schedules (cluster, due_ms) WHERE due_ms > 0;
  END IF;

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
  END LOOP;
  END IF;
  INSERT INTO nodosum.migrations (number, name) VALUES (1, 'tables'), (3, 'jobs') ON CONFLICT DO NOTHING;
  EXIT migration;
EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
  IF clock_timestamp() > statement_timestamp() + interval '10 s' THEN RAISE; END IF;
  PERFORM pg_sleep(0.5);
END; END LOOP;
-- A migration tool may go on in the same transaction.
PERFORM set_config('lock_timeout', callers_timeout, true);
END $$;

DO $$
DECLARE writer regrole; callers_timeout text := current_setting('lock_timeout');
BEGIN
-- Serializes nodes that start at the same time.
PERFORM pg_advisory_xact_lock(1315923055);
-- Other statements queue behind a lock request, so wait only briefly, and try again for 10 s.
SET LOCAL lock_timeout = '100ms';
<<migration>> LOOP BEGIN
  -- The schema may be shared with an app, whose objects must stay untouched.
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations'
      UNION ALL SELECT FROM pg_type WHERE typnamespace = to_regnamespace('nodosum') AND typname = 'migrations')
    AND NOT ('{number int4,name text,applied timestamptz}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations' AND attrelid = c.oid AND atttypid = t.oid
      AND has_table_privilege(c.oid, 'SELECT'))) THEN
    RAISE WARNING 'skipped migration 4: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations') THEN
    IF NOT (EXISTS (SELECT FROM nodosum.migrations WHERE number = 1 AND name = 'tables')
      OR NOT EXISTS (SELECT FROM nodosum.migrations WHERE name NOT IN ('migrations', 'jobs', 'workers', 'bookmarks'))
      AND (EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')
      OR has_table_privilege('public', 'nodosum.migrations', 'SELECT')
      AND obj_description(to_regnamespace('nodosum'), 'pg_namespace') IS NOT DISTINCT FROM 'Messages of Nodosum, version 1')) THEN
      RAISE WARNING 'skipped migration 4: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
    END IF;
    IF EXISTS (SELECT FROM nodosum.migrations WHERE number = 4) THEN EXIT migration; END IF;
  END IF;
  IF NOT (EXISTS (SELECT FROM pg_attribute WHERE attrelid = to_regclass('nodosum.messages') AND attname = 'claimed')) THEN
  -- The number, start time and worker of the last attempt.
  ALTER TABLE nodosum.messages ADD IF NOT EXISTS claimed text;
  END IF;
  INSERT INTO nodosum.migrations (number, name) VALUES (1, 'tables'), (4, 'workers') ON CONFLICT DO NOTHING;
  EXIT migration;
EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
  IF clock_timestamp() > statement_timestamp() + interval '10 s' THEN RAISE; END IF;
  PERFORM pg_sleep(0.5);
END; END LOOP;
-- A migration tool may go on in the same transaction.
PERFORM set_config('lock_timeout', callers_timeout, true);
END $$;

DO $$
DECLARE writer regrole; callers_timeout text := current_setting('lock_timeout');
BEGIN
-- Serializes nodes that start at the same time.
PERFORM pg_advisory_xact_lock(1315923055);
-- Other statements queue behind a lock request, so wait only briefly, and try again for 10 s.
SET LOCAL lock_timeout = '100ms';
<<migration>> LOOP BEGIN
  -- The schema may be shared with an app, whose objects must stay untouched.
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations'
      UNION ALL SELECT FROM pg_type WHERE typnamespace = to_regnamespace('nodosum') AND typname = 'migrations')
    AND NOT ('{number int4,name text,applied timestamptz}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations' AND attrelid = c.oid AND atttypid = t.oid
      AND has_table_privilege(c.oid, 'SELECT'))) THEN
    RAISE WARNING 'skipped migration 5: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'job_records'
      UNION ALL SELECT FROM pg_type WHERE typnamespace = to_regnamespace('nodosum') AND typname = 'job_records')
    AND NOT ('{id text,name text,value text,expires_ms int8,written timestamptz}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'job_records' AND attrelid = c.oid AND atttypid = t.oid)
    AND EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')) THEN
    RAISE WARNING 'skipped migration 5: the table nodosum.job_records does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'schedules'
      UNION ALL SELECT FROM pg_type WHERE typnamespace = to_regnamespace('nodosum') AND typname = 'schedules')
    AND NOT ('{cluster text,key text,timing text,value text,revision text,tick_ms int8,due_ms int8}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'schedules' AND attrelid = c.oid AND atttypid = t.oid)
    AND EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')) THEN
    RAISE WARNING 'skipped migration 5: the table nodosum.schedules does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean')
    AND NOT (EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')) THEN
    RAISE WARNING 'skipped migration 5: the function nodosum.reserve_job_id does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations') THEN
    IF NOT (EXISTS (SELECT FROM nodosum.migrations WHERE number = 1 AND name = 'tables')
      OR NOT EXISTS (SELECT FROM nodosum.migrations WHERE name NOT IN ('migrations', 'jobs', 'workers', 'bookmarks'))
      AND (EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')
      OR has_table_privilege('public', 'nodosum.migrations', 'SELECT')
      AND obj_description(to_regnamespace('nodosum'), 'pg_namespace') IS NOT DISTINCT FROM 'Messages of Nodosum, version 1')) THEN
      RAISE WARNING 'skipped migration 5: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
    END IF;
    IF EXISTS (SELECT FROM nodosum.migrations WHERE number = 5) THEN EXIT migration; END IF;
  END IF;
  -- This record keeps an earlier release from adding its optional trigger rekeyed. Where that trigger exists, it stays.
  INSERT INTO nodosum.migrations (number, name) VALUES (1, 'tables'), (5, 'bookmarks') ON CONFLICT DO NOTHING;
  EXIT migration;
EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
  IF clock_timestamp() > statement_timestamp() + interval '10 s' THEN RAISE; END IF;
  PERFORM pg_sleep(0.5);
END; END LOOP;
-- A migration tool may go on in the same transaction.
PERFORM set_config('lock_timeout', callers_timeout, true);
END $$;

DO $$
DECLARE writer regrole; callers_timeout text := current_setting('lock_timeout');
BEGIN
-- Serializes nodes that start at the same time.
PERFORM pg_advisory_xact_lock(1315923055);
-- Other statements queue behind a lock request, so wait only briefly, and try again for 10 s.
SET LOCAL lock_timeout = '100ms';
<<migration>> LOOP BEGIN
  -- The schema may be shared with an app, whose objects must stay untouched.
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations'
      UNION ALL SELECT FROM pg_type WHERE typnamespace = to_regnamespace('nodosum') AND typname = 'migrations')
    AND NOT ('{number int4,name text,applied timestamptz}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations' AND attrelid = c.oid AND atttypid = t.oid
      AND has_table_privilege(c.oid, 'SELECT'))) THEN
    RAISE WARNING 'skipped migration 6: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations') THEN
    IF NOT (EXISTS (SELECT FROM nodosum.migrations WHERE number = 1 AND name = 'tables')
      OR NOT EXISTS (SELECT FROM nodosum.migrations WHERE name NOT IN ('migrations', 'jobs', 'workers', 'bookmarks'))
      AND (EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')
      OR has_table_privilege('public', 'nodosum.migrations', 'SELECT')
      AND obj_description(to_regnamespace('nodosum'), 'pg_namespace') IS NOT DISTINCT FROM 'Messages of Nodosum, version 1')) THEN
      RAISE WARNING 'skipped migration 6: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
    END IF;
    IF EXISTS (SELECT FROM nodosum.migrations WHERE number = 6) THEN EXIT migration; END IF;
  END IF;
  IF NOT EXISTS (SELECT FROM pg_index WHERE indrelid = to_regclass('nodosum.dead_letters')
      AND indisvalid AND pg_get_indexdef(indexrelid) LIKE '% USING btree (id)') THEN
    -- An interrupted concurrent build leaves an invalid index.
    IF EXISTS (SELECT FROM pg_index WHERE indexrelid = to_regclass('nodosum.dead_letters_id_idx')
        AND indrelid = to_regclass('nodosum.dead_letters') AND NOT indisvalid) THEN
      DROP INDEX nodosum.dead_letters_id_idx;
    END IF;
    CREATE INDEX ON nodosum.dead_letters (id);
  END IF;
  -- Another role than the owner may only restore the record of this migration.
  IF NOT has_sequence_privilege('public', pg_get_serial_sequence('nodosum.messages', 'position'), 'SELECT')
      OR pg_has_role((SELECT relowner FROM pg_class WHERE oid = 'nodosum.version'::regclass), 'USAGE') THEN
    -- Lets every node notice a sequence that logical replication has left behind.
    EXECUTE format('GRANT SELECT ON SEQUENCE %s TO PUBLIC', pg_get_serial_sequence('nodosum.messages', 'position'));
    -- The id of the store must outlive a truncation, because running nodes recognize each other by it.
    EXECUTE format('COMMENT ON TABLE %s IS %L', 'nodosum.version'::regclass,
      (SELECT 'Store ' || coalesce(max(store_id), substring(obj_description('nodosum.version'::regclass, 'pg_class')
    FROM '^Store (.+) in table ' || 'nodosum.version'::regclass::oid || '[.]'))
        || ' in table ' || 'nodosum.version'::regclass::oid || '.' FROM nodosum.version));
  END IF;
  INSERT INTO nodosum.migrations (number, name) VALUES (1, 'tables'), (6, 'lookups') ON CONFLICT DO NOTHING;
  EXIT migration;
EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
  IF clock_timestamp() > statement_timestamp() + interval '10 s' THEN RAISE; END IF;
  PERFORM pg_sleep(0.5);
END; END LOOP;
-- A migration tool may go on in the same transaction.
PERFORM set_config('lock_timeout', callers_timeout, true);
END $$;

DO $$
DECLARE writer regrole; callers_timeout text := current_setting('lock_timeout');
BEGIN
-- Serializes nodes that start at the same time.
PERFORM pg_advisory_xact_lock(1315923055);
-- Other statements queue behind a lock request, so wait only briefly, and try again for 10 s.
SET LOCAL lock_timeout = '100ms';
<<migration>> LOOP BEGIN
  -- The schema may be shared with an app, whose objects must stay untouched.
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations'
      UNION ALL SELECT FROM pg_type WHERE typnamespace = to_regnamespace('nodosum') AND typname = 'migrations')
    AND NOT ('{number int4,name text,applied timestamptz}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations' AND attrelid = c.oid AND atttypid = t.oid
      AND has_table_privilege(c.oid, 'SELECT'))) THEN
    RAISE WARNING 'skipped migration 7: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'job_records'
      UNION ALL SELECT FROM pg_type WHERE typnamespace = to_regnamespace('nodosum') AND typname = 'job_records')
    AND NOT ('{id text,name text,value text,expires_ms int8,written timestamptz}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'job_records' AND attrelid = c.oid AND atttypid = t.oid)
    AND EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')) THEN
    RAISE WARNING 'skipped migration 7: the table nodosum.job_records does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'schedules'
      UNION ALL SELECT FROM pg_type WHERE typnamespace = to_regnamespace('nodosum') AND typname = 'schedules')
    AND NOT ('{cluster text,key text,timing text,value text,revision text,tick_ms int8,due_ms int8}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'schedules' AND attrelid = c.oid AND atttypid = t.oid)
    AND EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')) THEN
    RAISE WARNING 'skipped migration 7: the table nodosum.schedules does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean')
    AND NOT (EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')) THEN
    RAISE WARNING 'skipped migration 7: the function nodosum.reserve_job_id does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations') THEN
    IF NOT (EXISTS (SELECT FROM nodosum.migrations WHERE number = 1 AND name = 'tables')
      OR NOT EXISTS (SELECT FROM nodosum.migrations WHERE name NOT IN ('migrations', 'jobs', 'workers', 'bookmarks'))
      AND (EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')
      OR has_table_privilege('public', 'nodosum.migrations', 'SELECT')
      AND obj_description(to_regnamespace('nodosum'), 'pg_namespace') IS NOT DISTINCT FROM 'Messages of Nodosum, version 1')) THEN
      RAISE WARNING 'skipped migration 7: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
    END IF;
    IF EXISTS (SELECT FROM nodosum.migrations WHERE number = 7) THEN EXIT migration; END IF;
  END IF;
  IF NOT (EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id' AND prosrc LIKE '%own_id.replaced%')) THEN
  -- Returns added or replaced if the caller may insert its job, and otherwise the id of the job that stays.
  -- The setting own_id.replaced then has the position and the ordering key of the job that was replaced.
  CREATE OR REPLACE FUNCTION nodosum.reserve_job_id(
      scope text, prefix text, new_id text, replaces boolean, until_ms bigint, may_wait boolean)
    RETURNS text LANGUAGE plpgsql SET enable_seqscan = off AS $body$
  DECLARE
    latest record; job record; status text; place text; wanted timestamptz; since timestamptz; spared bigint := -1;
  BEGIN
    IF NOT may_wait THEN PERFORM set_config('lock_timeout', '20ms', true); END IF;
    INSERT INTO nodosum.job_records AS known (id, name, value, expires_ms, written)
      VALUES (prefix, 'latest ' || scope, new_id, until_ms, now()) ON CONFLICT (id, name) DO UPDATE
      SET expires_ms = until_ms RETURNING ctid AS address, xmax = 0 AS is_new, value, written INTO latest;
    -- A worker's request counts if it is recent, and if another transaction had the id then.
    since := CASE WHEN latest.written <> now() THEN greatest(latest.written, clock_timestamp() - interval '5 s') END;

    -- A serializable read locks a whole index page, which other ids share. ON CONFLICT finds a row without that
    -- lock, so these inserts serve as lookups, and an exception undoes them.
    IF current_setting('transaction_isolation') = 'serializable' THEN
      IF latest.is_new THEN RETURN 'added'; END IF;
      BEGIN
        INSERT INTO nodosum.job_records AS known VALUES (prefix, 'wanted ' || scope, '', 0, '-infinity')
          ON CONFLICT (id, name) DO UPDATE SET value = known.value RETURNING written INTO wanted;
        INSERT INTO nodosum.job_records AS known VALUES (latest.value, 'position', '', 0)
          ON CONFLICT (id, name) DO UPDATE SET value = known.value RETURNING value INTO place;
        RAISE no_data_found;
      EXCEPTION WHEN no_data_found OR serialization_failure THEN END;
      IF place <> '' AND (wanted > since) IS NOT TRUE THEN BEGIN
        INSERT INTO nodosum.messages AS known
            (position, id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts)
          OVERRIDING SYSTEM VALUE VALUES (place::bigint, '', '', '', '', 0, 0, -1, 0)
          ON CONFLICT (position) DO UPDATE SET attempts = known.attempts
          RETURNING ctid AS address, id = latest.value AND cluster = scope AS is_pending, running, position, ordering_key
          INTO job;
        status := CASE WHEN NOT job.is_pending THEN 'added' WHEN NOT replaces THEN latest.value
          WHEN job.running THEN 'added' ELSE 'replaced' END;
        IF job.running OR NOT job.is_pending THEN RAISE no_data_found; END IF;
        IF replaces THEN DELETE FROM nodosum.messages WHERE ctid = job.address; END IF;
      EXCEPTION WHEN no_data_found THEN WHEN serialization_failure THEN status := NULL; END; END IF;
    END IF;

    IF status IS NULL THEN
      -- Overlapping transactions would keep a due job locked for ever. Once a worker has asked for it, it is left
      -- alone, and a second job takes the enqueues from then on.
      IF may_wait AND NOT latest.is_new THEN
        SELECT position, running, due_ms, count(*) OVER () AS count INTO job FROM nodosum.messages
          WHERE cluster = scope AND id BETWEEN prefix AND prefix || '~' ORDER BY position + 0 LIMIT 1;
        IF NOT job.running AND job.due_ms <= extract(epoch FROM clock_timestamp()) * 1000 AND EXISTS (
            SELECT FROM nodosum.job_records WHERE id = prefix AND name = 'wanted ' || scope
              AND (written > since OR job.count > 1)) THEN
          spared := job.position;
        END IF;
      END IF;
      IF replaces THEN
        -- Only the newest job is replaced. An earlier one has started, and gives way only if it fails.
        DELETE FROM nodosum.messages WHERE position <> spared AND NOT running AND position = (
            SELECT max(position + 0) FROM nodosum.messages WHERE cluster = scope AND id BETWEEN prefix AND prefix || '~')
          RETURNING position, ordering_key INTO job;
        status := CASE WHEN FOUND THEN 'replaced' ELSE 'added' END;
      ELSE
        -- The job that stays must not start before the caller commits. This lock stops a claim, but not a wake-up.
        PERFORM FROM nodosum.messages WHERE cluster = scope AND id BETWEEN prefix AND prefix || '~'
          AND position <> spared AND NOT running FOR KEY SHARE;
        status := coalesce((SELECT id FROM nodosum.messages WHERE cluster = scope
          AND id BETWEEN prefix AND prefix || '~' AND position <> spared ORDER BY position + 0 DESC LIMIT 1), 'added');
      END IF;
    END IF;
    IF NOT latest.is_new OR status <> 'added' THEN
      UPDATE nodosum.job_records SET value = CASE WHEN status IN ('added', 'replaced') THEN new_id ELSE status END,
        written = CASE WHEN may_wait OR status = 'added' THEN now() ELSE written END WHERE ctid = latest.address;
    END IF;
    IF status = 'replaced' THEN
      PERFORM set_config('own_id.replaced', jsonb_build_array(job.position, job.ordering_key)::text, true);
    END IF;
    RETURN status;
  END $body$;
  END IF;
  INSERT INTO nodosum.migrations (number, name) VALUES (1, 'tables'), (7, 'ids') ON CONFLICT DO NOTHING;
  EXIT migration;
EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
  IF clock_timestamp() > statement_timestamp() + interval '10 s' THEN RAISE; END IF;
  PERFORM pg_sleep(0.5);
END; END LOOP;
-- A migration tool may go on in the same transaction.
PERFORM set_config('lock_timeout', callers_timeout, true);
END $$;

DO $$
DECLARE writer regrole; callers_timeout text := current_setting('lock_timeout');
BEGIN
-- Serializes nodes that start at the same time.
PERFORM pg_advisory_xact_lock(1315923055);
-- Other statements queue behind a lock request, so wait only briefly, and try again for 10 s.
SET LOCAL lock_timeout = '100ms';
<<migration>> LOOP BEGIN
  -- The schema may be shared with an app, whose objects must stay untouched.
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations'
      UNION ALL SELECT FROM pg_type WHERE typnamespace = to_regnamespace('nodosum') AND typname = 'migrations')
    AND NOT ('{number int4,name text,applied timestamptz}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations' AND attrelid = c.oid AND atttypid = t.oid
      AND has_table_privilege(c.oid, 'SELECT'))) THEN
    RAISE WARNING 'skipped migration 8: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'job_records'
      UNION ALL SELECT FROM pg_type WHERE typnamespace = to_regnamespace('nodosum') AND typname = 'job_records')
    AND NOT ('{id text,name text,value text,expires_ms int8,written timestamptz}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'job_records' AND attrelid = c.oid AND atttypid = t.oid)
    AND EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')) THEN
    RAISE WARNING 'skipped migration 8: the table nodosum.job_records does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'schedules'
      UNION ALL SELECT FROM pg_type WHERE typnamespace = to_regnamespace('nodosum') AND typname = 'schedules')
    AND NOT ('{cluster text,key text,timing text,value text,revision text,tick_ms int8,due_ms int8}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'schedules' AND attrelid = c.oid AND atttypid = t.oid)
    AND EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')) THEN
    RAISE WARNING 'skipped migration 8: the table nodosum.schedules does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean')
    AND NOT (EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')) THEN
    RAISE WARNING 'skipped migration 8: the function nodosum.reserve_job_id does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations') THEN
    IF NOT (EXISTS (SELECT FROM nodosum.migrations WHERE number = 1 AND name = 'tables')
      OR NOT EXISTS (SELECT FROM nodosum.migrations WHERE name NOT IN ('migrations', 'jobs', 'workers', 'bookmarks'))
      AND (EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')
      OR has_table_privilege('public', 'nodosum.migrations', 'SELECT')
      AND obj_description(to_regnamespace('nodosum'), 'pg_namespace') IS NOT DISTINCT FROM 'Messages of Nodosum, version 1')) THEN
      RAISE WARNING 'skipped migration 8: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
    END IF;
    IF EXISTS (SELECT FROM nodosum.migrations WHERE number = 8) THEN EXIT migration; END IF;
  END IF;
  -- Finds the jobs that an earlier release has finished, which are not yet in the lists of kept jobs.
  IF '{id text,name text,value text,expires_ms int8,written timestamptz}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'job_records' AND attrelid = c.oid AND atttypid = t.oid)
    AND EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')
    AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = to_regclass('nodosum.job_records')
      AND indisvalid AND pg_get_indexdef(indexrelid) LIKE '% USING btree (id) WHERE %infinity%') THEN
    -- An interrupted concurrent build leaves an invalid index.
    IF EXISTS (SELECT FROM pg_index WHERE indexrelid = to_regclass('nodosum.job_records_id_idx')
        AND indrelid = to_regclass('nodosum.job_records') AND NOT indisvalid) THEN
      DROP INDEX nodosum.job_records_id_idx;
    END IF;
    CREATE INDEX ON nodosum.job_records (id) WHERE name = 'outcome' AND written <> 'infinity' AND strpos(id, ' ') = 0;
  END IF;
  INSERT INTO nodosum.migrations (number, name) VALUES (1, 'tables'), (8, 'history') ON CONFLICT DO NOTHING;
  EXIT migration;
EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
  IF clock_timestamp() > statement_timestamp() + interval '10 s' THEN RAISE; END IF;
  PERFORM pg_sleep(0.5);
END; END LOOP;
-- A migration tool may go on in the same transaction.
PERFORM set_config('lock_timeout', callers_timeout, true);
END $$;

DO $$
DECLARE writer regrole; callers_timeout text := current_setting('lock_timeout');
BEGIN
-- Serializes nodes that start at the same time.
PERFORM pg_advisory_xact_lock(1315923055);
-- Other statements queue behind a lock request, so wait only briefly, and try again for 10 s.
SET LOCAL lock_timeout = '100ms';
<<migration>> LOOP BEGIN
  -- The schema may be shared with an app, whose objects must stay untouched.
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations'
      UNION ALL SELECT FROM pg_type WHERE typnamespace = to_regnamespace('nodosum') AND typname = 'migrations')
    AND NOT ('{number int4,name text,applied timestamptz}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations' AND attrelid = c.oid AND atttypid = t.oid
      AND has_table_privilege(c.oid, 'SELECT'))) THEN
    RAISE WARNING 'skipped migration 9: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations') THEN
    IF NOT (EXISTS (SELECT FROM nodosum.migrations WHERE number = 1 AND name = 'tables')
      OR NOT EXISTS (SELECT FROM nodosum.migrations WHERE name NOT IN ('migrations', 'jobs', 'workers', 'bookmarks'))
      AND (EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')
      OR has_table_privilege('public', 'nodosum.migrations', 'SELECT')
      AND obj_description(to_regnamespace('nodosum'), 'pg_namespace') IS NOT DISTINCT FROM 'Messages of Nodosum, version 1')) THEN
      RAISE WARNING 'skipped migration 9: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
    END IF;
    IF EXISTS (SELECT FROM nodosum.migrations WHERE number = 9) THEN EXIT migration; END IF;
  END IF;
  IF NOT (EXISTS (SELECT FROM pg_attribute WHERE attrelid = to_regclass('nodosum.messages') AND attname = 'turn')) THEN
  -- The place in its queue of a job that was retried or postponed, from the sequence of the positions.
  ALTER TABLE nodosum.messages ADD IF NOT EXISTS turn bigint;
  EXECUTE format('GRANT USAGE ON SEQUENCE %s TO PUBLIC', pg_get_serial_sequence('nodosum.messages', 'position'));
  END IF;
  IF EXISTS (SELECT FROM pg_attribute WHERE attrelid = to_regclass('nodosum.messages') AND attname = 'turn')
    AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = to_regclass('nodosum.messages')
      AND indisvalid AND pg_get_indexdef(indexrelid) LIKE '% USING btree (%GREATEST(%turn)) WHERE %') THEN
    -- An interrupted concurrent build leaves an invalid index.
    IF EXISTS (SELECT FROM pg_index WHERE indexrelid = to_regclass('nodosum.messages_turn_idx')
        AND indrelid = to_regclass('nodosum.messages') AND NOT indisvalid) THEN
      DROP INDEX nodosum.messages_turn_idx;
    END IF;
    CREATE INDEX ON nodosum.messages (cluster, application, route, priority DESC, greatest(position, turn)) WHERE due_ms = 0 AND attempts >= 0;
  END IF;
  INSERT INTO nodosum.migrations (number, name) VALUES (1, 'tables'), (9, 'turns') ON CONFLICT DO NOTHING;
  EXIT migration;
EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
  IF clock_timestamp() > statement_timestamp() + interval '10 s' THEN RAISE; END IF;
  PERFORM pg_sleep(0.5);
END; END LOOP;
-- A migration tool may go on in the same transaction.
PERFORM set_config('lock_timeout', callers_timeout, true);
END $$;

DO $$
DECLARE writer regrole; callers_timeout text := current_setting('lock_timeout');
BEGIN
-- Serializes nodes that start at the same time.
PERFORM pg_advisory_xact_lock(1315923055);
-- Other statements queue behind a lock request, so wait only briefly, and try again for 10 s.
SET LOCAL lock_timeout = '100ms';
<<migration>> LOOP BEGIN
  -- The schema may be shared with an app, whose objects must stay untouched.
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations'
      UNION ALL SELECT FROM pg_type WHERE typnamespace = to_regnamespace('nodosum') AND typname = 'migrations')
    AND NOT ('{number int4,name text,applied timestamptz}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations' AND attrelid = c.oid AND atttypid = t.oid
      AND has_table_privilege(c.oid, 'SELECT'))) THEN
    RAISE WARNING 'skipped migration 10: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations') THEN
    IF NOT (EXISTS (SELECT FROM nodosum.migrations WHERE number = 1 AND name = 'tables')
      OR NOT EXISTS (SELECT FROM nodosum.migrations WHERE name NOT IN ('migrations', 'jobs', 'workers', 'bookmarks'))
      AND (EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')
      OR has_table_privilege('public', 'nodosum.migrations', 'SELECT')
      AND obj_description(to_regnamespace('nodosum'), 'pg_namespace') IS NOT DISTINCT FROM 'Messages of Nodosum, version 1')) THEN
      RAISE WARNING 'skipped migration 10: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
    END IF;
    IF EXISTS (SELECT FROM nodosum.migrations WHERE number = 10) THEN EXIT migration; END IF;
  END IF;
  IF NOT (EXISTS (SELECT FROM pg_attribute WHERE attrelid = to_regclass('nodosum.messages') AND attname = 'blocked_until_ms')) THEN
  -- A hash of the job's group, its groupConcurrencyMax, its place in the group, and the due time that it got when it was blocked.
  ALTER TABLE nodosum.messages ADD IF NOT EXISTS group_key text COLLATE "C",
    ADD IF NOT EXISTS group_max int, ADD IF NOT EXISTS group_place bigint, ADD IF NOT EXISTS blocked_until_ms bigint;
  END IF;
  IF EXISTS (SELECT FROM pg_attribute WHERE attrelid = to_regclass('nodosum.messages') AND attname = 'blocked_until_ms')
    AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = to_regclass('nodosum.messages')
      AND indisvalid AND pg_get_indexdef(indexrelid) LIKE '% USING btree (%blocked_until_ms%) WHERE (group_key IS NOT NULL)') THEN
    -- An interrupted concurrent build leaves an invalid index.
    IF EXISTS (SELECT FROM pg_index WHERE indexrelid = to_regclass('nodosum.messages_group_idx')
        AND indrelid = to_regclass('nodosum.messages') AND NOT indisvalid) THEN
      DROP INDEX nodosum.messages_group_idx;
    END IF;
    CREATE INDEX ON nodosum.messages (cluster, (CASE WHEN running THEN 0 WHEN due_ms = 0 THEN 1 WHEN due_ms = blocked_until_ms THEN 2 END), application, group_key, route, priority DESC, coalesce(group_place, greatest(position, turn))) WHERE group_key IS NOT NULL;
  END IF;
  INSERT INTO nodosum.migrations (number, name) VALUES (1, 'tables'), (10, 'groups') ON CONFLICT DO NOTHING;
  EXIT migration;
EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
  IF clock_timestamp() > statement_timestamp() + interval '10 s' THEN RAISE; END IF;
  PERFORM pg_sleep(0.5);
END; END LOOP;
-- A migration tool may go on in the same transaction.
PERFORM set_config('lock_timeout', callers_timeout, true);
END $$;

DO $$
DECLARE writer regrole; callers_timeout text := current_setting('lock_timeout');
BEGIN
-- Serializes nodes that start at the same time.
PERFORM pg_advisory_xact_lock(1315923055);
-- Other statements queue behind a lock request, so wait only briefly, and try again for 10 s.
SET LOCAL lock_timeout = '100ms';
<<migration>> LOOP BEGIN
  -- The schema may be shared with an app, whose objects must stay untouched.
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations'
      UNION ALL SELECT FROM pg_type WHERE typnamespace = to_regnamespace('nodosum') AND typname = 'migrations')
    AND NOT ('{number int4,name text,applied timestamptz}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations' AND attrelid = c.oid AND atttypid = t.oid
      AND has_table_privilege(c.oid, 'SELECT'))) THEN
    RAISE WARNING 'skipped migration 11: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations') THEN
    IF NOT (EXISTS (SELECT FROM nodosum.migrations WHERE number = 1 AND name = 'tables')
      OR NOT EXISTS (SELECT FROM nodosum.migrations WHERE name NOT IN ('migrations', 'jobs', 'workers', 'bookmarks'))
      AND (EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')
      OR has_table_privilege('public', 'nodosum.migrations', 'SELECT')
      AND obj_description(to_regnamespace('nodosum'), 'pg_namespace') IS NOT DISTINCT FROM 'Messages of Nodosum, version 1')) THEN
      RAISE WARNING 'skipped migration 11: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
    END IF;
    IF EXISTS (SELECT FROM nodosum.migrations WHERE number = 11) THEN EXIT migration; END IF;
  END IF;
  -- The clusters whose servers have used these tables, and whether they have payloadKeys.
  -- A role that may only insert jobs must see them too.
  IF to_regclass('nodosum.known_clusters') IS NULL THEN
    CREATE TABLE nodosum.known_clusters (known_cluster text COLLATE "C" PRIMARY KEY, is_encrypted boolean NOT NULL);
    GRANT SELECT ON nodosum.known_clusters TO PUBLIC;
    FOR writer IN SELECT grantee::regrole FROM pg_class, aclexplode(coalesce(relacl, acldefault('r', relowner)))
        WHERE oid = to_regclass('nodosum.messages') AND privilege_type = 'DELETE' AND grantee <> 0 LOOP
      EXECUTE format('GRANT INSERT, UPDATE, DELETE ON nodosum.known_clusters TO %s', writer);
    END LOOP;
  END IF;
  INSERT INTO nodosum.migrations (number, name) VALUES (1, 'tables'), (11, 'clusters') ON CONFLICT DO NOTHING;
  EXIT migration;
EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
  IF clock_timestamp() > statement_timestamp() + interval '10 s' THEN RAISE; END IF;
  PERFORM pg_sleep(0.5);
END; END LOOP;
-- A migration tool may go on in the same transaction.
PERFORM set_config('lock_timeout', callers_timeout, true);
END $$;

DO $$
DECLARE writer regrole; callers_timeout text := current_setting('lock_timeout');
BEGIN
-- Serializes nodes that start at the same time.
PERFORM pg_advisory_xact_lock(1315923055);
-- Other statements queue behind a lock request, so wait only briefly, and try again for 10 s.
SET LOCAL lock_timeout = '100ms';
<<migration>> LOOP BEGIN
  -- The schema may be shared with an app, whose objects must stay untouched.
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations'
      UNION ALL SELECT FROM pg_type WHERE typnamespace = to_regnamespace('nodosum') AND typname = 'migrations')
    AND NOT ('{number int4,name text,applied timestamptz}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations' AND attrelid = c.oid AND atttypid = t.oid
      AND has_table_privilege(c.oid, 'SELECT'))) THEN
    RAISE WARNING 'skipped migration 12: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations') THEN
    IF NOT (EXISTS (SELECT FROM nodosum.migrations WHERE number = 1 AND name = 'tables')
      OR NOT EXISTS (SELECT FROM nodosum.migrations WHERE name NOT IN ('migrations', 'jobs', 'workers', 'bookmarks'))
      AND (EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')
      OR has_table_privilege('public', 'nodosum.migrations', 'SELECT')
      AND obj_description(to_regnamespace('nodosum'), 'pg_namespace') IS NOT DISTINCT FROM 'Messages of Nodosum, version 1')) THEN
      RAISE WARNING 'skipped migration 12: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
    END IF;
    IF EXISTS (SELECT FROM nodosum.migrations WHERE number = 12) THEN EXIT migration; END IF;
  END IF;
  IF NOT EXISTS (SELECT FROM pg_index WHERE indrelid = to_regclass('nodosum.dead_letters')
      AND indisvalid AND pg_get_indexdef(indexrelid) LIKE '% USING btree (application, "position")') THEN
    -- An interrupted concurrent build leaves an invalid index.
    IF EXISTS (SELECT FROM pg_index WHERE indexrelid = to_regclass('nodosum.dead_letters_application_position_idx')
        AND indrelid = to_regclass('nodosum.dead_letters') AND NOT indisvalid) THEN
      DROP INDEX nodosum.dead_letters_application_position_idx;
    END IF;
    CREATE INDEX ON nodosum.dead_letters (application, position);
  END IF;
  IF NOT EXISTS (SELECT FROM pg_index WHERE indrelid = to_regclass('nodosum.dead_letters')
      AND indisvalid AND pg_get_indexdef(indexrelid) LIKE '% USING btree (application, died_ms, "position")') THEN
    -- An interrupted concurrent build leaves an invalid index.
    IF EXISTS (SELECT FROM pg_index WHERE indexrelid = to_regclass('nodosum.dead_letters_application_died_ms_position_idx')
        AND indrelid = to_regclass('nodosum.dead_letters') AND NOT indisvalid) THEN
      DROP INDEX nodosum.dead_letters_application_died_ms_position_idx;
    END IF;
    CREATE INDEX ON nodosum.dead_letters (application, died_ms, position);
  END IF;
  IF NOT EXISTS (SELECT FROM pg_index WHERE indrelid = to_regclass('nodosum.dead_letters')
      AND indisvalid AND pg_get_indexdef(indexrelid) LIKE '% USING btree (died_ms, "position")') THEN
    -- An interrupted concurrent build leaves an invalid index.
    IF EXISTS (SELECT FROM pg_index WHERE indexrelid = to_regclass('nodosum.dead_letters_died_ms_position_idx')
        AND indrelid = to_regclass('nodosum.dead_letters') AND NOT indisvalid) THEN
      DROP INDEX nodosum.dead_letters_died_ms_position_idx;
    END IF;
    CREATE INDEX ON nodosum.dead_letters (died_ms, position);
  END IF;
  IF NOT EXISTS (SELECT FROM pg_index WHERE indrelid = to_regclass('nodosum.messages')
      AND indisvalid AND pg_get_indexdef(indexrelid) LIKE '% USING btree (%split_part(envelope%) WHERE %') THEN
    -- An interrupted concurrent build leaves an invalid index.
    IF EXISTS (SELECT FROM pg_index WHERE indexrelid = to_regclass('nodosum.messages_group_name_idx')
        AND indrelid = to_regclass('nodosum.messages') AND NOT indisvalid) THEN
      DROP INDEX nodosum.messages_group_name_idx;
    END IF;
    CREATE INDEX ON nodosum.messages ((CASE WHEN envelope LIKE '{%' AND split_part(envelope, '"group":"', 3) = ''
      THEN left(split_part(split_part(envelope, '"group":"', 2), '"', 1), 200) ELSE '' END), (position + 0))
      WHERE (strpos(envelope, '"group":"') > 0 OR envelope NOT LIKE '{%');
  END IF;
  IF NOT EXISTS (SELECT FROM pg_index WHERE indrelid = to_regclass('nodosum.dead_letters')
      AND indisvalid AND pg_get_indexdef(indexrelid) LIKE '% USING btree (%split_part(envelope%) WHERE %') THEN
    -- An interrupted concurrent build leaves an invalid index.
    IF EXISTS (SELECT FROM pg_index WHERE indexrelid = to_regclass('nodosum.dead_letters_group_name_idx')
        AND indrelid = to_regclass('nodosum.dead_letters') AND NOT indisvalid) THEN
      DROP INDEX nodosum.dead_letters_group_name_idx;
    END IF;
    CREATE INDEX ON nodosum.dead_letters ((CASE WHEN envelope LIKE '{%' AND split_part(envelope, '"group":"', 3) = ''
      THEN left(split_part(split_part(envelope, '"group":"', 2), '"', 1), 200) ELSE '' END), (position + 0))
      WHERE (strpos(envelope, '"group":"') > 0 OR envelope NOT LIKE '{%');
  END IF;
  INSERT INTO nodosum.migrations (number, name) VALUES (1, 'tables'), (12, 'pages') ON CONFLICT DO NOTHING;
  EXIT migration;
EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
  IF clock_timestamp() > statement_timestamp() + interval '10 s' THEN RAISE; END IF;
  PERFORM pg_sleep(0.5);
END; END LOOP;
-- A migration tool may go on in the same transaction.
PERFORM set_config('lock_timeout', callers_timeout, true);
END $$;

DO $$
DECLARE writer regrole; callers_timeout text := current_setting('lock_timeout');
BEGIN
-- Serializes nodes that start at the same time.
PERFORM pg_advisory_xact_lock(1315923055);
-- Other statements queue behind a lock request, so wait only briefly, and try again for 10 s.
SET LOCAL lock_timeout = '100ms';
<<migration>> LOOP BEGIN
  -- The schema may be shared with an app, whose objects must stay untouched.
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations'
      UNION ALL SELECT FROM pg_type WHERE typnamespace = to_regnamespace('nodosum') AND typname = 'migrations')
    AND NOT ('{number int4,name text,applied timestamptz}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations' AND attrelid = c.oid AND atttypid = t.oid
      AND has_table_privilege(c.oid, 'SELECT'))) THEN
    RAISE WARNING 'skipped migration 13: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations') THEN
    IF NOT (EXISTS (SELECT FROM nodosum.migrations WHERE number = 1 AND name = 'tables')
      OR NOT EXISTS (SELECT FROM nodosum.migrations WHERE name NOT IN ('migrations', 'jobs', 'workers', 'bookmarks'))
      AND (EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')
      OR has_table_privilege('public', 'nodosum.migrations', 'SELECT')
      AND obj_description(to_regnamespace('nodosum'), 'pg_namespace') IS NOT DISTINCT FROM 'Messages of Nodosum, version 1')) THEN
      RAISE WARNING 'skipped migration 13: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
    END IF;
    IF EXISTS (SELECT FROM nodosum.migrations WHERE number = 13) THEN EXIT migration; END IF;
  END IF;
  IF NOT (EXISTS (SELECT FROM pg_attribute WHERE attrelid = to_regclass('nodosum.known_clusters') AND attname = 'facts')) THEN
  -- What else the servers record about their cluster, as an object. An app's table with this name stays untouched.
  EXIT migration WHEN NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = to_regclass('nodosum.known_clusters') AND attname = 'known_cluster');
  ALTER TABLE nodosum.known_clusters ADD IF NOT EXISTS facts jsonb NOT NULL DEFAULT '{}';
  END IF;
  INSERT INTO nodosum.migrations (number, name) VALUES (1, 'tables'), (13, 'facts') ON CONFLICT DO NOTHING;
  EXIT migration;
EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
  IF clock_timestamp() > statement_timestamp() + interval '10 s' THEN RAISE; END IF;
  PERFORM pg_sleep(0.5);
END; END LOOP;
-- A migration tool may go on in the same transaction.
PERFORM set_config('lock_timeout', callers_timeout, true);
END $$;

DO $$
DECLARE writer regrole; callers_timeout text := current_setting('lock_timeout');
BEGIN
-- Serializes nodes that start at the same time.
PERFORM pg_advisory_xact_lock(1315923055);
-- Other statements queue behind a lock request, so wait only briefly, and try again for 10 s.
SET LOCAL lock_timeout = '100ms';
<<migration>> LOOP BEGIN
  -- The schema may be shared with an app, whose objects must stay untouched.
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations'
      UNION ALL SELECT FROM pg_type WHERE typnamespace = to_regnamespace('nodosum') AND typname = 'migrations')
    AND NOT ('{number int4,name text,applied timestamptz}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations' AND attrelid = c.oid AND atttypid = t.oid
      AND has_table_privilege(c.oid, 'SELECT'))) THEN
    RAISE WARNING 'skipped migration 14: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations') THEN
    IF NOT (EXISTS (SELECT FROM nodosum.migrations WHERE number = 1 AND name = 'tables')
      OR NOT EXISTS (SELECT FROM nodosum.migrations WHERE name NOT IN ('migrations', 'jobs', 'workers', 'bookmarks'))
      AND (EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')
      OR has_table_privilege('public', 'nodosum.migrations', 'SELECT')
      AND obj_description(to_regnamespace('nodosum'), 'pg_namespace') IS NOT DISTINCT FROM 'Messages of Nodosum, version 1')) THEN
      RAISE WARNING 'skipped migration 14: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
    END IF;
    IF EXISTS (SELECT FROM nodosum.migrations WHERE number = 14) THEN EXIT migration; END IF;
  END IF;
  IF NOT (EXISTS (SELECT FROM pg_attribute WHERE attrelid = to_regclass('nodosum.messages') AND attname = 'group_rate')) THEN
  -- The max and perMs of the job's groupRate. A third element says that its start has been counted.
  ALTER TABLE nodosum.messages ADD IF NOT EXISTS group_rate int[];
  END IF;
  INSERT INTO nodosum.migrations (number, name) VALUES (1, 'tables'), (14, 'rates') ON CONFLICT DO NOTHING;
  EXIT migration;
EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
  IF clock_timestamp() > statement_timestamp() + interval '10 s' THEN RAISE; END IF;
  PERFORM pg_sleep(0.5);
END; END LOOP;
-- A migration tool may go on in the same transaction.
PERFORM set_config('lock_timeout', callers_timeout, true);
END $$;

DO $$
DECLARE writer regrole; callers_timeout text := current_setting('lock_timeout');
BEGIN
-- Serializes nodes that start at the same time.
PERFORM pg_advisory_xact_lock(1315923055);
-- Other statements queue behind a lock request, so wait only briefly, and try again for 10 s.
SET LOCAL lock_timeout = '100ms';
<<migration>> LOOP BEGIN
  -- The schema may be shared with an app, whose objects must stay untouched.
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations'
      UNION ALL SELECT FROM pg_type WHERE typnamespace = to_regnamespace('nodosum') AND typname = 'migrations')
    AND NOT ('{number int4,name text,applied timestamptz}' <@ ARRAY(
      SELECT concat(attname, ' ', typname) FROM pg_class c, pg_attribute, pg_type t
      WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations' AND attrelid = c.oid AND atttypid = t.oid
      AND has_table_privilege(c.oid, 'SELECT'))) THEN
    RAISE WARNING 'skipped migration 15: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
  END IF;
  IF EXISTS (SELECT FROM pg_class WHERE relnamespace = to_regnamespace('nodosum') AND relname = 'migrations') THEN
    IF NOT (EXISTS (SELECT FROM nodosum.migrations WHERE number = 1 AND name = 'tables')
      OR NOT EXISTS (SELECT FROM nodosum.migrations WHERE name NOT IN ('migrations', 'jobs', 'workers', 'bookmarks'))
      AND (EXISTS (SELECT FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum') AND proname = 'reserve_job_id'
      AND oidvectortypes(proargtypes) = 'text, text, text, boolean, bigint, boolean' AND prosrc LIKE '%.job_records AS known%')
      OR has_table_privilege('public', 'nodosum.migrations', 'SELECT')
      AND obj_description(to_regnamespace('nodosum'), 'pg_namespace') IS NOT DISTINCT FROM 'Messages of Nodosum, version 1')) THEN
      RAISE WARNING 'skipped migration 15: the table nodosum.migrations does not belong to Nodosum'; EXIT migration;
    END IF;
    IF EXISTS (SELECT FROM nodosum.migrations WHERE number = 15) THEN EXIT migration; END IF;
  END IF;
  IF NOT ((SELECT count(*) = 3 FROM pg_proc WHERE pronamespace = to_regnamespace('nodosum')
      AND proname IN ('add_jobs_fcf55120', 'add_jobs_with_ids_1adda763', 'add_families_68599e1f'))) THEN
  -- The inserts for the transactions of the app. They have the privileges of their caller.
  CREATE OR REPLACE FUNCTION nodosum.add_jobs_fcf55120(p1 text, p2 bytea, p3 text, p4 int, p5 text, p6 text, p7 text, p8 text, p9 text, p10 text, lacks_keys boolean)
    RETURNS TABLE ("guard" text, "present" text, "positions" text)
    LANGUAGE plpgsql SET plan_cache_mode = force_generic_plan AS $body$
  #variable_conflict use_column
  BEGIN RETURN QUERY WITH caller AS MATERIALIZED (
    SELECT xid, strpos(marks, p6::text) > 0
      OR (length(marks) > 3072 AND p6::text COLLATE "C" BETWEEN marks AND substr(marks, 13)) AS is_open, CASE WHEN current_database()::text = p8::text AND (encode(timestamptz_send(pg_postmaster_start_time()), 'hex') = p9::text
      OR NOT EXISTS (SELECT FROM nodosum.version WHERE store_id <> nullif(p10::text, ''))) THEN true
    ELSE has_database_privilege('of the Nodosum store, in this transaction', 'CONNECT') END AS is_own_database
    FROM (SELECT txid_current_if_assigned() AS xid, set_config('job_transaction.marks',
        left(marks, 12) || right(substr(marks, 13), 3072), true) AS marks
      FROM concat(current_setting('job_transaction.marks', true), p5::text) AS marks) AS marked), added AS (
        INSERT INTO nodosum.messages (cluster, id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, route, priority, running,
      run_at_ms, ordering_key, group_key, group_max, group_rate)
    SELECT CASE WHEN lacks_keys THEN coalesce((SELECT current_setting(known_cluster || ' requires payloadKeys') FROM nodosum.known_clusters
      WHERE known_cluster = p1::text AND is_encrypted), p1::text) ELSE p1::text END, r->>0, r->>1, r->>2, substring(p2::bytea FROM (r->3)::int FOR (r->4)::int),
      (r->5)::bigint, (r->6)::bigint, (r->7)::bigint, (r->8)::int, r->>9, r->>10, (r->11)::int,
      (r->12)::boolean, (r->>13)::bigint, r->>14, r->>-2, (r->>-1)::int, (r->>-3)::int[]
        FROM jsonb_array_elements((CASE WHEN (SELECT is_open FROM caller) THEN p3::text END)::jsonb) AS r
        WHERE CASE WHEN p4::int > 0 THEN true ELSE true END RETURNING position)
      , guarded AS (SELECT string_agg(position::text, ',' ORDER BY position) AS positions FROM added) SELECT concat(CASE WHEN is_open THEN 'open '
    WHEN txid_status(nullif(p7::text, '')::bigint) = 'committed' THEN 'committed ' ELSE 'ended ' END, CASE WHEN NOT pg_is_in_recovery() THEN txid_current() END) AS guard, found.* FROM caller LEFT JOIN (SELECT 'row'::text AS present, * FROM guarded) AS found ON true;
  END $body$;
  GRANT EXECUTE ON FUNCTION nodosum.add_jobs_fcf55120(p1 text, p2 bytea, p3 text, p4 int, p5 text, p6 text, p7 text, p8 text, p9 text, p10 text, lacks_keys boolean) TO PUBLIC;
  CREATE OR REPLACE FUNCTION nodosum.add_jobs_with_ids_1adda763(p1 text, p2 bytea, p3 text, p4 int, p5 text, p6 text, p7 text, p8 text, p9 text, p10 text, lacks_keys boolean)
    RETURNS TABLE ("guard" text, "present" text, "id" text, "status" text, "application" text, "ordering_key" text, "position" text, "route" text, "priority" text, "due_ms" text)
    LANGUAGE plpgsql SET plan_cache_mode = force_generic_plan AS $body$
  #variable_conflict use_column
  BEGIN RETURN QUERY WITH caller AS MATERIALIZED (
    SELECT xid, strpos(marks, p6::text) > 0
      OR (length(marks) > 3072 AND p6::text COLLATE "C" BETWEEN marks AND substr(marks, 13)) AS is_open, CASE WHEN current_database()::text = p8::text AND (encode(timestamptz_send(pg_postmaster_start_time()), 'hex') = p9::text
      OR NOT EXISTS (SELECT FROM nodosum.version WHERE store_id <> nullif(p10::text, ''))) THEN true
    ELSE has_database_privilege('of the Nodosum store, in this transaction', 'CONNECT') END AS is_own_database
    FROM (SELECT txid_current_if_assigned() AS xid, set_config('job_transaction.marks',
        left(marks, 12) || right(substr(marks, 13), 3072), true) AS marks
      FROM concat(current_setting('job_transaction.marks', true), p5::text) AS marks) AS marked), given AS MATERIALIZED (SELECT r, status,
          CASE WHEN status = 'replaced' THEN nullif(current_setting('own_id.replaced', true), '')::jsonb END AS former
        FROM jsonb_array_elements((CASE WHEN (SELECT is_open FROM caller) THEN p3::text END)::jsonb) AS r, LATERAL nodosum.reserve_job_id(
          p1::text, r->>15, r->>0, (r->16)::boolean, (r->17)::bigint, p4::int > 0) AS status),
      added AS (INSERT INTO nodosum.messages (cluster, id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, route, priority, running,
      run_at_ms, ordering_key, group_key, group_max, group_rate)
    SELECT CASE WHEN lacks_keys THEN coalesce((SELECT current_setting(known_cluster || ' requires payloadKeys') FROM nodosum.known_clusters
      WHERE known_cluster = p1::text AND is_encrypted), p1::text) ELSE p1::text END, r->>0, r->>1, r->>2, substring(p2::bytea FROM (r->3)::int FOR (r->4)::int),
      (r->5)::bigint, (r->6)::bigint, (r->7)::bigint, (r->8)::int, r->>9, r->>10, (r->11)::int,
      (r->12)::boolean, (r->>13)::bigint, r->>14, r->>-2, (r->>-1)::int, (r->>-3)::int[] FROM given WHERE status IN ('added', 'replaced') AND (former->>1 = r->>14) IS NOT TRUE RETURNING id, position, greatest(due_ms, accepted_ms) AS start_ms),
      replaced AS (INSERT INTO nodosum.messages (cluster, id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, route, priority, running,
      run_at_ms, ordering_key, group_key, group_max, group_rate, position) OVERRIDING SYSTEM VALUE
    SELECT CASE WHEN lacks_keys THEN coalesce((SELECT current_setting(known_cluster || ' requires payloadKeys') FROM nodosum.known_clusters
      WHERE known_cluster = p1::text AND is_encrypted), p1::text) ELSE p1::text END, r->>0, r->>1, r->>2, substring(p2::bytea FROM (r->3)::int FOR (r->4)::int),
      (r->5)::bigint, (r->6)::bigint, (r->7)::bigint, (r->8)::int, r->>9, r->>10, (r->11)::int,
      (r->12)::boolean, (r->>13)::bigint, r->>14, r->>-2, (r->>-1)::int, (r->>-3)::int[], (former->0)::bigint FROM given WHERE former->>1 = r->>14 RETURNING id, position, greatest(due_ms, accepted_ms) AS start_ms),
      placed AS (INSERT INTO nodosum.job_records AS old (id, name, value, expires_ms) SELECT id, 'position', position::text, start_ms + 3600000
        FROM (TABLE added UNION ALL TABLE replaced) AS job
        WHERE current_setting('transaction_isolation') = 'serializable' ON CONFLICT DO NOTHING)
      , guarded AS (SELECT r->>0 AS id, status, r->>1 AS application, nullif(former->>1, r->>14) AS ordering_key,
        CASE WHEN former->>1 = r->>14 THEN former->>0 END AS position, r->>10 AS route, r->>11 AS priority, r->>7 AS due_ms FROM given) SELECT concat(CASE WHEN is_open THEN 'open '
    WHEN txid_status(nullif(p7::text, '')::bigint) = 'committed' THEN 'committed ' ELSE 'ended ' END, CASE WHEN NOT pg_is_in_recovery() THEN txid_current() END) AS guard, found.* FROM caller LEFT JOIN (SELECT 'row'::text AS present, * FROM guarded) AS found ON true;
  END $body$;
  GRANT EXECUTE ON FUNCTION nodosum.add_jobs_with_ids_1adda763(p1 text, p2 bytea, p3 text, p4 int, p5 text, p6 text, p7 text, p8 text, p9 text, p10 text, lacks_keys boolean) TO PUBLIC;
  CREATE OR REPLACE FUNCTION nodosum.add_families_68599e1f(p1 text, p2 bytea, p3 text, p4 text, p5 int, p6 text, p7 text, p8 text, p9 text, p10 text, p11 text, lacks_keys boolean)
    RETURNS TABLE ("guard" text, "present" text, "at" text, "value" text)
    LANGUAGE plpgsql SET plan_cache_mode = force_generic_plan AS $body$
  #variable_conflict use_column
  BEGIN RETURN QUERY WITH caller AS MATERIALIZED (
    SELECT xid, strpos(marks, p7::text) > 0
      OR (length(marks) > 3072 AND p7::text COLLATE "C" BETWEEN marks AND substr(marks, 13)) AS is_open, CASE WHEN current_database()::text = p9::text AND (encode(timestamptz_send(pg_postmaster_start_time()), 'hex') = p10::text
      OR NOT EXISTS (SELECT FROM nodosum.version WHERE store_id <> nullif(p11::text, ''))) THEN true
    ELSE has_database_privilege('of the Nodosum store, in this transaction', 'CONNECT') END AS is_own_database
    FROM (SELECT txid_current_if_assigned() AS xid, set_config('job_transaction.marks',
        left(marks, 12) || right(substr(marks, 13), 3072), true) AS marks
      FROM concat(current_setting('job_transaction.marks', true), p6::text) AS marks) AS marked),
    given (families) AS MATERIALIZED (SELECT (CASE WHEN (SELECT is_open FROM caller) THEN p4::text END)::jsonb),
    stays AS (INSERT INTO nodosum.job_records AS old (id, name, value, expires_ms)
      SELECT f->>0, f->>1, f->>2, (f->3)::bigint FROM jsonb_each((SELECT families FROM given)) AS family (key, f)
      WHERE CASE WHEN p5::int > 0 THEN true ELSE (SELECT set_config('lock_timeout', '20ms', true)) IS NOT NULL AND true END
      ON CONFLICT (id, name) DO UPDATE SET value = CASE WHEN old.expires_ms <= ((SELECT families FROM given) #>> ARRAY[old.id || ' ' || old.name, '4'])::bigint THEN excluded.value ELSE old.value END, expires_ms = CASE WHEN old.expires_ms <= ((SELECT families FROM given) #>> ARRAY[old.id || ' ' || old.name, '4'])::bigint THEN excluded.expires_ms ELSE old.expires_ms END
      RETURNING ((SELECT families FROM given) #>> ARRAY[old.id || ' ' || old.name, '5']) AS at, value, value = ((SELECT families FROM given) #>> ARRAY[old.id || ' ' || old.name, '2']) AS is_new),
    added AS (INSERT INTO nodosum.messages (cluster, id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, route, priority, running,
      run_at_ms, ordering_key, group_key, group_max, group_rate)
    SELECT CASE WHEN lacks_keys THEN coalesce((SELECT current_setting(known_cluster || ' requires payloadKeys') FROM nodosum.known_clusters
      WHERE known_cluster = p1::text AND is_encrypted), p1::text) ELSE p1::text END, r->>0, r->>1, r->>2, substring(p2::bytea FROM (r->3)::int FOR (r->4)::int),
      (r->5)::bigint, (r->6)::bigint, (r->7)::bigint, (r->8)::int, r->>9, r->>10, (r->11)::int,
      (r->12)::boolean, (r->>13)::bigint, r->>14, r->>-2, (r->>-1)::int, (r->>-3)::int[] FROM jsonb_array_elements((CASE WHEN (SELECT is_open FROM caller) THEN p3::text END)::jsonb) AS r
        WHERE coalesce(r->>15 IN (SELECT at FROM stays WHERE is_new), false) RETURNING position)
    , guarded AS (SELECT at, value FROM stays WHERE NOT is_new
    UNION ALL SELECT '-1', string_agg(position::text, ',' ORDER BY position) FROM added) SELECT concat(CASE WHEN is_open THEN 'open '
    WHEN txid_status(nullif(p8::text, '')::bigint) = 'committed' THEN 'committed ' ELSE 'ended ' END, CASE WHEN NOT pg_is_in_recovery() THEN txid_current() END) AS guard, found.* FROM caller LEFT JOIN (SELECT 'row'::text AS present, * FROM guarded) AS found ON true;
  END $body$;
  GRANT EXECUTE ON FUNCTION nodosum.add_families_68599e1f(p1 text, p2 bytea, p3 text, p4 text, p5 int, p6 text, p7 text, p8 text, p9 text, p10 text, p11 text, lacks_keys boolean) TO PUBLIC;
  END IF;
  INSERT INTO nodosum.migrations (number, name) VALUES (1, 'tables'), (15, 'inserts') ON CONFLICT DO NOTHING;
  EXIT migration;
EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
  IF clock_timestamp() > statement_timestamp() + interval '10 s' THEN RAISE; END IF;
  PERFORM pg_sleep(0.5);
END; END LOOP;
-- A migration tool may go on in the same transaction.
PERFORM set_config('lock_timeout', callers_timeout, true);
END $$;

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

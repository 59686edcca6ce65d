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

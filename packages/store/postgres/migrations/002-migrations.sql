DO $$
DECLARE writer regrole;
BEGIN
-- Serializes nodes that start at the same time.
PERFORM pg_advisory_xact_lock(1315923055);
-- Other statements queue behind a lock request, so wait only briefly, and try again for 10 s.
SET LOCAL lock_timeout = '100ms';
LOOP BEGIN
  IF to_regclass('nodosum.migrations') IS NOT NULL THEN
    IF EXISTS (SELECT FROM nodosum.migrations WHERE number = 2) THEN RETURN; END IF;
  END IF;
  CREATE TABLE nodosum.migrations (
    number int PRIMARY KEY, name text NOT NULL, applied timestamptz NOT NULL DEFAULT now());
  INSERT INTO nodosum.migrations (number, name) VALUES (1, 'tables');
  GRANT SELECT ON nodosum.migrations TO PUBLIC;
  -- The role that creates this table need not be the one that runs later migrations.
  FOR writer IN SELECT grantee::regrole FROM pg_class, aclexplode(relacl)
      WHERE oid = to_regclass('nodosum.messages') AND privilege_type = 'DELETE' AND grantee <> 0 LOOP
    EXECUTE format('GRANT INSERT ON nodosum.migrations TO %s', writer);
  END LOOP;
  INSERT INTO nodosum.migrations (number, name) VALUES (2, 'migrations');
  RETURN;
EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
  IF clock_timestamp() > statement_timestamp() + interval '10 s' THEN RAISE; END IF;
  PERFORM pg_sleep(0.5);
END; END LOOP;
END $$;

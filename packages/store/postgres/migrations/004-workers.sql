DO $$
DECLARE writer regrole;
BEGIN
-- Serializes nodes that start at the same time.
PERFORM pg_advisory_xact_lock(1315923055);
-- Other statements queue behind a lock request, so wait only briefly, and try again for 10 s.
SET LOCAL lock_timeout = '100ms';
LOOP BEGIN
  IF to_regclass('nodosum.migrations') IS NOT NULL THEN
    IF EXISTS (SELECT FROM nodosum.migrations WHERE number = 4) THEN RETURN; END IF;
  END IF;
  -- The number, start time and worker of the last attempt.
  ALTER TABLE nodosum.messages ADD IF NOT EXISTS claimed text;
  INSERT INTO nodosum.migrations (number, name) VALUES (4, 'workers');
  RETURN;
EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
  IF clock_timestamp() > statement_timestamp() + interval '10 s' THEN RAISE; END IF;
  PERFORM pg_sleep(0.5);
END; END LOOP;
END $$;

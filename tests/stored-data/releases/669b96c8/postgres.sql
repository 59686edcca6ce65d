--
-- PostgreSQL database dump
--


-- Dumped from database version 15.18 (Debian 15.18-0+deb12u1)
-- Dumped by pg_dump version 15.18 (Debian 15.18-0+deb12u1)

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

--
-- Name: nodosum; Type: SCHEMA; Schema: -; Owner: -
--

CREATE SCHEMA nodosum;


--
-- Name: SCHEMA nodosum; Type: COMMENT; Schema: -; Owner: -
--

COMMENT ON SCHEMA nodosum IS 'Messages of Nodosum, version 1';


--
-- Name: raise_lock_tokens(); Type: FUNCTION; Schema: nodosum; Owner: -
--

CREATE FUNCTION nodosum.raise_lock_tokens() RETURNS bigint
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
    SELECT pg_advisory_xact_lock(1315923056);
    -- The margin keeps the new value above the tokens that are drawn meanwhile.
    SELECT setval('nodosum.lock_tokens', clock) FROM nodosum.lock_tokens,
      CAST(extract(epoch FROM clock_timestamp()) * 1e6 - 4e6 AS bigint) AS clock WHERE last_value < clock - 1e6
  $$;


--
-- Name: reserve_job_id(text, text, text, boolean, bigint, boolean); Type: FUNCTION; Schema: nodosum; Owner: -
--

CREATE FUNCTION nodosum.reserve_job_id(scope text, prefix text, new_id text, replaces boolean, until_ms bigint, may_wait boolean) RETURNS text
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    AS $$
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
  END $$;


SET default_tablespace = '';

SET default_table_access_method = heap;

--
-- Name: dead_letters; Type: TABLE; Schema: nodosum; Owner: -
--

CREATE TABLE nodosum.dead_letters (
    "position" bigint NOT NULL,
    id text NOT NULL,
    application text NOT NULL,
    envelope text NOT NULL,
    payload bytea NOT NULL,
    accepted_ms bigint NOT NULL,
    expires_ms bigint NOT NULL,
    attempts integer NOT NULL,
    failures text NOT NULL,
    died_ms bigint NOT NULL,
    reason text NOT NULL,
    cluster text DEFAULT ''::text NOT NULL
);


--
-- Name: handled; Type: TABLE; Schema: nodosum; Owner: -
--

CREATE TABLE nodosum.handled (
    application text NOT NULL,
    id text NOT NULL,
    handled_ms bigint NOT NULL
);


--
-- Name: job_records; Type: TABLE; Schema: nodosum; Owner: -
--

CREATE TABLE nodosum.job_records (
    id text NOT NULL COLLATE pg_catalog."C",
    name text NOT NULL COLLATE pg_catalog."C",
    value text NOT NULL,
    expires_ms bigint NOT NULL,
    written timestamp with time zone DEFAULT clock_timestamp() NOT NULL
);


--
-- Name: keys; Type: TABLE; Schema: nodosum; Owner: -
--

CREATE TABLE nodosum.keys (
    application text NOT NULL,
    key text NOT NULL,
    fingerprint text NOT NULL,
    handled_ms bigint NOT NULL
);


--
-- Name: known_clusters; Type: TABLE; Schema: nodosum; Owner: -
--

CREATE TABLE nodosum.known_clusters (
    known_cluster text NOT NULL COLLATE pg_catalog."C",
    is_encrypted boolean NOT NULL
);


--
-- Name: lock_tokens; Type: SEQUENCE; Schema: nodosum; Owner: -
--

CREATE SEQUENCE nodosum.lock_tokens
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;


--
-- Name: locks; Type: TABLE; Schema: nodosum; Owner: -
--

CREATE TABLE nodosum.locks (
    cluster text NOT NULL COLLATE pg_catalog."C",
    name text NOT NULL COLLATE pg_catalog."C",
    id text NOT NULL,
    holder text NOT NULL,
    expires timestamp with time zone NOT NULL
)
WITH (autovacuum_vacuum_scale_factor='0', autovacuum_vacuum_threshold='1000', autovacuum_vacuum_cost_delay='0');


--
-- Name: messages; Type: TABLE; Schema: nodosum; Owner: -
--

CREATE TABLE nodosum.messages (
    "position" bigint NOT NULL,
    id text NOT NULL COLLATE pg_catalog."C",
    application text NOT NULL,
    envelope text NOT NULL,
    payload bytea NOT NULL,
    accepted_ms bigint NOT NULL,
    expires_ms bigint NOT NULL,
    due_ms bigint NOT NULL,
    attempts integer NOT NULL,
    failures text DEFAULT '[]'::text NOT NULL,
    cluster text DEFAULT ''::text NOT NULL COLLATE pg_catalog."C",
    route text DEFAULT 'unrouted'::text NOT NULL COLLATE pg_catalog."C",
    priority integer DEFAULT 0 NOT NULL,
    running boolean DEFAULT false NOT NULL,
    parked boolean DEFAULT false NOT NULL,
    run_at_ms bigint,
    ordering_key text COLLATE pg_catalog."C",
    claimed text,
    turn bigint,
    group_key text COLLATE pg_catalog."C",
    group_max integer,
    group_place bigint,
    blocked_until_ms bigint
)
WITH (autovacuum_vacuum_scale_factor='0', autovacuum_vacuum_threshold='1000', autovacuum_vacuum_cost_delay='0');


--
-- Name: messages_position_seq; Type: SEQUENCE; Schema: nodosum; Owner: -
--

ALTER TABLE nodosum.messages ALTER COLUMN "position" ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME nodosum.messages_position_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: migrations; Type: TABLE; Schema: nodosum; Owner: -
--

CREATE TABLE nodosum.migrations (
    number integer NOT NULL,
    name text NOT NULL,
    applied timestamp with time zone DEFAULT now() NOT NULL
);


--
-- Name: nodes; Type: TABLE; Schema: nodosum; Owner: -
--

CREATE TABLE nodosum.nodes (
    cluster text NOT NULL COLLATE pg_catalog."C",
    boot_id text NOT NULL COLLATE pg_catalog."C",
    node_id text NOT NULL,
    hosts text NOT NULL,
    port integer NOT NULL,
    client_host text,
    key_ids text NOT NULL,
    member boolean NOT NULL,
    registered timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    renewed timestamp with time zone DEFAULT clock_timestamp() NOT NULL
);


--
-- Name: registers; Type: TABLE; Schema: nodosum; Owner: -
--

CREATE TABLE nodosum.registers (
    cluster text NOT NULL COLLATE pg_catalog."C",
    name text NOT NULL COLLATE pg_catalog."C",
    version bigint NOT NULL,
    value bytea NOT NULL
);


--
-- Name: schedules; Type: TABLE; Schema: nodosum; Owner: -
--

CREATE TABLE nodosum.schedules (
    cluster text NOT NULL COLLATE pg_catalog."C",
    key text NOT NULL COLLATE pg_catalog."C",
    timing text NOT NULL,
    value text NOT NULL,
    revision text NOT NULL,
    tick_ms bigint NOT NULL,
    due_ms bigint NOT NULL
);


--
-- Name: version; Type: TABLE; Schema: nodosum; Owner: -
--

CREATE TABLE nodosum.version (
    version integer NOT NULL,
    store_id text NOT NULL
);


--
-- Name: TABLE version; Type: COMMENT; Schema: nodosum; Owner: -
--

COMMENT ON TABLE nodosum.version IS 'Store 95c7f29d414379794d2667edafcf62ec in table 16456.';


--
-- Data for Name: dead_letters; Type: TABLE DATA; Schema: nodosum; Owner: -
--

INSERT INTO nodosum.dead_letters ("position", id, application, envelope, payload, accepted_ms, expires_ms, attempts, failures, died_ms, reason, cluster) VALUES (2, '036af4863bac14e92b76cef5c4a5369b.2', 'mail', '{"to":{"kind":"any","key":null},"lane":"default","class":"interactive","method":"deliver","cbor":true,"deliveriesMax":2,"headers":{"tenant":"acme"},"ownOptions":["deliveriesMax"],"sender":{"from":"shop-1","identity":"spiffe://eu.example.com/nodosum/shop/shop-1"},"runHistory":{"firstStartedMs":1799456804511}}', '\xb90005646e616d656c64656164206d657373616765647465787478184772c3bcc39f652c20e4b896e7958c20f09f8db50a225c0065627974657343007fff676e756d62657273840020fb3ff8000000000000fb433fffffffffffff666e6573746564b90004676e6f7468696e67f666697354727565f56464617465c11a3b9aca00636269671b8000000000000000', 1799456804465, 4953056804465, 2, '[{"code":"ERR_NODOSUM_REMOTE_ERROR","message":"shop-1: dead message has failed\n\u001eError: dead message has failed\n    at Object.deliver (file:///tmp/nodosum-release-ZsLrRg/tests/stored-data/writer.ts:68:42)\n    at callHandler (file:///tmp/nodosum-release-ZsLrRg/packages/messaging/src/contracts/handler-context.ts:95:7)\n    at run (file:///tmp/nodosum-release-ZsLrRg/packages/messaging/src/contracts/implement.ts:234:5)\n    at file:///tmp/nodosum-release-ZsLrRg/packages/messaging/src/contracts/implement.ts:237:67\n    at Object.handle (file:///tmp/nodosum-release-ZsLrRg/packages/jobs/src/bridge/job-intake.ts:110:23)\n    at #handle (file:///tmp/nodosum-release-ZsLrRg/packages/jobs/src/attempts/attempt.ts:261:25)\n    at Attempt.start (file:///tmp/nodosum-release-ZsLrRg/packages/jobs/src/attempts/attempt.ts:136:90)\n    at RunningJobs.run (file:///tmp/nodosum-release-ZsLrRg/packages/jobs/src/attempts/running-jobs.ts:82:20)\n    at NodeJobs.run (file:///tmp/nodosum-release-ZsLrRg/packages/jobs/src/node/node-jobs.ts:187:27)\n    at file:///tmp/nodosum-release-ZsLrRg/packages/jobs/src/bridge/job-intake.ts:109:33","name":"Error","atMs":1799456804520},{"code":"ERR_NODOSUM_REMOTE_ERROR","message":"shop-1: dead message has failed\n\u001eError: dead message has failed\n    at Object.deliver (file:///tmp/nodosum-release-ZsLrRg/tests/stored-data/writer.ts:68:42)\n    at callHandler (file:///tmp/nodosum-release-ZsLrRg/packages/messaging/src/contracts/handler-context.ts:95:7)\n    at run (file:///tmp/nodosum-release-ZsLrRg/packages/messaging/src/contracts/implement.ts:234:5)\n    at file:///tmp/nodosum-release-ZsLrRg/packages/messaging/src/contracts/implement.ts:237:67\n    at Object.handle (file:///tmp/nodosum-release-ZsLrRg/packages/jobs/src/bridge/job-intake.ts:110:23)\n    at #handle (file:///tmp/nodosum-release-ZsLrRg/packages/jobs/src/attempts/attempt.ts:261:25)\n    at Attempt.start (file:///tmp/nodosum-release-ZsLrRg/packages/jobs/src/attempts/attempt.ts:136:90)\n    at RunningJobs.run (file:///tmp/nodosum-release-ZsLrRg/packages/jobs/src/attempts/running-jobs.ts:82:20)\n    at NodeJobs.run (file:///tmp/nodosum-release-ZsLrRg/packages/jobs/src/node/node-jobs.ts:187:27)\n    at file:///tmp/nodosum-release-ZsLrRg/packages/jobs/src/bridge/job-intake.ts:109:33","name":"Error","atMs":1799456804658}]', 1799456804658, 'ERR_NODOSUM_REMOTE_ERROR', 'shop');
INSERT INTO nodosum.dead_letters ("position", id, application, envelope, payload, accepted_ms, expires_ms, attempts, failures, died_ms, reason, cluster) VALUES (14, '036af4863bac14e92b76cef5c4a5369b.12', 'work', '{"to":"nodosum.upgraded-worker","lane":"default","class":"interactive","method":"run","cbor":true,"deliveriesMax":25,"headers":{"tenant":"acme"},"ownOptions":[],"features":{"keepMs":86400000,"hasResult":true},"sender":{"from":"shop-1","identity":"spiffe://eu.example.com/nodosum/shop/shop-1"},"target":{"kind":"any","key":null},"runHistory":{"firstStartedMs":1799456804898}}', '\xb90005646e616d656864656164206a6f62647465787478184772c3bcc39f652c20e4b896e7958c20f09f8db50a225c0065627974657343007fff676e756d62657273840020fb3ff8000000000000fb433fffffffffffff666e6573746564b90004676e6f7468696e67f666697354727565f56464617465c11a3b9aca00636269671b8000000000000000', 1799456804896, 4953056804896, 1, '[{"code":"ERR_NODOSUM_REMOTE_ERROR","message":"shop-1: dead job has failed\n\u001ePermanentError [NODOSUM_PERMANENT]: dead job has failed\n    at Object.runJob [as run] (file:///tmp/nodosum-release-ZsLrRg/tests/stored-data/writer.ts:58:34)\n    at process.processTicksAndRejections (node:internal/process/task_queues:104:5)\n    at async #finish (file:///tmp/nodosum-release-ZsLrRg/packages/jobs/src/attempts/attempt.ts:373:21)","name":"PermanentError","atMs":1799456804911}]', 1799456804911, 'ERR_NODOSUM_REMOTE_ERROR', 'shop');


--
-- Data for Name: handled; Type: TABLE DATA; Schema: nodosum; Owner: -
--

INSERT INTO nodosum.handled (application, id, handled_ms) VALUES ('mail', '036af4863bac14e92b76cef5c4a5369b.5', 1799456804695);


--
-- Data for Name: job_records; Type: TABLE DATA; Schema: nodosum; Owner: -
--

INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('036af4863bac14e92b76cef5c4a5369b.8', 'step first', 'cuQAFZG5hbWV1c3RlcCBvZiBjb21wbGV0ZWQgam9iZHRleHR4GEdyw7zDn2UsIOS4lueVjCDwn421CiJcAGVieXRlc0MAf/9nbnVtYmVyc4QAIPs/+AAAAAAAAPtDP////////2ZuZXN0ZWS5AARnbm90aGluZ/ZmaXNUcnVl9WRkYXRlwRo7msoAY2JpZxuAAAAAAAAAAA== 3c3a137b6cd5', 1799456864862, '2027-01-09 01:06:44.867414+00');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('036af4863bac14e92b76cef5c4a5369b.8', 'outcome', '{"messageId":"036af4863bac14e92b76cef5c4a5369b.8","application":"work","method":"run","state":"completed","node":"shop-1","priority":0,"attempts":1,"deliveriesMax":25,"failures":[],"acceptedMs":1799456804855,"runAtMs":null,"expiresMs":null,"payloadBytes":143,"worker":"shop-1","startedMs":1799456804859,"id":"036af4863bac14e92b76cef5c4a5369b.8","finishedMs":1799456804872,"progress":"cGDI=","progressOrder":1799456804871000,"result":"cuQAFZG5hbWV3cmVzdWx0IG9mIGNvbXBsZXRlZCBqb2JkdGV4dHgYR3LDvMOfZSwg5LiW55WMIPCfjbUKIlwAZWJ5dGVzQwB//2dudW1iZXJzhAAg+z/4AAAAAAAA+0M/////////Zm5lc3RlZLkABGdub3RoaW5n9mZpc1RydWX1ZGRhdGXBGjuaygBjYmlnG4AAAAAAAAAA"}', 1799543204872, 'infinity');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('kept shop all completed work run', '01799456804872.036af4863bac14e92b76cef5c4a5369b.8', 'all', 1799543204872, 'infinity');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('036af4863bac14e92b76cef5c4a5369b.9', 'outcome', '{"messageId":"036af4863bac14e92b76cef5c4a5369b.9","application":"work","method":"run","state":"cancelled","node":"shop-1","priority":0,"attempts":0,"deliveriesMax":25,"failures":[],"acceptedMs":1799456804877,"runAtMs":null,"expiresMs":null,"payloadBytes":143,"id":"036af4863bac14e92b76cef5c4a5369b.9","finishedMs":1799456804880}', 1799543204880, 'infinity');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('kept shop all cancelled work run', '01799456804880.036af4863bac14e92b76cef5c4a5369b.9', 'all', 1799543204880, 'infinity');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('036af4863bac14e92b76cef5c4a5369b.12', 'step first', 'cuQAFZG5hbWVwc3RlcCBvZiBkZWFkIGpvYmR0ZXh0eBhHcsO8w59lLCDkuJbnlYwg8J+NtQoiXABlYnl0ZXNDAH//Z251bWJlcnOEACD7P/gAAAAAAAD7Qz////////9mbmVzdGVkuQAEZ25vdGhpbmf2ZmlzVHJ1ZfVkZGF0ZcEaO5rKAGNiaWcbgAAAAAAAAAA= 01227600c293', 1799456864903, '2027-01-09 01:06:44.906169+00');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('036af4863bac14e92b76cef5c4a5369b.13', 'step first', 'cuQAFZG5hbWV0c3RlcCBvZiByZXRyeWluZyBqb2JkdGV4dHgYR3LDvMOfZSwg5LiW55WMIPCfjbUKIlwAZWJ5dGVzQwB//2dudW1iZXJzhAAg+z/4AAAAAAAA+0M/////////Zm5lc3RlZLkABGdub3RoaW5n9mZpc1RydWX1ZGRhdGXBGjuaygBjYmlnG4AAAAAAAAAA 5f02a351e198', 1799456864932, '2027-01-09 01:06:44.934314+00');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('036af4863bac14e92b76cef5c4a5369b.14', 'step first', 'cuQAFZG5hbWVzc3RlcCBvZiBydW5uaW5nIGpvYmR0ZXh0eBhHcsO8w59lLCDkuJbnlYwg8J+NtQoiXABlYnl0ZXNDAH//Z251bWJlcnOEACD7P/gAAAAAAAD7Qz////////9mbmVzdGVkuQAEZ25vdGhpbmf2ZmlzVHJ1ZfVkZGF0ZcEaO5rKAGNiaWcbgAAAAAAAAAA= 810145632c33', 1799456864961, '2027-01-09 01:06:44.962889+00');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('036af4863bac14e92b76cef5c4a5369b.14', 'progress', '{"progress":"cGDI=","progressOrder":1799456805101000}', 1799456865352, '2027-01-09 01:06:45.35372+00');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('036af4863bac14e92b76cef5c4a5369b.15', 'outcome', '{"messageId":"036af4863bac14e92b76cef5c4a5369b.15","application":"work","method":"keep","state":"completed","node":"shop-1","priority":0,"attempts":1,"deliveriesMax":25,"failures":[],"acceptedMs":1799456805378,"runAtMs":null,"expiresMs":null,"payloadBytes":138,"worker":"shop-1","startedMs":1799456805382,"id":"036af4863bac14e92b76cef5c4a5369b.15","finishedMs":1799456805384,"result":"cuQAFZG5hbWVycmVzdWx0IG9mIGtlcHQgam9iZHRleHR4GEdyw7zDn2UsIOS4lueVjCDwn421CiJcAGVieXRlc0MAf/9nbnVtYmVyc4QAIPs/+AAAAAAAAPtDP////////2ZuZXN0ZWS5AARnbm90aGluZ/ZmaXNUcnVl9WRkYXRlwRo7msoAY2JpZxuAAAAAAAAAAA=="}', 1799543205384, 'infinity');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('036af4863bac14e92b76cef5c4a5369b.15', 'labels', '{"group":"tenant-7"}', 1799543205384, 'infinity');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('036af4863bac14e92b76cef5c4a5369b.15', 'payload', 'cuQAFZG5hbWVoa2VwdCBqb2JkdGV4dHgYR3LDvMOfZSwg5LiW55WMIPCfjbUKIlwAZWJ5dGVzQwB//2dudW1iZXJzhAAg+z/4AAAAAAAA+0M/////////Zm5lc3RlZLkABGdub3RoaW5n9mZpc1RydWX1ZGRhdGXBGjuaygBjYmlnG4AAAAAAAAAA', 1799543205384, 'infinity');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('kept shop bJFFTzPX6tKmXUZBtUsCzt completed work keep', '01799456805384.036af4863bac14e92b76cef5c4a5369b.15', 'bJFFTzPX6tKmXUZBtUsCzt all', 1799543205384, 'infinity');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('kept shop all completed work keep', '01799456805384.036af4863bac14e92b76cef5c4a5369b.15', 'bJFFTzPX6tKmXUZBtUsCzt all', 1799543205384, 'infinity');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('499b76546aa1d93c8ae82c265df791cf~', 'latest shop', '499b76546aa1d93c8ae82c265df791cf~f4863bac14e92b76cef5c4a5369b.16', 1799543265390, '2027-01-09 01:06:45.392525+00');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('paused shop', 'paused-work', '', 9007199254740991, '2027-01-09 01:06:45.408406+00');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('036af4863bac14e92b76cef5c4a5369b.17', 'step first', 'cuQAFZG5hbWV4HnN0ZXAgb2YgcnVubmluZyBmaXJzdCBpbiBvcmRlcmR0ZXh0eBhHcsO8w59lLCDkuJbnlYwg8J+NtQoiXABlYnl0ZXNDAH//Z251bWJlcnOEACD7P/gAAAAAAAD7Qz////////9mbmVzdGVkuQAEZ25vdGhpbmf2ZmlzVHJ1ZfVkZGF0ZcEaO5rKAGNiaWcbgAAAAAAAAAA= 62d9a359f198', 1799456865428, '2027-01-09 01:06:45.430144+00');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('036af4863bac14e92b76cef5c4a5369b.20', 'step first', 'cuQAFZG5hbWV4HHN0ZXAgb2YgcnVubmluZyBpbiBpdHMgZ3JvdXBkdGV4dHgYR3LDvMOfZSwg5LiW55WMIPCfjbUKIlwAZWJ5dGVzQwB//2dudW1iZXJzhAAg+z/4AAAAAAAA+0M/////////Zm5lc3RlZLkABGdub3RoaW5n9mZpc1RydWX1ZGRhdGXBGjuaygBjYmlnG4AAAAAAAAAA 47d366441c39', 1799456865459, '2027-01-09 01:06:45.461649+00');


--
-- Data for Name: keys; Type: TABLE DATA; Schema: nodosum; Owner: -
--

INSERT INTO nodosum.keys (application, key, fingerprint, handled_ms) VALUES ('mail (caller)', 'order-7', '8D-9wV8h1Eunaq_MIb_eAg', 1799456804503);
INSERT INTO nodosum.keys (application, key, fingerprint, handled_ms) VALUES ('mail', 'order-7', 'oxqY0ibEMcN5hULDbR-DVEfrMiUXxHw17-h52OMhdxg', 1799456804503);
INSERT INTO nodosum.keys (application, key, fingerprint, handled_ms) VALUES ('nodosum.atomic.store shop-1', 'a382def35592a69f8b5ce9d2a4921aca-1-myz5n622', 'held', 1799456804729);


--
-- Data for Name: known_clusters; Type: TABLE DATA; Schema: nodosum; Owner: -
--

INSERT INTO nodosum.known_clusters (known_cluster, is_encrypted) VALUES ('shop', false);


--
-- Data for Name: locks; Type: TABLE DATA; Schema: nodosum; Owner: -
--

INSERT INTO nodosum.locks (cluster, name, id, holder, expires) VALUES ('shop', 'singleton/nodosum.schedule/report', 'a382def35592a69f8b5ce9d2a4921aca.1', 'shop-1', '2027-01-09 01:06:46.950157+00');
INSERT INTO nodosum.locks (cluster, name, id, holder, expires) VALUES ('shop', 'held', 'a382def35592a69f8b5ce9d2a4921aca.10', 'shop-1', '2027-01-09 01:06:47.170549+00');


--
-- Data for Name: messages; Type: TABLE DATA; Schema: nodosum; Owner: -
--

INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (4, '036af4863bac14e92b76cef5c4a5369b.3', 'unserved-mail', '{"to":{"kind":"any","key":null},"lane":"default","class":"interactive","method":"deliver","cbor":true,"deliveriesMax":25,"headers":{"tenant":"acme"},"ownOptions":[],"sender":{"from":"shop-1","identity":"spiffe://eu.example.com/nodosum/shop/shop-1"}}', '\xb90005646e616d656f77616974696e67206d657373616765647465787478184772c3bcc39f652c20e4b896e7958c20f09f8db50a225c0065627974657343007fff676e756d62657273840020fb3ff8000000000000fb433fffffffffffff666e6573746564b90004676e6f7468696e67f666697354727565f56464617465c11a3b9aca00636269671b8000000000000000', 1799456804687, 4953056804687, 0, 0, '[]', 'shop', '', 0, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (5, '036af4863bac14e92b76cef5c4a5369b.4', 'mail', '{"to":{"kind":"any","key":null},"lane":"default","class":"interactive","method":"deliver","cbor":true,"deliveriesMax":25,"notBeforeMs":1799543204451,"headers":{"tenant":"acme"},"ownOptions":[],"sender":{"from":"shop-1","identity":"spiffe://eu.example.com/nodosum/shop/shop-1"}}', '\xb90005646e616d656f64656c61796564206d657373616765647465787478184772c3bcc39f652c20e4b896e7958c20f09f8db50a225c0065627974657343007fff676e756d62657273840020fb3ff8000000000000fb433fffffffffffff666e6573746564b90004676e6f7468696e67f666697354727565f56464617465c11a3b9aca00636269671b8000000000000000', 1799456804689, 4953143204451, 1799543204451, 0, '[]', 'shop', '', 0, false, false, 1799543204451, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (6, '036af4863bac14e92b76cef5c4a5369b.5', 'mail', '{"to":{"kind":"any","key":null},"lane":"default","class":"interactive","method":"deliver","cbor":true,"deliveriesMax":25,"headers":{"tenant":"acme"},"ownOptions":[],"sender":{"from":"shop-1","identity":"spiffe://eu.example.com/nodosum/shop/shop-1"}}', '\xb90005646e616d656f72756e6e696e67206d657373616765647465787478184772c3bcc39f652c20e4b896e7958c20f09f8db50a225c0065627974657343007fff676e756d62657273840020fb3ff8000000000000fb433fffffffffffff666e6573746564b90004676e6f7468696e67f666697354727565f56464617465c11a3b9aca00636269671b8000000000000000', 1799456804691, 4953056804691, 1799456834691, 1, '[]', 'shop', '', 0, true, false, NULL, NULL, '1 1799456804691 shop-1', NULL, NULL, NULL, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (8, 'pin-dc469835.036af4863bac14e92b76cef5c4a5369b.7', 'mail', '{"to":"shop-1","lane":"default","class":"interactive","method":"deliver","cbor":true,"deliveriesMax":25,"idempotencyKey":"a382def35592a69f8b5ce9d2a4921aca-1-myz5n622"}', '\xb90005646e616d657172756e6e696e672062726f616463617374647465787478184772c3bcc39f652c20e4b896e7958c20f09f8db50a225c0065627974657343007fff676e756d62657273840020fb3ff8000000000000fb433fffffffffffff666e6573746564b90004676e6f7468696e67f666697354727565f56464617465c11a3b9aca00636269671b8000000000000000', 1799456804742, 1800061604742, 1799456834743, 1, '[]', 'shop', '{"node":"shop-1","pinned":true}', 0, true, false, NULL, NULL, '1 1799456804743 shop-1', NULL, NULL, NULL, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (12, '036af4863bac14e92b76cef5c4a5369b.10', 'unserved-work', '{"to":"nodosum.upgraded-worker","lane":"default","class":"interactive","method":"run","cbor":true,"deliveriesMax":25,"headers":{"tenant":"acme"},"priority":7,"ownOptions":["priority"],"features":{"keepMs":86400000,"hasResult":true},"sender":{"from":"shop-1","identity":"spiffe://eu.example.com/nodosum/shop/shop-1"},"target":{"kind":"any","key":null}}', '\xb90005646e616d656b77616974696e67206a6f62647465787478184772c3bcc39f652c20e4b896e7958c20f09f8db50a225c0065627974657343007fff676e756d62657273840020fb3ff8000000000000fb433fffffffffffff666e6573746564b90004676e6f7468696e67f666697354727565f56464617465c11a3b9aca00636269671b8000000000000000', 1799456804887, 4953056804887, 0, 0, '[]', 'shop', '{"node":"nodosum.upgraded-worker","for":{}}', 7, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (13, '036af4863bac14e92b76cef5c4a5369b.11', 'work', '{"to":"nodosum.upgraded-worker","lane":"default","class":"interactive","method":"run","cbor":true,"deliveriesMax":9,"notBeforeMs":1799543204854,"headers":{"tenant":"acme"},"priority":7,"ownOptions":["deliveriesMax","priority"],"features":{"keepMs":86400000,"hasResult":true},"sender":{"from":"shop-1","identity":"spiffe://eu.example.com/nodosum/shop/shop-1"},"target":{"kind":"any","key":null}}', '\xb90005646e616d656b64656c61796564206a6f62647465787478184772c3bcc39f652c20e4b896e7958c20f09f8db50a225c0065627974657343007fff676e756d62657273840020fb3ff8000000000000fb433fffffffffffff666e6573746564b90004676e6f7468696e67f666697354727565f56464617465c11a3b9aca00636269671b8000000000000000', 1799456804894, 4953143204854, 1799543204854, 0, '[]', 'shop', '{"node":"nodosum.upgraded-worker","for":{}}', 7, false, false, 1799543204854, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (16, '036af4863bac14e92b76cef5c4a5369b.14', 'work', '{"to":"nodosum.upgraded-worker","lane":"default","class":"interactive","method":"run","cbor":true,"deliveriesMax":25,"headers":{"tenant":"acme"},"ownOptions":[],"features":{"keepMs":86400000,"hasResult":true},"sender":{"from":"shop-1","identity":"spiffe://eu.example.com/nodosum/shop/shop-1"},"target":{"kind":"any","key":null},"runHistory":{"firstStartedMs":1799456804960}}', '\xb90005646e616d656b72756e6e696e67206a6f62647465787478184772c3bcc39f652c20e4b896e7958c20f09f8db50a225c0065627974657343007fff676e756d62657273840020fb3ff8000000000000fb433fffffffffffff666e6573746564b90004676e6f7468696e67f666697354727565f56464617465c11a3b9aca00636269671b8000000000000000', 1799456804958, 4953056804958, 1799456835091, 2, '[{"code":"ERR_NODOSUM_REMOTE_ERROR","message":"shop-1: running job has failed\n\u001eError: running job has failed\n    at Object.runJob [as run] (file:///tmp/nodosum-release-ZsLrRg/tests/stored-data/writer.ts:60:62)\n    at process.processTicksAndRejections (node:internal/process/task_queues:104:5)\n    at async #finish (file:///tmp/nodosum-release-ZsLrRg/packages/jobs/src/attempts/attempt.ts:373:21)","name":"Error","atMs":1799456804966}]', 'shop', '{"node":"nodosum.upgraded-worker","for":{}}', 0, true, false, 1799456805079, NULL, '2 1799456805091 shop-1', 17, NULL, NULL, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (22, '036af4863bac14e92b76cef5c4a5369b.19', 'paused-work', '{"to":"nodosum.upgraded-worker","lane":"default","class":"interactive","method":"run","cbor":true,"deliveriesMax":25,"headers":{"tenant":"acme"},"ownOptions":[],"features":{"keepMs":86400000,"hasResult":true},"sender":{"from":"shop-1","identity":"spiffe://eu.example.com/nodosum/shop/shop-1"},"target":{"kind":"any","key":null}}', '\xb90005646e616d656a706175736564206a6f62647465787478184772c3bcc39f652c20e4b896e7958c20f09f8db50a225c0065627974657343007fff676e756d62657273840020fb3ff8000000000000fb433fffffffffffff666e6573746564b90004676e6f7468696e67f666697354727565f56464617465c11a3b9aca00636269671b8000000000000000', 1799456805413, 4953056805413, 0, 0, '[]', 'shop', '{"node":"nodosum.upgraded-worker","for":{}}', 0, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (15, '036af4863bac14e92b76cef5c4a5369b.13', 'work', '{"to":"nodosum.upgraded-worker","lane":"default","class":"interactive","method":"run","cbor":true,"deliveriesMax":25,"headers":{"tenant":"acme"},"ownOptions":[],"features":{"keepMs":86400000,"hasResult":true},"sender":{"from":"shop-1","identity":"spiffe://eu.example.com/nodosum/shop/shop-1"},"target":{"kind":"any","key":null},"runHistory":{"firstStartedMs":1799456804930}}', '\xb90005646e616d656c7265747279696e67206a6f62647465787478184772c3bcc39f652c20e4b896e7958c20f09f8db50a225c0065627974657343007fff676e756d62657273840020fb3ff8000000000000fb433fffffffffffff666e6573746564b90004676e6f7468696e67f666697354727565f56464617465c11a3b9aca00636269671b8000000000000000', 1799456804929, 4953056804929, 1799543204937, 1, '[{"code":"ERR_NODOSUM_REMOTE_ERROR","message":"shop-1: retry after 86400000 ms\n\u001eRetryAfterError [NODOSUM_RETRY_AFTER]: retry after 86400000 ms\n    at Object.runJob [as run] (file:///tmp/nodosum-release-ZsLrRg/tests/stored-data/writer.ts:59:38)\n    at process.processTicksAndRejections (node:internal/process/task_queues:104:5)\n    at async #finish (file:///tmp/nodosum-release-ZsLrRg/packages/jobs/src/attempts/attempt.ts:373:21)","name":"RetryAfterError","atMs":1799456804937}]', 'shop', '{"node":"nodosum.upgraded-worker","for":{}}', 0, false, false, 1799543204937, NULL, '1 1799456804929 shop-1', 0, NULL, NULL, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (19, '499b76546aa1d93c8ae82c265df791cf~f4863bac14e92b76cef5c4a5369b.16', 'work', '{"to":"nodosum.upgraded-worker","lane":"default","class":"interactive","method":"run","cbor":true,"deliveriesMax":25,"notBeforeMs":1799543205390,"headers":{"tenant":"acme"},"orderingKey":"499b76546aa1d93c8ae82c265df791cf~","ownOptions":[],"features":{"keepMs":86400000,"hasResult":true,"id":"ticket-7"},"sender":{"from":"shop-1","identity":"spiffe://eu.example.com/nodosum/shop/shop-1"},"target":{"kind":"any","key":null}}', '\xb90005646e616d656f6a6f622077697468206f776e206964647465787478184772c3bcc39f652c20e4b896e7958c20f09f8db50a225c0065627974657343007fff676e756d62657273840020fb3ff8000000000000fb433fffffffffffff666e6573746564b90004676e6f7468696e67f666697354727565f56464617465c11a3b9aca00636269671b8000000000000000', 1799456805391, 4953143205390, 1799543205390, 0, '[]', 'shop', '{"node":"nodosum.upgraded-worker","for":{}}', 0, false, false, 1799543205390, '499b76546aa1d93c8ae82c265df791cf~', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (21, '036af4863bac14e92b76cef5c4a5369b.18', 'work', '{"to":"nodosum.upgraded-worker","lane":"default","class":"interactive","method":"run","cbor":true,"deliveriesMax":25,"headers":{"tenant":"acme"},"priority":7,"orderingKey":"account-7","ownOptions":["priority"],"features":{"keepMs":86400000,"hasResult":true},"sender":{"from":"shop-1","identity":"spiffe://eu.example.com/nodosum/shop/shop-1"},"target":{"kind":"any","key":null}}', '\xb90005646e616d656f7365636f6e6420696e206f72646572647465787478184772c3bcc39f652c20e4b896e7958c20f09f8db50a225c0065627974657343007fff676e756d62657273840020fb3ff8000000000000fb433fffffffffffff666e6573746564b90004676e6f7468696e67f666697354727565f56464617465c11a3b9aca00636269671b8000000000000000', 1799456805402, 4953056805402, 1799457345403, 0, '[]', 'shop', '{"node":"nodosum.upgraded-worker","for":{}}', 7, false, true, 1799456805402, 'account-7', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (20, '036af4863bac14e92b76cef5c4a5369b.17', 'work', '{"to":"nodosum.upgraded-worker","lane":"default","class":"interactive","method":"run","cbor":true,"deliveriesMax":25,"headers":{"tenant":"acme"},"orderingKey":"account-7","ownOptions":[],"features":{"keepMs":86400000,"hasResult":true},"sender":{"from":"shop-1","identity":"spiffe://eu.example.com/nodosum/shop/shop-1"},"target":{"kind":"any","key":null}}', '\xb90005646e616d657672756e6e696e6720666972737420696e206f72646572647465787478184772c3bcc39f652c20e4b896e7958c20f09f8db50a225c0065627974657343007fff676e756d62657273840020fb3ff8000000000000fb433fffffffffffff666e6573746564b90004676e6f7468696e67f666697354727565f56464617465c11a3b9aca00636269671b8000000000000000', 1799456805399, 4953056805399, 1799456835403, 1, '[]', 'shop', '{"node":"nodosum.upgraded-worker","for":{}}', 0, true, false, NULL, 'account-7', '1 1799456805403 shop-1', NULL, NULL, NULL, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (23, '036af4863bac14e92b76cef5c4a5369b.20', 'work', '{"to":"nodosum.upgraded-worker","lane":"default","class":"interactive","method":"run","cbor":true,"deliveriesMax":25,"headers":{"tenant":"acme"},"ownOptions":["groupConcurrencyMax"],"group":"tenant-8","groupConcurrencyMax":1,"features":{"keepMs":86400000,"hasResult":true},"sender":{"from":"shop-1","identity":"spiffe://eu.example.com/nodosum/shop/shop-1"},"target":{"kind":"any","key":null}}', '\xb90005646e616d657472756e6e696e6720696e206974732067726f7570647465787478184772c3bcc39f652c20e4b896e7958c20f09f8db50a225c0065627974657343007fff676e756d62657273840020fb3ff8000000000000fb433fffffffffffff666e6573746564b90004676e6f7468696e67f666697354727565f56464617465c11a3b9aca00636269671b8000000000000000', 1799456805446, 4953056805446, 1799456835448, 1, '[]', 'shop', '{"node":"nodosum.upgraded-worker","for":{}}', 0, true, false, NULL, NULL, '1 1799456805448 shop-1', NULL, 'iYBarpGnp7gdJsAU_i9GBS', 1, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (24, '036af4863bac14e92b76cef5c4a5369b.21', 'work', '{"to":"nodosum.upgraded-worker","lane":"default","class":"interactive","method":"run","cbor":true,"deliveriesMax":25,"headers":{"tenant":"acme"},"ownOptions":["groupConcurrencyMax"],"group":"tenant-8","groupConcurrencyMax":1,"features":{"keepMs":86400000,"hasResult":true},"sender":{"from":"shop-1","identity":"spiffe://eu.example.com/nodosum/shop/shop-1"},"target":{"kind":"any","key":null}}', '\xb90005646e616d6574626c6f636b6564206279206974732067726f7570647465787478184772c3bcc39f652c20e4b896e7958c20f09f8db50a225c0065627974657343007fff676e756d62657273840020fb3ff8000000000000fb433fffffffffffff666e6573746564b90004676e6f7468696e67f666697354727565f56464617465c11a3b9aca00636269671b8000000000000000', 1799456805469, 4953056805469, 1799457345000, 0, '[]', 'shop', '{"node":"nodosum.upgraded-worker","for":{}}', 0, false, false, 1799456805469, NULL, '1 1799456805472 shop-1', NULL, 'iYBarpGnp7gdJsAU_i9GBS', 1, NULL, 1799457345000);


--
-- Data for Name: migrations; Type: TABLE DATA; Schema: nodosum; Owner: -
--

INSERT INTO nodosum.migrations (number, name, applied) VALUES (1, 'tables', '2027-01-09 01:06:43.042953+00');
INSERT INTO nodosum.migrations (number, name, applied) VALUES (2, 'migrations', '2027-01-09 01:06:43.042953+00');
INSERT INTO nodosum.migrations (number, name, applied) VALUES (3, 'jobs', '2027-01-09 01:06:43.04826+00');
INSERT INTO nodosum.migrations (number, name, applied) VALUES (4, 'workers', '2027-01-09 01:06:43.06031+00');
INSERT INTO nodosum.migrations (number, name, applied) VALUES (5, 'bookmarks', '2027-01-09 01:06:43.063555+00');
INSERT INTO nodosum.migrations (number, name, applied) VALUES (6, 'lookups', '2027-01-09 01:06:43.068414+00');
INSERT INTO nodosum.migrations (number, name, applied) VALUES (7, 'ids', '2027-01-09 01:06:43.073812+00');
INSERT INTO nodosum.migrations (number, name, applied) VALUES (8, 'history', '2027-01-09 01:06:43.079311+00');
INSERT INTO nodosum.migrations (number, name, applied) VALUES (9, 'turns', '2027-01-09 01:06:43.085422+00');
INSERT INTO nodosum.migrations (number, name, applied) VALUES (10, 'groups', '2027-01-09 01:06:43.090563+00');
INSERT INTO nodosum.migrations (number, name, applied) VALUES (11, 'clusters', '2027-01-09 01:06:43.095877+00');
INSERT INTO nodosum.migrations (number, name, applied) VALUES (12, 'pages', '2027-01-09 01:06:43.100541+00');


--
-- Data for Name: nodes; Type: TABLE DATA; Schema: nodosum; Owner: -
--

INSERT INTO nodosum.nodes (cluster, boot_id, node_id, hosts, port, client_host, key_ids, member, registered, renewed) VALUES ('shop', 'a382def35592a69f8b5ce9d2a4921aca', 'shop-1', '', 0, NULL, 'alone', false, '2027-01-09 01:06:43.45517+00', '2027-01-08 23:06:43.45517+00');


--
-- Data for Name: registers; Type: TABLE DATA; Schema: nodosum; Owner: -
--

INSERT INTO nodosum.registers (cluster, name, version, value) VALUES ('shop', 'tx/2', 3, '\x0100');
INSERT INTO nodosum.registers (cluster, name, version, value) VALUES ('shop', 'register/nodosum.schedule/report', 4, '\x01b900086674696d696e67b900026463726f6e6b333020322032392032202a6874696d655a6f6e656d4575726f70652f4265726c696e68637572736f724d73fb427a2f7fbcfb70006b7472696767657265644d73fb427a2f7fbcfbd000686973506175736564f56a756e66696e697368656480666661696c65648069657669637465644d7300646c617374b9000469706c616e6e65644d73fb427a2f7fbcfbd0006a66696e69736865644d73fb427a2f7fbcfe7000676f7574636f6d6569737563636565646564656572726f72f6');
INSERT INTO nodosum.registers (cluster, name, version, value) VALUES ('shop', 'register/rates', 2, '\x01b900026374656105656e616d657382646368c3a163e88cb6');
INSERT INTO nodosum.registers (cluster, name, version, value) VALUES ('shop', '', 0, '\x');
INSERT INTO nodosum.registers (cluster, name, version, value) VALUES ('shop', 'register/bytes', 1, '\x000001ff');


--
-- Data for Name: schedules; Type: TABLE DATA; Schema: nodosum; Owner: -
--

INSERT INTO nodosum.schedules (cluster, key, timing, value, revision, tick_ms, due_ms) VALUES ('shop', 'work/run/acme', '{"cron":"30 2 29 2 *","timeZone":"Europe/Berlin"}', '{"envelope":"{\"to\":\"nodosum.upgraded-worker\",\"lane\":\"default\",\"class\":\"interactive\",\"method\":\"run\",\"cbor\":true,\"deliveriesMax\":25,\"headers\":{\"tenant\":\"acme\"},\"ownOptions\":[],\"features\":{\"keepMs\":86400000,\"hasResult\":true},\"sender\":{\"from\":\"shop-1\",\"identity\":\"spiffe://eu.example.com/nodosum/shop/shop-1\"},\"target\":{\"kind\":\"any\",\"key\":null}}","payload":"cuQAFZG5hbWVkdGlja2R0ZXh0eBhHcsO8w59lLCDkuJbnlYwg8J+NtQoiXABlYnl0ZXNDAH//Z251bWJlcnOEACD7P/gAAAAAAAD7Qz////////9mbmVzdGVkuQAEZ25vdGhpbmf2ZmlzVHJ1ZfVkZGF0ZcEaO5rKAGNiaWcbgAAAAAAAAAA=","expiresInMs":3153600000000}', 'e03e8069c2efed22d589117e1a8aa2df', 1835400600000, 1835400600000);
INSERT INTO nodosum.schedules (cluster, key, timing, value, revision, tick_ms, due_ms) VALUES ('shop', 'work/run/paused', '{"cron":"30 2 29 2 *","timeZone":"Europe/Berlin"}', '{"envelope":"{\"to\":\"nodosum.upgraded-worker\",\"lane\":\"default\",\"class\":\"interactive\",\"method\":\"run\",\"cbor\":true,\"deliveriesMax\":25,\"ownOptions\":[],\"features\":{\"keepMs\":86400000,\"hasResult\":true},\"sender\":{\"from\":\"shop-1\",\"identity\":\"spiffe://eu.example.com/nodosum/shop/shop-1\"},\"target\":{\"kind\":\"any\",\"key\":null}}","payload":"cuQAFZG5hbWVrcGF1c2VkIHRpY2tkdGV4dHgYR3LDvMOfZSwg5LiW55WMIPCfjbUKIlwAZWJ5dGVzQwB//2dudW1iZXJzhAAg+z/4AAAAAAAA+0M/////////Zm5lc3RlZLkABGdub3RoaW5n9mZpc1RydWX1ZGRhdGXBGjuaygBjYmlnG4AAAAAAAAAA","expiresInMs":3153600000000}', 'dfe652d21d2c17f413e8d940fad16bf7', 0, 0);


--
-- Data for Name: version; Type: TABLE DATA; Schema: nodosum; Owner: -
--

INSERT INTO nodosum.version (version, store_id) VALUES (2, '95c7f29d414379794d2667edafcf62ec');


--
-- Name: lock_tokens; Type: SEQUENCE SET; Schema: nodosum; Owner: -
--

SELECT pg_catalog.setval('nodosum.lock_tokens', 1799456800804768, true);


--
-- Name: messages_position_seq; Type: SEQUENCE SET; Schema: nodosum; Owner: -
--

SELECT pg_catalog.setval('nodosum.messages_position_seq', 24, true);


--
-- Name: dead_letters dead_letters_pkey; Type: CONSTRAINT; Schema: nodosum; Owner: -
--

ALTER TABLE ONLY nodosum.dead_letters
    ADD CONSTRAINT dead_letters_pkey PRIMARY KEY ("position");


--
-- Name: handled handled_pkey; Type: CONSTRAINT; Schema: nodosum; Owner: -
--

ALTER TABLE ONLY nodosum.handled
    ADD CONSTRAINT handled_pkey PRIMARY KEY (application, id);


--
-- Name: job_records job_records_pkey; Type: CONSTRAINT; Schema: nodosum; Owner: -
--

ALTER TABLE ONLY nodosum.job_records
    ADD CONSTRAINT job_records_pkey PRIMARY KEY (id, name);


--
-- Name: keys keys_pkey; Type: CONSTRAINT; Schema: nodosum; Owner: -
--

ALTER TABLE ONLY nodosum.keys
    ADD CONSTRAINT keys_pkey PRIMARY KEY (application, key);


--
-- Name: known_clusters known_clusters_pkey; Type: CONSTRAINT; Schema: nodosum; Owner: -
--

ALTER TABLE ONLY nodosum.known_clusters
    ADD CONSTRAINT known_clusters_pkey PRIMARY KEY (known_cluster);


--
-- Name: locks locks_pkey; Type: CONSTRAINT; Schema: nodosum; Owner: -
--

ALTER TABLE ONLY nodosum.locks
    ADD CONSTRAINT locks_pkey PRIMARY KEY (cluster, name);


--
-- Name: messages messages_pkey; Type: CONSTRAINT; Schema: nodosum; Owner: -
--

ALTER TABLE ONLY nodosum.messages
    ADD CONSTRAINT messages_pkey PRIMARY KEY ("position");


--
-- Name: migrations migrations_pkey; Type: CONSTRAINT; Schema: nodosum; Owner: -
--

ALTER TABLE ONLY nodosum.migrations
    ADD CONSTRAINT migrations_pkey PRIMARY KEY (number);


--
-- Name: nodes nodes_pkey; Type: CONSTRAINT; Schema: nodosum; Owner: -
--

ALTER TABLE ONLY nodosum.nodes
    ADD CONSTRAINT nodes_pkey PRIMARY KEY (cluster, boot_id);


--
-- Name: registers registers_pkey; Type: CONSTRAINT; Schema: nodosum; Owner: -
--

ALTER TABLE ONLY nodosum.registers
    ADD CONSTRAINT registers_pkey PRIMARY KEY (cluster, name);


--
-- Name: schedules schedules_pkey; Type: CONSTRAINT; Schema: nodosum; Owner: -
--

ALTER TABLE ONLY nodosum.schedules
    ADD CONSTRAINT schedules_pkey PRIMARY KEY (cluster, key);


--
-- Name: version version_pkey; Type: CONSTRAINT; Schema: nodosum; Owner: -
--

ALTER TABLE ONLY nodosum.version
    ADD CONSTRAINT version_pkey PRIMARY KEY (version);


--
-- Name: dead_letters_application_died_ms_position_idx; Type: INDEX; Schema: nodosum; Owner: -
--

CREATE INDEX dead_letters_application_died_ms_position_idx ON nodosum.dead_letters USING btree (application, died_ms, "position");


--
-- Name: dead_letters_application_position_idx; Type: INDEX; Schema: nodosum; Owner: -
--

CREATE INDEX dead_letters_application_position_idx ON nodosum.dead_letters USING btree (application, "position");


--
-- Name: dead_letters_case_expr_idx; Type: INDEX; Schema: nodosum; Owner: -
--

CREATE INDEX dead_letters_case_expr_idx ON nodosum.dead_letters USING btree ((
CASE
    WHEN ((envelope ~~ '{%'::text) AND (split_part(envelope, '"group":"'::text, 3) = ''::text)) THEN "left"(split_part(split_part(envelope, '"group":"'::text, 2), '"'::text, 1), 200)
    ELSE ''::text
END), (("position" + 0))) WHERE ((strpos(envelope, '"group":"'::text) > 0) OR (envelope !~~ '{%'::text));


--
-- Name: dead_letters_died_ms_position_idx; Type: INDEX; Schema: nodosum; Owner: -
--

CREATE INDEX dead_letters_died_ms_position_idx ON nodosum.dead_letters USING btree (died_ms, "position");


--
-- Name: dead_letters_id_idx; Type: INDEX; Schema: nodosum; Owner: -
--

CREATE INDEX dead_letters_id_idx ON nodosum.dead_letters USING btree (id);


--
-- Name: handled_ms; Type: INDEX; Schema: nodosum; Owner: -
--

CREATE INDEX handled_ms ON nodosum.handled USING btree (handled_ms);


--
-- Name: job_records_expiry; Type: INDEX; Schema: nodosum; Owner: -
--

CREATE INDEX job_records_expiry ON nodosum.job_records USING btree (expires_ms);


--
-- Name: job_records_id_idx; Type: INDEX; Schema: nodosum; Owner: -
--

CREATE INDEX job_records_id_idx ON nodosum.job_records USING btree (id) WHERE ((name = 'outcome'::text) AND (written <> 'infinity'::timestamp with time zone) AND (strpos(id, ' '::text) = 0));


--
-- Name: keys_handled_ms; Type: INDEX; Schema: nodosum; Owner: -
--

CREATE INDEX keys_handled_ms ON nodosum.keys USING btree (handled_ms);


--
-- Name: messages_case_expr_idx; Type: INDEX; Schema: nodosum; Owner: -
--

CREATE INDEX messages_case_expr_idx ON nodosum.messages USING btree ((
CASE
    WHEN ((envelope ~~ '{%'::text) AND (split_part(envelope, '"group":"'::text, 3) = ''::text)) THEN "left"(split_part(split_part(envelope, '"group":"'::text, 2), '"'::text, 1), 200)
    ELSE ''::text
END), (("position" + 0))) WHERE ((strpos(envelope, '"group":"'::text) > 0) OR (envelope !~~ '{%'::text));


--
-- Name: messages_cluster_application_route_priority_greatest_idx; Type: INDEX; Schema: nodosum; Owner: -
--

CREATE INDEX messages_cluster_application_route_priority_greatest_idx ON nodosum.messages USING btree (cluster, application, route, priority DESC, GREATEST("position", turn)) WHERE ((due_ms = 0) AND (attempts >= 0));


--
-- Name: messages_cluster_case_application_group_key_route_priority__idx; Type: INDEX; Schema: nodosum; Owner: -
--

CREATE INDEX messages_cluster_case_application_group_key_route_priority__idx ON nodosum.messages USING btree (cluster, (
CASE
    WHEN running THEN 0
    WHEN (due_ms = 0) THEN 1
    WHEN (due_ms = blocked_until_ms) THEN 2
    ELSE NULL::integer
END), application, group_key, route, priority DESC, COALESCE(group_place, GREATEST("position", turn))) WHERE (group_key IS NOT NULL);


--
-- Name: messages_due; Type: INDEX; Schema: nodosum; Owner: -
--

CREATE INDEX messages_due ON nodosum.messages USING btree (cluster, due_ms) WHERE (due_ms > 0);


--
-- Name: messages_expiry; Type: INDEX; Schema: nodosum; Owner: -
--

CREATE INDEX messages_expiry ON nodosum.messages USING btree (cluster, expires_ms) WHERE ((due_ms = 0) AND (expires_ms >= 0));


--
-- Name: messages_id; Type: INDEX; Schema: nodosum; Owner: -
--

CREATE INDEX messages_id ON nodosum.messages USING btree (id);


--
-- Name: messages_key; Type: INDEX; Schema: nodosum; Owner: -
--

CREATE INDEX messages_key ON nodosum.messages USING btree (cluster, application, ordering_key, "position") WHERE (ordering_key IS NOT NULL);


--
-- Name: messages_ready; Type: INDEX; Schema: nodosum; Owner: -
--

CREATE INDEX messages_ready ON nodosum.messages USING btree (cluster, application, route, priority DESC, "position") WHERE ((due_ms = 0) AND (attempts >= 0));


--
-- Name: messages_running_key; Type: INDEX; Schema: nodosum; Owner: -
--

CREATE INDEX messages_running_key ON nodosum.messages USING btree (cluster, application, ordering_key) WHERE ((ordering_key IS NOT NULL) AND running);


--
-- Name: messages_timed; Type: INDEX; Schema: nodosum; Owner: -
--

CREATE INDEX messages_timed ON nodosum.messages USING btree (cluster, application, attempts) WHERE ((due_ms > 0) AND (NOT running));


--
-- Name: schedules_due; Type: INDEX; Schema: nodosum; Owner: -
--

CREATE INDEX schedules_due ON nodosum.schedules USING btree (cluster, due_ms) WHERE (due_ms > 0);


--
-- Name: TABLE known_clusters; Type: ACL; Schema: nodosum; Owner: -
--

GRANT SELECT ON TABLE nodosum.known_clusters TO PUBLIC;


--
-- Name: SEQUENCE lock_tokens; Type: ACL; Schema: nodosum; Owner: -
--

GRANT USAGE ON SEQUENCE nodosum.lock_tokens TO PUBLIC;


--
-- Name: SEQUENCE messages_position_seq; Type: ACL; Schema: nodosum; Owner: -
--

GRANT SELECT,USAGE ON SEQUENCE nodosum.messages_position_seq TO PUBLIC;


--
-- Name: TABLE migrations; Type: ACL; Schema: nodosum; Owner: -
--

GRANT SELECT ON TABLE nodosum.migrations TO PUBLIC;


--
-- Name: TABLE version; Type: ACL; Schema: nodosum; Owner: -
--

GRANT SELECT ON TABLE nodosum.version TO PUBLIC;


--
-- PostgreSQL database dump complete
--



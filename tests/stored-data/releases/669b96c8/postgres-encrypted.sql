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

COMMENT ON TABLE nodosum.version IS 'Store 42701673c0980197717fb2b9ec2a5cab in table 16578.';


--
-- Data for Name: dead_letters; Type: TABLE DATA; Schema: nodosum; Owner: -
--

INSERT INTO nodosum.dead_letters ("position", id, application, envelope, payload, accepted_ms, expires_ms, attempts, failures, died_ms, reason, cluster) VALUES (2, 'c4173145f472dfde4ea84f5ac83ead4a.2', 'mail', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 uB9Aa2XB3iv6bvc2QBG9f9Us6WniQCkPDEScyS_XWbPyCatQSCyN7rIqw1ZKYAJq-o3OL4Tk4eiE7OWUvmzEbUvGoZE0Pn2N2WtElvf-EoMSNizt2x75YkKs36K3E89LLPYgY6QiRQIVp0p-PyOBm_Wbc7X3tPXDLil-v_0rZ4tTdDzPyjD2j7jUmw9E-MBJNfMYQxMw7pPkZVDZVqa0zRvr850DZ7D_a2gfAMbfcBPx3ccJITar9ESJIIUhAEPkxdlvRLgOCx0WOGLnD0gohixx6eIOBbCLPOYmrBSk7kG6Rk8AbHBxE4Xe3DXRFf4UMFp2Z9OstWL5130dUxMkMeQS40_L1ucLRUdh6FrDvBthx9Bz44B0zPJSB8G1De5w0v__cwk9tNksAz_TgHhu5PpCqAkByPPcrAyix7p62PnjSslhRPpcCHHexbf7awUbsg', '\x7246e64cf266e35dcd7d1c351e870d69b2f55df396b0563389027650055b6d8b87f750c79f43f493634a666d5b3e5b9a4a4e6df4a7ed0f082135b453c4b54552de720ea7dc2bfd216cb60be4b2cbae4adecaefd7d5e51ee3fcb13810e74775c2edf73d0eac23a05a9764ec74836d7ce88cf38abd2b3f53c0b3f208870b1cbf3bdae9170a21c3bb8fc82a5b82a4793bde3950a3ca8bb2cf44b4e223e2b205eb7eff5db25876c486594f97', 1799456808936, 4953056808936, 2, '[{"code":"ERR_NODOSUM_REMOTE_ERROR","message":"nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 2dykKC0L48i-Ez7ucNf44IOZ_K2Rz1yCNH7bytYf_2v_QDwY7I5r5_WjdEf7iM4kDKm98drW-94efGSrNTmCU2QJ2AWPlUD_uU91vl1YDpX5tDnoIkVQCudsKkvmKKlED4bydhGnJdO2uHUu8TSve1nZ4LZY-hA5pTFpPCk_9BKvF3qMGkesrhDFJ7u9twsmeQBt6UsPxSZV6t1YwA1ar_aZYabYS4PI5zFDFndzlKXiBjb5zLfoxQYJLRxw6hp3KIOQq5Hgwg_x1_3lSymhIDd9NT_cNGeL2Re763PZ7OFMl65AS1rJIEdegoXQUIKkec9pCnTn8TUcy8MMupMX1Tmz7s-aMMWem_Bev0JNSTdTGzM_0zXtceFnkls4QZHZCOE3XBDYQUsvLiejSmy4KL01Je38LNlfThLHSnmdX-MtkdqykjddvBoegCxvCnBETDOYMVHkkcdQDVgg0e8h9trtYyB8AoH29qSakvG8z82OxGvfnYDyKY756HEkZVillxH82WOJ1bpVdUw52BaN8X_phq1mpexzcwwstpDu3vBWiYeEYRi8aTbQWisn5LD_8BMmCR7ogf2b_oEyjPPr8cHQB3R7NcP1dGBxA9vEvEWVqbXxi3U6-A2ZwWIbZ_6kFkhqq7oJldSOeMjTD4-IaSzq062R7lxyh2M9BxZoGNzTynCr28dnTfY291IL_7kRBO_fuIIoz2PnmSFkYu4agURpidvY29nK5RO8CuXwSxs-Pvsfx_4gvPa1ZriKPj-gt6Bvcaz3SEt2AF8n3uM-aqWSX64BMm8dZ7sIbaPmOy_3i2vKXUXUtYqlxP5_pzzCj6OWLRGa7_aJ6xN5TXhL0oJ7LpCympLg1CsFVgT5dQn0OYnqeuydY9O-7ZRnbzFZ2mDiyDbkMkQRPb2CbX1XpDHRFElZ0URe0SAU1DbST4FhCzT7T38pEhK36OV3yTfH2MqPXekUPhKzUMuBZFIh4pdvqgPBYlsNoYakautTygUFs7YeYZxVjAZP9yc20nbl5BYuCM8xDmkRPcbqpoPn4ASIapc7vPj_DVSivXXJBxvD2YMxJxjNA_-ewt8Kcpnud0KnBMIZH-UU-7fB4lYV_3MbeBd8WKN2tg9Y7AiiA_UWftHBieTr8E7vEDKapsosBe2lBOMGPkBzIAiverR17Uup0ZpBs2DHNBXJ-Z-3S7ZFkCWiJWKUH3TSy1Q7NbilzP2IG_ZFho-iNNx6JF0N7T1XyUDHAL6m0U9ps8FoZoXkrLKwYcdtVCXxZrXzU6rYvzHW6ZZDHi4D0ZVqibfYyx20oEbA5xpIDi-Yp-T0iYhasJnONfK9pkDfpJrw4IByHgIp2u-2qRMSa9wyGtJniyrnvRxXFSlLuGBZDpV1LBH_zNLGugLLN8GjLSuFT9_UhyVnepVV5HiYH0cYOMmESrDRGR7pXGQS7IeiwQIDvB_q-upfRQ","name":"Error","atMs":1799456808995},{"code":"ERR_NODOSUM_REMOTE_ERROR","message":"nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 WMBlzSY9ZzzWwvc11ACPSVwQiLTdGzDjRWiQ05Tji8xAgdLMzwZM13EeQdmGbBYb22Pma3hvnGMrZimAb2WV_zjtm0dSOsgkiN0h7Kr24Ieuk3FTLDLsWbU7q1GRTanUJaJ3kKzEcy44Aq4z5EvnGY1bJrKhUXm9vai4MYeh6i2A2owkQu-RG0zpJ0GBspbfAybFBz5dU42qCSDZhrmia1wpfGQaTz7uYpfgzSr0_BDPmn2C8j7cRAl5sBQlIy3UdXM99vHFAPSiy6eCRPbQQsFWqsqj9sQIOSGH_qjCPUE-5_1Lo212zeAizjzqJ3rP8RNtegeZBPp6me2NGF8oSh9GvGN3PA8Z47ShmSkbVki6OLo0Ai8Cc7twrG_140Y1crqpMkzQdhditzc5Vq65Hxf3IHrxjmt_XtNGZFgI14iGE3l0esdWZYCqkhsDUWQwp4JE_RZiFmZnpKn2P36KUvSaJEVoom3dNJVx11uiABPy4mh4x2WCPN_9vutdbkcjAn2faEzrr4uy45yyGZvSnN64jqITgQmNYgfIGtT0wmP5e8S2zLcZml8sYLuT_Bp0a9egDt6ZsDexPSSywOnTCTTyDskE8xP7VoKxPcgIxg14tJxj_8ubX4ESLxyEY5MKHjjws6brKDXiDRpLzi5uo1UkD3rkVpclRcqm0MebH_7BI-lWCE-ciu2shaAWShbZtfSBbWKhTMOcpPM14c_lFi_wczDY6hAnSAyenkXrHhUkN51XR7Fq5J_zC4BkVhtnUapHQwDTH9YP3M2aifZ4wXojeH-aLQgPxHCdVFDpNZoF8m3SEzkQ5ro-enuGnaEVGNBryMq5NH2KvD6CoKt8la27_Vh9RRIlxQxfAiwIzX-dmaVGYhtelW4pvShu_qJy66adbUQSmL-hC3s009v4CcFq0n1tQDiNHaibqX6JztFcIdpJPbw5gHe2dJS1zs6qIW-EfadrfPo83UHyxw36s4_RAy3P6nJmHHosoxmn3vReBM3rB7AR-TZOxwQGra8giYmlFZxI2XbvTV9UPuFptQMIIgsQjGevCArZHfsum_v8db2zcfpWKTZ5hCPHLslKGri_dlAKMg3r5HDi5-SxA6MLp3DHMnFGIFcVhhShOkRikJv8YFztdn8aIdWgbNCw2M5MVkDhiroZwkxL9MSQ8iNKn9UC05tUN-I9vJEtG83HNU8wB5Co9Topca3omwZcEB52l40QuoXneuKf0wiRgy9PQQpDDhFBmB7wOMPmqE1cMlwdLT42TRow6OMtOl8F_3_SM3cNSapqcyLbD9-vXryyY9YUQwiM0ovyD-a_i4GNglNa7KVrXCnsUF2XFlvzLJLSUncSYSLDFgvPwCkgt1emCoPjMemeVnMVfhYs8VzVPrEPy3b73pgHN-9rmCeZ5fTmB-tN0Egs-ZPaP6iPTn8mZfCVsITiMUjo0Adsyq6WVrnSiw","name":"Error","atMs":1799456809160}]', 1799456809160, 'ERR_NODOSUM_REMOTE_ERROR', 'shop');
INSERT INTO nodosum.dead_letters ("position", id, application, envelope, payload, accepted_ms, expires_ms, attempts, failures, died_ms, reason, cluster) VALUES (14, 'c4173145f472dfde4ea84f5ac83ead4a.12', 'work', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 sC-CZyAHCQ5tZ_xwiP5Q40kroOXDCXGfGxykNH287ZrdXI3PxiLuTHHgrVRdV0gXjm57tY378HRNuUKRPYEYspKYOrGFLDAOSmEUqf81qDXX_QnvpdHT7Z4KNJK7DYtiqVMKJ6l6SctsgUU2CJdC3gGtnww_BywiYQDArHenu4aRCukhbmZm01atWDoS_VN1Wb4G9nCGp9Bn4Vi6ou6FWVIzvqq9GMn0VpHOjnd_XcT2FAEJfCUBV9YwYr5j3qJlmWCAhCSyqv7uQ0cQF2hrs85O3z0-OjpxR1nT-VQ-I6IG0on3lBWPPUzF4Wlvb4ThK9ReAo1GtO6jI8TNsNFh9GMUju_P7gR7uRKhlOrng6sv3KjghJlTFu91DwW1l-ZuBiKH1QkdI3dVSkMWQaVFd-_wHv4paH11HRaw9w7fW7bsQCDkUTaKxrl2oQng6bJz1jtxvosIINmWvBpgG2cO_Nji3xlioIz9v4uGWHrZN5coPQJG3TTsZdyjLRV04wrWKSnf1gFum_HgzavnKKdQybSj', '\x6210a28847b0a975911d07a5ef3f83fdaadc1a8430da67adebdac1b1fb3a4aabcf9c45a0444b6d1d272b25f4a47609faded35a8ac7e175b403cb033832cc5665a03594330b3a7b3589bb638655c976d9765e85a9158b80eb85cc4abe884ac3b59715668ea4a694fb8a0f0ee070906ec07e70b0a32e160d077ba7faa84b36a4f7875d37be6581c43bda15ed35e506c839e3fb558f202fa323481e58a17a0c23b73b4d7fbd17e8', 1799456809456, 4953056809456, 1, '[{"code":"ERR_NODOSUM_REMOTE_ERROR","message":"nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 y9dIbSMntBUlP_HBmlXrIilZeAps35XOtJCrlDehsfjDx2xlKRJaPEcUdcx800mrSdjTRGd_tnng8dTvmJurGup_WtetlLF-FFa4uoFdsadC4L89iq2e-R7QWgirbzlFh0-C9C3m3s10AMeAMLZhufohT2GH61bwrdTWrBH2WKBHAOGXeGYVZCu4sJqNIouKYMSgSVw-mx0zOY407l-DKYRb3Mg73mpmTxvt4Ew8verYM9nVwF5uQSsuGIjXuWffqOp0H23tgA0DHPzJVzjYb5BijTcn1I4svcQRL6UYTuFEsdmjn7lNWmiNTqO-yZ7gbD6eP0dXqWLYwPkgvlC5G3QVDtPkcDYSL7y__uBq86PkvcWr7N8LiIsPwTzTLHpyzIxQBcobF9erTDQV86anfKYYlOkNfRTnuv-BPthZWKzL66wX6L48AgehDchRc7YhShKKyeak1HsyvgbvD-98Za-ugUdMm0gSy_CwZ1ztBBhwQB5siz7yswty7Gg7p-3FHZoHU1GbQUKxKicr6yJF","name":"PermanentError","atMs":1799456809470}]', 1799456809470, 'ERR_NODOSUM_REMOTE_ERROR', 'shop');


--
-- Data for Name: handled; Type: TABLE DATA; Schema: nodosum; Owner: -
--

INSERT INTO nodosum.handled (application, id, handled_ms) VALUES ('mail', 'c4173145f472dfde4ea84f5ac83ead4a.5', 1799456809190);


--
-- Data for Name: job_records; Type: TABLE DATA; Schema: nodosum; Owner: -
--

INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('c4173145f472dfde4ea84f5ac83ead4a.8', 'step first', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 zbfS5rFfQ9_F0FU2SxuBo3QueasqolWrmX5b4-5oY7rQrdQ58LiORRUkQbSQYp5_8c2rvsLxvlO_Altscfze0Ip7AvHL3nBvVKW-nqn7szcZw9NiuLuHqNNnf0ECQTCtiKzXCO2qZAcS9jBY64iJstp2-S-KF1EIp5vrsf8WhWX5aIds4nxRVC5iJ8YTW7gqvth_82y6pe3hYmO7sIobALj3ukZaaw88HsaQuocI6ZEZqbPHOX9_HGF0AcMV6_ZMHJS5wtcqRaG9x1ATrSH3EK0npqjM6slQN4ixa_8RS1kBC1fmn16D2E03Gh_UjAoflIA1E9G8', 1799456869416, '2027-01-09 01:06:49.418445+00');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('c4173145f472dfde4ea84f5ac83ead4a.8', 'outcome', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 MrUvUQQAPCg1ytaGHMZwu33TCAWh99QDdbRKMx9VU5NPQ0QJ5tWBZs9jY37MCllLfPe41kq4P0ErxFZ5kNnI0XwqOVHc4P0IGg5_xQGx_UaX1vbBlU4pTrsWn7h8I8WlfYVD_Tb5ngg5aw-u_mz2QYSWxGb10ucowQ6TuBTWk2xh1YfskloawBf3dPFfu3e2Le3q3L-tUxvO5VZ2xO5NPPTMNlaa79ZxocyNzLvDqHkSKkRq_KAgPKCsXlmqpwSuDeS1Fp39h9sTS_T0LhhHadI29vUoKkpRWdc82MJnJz_1Bbtaawn6oZrdigN1evz9Ook5axEtcmXwu00C7Tx9U6MDIncWnbSkOiCgF27NhfYCWfHRZUpXxcbyzq61WRxenUpcplS_QPaEK3NoUE7t6MZ7YSMErLIOUnVNAsyjB5H_pRYxviIt0jFgYigdI6DzchXhft0pnjDP00dgBhb6BtsmlzchJB5yloqEv5Y1IeIcuoR-i0Oa2K_4S_fMmSzMfeZlBHMcfTDajydLGLVds-TBB01dcHLy6IpitGW9YhVHOjbkcRovJMgLqkfgi7aFijFdsquq95VHHLoXus-uQa-5wUSusRI5gJ10TiLuJ8B0OA4TT7H1Vzsu14KdP0Sds1fPeHVIJvpMarsAbQjbhvAfsqze8oN3Dvxw6ZGjCK0SB8KMf7WsKPRI2UpBmetylJcZJf_qlsikOZ57ykEd87fZpPfnrNPbA6xaqNc0oRTKuRorAaMxhj-njdHdQHUiiO_2vnpMqAFFCaNEAn2JqQ8kENu7-qKuk6y8ad_QkODQmTUXB8JAlVcypWyqjCuyS41EhSYRJSVVF59oLa3Te7BoLxxpRPqLwbodqByZYGTwLoLc5XOj7Z361TL0', 1799543209427, 'infinity');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('kept shop all completed work run', '01799456809427.c4173145f472dfde4ea84f5ac83ead4a.8', 'all', 1799543209427, 'infinity');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('c4173145f472dfde4ea84f5ac83ead4a.9', 'outcome', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 V0CypbvHYpd8XY63QqMkzEdF8-ZjBUjPqCfWl49J5uiz7AA21jzKGepkJHjyIq3YfhVZSeQ3Lx5yyOVZKH1z906DIsr7bnE0LqKsJyPQo2AFDn06c3qWdSyQw6xc_6PBuUcsoZckss9Yb6b9jwp23IHm_ChBv-zHiAkAusz9JWBcOY9FNEq3N8aBJISYUMH66CplaQJiInja0v7A_rDmrLzyuEXwBQsvuVM2FE2y3M5ZPsY1RxBskBoIgs-_Cc4T1aZIXAlTTJuymIDMgy-L01V0D73FSfTxb__imDE8VaH8Hu1SDgRPbKwBZOWieeOrIDzLCNwLb6gbQpLMMDTUkbh3jIkjGcY3Q0stVRiU3W7c82PAbUa6BM8YfnQqWyZK1FT4j8qm44rSHJEuk-WRnCL00V2gZ0CG3zpDm5lMi3VEEeoLAt5vwEXOJljVH3Xro5WFyxT6FLtqg7JIRdL1FL5nD3E', 1799543209440, 'infinity');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('kept shop all cancelled work run', '01799456809440.c4173145f472dfde4ea84f5ac83ead4a.9', 'all', 1799543209440, 'infinity');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('c4173145f472dfde4ea84f5ac83ead4a.12', 'step first', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 -WqTNIZWpVKYJ24EUR8JkkDmBGT3MU3VPWcEgD9_kvuP472NEmArY4mdh_CpL2bkaImQ7E4U4lc1eujobvcZubph8vLPe0hLeCqoYhMbgq7_aeQ82X-i7Ip5rqz48nWykGq4OjAoTh6NM3D8Jg0Ua-p5zW9XgdlWZQCRmBH8FcMB8cw6WedbKL-Ns1bAEm8EnlFbanKoVEoRn0YDK8AWn6NvsK4mH-sOwph02ga_BVqAhdPGGo0TNENWf7HXCbMgMV2EcC-io7rZyiAKz3eDbBwjg843ioQEcGnK_CfRW0Ap5dNrAgdoe4o6jj4weA', 1799456869462, '2027-01-09 01:06:49.464795+00');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('c4173145f472dfde4ea84f5ac83ead4a.13', 'step first', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 epY2bIc24N0wfimm2ZyoGLmNpOLceTKXFVBmy47IaxmavMkkD-RtFrHDeHd4zvW83t9jTpoV52rzkAMabASCbOI5Hda9sb4fPELPMoGAdbOZ2OnFfIlhxZwaBYzQnd2qABuRgfw34rnL0CPd4axGL2h1LlCGs4RuAt-MZvV0drDL3SFMrBqHmh-VK-ucy8zGzZnLNIQ0KE1-zany4ZM3RrkMwMmwv-tzhSu_6__SK-6JS6Br3rOK6BAESwRL5AZed1TSBlWCL1jeR4yGHfx07r_QDw4M4hXnqMiaMxsnxi2ZauGp4tAhymuSq-tn6fLBfNU', 1799456869494, '2027-01-09 01:06:49.495994+00');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('c4173145f472dfde4ea84f5ac83ead4a.14', 'step first', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 Xe8fzX5Y7Yu4aaawzXTjCES5HbZJRAnrA5jBx0ver2XNEFxM1Yg1vI-YAuzKuTXDiq5uPmMziZgXxRvltGGn8ypYk1Y03UJZc7-v8qeQ1lne6T0UKZCiRBasyi1nFpcMlvg2WtfZJ73HEWWRtm2ZJj_6b1oHT6FQcoUOuOC83MDUFdpoBLMwWGj2-bRu1B77aJxyrHEEhdhwfe2mirXQuRUc8wc7wwyKF9GSQIVbsOg-tX0jx-21cN-YfawIEtgYjSZrmkVK8QXzJR-BJ0KhD7tKQRTNV15q7JBalluNe01TAeRvMCW6CGGAuN13VXO66H8', 1799456869526, '2027-01-09 01:06:49.527856+00');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('c4173145f472dfde4ea84f5ac83ead4a.14', 'progress', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 Nd3DLTav7VQl4qYqSFriYkmO3RQxXETmHK4KiNMXn18cQxcDfnkrcN9yrpW_m0vyTwLpEZEOFxmAoqI72xzTss2FzZJIvvlS65kM2rnxmGkG', 1799456869953, '2027-01-09 01:06:49.955608+00');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('c4173145f472dfde4ea84f5ac83ead4a.15', 'outcome', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 3jb1eDNzxCSxOV-skNKDLAAvPhc9B9QLo6Ha0RvPDLyUm8hLIj5F2S15Fqc6FaZxfBrt3rlNGG79HYHdCNzzTPeDyTu4XgYdgsQxja0rIOhj72q7cfyjpiBn1fhaJaXUTyl5zwWyazofb6PRxeSiKHiggTFXv-xK9r80mPXf1WUGMJcZPCavxHNuKarws2KgYXIsbh6tdXu5qPK6YRy3Wr6Qyu4nVZIvF3I6Tn-hZu06p93_2-0irOBRfY9nETTaYpSyVhGtAa7utDONrqgipBWGmBagc_zDGiKUHn6Ravtj2tBQCUFcx9nLlJH1HiVEe-9RUc4yMFS1ystR-QPnSSbWGt6Wd-017_H3rzQ30KonHAljVDHBi9-Z7ibbx4JXlHCMfwVFlriN97-zWrONru6Wr9sVNsiRCxPZ2ySF6ZN9Gq61OCW2JHRObW27v99dy8LptQaV_76PRK6_Fy9IfHIIVVCcBHj9iqGWkpXMj4KtLhs9C3bVnsRhVnrbFAEJ9yB195r3DqHtyNcKPnLsB0MuzpPTtonYCDjKcyCw4cY4Z1S3hYq3HOMYYypf0EWKOZBB--wZ4AO3zXM2FU2h6Wf1w-SR832P_rX1mPaUlWTCQrfKmfk6_rOYK0vlpIjb7JJl0CWK-A-D689MnJ4KDzeNN-a9vTOphJ32EWJ0F3KUnVLr8giv03q5v6iGCz00bYkA5c5KHOUn-lgT9Eu1T9DhwuDXjiDQ5kBW0ZGhTfnzukfHXuNi02I3Xk_DxViF911DZFd8x-vCrqySZ4zwFXEN9JGkJ7dfzNHxNSZ_XNryEny6KQZ9jg', 1799543209977, 'infinity');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('c4173145f472dfde4ea84f5ac83ead4a.15', 'labels', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 35diQsFAanuWPYIcCvxkO_FC7_n6kbkoTpToBtkjCqP9u95wahIBNQ4wmSQ4mhdJ', 1799543209977, 'infinity');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('c4173145f472dfde4ea84f5ac83ead4a.15', 'payload', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 1Q_wxhX4nGLYQqHXTN17x6LvaXW7otZMT74SMNhJhz9kdu76nUYAAfluxYDl4Xj43TMVb1sqgylI-S1iq0hvJ49_JMh86gGuOvj-1xxn2QGN8But00JTq2P7LbgkA68QRy2TyV4QGgnO_InQ8FHaR-YCiOc1kD73lOi1qSd8NWcO9ViVEOd5dUtRKQl3KHhxatYbytcciOEb6GgxhRsoUj075UVDAupTQot5zPe7KE9eYlnXmgnDi8oC8FJbk9Mhx5LutbwZ_W2DhgayZ4VyVCoD-yuc', 1799543209977, 'infinity');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('kept shop bJFFTzPX6tKmXUZBtUsCzt completed work keep', '01799456809977.c4173145f472dfde4ea84f5ac83ead4a.15', 'bJFFTzPX6tKmXUZBtUsCzt all', 1799543209977, 'infinity');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('kept shop all completed work keep', '01799456809977.c4173145f472dfde4ea84f5ac83ead4a.15', 'bJFFTzPX6tKmXUZBtUsCzt all', 1799543209977, 'infinity');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('499b76546aa1d93c8ae82c265df791cf~', 'latest shop', '499b76546aa1d93c8ae82c265df791cf~3145f472dfde4ea84f5ac83ead4a.16', 1799543269988, '2027-01-09 01:06:49.991855+00');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('paused shop', 'paused-work', '', 9007199254740991, '2027-01-09 01:06:50.010959+00');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('c4173145f472dfde4ea84f5ac83ead4a.17', 'step first', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 nSqpjUsf5aPemfz1Dydq0ID4Py0wMMk6NTRO3Vlt7axCLPDSHh2aWAUrtwDJZ-Tm2oq-ltu9HOnd8xlosXCO9O1JVeEMDv1czKVK6VHDDXsyLSJQpvN5ZgmMIrbvjWZ1AGH9unTT2x43Zw0owlO4IhQYzZWbu85Dh8jYXxV7FDyhsP7sQfvno7R7rQ4Rh00kHUcsKu8MdA83EWHZ9iiNsU5XnpHA4VfbQFqGt54KYRFSydXs1V0GqNd_NnpHHw8aDVBIMB8x3m6JnxBCm6dIe41aIE-u2N-5ntnLhfynwkPvVG_J1OFULhWPn-LsxQ232S79O4NUoHKzzYaB4VOT-woT', 1799456870034, '2027-01-09 01:06:50.038009+00');
INSERT INTO nodosum.job_records (id, name, value, expires_ms, written) VALUES ('c4173145f472dfde4ea84f5ac83ead4a.20', 'step first', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 Se_WtdBurslGDbeEdLkIid9E8SzAW4kKh81CWpmwvXsp3GYeWBdzJrXpC3Dt5cuXAsDEc7jiH15v5v0D5B24dfhIogmEjoUKxUzmFfGdC2gACof9jd68qluJcYPw3lKHQMYNe6unv1qmCu95VVph5T0J67SaChzqst_ZQQQfcbDjsoXuxXDi2zUQzgxGy33OqQ5rBgRd4nMa5KRO4w5jiEIBJpeEm47rMw-S8qYhqq4WgBn-KD-i_oINk8gIcwPrMHZpZB3SsWf4VNxZuErQR8E9W8sH4YanZKGazAMb_Fb0o9p9JEWahyGXzH97p5Smh54yw7Ai0Fn9Zj1Z7q0', 1799456870067, '2027-01-09 01:06:50.069525+00');


--
-- Data for Name: keys; Type: TABLE DATA; Schema: nodosum; Owner: -
--

INSERT INTO nodosum.keys (application, key, fingerprint, handled_ms) VALUES ('mail (caller)', 'order-7', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 aHecWxvxGPhYrt5PVO9mQOcX4CeUnSI7cwzeHhCEbGL2rUFo4Tapf8xxAKmWleROJOw', 1799456808982);
INSERT INTO nodosum.keys (application, key, fingerprint, handled_ms) VALUES ('mail', 'order-7', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 63A-bn9aSoSp3qq3u4G_4-STgakvY83jLF0JcazsWpeweqvdL9QWfdQ3xWeEam_a9h9l9JOFWq6PykkWnJ0b-hJH7aOY0Vg', 1799456808982);
INSERT INTO nodosum.keys (application, key, fingerprint, handled_ms) VALUES ('nodosum.atomic.store shop-1', '82dfab8803a904653c737e99994994a9-1-myz5n9ix', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 Iww3CT1JriKLT-SGX6uPbRqD-uvE3sd89gj4-x_f94Q', 1799456809231);


--
-- Data for Name: known_clusters; Type: TABLE DATA; Schema: nodosum; Owner: -
--

INSERT INTO nodosum.known_clusters (known_cluster, is_encrypted) VALUES ('shop', true);


--
-- Data for Name: locks; Type: TABLE DATA; Schema: nodosum; Owner: -
--

INSERT INTO nodosum.locks (cluster, name, id, holder, expires) VALUES ('shop', 'singleton/nodosum.schedule/report', '82dfab8803a904653c737e99994994a9.1', 'shop-1', '2027-01-09 01:06:51.47095+00');
INSERT INTO nodosum.locks (cluster, name, id, holder, expires) VALUES ('shop', 'held', '82dfab8803a904653c737e99994994a9.10', 'shop-1', '2027-01-09 01:06:51.779055+00');


--
-- Data for Name: messages; Type: TABLE DATA; Schema: nodosum; Owner: -
--

INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (4, 'c4173145f472dfde4ea84f5ac83ead4a.3', 'unserved-mail', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 dJZCyp4SPJkkAXSCCscEabXmJwrVb9biTN0vgPVHdZPpDTe2uIli6mXCM6ZsnqG-uMYFfCpz0ULp6uHND4ve7m2YfxzDaSpGLrzZ-SXr89C3sMo8omlF4wGGQUV5Psxyu70t5ChwqIbVlSLD-qrwvPm-QAdniweILFdenLnToo4IzPe4pr-u_WmYchZ9arEo3yT7XN1dC2wWctICzLivzPGjaBZ5tXcRPNMg0t6yIP5m6Xm1Y8mJ9R5-c7yQ89iHfLUxPdIfbpMn3iL5nbMzVnrIiRN9-5p_y8bl8yUow6YckyfcUtLd8I5So_-pLWxX1LOes48T1tNVK507Zmy5DQDm-ILsYNg4lQZlMLaLrK8gCAiusQ', '\x22fa38f763393c5a40b0a4cbaa674e6e311d753394f2720deb7203a83c199214f32367a8d6cc46c00e8ec9e7bcfc6f6b8779926b38da173f0a5c2746ed433fa8848d684492006d93e2010db1ea40760de3efbbbd706d77739c237832449ae543131b3d9645a863db45b562387d34a84ac3992fa5fa21184c43c5d90c1f99ddefc7590a0bb65e01a4a8812fc6f1affa1e05c0001215b2d704a6560b7eb87d5b312cb19746474cad8c686fd4da57', 1799456809174, 4953056809174, 0, 0, '[]', 'shop', '', 0, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (5, 'c4173145f472dfde4ea84f5ac83ead4a.4', 'mail', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 TI5wuAHl5Z80X8_fapgEs7Sdw9eIeRUeAtpWSiBQ8ttarxkutRi_ixfAk7GpSVXq-g_L55UO5CUwzIgQaqTEA1rX-RD4SKqNqPcc1m8WCFQqLV7ZLGYr7NXLHIEBA_rK9rHfJz4i15TgVNFljG29T9bApFA8YgoSh97oCMJn801GAVgpVfrvfXAQ_gJzHPBRR3bN_3mQlq8Kc7EdikVy1J3HeEOX1Q2o3P3puPLeuB9967ZEwAoGXoOzIf9UCKqpPyV8Px8_3em2kd2q9JIxyXu09cbb3mHC8KRZuf51hhcGw0GON-55BOxMb92kR254VplXGdeZcf9XDuteeNzgsp4nvdbag8kHxfASlW2zpf60xsWOdIqnbDTutRiwEO62slX7iK1C8HFtwchbDpeYR9s', '\x5cc814689b25a6750c88e44f96375f209adfdc27b10b04ec58c7d683eed07cd871e19b156e961e5c8f0d802d25006bdf084ddcf1cd783f0c139ad68c072e26815874099abafa83537b73371ea5431024ec027068dd0a80ac71d66176b0127151a042b0868b57de2325db156aae4d01ba01a3656ae94f377ef2555fe843c99aaec773ddbeba9219a35fefbddc42488493f43ad087fbf035199d36cb1c2ebaf4a47e1c7b7f3ec3ac26569611da64', 1799456809178, 4953143208917, 1799543208917, 0, '[]', 'shop', '', 0, false, false, 1799543208917, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (12, 'c4173145f472dfde4ea84f5ac83ead4a.10', 'unserved-work', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 we5ilezrIUfehv1cjgIS119eYDLgRQj4p8U5z7vKQnij76-p7qLbHDHD4S5XYDsUBvxwPVUn4xhUwd73_K28QA8azTPpWI31eU29dj-3NkRT7Uh9lDiNAqzAM6O6pA1ssXysiEX4_scf0P4qWwQTmQh16W8wBRRT249_fv-L6h1UqzwvF8woJzJJ8fLp95eAqtyEF1BJefkBUbXpgTEWZsXVgthgSa9Eo0yaXqTM_qRVCZ6tA1Wzx9PBgWDuN8Hrf2Xo3v2QFADvOv3KZb5JpMVKR8kWveAljjfcxBJXC3JWSL7fW6tsMxoT-L081SUDgt1kdHF0KBx-OVe0jt9gPysMKzeFWo3-HBfIDO_--qu8YmcBQT5Q1qtCIyBwoQXVgqaeUGKAdrRbLRi5eVWhsmZYMLKriTUx688HA4vaZARg_cqEDbD2qGGuvyelhkuJENszkTEIdFMZXomiMPDccg5wUMKrqxOxN1tVBigCqTKlmspTDVwJkWAb6w', '\x1b75d5c72546e3d1fe26d445a0648c2bd005673354f2a65ef71390a92854dfe6f669bfa1cb36991f03c48a13446237dae3b20bac41d17247c97fd277d8d214837d4e0a6b84619e5a7cacd7fbdf62b272ae2251c8214daa0956ccfbf138dfa6eeb60626282e412e00407c41f1f394470933ea5982f15d5acff294154718c6999751973bf7435a1837625f1ca37a73d0092b110f081f27b9e497b6bc5c5de0431d01e597afad8a39ac83', 1799456809451, 4953056809451, 0, 0, '[]', 'shop', '{"node":"nodosum.upgraded-worker","for":{}}', 7, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (13, 'c4173145f472dfde4ea84f5ac83ead4a.11', 'work', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 XkTfhDsJN9_wrXOZVFnBM7Mu-8rsKS73Y8fgmDvk53N3W7jk9bgMZabq3kaNDCrGZ-B-Y_tz7OElxxuDUR1FJqzIUR9NSx7jpYc_qQdH84Jk4pR2PJGr2wovKq8PztBIjVzVKaZAYJBcZ01YdB9zJgY_h8PUqcsfsyPUpHneMjNJl2fT62noA5UMvAkmoJM6LvwPZjuSM9OZlYeiOCFnUPBPbHVr2zKtq-Gjjn5SL0CWoEZvFvfKxHdJbVnEbRMKix5jzM08PN1vopm4J1eCXBYJBXnC7sZSytINpHnR8jYFBVdnu-KKGd0OJfxk-TAd4CtGXgIOdzp_aWBqP_u9kEphH0GWejbLMRjlouexShP-Dgr_mxBvC1y2jj3nQstGHocBBKcpMrECTc__KoDDZFD2E6Mx-jOOZWeIM_u_BGfm-O8gKQ9lJG1-4GScbIFNkaDb04T9xU9UXcCl_6ovdK4dt2Quqhdbc0OUc6UD4yjwP6CGwC7qxjMswocTX2eaPNyEqI9S52sNXoqgyoegm9eJDW78taK0cZk5FLFoRH4PpSLTC2I', '\xa984e0b80e9dfad8b625aac63d12986f678a87ae71cff00c08241cbca7dec8af454fdc2f4a608bd2af3d8fb8d968d8f0d4a7b3f8367d949884bb496bfca7bb9e1e60e62d0329dbabb810ee3ca879ac1d076575f81fa18c9949da75272afa72ea88334784a1f0e40bd449bfa04c6edb4c59f636763c16f55a066239e295ac9a7a2a228f021bce65ea2934d556c3a0603e3429d551630e94cd3c2a65ed3f5ab95af44e4b0c19f0c369b0', 1799456809453, 4953143209404, 1799543209404, 0, '[]', 'shop', '{"node":"nodosum.upgraded-worker","for":{}}', 7, false, false, 1799543209404, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (16, 'c4173145f472dfde4ea84f5ac83ead4a.14', 'work', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 w4pBrm_6YCYubyjKp9aUh7oC_gvqIw5PNAwAUFuuO5-_jgw1cRyZ78iZAJ5xgNl_UHLxW4_6--mrKJf8aAyR6m518bcEycuI-1UpW6GpdoBUByj4fkFE40ZrFBHKshdR9Wej5QBmlsuN4NI6OHECEXmn63qXdu7pPG4lQjAO8mAtsayTu-Tuvk1ntY7bphhXMOQzmn77pAaSA1tSqt3hpzgcpBh0xs8Mf30NZNbge0iH-MX-csCQ9iK0NJLMKs4o9w4E3GKuPrquBMFrrzHccLmrSR8QCK_gSod5hfwITKa_Gp-vQ0Wvn0RBeBa0r_udMDQ-TWlFlgy57UCshpR2iRYyTJSRAFMZiMfhVh-Q4CMhKddNNZFd4YGO9Rr0qJf_wd5JedvhjK3WQkaPPl1-mqEYqJYFxYHtx4_1PFdtI1V5GZUtJHlVaESNTSVD-u6EIzpPaEtlg1Jy-nPtnLinvDGJ9y17Pr6qx5blvWUz2F45d3eABF11-K-viZuUeGAL0efD3Y1lrynmydN1zfsHikti', '\xea425fe58a0ef4ddce09caabf20b4732c5d9cb508fbe961192b173295a5698a4b08a05d3aced7bb82fce973352596444453161e3349b3b937a32143ac4d19967ef75f88b1106b53efd07b6303b65d29680ce11741d2cf6eb8ea38d82214a4bbcbba9140ddb0dc9b8d886c0873e6e7cdd009e009d0f29990626252659543d77a92eb18fa36e02acd6b3980555e42a3bf39596d38e40073b2f1154ddbfca99336f97f8f9eb1d6793bfa1', 1799456809521, 4953056809521, 1799456839692, 2, '[{"code":"ERR_NODOSUM_REMOTE_ERROR","message":"nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 s74ham9DoUZsuJNfmbg6djEofnj-OcVdmL13SSV1AdLlEQpPd4mEm0gdU4oWgHUIwUBMH7_eA3s7y-M1iJZqAFcwdomY_tK9LQxtPNt8jTRDiEpKJ6-Fd8Rlxr1spMJvBhjx_gQZYi_qkbRkZ3RlbIYxWqhnNnNaPlbMVLfRO4qaDcOGSlKNiTpf1ByjOoTD0Ljt0Vgq8t4-KNzrPKHCaHPtIjICguQoTxyK2SY1qtwT5LylUTpIDugWeKfmQndRzixUo1l00FBYoSrutsXzN1xUE8X-AbwB-4jFAAH3lhSFk2X_RgGT0IjJCGNhJaso03HC1hE4nwknUzYrlJlUl0c0OJS-8O5ii8abvVP5TDXmWF-lsjlcwV70dWd6bQKegxluXvKPA5-MKiXam4YTH90bTkk9_QV4RQdz2mD3Ujc6Es5UExj41m82p3pO1oEdr8d10kIP3Ww9ZOJm1EpkkaEz1pHhcraFq04ZHcgej-_jFAc24Wo5jQ","name":"Error","atMs":1799456809533}]', 'shop', '{"node":"nodosum.upgraded-worker","for":{}}', 0, true, false, 1799456809675, NULL, '2 1799456809692 shop-1', 17, NULL, NULL, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (19, '499b76546aa1d93c8ae82c265df791cf~3145f472dfde4ea84f5ac83ead4a.16', 'work', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 6vDa_4SFjIiWTMHfc4JvvI49XIcFI5v_svXshm-WYwEvkM1XTrMi7wfXDjfIvfD7RBex-NRdNxdGiuCarbup4N4mwylVu-OjGg2lZbnzxunUT6rYCU6Kx1M4GHpnVOETT3KN8Q-ucHY4cKmnZUCvW8XQKRZcvHkOFW6bTTt2UYDE4MygU7kVBg8Vu7fZfbPWzirLZbSu2AoYlsL5zO8Gmp9OYKLE4XCWV8O-L8iwHEDYvBYJNr2-YTiKBkuSIr_j3s4lHLfW5D8C1qllyHGk2FB9cQuaGnbX40nMdMXo9pYGF2bNog7eQCjw06y-AxRozDNyYRnh7IU0M8j_itmvzaj_k5klhp5cMtk666rcUttzjc5FZ1nMr3hN07lPbcUzUmxeqoTzXjT-gsnqYNTEzOB1OQCQf_bOGhJDYQUVHQXyc_xmlKh7JPadvXuA0kjSb3g5TBsqfXPfJHwvS-yhfJCLK0wqVasuj4xiyl9DbbNy3iNwVJFyRWhg_p3rRtIPwrdViiU6jEUstx4opDzXfkFe9NSOM8W1XkuqSowEzfzMQzYv3kjjrWUIa9S_FkSbVOZGqYy9jzXKV4t_BRTzEWVJ', '\x8ec5d51ca408533121e2327ad77761ff64bba2e809e0dae8c90bdecb358d9416d66545160861c7420b9ec5e11709724464e675a81f9739a354315f181ad3f5c43a687f271a862996205ca497b7ae5f511ea2d9db58275071920869e9565f457b7fc6e3c06872833ce891474d44fce09f7b8d945198d31b85387deecb88d0ba691432ff623020eba08cf458c6746796f57cbeff54f25b0d980b2a9b5f78aa5b163c6b1e7663eb826c038a1e951d', 1799456809989, 4953143209988, 1799543209988, 0, '[]', 'shop', '{"node":"nodosum.upgraded-worker","for":{}}', 0, false, false, 1799543209988, '499b76546aa1d93c8ae82c265df791cf~', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (6, 'c4173145f472dfde4ea84f5ac83ead4a.5', 'mail', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 8xY-UUPOcEWGxIog5-CmKtJhFOqf4PH-5z9xIVLwnenSknHi45Z8ujmLUnEn7YxFWbhRWMuFGo6rnHJEeN1p9CTr0YLEGwCKCfigUv5ytWCog1DXpw2bh7I-W9brPYgh_d3iPa_i3C2ZlZt-j9FplzPF_i5hIzlZk6uijT-9_RJpobSNhGbo1kuQS-Rad9Xf_zL62AdmSkP3Un9tcbWnrcCOiKyKkQ0TssUHmdcHZQ_W6HywK4iNFr8WPVp8lOUoc-qXS4gRG5LcTpOCDvqIRkLVzgGC6ZXkYZQBEHJHpfb-QRVXgiaT7Ot6pTxcW_UveUSzGgwxa0xnCXi0AiMYriq4dVLR5eMfDCFR0uq8ikc13gR9nA', '\x01c6f30baf3e89633c34bd7b5c7dcb12a32211fe1c30ec2cda0104b33edc55e128879e4e1edf82066b04f70eb8039bce1ca2d671be90ff593ae7bacd3e5d34d99e91a4d34ad35327302ca61aeb48a6e609e54bc1c884b8269ac792c21d287bbd1762078cae71f89b2b9c2ff435f29d8bb109c1a6d5fbc608a411b59e8ba5992935896f25e9e9451dd6db0e40d2c0ea7f83b32e46f4559d504744daa9cd2957e4853dfb0a39ed77911dea660299', 1799456809181, 4953056809181, 1799456839182, 1, '[]', 'shop', '', 0, true, false, NULL, NULL, '1 1799456809182 shop-1', NULL, NULL, NULL, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (8, 'pin-dc469835.c4173145f472dfde4ea84f5ac83ead4a.7', 'mail', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 YHMREMNDwRMEsDf0mhOldC8OpoFZRLkW9HuqiQWoF1wZtb85iALtkTeLX8aZaka-oNS1TgKkkoKrq8oWrtiE4GrxHK7TeWB3w0e4Q4mBevWKrGO5vD14_g_05SdA1kLC_aYZNBFtbs6bZbWbMLjckbCC_ppBmsNqEQgBoTNHWczcvo3ySqqrQaHNvQYXYG2BXf1vp5d3gQej5tV22LY8HZYeJPEH8Ngc-TvXmIPTd36s3EOLoKavssmANXFOTnxVPxJp', '\xe451ece4be3c63653e10b5a5be3d2b914528271e477f34bad692eef95a20874d2e64c50b095d195c7af84cda5ff63dcfaca40626b7798f806034c07fc82a74f052528f066b9f0bb6366bf8b73e4f110a1833712f24f9dccdc76a98a616eb027a5c60a670fb38252b3525c1d8e34abb337b2679e2685be7b5210a018176174c2be726409b4699933c646a9e37c46db3d92e46b0bb3d04bf17263030f620fe4ea5f1a85d0494ac5f9292a98471fefdc2', 1799456809246, 1800061609246, 1799456839247, 1, '[]', 'shop', '{"node":"shop-1","pinned":true}', 0, true, false, NULL, NULL, '1 1799456809247 shop-1', NULL, NULL, NULL, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (15, 'c4173145f472dfde4ea84f5ac83ead4a.13', 'work', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 4t1ESd6mH4XLfAueDh_XH8IxrIfPYcQfEMYHf4wzw928bTOH_Vp3CSteJWyueKSAOIjteno2qZojHO46VEa9EVfdT0asGT1ICyPU3XuzSQAoRpvQyffXF27xmUYF-MLC1WpwGGNT3PjKqwh_D9x-lRWhGRRI4A8Q7KGXl1nLh4KUy2V-CS1oWeEr7otcOHCIKJiZ3-nDu0zmJpztl_Pk8nbWRL8spyFONycDwrcsIQe6a47TtmLGC8gwUfA9HBCYNo5Uf9hTClLDHm6TJDZYFx-rwgXX1DdgkJ7Kv5oy3vB_VfYrUZg4qcr0LNRx5yGaBFQKvbsyr3E9Kle-L-sMSK0I2A3CbgrqoFp721yT2g86ET_sdeqohjCruF0-2b0MImW7w3yJhKHx-1uFfpb8QZlHNOu7SFOdqjS0p9MhEYd_6JuAWqiwjAEevmul96yed6zrSSi_eT0xx2UU7I7eNIl_XFp_iPTtQoZLeg6hHley5WFy6Zdtl8q-SwQ0U8KwYwX58O78tce4tDTXzD_vAgJB', '\xc3df4b42023562fe09bb345121c100b906cbf6bf37e869d431959fc6dbd6f6c107d2582853a8cc6afed80e8288f43c59b575528ce4dec67d6b652e803114dba42509477d128f37d877d55f3025ddfa73229544769a01187a172e9fbf8a434f198d42a20be5d01c66547ed624f57a61f3831ad9995f82098d8e97e6b1cde605aaf26a7ca464a29d26032e3307e276ae19fb732120ce57b51a880a0de42a3a30605a7fdbdb7e2aef2ec7f6', 1799456809489, 4953056809489, 1799543209500, 1, '[{"code":"ERR_NODOSUM_REMOTE_ERROR","message":"nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 YFL9-nLLHickGNtzUEsMdG_lvufgPHcwZ2C_v8fcSWgx8DIXrw3jIiEZRl17NuK5_h7-pnMmn4Kzy6_KrXYyEQfQqwR-7H6ie6frm-GvA4zXhUvSEZvzbEw9qs6HUK1PRyWpF_RsdT484XWae3eLaaOMB-Ssu7OoWk_CeUOmlWXDi0A4saUo_IOe_SCCURebKWQR8RfzyA6Ch9PjFygNu06LhKnEodh_8Dyt5JujXJxBmr49UY82DP0CGfU6lNugsdGaj_lQG--TSZb5p5rCrdTr6a07NsNH0Bfq1bLjE-rfKS3BgpJBVaDIKi3hxbSOo32bW5iz9a407LLSPVUnCMgySuZYn1YFqWnbe2xVr7dq25dytVR1yvBqxyNZDh4qVoorx8zNRe4z17dYsxTYCJ1mb7ZaSU8q11opBaYChwQOuPRfOsOMbrVOoNDTLMkTSFlJcaqi_c_ATlj2JG1PZNEtI6OP20-oEWSg0lVrTKJ5RDbOtBq3kjIwPHWePODhuFnCgI64TNzNQ-FpJBzQncJeN0W2q4aY7rA","name":"RetryAfterError","atMs":1799456809500}]', 'shop', '{"node":"nodosum.upgraded-worker","for":{}}', 0, false, false, 1799543209500, NULL, '1 1799456809490 shop-1', 0, NULL, NULL, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (21, 'c4173145f472dfde4ea84f5ac83ead4a.18', 'work', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 Wr3aCbWpu13otruQsKkcfzAEIEgBxFHXKX-GiII5ZnplLbs4AUZDLP_UY2gVulLoGEbHngIMPlTcTxz9qO_Szen4ckoZxKTYdk2efxMhjsMSRFnC9vfqd9cXubJyeq3iH8qoTeXde-EPjxNIl1PfoOhPZEXbdCv13rZ-iDqoRiPpPyTAOgIA2imE8Wu8BzmNZVEDiTsMOUIWUo_IcQjJtAX-Xqv5Z9NHn4NXohb7-ytPtZvzgeWagMoHF5wC2YpWvBn1IxBk79svbL2JbGWOaQ360EhbKKJEYm22sLx5IB-QT0KfMyZdU8EvMZhmplyksFMeBGmQr6O-tx9zP6a4aLev9V0bxsdBxKXqEDPbFMsjt1J3mfAqN2u-OlUsaEQq_OgyT839mk2INoG7wjXy-7_I_tenL6L7tyPN5bO1TdEyv2VAvG__nFskvMGrnHoOReBAtShZBAGxbvQvHFfoyxazM0S-JxoA1A68fRHYJ0wUiiMGSK9NdEeTUzNEZMtooezgv3_9DVye4VhNrT43_QOs9eGs', '\xbc7cf5a79790d87b99255a721a9cb4589da7e392cc682b7a8b24fac773efdb63668a55215291c8db88aaa5051829f04958193323547d897ff08ea7372d8ae1ca55000bb0c3e759c20af830743ad91a5652bf5fd7fd6abcc68177f97619cdd24f5ad25185ebc8df1ab793c35aa1da155213b2f7202b75ea5d2ea50c521dd646d8d3d71012ecc14cb20f315363cac2c9a6ab69f4e62236077be699628bfd6b5daf9e90dcc3c95af32868a868c847', 1799456810002, 4953056810002, 1799457350003, 0, '[]', 'shop', '{"node":"nodosum.upgraded-worker","for":{}}', 7, false, true, 1799456810002, 'account-7', NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (22, 'c4173145f472dfde4ea84f5ac83ead4a.19', 'paused-work', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 koTlrZQWtFd6hOLvMC09x8zvGOnsTqb0Ho-_wP6jE0PjQfFTu1PN8nktFTkZuQtvoJW_wPLMicdl0noqc_Z9IEo-iciyy56of-odShNLGN20UYK53IlfnViupaqqm2yNjKx9pDEyG4x_bJg-g8loi9R5HRiqagLZJq7gNYmPKkRh_tboOJO4qHITY_LYf7Nxev-OtRTPqyopuwwfP4mckxwb_A36pehLR1uf3_2mEanMNXrzM61NpgwZSyvQirUMg1gs7lyjH9G5KE8QB4zvNXwYGx0jmnUkJ-h1Oo_KlTSoaavRfPmCXkK4p8gbdUTdcyM7wGw6aV4MKbjLnW81YJBy_uDctUgcen3SrciXLO3kU3P8bnkaHmaMzPuk_8xoAZCjhwUlM8IHo08rppCVJy9SMCy6BLSi-k5Gqdh8JJOf20drbZwgKBD1uHGVioMiJLUkni0xMWiAgelRgLXlCQSRL4I', '\x019819aef4ae9e4419dfe7aede55de2c5c1eebf8f5614ecdfc61aeb366ae5bbb0878e7aef025eebc469206f3ff1c219fa07ee4fadab50773335bd9d938432ab44c70b377795b14139df8cc22e4119b986318f48b5677a1022bb271e26c85e5677112cec872d56670d00377d8430428dacf31d114845d847d6b9b7058cb1c2c0a5f5a16733dce0c89887e4ef4a0f2e0d83968eb56fda64def85b03042b27f58b6898def9386b902f8', 1799456810017, 4953056810017, 0, 0, '[]', 'shop', '{"node":"nodosum.upgraded-worker","for":{}}', 0, false, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (20, 'c4173145f472dfde4ea84f5ac83ead4a.17', 'work', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 uQbMebgKBVKRrJrC39tJRE-7qDykTOssXMOGuC7SSY8xqvY7fuwa9ihohwJxc8y8navif7O0TWrui6o_ralom10FKaDLz29HUMtzcch_zMOe_YAPUGTB4flNOTXGoFzs8eLUDDVKrlhcBLCO3W7FmWFjkDmn4dLLNMgY2ZlH9Z33HVQEos6uJBK9kkNzPvCHg1rxShSMyofDqsLbLvQ0c05OwI0H8zrYQOkQO4WlAA-uLp-AL-JIjm8Ei4ZgORApO4WOuwXXVqBTyQ7PPoBFow13ypGUnxZ_1ATt3LMVwj1R-HS9bpo6h1EQ7x9-pazZZg0g6PgKcmIWATaKkLgWzos1upI4E_fv_Kxj7xftfZ5Vg1aLTmYUAtphCGTPNcyWlifxjuTDCaJZ5NuKVnWWIPEex4mkSiRnO2OOt4gLcBfQNu97Dw_DwOUCrMleMp79cPRAKg6g3zXZ62RxnTw5pLHS9dYr6QmT_8Whc6MHbeta_W9mQKpSSK8xLsUTSA', '\x26389be55ed2d992158ea5ad8986623584460afd2be5646602be0c7a7ce64327203e5df3118938b1883c69dddfe0eaff4de2e8918142e312a2d7a9108f58b56c9d2b15d039f430242293828cdeac137db1a65c417f309c12077b7ac2eca6d3f3abc20ec0e4661b083990b5a0f2866002241a74071b67a684805f88301dab4c2784bb7303d2f62fdec76e9532ee12981ca526a7299327a70197dec34bc85d36d93629ab4cae4916ebeabb0d3b5d838b2e496a2b2a', 1799456809999, 4953056809999, 1799456840003, 1, '[]', 'shop', '{"node":"nodosum.upgraded-worker","for":{}}', 0, true, false, NULL, 'account-7', '1 1799456810003 shop-1', NULL, NULL, NULL, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (23, 'c4173145f472dfde4ea84f5ac83ead4a.20', 'work', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 v20wjQTs0kgFQoss0goAFqF0BhkHqyjjuFdVlo9HsisXqWwzZF1kmDZT8oNbB2eMvzDCt_cviZb8-fg21bInOo55HQ6x9NZ5sF4_HAaEAQIxK-irARDgQ9_ppwW-o5ViKaTygqVHZK9iDhiWuEQxc0VkJb7Ro92dJoPfH9c3FRSfXoLrg6gDge28s1zWcD5_GM-oFHaLkSlVDV9TCJgXEMugf0CKbvcqvdrKCRreL9pd38eN3asgyDcE-h3P6L5bPXg3T4okZ0RD7VNBdWTOwkBHamodzx_Kcb4iaR2J-oLz3UYzrYjCVUeugvpATaaaFlNgEOIGbRkANFhj5c6ZKLdxLSt4gvupYqeRJ0eIsTeDouwIfUV14-aFgEYRok5DehrBOdGWYV81dEt4k58bENn9zFdVXcNQ-gJC81a8Qusq9BsE7566SrefBlaqwrhoecsXGpVh_ZZloyiuvtLbD0FwDuA-G27Ctchz2Aeevqmv9eeAYmMEThNecIiwqN8pJNrYNSnADjuyRR7jh3q37Uw-9Z9E82fP5utq4K7FcoIW_AaC', '\x66798cd84c6432399a24ffbef00751fcbc1f9ff2fb9510c606c5dadebc1b5c3404bf9d01389759329f5e0bd2248250ba5f6502c410343c73a0663711b2894ce22664ee0b0bd227ebe9119a5a56d327f5aad8cfbd97f6bb171652728f0b2254c11f7a8c2e9eb8d02a2411bb124bbbdeefeaffce13bdf9879bcbc3e4b14021ce4277c161938f8a46117f804a7ecaaaf3ac4d13b77124c6df537fbe28b20c34f3b40ec89ee6a4c4ccbefa6b1d2c9f6b189e4e6e', 1799456810055, 4953056810055, 1799456840058, 1, '[]', 'shop', '{"node":"nodosum.upgraded-worker","for":{}}', 0, true, false, NULL, NULL, '1 1799456810058 shop-1', NULL, 'iYBarpGnp7gdJsAU_i9GBS', 1, NULL, NULL);
INSERT INTO nodosum.messages ("position", id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts, failures, cluster, route, priority, running, parked, run_at_ms, ordering_key, claimed, turn, group_key, group_max, group_place, blocked_until_ms) OVERRIDING SYSTEM VALUE VALUES (24, 'c4173145f472dfde4ea84f5ac83ead4a.21', 'work', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 Lf7uUKOnCLdKMESXk92cUTX-YffxXsUCcyghBUFOAlbE-c8ujOEezFLgbuPqvyXPk7SWyb4TQzwrnr6Rgxgjs2eATORtUW7JlOZXukJ_YYVwLNLszKCiva882dB1AdqkJGTzTQuWE7cmQyXV-HYQJ-gqOSWF9xH4qEH1rHbrmUL2qFGiZdq-Oix0oMFRdY3F6M2rnLt97sKpQig9ho1SP5Y-uytghqIF0FUPnLlecdAEtbEFe9nWpXegx_JFVmqPXXw7xvZCP9WwSN804_pJUlGVtTHq8cMLDSMjJ1mGVPRYqU0AB0CtMPDI3tJgKy0AFRmXzS38b2rspM_-EuPxC8IYSEKoK41lVhiDDU927yUzL9nPElUfcgG4upCjTma9XUeygKRKLxV4fwkTwChP4XlM-DwMJe0mfpuTVGTivqROu0tSsVo7uXeRgnt5ZN2sRaMCQTT2iY_C9hVgPjLUJBPiqmvuoWoA2vjiXF1MAk3qwTQgOF6d-Hup9TRQEZpBzfsGQYHahC2xNvjPhjYBuXGk2xOxWQW82mO3j9YbWVdVY9x0', '\xbaa9614db84dacd29fc593254c2c4337c60f60682986c2dc7a3dd3835894bc1a0e774bdac26494f0d10dd4b4541ed34516179ea4bba99825dbe1218322ef5b2b23821440fbf36e715b2cdd65325dee1ec5e0e301ce40649c63411127f3f5f89f298335962f447d4eb547ff0761233859306056d19f3fb42551fa85757e6fef78e6d6c96fd9b33a0c071151fadbdbdbf04c67b0625b6073b06b897d07706ed5a6366eae53af3728b8a23507b682e731253ac4', 1799456810079, 4953056810079, 1799457350000, 0, '[]', 'shop', '{"node":"nodosum.upgraded-worker","for":{}}', 0, false, false, 1799456810079, NULL, '1 1799456810082 shop-1', NULL, 'iYBarpGnp7gdJsAU_i9GBS', 1, NULL, 1799457350000);


--
-- Data for Name: migrations; Type: TABLE DATA; Schema: nodosum; Owner: -
--

INSERT INTO nodosum.migrations (number, name, applied) VALUES (1, 'tables', '2027-01-09 01:06:47.438735+00');
INSERT INTO nodosum.migrations (number, name, applied) VALUES (2, 'migrations', '2027-01-09 01:06:47.438735+00');
INSERT INTO nodosum.migrations (number, name, applied) VALUES (3, 'jobs', '2027-01-09 01:06:47.448032+00');
INSERT INTO nodosum.migrations (number, name, applied) VALUES (4, 'workers', '2027-01-09 01:06:47.463945+00');
INSERT INTO nodosum.migrations (number, name, applied) VALUES (5, 'bookmarks', '2027-01-09 01:06:47.469192+00');
INSERT INTO nodosum.migrations (number, name, applied) VALUES (6, 'lookups', '2027-01-09 01:06:47.475341+00');
INSERT INTO nodosum.migrations (number, name, applied) VALUES (7, 'ids', '2027-01-09 01:06:47.48061+00');
INSERT INTO nodosum.migrations (number, name, applied) VALUES (8, 'history', '2027-01-09 01:06:47.488576+00');
INSERT INTO nodosum.migrations (number, name, applied) VALUES (9, 'turns', '2027-01-09 01:06:47.497993+00');
INSERT INTO nodosum.migrations (number, name, applied) VALUES (10, 'groups', '2027-01-09 01:06:47.503723+00');
INSERT INTO nodosum.migrations (number, name, applied) VALUES (11, 'clusters', '2027-01-09 01:06:47.510973+00');
INSERT INTO nodosum.migrations (number, name, applied) VALUES (12, 'pages', '2027-01-09 01:06:47.517351+00');


--
-- Data for Name: nodes; Type: TABLE DATA; Schema: nodosum; Owner: -
--

INSERT INTO nodosum.nodes (cluster, boot_id, node_id, hosts, port, client_host, key_ids, member, registered, renewed) VALUES ('shop', '82dfab8803a904653c737e99994994a9', 'shop-1', '', 0, NULL, 'alone', false, '2027-01-09 01:06:47.919029+00', '2027-01-08 23:06:47.919029+00');


--
-- Data for Name: registers; Type: TABLE DATA; Schema: nodosum; Owner: -
--

INSERT INTO nodosum.registers (cluster, name, version, value) VALUES ('shop', 'tx/36', 3, '\x0100');
INSERT INTO nodosum.registers (cluster, name, version, value) VALUES ('shop', 'register/nodosum.schedule/report', 4, '\x01b900086674696d696e67b900026463726f6e6b333020322032392032202a6874696d655a6f6e656d4575726f70652f4265726c696e68637572736f724d73fb427a2f7fbe15f0006b7472696767657265644d73fb427a2f7fbe167000686973506175736564f56a756e66696e697368656480666661696c65648069657669637465644d7300646c617374b9000469706c616e6e65644d73fb427a2f7fbe1670006a66696e69736865644d73fb427a2f7fbe1a0000676f7574636f6d6569737563636565646564656572726f72f6');
INSERT INTO nodosum.registers (cluster, name, version, value) VALUES ('shop', 'register/rates', 2, '\x01b900026374656105656e616d657382646368c3a163e88cb6');
INSERT INTO nodosum.registers (cluster, name, version, value) VALUES ('shop', '', 0, '\x');
INSERT INTO nodosum.registers (cluster, name, version, value) VALUES ('shop', 'register/bytes', 1, '\x000001ff');


--
-- Data for Name: schedules; Type: TABLE DATA; Schema: nodosum; Owner: -
--

INSERT INTO nodosum.schedules (cluster, key, timing, value, revision, tick_ms, due_ms) VALUES ('shop', 'work/run/acme', '{"cron":"30 2 29 2 *","timeZone":"Europe/Berlin"}', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 gghQ-MS6bSqf6cSSmdFX7Abg4cNRW0FnV-eWZznFESmhZmCrX_boBmSvjbt58HQXBs5HOe89vLFkFjEi5Um5JoXM5WN371mOUExuMhQbFI0-cA05eNP4sm4JIzq0rN2d1WeSLYf9VMSxTyOpDMxp8Mwd8ILJHiOnOiqkge848OHOVwVSp6zJehnUHE3Z1FaiUdkBU5n0G13xQZbza7DyOw8RMMb-NY6BilTePr79PYSAkRVqMjqufuD7XVT3eoDSp0w2Y9JbgI9aDfTeesxC3IEJp2Xd-byhOciO9mFKn2_IAdMjk_OdMRAWgm1GZ01kETEH5J8xNudftLxPX7KhJCRZhAxC937F1T937lM5Nw4N3c4M3T_zUlH4rTPXFDpJt-TFi8suqAVwo1e00Dgk030QlX9uvPfWZ5khVBkqvrJ1Oybl9lnDw_FVGDi3__BrUCAb6LSpb3VAKQI_OTC38QMT0BmSyed05WTjCKOv_3RnDyMGHkANuQyCDaCQi7b1RTJ4er48qDGyEvvwnmPnVEVW70hK9YKBh9E9GUdQjQnwmMO1cvMcoclOQaHUhLxfkziJv_9UCN63XGKkHV7i1Gzhp4pUnpdT1_hhOJJdmnZ-d5PPSvfCkDfbALfkradWQwJSGqixe6O9cu7Eyf2w1q_6UoDY6pjo1BXAnH3AUtMVCrSSh-L1FaRc1CgYlDN_ONike-w6sAE4Shu-WA_wSBn-GczXxHjXpBHaZNDx0nJNzkjCegbgKsAkpbwzAhddBMTS9fAUykHFRXox4_eLV6Fx6w08v4O78nO_bIw647zNaLOv0lPtz4icj2TPROdDrGqp4jlTrvsAwiCIRNjW2e4Gdfch', 'dcccbf291de8e58a8f24fb491ffa75d7', 1835400600000, 1835400600000);
INSERT INTO nodosum.schedules (cluster, key, timing, value, revision, tick_ms, due_ms) VALUES ('shop', 'work/run/paused', '{"cron":"30 2 29 2 *","timeZone":"Europe/Berlin"}', 'nodosum-sealed-1 key-1 u-2B6ZNqFhG_q7DL9TiCg9ty04cBTfA_ shop-1 e-1hldP62tdNl8Nh33DISW7XfRq2SIFVedyVPa6xIzyoFTf3eMsylPRjtqfkaJK3EKbZvf5BaGbhlzOsugXm-cSJijvIU-yl-_yZhcF_RNoPv6eKoUTxrzj54ltcjS251oU84bWnRsG6oMK-kKrqdXTA36Ffvi4sPHnEsbo2QkmIHWWhH9gX86rpgs3GOa0Ov72RZK1QjJjZrJ2F0OvAbYrJinxdNo9Dl2bN06QvB55gFfDGHYYDpbBc7E0xrlFOoldl0-fpr5U0YAIGO1t4oznrh-TZApD4qj8YeRhAZi5kweCqYda-7XYv3dN865tjc0qCCTvNP8xknhkeVXSpZGIrdRImvPii4zlR5VUGQ_ghxlFmr7ML6DSetAuK6O6uspZV3ARnSeHibK58eV9eCeV7dDlV7jk5YZSZjyjPva8dZQPtAVoNG08wmiE6u6FgoBqkeIvtImBhXneVXLOdvQC1kBC6790sEogDPzi3q7PrEG_phBjYgSMXC9vCLvILGeYo3QpI9gKUMiZhHpQsmebHetewmXm2Nc-4URgBKxRXKTzl-bVKsqEolMR5tbI5odmSwx2h3lyyW-MOpHeNX_JnVXYu1-RUn6bTEwtubV9ZCSqyCo_o9mFdmBVv-i7rBRKZMh5rAClZUrQx6ncP5CtO8YdLxO9kFvlu1fAwWRkAZE_RkhAjLL_OgDgNYN-qixuC0yzJnM7kPF7VNiGJ9pXr1k-BfVrZT704-H91zIrA-Lng0qCPUsQd36a6q66A9sLHMZuZBMvwwB6CBf4k1WcLflrMG31JSLVgOofaS73aIGkZJYNZAIWFdQ', '57abc71bcdea83380ab56bba6ff5b02d', 0, 0);


--
-- Data for Name: version; Type: TABLE DATA; Schema: nodosum; Owner: -
--

INSERT INTO nodosum.version (version, store_id) VALUES (2, '42701673c0980197717fb2b9ec2a5cab');


--
-- Name: lock_tokens; Type: SEQUENCE SET; Schema: nodosum; Owner: -
--

SELECT pg_catalog.setval('nodosum.lock_tokens', 1799456805325542, true);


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



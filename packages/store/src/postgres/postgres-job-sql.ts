/** The statements for job records, the callers' own ids, pauses and stored schedules. */

import { listScope } from '../record-rows.ts'
import type { FamilySql } from './family-sql.ts'
import { listedMark } from './online-indexes.ts'
import {
  briefLockWait,
  fastCompression,
  fewTexts,
  insertRows,
  jobColumns,
  placeColumns,
  rescheduling,
  type SqlSettings,
} from './postgres-sql.ts'
import {
  recordCancelledRuns,
  recordRuns,
  runRecordId,
  type scheduleRunSql,
} from './schedule-run-sql.ts'
import { whileOpen } from './transaction-sql.ts'

export type JobSql = Readonly<
  ReturnType<typeof jobSql> & ReturnType<typeof scheduleRunSql> & FamilySql
>

/** The records of an unfinished job are examined again after this time. */
const renewalMs = 3_600_000
/** Those of a dead letter wait for a quarter of its age, up to this time, so that old dead letters cause little work. */
const deadRenewalMaxMs = 7 * 86_400_000

/** A batch is a JSON array. Message ids are unique across clusters, so records need no cluster column. */
export function jobSql(settings: SqlSettings) {
  const { schema, clusterSql } = settings
  const [messages, records] = [`${schema}.messages`, `${schema}.job_records`]
  const schedules = `${schema}.schedules`
  const texts = (parameter: string): string =>
    `jsonb_array_elements_text(${parameter}::text::jsonb)`
  const named = `cluster IN ($1, '') AND id = ANY (ARRAY(SELECT ${texts('$2')}))`
  const insertRecord = `INSERT INTO ${records} AS old (id, name, value, expires_ms)`
  const insertRecordRows = (
    parameter: string,
  ): string => `INSERT INTO ${records} AS old (id, name, value, expires_ms, written)
    SELECT r->>0, r->>1, r->>2, (r->3)::bigint, CASE WHEN (r->5)::boolean THEN ${listedMark} ELSE clock_timestamp() END
    FROM jsonb_array_elements(${parameter}::text::jsonb) AS r`
  const write = `${insertRecordRows('$1')} WHERE CASE WHEN $2::int > 0 THEN true ELSE ${briefLockWait} AND ${fastCompression(settings)} END
    ON CONFLICT (id, name)`
  const nextTick = `CASE WHEN old.timing = excluded.timing OR old.tick_ms <= $7::bigint
    THEN old.tick_ms ELSE excluded.tick_ms END`
  const retimedTick =
    'CASE WHEN timing = $3 OR tick_ms <= $6::bigint THEN tick_ms ELSE $4::bigint END'
  const inherits = 'former->>1 = r->>14'
  const inserted = 'RETURNING id, position, greatest(due_ms, accepted_ms) AS start_ms'
  const scheduleColumns = 'key, timing, value, tick_ms, revision'
  const record = (id: string, name: string): string =>
    `LATERAL (SELECT value, expires_ms FROM ${records} WHERE id = ${id} AND name = ${name} LIMIT 1)`
  // A new row has no xmax. It skips the lookup, whose predicate lock would make serializable transactions conflict.
  const lockStep = `ON CONFLICT (id, name) DO UPDATE SET expires_ms = old.expires_ms
      RETURNING id, name, value, CASE WHEN value = '' AND xmax::text <> '0' THEN
        (SELECT value FROM ${records} AS failure WHERE failure.id = old.id AND failure.name = 'failed ' || old.name) END AS failed`
  return {
    read: `SELECT * FROM ${records} WHERE id = ANY (ARRAY(SELECT ${texts('$1')}))
      AND name IN ('outcome', 'labels', 'progress', 'stopped', 'undone', $2::text)`,
    readAll: `SELECT * FROM ${records} WHERE id = $1 AND expires_ms + 0 > $2::bigint ORDER BY expires_ms + 0 DESC LIMIT 1000`,
    // Each LIMIT keeps the planner to one index lookup per id. Dead letters may lack their index, so they come last.
    snapshot: `SELECT wanted, job_id, job.*, outcome.value AS outcome, outcome.expires_ms AS outcome_ms,
        progress.value AS progress, progress.expires_ms AS progress_ms, labels.value AS labels, labels.expires_ms AS labels_ms
      FROM ${fewTexts('$3')}
      LEFT JOIN ${record('wanted', "'latest ' || $1::text AND wanted LIKE '%~'")} AS latest ON true
      CROSS JOIN LATERAL (SELECT CASE WHEN wanted NOT LIKE '%~' THEN wanted ELSE coalesce((
          SELECT id FROM ${messages} WHERE cluster IN ($1, '') AND id BETWEEN wanted AND wanted || '~'
          ORDER BY id = latest.value DESC, position DESC LIMIT 1), latest.value) END COLLATE "C" AS job_id LIMIT 1) AS chosen
      LEFT JOIN ${record('job_id', "'outcome' AND expires_ms + 0 > $2::bigint")} AS outcome ON true
      LEFT JOIN ${record('job_id', "'progress'")} AS progress ON true
      LEFT JOIN ${record('job_id', "'labels'")} AS labels ON true
      LEFT JOIN LATERAL (
        SELECT ${jobColumns('$2::bigint')}, NULL::bigint AS died_ms, NULL::text AS reason
          FROM ${messages} AS job WHERE cluster IN ($1, '') AND id = job_id
        UNION ALL
        SELECT position, id, application, envelope, octet_length(payload), accepted_ms, expires_ms, attempts, failures,
            NULL, 'dead', NULL, died_ms, reason FROM ${schema}.dead_letters
          WHERE job_id IS NOT NULL AND outcome.value IS NULL AND cluster IN ($1, '') AND id = job_id COLLATE "default"
        LIMIT 1) AS job ON true`,
    ended: `SELECT wanted FROM ${fewTexts('$2')}
      WHERE NOT EXISTS (SELECT FROM ${messages} WHERE cluster IN ($1, '') AND id = wanted OFFSET 0)`,
    keep: `${write} DO NOTHING`,
    overwrite: `${write} DO UPDATE SET value = excluded.value, expires_ms = excluded.expires_ms`,
    fill: `${write} DO UPDATE SET value = CASE old.value WHEN '' THEN excluded.value ELSE old.value END RETURNING id, name, value`,
    // The outcome of a child lasts as long as the record of its family, and that as long as the parent.
    prune: `WITH old AS MATERIALIZED (
        SELECT id, name, CASE WHEN name LIKE 'latest %' THEN value WHEN name LIKE 'parent %' THEN split_part(name, ' ', 2)
          ELSE id END COLLATE "C" AS job FROM ${records}
        WHERE expires_ms <= $1::bigint ORDER BY expires_ms LIMIT $2 FOR UPDATE SKIP LOCKED),
      dead AS MATERIALIZED (SELECT id, died_ms FROM ${schema}.dead_letters WHERE id IN (SELECT job COLLATE "default" FROM old)),
      judged AS MATERIALIZED (SELECT id, name, CASE
        WHEN name IN ('outcome', 'cancelled') AND substr(id, 33, 2) = '.0' THEN coalesce((SELECT greatest(expires_ms, $1::bigint + ${renewalMs})
          FROM ${records} AS family WHERE family.id = left(old.id, 32) LIMIT 1), 0)
        WHEN name IN ('outcome', 'payload') THEN 0
        WHEN EXISTS (SELECT FROM ${messages} WHERE id = job) THEN $1::bigint + ${renewalMs}
        WHEN job IN (SELECT id FROM dead) THEN $1::bigint + greatest(${renewalMs},
          least(${deadRenewalMaxMs}, ($1::bigint - (SELECT max(died_ms) FROM dead WHERE id = job)) / 4))
        ELSE coalesce((SELECT expires_ms FROM ${records} WHERE id = job AND name = 'outcome'), 0) END AS until_ms
        FROM old),
      renewed AS (UPDATE ${records} AS r SET expires_ms = until_ms FROM judged
        WHERE (r.id, r.name) = (judged.id, judged.name) AND until_ms > $1::bigint),
      gone AS (DELETE FROM ${records} AS r USING judged
        WHERE (r.id, r.name) = (judged.id, judged.name) AND until_ms <= $1::bigint)
      SELECT count(*) AS count FROM old`,
    // The record `position` lets the next serializable enqueue of the id find the job without reading an index.
    // A replacement inherits the position, unless it would then overtake the jobs of another ordering key.
    appendUnique: `WITH given AS MATERIALIZED (SELECT r, status,
          CASE WHEN status = 'replaced' THEN nullif(current_setting('own_id.replaced', true), '')::jsonb END AS former
        FROM jsonb_array_elements($3::text::jsonb) AS r, LATERAL ${schema}.reserve_job_id(
          $1::text, r->>15, r->>0, (r->16)::boolean, (r->17)::bigint, $4::int > 0) AS status),
      added AS (${insertRows(settings)} FROM given WHERE status IN ('added', 'replaced') AND (${inherits}) IS NOT TRUE ${inserted}),
      replaced AS (${insertRows(settings, '(former->0)::bigint')} FROM given WHERE ${inherits} ${inserted}),
      placed AS (${insertRecord} SELECT id, 'position', position::text, start_ms + ${renewalMs}
        FROM (TABLE added UNION ALL TABLE replaced) AS job
        WHERE current_setting('transaction_isolation') = 'serializable' ON CONFLICT DO NOTHING)
      SELECT r->>0 AS id, status, r->>1 AS application, nullif(former->>1, r->>14) AS ordering_key,
        CASE WHEN ${inherits} THEN former->>0 END AS position, r->>10 AS route, r->>11 AS priority, r->>7 AS due_ms FROM given`,
    // OFFSET keeps the planner to one index lookup per id.
    find: `SELECT wanted, job.* FROM ${fewTexts('$3')}, LATERAL (
        SELECT ${jobColumns('$2::bigint')} FROM ${messages} AS job WHERE cluster IN ($1, '')
          AND id BETWEEN wanted AND wanted || CASE WHEN wanted LIKE '%~' THEN '~' ELSE '' END OFFSET 0) AS job
      ORDER BY position`,
    withPayloads: `SELECT ${jobColumns('0')}, payload FROM ${messages} AS job WHERE ${named}`,
    cancel: `WITH gone AS (DELETE FROM ${messages} WHERE ${named} AND ($4::int > 0 OR NOT running)
        RETURNING id, application, ordering_key),
      runs AS (${recordCancelledRuns(schema, '$5')}),
      kept AS (${insertRecordRows('$3')} WHERE r->>4 IN (SELECT id FROM gone)
        ON CONFLICT (id, name) DO UPDATE SET value = excluded.value, expires_ms = excluded.expires_ms)
      SELECT * FROM gone`,
    reschedule: `UPDATE ${messages} SET ${rescheduling} WHERE ${named} AND NOT running RETURNING id, ${placeColumns}`,
    beginStep: `${insertRecord} SELECT $1::text, $2::text, '', $3::bigint
      WHERE EXISTS (SELECT FROM ${messages} WHERE id = $1::text) AND ${whileOpen}
      ${lockStep}`,
    // A finished step is only read. The condition on `r` lowers the planner's estimate, as in `fewTexts`.
    beginSteps: `WITH pending AS MATERIALIZED (SELECT r->>0 AS id, r->>1 AS name, (r->2)::bigint AS expires_ms,
          coalesce((SELECT value FROM ${records} WHERE id = r->>0 AND name = r->>1), '') AS value
        FROM jsonb_array_elements($1::text::jsonb) AS r
        WHERE r->>0 = (r->>0) || '' AND EXISTS (SELECT FROM ${messages} WHERE id = r->>0 OFFSET 0)),
      begun AS (${insertRecord} SELECT id, name, value, expires_ms FROM pending WHERE value = '' AND ${briefLockWait}
        ${lockStep})
      SELECT id, name, value, failed FROM begun UNION ALL SELECT id, name, value, NULL FROM pending WHERE value <> ''`,
    // The page is chosen by the sizes of the values, which needs none of them in memory.
    finishedSteps: `SELECT $1::text AS id, page.name, step.*, total FROM (
        SELECT name, total, sum(bytes) OVER (ORDER BY written, name) - bytes AS bytes_before FROM (
          SELECT name, written, bytes, count(*) OVER () AS total FROM (
            SELECT name, written, octet_length(value) AS bytes FROM ${records}
            WHERE id = $1::text AND name LIKE 'step %' OFFSET 0) AS begun
          WHERE bytes > 0 ORDER BY written, name OFFSET $2::int LIMIT $3::int) AS sized) AS page,
        ${record('$1::text', 'page.name')} AS step
      WHERE bytes_before < $4::int`,
    begunSteps: `SELECT name FROM ${records} WHERE id = $1 AND name LIKE 'step %' ORDER BY written`,
    steps: `SELECT * FROM ${records} WHERE id = $1 AND name LIKE 'step %' AND value <> ''
      ORDER BY written DESC LIMIT $2`,
    pauses: `SELECT name FROM ${records} WHERE id = $1 ORDER BY name`,
    resume: `DELETE FROM ${records} WHERE id = $1 AND name = $2 RETURNING name`,
    setSchedule: `INSERT INTO ${schedules} AS old (cluster, ${scheduleColumns}, due_ms)
      SELECT ${clusterSql}, $2, $3, $4, $5::bigint, $6, $5::bigint WHERE ${whileOpen} ON CONFLICT (cluster, key) DO UPDATE
      SET timing = excluded.timing, value = excluded.value, revision = excluded.revision,
        tick_ms = ${nextTick}, due_ms = ${nextTick} RETURNING key`,
    retimeSchedule: `UPDATE ${schedules} SET timing = $3, revision = $5,
      tick_ms = ${retimedTick}, due_ms = ${retimedTick} WHERE cluster = $1 AND key = $2 RETURNING tick_ms`,
    // No claim takes a row with 0, and the statements above keep it.
    pauseSchedule: `UPDATE ${schedules} SET tick_ms = 0, due_ms = 0 WHERE cluster = $1 AND key = $2 RETURNING key`,
    // Without its new `nextMs`, the last run would look as if an unrecorded one had followed it.
    resumeSchedule: `WITH resumed AS (UPDATE ${schedules} SET tick_ms = $4::bigint, due_ms = $4::bigint
        WHERE cluster = $1 AND key = $2 AND timing = $3 AND tick_ms = 0 RETURNING key),
      run AS (UPDATE ${records} SET value = (value::jsonb || jsonb_build_object('nextMs', $4::bigint))::text
        WHERE id = (SELECT ${runRecordId('key')} FROM resumed) AND name = 'latest-run')
      SELECT key FROM resumed`,
    rewriteSchedule: `UPDATE ${schedules} SET value = $4, revision = $5, due_ms = tick_ms
      WHERE cluster = ${clusterSql} COLLATE "C" AND key = $2 AND revision = $3 RETURNING key`,
    removeSchedule: `WITH gone AS (DELETE FROM ${schedules} WHERE cluster = $1 AND key = $2 AND ${whileOpen} RETURNING key),
      runs AS (DELETE FROM ${records} WHERE id = (SELECT ${runRecordId('key')} FROM gone))
      SELECT key FROM gone`,
    schedules: `SELECT ${scheduleColumns} FROM ${schedules} WHERE cluster = $1 AND key BETWEEN $2 AND $3
      AND ($5::text = '' OR key ~* $5::text) ORDER BY key LIMIT $4`,
    claimSchedules: `UPDATE ${schedules} SET due_ms = $3 WHERE cluster = $1 AND key = ANY (ARRAY(
        SELECT key FROM ${schedules} WHERE cluster = $1 AND due_ms > 0 AND due_ms <= $2
        ORDER BY due_ms LIMIT $4 FOR UPDATE SKIP LOCKED)) RETURNING ${scheduleColumns}`,
    // A row that a user's transaction has locked is skipped, and is due again when its claim ends.
    fire: `WITH due AS MATERIALIZED (SELECT r, key, timing FROM jsonb_array_elements($3::text::jsonb) AS r, LATERAL (
          SELECT key, timing FROM ${schedules} WHERE cluster = $1 AND key = r->>15 AND revision = r->>16
            AND tick_ms = (r->17)::bigint FOR UPDATE SKIP LOCKED) AS locked),
      advanced AS (UPDATE ${schedules} AS s SET tick_ms = (r->18)::bigint, due_ms = (r->18)::bigint, value = r->>19
        FROM due WHERE cluster = $1 AND s.key = due.key),
      runs AS (${recordRuns(schema, 'r->20', '(r->18)::bigint')}),
      added AS (${insertRows(settings)} FROM due)
      SELECT count(*) AS count FROM due`,
  }
}

/** Gives the cluster `$2` the schedules, pauses, own ids, event ids and kept jobs of `$1`. Where it has one already, that stays. */
export function moveRecordsSql(schema: string): string {
  return `WITH gone AS (DELETE FROM ${schema}.schedules WHERE cluster = $1 RETURNING *),
    moved AS (INSERT INTO ${schema}.schedules (cluster, key, timing, value, revision, tick_ms, due_ms)
      SELECT $2::text, key, timing, value, revision, tick_ms, tick_ms FROM gone ON CONFLICT DO NOTHING RETURNING key),
    runs AS (DELETE FROM ${schema}.job_records USING gone WHERE id = ${runRecordId('key')}
      RETURNING key, name, job_records.value, expires_ms),
    listed AS (UPDATE ${schema}.job_records SET id = '${listScope}' || $2::text || substr(id, length('${listScope}' || $1::text) + 1)
      WHERE starts_with(id, '${listScope}' || $1::text || ' ')),
    copied AS (INSERT INTO ${schema}.job_records (id, name, value, expires_ms)
      SELECT id, 'latest ' || $2::text, value, expires_ms FROM ${schema}.job_records WHERE name = 'latest ' || $1::text
      UNION ALL
      SELECT ${runRecordId('key', '$2')}, name, value, expires_ms FROM runs JOIN moved USING (key)
      UNION ALL
      SELECT 'event ' || $2::text || substr(id, length('event ' || $1::text) + 1), name, value, expires_ms
        FROM ${schema}.job_records WHERE starts_with(id, 'event ' || $1::text || ' ')
      UNION ALL
      SELECT 'rate ' || $2::text || substr(id, length('rate ' || $1::text) + 1), name, value, expires_ms
        FROM ${schema}.job_records WHERE starts_with(id, 'rate ' || $1::text || ' ')
      UNION ALL
      SELECT 'paused ' || $2::text, name, value, expires_ms FROM ${schema}.job_records WHERE id = 'paused ' || $1::text
      ON CONFLICT DO NOTHING)
    SELECT count(*) AS count FROM gone`
}

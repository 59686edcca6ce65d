/**
 * The statements for the last run of each stored schedule. A cancellation has a record of its own, because an app's
 * transaction may keep it locked, and no tick must wait for that.
 */
import { jobStateSql } from '../job-state.ts'
import { insertRows, type SqlSettings } from './postgres-sql.ts'

/** Every record has an expiry. That of a schedule's run is a year or two after its next tick. */
const yearMs = 31_622_400_000

const overwriting =
  'ON CONFLICT (id, name) DO UPDATE SET value = excluded.value, expires_ms = excluded.expires_ms'

export function runRecordId(key: string, cluster = '$1'): string {
  return `('schedule ' || ${cluster}::text || ' ' || (${key}))`
}

/** Records the jobs `r` of the table `due`. The expiry is rounded, so that most ticks change no index. */
export function recordRuns(schema: string, plannedMs: string, nextMs: string): string {
  return `${insertInto(schema)} SELECT ${runRecordId('key')}, 'latest-run',
      json_build_object('messageId', r->>0, 'plannedMs', ${plannedMs}, 'nextMs', ${nextMs}, 'timing', timing)::text,
      (${nextMs} / ${yearMs} + 2) * ${yearMs} FROM due ${overwriting}`
}

/** Records the cancellation of the jobs in the table `gone`. @param ends a JSON array of `RunEnd` */
export function recordCancelledRuns(schema: string, ends: string): string {
  return `${insertInto(schema)} SELECT id, 'latest-cancel', (e - 'key')::text, expires_ms
    FROM ${runsOf(schema, ends, 'LIMIT 1')} WHERE e->>'messageId' IN (SELECT id FROM gone) ${overwriting}`
}

export function scheduleRunSql(
  settings: SqlSettings,
): Record<'startRun' | 'endRuns' | 'lastRuns', string> {
  const { schema } = settings
  const record = (name: string): string =>
    `LATERAL (SELECT value::jsonb FROM ${schema}.job_records
      WHERE id = ${runRecordId('key')} AND name = '${name}' LIMIT 1)`
  const isTheJob = `cluster IN ($1, '') AND id = run.value->>'messageId'`
  return {
    // A paused schedule has no next tick, from which the record's expiry could count.
    startRun: `WITH due AS MATERIALIZED (SELECT $3::text::jsonb->0 AS r, key, timing, tick_ms FROM ${schema}.schedules
        WHERE cluster = $1 AND key = $4 FOR KEY SHARE),
      added AS (${insertRows(settings)} FROM due)
      ${recordRuns(schema, 'r->5', 'greatest(tick_ms, (r->5)::bigint)')} RETURNING id`,
    // A locked record is being replaced by a later run, or deleted.
    endRuns: `${insertInto(schema)} SELECT id, name,
        (value::jsonb - 'errorCode' - 'finishedMs' || e - 'key')::text, expires_ms
      FROM ${runsOf(schema, '$2', 'FOR UPDATE SKIP LOCKED')}
      WHERE value::jsonb->>'state' IS DISTINCT FROM 'completed' ${overwriting}`,
    // The condition on the key lowers the planner's estimate, which would turn on JIT compilation.
    lastRuns: `SELECT key, coalesce(
        run.value - 'errorCode' - 'finishedMs' - 'durationMs' || coalesce(
          (SELECT jsonb_build_object('state', ${jobStateSql('$2::bigint')}) FROM ${schema}.messages WHERE ${isTheJob} LIMIT 1),
          cancel.value,
          (SELECT jsonb_build_object('state', 'dead', 'finishedMs', died_ms, 'errorCode', reason) FROM ${schema}.dead_letters
            WHERE coalesce(run.value->>'state', 'unknown') = 'unknown' AND ${isTheJob} LIMIT 1)),
        run.value)::text AS run
      FROM jsonb_array_elements_text($3::text::jsonb) AS key CROSS JOIN ${record('latest-run')} AS run
      LEFT JOIN ${record('latest-cancel')} AS cancel ON cancel.value->'messageId' = run.value->'messageId'
      WHERE key || '' = key`,
  }
}

function insertInto(schema: string): string {
  return `INSERT INTO ${schema}.job_records (id, name, value, expires_ms)`
}

/** Joins each end `e` with its schedule's record, unless a later run has taken its place. */
function runsOf(schema: string, ends: string, clause: string): string {
  return `jsonb_array_elements(${ends}::text::jsonb) AS ends (e), LATERAL (
    SELECT id, name, value, expires_ms FROM ${schema}.job_records WHERE id = ${runRecordId("e->>'key'")} AND name = 'latest-run'
      AND strpos(value, (e->'messageId')::text) > 0 ${clause}) AS run`
}

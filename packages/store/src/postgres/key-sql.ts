/** The statements that keep the jobs of an ordering key in order. In each, `$1` is the cluster. */
import { briefLockWait, isParked, parkedMs, placeColumns } from './postgres-sql.ts'

export interface KeySql {
  readonly park: string
  readonly advance: string
  readonly recover: string
  /** Fails while an open transaction is deleting the first job of a key. */
  readonly awaitFirst: string
}

/** All fragments below refer to the `application` and `ordering_key` of a row named `job`. */
const sameApplication = 'cluster = $1 AND application = job.application'
const sameKey = `${sameApplication} AND ordering_key = job.ordering_key`

export function keySql(schema: string): KeySql {
  const messages = `${schema}.messages`
  // With `=`, the primary key would also be in the wanted order, and a table that was analyzed while it was nearly
  // empty would be scanned along it.
  const fromFirst = `FROM ${messages} WHERE ${sameApplication} AND ordering_key <= job.ordering_key
    AND (ordering_key, position) >= (job.ordering_key, 0) ORDER BY ordering_key, position LIMIT 1`
  const first = `(SELECT position ${fromFirst})`
  const anyRuns = (condition: string): string =>
    `(SELECT true FROM ${messages} WHERE ${sameKey} AND ${condition} LIMIT 1) IS NOT NULL`
  const runsElsewhere = 'running AND position <> ALL ($3::text::bigint[])'
  const givenKeys = `(SELECT DISTINCT r->>0 AS application, r->>1 AS ordering_key
    FROM jsonb_array_elements($2::text::jsonb) AS r) AS job`
  const wake = `UPDATE ${messages} AS job SET due_ms = 0, parked = false`

  // Also parks the key's other ready jobs, so that claims need not skip them one by one.
  const park = `WITH blocked AS MATERIALIZED (
      SELECT job.*, CASE WHEN NOT is_behind THEN (SELECT CASE WHEN NOT running THEN ARRAY[nullif(xmax::text, '0'),
            CASE WHEN claimed = 'failed' THEN id || ' ' || attempts END] END
          ${fromFirst}) END AS head
      FROM (SELECT position, id, $2::text AS application, ordering_key, running,
          position > min(position) OVER (PARTITION BY ordering_key) AS is_behind
        FROM ${messages} WHERE position = ANY ((SELECT $3::text::bigint[])::bigint[]) AND (running OR parked)) AS job
      WHERE is_behind OR NOT running OR position > ${first} OR ${anyRuns(runsElsewhere)}),
    free AS MATERIALIZED (SELECT position FROM ${messages} WHERE position = ANY (ARRAY(SELECT position FROM blocked))
      FOR NO KEY UPDATE SKIP LOCKED),
    parked AS (UPDATE ${messages} SET attempts = attempts - running::int, running = false,
        due_ms = greatest($4::bigint + ${parkedMs.min}, least(expires_ms, $4::bigint + ${parkedMs.max})),
        parked = true, run_at_ms = coalesce(run_at_ms, accepted_ms)
      WHERE position = ANY (ARRAY(SELECT position FROM free) || ARRAY(
        SELECT later.position
        FROM (SELECT application, ordering_key, min(position) AS first FROM blocked GROUP BY 1, 2) AS job, LATERAL (
          SELECT position FROM ${messages} WHERE ${sameKey} AND position > first AND due_ms = 0 AND NOT running
          LIMIT 10000 FOR UPDATE SKIP LOCKED) AS later)))
    SELECT id, application, ordering_key, head[1] AS changing, head[2] AS failed,
      CASE WHEN position NOT IN (SELECT position FROM free) THEN position END AS locked
    FROM blocked`
  return {
    park,
    advance: `${wake} WHERE parked AND position = ANY (ARRAY(SELECT ${first} FROM ${givenKeys}))
      AND NOT ${anyRuns('running')} RETURNING ${placeColumns}`,
    awaitFirst: `SELECT position FROM ${messages} WHERE position = ANY (ARRAY(SELECT ${first} FROM ${givenKeys}))
      AND NOT running AND ${briefLockWait} FOR KEY SHARE`,
    recover: `${wake} WHERE position = ANY (ARRAY(
      SELECT position FROM ${messages} WHERE parked AND position = ANY (ARRAY(SELECT ${first}
        FROM (SELECT DISTINCT application, ordering_key FROM ${messages} WHERE cluster = $1 AND ${isParked}) AS job
        WHERE NOT ${anyRuns('running')}))
      FOR NO KEY UPDATE SKIP LOCKED)) RETURNING ${placeColumns}`,
  }
}

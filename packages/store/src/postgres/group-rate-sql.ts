/**
 * What the statements of groups add for `groupRate`, which a job has in `group_rate` as `{max, perMs}`.
 *
 * A count is one row of `job_records`, whose name is the period. Its value is `[granted, [[untilMs, starts], …]]`: how many
 * starts the last write has allowed, and until when the recent ones count, by the server's clock.
 */

/** The starts in one such part of a period share an entry, which bounds the size of a count. */
const partsPerPeriod = 32

/** A pause is an entry with more starts than any rate allows. */
const pauseStarts = 1_000_000

/** A claimed job reserves a start until it is counted. Otherwise a later job on a faster node would take that. */
export const isUncountedSql = 'cardinality(group_rate) = 2'

const beganMs = '(SELECT (extract(epoch FROM statement_timestamp()) * 1000)::bigint)'
/** Later than `beganMs` if the statement has waited for the count's lock. */
const writtenMs = 'ceil(extract(epoch FROM clock_timestamp()) * 1000)::bigint'

function countId(application: string, key: string): string {
  return `concat_ws(' ', 'rate', $1::text, ${application}, ${key})`
}

const countOfJob = countId('job.application', 'job.group_key')

/** The last condition is always true, but keeps the planner's estimate too low for JIT compilation. */
function entriesOf(value: string): string {
  return `SELECT (entry->>0)::bigint AS until_ms, (entry->>1)::bigint AS starts
    FROM jsonb_array_elements(${value}::jsonb->1) AS entry WHERE (entry->>0)::bigint > ${beganMs} AND entry || '[]' = entry`
}

/**
 * Adds an entry to the count of each row of `wanted`, which has `id` and `per_ms`. A conflict reads the newest version of
 * a count, so racing nodes see each other's starts. The order prevents deadlocks.
 *
 * @param starts may read `used`, the sum of the entries so far
 */
function addEntries(schema: string, starts: string, forMs: string): string {
  // The expiry is rounded, so that most writes leave its index alone.
  const next = (value: string): string => `WITH recent AS (${entriesOf(value)}),
      added AS (SELECT ${starts} AS starts FROM (SELECT coalesce(sum(starts), 0) AS used FROM recent) AS total)
    SELECT jsonb_build_array((SELECT starts FROM added), coalesce(jsonb_agg(ARRAY[until_ms, starts]), '[]'))::text,
      (coalesce(max(until_ms), 0) / 60000 + 2) * 60000
    FROM (SELECT max(until_ms) AS until_ms, sum(starts)::bigint AS starts
      FROM (TABLE recent UNION ALL SELECT ${writtenMs} + ${forMs}, starts FROM added WHERE starts > 0) AS entries
      GROUP BY until_ms / (wanted.per_ms / ${partsPerPeriod} + 1)) AS merged`
  return `INSERT INTO ${schema}.job_records AS known (id, name, value, expires_ms)
    SELECT id, per_ms::text, next.* FROM wanted, LATERAL (${next("'[]'")}) AS next ORDER BY 1, 2
    ON CONFLICT (id, name) DO UPDATE SET (value, expires_ms) = (SELECT next.*
      FROM wanted, LATERAL (${next('known.value')}) AS next WHERE id = excluded.id AND per_ms::text = excluded.name)
    RETURNING id, name::int AS per_ms, (value::jsonb->>0)::int AS granted`
}

/**
 * The CTEs that count the starts of the `claimed` jobs which are not `crowded`. They add `beyond`, with all that must wait.
 * Each job is judged by its own `max`, and none starts after one that must wait.
 *
 * @param ahead how many waiting jobs come before `job` in its group
 */
export function countStartsSql(schema: string, ahead: string): string {
  const messages = `${schema}.messages`
  const inOrder = 'OVER (PARTITION BY count_id, per_ms ORDER BY rank)'
  const fitting = '(SELECT count(*) FROM unnest(wanted.rooms) AS room WHERE room >= used)'
  return `rated AS MATERIALIZED (SELECT *, row_number() ${inOrder} AS nth FROM (
        SELECT job.*, reserved, ${countOfJob} AS count_id, group_rate[2] AS per_ms FROM claimed AS job JOIN busy USING (group_key)
        WHERE group_rate IS NOT NULL AND position NOT IN (SELECT position FROM crowded)) AS job),
      wanted AS MATERIALIZED (SELECT count_id AS id, per_ms, array_agg(room) AS rooms FROM (
        SELECT count_id, per_ms, min(group_rate[1] - nth - reserved - (${ahead})) ${inOrder} AS room FROM rated AS job) AS jobs
        GROUP BY 1, 2),
      counts AS (${addEntries(schema, fitting, 'wanted.per_ms')}),
      beyond AS MATERIALIZED (TABLE crowded UNION ALL SELECT * FROM claimed WHERE position IN (
        SELECT position FROM rated JOIN counts ON (counts.id, counts.per_ms) = (count_id, rated.per_ms) WHERE nth > granted)),
      marked AS (UPDATE ${messages} SET group_rate[3] = 1 WHERE position = ANY (ARRAY(SELECT position FROM ${messages}
        WHERE position = ANY (ARRAY(SELECT position FROM rated EXCEPT SELECT position FROM beyond)) FOR NO KEY UPDATE SKIP LOCKED)))`
}

/**
 * Selects what the rate of `head`, a job of the group of `job`, has left: `unspent`, which is null without a rate, and
 * `wait_ms` and `paused` if that is nothing.
 *
 * @param running the running jobs of the group
 */
export function allowanceSql(schema: string, running: string): string {
  const value = `(SELECT value FROM ${schema}.job_records WHERE id = ${countOfJob} AND name = head.group_rate[2]::text)`
  return `SELECT head.group_rate[1] - coalesce(sum(starts), 0)::bigint
        - CASE WHEN head.group_rate IS NOT NULL THEN (SELECT count(*) FROM ${running} AND ${isUncountedSql}) END AS unspent,
      max(until_ms) FILTER (WHERE since >= head.group_rate[1]) - ${beganMs} AS wait_ms,
      max(1) FILTER (WHERE starts >= ${pauseStarts}) AS paused
    FROM (SELECT *, sum(starts) OVER (ORDER BY until_ms DESC) AS since
      FROM (${entriesOf(value)} AND head.group_rate IS NOT NULL) AS recent) AS entries`
}

/** `$2`, `$3`: the application and the group. `$4`: the period. `$5`: the length of the pause. */
export function pauseSql(schema: string): string {
  return `WITH wanted AS MATERIALIZED (SELECT ${countId('$2::text', '$3::text')} AS id, $4::int AS per_ms)
    ${addEntries(schema, String(pauseStarts), '$5::bigint')}`
}

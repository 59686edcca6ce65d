import { placeSql } from './online-indexes.ts'
import {
  deleteAcked,
  fastCompression,
  inIndexOrder,
  ready,
  type SqlSettings,
} from './postgres-sql.ts'

/**
 * Reads the first ready jobs of the queue that `$1` to `$3` name. The condition on `scan` is always true, but makes the
 * server expect one scan instead of 100, which would turn on JIT compilation beside a large backlog.
 */
function firstJobs(schema: string, scans: string, limit: string, locking = ''): string {
  return `SELECT job.* FROM jsonb_array_elements(${scans}::text::jsonb) AS scan, LATERAL (
      SELECT position, octet_length(payload) AS bytes FROM ${schema}.messages, ${inIndexOrder}
      WHERE ${ready} AND application = $2 AND route = $3
        AND priority BETWEEN (scan->1)::int AND (scan->0)::int AND ${placeSql} >= (scan->2)::bigint
      ORDER BY priority DESC, ${placeSql} ${limit} ${locking}) AS job
    WHERE scan || '[]' = scan ${limit}`
}

/**
 * Inserts one job as claimed, or as ready if it would overtake another (benchmark `postgres-sparse-jobs`).
 *
 * `$1` to `$3`: the cluster, application and route. `$4`: the scans of `QueueCursor`, down to the job's priority.
 * `$5` to `$10`: the job. `$11`: the end of the lease. `$12`: the column `claimed`.
 */
export function insertClaimedSql(settings: SqlSettings): string {
  const { schema } = settings
  return `INSERT INTO ${schema}.messages (cluster, application, route, id, envelope, payload, accepted_ms, expires_ms,
      priority, due_ms, attempts, running, claimed)
    SELECT ${settings.clusterSql}, $2::text, $3::text, $5::text, $6::text, $7::bytea, $8::bigint, $9::bigint,
      $10::int, $11::bigint * starts::int, starts::int, starts, CASE WHEN starts THEN $12::text END
    FROM (SELECT count(*) = 0 AS starts FROM (${firstJobs(schema, '$4', 'LIMIT 1')}) AS ahead) AS queue
    WHERE ${fastCompression(settings)}
    RETURNING position, attempts`
}

/**
 * Claims the first jobs of a queue, and deletes finished ones.
 *
 * `$1` to `$3`: the cluster, application and route. `$4`, `$5`: the most jobs and bytes. `$6`: the end of the lease.
 * `$7`: 1 for an attempt. `$8`: the scans of `QueueCursor`. `$9`, `$10`: the acks. `$11`: the claimant.
 *
 * A job behind another of its ordering key never counts as running, so that it can always be replaced or cancelled.
 */
export function claimSql({ schema, hasRates }: SqlSettings): string {
  const messages = `${schema}.messages`
  // The subqueries hide the limit, so that the server keeps one plan.
  return `WITH oldest AS (${firstJobs(schema, '$8', 'LIMIT (SELECT $4::bigint)', 'FOR UPDATE SKIP LOCKED')}),
    taken AS (UPDATE ${messages} AS job SET due_ms = $6, (attempts, running, parked, claimed) = (
        SELECT job.attempts + starts::int, job.running OR starts, $7::int > 0 AND NOT starts,
          CASE WHEN NOT starts THEN job.claimed
            ELSE concat(job.attempts + 1, $11::text, CASE WHEN job.claimed = 'failed' THEN ' (failed)' END) END
        FROM (SELECT $7::int > 0 AND (job.ordering_key IS NULL OR job.position <= (
          SELECT position FROM ${messages} WHERE cluster = $1 AND application = $2 AND ordering_key <= job.ordering_key
            AND (ordering_key, position) >= (job.ordering_key, 0) ORDER BY ordering_key, position LIMIT 1)
        ) AS starts OFFSET 0) AS checked)
      WHERE position = ANY (ARRAY(SELECT position
        FROM (SELECT *, sum(bytes) OVER (ROWS UNBOUNDED PRECEDING) AS total FROM oldest) AS sums
        WHERE total = bytes OR total <= $5))
      RETURNING position, id, envelope, payload, accepted_ms, expires_ms, attempts, failures, run_at_ms, ordering_key, priority,
        CASE WHEN parked THEN 'parked' WHEN claimed LIKE '% (failed)' THEN 'failed' END AS mark, turn, group_key
        ${hasRates ? ', group_rate[2] AS rate_ms' : ''}),
    gone AS (${deleteAcked(schema, '$9', '$10')} AND due_ms <> 0 AND ordering_key IS NULL RETURNING position)
    SELECT * FROM taken
      FULL JOIN (SELECT string_agg(position::text, ',') AS acked FROM gone HAVING count(*) > 0) AS acks ON false`
}

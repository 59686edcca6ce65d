import { deleteAcked, inIndexOrder, placeIn, ready, type SchemaFeatures } from './postgres-sql.ts'

/**
 * Claims the first jobs of a queue, and deletes finished ones.
 *
 * `$1` to `$3`: the cluster, application and route. `$4`, `$5`: the most jobs and bytes. `$6`: the end of the lease.
 * `$7`: 1 for an attempt. `$8`: the scans of `QueueCursor`. `$9`, `$10`: the acks. `$11`: the claimant.
 *
 * A job behind another of its ordering key never counts as running, so that it can always be replaced or cancelled.
 */
export function claimSql(schema: string, features: SchemaFeatures): string {
  const [{ hasWorkers, hasTurns }, place] = [features, placeIn(features)]
  const messages = `${schema}.messages`
  const lastClaim = `, CASE WHEN NOT starts THEN job.claimed
    ELSE concat(job.attempts + 1, $11::text, CASE WHEN job.claimed = 'failed' THEN ' (failed)' END) END`
  // The subqueries hide the limit, so that the server keeps one plan. The condition on `scan` is always true, but makes
  // it expect one scan instead of 100, which would turn on JIT compilation beside a large backlog.
  return `WITH oldest AS (SELECT job.* FROM jsonb_array_elements($8::text::jsonb) AS scan, LATERAL (
        SELECT position, octet_length(payload) AS bytes FROM ${messages}, ${inIndexOrder}
        WHERE ${ready} AND application = $2 AND route = $3
          AND priority BETWEEN (scan->1)::int AND (scan->0)::int AND ${place} >= (scan->2)::bigint
        ORDER BY priority DESC, ${place} LIMIT (SELECT $4::bigint) FOR UPDATE SKIP LOCKED) AS job
      WHERE scan || '[]' = scan LIMIT (SELECT $4::bigint)),
    taken AS (UPDATE ${messages} AS job SET due_ms = $6, (attempts, running, parked ${hasWorkers ? ', claimed' : ''}) = (
        SELECT job.attempts + starts::int, job.running OR starts, $7::int > 0 AND NOT starts ${hasWorkers ? lastClaim : ''}
        FROM (SELECT $7::int > 0 AND (job.ordering_key IS NULL OR job.position <= (
          SELECT position FROM ${messages} WHERE cluster = $1 AND application = $2 AND ordering_key <= job.ordering_key
            AND (ordering_key, position) >= (job.ordering_key, 0) ORDER BY ordering_key, position LIMIT 1)
        ) AS starts OFFSET 0) AS checked)
      WHERE position = ANY (ARRAY(SELECT position
        FROM (SELECT *, sum(bytes) OVER (ROWS UNBOUNDED PRECEDING) AS total FROM oldest) AS sums
        WHERE total = bytes OR total <= $5))
      RETURNING position, id, envelope, payload, accepted_ms, expires_ms, attempts, failures, run_at_ms, ordering_key, priority,
        CASE WHEN parked THEN 'parked' ${hasWorkers ? "WHEN claimed LIKE '% (failed)' THEN 'failed'" : ''} END AS mark
        ${hasTurns ? ', turn' : ''}),
    gone AS (${deleteAcked(schema, '$9', '$10')} AND due_ms <> 0 AND ordering_key IS NULL RETURNING position)
    SELECT * FROM taken
      FULL JOIN (SELECT string_agg(position::text, ',') AS acked FROM gone HAVING count(*) > 0) AS acks ON false`
}

/** The two forms of a poll. `$1` is the cluster, and both look for due times between `$2` and `$3`. */
import { groupStageSql, groupStages, placeSql } from './online-indexes.ts'
import { expiring, inIndexOrder, ready, readyByPosition } from './postgres-sql.ts'
import { planGenerationSql } from './prepared-statements.ts'

/** A sweep reads this many priorities of each queue. */
export const prioritiesMax = 64

export type PollSql = Readonly<Record<'sweep' | 'step', string>>

export function pollSql(schema: string): PollSql {
  const messages = `${schema}.messages`
  const isLarge = `pg_relation_size('${messages}') > 2000000`
  const sequence = `pg_get_serial_sequence('${messages}', 'position')`
  const first = (column: string, condition: string): string =>
    `(SELECT ${column} FROM ${messages} WHERE ${condition} ORDER BY ${column} LIMIT 1)`
  const dueSoon = 'cluster = $1 AND due_ms > 0 AND due_ms BETWEEN $2::bigint AND $3::bigint'
  // These come with each poll, so that an idle node needs no further statement.
  const pausesAndTick = `,
    (SELECT string_agg(name, ',') FROM (SELECT name FROM ${schema}.job_records, ${inIndexOrder}
      WHERE id = 'paused ' || $1::text ORDER BY name) AS paused) AS pauses,
    (SELECT due_ms FROM ${schema}.schedules, ${inIndexOrder} WHERE cluster = $1 AND due_ms > 0 ORDER BY due_ms LIMIT 1) AS tick`
  const blocked = `, (SELECT group_key FROM ${messages}, ${inIndexOrder} WHERE cluster = $1 AND group_key IS NOT NULL
    AND ${groupStageSql} = ${groupStages.blocked} ORDER BY application, group_key LIMIT 1) AS blocked`
  // Without `inIndexOrder`, the cached plan of `soon` looks costly beside a backlog, so the server plans each poll anew.
  const state = (rows: string, alsoDue: string): string => `soon AS MATERIALIZED (
      SELECT position, due_ms FROM ${messages}, ${inIndexOrder} WHERE ${dueSoon} ORDER BY due_ms LIMIT 100),
    state AS MATERIALIZED (SELECT
      CASE WHEN has_sequence_privilege(${sequence}, 'SELECT, USAGE') THEN pg_sequence_last_value(${sequence}::regclass)
        ELSE (SELECT max(position) FROM ${rows}) END AS newest,
      least((SELECT min(due_ms) FROM soon), ${first('due_ms', "cluster = '' AND due_ms > 0")}, ${alsoDue},
        ${first('expires_ms', `${expiring} AND expires_ms BETWEEN $2::bigint AND $3::bigint`)}) AS due,
      (SELECT string_agg(position::text, ',') FROM soon) AS soon,
      date_part('epoch', clock_timestamp())::text AS clock,
      ${planGenerationSql(messages)} AS plans ${pausesAndTick} ${blocked})`
  const head = (after: string, rank = '1'): string => `(
    SELECT application, route, priority, ${placeSql} AS position, id, ${rank} AS rank FROM ${messages}, ${inIndexOrder}
    WHERE ${ready} ${after} ORDER BY application, route, priority DESC, ${placeSql} LIMIT 1)`
  const sameApplication = 'AND application = heads.application'
  const nextPriority = `AND route = heads.route AND priority < heads.priority AND heads.rank < ${prioritiesMax}`
  const recent = `SELECT cluster, application, route, priority, position, ${placeSql} AS place, due_ms FROM ${messages}`
  return {
    // A loose index scan, which reads one job per queue and priority. Counting them makes the time cover all of it.
    sweep: `WITH RECURSIVE heads AS (${head('')} UNION ALL SELECT later.* FROM heads, LATERAL (
          ${head(`${sameApplication} ${nextPriority}`, 'heads.rank + 1')}
          UNION ALL ${head(`${sameApplication} AND route > heads.route`)}
          UNION ALL ${head('AND application > heads.application')} LIMIT 1) AS later),
        ${state(messages, 'NULL')}
      SELECT *, CASE WHEN ${isLarge} AND (SELECT count(*) FROM heads) >= 0
        THEN date_part('epoch', clock_timestamp() - statement_timestamp()) * 1000 END AS walk_ms
      FROM state LEFT JOIN heads ON true`,
    // $4: the hints. $5: the tail. $6: the jobs that were about to become due, which any node may have made ready.
    // The upper bound of the positions makes the planner expect few rows, and so use the primary key.
    step: `WITH recent AS MATERIALIZED (
          ${recent} WHERE position BETWEEN (SELECT $5::bigint) AND (SELECT ${Number.MAX_SAFE_INTEGER})
          UNION ALL ${recent} WHERE position = ANY ($6::text::bigint[])),
        ${state('recent', '(SELECT min(due_ms) FROM recent WHERE cluster = $1 AND due_ms > 0)')}
      SELECT * FROM state LEFT JOIN (
        SELECT application, route, priority, min(place) AS position FROM recent
        WHERE cluster = $1 AND due_ms = 0 GROUP BY 1, 2, 3
        UNION ALL SELECT application, route, priority, head.place
        FROM jsonb_to_recordset($4::text::jsonb) AS hint (application text, route text, priority int, position bigint),
          LATERAL (SELECT ${placeSql} AS place FROM ${messages}, ${inIndexOrder} WHERE ${readyByPosition}
            AND (application, route, priority) = (hint.application, hint.route, hint.priority)
            AND ${placeSql} >= hint.position ORDER BY cluster, ${placeSql} LIMIT 1) AS head) AS heads ON true`,
  }
}

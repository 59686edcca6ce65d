/** The statements of `QueueCursor`. In each, `$1` is the cluster. */
import {
  expiring,
  inIndexOrder,
  insertNotice,
  noticeName,
  pausesAndTick,
  ready,
  readyByPosition,
  walkMs,
} from './postgres-sql.ts'
import { gapMin, rangesMax } from './ready-ranges.ts'

export interface CursorSql {
  readonly sweep: string
  readonly step: string
  /** Makes an UPDATE of messages write a notice too. It must return `placeColumns`. */
  withNotice(update: string): string
}

export function cursorSql(schema: string): CursorSql {
  const [messages, records] = [`${schema}.messages`, `${schema}.job_records`]
  const noticeId = "'requeued ' || $1::text"
  const sequence = `pg_get_serial_sequence('${messages}', 'position')`
  const first = (column: string, condition: string): string =>
    `(SELECT ${column} FROM ${messages} WHERE ${condition} ORDER BY ${column} LIMIT 1)`
  const soon = 'BETWEEN $2::bigint AND $3::bigint'
  // A snapshot omits the open transactions from its xmax on, and `age` counts those. That must follow the read
  // of the sequence, so that every position up to there belongs to a transaction that the caller learns of.
  const state = (newest: string): string => `SELECT
    CASE WHEN has_sequence_privilege(${sequence}, 'SELECT, USAGE')
      THEN pg_sequence_last_value(${sequence}::regclass) END AS sequence,
    txid_current_snapshot()::text AS snapshot,
    age((txid_snapshot_xmax(txid_current_snapshot()) % 4294967296)::text::xid) AS unlisted,
    ${newest} AS newest,
    least(${first('due_ms', `cluster = $1 AND due_ms > 0 AND due_ms ${soon}`)},
      ${first('due_ms', "cluster = '' AND due_ms > 0")},
      ${first('expires_ms', `${expiring} AND expires_ms ${soon}`)}) AS due
    ${pausesAndTick(schema)}`
  const head = (after: string): string => `(SELECT application, route, priority, position
    FROM ${messages}, ${inIndexOrder} WHERE ${ready} ${after}
    ORDER BY application, route, priority DESC, position LIMIT 1)`
  // A range shrinks at both ends, because each job that waits for its ordering key leaves a dead entry at the far one.
  const endOf = (
    queue: string,
    condition: string,
    direction: 'ASC' | 'DESC',
  ): string => `(SELECT position
    FROM ${messages}, ${inIndexOrder} WHERE ${readyByPosition} AND application = ${queue}.application
      AND route = ${queue}.route AND priority = ${queue}.priority AND ${condition}
    ORDER BY cluster ${direction}, position ${direction} LIMIT 1)`
  const inKnown = 'position BETWEEN known.first AND known.last'
  const changed = `SELECT cluster, application, route, priority, position, due_ms, expires_ms FROM ${messages}`
  return {
    // A loose index scan, which reads one row per queue and priority.
    sweep: `WITH RECURSIVE heads AS (${head('')} UNION ALL SELECT later.* FROM heads, LATERAL (
          ${head('AND application = heads.application AND route = heads.route AND priority < heads.priority')}
          UNION ALL ${head('AND application = heads.application AND route > heads.route')}
          UNION ALL ${head('AND application > heads.application')} LIMIT 1) AS later),
        state AS MATERIALIZED (${state(`CASE WHEN NOT has_sequence_privilege(${sequence}, 'SELECT, USAGE')
          THEN (SELECT max(position) FROM ${messages}) END`)})
      SELECT *, ${walkMs(schema)} AS walk_ms
      FROM state LEFT JOIN (SELECT *, ${endOf('heads', 'true', 'DESC')} AS last
        FROM heads LIMIT ${rangesMax + 1}) AS found ON true`,
    // $4: the known ranges. $5: the tail. $6: the transactions that were open. $7: the first that had not begun.
    // The upper bound of the positions makes the planner expect few rows, and so use the primary key.
    step: `WITH ended AS MATERIALIZED (SELECT r->>0 AS xid, (r->1)::bigint AS tail
          FROM jsonb_array_elements($6::text::jsonb) AS r
          WHERE txid_visible_in_snapshot((r->0)::bigint, txid_current_snapshot())),
        notices AS (SELECT value FROM ${records} WHERE id = ${noticeId} AND name >= ${noticeName('$7::bigint')}
          UNION ALL SELECT (SELECT value FROM ${records} WHERE id = ${noticeId} AND name = ${noticeName('xid')})
          FROM ended),
        changed AS MATERIALIZED (
          ${changed} WHERE position BETWEEN (SELECT least($5::bigint, min(tail)) FROM ended)
            AND (SELECT ${Number.MAX_SAFE_INTEGER})
          UNION ALL ${changed}
          WHERE position = ANY (ARRAY(SELECT unnest(string_to_array(value, ','))::bigint FROM notices))),
        state AS MATERIALIZED (${state('(SELECT max(position) FROM changed)')},
          (SELECT min(coalesce(nullif(due_ms, 0), expires_ms)) FROM changed WHERE cluster = $1) AS changed_due)
      SELECT * FROM state LEFT JOIN (
        SELECT application, route, priority, min(position) AS position, max(position) AS last FROM changed
        WHERE cluster = $1 AND due_ms = 0 GROUP BY 1, 2, 3, position / ${gapMin}
        UNION ALL SELECT application, route, priority, head.position, ${endOf('known', inKnown, 'DESC')}
        FROM jsonb_to_recordset($4::text::jsonb)
            AS known (application text, route text, priority int, first bigint, last bigint),
          LATERAL ${endOf('known', inKnown, 'ASC')} AS head) AS found ON true`,
    withNotice: (update) => `WITH changed AS (${update}),
      notice AS (${insertNotice(schema, '$1')})
      SELECT * FROM changed`,
  }
}

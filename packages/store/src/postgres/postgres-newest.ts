/** Reads the newest jobs and dead letters of a PostgreSQL store. In each statement, `$1` is the cluster. */
import type { NewestRows } from '@nodosum/kernel'
import { jobStateSql } from '../job-state.ts'
import { postgresHint, postgresHintValues } from '../list-hint.ts'
import { deadLetterOf, newestJobs } from '../message-rows.ts'
import type { PostgresConnection } from './postgres-connection.ts'
import {
  deadLetterColumns,
  deadOfApplication,
  inIndexOrder,
  jobColumns,
  ready,
  readyByPosition,
  unplanned,
  unreadyRows,
} from './postgres-sql.ts'

type States = Parameters<NewestRows['jobs']>[0]['states']

const own = "cluster IN ($1, '')"
const ofApplication = '($3::text IS NULL OR application = $3::text)'
const state = jobStateSql('$2::bigint')
const isBefore = 'position < (SELECT $5::bigint)'
/** The planner cannot see this limit, and so does not count on finding the rows early in a scan of the table. */
const scanLimit = 'LIMIT (SELECT $4::int)'

export function postgresNewest(
  connection: PostgresConnection,
  schema: string,
  cluster: string,
): NewestRows {
  const messages = `${schema}.messages`
  return {
    jobs: ({ nowMs, application = null, states, payloadBytesMax = null, hint }, page) =>
      newestJobs(page, (source, tailRows) => {
        const found =
          source === 'tail' ? tailSql(messages, states, tailRows) : indexesSql(messages, states)
        return connection.run(pageSql(messages, found), [
          ...[cluster, nowMs, application, page.scanMax, page.before, page.limit],
          ...postgresHintValues(hint),
          payloadBytesMax,
        ])
      }),
    deadLetters: async ({ application = null, hint }, { before, limit }) => {
      const order = 'ORDER BY died_ms DESC, position DESC'
      const wanted = [cluster, Number(application === null), application]
      const rows = await connection.run(
        `SELECT ${deadLetterColumns} FROM ${schema}.dead_letters WHERE position = ANY (ARRAY(
          SELECT position FROM ${schema}.dead_letters, ${inIndexOrder}
          WHERE ${unplanned(own)} AND ($2::int = 1 OR ${deadOfApplication('$3')})
            AND (died_ms, position) < ((SELECT $4::bigint), (SELECT $5::bigint)) AND ${postgresHint('died_ms')} ${order} LIMIT $6::int))
        ${order}`,
        [...wanted, before.diedMs, before.position, limit, ...postgresHintValues(hint)],
      )
      return rows.map(deadLetterOf)
    },
  }
}

/** @param found yields the positions of the jobs to examine, highest first */
function pageSql(messages: string, found: string): string {
  return `WITH found AS MATERIALIZED (${found})
    SELECT ${jobColumns('$2::bigint')}, (SELECT count(*) FROM found) AS scanned,
      CASE WHEN octet_length(payload) <= $12::int THEN payload END AS payload
    FROM ${messages} WHERE position = ANY (ARRAY(TABLE found))
      AND (position = (SELECT min(position) FROM found) OR ${postgresHint('accepted_ms')})
    ORDER BY position DESC LIMIT $6::int`
}

function isIn(states: States): string {
  return `${state} IN ('${states.join("', '")}')`
}

function tailSql(messages: string, states: States, tailRows: number): string {
  return `SELECT position FROM (
      SELECT position, ${own} AND ${ofApplication} AND ${isIn(states)} AS is_wanted FROM ${messages}
      WHERE ${isBefore} ORDER BY position DESC LIMIT (SELECT ${tailRows})) AS tail
    WHERE is_wanted ORDER BY position DESC ${scanLimit}`
}

function indexesSql(messages: string, states: States): string {
  // With a plain position, the planner may walk the primary key. `NOT running` lets it use the index by application.
  const parts = states.flatMap((one) =>
    unreadyRows[one].map(
      (condition) => `(SELECT position FROM ${messages}
        WHERE ${own} AND ${ofApplication} AND ${condition} AND ${one === 'running' ? '' : 'NOT'} running
          AND ${isIn([one])} AND position + 0 < $5::bigint ORDER BY position + 0 DESC ${scanLimit})`,
    ),
  )
  if (states.includes('waiting') || states.includes('running'))
    parts.push(`(${readySql(messages, states)})`)
  return `SELECT position FROM (${parts.join(' UNION ALL ')}) AS jobs ORDER BY position DESC ${scanLimit}`
}

/**
 * A loose index scan finds each queue and priority, whose ready jobs are in the order of their positions. Here the
 * planner must see the limit. Otherwise its estimate grows with the backlog, and it spends 50 ms on JIT compilation.
 */
function readySql(messages: string, states: States): string {
  const first = (condition: string): string => `(
    SELECT application, route, priority FROM ${messages}, ${inIndexOrder}
    WHERE ${ready} AND ${condition} ORDER BY application, route, priority DESC LIMIT 1)`
  const sameApplication = 'application = queue.application'
  return `WITH RECURSIVE queue AS (${first(ofApplication)} UNION ALL SELECT later.* FROM queue, LATERAL (
        ${first(`${sameApplication} AND route = queue.route AND priority < queue.priority`)}
        UNION ALL ${first(`${sameApplication} AND route > queue.route`)}
        UNION ALL ${first('$3::text IS NULL AND application > queue.application')} LIMIT 1) AS later)
    SELECT unnest(ARRAY(SELECT position FROM ${messages}, ${inIndexOrder}
      WHERE ${readyByPosition} AND ${sameApplication} AND route = queue.route AND priority = queue.priority
        AND ${isBefore} AND ${isIn(states)} ORDER BY cluster DESC, position DESC LIMIT $4::int)) AS position
    FROM queue ${states.includes('waiting') ? '' : "WHERE route = 'lost'"}`
}

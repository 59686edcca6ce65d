/** Reads the newest jobs and dead letters of a SQLite store. */

import type { NewestRows } from '@nodosum/kernel'
import { jobStateSql } from '../job-state.ts'
import { sqliteHint, sqliteHintValues } from '../list-hint.ts'
import { deadLetterOf, newestJobs } from '../message-rows.ts'
import type { SqlRow } from '../postgres/sql-statement.ts'
import {
  claimed,
  jobColumns,
  letterColumns,
  place,
  ready,
  timed,
  timedRows,
} from './queue-table.ts'
import type { SqlValue } from './sqlite-worker.ts'

export type NewestStatement = 'newestInTail' | 'newestInIndexes' | 'newestDead' | 'newestDeadOf'

const given = (name: string): string => `(SELECT ${name} FROM given)`
const wants = (state: string): string => `instr(${given('states')}, ${state})`
const isBefore = `position < ${given('last')}`
const isWanted = `application = coalesce(${given('name')}, application) AND ${wants(jobStateSql(given('now')))}`
/** The plus keeps SQLite from walking the table for this order. */
const newest = `ORDER BY +position DESC LIMIT ${given('most')}`

/** @param tables end with `found`, which has the positions of the jobs to examine */
function pageSql(tables: string): string {
  return `WITH RECURSIVE given (now, name, states, last, most, tail) AS (VALUES (?, ?, ?, ?, ?, ?)), ${tables}
    SELECT ${jobColumns}, iif(length(payload) <= ?, payload, NULL) AS payload, (SELECT count(*) FROM found) AS scanned
    FROM messages WHERE position IN found AND (position = (SELECT min(position) FROM found) OR ${sqliteHint('accepted_ms')})
    ORDER BY position DESC LIMIT ?`
}

const inTail = `found AS MATERIALIZED (SELECT position FROM messages NOT INDEXED
  WHERE ${isBefore} AND died_ms IS NULL AND ${isWanted} AND position > coalesce((SELECT position FROM messages NOT INDEXED
    WHERE ${isBefore} ORDER BY position DESC LIMIT 1 OFFSET ${given('tail')}), 0)
  ORDER BY position DESC LIMIT ${given('most')})`

const readyRows = `SELECT position FROM messages INDEXED BY turns WHERE ${ready}`
const first = (condition: string): string =>
  `(${readyRows} AND ${condition} ORDER BY application, route, priority DESC LIMIT 1)`
const sameRoute = 'application = queue.application AND route = queue.route'
const inQueue = `${readyRows} AND ${sameRoute} AND priority = queue.priority`
const firstTimed = (condition: string): string =>
  `(SELECT application FROM messages INDEXED BY timed WHERE ${timed} AND ${condition} ORDER BY application LIMIT 1)`
const timedPart = (state: string, rows: string): string =>
  `SELECT * FROM (SELECT position FROM applications CROSS JOIN messages INDEXED BY ${rows}
    AND application = applications.name AND ${wants(`'${state}'`)} AND ${isBefore} ${newest})`
const timedParts = Object.entries(timedRows).map((entry) => timedPart(...entry))

/**
 * Loose index scans find each queue and priority, and each application with timed rows. A queue is sorted by place,
 * which is never below the position. So it is read down to where enough jobs still have their first place.
 */
const inIndexes = `heads (position) AS (SELECT ${first(`application >= coalesce(${given('name')}, '')`)}
    UNION ALL SELECT coalesce(${first(`${sameRoute} AND priority < queue.priority`)},
      ${first('application = queue.application AND route > queue.route')},
      iif(${given('name')} IS NULL, ${first('application > queue.application')}, NULL))
    FROM heads CROSS JOIN messages AS queue USING (position)),
  queues AS MATERIALIZED (SELECT application, route, priority FROM heads CROSS JOIN messages USING (position)
    WHERE application = coalesce(${given('name')}, application) AND (route = 'lost' OR ${wants("'waiting'")})),
  applications (name) AS (SELECT coalesce(${given('name')}, ${firstTimed('true')})
    UNION ALL SELECT ${firstTimed('application > applications.name')} FROM applications
    WHERE name IS NOT NULL AND ${given('name')} IS NULL),
  found AS MATERIALIZED (SELECT position FROM (
    SELECT job.position FROM queues AS queue CROSS JOIN messages AS job WHERE job.position IN (
      ${inQueue} AND ${isBefore} AND (queue.route <> 'lost' OR ${isWanted})
        AND ${place} >= coalesce((${inQueue} AND queue.route <> 'lost' AND ${place} < ${given('last')}
          AND ${place} = +position ORDER BY ${place} DESC LIMIT 1 OFFSET ${given('most')}), 0) ${newest})
    UNION ALL SELECT position FROM messages INDEXED BY due
      WHERE died_ms IS NULL AND due_ms = ${claimed} AND ${isBefore} AND ${isWanted}
    UNION ALL ${timedParts.join(' UNION ALL ')}) ${newest})`

function deadSql(application: string): string {
  return `SELECT ${letterColumns} FROM messages
    WHERE died_ms IS NOT NULL AND (died_ms, position) < (?, ?) AND ${application}
      AND ${sqliteHint('died_ms')} ORDER BY died_ms DESC, position DESC LIMIT ?`
}

export const newestStatements: Readonly<Record<NewestStatement, string>> = {
  newestInTail: pageSql(inTail),
  newestInIndexes: pageSql(inIndexes),
  newestDead: deadSql('? IS NULL'),
  newestDeadOf: deadSql('application = ?'),
}

export function sqliteNewest(
  run: (statement: NewestStatement, values: readonly SqlValue[]) => Promise<readonly SqlRow[]>,
): NewestRows {
  return {
    jobs: ({ nowMs, application = null, states, payloadBytesMax = null, hint }, page) =>
      newestJobs(page, (source, tailRows) =>
        run(source === 'tail' ? 'newestInTail' : 'newestInIndexes', [
          ...[nowMs, application, states.join(), page.before, page.scanMax, tailRows],
          ...[nowMs, payloadBytesMax, ...sqliteHintValues(hint), page.limit],
        ]),
      ),
    deadLetters: async ({ application = null, hint }, { before, limit }) => {
      const values = [before.diedMs, before.position, application, ...sqliteHintValues(hint), limit]
      return (await run(application === null ? 'newestDead' : 'newestDeadOf', values)).map(
        deadLetterOf,
      )
    },
  }
}

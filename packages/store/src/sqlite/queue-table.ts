/** The SQLite statements of the job queues. */

import type { JobState } from '@nodosum/kernel'
import { jobStateSql, maxDateMs, runAtSql } from '../job-state.ts'
import { sqliteHint } from '../list-hint.ts'

/** The due time of a claimed row. */
export const claimed: number = Number.MAX_SAFE_INTEGER

export const ready = 'due_ms = 0 AND died_ms IS NULL'
/** `placeOf` in SQL. */
export const place = 'max(position, coalesce(turn, 0))'
export const timed: string = `due_ms BETWEEN 1 AND ${claimed - 1} AND died_ms IS NULL`
/** The state of a timed row until it is due: 0 for delayed, 1 for retrying, 2 for running. */
const phase = 'CASE WHEN running THEN 2 ELSE attempts > 0 END'
const runAt = 'coalesce(run_at_ms, due_ms)'
const pendingId = `id = ? AND running = 0 AND died_ms IS NULL AND due_ms < ${claimed}`

/** Takes the new envelope, or null, three times. A damaged row keeps its mismatch, which a fresh checksum would hide. */
export const newEnvelope = `envelope = coalesce(?, envelope),
  checksum = iif(? IS NULL, checksum, checksum - crc32(envelope, payload) + crc32(?, payload))`

const newColumns = `position, id, application, envelope, payload, accepted_ms, expires_ms, due_ms, attempts,
  checksum, failures, route, priority, running, run_at_ms`

const newValues = '?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?'

export const queuedRow: string = `INSERT INTO messages (${newColumns}) VALUES (${newValues})`
/** Takes a WHERE clause, but is slower. */
export const queuedRowIf: string = `INSERT INTO messages (${newColumns}) SELECT ${newValues}`

export const jobColumns: string = `position, id, application, envelope, length(payload) AS payload_bytes, accepted_ms,
  expires_ms, attempts, failures, ${runAtSql} AS run_at_ms, ${jobStateSql('?')} AS state`

export const letterColumns = `position, id, application, envelope, length(payload) AS payload_bytes, accepted_ms, expires_ms,
  attempts, failures, died_ms, reason`

const head = `SELECT position FROM messages INDEXED BY turns WHERE ${ready}`
const headOrder = `ORDER BY application, route, priority DESC, ${place} LIMIT 1`

/** Selects a page of one application's jobs from the rows that a query on indexes yields. */
function listAmong(...sources: readonly string[]): string {
  const pages = sources.map(
    (source) => `SELECT * FROM (SELECT position FROM messages INDEXED BY ${source}
      AND application = (SELECT name FROM given) AND position > (SELECT last FROM given)
      ORDER BY position LIMIT (SELECT most FROM given))`,
  )
  return `WITH given (now, name, wanted, last, most) AS (VALUES (?, ?, ?, ?, ?))
    SELECT ${jobColumns} FROM messages WHERE position IN (${pages.join(' UNION ALL ')})
    ORDER BY position LIMIT (SELECT most FROM given)`
}

const now = '(SELECT now FROM given)'
const inState = `${jobStateSql(now)} = (SELECT wanted FROM given)`
/** These two have few rows, so each is read to find its state. */
const claimedRows = `due WHERE died_ms IS NULL AND due_ms = ${claimed} AND ${inState}`
const lostRows = `turns WHERE ${ready} AND route = 'lost' AND ${inState}`
const timedIn = `timed WHERE ${timed} AND ${phase}`

/** For each state, the index and the condition that yield its rows that are neither ready nor claimed. */
export const timedRows: Readonly<Record<Exclude<JobState, 'dead'>, string>> = {
  waiting: `${timedIn} IN (0, 1) AND ${runAt} <= ${now}`,
  delayed: `${timedIn} = 0 AND ${runAt} > ${now}`,
  retrying: `${timedIn} = 1 AND ${runAt} > ${now}`,
  running: `${timedIn} = 2`,
}

export const queueMigration: Readonly<Record<string, string>> = {
  route: "ALTER TABLE messages ADD COLUMN route TEXT NOT NULL DEFAULT 'unrouted'",
  priority: 'ALTER TABLE messages ADD COLUMN priority INTEGER NOT NULL DEFAULT 0',
  running: 'ALTER TABLE messages ADD COLUMN running INTEGER NOT NULL DEFAULT 0',
  run_at_ms: 'ALTER TABLE messages ADD COLUMN run_at_ms INTEGER',
  turn: 'ALTER TABLE messages ADD COLUMN turn INTEGER',
  turns: `CREATE INDEX turns ON messages (application, route, priority DESC, ${place}) WHERE ${ready}`,
  expiry: `CREATE INDEX expiry ON messages (expires_ms) WHERE ${ready}`,
  // Omits claimed rows, so that a job that starts at once is in no index but `due`.
  ids: `CREATE INDEX ids ON messages (id) WHERE due_ms < ${claimed}`,
  timed: `CREATE INDEX timed ON messages (application, ${phase}, ${runAt}) WHERE ${timed}`,
}

const countJobs = `SELECT application, iif(died_ms IS NULL, ${jobStateSql('?')}, 'dead') AS state,
  count(*) AS count, min(coalesce(run_at_ms, accepted_ms)) AS oldest, route FROM messages`

export type QueueStatement = keyof typeof queueStatements | keyof typeof listStatements

export const queueStatements = {
  schemaNames:
    "SELECT name FROM pragma_table_info('messages') UNION SELECT name FROM sqlite_schema",
  // A file that an earlier release has stored may have this index.
  dropReady: 'DROP INDEX ready',
  lastTurn: 'SELECT coalesce(max(turn), 0) FROM messages INDEXED BY due WHERE died_ms IS NULL',
  // Releases the previous process's claims. Also makes undelayed jobs without a route due, in case the clock went back.
  release: `UPDATE messages SET due_ms = max(1, ?) WHERE position IN (
    SELECT position FROM messages INDEXED BY due WHERE died_ms IS NULL AND due_ms > max(1, ?) AND position <= ?
      AND (due_ms > ${maxDateMs} OR route = 'lost' OR route = 'unrouted'
        AND (attempts > 0 OR due_ms = accepted_ms OR due_ms > run_at_ms)) LIMIT ?)`,
  claim: `UPDATE messages SET due_ms = ?, attempts = attempts + ?, running = max(running, ?) WHERE position IN (
      SELECT position FROM (
        SELECT position, bytes, sum(bytes) OVER (ROWS UNBOUNDED PRECEDING) AS total
        FROM (SELECT position, length(payload) AS bytes FROM messages INDEXED BY turns
          WHERE ${ready} AND application = ? AND route = ? AND priority >= ?
          ORDER BY priority DESC, ${place} LIMIT ?))
      WHERE total = bytes OR total <= ?)
    RETURNING position, id, envelope, payload, accepted_ms, expires_ms, attempts, failures, checksum, run_at_ms, turn`,
  place: `UPDATE messages SET due_ms = ?, attempts = ?, failures = ?, route = coalesce(?, route),
      priority = coalesce(?, priority), running = ?, run_at_ms = coalesce(?, run_at_ms), expires_ms = expires_ms + ?,
      ${newEnvelope}, turn = iif(?, 0, turn)
    WHERE position = ? AND died_ms IS NULL`,
  revive: `UPDATE messages SET route = ?, priority = coalesce(?, priority), running = 0, run_at_ms = ?,
    due_ms = ?, expires_ms = ?, attempts = 0, died_ms = NULL, reason = NULL WHERE position = ? AND died_ms IS NOT NULL`,
  rewrite: `UPDATE messages SET envelope = ?, checksum = crc32(?, payload), priority = ?
    WHERE position = ? AND id = ? AND checksum = crc32(envelope, payload) AND iif(?, died_ms IS NOT NULL, ${pendingId})`,
  promote: `UPDATE messages SET due_ms = 0, route = iif(running, 'lost', route), turn = iif(turn = 0, ?, turn) WHERE position IN (
    SELECT position FROM messages INDEXED BY due WHERE died_ms IS NULL AND due_ms BETWEEN 1 AND ? LIMIT ?)`,
  expire: `UPDATE messages SET route = 'unrouted' WHERE route NOT IN ('unrouted', 'lost') AND position IN (
    SELECT position FROM messages INDEXED BY expiry WHERE ${ready} AND expires_ms <= ? LIMIT ?)`,
  // A loose index scan, which reads one row per queue.
  heads: `WITH RECURSIVE heads (position) AS (
      SELECT (${head} ${headOrder})
      UNION ALL SELECT coalesce(
        (${head} AND application = last.application AND route > last.route ${headOrder}),
        (${head} AND application > last.application ${headOrder}))
      FROM heads CROSS JOIN messages AS last USING (position))
    SELECT application, route, priority, position, turn FROM heads CROSS JOIN messages USING (position)`,
  nextDue: `SELECT min(due_ms) AS next FROM messages INDEXED BY due
    WHERE died_ms IS NULL AND due_ms BETWEEN 1 AND ${claimed - 1}`,
  pageEnd: `SELECT max(position) AS last, count(*) AS count FROM (
    SELECT position FROM messages WHERE position > ? ORDER BY position LIMIT ?)`,
  countJobs: `${countJobs} WHERE position > ? AND position <= ? GROUP BY 1, 2, route`,
  pendingPositions:
    'SELECT json_group_array(position) AS positions FROM messages INDEXED BY due WHERE died_ms IS NULL',
  countJobsAt: `${countJobs} NOT INDEXED WHERE position IN (SELECT value FROM json_each(?)) GROUP BY 1, 2, route`,
  listJobs: `SELECT ${jobColumns}, iif(length(payload) <= ?, payload, NULL) AS payload FROM messages NOT INDEXED
    WHERE position > ? AND position <= ? AND ${sqliteHint('accepted_ms')} AND died_ms IS NULL
      AND application = coalesce(?, application) AND state = coalesce(?, state) ORDER BY position LIMIT ?`,
  findJob: `SELECT ${jobColumns}, iif(?, payload, NULL) AS payload FROM messages WHERE died_ms IS NULL AND position IN (
    SELECT position FROM messages INDEXED BY ids WHERE id = ? AND due_ms < ${claimed}
    UNION ALL SELECT position FROM messages INDEXED BY due
      WHERE died_ms IS NULL AND due_ms = ${claimed} AND id = ?)`,
  priorityOf: `SELECT priority FROM messages INDEXED BY ids WHERE id = ? AND due_ms < ${claimed} AND died_ms IS NULL
    UNION ALL SELECT priority FROM messages INDEXED BY due WHERE died_ms IS NULL AND due_ms = ${claimed} AND id = ?`,
  raisePriority: `UPDATE messages INDEXED BY ids SET priority = ? WHERE ${pendingId} AND application = ? AND priority < ?`,
  cancel: `DELETE FROM messages INDEXED BY ids WHERE ${pendingId}`,
  reschedule: `UPDATE messages INDEXED BY ids SET due_ms = ?, run_at_ms = ?,
    expires_ms = expires_ms + max(0, ? - coalesce(run_at_ms, accepted_ms)) WHERE ${pendingId}`,
}

export const listStatements: Readonly<Record<`${Exclude<JobState, 'dead'> | 'all'}Jobs`, string>> =
  {
    allJobs: listAmong(
      `due WHERE died_ms IS NULL AND due_ms = ${claimed}`,
      `turns WHERE ${ready}`,
      `timed WHERE ${timed}`,
    ),
    waitingJobs: listAmong(
      claimedRows,
      lostRows,
      `turns WHERE ${ready} AND route <> 'lost'`,
      timedRows.waiting,
    ),
    delayedJobs: listAmong(claimedRows, timedRows.delayed),
    retryingJobs: listAmong(claimedRows, timedRows.retrying),
    runningJobs: listAmong(claimedRows, lostRows, timedRows.running),
  }

/** The statements of the PostgreSQL store. */

import type { JobState } from '@nodosum/kernel'
import { jobStateSql, runAtSql } from '../job-state.ts'
import { postgresHint } from '../list-hint.ts'
import { isBlockedSql, placeSql } from './online-indexes.ts'
import { changedRows } from './row-batcher.ts'
import { whileOpen } from './transaction-sql.ts'

const columns = 'id, application, envelope, payload, accepted_ms, expires_ms'
const filter =
  'application = coalesce($2, application) ' +
  'AND reason = coalesce($3, reason) AND died_ms < coalesce($4, died_ms + 1)'

/**
 * A true condition that makes its statement fail instead of waiting for an app's transaction, long before PostgreSQL
 * looks for a deadlock. Even a running job can be locked, by a call that raced with its claim. The setting lasts until
 * the commit, so this must never run in the app's transaction.
 */
export const briefLockWait = "(SELECT set_config('lock_timeout', '20ms', true)) IS NOT NULL"

/** Adds `briefLockWait` to an UPDATE or DELETE that has one RETURNING clause. */
export function withBriefLockWait(statement: string): string {
  return statement.replace(/\bRETURNING\b/, `AND ${briefLockWait} RETURNING`)
}

/** Deletes the jobs that two parameters from `PostgresAcks` name. */
export function deleteAcked(schema: string, positions: string, ids: string): string {
  return `DELETE FROM ${schema}.messages WHERE position = ANY ((SELECT ${positions}::text::bigint[])::bigint[])
    AND jsonb_exists_any((SELECT ${ids}::text::jsonb), ARRAY[position || ' ' || id, position || ' '])
    AND CASE WHEN (SELECT ${positions}::text) <> '{}' THEN ${briefLockWait} END`
}

const requeuedColumns = 'id, application, envelope, payload, accepted_ms, failures, cluster'

export const deadLetterColumns = `position, id, application, envelope,
      octet_length(payload) AS payload_bytes, accepted_ms, expires_ms, attempts, failures, died_ms, reason`

export type StoreSql = Readonly<
  Record<
    | 'count'
    | 'delivered'
    | 'dead'
    | 'list'
    | 'listById'
    | 'payload'
    | 'revive'
    | 'rewriteDead'
    | 'purge'
    | 'purgeById'
    | 'remove'
    | 'trim'
    | 'firstTime'
    | 'fingerprint'
    | 'recordKey'
    | 'forget'
    | 'forgetKeys',
    string
  >
>

/**
 * @param schema a quoted identifier
 * @param cluster a validated cluster name; empty for all clusters
 */
export function storeSql(schema: string, cluster: string): StoreSql {
  const own = cluster ? `cluster IN ('${cluster}', '')` : 'true'
  // Also wakes the next job of each ordering key, so that a crash cannot come between the two.
  const delivered = `WITH gone AS (${deleteAcked(schema, '$1', '$2')} RETURNING position, id, cluster, application, ordering_key),
    followed AS MATERIALIZED (SELECT position, id, application, ordering_key, CASE WHEN ordering_key IS NOT NULL THEN (
      SELECT position FROM ${schema}.messages WHERE cluster = gone.cluster AND application = gone.application
        AND ordering_key <= gone.ordering_key AND (ordering_key, position) >= (gone.ordering_key, 0)
        AND position <> gone.position ORDER BY ordering_key, position LIMIT 1) END AS next FROM gone),
    woken AS (UPDATE ${schema}.messages SET due_ms = 0, parked = false WHERE position = ANY (ARRAY(
      SELECT position FROM ${schema}.messages WHERE parked AND position = ANY (ARRAY(SELECT next FROM followed))
      FOR NO KEY UPDATE SKIP LOCKED)) RETURNING position AS next, route, priority)
    SELECT * FROM followed LEFT JOIN woken USING (next)`
  const list = (source: string, position = 'position'): string => `SELECT ${deadLetterColumns}
    FROM ${schema}.dead_letters${source} AND ${unplanned(`${own} AND ${filter}`)} AND ${postgresHint('died_ms')}
      AND ${position} > (SELECT $5::bigint) ORDER BY ${position} LIMIT $6`
  // The cleaner looks at the steps of an old dead letter only once a week, which is too late for a deleted one.
  const withRecords = `, records AS (DELETE FROM ${schema}.job_records WHERE (id, name) IN (SELECT id, name FROM ${schema}.job_records AS own
      WHERE id IN (SELECT id COLLATE "C" FROM gone)
        AND NOT EXISTS (SELECT FROM ${schema}.job_records WHERE id = own.id AND name = 'outcome')
      FOR UPDATE SKIP LOCKED))`
  const { given, isListed, value } = changedRows(1)
  const hasId = `${isListed} AND id = coalesce(${value(0)}, id)`
  const insertLetters = (
    position: string,
  ): string => `INSERT INTO ${schema}.dead_letters (position, ${columns}, cluster, attempts, died_ms, reason, failures)
    SELECT ${position}, ${columns.replace('envelope', `coalesce(${value(5)}, envelope)`)}, cluster, attempts,
      ${value(6, 'bigint')}, ${value(7)}, ${value(8)} FROM gone WHERE ${value(9, 'boolean')}`
  const freePosition = `greatest((SELECT max(position) FROM ${schema}.dead_letters), (SELECT max(position) FROM gone))
    + row_number() OVER (ORDER BY position)`
  const purge = (id: string): string => `WITH gone AS (
    DELETE FROM ${schema}.dead_letters WHERE ${own} AND ${id} AND ${filter} RETURNING id)${withRecords}
    SELECT count(*) AS count FROM gone`
  return {
    count: `SELECT (SELECT count(*) FROM ${schema}.messages WHERE ${own}) AS pending,
    (SELECT count(*) FROM (SELECT FROM ${schema}.dead_letters WHERE ${own} LIMIT $1::int) AS counted) AS dead,
    pg_total_relation_size('${schema}.messages') + pg_total_relation_size('${schema}.dead_letters') AS bytes`,
    delivered,
    // The position alone does not identify a claim, because a failover or restore can rewind the sequence, and a later
    // claim raises `attempts` and `due_ms`. After a rewind, a dead letter may already have a job's position. Then pick
    // a new one. Unlike a lookup, ON CONFLICT uses the index under any cached plan.
    dead: `WITH ${given}, gone AS (DELETE FROM ${schema}.messages WHERE ${hasId}
      AND coalesce(attempts = ${value(1, 'int')}, true) AND coalesce(due_ms <= ${value(2, 'bigint')}, true)
      AND coalesce(${value(3, 'boolean')} = running, true)
      AND coalesce(${value(4)} = route, true) AND ${briefLockWait} RETURNING *),
    letter AS (${insertLetters('position')} ON CONFLICT (position) DO NOTHING RETURNING position),
    moved AS (${insertLetters(freePosition)} AND position NOT IN (SELECT position FROM letter))
    SELECT position, application, ordering_key FROM gone`,
    list: list(`, ${inIndexOrder} WHERE $1::text IS NULL AND ${deadOfApplication('$2')}`),
    // With a plain position, the planner may walk the primary key instead of the index of ids.
    listById: list(' WHERE id = $1::text', 'position + 0'),
    payload: `SELECT payload FROM ${schema}.dead_letters WHERE position = $1 AND id = coalesce($2, id)`,
    // Keep the position if it is free, because encrypted failure messages are bound to it.
    // Without `run_at_ms`, the job would return to the delay in its envelope.
    revive: `WITH ${given}, gone AS (
      DELETE FROM ${schema}.dead_letters AS letter WHERE ${hasId} AND ${briefLockWait}
      RETURNING position, ${requeuedColumns}, ${value(1, 'bigint')} AS expires_ms, ${value(2, 'bigint')} AS due_ms,
        coalesce(${value(3)}, 'unrouted') AS route, coalesce(${value(4, 'int')}, 0) AS priority,
        (SELECT true FROM ${schema}.messages WHERE position = letter.position) IS NOT NULL AS is_taken),
    kept AS (INSERT INTO ${schema}.messages (position, ${requeuedColumns}, expires_ms, due_ms, attempts, run_at_ms, route, priority)
      OVERRIDING SYSTEM VALUE
      SELECT position, ${requeuedColumns}, expires_ms, due_ms, 0, due_ms, route, priority FROM gone WHERE NOT is_taken),
    moved AS (INSERT INTO ${schema}.messages (${requeuedColumns}, expires_ms, due_ms, attempts, run_at_ms, route, priority)
      SELECT ${requeuedColumns}, expires_ms, due_ms, 0, due_ms, route, priority FROM gone WHERE is_taken ORDER BY position)
    SELECT position FROM gone`,
    rewriteDead: `WITH ${given} UPDATE ${schema}.dead_letters SET envelope = ${value(1)}
    WHERE ${hasId} AND ${briefLockWait} RETURNING position`,
    purge: purge('$1::text IS NULL'),
    purgeById: purge('id = $1::text'),
    remove: `WITH gone AS (DELETE FROM ${schema}.dead_letters
    WHERE position = ANY (ARRAY(SELECT json_array_elements_text($1::text::json)::bigint))
      AND coalesce(id = ANY (nullif(ARRAY(SELECT json_array_elements_text($2::text::json)), '{}')), true)
    RETURNING position, id)${withRecords} SELECT position FROM gone`,
    // The statement itself finds the newest letter to delete, so any number of nodes can run it at once.
    trim: `DELETE FROM ${schema}.dead_letters WHERE position = ANY (ARRAY(
      SELECT position FROM ${schema}.dead_letters WHERE ${own} AND position <= (
        SELECT position FROM ${schema}.dead_letters WHERE ${own} ORDER BY position DESC OFFSET $1 LIMIT 1)
      ORDER BY position LIMIT $2 FOR UPDATE SKIP LOCKED)) RETURNING 1 AS gone`,
    firstTime: `INSERT INTO ${schema}.handled (application, id, handled_ms) SELECT $1, $2, $3 WHERE ${whileOpen}
    ON CONFLICT DO NOTHING RETURNING 1 AS first`,
    fingerprint: `SELECT fingerprint FROM ${schema}.keys
    WHERE application = $1 AND key = $2 AND handled_ms > $3`,
    recordKey: `INSERT INTO ${schema}.keys AS known (application, key, fingerprint, handled_ms)
    SELECT $1, $2, $3, $4 WHERE ${whileOpen} ON CONFLICT (application, key) DO UPDATE
    SET fingerprint = excluded.fingerprint, handled_ms = excluded.handled_ms
    WHERE known.handled_ms <= $5 RETURNING 1 AS first`,
    // Delete in small batches, because large ones could block each other.
    // The record of a stored job is renewed, so that the next batches need not skip it.
    forget: `WITH old AS MATERIALIZED (SELECT application, id,
        EXISTS (SELECT FROM ${schema}.messages WHERE id = record.id OFFSET 0)
          OR EXISTS (SELECT FROM ${schema}.dead_letters WHERE id = record.id OFFSET 0) AS has_job
      FROM ${schema}.handled AS record WHERE handled_ms < $1 ORDER BY handled_ms LIMIT $2 FOR UPDATE SKIP LOCKED),
    renewed AS (UPDATE ${schema}.handled SET handled_ms = $3
      WHERE (application, id) IN (SELECT application, id FROM old WHERE has_job)),
    gone AS (DELETE FROM ${schema}.handled WHERE (application, id) IN (SELECT application, id FROM old WHERE NOT has_job))
    SELECT 1 AS examined FROM old`,
    forgetKeys: `DELETE FROM ${schema}.keys WHERE (application, key) IN (
    SELECT application, key FROM ${schema}.keys WHERE handled_ms < $1
    ORDER BY handled_ms LIMIT $2 FOR UPDATE SKIP LOCKED) RETURNING 1 AS gone`,
  }
}

export type QueueSql = Readonly<
  Record<
    | 'insert'
    | 'promote'
    | 'wantReady'
    | 'wantDue'
    | 'unclaim'
    | 'retry'
    | 'renew'
    | 'runningClaims'
    | 'giveWay'
    | 'count'
    | 'countKept'
    | 'countPending'
    | 'deadVersion'
    | 'list'
    | 'sample'
    | `${Exclude<JobState, 'dead'> | 'pending'}Jobs`
    | 'find'
    | 'read'
    | 'cancel'
    | 'reschedule'
    | 'markWoken'
    | 'priorityOf'
    | 'raisePriority'
    | 'rewrite'
    | 'abandoned',
    string
  >
>

/** Bounds the work of `raisePriority` for a key with a long backlog. A waiter repeats the call at each of its polls. */
const raisedPerKeyMax = 100

/** A claimed row is due within five minutes. The rest of this margin is for clock skew. */
const heldMaxMs = 600_000

/**
 * A parked row is due when it expires, within these bounds. The upper one is part of the stored format: `isParked`
 * tells a parked row from a delayed one by it.
 */
export const parkedMs = { min: 60_000, max: 540_000 }

/** `$2` is the current time. */
export const isParked: string = `parked AND ordering_key IS NOT NULL AND due_ms > 0 AND due_ms <= $2::bigint + ${parkedMs.max + heldMaxMs}`

const held = `due_ms > 0 AND due_ms <= $2::bigint + ${heldMaxMs}`
const timed = 'due_ms > 0 AND NOT running'

/** For each state, conditions that match an index and together cover its rows that are not ready. They do not overlap. */
export const unreadyRows: Readonly<Record<Exclude<JobState, 'dead'>, readonly string[]>> = {
  waiting: [`${held} AND NOT (${isParked})`, isParked],
  delayed: [`${timed} AND attempts = 0`],
  retrying: [`${timed} AND attempts > 0`],
  running: [held],
}

/** Blocked jobs become due in steps of this length, and about one poll's worth in each, so that polls stay rare and short. */
const blockedStep = { ms: 5_000, rows: 2_000, count: 48 }

/** The due time of a job that its group's limit blocks. It has the bounds of a parked job's, for the same reasons. */
export function blockedUntilSql(nowMs: string): string {
  const { ms, rows, count } = blockedStep
  const latest = `((${nowMs} + ${parkedMs.max}) / ${ms} - position / ${rows} % ${count}) * ${ms}`
  return `greatest(${nowMs} + ${parkedMs.min}, least(expires_ms, ${latest}))`
}

/** Ends the column `claimed` of a job for which `runNow` was called during its attempt. */
const wokenMark = ' (woken)'

export const withWokenMark: string = `CASE WHEN claimed = 'failed' OR claimed LIKE '%${wokenMark}' THEN claimed
  ELSE concat(claimed, '${wokenMark}') END`

/** A node renews its row in the table `nodes` several times within this time. */
const abandonedMs = 60_000

/** What the text of a statement depends on. */
export interface SqlSettings {
  /** A quoted identifier. */
  readonly schema: string
  /** Whether the server can compress values with LZ4. */
  readonly hasLz4: boolean
  /** Whether the jobs have the column of `RateColumn`. */
  readonly hasRates: boolean
  /** `$1` in a statement that stores a payload. See `ClusterRecord.clusterSql`. */
  readonly clusterSql: string
}

/**
 * A true condition that makes its statement compress large values with LZ4. With the default method, compression is most
 * of the server's work for a payload or result of 100 KB. Like `briefLockWait`, it must never run in the app's transaction.
 */
export function fastCompression({ hasLz4 }: SqlSettings): string {
  return hasLz4
    ? "(SELECT set_config('default_toast_compression', 'lz4', true)) IS NOT NULL"
    : 'true'
}

/** Inserts the jobs of `insertValues`. A FROM clause must follow that yields each row as `r`. */
export function insertRows(settings: SqlSettings, position?: string): string {
  const { schema, clusterSql, hasRates } = settings
  const [rate, rateValue] = hasRates ? [', group_rate', ', (r->>-3)::int[]'] : ['', '']
  const [column, value] = position
    ? [', position) OVERRIDING SYSTEM VALUE', `, ${position}`]
    : [')', '']
  return `INSERT INTO ${schema}.messages (cluster, ${columns}, due_ms, attempts, failures, route, priority, running,
      run_at_ms, ordering_key, group_key, group_max${rate}${column}
    SELECT ${clusterSql}, r->>0, r->>1, r->>2, substring($2::bytea FROM (r->3)::int FOR (r->4)::int),
      (r->5)::bigint, (r->6)::bigint, (r->7)::bigint, (r->8)::int, r->>9, r->>10, (r->11)::int,
      (r->12)::boolean, (r->>13)::bigint, r->>14, r->>-2, (r->>-1)::int${rateValue}${value}`
}

export function jobColumns(nowMs: string): string {
  return `position, id, application, envelope, octet_length(payload) AS payload_bytes, accepted_ms, expires_ms,
    attempts, failures, ${runAtSql} AS run_at_ms, ${jobStateSql(nowMs)} AS state, claimed`
}

/** Makes a job due at `$3`. */
export const rescheduling: string = `due_ms = $3, run_at_ms = $3, parked = false,
  expires_ms = expires_ms + greatest(0, $3::bigint - coalesce(run_at_ms, accepted_ms))`

// The last conditions select the index. The statistics of a queue table are often too stale for that.
export const ready = 'cluster = $1 AND due_ms = 0 AND attempts >= 0'
/**
 * The same, for `ORDER BY cluster, position` within one queue and priority. With `=`, the primary key would be in that
 * order too, and a scan along it reads the jobs of all queues and states.
 */
export const readyByPosition = 'cluster = ANY (ARRAY[$1::text]) AND due_ms = 0 AND attempts >= 0'
export const expiring = 'cluster = $1 AND due_ms = 0 AND expires_ms >= 0'

/**
 * One row that the planner takes for a thousand, so that a join with it is read in index order. After an ANALYZE
 * of the empty queue, sorting seems just as cheap, but reads the whole backlog for each statement.
 */
export const inIndexOrder = 'generate_series(1, (SELECT 1))'

/**
 * Yields each text of a JSON array as `wanted`. The condition is always true, but makes the planner expect one row instead
 * of 100. With 65,536 jobs, the higher estimate turned on JIT compilation, which took 90 % of each lookup's time.
 */
export function fewTexts(parameter: string): string {
  return `(SELECT wanted FROM jsonb_array_elements_text(${parameter}::text::jsonb) AS wanted WHERE wanted || '' = wanted) AS ids`
}

/** Hides a condition from the planner, which takes it to match half of the rows, whatever its statistics say. */
export function unplanned(condition: string): string {
  return `coalesce(${condition}, false)`
}

/**
 * Matches the dead letters of an application, or all if the parameter is null. The range makes any application seem
 * rare, so that the planner does not walk past the letters of the others.
 */
export function deadOfApplication(parameter: string): string {
  const name = `${parameter}::text`
  return `(${name} IS NULL OR application = ${name} AND application BETWEEN (SELECT ${name}) AND (SELECT ${name}))`
}

/** What a statement returns that may make jobs ready or due. Run it with `PostgresQueues.requeue`. */
export const placeColumns = 'position, application, route, priority, due_ms'

const wantedKeptMs = 60_000

/** In each statement, `$1` is the cluster. A batch is a JSON array of rows, which every client can bind. */
export function queueSql(settings: SqlSettings): QueueSql {
  const { schema, hasRates } = settings
  const messages = `${schema}.messages`
  const own = "cluster IN ($1, '')"
  const heldAttempts = '((SELECT $3::text::jsonb) ->> id)::int'
  const state = jobStateSql('$2::bigint')
  const shown = jobColumns('$2::bigint')
  const jobs = `SELECT ${shown} FROM ${messages} WHERE ${own}`
  const listed = `SELECT ${shown}, CASE WHEN octet_length(payload) <= $12::int THEN payload END AS payload
    FROM ${messages}`
  const isWanted = `${own} AND ($3::text IS NULL OR application = $3::text) AND ($4::text IS NULL OR ${state} = $4::text)`
  const isHinted = `${isWanted} AND ${postgresHint('accepted_ms')}`
  const following = 'position > (SELECT $5::bigint) ORDER BY position'
  const hasOwnId = "strpos(id, '~') > 0"
  const ownId = "split_part(job.id, '~', 1) || '~'"
  const want = (
    candidates: string,
  ): string => `INSERT INTO ${schema}.job_records (id, name, value, expires_ms)
    SELECT DISTINCT ${ownId}, 'wanted ' || $1::text, '', extract(epoch FROM now()) * 1000 + ${wantedKeptMs}
    FROM (SELECT id, position FROM ${messages}, ${inIndexOrder} WHERE ${candidates} LIMIT 1000) AS job
    WHERE ${briefLockWait} AND CASE WHEN ${hasOwnId}
      THEN (SELECT true FROM ${messages} WHERE position = job.position FOR UPDATE SKIP LOCKED) IS NULL END
    ON CONFLICT (id, name) DO UPDATE SET written = excluded.written, expires_ms = excluded.expires_ms RETURNING id`
  // Each condition matches an index, so that listing a few jobs does not scan the backlog.
  const listAmong = (...conditions: readonly string[]): string => {
    // With a plain position, the planner may walk the primary key.
    const page = 'position + 0 > $5::bigint ORDER BY position + 0 LIMIT $6'
    const parts = conditions.map((one) => `(${listed} WHERE ${isHinted} AND ${one} AND ${page})`)
    return `SELECT * FROM (${parts.join(' UNION ALL ')}) AS jobs ORDER BY position LIMIT $6`
  }
  const due = (cluster: string, fromMs: string): string => `ARRAY(SELECT position FROM ${messages}
    WHERE cluster = ${cluster} AND due_ms > 0 AND due_ms BETWEEN ${fromMs} AND $2::bigint
    ORDER BY due_ms LIMIT $3 FOR NO KEY UPDATE SKIP LOCKED)`
  const nextCluster = (index: string): string => `(SELECT cluster FROM ${messages}
    WHERE cluster > clusters.name AND ${index} ORDER BY cluster LIMIT 1)`
  const isRegistered = (cluster: string): string => `EXISTS (SELECT FROM ${schema}.nodes
    WHERE cluster = ${cluster} AND renewed > clock_timestamp() - interval '${abandonedMs} ms')`
  const sequence = `(SELECT pg_get_serial_sequence('${messages}', 'position')::regclass)`
  // Polls notice a group that has stalled, so a job can stay blocked until it expires.
  const renewedBlock = `CASE WHEN ${isBlockedSql} AND group_key IS NOT NULL AND expires_ms > $2::bigint
    THEN ${blockedUntilSql('$2::bigint')} END`
  const wokenMs = `CASE WHEN claimed LIKE '%${wokenMark}' THEN (r->>18)::bigint END`
  const deferredMs = `CASE WHEN ${wokenMs} IS NULL THEN (r->13)::bigint ELSE 0 END`
  const { given, isListed, value } = changedRows(2)
  // The time that a job has waited for its group's limit is the user's choice, and no sign of a backlog.
  const waitingSinceMs = `CASE WHEN (${isBlockedSql}) IS NOT TRUE THEN greatest(coalesce(run_at_ms, accepted_ms),
    CASE WHEN blocked_until_ms <= $2::bigint THEN blocked_until_ms END) END`
  const worker = `CASE WHEN split_part(claimed, ' ', 1) = attempts::text THEN split_part(claimed, ' ', 3) END`
  // The worker of a running job, or what hides another from claims.
  const hold = `CASE WHEN running THEN ${worker}
    WHEN ${isBlockedSql} THEN 'group' WHEN ${isParked} THEN 'key' END`
  // The last condition is not parallel safe, which keeps this background scan to one of the server's cores.
  const countPending = `SELECT application, ${state} AS state, count(*) AS count, min(${waitingSinceMs}) AS oldest,
        route, ${hold} AS hold FROM ${messages} WHERE ${own} GROUP BY 1, 2, route, hold
      UNION ALL SELECT '', 'bytes',
        pg_total_relation_size('${messages}') + pg_total_relation_size('${schema}.dead_letters'),
        pg_relation_size('${messages}'), '', NULL
        WHERE true OR txid_current_if_assigned() IS NULL`
  return {
    // `$4` is 1 in the app's transaction.
    insert: `WITH added AS (
        ${insertRows(settings)}
        FROM jsonb_array_elements($3::text::jsonb) AS r
        WHERE CASE WHEN $4::int > 0 THEN true ELSE ${fastCompression(settings)} END RETURNING position)
      SELECT string_agg(position::text, ',' ORDER BY position) AS positions FROM added`,
    // Rows of an earlier release have no cluster. The first cluster that finds them due adopts them.
    promote: `UPDATE ${messages} SET cluster = $1, parked = false,
        due_ms = coalesce(${renewedBlock}, 0), blocked_until_ms = ${renewedBlock},
        route = CASE WHEN running THEN 'lost'
          WHEN due_ms = 0 OR expires_ms <= $2::bigint THEN 'unrouted' ELSE route END,
        turn = CASE WHEN turn = 0 THEN nextval(${sequence}) ELSE turn END
      WHERE position = ANY (${due('$1', '$4::bigint')} || ${due("''", '0')} || ARRAY(
        SELECT position FROM ${messages} WHERE ${expiring} AND expires_ms BETWEEN $4::bigint AND $2::bigint
        ORDER BY expires_ms LIMIT $3 FOR UPDATE SKIP LOCKED)) RETURNING ${placeColumns}, turn`,
    wantReady: want(`${readyByPosition} AND application = $2 AND route = $3 AND priority = $4::int
      AND ${placeSql} >= $5::bigint ORDER BY cluster, ${placeSql}`),
    wantDue: want(
      'cluster = $1 AND due_ms > 0 AND due_ms BETWEEN $2::bigint AND $3::bigint ORDER BY due_ms',
    ),
    // The lease may have lapsed before the claim committed, so that a poll has already marked the job as lost.
    unclaim: `UPDATE ${messages} SET due_ms = 0, attempts = attempts - 1, running = false, route = r->>'route'
      FROM jsonb_array_elements($3::text::jsonb) AS r
      WHERE ${own} AND id = ANY (ARRAY(SELECT jsonb_array_elements_text($2::text::jsonb))) AND id = r->>'id'
        AND position = coalesce((r->>'position')::bigint, position) AND running
        AND attempts = (r->'attempts')::int AND (due_ms = (r->'untilMs')::bigint OR route = 'lost')
        AND replace(replace(claimed, '${wokenMark}', ''), ' (failed)', '') IS NOT DISTINCT FROM r->>'claimed'
        AND ${briefLockWait} RETURNING ${placeColumns}`,
    // One index lookup per job. With both conditions in the index, each job would look up the whole batch,
    // and a plain equality would allow a hash join that scans the table.
    retry: `UPDATE ${messages} SET due_ms = coalesce(${wokenMs}, (r->4)::bigint), attempts = (r->5)::int, failures = r->>6,
        route = coalesce(r->>7, route), priority = coalesce((r->>8)::int, priority), running = (r->9)::boolean,
        run_at_ms = coalesce(${wokenMs}, (r->>10)::bigint, run_at_ms), ordering_key = coalesce(r->>11, ordering_key),
        cluster = coalesce(nullif(cluster, ''), $1), expires_ms = expires_ms + ${deferredMs},
        envelope = coalesce(r->>15, envelope),
        claimed = CASE WHEN (r->14)::boolean THEN 'failed' ELSE claimed END,
        turn = CASE WHEN (r->16)::boolean THEN 0 ELSE turn END,
        group_key = coalesce(r->>19, group_key), group_max = coalesce((r->>20)::int, group_max),
        ${hasRates ? 'group_rate = coalesce((r->>21)::int[], group_rate),' : ''}
        group_place = CASE WHEN NOT (r->16)::boolean THEN group_place END
      FROM jsonb_array_elements($2::text::jsonb) AS r
      WHERE position + 0 = ANY ($3::text::bigint[]) AND position = ANY (ARRAY[(r->0)::bigint]) AND id = coalesce(r->>1, id)
        AND attempts = coalesce((r->>2)::int, attempts) AND due_ms <= coalesce((r->>3)::bigint, due_ms)
        AND running = coalesce((r->>12)::boolean, running) AND route = coalesce(r->>17, route)
        AND ${briefLockWait} RETURNING ${placeColumns}`,
    giveWay: `DELETE FROM ${messages} AS job
      WHERE cluster = $1 AND id = ANY (ARRAY(SELECT jsonb_object_keys($2::text::jsonb)))
        AND attempts = ($2::text::jsonb ->> id)::int AND position < (
          SELECT max(position + 0) FROM ${messages} WHERE cluster = $1 AND id BETWEEN ${ownId} AND ${ownId} || '~'
            AND ${jobStateSql('$3::bigint')} <> 'delayed')
      RETURNING ${jobColumns('0')}, payload, ordering_key`,
    // Skips locked rows, because waiting for them could deadlock with a batch of acks.
    renew: `WITH renewed AS (UPDATE ${messages} SET due_ms = $4 WHERE position = ANY (ARRAY(
        SELECT position FROM ${messages} WHERE position = ANY ($2::text::bigint[])
          AND running AND attempts = ${heldAttempts} FOR NO KEY UPDATE SKIP LOCKED)))
      SELECT id FROM ${messages} WHERE ${own} AND position = ANY ($2::text::bigint[])
        AND ${heldAttempts} <> CASE WHEN running THEN attempts ELSE -1 END
      UNION ALL SELECT id FROM jsonb_array_elements_text($5::text::jsonb) AS contested (id)
        WHERE id NOT IN (SELECT id FROM ${messages} WHERE position = ANY ($2::text::bigint[]))
          AND (SELECT true FROM ${schema}.dead_letters WHERE id = contested.id LIMIT 1) IS NULL
      UNION ALL SELECT id FROM ${schema}.job_records
        WHERE name = 'stopped' AND id = ANY (ARRAY(SELECT jsonb_object_keys($3::text::jsonb)))`,
    // $2: the time. $3: the application. A job whose lease has ended no longer counts.
    runningClaims: `SELECT concat(position, ' ', split_part(claimed, ' ', 2)) AS claim
      FROM ${messages} WHERE cluster = $1 AND ${held} AND due_ms > $2::bigint AND application = $3 AND running`,
    countPending,
    count: `${countPending}
      UNION ALL SELECT application, 'dead', count(*), 0, '', NULL FROM ${schema}.dead_letters WHERE ${own} GROUP BY 1`,
    // The server's statistics show every change within seconds. It is null if the server keeps none for the table.
    deadVersion: `SELECT pg_relation_filenode(id) || ' ' || pg_postmaster_start_time() || ' ' || (pg_stat_get_tuples_inserted(id)
        + pg_stat_get_tuples_updated(id) + pg_stat_get_tuples_deleted(id)) AS version
      FROM to_regclass('${schema}.dead_letters') AS id WHERE current_setting('track_counts')::bool AND $1::text IS NOT NULL`,
    // It extends `count`. A job that still has its row is counted there. Grouping needs no statistics, unlike a join.
    countKept: `SELECT list, 'kept', count(*), 0, '', NULL FROM (SELECT max(list) AS list FROM (
        SELECT id AS list, substr(name, strpos(name, '.') + 1) AS job FROM ${schema}.job_records
          WHERE id > $3::text AND id < $3::text || '~' AND expires_ms + 0 > $2::bigint
        UNION ALL SELECT NULL, id FROM ${messages} WHERE ${own} AND (running OR attempts > 0)
        UNION ALL SELECT NULL, id FROM ${schema}.dead_letters WHERE ${own}) AS places
      GROUP BY job HAVING count(list) = count(*)) AS jobs GROUP BY list`,
    list: `${listed}, ${inIndexOrder} WHERE ${unplanned(isHinted)} AND ${following} LIMIT $6`,
    // Has a row if the next $7 rows fill a page of $6, or are the last ones.
    sample: `WITH next AS (SELECT ${isWanted} AS is_wanted FROM ${messages}, ${inIndexOrder} WHERE ${following} LIMIT $7::int)
      SELECT 1 AS is_near WHERE CASE WHEN (SELECT count(*) FROM (SELECT FROM next WHERE is_wanted LIMIT $6::int) AS page) = $6::int
        THEN true ELSE (SELECT count(*) FROM next) < $7::int END`,
    pendingJobs: listAmong(ready, timed, `${held} AND running`),
    waitingJobs: listAmong(ready, ...unreadyRows.waiting),
    delayedJobs: listAmong(...unreadyRows.delayed),
    retryingJobs: listAmong(...unreadyRows.retrying),
    runningJobs: listAmong(`${ready} AND route = 'lost'`, ...unreadyRows.running),
    find: `${jobs} AND id = $3`,
    read: `SELECT ${shown}, payload FROM ${messages} WHERE ${own} AND id = $3`,
    cancel: `DELETE FROM ${messages} WHERE ${own} AND id = $2 AND NOT running
      RETURNING application, ordering_key`,
    reschedule: `UPDATE ${messages} SET ${rescheduling}
      WHERE ${own} AND id = $2 AND NOT running RETURNING ${placeColumns}`,
    // It writes the row in any case, so that the end of the attempt has to wait for a caller's transaction.
    markWoken: `UPDATE ${messages} SET claimed = ${withWokenMark}
      WHERE ${own} AND id = $2 AND ${whileOpen} RETURNING id`,
    priorityOf: `SELECT priority FROM ${messages} WHERE ${own} AND id = $2`,
    // Skips the rows that a claim or an app's transaction has locked. A waiter repeats the call.
    // The range on the key makes the planner use the index of keys, rather than scan the primary key.
    raisePriority: `WITH named AS MATERIALIZED (SELECT position, ordering_key FROM ${messages}
        WHERE id = ANY (ARRAY(SELECT jsonb_array_elements_text($3::text::jsonb)))
          AND ${own} AND application || '' = $2 AND NOT running)
      UPDATE ${messages} SET priority = $4::int WHERE position = ANY (ARRAY(
        SELECT position FROM ${messages} WHERE position = ANY (ARRAY(SELECT position FROM named) || ARRAY(
            SELECT first.position
            FROM (SELECT ordering_key, max(position) AS last FROM named WHERE ordering_key IS NOT NULL GROUP BY 1) AS job,
              LATERAL (SELECT position FROM ${messages} WHERE cluster = $1 AND application = $2
                AND ordering_key <= job.ordering_key AND (ordering_key, position) >= (job.ordering_key, 0)
                ORDER BY ordering_key, position LIMIT ${raisedPerKeyMax}) AS first
            WHERE first.position < job.last))
          AND priority + 0 < $4::int AND NOT running FOR NO KEY UPDATE SKIP LOCKED))
      RETURNING ${placeColumns}`,
    // A blocked job that loses its limit becomes due, because no group would wake it.
    rewrite: `WITH ${given} UPDATE ${messages} SET envelope = ${value(1)}, priority = ${value(2, 'int')},
        group_key = ${value(3)}, group_max = ${value(4, 'int')}, ${hasRates ? `group_rate = ${value(5, 'int[]')},` : ''}
        due_ms = CASE WHEN ${value(3)} IS NULL AND ${isBlockedSql} THEN run_at_ms ELSE due_ms END
      WHERE ${own} AND ${isListed} AND id || '' = ${value(0)} AND NOT running AND ${briefLockWait} RETURNING ${placeColumns}`,
    // Any running node makes due jobs ready. The table of nodes counts only where this cluster uses it too.
    abandoned: `WITH RECURSIVE clusters (name) AS (SELECT ''::text COLLATE "C" UNION ALL
        SELECT least(${nextCluster('due_ms > 0')}, ${nextCluster('due_ms = 0 AND expires_ms >= 0')})
        FROM clusters WHERE name IS NOT NULL)
      SELECT name, (SELECT count(*) FROM ${messages} WHERE cluster = name)::text AS count FROM clusters
      WHERE name NOT IN ($1, '') AND NOT ${isRegistered('name')} AND (${isRegistered('$1')} OR EXISTS (
        SELECT FROM ${messages} WHERE cluster = name AND due_ms > 0 AND due_ms < $2::bigint - ${heldMaxMs}))
      LIMIT 10`,
  }
}

/** Hex-encodes a key that contains NUL, which PostgreSQL rejects. Padding prevents collisions. */
export function keyColumn(key: string): string {
  return key.includes('\0') ? Buffer.from(key).toString('hex').padStart(512, '-') : key
}

/** Formats an array literal, because clients disagree on how to bind arrays. */
export function positionsOf(rows: readonly { readonly position?: unknown }[]): string {
  return `{${rows.map(({ position }) => Number(position)).join()}}`
}

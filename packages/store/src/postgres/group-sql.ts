/**
 * The statements that limit how many jobs of a group run at once, and how often they start. In each, `$1` is the cluster.
 *
 * A job beyond its limit is blocked: it gets a due time some minutes ahead, which hides it from claims, and
 * `blocked_until_ms` gets the same value. Whatever else changes the due time thus also ends the block.
 */
import { wokenTurn } from '../woken-turn.ts'
import { allowanceSql, countStartsSql, isUncountedSql, pauseSql } from './group-rate-sql.ts'
import { groupPlaceSql, groupStageSql, groupStages, placeSql } from './online-indexes.ts'
import {
  blockedUntilSql,
  inIndexOrder,
  placeColumns,
  ready,
  type SqlSettings,
} from './postgres-sql.ts'

export type GroupSql = Readonly<
  Record<'block' | 'blockRated' | 'fill' | 'pause' | 'blockedGroups' | 'heldGroups', string>
>

/** Bounds one statement. The next claim blocks the rest of a longer backlog. */
const blockedRowsMax = 10_000
/** For each group, if the statement counts a start. A job that began much later would come too close to the next ones. */
const blockedBesideStartsMax = 200

/** A check of all blocked groups lets other fills go first after this many. */
export const groupsPerPage = 200

const order = `priority DESC, ${groupPlaceSql}`
const orderColumns = `position, priority, ${groupPlaceSql} AS place`

export function groupSql({ schema, hasRates }: SqlSettings): GroupSql {
  return {
    block: blockSql(schema, false),
    blockRated: blockSql(schema, true),
    fill: fillSql(schema, hasRates),
    pause: pauseSql(schema),
    blockedGroups: blockedGroupsSql(schema),
    heldGroups: heldGroupsSql(schema, hasRates),
  }
}

/** The jobs of the group of a row named `job`, in each stage. Those `Here` also have its route. */
function stagesOf(
  schema: string,
): Record<'running' | 'blocked' | 'readyHere' | 'blockedHere', string> {
  const inStage = (stage: number): string => `${schema}.messages WHERE cluster = $1
    AND ${groupStageSql} = ${stage} AND application = job.application AND group_key = job.group_key`
  return {
    running: inStage(groupStages.running),
    blocked: inStage(groupStages.blocked),
    readyHere: `${inStage(groupStages.ready)} AND route = job.route`,
    blockedHere: `${inStage(groupStages.blocked)} AND route = job.route`,
  }
}

/** Two index scans, because one condition for both the priority and the place would read the whole backlog. */
function ahead(jobs: string, max: string): string {
  return `(SELECT count(*) FROM (
    (SELECT FROM ${jobs} AND priority > job.priority ORDER BY ${order} LIMIT ${max})
    UNION ALL (SELECT FROM ${jobs} AND priority = job.priority AND ${groupPlaceSql} < job.place ORDER BY ${order} LIMIT ${max})
    LIMIT ${max}) AS ahead)`
}

/**
 * `$2`: the claimed positions. `$3`: the time. Older blocked jobs count, so that a stream of new ones cannot starve them.
 * The later jobs of the group are blocked too, so that claims need not skip them one by one.
 *
 * It returns the claimed jobs that it has blocked. Rows without `beyond` name a group that has counted a start, and has blocked jobs.
 */
function blockSql(schema: string, isRated: boolean): string {
  const messages = `${schema}.messages`
  const { running, blocked, readyHere, blockedHere } = stagesOf(schema)
  const ifRated = (text: string): string => (isRated ? text : '')
  const claimed = '(SELECT $2::text::bigint[])::bigint[]'
  const until = blockedUntilSql('$3::bigint')
  const reserved = `(SELECT count(*) FROM ${running} AND ${isUncountedSql}
    AND (-priority, ${groupPlaceSql}) < (-job.priority, job.place)) AS reserved`
  const waitingAhead = `${ahead(blockedHere, 'job.group_max')} + ${ahead(readyHere, 'job.group_max')}`
  const laterMax = isRated
    ? `CASE WHEN EXISTS (SELECT FROM counts WHERE granted > 0) THEN ${blockedBesideStartsMax} ELSE ${blockedRowsMax} END`
    : blockedRowsMax
  return `WITH claimed AS MATERIALIZED (SELECT id, application, group_key, group_max, route, ${orderColumns}${ifRated(', group_rate')},
        row_number() OVER (PARTITION BY group_key ORDER BY ${order}) AS rank
      FROM ${messages} WHERE position = ANY (${claimed}) AND running),
    busy AS MATERIALIZED (SELECT group_key, (SELECT count(*) FROM ${running} AND position <> ALL (${claimed})) AS others
      ${ifRated(`, ${reserved}`)} FROM claimed AS job WHERE rank = 1),
    ${isRated ? 'crowded' : 'beyond'} AS MATERIALIZED (SELECT job.* FROM claimed AS job JOIN busy USING (group_key)
      WHERE CASE WHEN rank + others > group_max THEN true
        ELSE rank + others + ${ahead(blockedHere, 'job.group_max')} > group_max END),
    ${ifRated(`${countStartsSql(schema, waitingAhead)},`)}
    free AS MATERIALIZED (SELECT position FROM ${messages} WHERE position = ANY (ARRAY(SELECT position FROM beyond))
      FOR NO KEY UPDATE SKIP LOCKED),
    blocked AS (UPDATE ${messages} SET attempts = attempts - running::int, running = false,
        due_ms = ${until}, blocked_until_ms = ${until}, run_at_ms = coalesce(run_at_ms, accepted_ms)
      WHERE position = ANY (ARRAY(SELECT position FROM free) || ARRAY(
        SELECT later.position FROM (SELECT DISTINCT ON (group_key) * FROM beyond ORDER BY group_key, rank) AS job,
          LATERAL (SELECT position FROM ${readyHere} AND priority <= job.priority
            AND (priority < job.priority OR ${groupPlaceSql} > job.place)
            ORDER BY ${order} LIMIT (SELECT ${laterMax}) FOR UPDATE SKIP LOCKED) AS later
        LIMIT ${blockedRowsMax})))
    SELECT id, CASE WHEN position NOT IN (SELECT position FROM free) THEN position END AS locked, 1 AS beyond FROM beyond
    ${ifRated(`UNION ALL SELECT id, NULL, NULL FROM rated AS job,
      LATERAL (SELECT FROM ${blocked} ORDER BY route LIMIT 1) AS waiting WHERE nth = 1`)}`
}

/**
 * `$2`: the groups. `$3`: the time. Ready jobs count only within their route, because a route may be paused or have no
 * worker. No other job is woken in the place of a locked one, which another node is probably waking.
 *
 * It returns the jobs that it has woken, and a row with `wait_ms` for each route of a group whose rate has nothing left.
 */
function fillSql(schema: string, hasRates: boolean): string {
  const messages = `${schema}.messages`
  const { running, blocked, readyHere, blockedHere } = stagesOf(schema)
  const ifRated = (text: string): string => (hasRates ? text : '')
  /** The turn of a row named `woken`. */
  const turn = `coalesce((SELECT place + 1 FROM (
      SELECT ${placeSql} AS place, group_place, group_key,
        lag(group_key) OVER (ORDER BY ${placeSql} ROWS 1 PRECEDING) AS previous
      FROM ${messages}, ${inIndexOrder} WHERE ${ready} AND application = woken.application AND route = woken.route
        AND priority = woken.priority ORDER BY ${placeSql} LIMIT (SELECT ${wokenTurn.searched})) AS head
      WHERE group_place IS NULL AND (group_key = previous) IS NOT TRUE OFFSET ${wokenTurn.behind - 1} LIMIT 1),
    nextval((SELECT pg_get_serial_sequence('${messages}', 'position')::regclass)))`
  // The condition on `r` is always true, but keeps the planner's estimate too low for JIT compilation.
  return `WITH RECURSIVE routes AS (
      SELECT application, group_key, (SELECT route FROM ${blocked} ORDER BY route LIMIT 1) AS route
      FROM (SELECT r->>0 AS application, (r->>1) COLLATE "C" AS group_key FROM jsonb_array_elements($2::text::jsonb) AS r
        WHERE r || '[]' = r) AS job
      UNION ALL SELECT application, group_key, (SELECT route FROM ${blocked} AND route > job.route ORDER BY route LIMIT 1)
      FROM routes AS job WHERE route IS NOT NULL),
    heads AS MATERIALIZED (SELECT job.*, head.*${ifRated(', wait_ms')},
        greatest(0, least(head.group_max - (SELECT count(*) FROM ${running})${ifRated(', unspent')})) AS free
      FROM routes AS job,
        LATERAL (SELECT group_max, ${orderColumns}${ifRated(', group_rate')} FROM ${blockedHere} ORDER BY ${order} LIMIT 1) AS head
        ${ifRated(`, LATERAL (${allowanceSql(schema, running)}) AS allowance`)}),
    next AS MATERIALIZED (SELECT first.position, free,
        row_number() OVER (PARTITION BY application, group_key ORDER BY first.priority DESC, first.place) AS rank
      FROM heads AS job, LATERAL (SELECT free - ${ahead(readyHere, 'job.free')} AS wanted OFFSET 0) AS room,
        LATERAL (SELECT ${orderColumns} FROM ${blockedHere} ORDER BY ${order} LIMIT wanted) AS first),
    changed AS (UPDATE ${messages} AS woken SET due_ms = 0, blocked_until_ms = $3::bigint, group_place = ${groupPlaceSql},
        turn = ${turn}
      WHERE position = ANY (ARRAY(SELECT position FROM ${messages}
        WHERE position = ANY (ARRAY(SELECT position FROM next WHERE rank <= free)) AND due_ms = blocked_until_ms
        FOR NO KEY UPDATE SKIP LOCKED)) RETURNING ${placeColumns}, turn, group_key)
    SELECT *, NULL::bigint AS wait_ms FROM changed
    ${ifRated('UNION ALL SELECT 0, application, route, 0, 0, 0, group_key, wait_ms FROM heads WHERE wait_ms > 0')}`
}

/** One step of a loose index scan, which reads one blocked job of each group. */
function firstBlocked(schema: string, columns: string, condition: string): string {
  return `(SELECT ${columns} FROM ${schema}.messages, ${inIndexOrder} WHERE cluster = $1 AND group_key IS NOT NULL
    AND ${groupStageSql} = ${groupStages.blocked} AND ${condition} ORDER BY application, group_key LIMIT 1)`
}

/** `$2`, `$3`: the last application and group of the previous page. */
function blockedGroupsSql(schema: string): string {
  const first = (condition: string): string =>
    firstBlocked(schema, 'application, group_key', condition)
  const after = (application: string, key: string): string => `(
    ${first(`application = ${application} AND group_key > ${key}`)} UNION ALL ${first(`application > ${application}`)} LIMIT 1)`
  return `WITH RECURSIVE found AS (${after('$2::text', '$3::text')}
      UNION ALL SELECT later.* FROM found, LATERAL ${after('found.application', 'found.group_key')} AS later)
    SELECT * FROM found LIMIT ${groupsPerPage}`
}

/** `$2`, `$3`: an application and a group, or null. `$4`: the most groups. The applications take turns. */
function heldGroupsSql(schema: string, hasRates: boolean): string {
  const { running, blocked } = stagesOf(schema)
  const keyAfter = (key: string): string =>
    firstBlocked(schema, 'group_key', `application = job.application AND group_key > ${key}`)
  return `WITH RECURSIVE applications AS (${firstBlocked(schema, 'application', 'true')}
      UNION ALL SELECT later.* FROM applications AS job,
        LATERAL ${firstBlocked(schema, 'application', 'application > job.application')} AS later),
    found AS (SELECT application, coalesce($3::text COLLATE "C", ${keyAfter("''")}) AS group_key
        FROM applications AS job WHERE application = coalesce($2::text, application)
      UNION ALL SELECT application, later.group_key FROM found AS job, LATERAL ${keyAfter('job.group_key')} AS later
        WHERE $3::text IS NULL)
    SELECT id${hasRates ? ', wait_ms, paused' : ''} FROM (SELECT * FROM found LIMIT $4::int) AS job,
      LATERAL (SELECT id${hasRates ? ', group_rate' : ''} FROM ${blocked} ORDER BY route, ${order} LIMIT 1) AS head
      ${hasRates ? `, LATERAL (${allowanceSql(schema, running)}) AS allowance` : ''}`
}

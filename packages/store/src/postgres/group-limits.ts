import { queueHeadOf } from '../message-rows.ts'
import { wokenTurn } from '../woken-turn.ts'
import { WriteBatcher } from '../write-batcher.ts'
import { groupPlaceSql, groupStageSql, groupStages, placeSql } from './online-indexes.ts'
import type { KeyedQueues } from './ordering-keys.ts'
import { blockedUntilSql, inIndexOrder, placeColumns, positionsOf, ready } from './postgres-sql.ts'
import type { SqlRow } from './sql-statement.ts'

/** The pause between two checks of all blocked groups. It grows with their number, so that the cost per second does not. */
const recoveryMs = { min: 2_000, perGroup: 20 }

/** Blocks the claimed jobs that exceed their group's limit, and wakes blocked jobs when the group has room. */
export class GroupLimits {
  readonly #sql: ReturnType<typeof groupSql>
  readonly #queues: KeyedQueues
  readonly #fills = new WriteBatcher((groups: readonly string[]) => this.#fill(groups))
  /** On the monotonic clock. */
  #recoverAtMs = 0
  #hasBlockedJobs = false

  constructor(schema: string, queues: KeyedQueues) {
    this.#sql = groupSql(schema)
    this.#queues = queues
  }

  get flushed(): Promise<void> | null {
    return this.#fills.flushed
  }

  /**
   * Releases the claimed rows that exceed their limit, and returns their ids. This runs after the claim has committed,
   * so that of two nodes that claim at once, at least one sees the other.
   *
   * @param parked the ids of the rows that have been released already
   */
  async block(
    rows: readonly SqlRow[],
    parked: ReadonlySet<unknown>,
    { application, nowMs, waitMs }: { application: string; nowMs: number; waitMs: number },
    unclaim: (rows: readonly SqlRow[]) => void,
  ): Promise<Set<unknown>> {
    const limited = rows.filter((row) => row.group_key)
    const starting = limited.filter(({ id }) => !parked.has(id))
    const options = { waitMs, isPrepared: true }
    const beyond =
      starting.length === 0
        ? []
        : await this.#queues.run(this.#sql.block, [positionsOf(starting), nowMs], options)
    const locked = new Set(beyond.filter((row) => row.locked != null).map(({ id }) => id))
    if (locked.size > 0) unclaim(starting.filter(({ id }) => locked.has(id)))
    const ids = new Set(beyond.map(({ id }) => id))
    // While these rows were ready or claimed, a job that finished has left its place to them.
    for (const { id, group_key: key } of limited)
      if (ids.has(id) || parked.has(id)) this.fill(application, key as string)
    return ids
  }

  /** Call after a job of the group has stopped running. `recover` repairs a failure. */
  fill(application: string, key: string): void {
    this.#add(application, key).catch(() => undefined)
  }

  /** Call after each poll, with whether it has found a blocked job. */
  polled(hasBlockedJobs: boolean): void {
    this.#hasBlockedJobs = hasBlockedJobs
    // The cleaner calls `recover` too, and reports a failure.
    if (performance.now() >= this.#recoverAtMs) this.recover().catch(() => undefined)
  }

  /**
   * Fills the groups that nothing else has: after a crash, or when
   * a woken job was cancelled, replaced or rescheduled.
   */
  async recover(): Promise<void> {
    if (!this.#hasBlockedJobs) return
    let groups: readonly SqlRow[] = []
    this.#recoverAtMs = Number.POSITIVE_INFINITY
    try {
      groups = await this.#queues.run(this.#sql.blockedGroups, [], { isPrepared: true })
      await Promise.all(groups.map((row) => this.#add(row.application, row.group_key)))
    } finally {
      this.#recoverAtMs = performance.now() + recoveryMs.min + groups.length * recoveryMs.perGroup
    }
  }

  #add(application: unknown, key: unknown): Promise<unknown> {
    return this.#fills.add(JSON.stringify([application, key]))
  }

  async #fill(groups: readonly string[]): Promise<never[]> {
    const values = [`[${[...new Set(groups)].join()}]`, Date.now()]
    for (const row of await this.#queues.requeue(this.#sql.fill, values, { isPrepared: true }))
      this.#queues.onReady?.(queueHeadOf(row))
    return []
  }
}

/** Bounds one statement. The next claim blocks the rest of a longer backlog. */
const blockedRowsMax = 10_000

const order = `priority DESC, ${groupPlaceSql}`
const orderColumns = `position, priority, ${groupPlaceSql} AS place`

/**
 * The statements that limit how many jobs of a group run at once. In each, `$1` is the cluster.
 *
 * A job beyond its limit is blocked: it gets a due time some minutes ahead, which hides it from claims, and
 * `blocked_until_ms` gets the same value. Whatever else changes the due time thus also ends the block.
 */
function groupSql(schema: string) {
  const messages = `${schema}.messages`
  /** The jobs of the group of a row named `job`. */
  const inStage = (stage: number): string => `${messages} WHERE cluster = $1
    AND ${groupStageSql} = ${stage} AND application = job.application AND group_key = job.group_key`
  const running = inStage(groupStages.running)
  const blocked = inStage(groupStages.blocked)
  const readyHere = `${inStage(groupStages.ready)} AND route = job.route`
  const blockedHere = `${blocked} AND route = job.route`
  /** Two index scans, because one condition for both the priority and the place would read the whole backlog. */
  const ahead = (jobs: string, max: string): string => `(SELECT count(*) FROM (
    (SELECT FROM ${jobs} AND priority > job.priority ORDER BY ${order} LIMIT ${max})
    UNION ALL (SELECT FROM ${jobs} AND priority = job.priority AND ${groupPlaceSql} < job.place ORDER BY ${order} LIMIT ${max})
    LIMIT ${max}) AS ahead)`
  const claimed = '(SELECT $2::text::bigint[])::bigint[]'
  const until = blockedUntilSql('$3::bigint')
  const nextGroup = (after: string): string => `(
    SELECT application, group_key FROM ${messages}, ${inIndexOrder} WHERE cluster = $1 AND group_key IS NOT NULL
      AND ${groupStageSql} = ${groupStages.blocked} ${after} ORDER BY application, group_key LIMIT 1)`
  /** The turn of a row named `woken`. */
  const turn = `coalesce((SELECT place + 1 FROM (
      SELECT ${placeSql} AS place, group_place, group_key,
        lag(group_key) OVER (ORDER BY ${placeSql} ROWS 1 PRECEDING) AS previous
      FROM ${messages}, ${inIndexOrder} WHERE ${ready} AND application = woken.application AND route = woken.route
        AND priority = woken.priority ORDER BY ${placeSql} LIMIT (SELECT ${wokenTurn.searched})) AS head
      WHERE group_place IS NULL AND (group_key = previous) IS NOT TRUE OFFSET ${wokenTurn.behind - 1} LIMIT 1),
    nextval((SELECT pg_get_serial_sequence('${messages}', 'position')::regclass)))`
  return {
    // $2: the claimed positions. $3: the time. Older blocked jobs count, so that a stream of new ones cannot starve them.
    // The later jobs of the group are blocked too, so that claims need not skip them one by one.
    block: `WITH claimed AS MATERIALIZED (SELECT id, application, group_key, group_max, route, ${orderColumns},
          row_number() OVER (PARTITION BY group_key ORDER BY ${order}) AS rank
        FROM ${messages} WHERE position = ANY (${claimed}) AND running),
      busy AS MATERIALIZED (SELECT group_key, (SELECT count(*) FROM ${running} AND position <> ALL (${claimed})) AS others
        FROM claimed AS job WHERE rank = 1),
      beyond AS MATERIALIZED (SELECT job.* FROM claimed AS job JOIN busy USING (group_key)
        WHERE CASE WHEN rank + others > group_max THEN true
          ELSE rank + others + ${ahead(blockedHere, 'job.group_max')} > group_max END),
      free AS MATERIALIZED (SELECT position FROM ${messages} WHERE position = ANY (ARRAY(SELECT position FROM beyond))
        FOR NO KEY UPDATE SKIP LOCKED),
      blocked AS (UPDATE ${messages} SET attempts = attempts - running::int, running = false,
          due_ms = ${until}, blocked_until_ms = ${until}, run_at_ms = coalesce(run_at_ms, accepted_ms)
        WHERE position = ANY (ARRAY(SELECT position FROM free) || ARRAY(
          SELECT later.position FROM (SELECT DISTINCT ON (group_key) * FROM beyond ORDER BY group_key, rank) AS job,
            LATERAL (SELECT position FROM ${readyHere} AND priority <= job.priority
              AND (priority < job.priority OR ${groupPlaceSql} > job.place)
              ORDER BY ${order} LIMIT (SELECT ${blockedRowsMax}) FOR UPDATE SKIP LOCKED) AS later
          LIMIT ${blockedRowsMax})))
      SELECT id, CASE WHEN position NOT IN (SELECT position FROM free) THEN position END AS locked FROM beyond`,
    // $2: the groups. $3: the time. Ready jobs count only within their route, because a route may be paused or have no
    // worker. No other job is woken in the place of a locked one, which another node is probably waking.
    // The condition on `r` is always true, but keeps the planner's estimate too low for JIT compilation.
    fill: `WITH RECURSIVE routes AS (
        SELECT application, group_key, (SELECT route FROM ${blocked} ORDER BY route LIMIT 1) AS route
        FROM (SELECT r->>0 AS application, (r->>1) COLLATE "C" AS group_key FROM jsonb_array_elements($2::text::jsonb) AS r
          WHERE r || '[]' = r) AS job
        UNION ALL SELECT application, group_key, (SELECT route FROM ${blocked} AND route > job.route ORDER BY route LIMIT 1)
        FROM routes AS job WHERE route IS NOT NULL),
      heads AS MATERIALIZED (SELECT job.*, head.*, greatest(0, head.group_max - (SELECT count(*) FROM ${running})) AS free
        FROM routes AS job, LATERAL (SELECT group_max, ${orderColumns} FROM ${blockedHere} ORDER BY ${order} LIMIT 1) AS head),
      next AS MATERIALIZED (SELECT first.position, free,
          row_number() OVER (PARTITION BY application, group_key ORDER BY first.priority DESC, first.place) AS rank
        FROM heads AS job, LATERAL (SELECT free - ${ahead(readyHere, 'job.free')} AS wanted OFFSET 0) AS room,
          LATERAL (SELECT ${orderColumns} FROM ${blockedHere} ORDER BY ${order} LIMIT wanted) AS first)
      UPDATE ${messages} AS woken SET due_ms = 0, blocked_until_ms = $3::bigint, group_place = ${groupPlaceSql},
        turn = ${turn}
      WHERE position = ANY (ARRAY(SELECT position FROM ${messages}
        WHERE position = ANY (ARRAY(SELECT position FROM next WHERE rank <= free)) AND due_ms = blocked_until_ms
        FOR NO KEY UPDATE SKIP LOCKED)) RETURNING ${placeColumns}, turn`,
    // A loose index scan, which reads one job per group.
    blockedGroups: `WITH RECURSIVE found AS (${nextGroup('')} UNION ALL SELECT later.* FROM found, LATERAL (
        ${nextGroup('AND application = found.application AND group_key > found.group_key')}
        UNION ALL ${nextGroup('AND application > found.application')} LIMIT 1) AS later)
      SELECT * FROM found`,
  }
}

import type { QueueName } from '@nodosum/kernel'
import { lowestPriority, queueHeadOf } from '../message-rows.ts'
import { groupStageSql, groupStages, placeSql } from './online-indexes.ts'
import { expiring, inIndexOrder, ready, readyByPosition } from './postgres-sql.ts'
import { planGenerationSql } from './prepared-statements.ts'
import type { SqlRow } from './sql-statement.ts'

/** Claims use the hints once a sweep takes the server this long. */
const slowSweepMs = 0.5
/** Sweeps take at most one part in this many of a server's core. */
const sweepShare = 50
/** The tail stays this many positions behind, so that claims see the jobs of short transactions. */
const tailMargin = 1_000
/** A step reads the due times that are this close to now. */
const windowMs = 1_000
const hintsMax = 1_000
/** A sweep reads this many priorities of each queue. */
const prioritiesMax = 64

type Run = (text: string, values: readonly unknown[]) => Promise<readonly SqlRow[]>
type Head = ReturnType<typeof queueHeadOf>

/** One index scan of a claim. */
type Scan = readonly [highestPriority: number, lowestPriority: number, fromPosition: number]

/** What a poll has found. `rows[0]` also has the pauses and the next tick. */
export interface Polled {
  readonly heads: readonly Head[]
  readonly nextMs: number
  readonly rows: readonly SqlRow[]
}

/**
 * Lets polls and claims skip the index entries of finished jobs, which pile up under load and beside an old snapshot
 * (benchmark `postgres-snapshot-jobs`). Each queue and priority is read from a hint, which is its lowest ready
 * position, or else from the tail of the table.
 *
 * A job can become ready before a hint, as when its transaction commits late. A sweep, which reads from the front,
 * then finds it. Every poll is a sweep unless sweeps are slow, so a wrong hint only ever delays a job.
 */
export class QueueCursor {
  /** No job is known to be due or expired before this time. */
  fromMs = 0
  readonly #sql: ReturnType<typeof pollSql>
  readonly #run: Run
  /** Of the latest claims, oldest first. A scan can jump to a position only within its first priority. */
  readonly #priorities = new Set([0])
  #hints: readonly Head[] = []
  /** The jobs that this node has made ready since the last poll began. */
  #requeued: readonly Head[] = []
  /** Zero while everything is read from the front. */
  #tail = 0
  /** Stands in for the sequence, which not every role may read. */
  #newest = 0
  #soon = ''
  /** The last two durations. The shorter counts, because a busy server can hold up any one statement. */
  #sweepsMs = [0, 0]
  /** On the monotonic clock. */
  #sweptMs = 0

  constructor(schema: string, run: Run) {
    this.#sql = pollSql(schema)
    this.#run = run
  }

  /** Call with jobs that this node has inserted or claimed. */
  saw(position: number, priority = 0): void {
    if (position > this.#newest) this.#newest = position
    if (this.#priorities.add(priority).size > prioritiesMax)
      this.#priorities.delete(this.#priorities.values().next().value as number)
  }

  /** Call with the `placeColumns` of the jobs that this node may have made ready or due. */
  requeued(rows: readonly SqlRow[]): void {
    for (const row of rows) this.fromMs = Math.min(this.fromMs, Number(row.due_ms) || this.fromMs)
    const ready = rows.filter((row) => Number(row.due_ms) === 0).map(queueHeadOf)
    if (ready.length > 0) this.#requeued = lowest([...this.#requeued, ...ready]).slice(0, hintsMax)
  }

  /** Lists the scans that find a queue's jobs in order. */
  scans({ application, route }: QueueName, priorityMin: number): Scan[] {
    const starts = new Map([[-lowestPriority - 1, this.#tail]])
    if (this.#tail > 0) {
      for (const priority of this.#priorities) starts.set(priority, this.#tail)
      for (const { priority, position, ...queue } of [...this.#hints, ...this.#requeued])
        if (queue.application === application && queue.route === route)
          starts.set(priority, Math.min(position, starts.get(priority) ?? this.#tail))
    }
    return [...starts]
      .filter(([priority]) => priority >= priorityMin)
      .sort(([one], [other]) => other - one)
      .map(([priority, from], at, all) => [
        priority,
        (all[at + 1]?.[0] ?? priorityMin - 1) + 1,
        from,
      ])
  }

  async poll(nowMs: number): Promise<Polled> {
    const seen = this.#newest
    this.#hints = lowest([...this.#hints, ...this.#requeued])
    this.#requeued = []
    const rows = await this.#read(nowMs)
    const { newest, due, soon } = rows[0] ?? {}
    const nextMs = Number(due ?? Number.POSITIVE_INFINITY)
    this.#hints = lowest(rows.filter(({ route }) => typeof route === 'string').map(queueHeadOf))
    this.#soon = (soon ?? '') as string
    const isComplete =
      this.#hints.length <= hintsMax && !rows.some(({ rank }) => Number(rank) === prioritiesMax)
    const isUsed = isComplete && Math.min(...this.#sweepsMs) >= slowSweepMs
    this.#tail = isUsed ? Math.max(0, Math.max(seen, Number(newest ?? 0)) - tailMargin) : 0
    // A failover or a restore can rewind the positions.
    if (newest != null) this.#newest = Number(newest)
    this.fromMs = Math.min(nextMs, nowMs - windowMs)
    return { heads: lowest(this.#hints, nameOf), nextMs, rows }
  }

  async #read(nowMs: number): Promise<readonly SqlRow[]> {
    const sweepMs = Math.min(...this.#sweepsMs)
    const toMs = sweepMs < slowSweepMs ? Number.MAX_SAFE_INTEGER : nowMs + windowMs
    if (this.#tail > 0 && performance.now() - this.#sweptMs < sweepShare * sweepMs) {
      const positions = [JSON.stringify(this.#hints), this.#tail, `{${this.#soon}}`]
      return await this.#run(this.#sql.step, [this.fromMs, toMs, ...positions])
    }
    this.#sweptMs = performance.now()
    const rows = await this.#run(this.#sql.sweep, [0, toMs])
    this.#sweepsMs = [...this.#sweepsMs.slice(1), Number(rows[0]?.walk_ms ?? 0)]
    return rows
  }
}

export function nameOf({ application, route }: QueueName | SqlRow): string {
  return `${application as string} ${route as string}`
}

/** Keeps the job of each group that a claim would take first. */
function lowest(
  jobs: readonly Head[],
  groupOf = (job: Head): string => `${job.priority} ${nameOf(job)}`,
): Head[] {
  return [...Map.groupBy(jobs, groupOf).values()].map(
    (group) =>
      group.sort(
        (one, other) => other.priority - one.priority || one.position - other.position,
      )[0] as Head,
  )
}

/** The two forms of a poll. `$1` is the cluster, and both look for due times between `$2` and `$3`. */
function pollSql(schema: string) {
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

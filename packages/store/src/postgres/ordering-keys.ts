import { type DatabaseClient, isNodosumError } from '@nodosum/kernel'
import { queueHeadOf } from '../message-rows.ts'
import { isLocked, LockAwareBatcher } from './lock-aware-batcher.ts'
import type { RunOptions } from './postgres-connection.ts'
import {
  briefLockWait,
  isParked,
  parkedMs,
  placeColumns,
  positionsOf,
  withBriefLockWait,
} from './postgres-sql.ts'
import type { SqlRow } from './sql-statement.ts'

/** Bounds the background retries for keys whose next job is locked. Beyond it, `recoverKeys` wakes them. */
const lockedMax = { ms: 60_000, keys: 10_000 }

/** Keys that an ack has left empty are checked once more after this time, or once there are this many. */
const recheck = { ms: 1_000, keys: 1_000 }

type Run = (
  text: string,
  values: readonly unknown[],
  options?: RunOptions,
) => Promise<readonly SqlRow[]>

/** What keys and groups use of `PostgresQueues`. */
export interface KeyedQueues {
  onReady: ((job: ReturnType<typeof queueHeadOf>) => void) | undefined
  readonly run: Run
  readonly requeue: Run
  requeued(rows: readonly SqlRow[]): void
  giveWay(attemptsById: Readonly<Record<string, number | string>>, nowMs: number): Promise<string[]>
}

/** Parks the jobs whose ordering key is busy, and wakes each when its turn comes. */
export class OrderingKeys {
  readonly #sql: ReturnType<typeof keySql>
  readonly #queues: KeyedQueues
  readonly #emptied: SqlRow[] = []
  #timer: NodeJS.Timeout | undefined
  readonly #locked = new Set<string>()
  readonly #lateAdvances = new LockAwareBatcher(async (keys: readonly string[]) => {
    await this.#queues.run(this.#sql.awaitFirst, [`[${keys.join()}]`])
    return await this.#advance(keys)
  }, lockedMax.ms)

  constructor(schema: string, queues: KeyedQueues) {
    this.#sql = keySql(schema)
    this.#queues = queues
  }

  /**
   * Releases the claimed rows whose key is busy, and returns their ids. This runs after the claim has committed, so
   * that of two nodes that claim at once, at least one sees the other.
   */
  async park(
    rows: readonly SqlRow[],
    { application, nowMs, waitMs }: { application: string; nowMs: number; waitMs: number },
    unclaim: (rows: readonly SqlRow[]) => void,
  ): Promise<Set<unknown>> {
    const keyed = rows.filter((row) => row.ordering_key)
    if (keyed.length === 0) return new Set()
    const values = [application, positionsOf(keyed), nowMs]
    const parked = await this.#queues.run(this.#sql.park, values, { waitMs, isPrepared: true })
    const locked = new Set(parked.filter((row) => row.locked != null).map(({ id }) => id))
    if (locked.size > 0) unclaim(keyed.filter(({ id }) => locked.has(id)))
    // The job that held the key may have finished meanwhile.
    await this.advance(parked)
    // An open transaction may have cancelled that job, before there was a parked one to wake.
    for (const row of parked) if (row.changing != null) void this.#advanceLater(keyOf(row))
    const ids = new Set(
      [...parked, ...keyed.filter(({ mark }) => mark === 'parked')].map(({ id }) => id),
    )
    // A replacement that commits or becomes due after its predecessor has failed is noticed at the next claim of either.
    const blocking = parked.flatMap(({ failed }) => (failed ? [String(failed).split(' ')] : []))
    this.#queues.giveWay(Object.fromEntries(blocking), nowMs).catch(() => undefined)
    const retried = keyed.filter(({ id, mark }) => mark === 'failed' && !ids.has(id))
    const attempts = Object.fromEntries(retried.map((row) => [row.id, Number(row.attempts)]))
    for (const id of await this.#queues.giveWay(attempts, nowMs)) ids.add(id)
    return ids
  }

  /** Call with the rows of an ack, which has woken the `next` job of each key if that was parked and not locked. */
  async acked(rows: readonly SqlRow[]): Promise<void> {
    const keyed = rows.filter((row) => row.ordering_key)
    const woken = keyed.filter(({ route }) => route != null)
    this.#woke(woken.map((row) => ({ ...row, position: row.next, due_ms: 0 })))
    this.#emptied.push(...keyed.filter(({ next }) => next == null))
    if (this.#emptied.length >= recheck.keys) void this.recheck()
    else if (this.#emptied.length > 0)
      this.#timer ??= setTimeout(() => void this.recheck(), recheck.ms).unref()
    await this.advance(keyed.filter(({ next, route }) => next != null && route == null))
  }

  /** Wakes the jobs that were enqueued and parked while the ack before them was committing. */
  recheck(): Promise<void> {
    clearTimeout(this.#timer)
    this.#timer = undefined
    return this.advance(this.#emptied.splice(0))
  }

  /** Wakes the parked jobs that nothing else has. */
  async recover(nowMs: number): Promise<void> {
    await this.#queues.requeue(this.#sql.recover, [nowMs])
  }

  /** Makes the next job of each row's key ready. Call it after the rows have left their queue. */
  async advance(rows: readonly SqlRow[], client?: DatabaseClient): Promise<void> {
    const keys = rows.filter((row) => row.ordering_key).map(keyOf)
    if (keys.length === 0) return
    await this.#advance(keys, client).catch((error: unknown) => {
      // A call that was not awaited has made its change, which may have committed since.
      const hasEnded = isNodosumError(error) && error.details.transactionEnded === true
      // `recoverKeys` wakes the jobs anyway, but a caller must learn that its transaction has failed.
      if (client !== undefined && !hasEnded) throw error
      if (hasEnded || isLocked(error)) for (const key of keys) void this.#advanceLater(key)
    })
  }

  async #advance(keys: readonly string[], client?: DatabaseClient): Promise<readonly SqlRow[]> {
    const text = client === undefined ? withBriefLockWait(this.#sql.advance) : this.#sql.advance
    const rows = await this.#queues.run(text, [`[${keys.join()}]`], { client, isPrepared: true })
    if (client === undefined) this.#woke(rows)
    return rows
  }

  #woke(rows: readonly SqlRow[]): void {
    this.#queues.requeued(rows)
    for (const row of rows) this.#queues.onReady?.(queueHeadOf(row))
  }

  async #advanceLater(key: string): Promise<void> {
    if (this.#locked.has(key) || this.#locked.size >= lockedMax.keys) return
    this.#locked.add(key)
    await this.#lateAdvances.add(key).catch(() => undefined)
    this.#locked.delete(key)
  }
}

function keyOf(row: SqlRow): string {
  return JSON.stringify([row.application, row.ordering_key])
}

/** All fragments below refer to the `application` and `ordering_key` of a row named `job`. */
const sameApplication = 'cluster = $1 AND application = job.application'
const sameKey = `${sameApplication} AND ordering_key = job.ordering_key`

/** In each statement, `$1` is the cluster. */
function keySql(schema: string) {
  const messages = `${schema}.messages`
  // With `=`, the primary key would also be in the wanted order, and a table that was analyzed while it was nearly
  // empty would be scanned along it.
  const fromFirst = `FROM ${messages} WHERE ${sameApplication} AND ordering_key <= job.ordering_key
    AND (ordering_key, position) >= (job.ordering_key, 0) ORDER BY ordering_key, position LIMIT 1`
  const first = `(SELECT position ${fromFirst})`
  const anyRuns = (condition: string): string =>
    `(SELECT true FROM ${messages} WHERE ${sameKey} AND ${condition} LIMIT 1) IS NOT NULL`
  const runsElsewhere = 'running AND position <> ALL ($3::text::bigint[])'
  const givenKeys = `(SELECT DISTINCT r->>0 AS application, r->>1 AS ordering_key
    FROM jsonb_array_elements($2::text::jsonb) AS r) AS job`
  const wake = `UPDATE ${messages} AS job SET due_ms = 0, parked = false`

  // Also parks the key's other ready jobs, so that claims need not skip them one by one.
  const park = `WITH blocked AS MATERIALIZED (
      SELECT job.*, CASE WHEN NOT is_behind THEN (SELECT CASE WHEN NOT running THEN ARRAY[nullif(xmax::text, '0'),
            CASE WHEN claimed = 'failed' THEN id || ' ' || attempts END] END
          ${fromFirst}) END AS head
      FROM (SELECT position, id, $2::text AS application, ordering_key, running,
          position > min(position) OVER (PARTITION BY ordering_key) AS is_behind
        FROM ${messages} WHERE position = ANY ((SELECT $3::text::bigint[])::bigint[]) AND (running OR parked)) AS job
      WHERE is_behind OR NOT running OR position > ${first} OR ${anyRuns(runsElsewhere)}),
    free AS MATERIALIZED (SELECT position FROM ${messages} WHERE position = ANY (ARRAY(SELECT position FROM blocked))
      FOR NO KEY UPDATE SKIP LOCKED),
    parked AS (UPDATE ${messages} SET attempts = attempts - running::int, running = false,
        due_ms = greatest($4::bigint + ${parkedMs.min}, least(expires_ms, $4::bigint + ${parkedMs.max})),
        parked = true, run_at_ms = coalesce(run_at_ms, accepted_ms)
      WHERE position = ANY (ARRAY(SELECT position FROM free) || ARRAY(
        SELECT later.position
        FROM (SELECT application, ordering_key, min(position) AS first FROM blocked GROUP BY 1, 2) AS job, LATERAL (
          SELECT position FROM ${messages} WHERE ${sameKey} AND position > first AND due_ms = 0 AND NOT running
          LIMIT 10000 FOR UPDATE SKIP LOCKED) AS later)))
    SELECT id, application, ordering_key, head[1] AS changing, head[2] AS failed,
      CASE WHEN position NOT IN (SELECT position FROM free) THEN position END AS locked
    FROM blocked`
  return {
    park,
    advance: `${wake} WHERE parked AND position = ANY (ARRAY(SELECT ${first} FROM ${givenKeys}))
      AND NOT ${anyRuns('running')} RETURNING ${placeColumns}`,
    // Fails while an open transaction is deleting the first job of a key.
    awaitFirst: `SELECT position FROM ${messages} WHERE position = ANY (ARRAY(SELECT ${first} FROM ${givenKeys}))
      AND NOT running AND ${briefLockWait} FOR KEY SHARE`,
    recover: `${wake} WHERE position = ANY (ARRAY(
      SELECT position FROM ${messages} WHERE parked AND position = ANY (ARRAY(SELECT ${first}
        FROM (SELECT DISTINCT application, ordering_key FROM ${messages} WHERE cluster = $1 AND ${isParked}) AS job
        WHERE NOT ${anyRuns('running')}))
      FOR NO KEY UPDATE SKIP LOCKED)) RETURNING ${placeColumns}`,
  }
}

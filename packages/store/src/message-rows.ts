/** The row format that the SQLite and PostgreSQL stores share. */

import type {
  DeadLetter,
  DeadLetterFilter,
  FailedDelivery,
  JobCounts,
  JobState,
  MessageToStore,
  NewestRows,
  QueueName,
  Settlement,
  StoredJob,
  StoredMessage,
} from '@nodosum/kernel'
import { type JobRecord, NodosumError, type Placement } from '@nodosum/kernel'
import { mergeCounts, noJobs } from '@nodosum/kernel/internal'
import type { SqlRow } from './postgres/sql-statement.ts'

/** The smallest value of the `priority` column. */
export const lowestPriority = -2_147_483_648

/** The placement of a job that was stored without one. */
export const unrouted: Placement = { route: 'unrouted', priority: 0, isRunning: false }

/** What `claimForHandoff` of a shared store throws. */
export function noHandoffError(): NodosumError {
  const message =
    'cannot hand off the jobs of a shared store: open it on the node that is to run them'
  return new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
}

/** Omitted filter fields are bound as null. */
export function filterValues(filter: DeadLetterFilter): (string | number | null)[] {
  const { id, application, reason, beforeMs } = filter
  return [
    id ?? null,
    application ?? null,
    reason ?? null,
    beforeMs === undefined ? null : Math.ceil(beforeMs),
  ]
}

/** A claim from a queue omits the columns that its caller knows. */
export function messageOf(
  row: SqlRow,
  application: string = row.application as string,
  dueMs: number = Number(row.due_ms),
): StoredMessage {
  const message = commonOf(row) as { -readonly [Name in keyof StoredMessage]: StoredMessage[Name] }
  message.application = application
  message.payload = row.payload as Uint8Array
  message.dueMs = dueMs
  if (row.run_at_ms) message.runAtMs = Number(row.run_at_ms)
  if (Number(row.turn) > 0) message.turn = Number(row.turn)
  if (row.group_key) message.groupKey = row.group_key as string
  if (row.rate_ms) message.hasGroupRate = true
  return message
}

/** Returns a job's place in its queue. A `turn` of 0 marks a job that draws its turn when it becomes due. */
export function placeOf({ position, turn }: SqlRow): number {
  return Math.max(Number(position), Number(turn ?? 0))
}

/** Returns the new value of `run_at_ms`, or null if the job is not being delayed. */
export function runAtOf({
  dueMs,
  placement,
}: Pick<MessageToStore, 'dueMs' | 'placement'>): number | null {
  return placement?.isRunning === false && dueMs > 0 ? Math.round(dueMs) : null
}

/** Returns the due time and the deferral of a retry. @param isWoken whether `markWoken` has marked its job */
export function delayOf(
  retry: Settlement & { readonly kind: 'postponed' },
  isWoken: boolean | undefined,
): Pick<typeof retry, 'dueMs' | 'deferredMs'> {
  return isWoken && retry.wokenMs !== undefined ? { dueMs: retry.wokenMs } : retry
}

export function jobOf(row: SqlRow): StoredJob {
  const [payloadBytes, runAtMs] = [Number(row.payload_bytes), Number(row.run_at_ms)]
  const job = {
    ...commonOf(row),
    payloadBytes,
    runAtMs,
    state: row.state as JobState,
    ...attemptOf(row),
  }
  return row.payload ? { ...job, payload: row.payload as Uint8Array } : job
}

/** In a row that a release before 3039cf92 has stored, `claimed` may describe an earlier attempt. */
function attemptOf({ claimed, state, attempts }: SqlRow): Pick<StoredJob, 'worker' | 'startedMs'> {
  if (state !== 'running' || typeof claimed !== 'string') return {}
  const [attempt, startedMs, worker] = claimed.split(' ')
  if (Number(attempt) !== Number(attempts)) return {}
  return { startedMs: Number(startedMs), ...(worker && { worker }) }
}

export function recordOf({ id, name, value, expires_ms }: SqlRow): JobRecord {
  return { id, name, value, expiresMs: Number(expires_ms) } as JobRecord
}

export function queueHeadOf(row: SqlRow): QueueName & { priority: number; position: number } {
  const [application, route] = [row.application as string, row.route as string]
  return { application, route, priority: Number(row.priority), position: placeOf(row) }
}

/** Sums rows with the columns `application`, `state`, `count`, `oldest` and `route`. */
export function countsOf(
  rows: readonly SqlRow[],
  isDormant?: (route: string, application: string) => boolean,
): readonly JobCounts[] {
  const isWaiting = ({ state, route, application }: SqlRow): boolean =>
    state === 'waiting' && !isDormant?.(route as string, application as string)
  return mergeCounts(
    rows.map((row) => ({
      ...noJobs(row.application as string),
      [row.state as JobState]: Number(row.count),
      oldestDueMs: isWaiting(row) && row.oldest != null ? Number(row.oldest) : null,
    })),
  )
}

/** Adds to each count what its rows say in the column `hold`. */
export function withHolds(counts: readonly JobCounts[], rows: readonly SqlRow[]): JobCounts[] {
  const held = Map.groupBy(
    rows.filter(({ hold }) => hold),
    ({ application }) => application,
  )
  return counts.map((one) => {
    const own = held.get(one.application)
    if (own === undefined) return one
    const waitingFor = (cause: string): number =>
      own
        .filter(({ state, hold }) => state === 'waiting' && hold === cause)
        .reduce((sum, { count }) => sum + Number(count), 0)
    const workers = own
      .filter(({ state }) => state === 'running')
      .map(({ hold, count }) => [hold as string, Number(count)] as const)
    return {
      ...one,
      holds: { group: waitingFor('group'), orderingKey: waitingFor('key'), workers },
    }
  })
}

export function deadLetterOf(row: SqlRow): DeadLetter {
  return {
    ...commonOf(row),
    payloadBytes: Number(row.payload_bytes),
    diedMs: Number(row.died_ms),
    reason: row.reason as string,
  }
}

/** Converts the shared columns of a row. PostgreSQL clients return bigint columns as strings. */
function commonOf(row: SqlRow): Omit<StoredMessage, 'payload' | 'dueMs'> {
  return {
    position: Number(row.position),
    id: row.id as string,
    application: row.application as string,
    envelope: row.envelope as string,
    acceptedMs: Number(row.accepted_ms),
    expiresMs: Number(row.expires_ms),
    attempts: Number(row.attempts),
    failures: row.failures === '[]' ? [] : (JSON.parse(row.failures as string) as FailedDelivery[]),
  }
}

/**
 * No index has the jobs of an application or a state by position. Where they are common, the end of the primary key
 * has enough of them. Otherwise, the indexes of the queues find them without reading the jobs in between.
 *
 * @param run each row has the number of examined jobs as `scanned`. `tailRows` bounds the walk along the primary key
 */
export async function newestJobs(
  { limit, scanMax }: Parameters<NewestRows['jobs']>[1],
  run: (source: 'tail' | 'indexes', tailRows: number) => Promise<readonly SqlRow[]>,
): ReturnType<NewestRows['jobs']> {
  const isFull = ([row]: readonly SqlRow[]): boolean => Number(row?.scanned) === scanMax
  const tail = await run('tail', 500 + 4 * scanMax)
  const rows = isFull(tail) ? tail : await run('indexes', 0)
  return { rows: rows.map(jobOf), hasMore: isFull(rows) || rows.length === limit }
}

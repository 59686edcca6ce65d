/** Reads what became of the last job of each stored schedule. */
import type { ScheduleRow, StoredRun } from '@nodosum/kernel'
import type { StoredSchedule } from '@nodosum/kernel/internal'
import type { EncodedStatus } from '../records/job-status.ts'
import type { QueryContext } from './query-context.ts'

type LastRun = StoredSchedule['lastRun']

/** Returns one entry for each row. */
export async function lastRunsOf(
  rows: readonly ScheduleRow[],
  context: QueryContext,
): Promise<LastRun[]> {
  if (rows.length === 0) return []
  const keys = rows.map(({ key }) => key)
  const runs = await context.store.shared?.lastRuns(keys, context.nowMs)
  return await Promise.all(rows.map((row) => lastRunOf(row, runs?.get(row.key), context)))
}

async function lastRunOf(
  row: ScheduleRow,
  stored: StoredRun | undefined,
  { store }: QueryContext,
): Promise<LastRun> {
  if (stored === undefined) return undefined
  const { timing, nextMs, state = 'unknown', ...run } = stored
  // The stored record is stale: a release that recorded no runs has enqueued a later tick.
  if (timing === row.timing && nextMs < row.tickMs) return undefined
  // Such a release has stored the end of a job only if its method keeps it. The store batches these reads.
  const records =
    state === 'unknown' || state === 'dead'
      ? await store.records.read(run.messageId).catch(() => [])
      : []
  const outcome = records.find(({ name }) => name === 'outcome')
  if (outcome === undefined) return { ...run, state }
  const kept = JSON.parse(outcome.value) as EncodedStatus
  const [finishedMs, startedMs] = [Number(kept.finishedMs), kept.firstStartedMs ?? kept.startedMs]
  return {
    messageId: run.messageId,
    plannedMs: run.plannedMs,
    state: kept.state,
    finishedMs,
    ...(startedMs !== undefined && { durationMs: finishedMs - startedMs }),
  }
}

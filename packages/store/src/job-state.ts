/** Derives the state that users see from a pending row. The two forms must agree. */
import type { JobState, Placement, StoredMessage } from '@nodosum/kernel'

export function jobStateOf(
  { dueMs, runAtMs, attempts }: StoredMessage,
  { isRunning, route }: Placement,
  nowMs: number,
): JobState {
  if (isRunning) return 'running'
  if (dueMs === 0 || (runAtMs ?? dueMs) <= nowMs) return 'waiting'
  if (attempts > 0) return 'retrying'
  // A routed job that was never delayed has a due time only while a claim examines it.
  return runAtMs === undefined && route !== 'unrouted' ? 'waiting' : 'delayed'
}

/** A row with a later due time is claimed, or a handoff has skipped it because its key was missing. */
export const maxDateMs = 8_640_000_000_000_000

/** The SQL expression for when a pending row may start. A row of version 1 has its delay or backoff only in `due_ms`. */
export const runAtSql: string = `coalesce(run_at_ms,
  CASE WHEN route = 'unrouted' AND due_ms BETWEEN accepted_ms AND ${maxDateMs} THEN due_ms ELSE accepted_ms END)`

/** The SQL expression for the state of a pending row. */
export function jobStateSql(nowMs: string): string {
  return `CASE WHEN running THEN 'running' WHEN due_ms = 0 OR coalesce(run_at_ms, due_ms) <= ${nowMs} THEN 'waiting'
    WHEN attempts > 0 THEN 'retrying' WHEN run_at_ms IS NULL AND route <> 'unrouted' THEN 'waiting' ELSE 'delayed' END`
}

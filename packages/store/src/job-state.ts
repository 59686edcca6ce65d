/** Derives the state that users see from a pending row. The two forms must agree. */
import type { JobState, StoredMessage } from '@nodosum/kernel'

export function jobStateOf(
  { dueMs, runAtMs, attempts }: StoredMessage,
  isRunning: boolean,
  nowMs: number,
): JobState {
  if (isRunning) return 'running'
  if (dueMs === 0 || (runAtMs ?? dueMs) <= nowMs) return 'waiting'
  return attempts > 0 ? 'retrying' : 'delayed'
}

/** The SQL expression for the state of a pending row. */
export function jobStateSql(nowMs: string): string {
  return `CASE WHEN running THEN 'running' WHEN due_ms = 0 OR coalesce(run_at_ms, due_ms) <= ${nowMs} THEN 'waiting'
    WHEN attempts > 0 THEN 'retrying' ELSE 'delayed' END`
}

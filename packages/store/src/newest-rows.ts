/** What the SQL stores share to read their newest pending jobs. */
import type { NewestRows } from '@nodosum/kernel'
import { jobOf } from './message-rows.ts'
import type { SqlRow } from './postgres/sql-statement.ts'

type Read = NewestRows['jobs']

/**
 * No index has the jobs of an application or a state by position. Where they are common, the end of the primary key
 * has enough of them. Otherwise, the indexes of the queues find them without reading the jobs in between.
 *
 * @param run each row has the number of examined jobs as `scanned`. `tailRows` bounds the walk along the primary key
 */
export async function newestJobs(
  { limit, scanMax }: Parameters<Read>[1],
  run: (source: 'tail' | 'indexes', tailRows: number) => Promise<readonly SqlRow[]>,
): ReturnType<Read> {
  const isFull = ([row]: readonly SqlRow[]): boolean => Number(row?.scanned) === scanMax
  const tail = await run('tail', 500 + 4 * scanMax)
  const rows = isFull(tail) ? tail : await run('indexes', 0)
  return { rows: rows.map(jobOf), hasMore: isFull(rows) || rows.length === limit }
}

import { isFull } from './sqlite-errors.ts'

/** Rows per statement after a disk-full error. */
const batchRowsMax = 512

/**
 * Runs a statement that takes a row limit, and retries with fewer rows while the disk is full.
 *
 * @returns the result and the limit that succeeded
 */
export async function runWithinSpace<Result>(
  rowsMax: number,
  run: (limit: number) => Promise<Result>,
): Promise<[result: Result, limit: number]> {
  for (let limit = rowsMax; ; limit = Math.min(batchRowsMax, Math.ceil(limit / 8))) {
    try {
      return [await run(limit), limit]
    } catch (error) {
      if (limit <= 1 || !(isFull(error) || isFull((error as Error).cause))) throw error
    }
  }
}

/** Changes all rows that a statement matches, in batches if the disk is nearly full. Returns the row count. */
export async function changeAllRows(change: (limit: number) => Promise<number>): Promise<number> {
  let total = 0
  for (let rowsMax = Number.MAX_SAFE_INTEGER; ;) {
    const [changed, limit] = await runWithinSpace(rowsMax, change)
    total += changed
    if (changed < limit) return total
    rowsMax = limit
  }
}

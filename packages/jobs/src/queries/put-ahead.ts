/** Moves the jobs that a handler awaits ahead of that handler's own job. */
import { invalid } from '@nodosum/messaging/internal'
import type { JobAddress } from './job-arguments.ts'
import type { QueryContext } from './query-context.ts'

/** The most jobs in one request. */
export const putAheadMax = 512
/** Far above the 1,000 of users plus any depth of waits, and within the stores' integers. */
const priorityMax = 1_000_000

export interface PutAheadRequest {
  readonly of: NonNullable<JobAddress['of']>
  /** Message ids. */
  readonly ids: readonly string[]
  readonly priority: number
}

export async function putAhead(
  { of, ids, priority }: PutAheadRequest,
  { store }: QueryContext,
): Promise<true> {
  const isPriority = Number.isInteger(priority) && Math.abs(priority) <= priorityMax
  if (!isPriority || !Array.isArray(ids) || ids.length > putAheadMax)
    throw invalid(`putAhead takes up to ${putAheadMax} ids, and a priority up to ${priorityMax}`)
  await store.queues.raisePriority(of.application, ids.map(String), priority)
  return true
}

/** What schedules and the quorum layer, which holds their locks and registers, must agree on. */
import { isNodosumError } from '../core/nodosum-error.ts'

const transientCodes: ReadonlySet<string> = new Set([
  'ERR_NODOSUM_NO_QUORUM',
  'ERR_NODOSUM_QUORUM_UNKNOWN',
  'ERR_NODOSUM_LIMIT_PENDING',
])

/** Whether an error of a lock or register may go away by itself. */
export function isTransient(error: unknown): boolean {
  return isNodosumError(error) && transientCodes.has(error.code)
}

/** Each schedule is an application, so that its jobs go only to nodes whose release has it. */
export const schedulePrefix = 'schedule.'

import { schedulePrefix } from '@nodosum/kernel/internal'

/** A schedule's register, its planner's lock, or a tick's lock, which may include the time of the job id. */
const keyPrefix =
  /^(?:(?:register|lock\/singleton)\/nodosum\.schedule\/|lock\/nodosum\.schedule\.run\/(?:m?\d{8}T\d{6}\.\d{3}Z\.)?)/

/** Returns the application of the schedule that owns a key of the back end; null for any other key. */
export function scheduleApplicationOf(key: string): string | null {
  const prefix = keyPrefix.exec(key)?.[0]
  return prefix === undefined ? null : schedulePrefix + key.slice(prefix.length)
}

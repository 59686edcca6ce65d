/** The content of a stored schedule's row. */
import type { ScheduleRow } from '@nodosum/kernel/internal'

/** The JSON in a row's `value`: the job that each tick enqueues. */
export interface JobTemplate {
  readonly envelope: string
  /** From `encodeValue`. */
  readonly payload: string
  readonly expiresInMs: number
}

/** The id is escaped, so that a database of any encoding can store it. */
export function scheduleKeyOf(application: string, method: string, id: string): string {
  return `${application}/${method}/${encodeURIComponent(id.toWellFormed())}`
}

export function namesOf({ key }: ScheduleRow): Record<'application' | 'method' | 'id', string> {
  const [application = '', method = '', id = ''] = key.split('/')
  return { application, method, id: decodeURIComponent(id) }
}

/** The content of a stored schedule's row, and the jobs that it enqueues. */
import type { MessageToStore, RunEnd, ScheduleRow } from '@nodosum/kernel'
import type { ShownEnvelope } from './job-status.ts'

/** The JSON in a row's `value`: the job that each tick enqueues. */
export interface JobTemplate {
  readonly envelope: string
  /** From `encodeValue`. */
  readonly payload: string
  readonly expiresInMs: number
}

type JobNames = Pick<MessageToStore, 'id' | 'application'>

/** Returns null unless a stored schedule has enqueued the job. */
export function runOf(
  { id, application }: JobNames,
  call: ShownEnvelope | null,
): Pick<RunEnd, 'key' | 'messageId'> | null {
  const schedule = call?.features?.schedule
  if (schedule === undefined) return null
  return { key: scheduleKeyOf(application, String(call?.method), schedule.id), messageId: id }
}

/** The id is escaped, so that a database of any encoding can store it. */
export function scheduleKeyOf(application: string, method: string, id: string): string {
  return `${application}/${method}/${encodeURIComponent(id.toWellFormed())}`
}

/** Returns regular expressions for the keys whose id is the text, and for those whose id or names contain it. */
export function keyPatternsOf(text: string): Record<'whole' | 'part', string> {
  const escaped = encodeURIComponent(text.toWellFormed()).replace(/[.*()]/g, '[$&]')
  // A method is written `mail.digest` or `mail/digest`.
  const part = escaped.replaceAll('[.]', '[./]').replaceAll('%2F', '(?:%2F|/)')
  // A match must not start within an escape, or `20` would find every id with a space.
  return { whole: `/${escaped}$`, part: `(?<!%)(?<!%.)${part}` }
}

export function namesOf({ key }: ScheduleRow): Record<'application' | 'method' | 'id', string> {
  const [application = '', method = '', id = ''] = key.split('/')
  return { application, method, id: decodeURIComponent(id) }
}

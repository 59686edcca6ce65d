/** Hides application data from callers without the `payloads` scope. Error texts often quote payloads or keys. */

import type { ScheduleStatus } from '@nodosum/kernel/internal'
import type { DeadLetter } from './dead-letter.ts'
import type { Job, KeptJob } from './job.ts'
import { isObject } from './peer-protocol.ts'

const redacted = '[needs the payloads scope]'

/** What makes a node share application data with the admin API of its peers. */
export const payloadsRemedy =
  'call enableAdmin(node) on that node, or set its admin.tokens.payloads'

/** Who may see each field of a job. A field that is not listed, such as one from a newer peer, reaches nobody. */
const scopeOfField: Readonly<Record<keyof KeptJob, 'read' | 'payloads'>> = {
  messageId: 'read',
  ownId: 'payloads',
  group: 'payloads',
  scheduleId: 'payloads',
  preview: 'payloads',
  application: 'read',
  method: 'read',
  state: 'read',
  node: 'read',
  worker: 'read',
  // `visibleFields` hides the id of an event.
  cause: 'read',
  isWaitingForChildren: 'read',
  isSuperseded: 'read',
  priority: 'read',
  attempts: 'read',
  deliveriesMax: 'read',
  // `redactFailures` hides their texts.
  failures: 'read',
  acceptedMs: 'read',
  runAtMs: 'read',
  firstStartedMs: 'read',
  startedMs: 'read',
  finishedMs: 'read',
  expiresMs: 'read',
  payloadBytes: 'read',
}
const fields = Object.keys(scopeOfField) as (keyof KeptJob)[]

export function redactFailures<Stored extends Pick<Job, 'failures'>>(
  stored: Stored,
  placeholder: string = redacted,
): Stored {
  return { ...stored, failures: stored.failures.map((one) => redactFailure(one, placeholder)) }
}

export function redactFailure<Failure extends Job['failures'][number]>(
  failure: Failure,
  placeholder: string = redacted,
): Failure {
  const { privateRanges: _, ...rest } = withoutStack(failure)
  return { ...rest, message: `${failure.code} ${placeholder}` } as Failure
}

export function withoutStack<Failure extends Job['failures'][number]>(failure: Failure): Failure {
  const { stack: _, ...rest } = failure
  return rest as Failure
}

export function redactLetter(letter: DeadLetter, placeholder: string = redacted): DeadLetter {
  const { to, headers } = letter
  return {
    ...redactFailures(letter, placeholder),
    to: isObject(to) && typeof to.key === 'string' ? { ...to, key: placeholder } : to,
    headers: Object.fromEntries(Object.keys(headers).map((name) => [name, placeholder])),
  }
}

export function redactSchedule(schedule: ScheduleStatus): ScheduleStatus {
  const { last } = schedule
  return last?.error == null ? schedule : { ...schedule, last: { ...last, error: redacted } }
}

export function visibleFields<Row extends KeptJob>(job: Row, scope: 'read' | 'payloads'): Row {
  const shown = fields.filter((name) => scope === 'payloads' || scopeOfField[name] === 'read')
  const row = Object.fromEntries(shown.map((name) => [name, job[name]])) as unknown as Row
  const event = scope === 'read' ? eventWithId(job) : undefined
  return event === undefined ? row : { ...row, cause: { event } }
}

function eventWithId({ cause }: KeptJob): string | undefined {
  return cause !== undefined && 'id' in cause && cause.id !== undefined ? cause.event : undefined
}

export function hasApplicationData(job: KeptJob): boolean {
  return (
    job.failures.length > 0 ||
    eventWithId(job) !== undefined ||
    fields.some((name) => scopeOfField[name] === 'payloads' && job[name] !== undefined)
  )
}

/** Hides application data from callers without the `payloads` scope. Error texts often quote payloads or keys. */

import type { ScheduleStatus } from '@nodosum/kernel/internal'
import type { DeadLetter } from './dead-letter.ts'
import type { Job } from './job.ts'
import { isObject } from './peer-protocol.ts'

const redacted = '[needs the payloads scope]'

/** What makes a node share application data with the admin API of its peers. */
export const payloadsRemedy =
  'call enableAdmin(node) on that node, or set its admin.tokens.payloads'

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

/** Hides application data from callers without the `payloads` scope. Error texts often quote payloads or keys. */
import type { DeadLetter } from './dead-letter.ts'
import type { Job } from './job.ts'
import { isObject } from './peer-protocol.ts'
import type { Schedule } from './schedule.ts'

const redacted = '[needs the payloads scope]'

export function redactFailures<Stored extends Pick<Job, 'failures'>>(stored: Stored): Stored {
  return { ...stored, failures: stored.failures.map(redactFailure) }
}

export function redactFailure<Failure extends Job['failures'][number]>(failure: Failure): Failure {
  return { ...withoutStack(failure), message: `${failure.code} ${redacted}` }
}

export function withoutStack<Failure extends Job['failures'][number]>(failure: Failure): Failure {
  const { stack: _, ...rest } = failure
  return rest as Failure
}

export function redactLetter(letter: DeadLetter): DeadLetter {
  const { to, headers } = letter
  return {
    ...redactFailures(letter),
    to: isObject(to) && typeof to.key === 'string' ? { ...to, key: redacted } : to,
    headers: Object.fromEntries(Object.keys(headers).map((name) => [name, redacted])),
  }
}

export function redactSchedule(schedule: Schedule): Schedule {
  const { last } = schedule
  return last?.error == null ? schedule : { ...schedule, last: { ...last, error: redacted } }
}

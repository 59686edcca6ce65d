/** Why the signal of an attempt aborts. A handler reads the code as `signal.reason.cause.code`. */
import { type ErrorCode, NodosumError } from '@nodosum/kernel'

export type AbortCause = 'stopped' | 'shutdown' | 'timeout' | 'lease-lost'

const causes: Record<Exclude<AbortCause, 'timeout'>, readonly [ErrorCode, string]> = {
  stopped: ['ERR_NODOSUM_JOB_CANCELLED', 'the job was stopped'],
  shutdown: ['ERR_NODOSUM_SHUT_DOWN', "the job's worker is shutting down"],
  'lease-lost': [
    'ERR_NODOSUM_JOB_LEASE_LOST',
    "this worker has lost the job's lease, so the job may run elsewhere",
  ],
}

export function timeoutMessage(timeoutMs: number): string {
  return `the handler timed out after ${timeoutMs} ms (handlerTimeoutMs)`
}

export function abortCauseError(cause: AbortCause, timeoutMs: number): NodosumError {
  return cause === 'timeout'
    ? new NodosumError('ERR_NODOSUM_JOB_TIMEOUT', timeoutMessage(timeoutMs))
    : new NodosumError(...causes[cause])
}

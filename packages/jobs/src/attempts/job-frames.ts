/**
 * Translates the endings of attempts to and from the failures that nodes exchange. No other file reads
 * an ending from a code or a name.
 *
 * | ending                  | code        | `remoteCode`        | also                                  |
 * | ----------------------- | ----------- | ------------------- | ------------------------------------- |
 * | `failed`                | none        | that of the error   | the stack as data                     |
 * | `postponed`             | `CANCELLED` | `NODOSUM_POSTPONED` | the delay, and the run as data        |
 * | `stopped`               | `CANCELLED` | `NODOSUM_STOPPED`   |                                       |
 * | `returned`, `key-moved` | none        | `NODOSUM_KEY_MOVED` |                                       |
 * | `returned`, `shutdown`  | none        | `NODOSUM_KEY_MOVED` | the name `JobReturned`                |
 * | `refused`               | its own     |                     |                                       |
 */

import {
  type ErrorCode,
  isNodosumError,
  type NodosumError,
  type StoredMessage,
} from '@nodosum/kernel'
import { rangesToSend, utf8Decode, utf8Encode, withoutStack } from '@nodosum/kernel/internal'
import {
  delivererDeniedCode,
  type Failure,
  isServerDenial,
  jobFailure,
  keyMovedCode,
  keyMovedFailure,
  permanentCode,
  postponedCode,
  ReadyFailure,
  RemoteError,
  refusal,
  retryAfterCode,
  shortFailure,
  stackLengthMax,
  stoppedCode,
  unservedFailure,
} from '@nodosum/messaging/internal'
import {
  asInterruption,
  type Ending,
  type HistoryEntry,
  type Interruption,
} from '../engine/ending.ts'
import { unknownOutcome } from '../engine/retry-policy.ts'
import { parseRecord } from '../json-checks.ts'

/** Tells a worker's shutdown from a moved key, whose code it shares. */
const returnedName = 'JobReturned'

/** Errors that use up an attempt: the handler has thrown, or the rejection is permanent. */
const failedCodes: ReadonlySet<string> = new Set<ErrorCode>([
  'ERR_NODOSUM_REMOTE_ERROR',
  'ERR_NODOSUM_PAYLOAD_INVALID',
  'ERR_NODOSUM_IDEMPOTENCY_KEY_REUSED',
  'ERR_NODOSUM_DECODE_FAILED',
  'ERR_NODOSUM_MESSAGE_TOO_LARGE',
  'ERR_NODOSUM_ACL_DENIED',
])

/** Rejections after which another worker, or the next process, can take the job right away. */
const busyCodes: ReadonlySet<string> = new Set<ErrorCode>([
  'ERR_NODOSUM_OVERLOAD',
  'ERR_NODOSUM_PEER_DRAINING',
  'ERR_NODOSUM_SHUT_DOWN',
])
const busyDelayMs = 100

const postponements = {
  requested: 'the handler has postponed the job',
  drain: 'the job moves to another node, because this one is draining',
  replay: "the handler did not recognise the copy of a step's error",
  'key-busy': 'the idempotency key is in use, or its owner does not respond',
} as const

/** As a `ReadyFailure`, an interruption is neither logged nor passed to `onError`. */
class JobPostponed extends ReadyFailure {
  override readonly name: string = 'JobPostponed'
}

/** Returns the error that ends an attempt in this way. */
export function interruptionError(interruption: Interruption): Error {
  const Thrown = interruption.kind === 'postponed' ? JobPostponed : ReadyFailure
  return asInterruption(new Thrown(failureOf(interruption)), interruption)
}

/** Returns an error that sends the same frame as a handler's, but is not logged and retains nothing of the run. */
export function copiedFailure(error: unknown): Error {
  const failure = shortFailure(jobFailure(error))
  // A stack would retain the objects of its frames.
  return withoutStack(() => new ReadyFailure(failure))
}

/** Returns an error whose code the caller gets, in place of `REMOTE_ERROR`. */
export function refusalError(code: ErrorCode, message: string): Error {
  return new ReadyFailure(refusal(code, message))
}

/** Rejects the node that asks, rather than the job. */
export function unservedError(message: string): Error {
  return new ReadyFailure(unservedFailure(message))
}

function failureOf(interruption: Interruption): Failure {
  switch (interruption.kind) {
    case 'postponed': {
      const { why, delayMs: retryAfterMs, run } = interruption
      const data = run && { bytes: utf8Encode(JSON.stringify(run)), cbor: false }
      const failure = refusal('ERR_NODOSUM_CANCELLED', postponements[why], { retryAfterMs, data })
      return { ...failure, remoteCode: postponedCode }
    }
    case 'stopped':
      return { ...refusal('ERR_NODOSUM_CANCELLED', 'the job was stopped'), remoteCode: stoppedCode }
    case 'returned':
      return interruption.why === 'shutdown'
        ? { ...keyMovedFailure('the worker shut down during the attempt'), name: returnedName }
        : keyMovedFailure('the key has moved')
  }
}

/** Interprets the error of a delivery. */
export function endingOf(thrown: unknown): Ending {
  if (!isNodosumError(thrown))
    return {
      kind: 'failed',
      error: { code: 'ERR_NODOSUM_INVARIANT_VIOLATED', message: String(thrown) },
    }
  const { code, message, cause, details } = thrown
  const { remoteCode } = details
  const delayMs = Number(details.retryAfterMs ?? 0)
  const error = historyEntryOf(thrown)
  if (remoteCode === keyMovedCode)
    return details.remoteName === returnedName
      ? { kind: 'returned', why: 'shutdown', error: { code: unknownOutcome, message } }
      : { kind: 'returned', why: 'key-moved', error }
  if (code === 'ERR_NODOSUM_CANCELLED' && remoteCode === stoppedCode)
    return { kind: 'stopped', error }
  if (code === 'ERR_NODOSUM_CANCELLED' && remoteCode === postponedCode)
    return { kind: 'postponed', ...parseRun(details.postponedRun), delayMs, error }
  const isOrderly =
    isNodosumError(cause) &&
    (cause.code === 'ERR_NODOSUM_SHUT_DOWN' || cause.details.isOrderly === true)
  if (code === unknownOutcome) return { kind: 'unknown', isOrderly, error }
  // After a denial of its worker, the job waits for one with the right, so that a wrong rule loses nothing.
  if (failedCodes.has(code) && !isServerDenial(thrown)) {
    const retryAfterMs = remoteCode === retryAfterCode ? delayMs : undefined
    return { kind: 'failed', isPermanent: remoteCode === permanentCode, retryAfterMs, error }
  }
  const needsOtherNode = code === 'ERR_NODOSUM_NO_HANDLER' && remoteCode === delivererDeniedCode
  const retryAfterMs = busyCodes.has(code) && details.option === undefined ? busyDelayMs : undefined
  return { kind: 'refused', isOrderly, needsOtherNode, retryAfterMs, error }
}

/** Whether a handler may have received this job before. */
export function isRedelivered({ attempts, failures }: StoredMessage): boolean {
  return (
    attempts > 1 ||
    failures.some(({ code }) => code === 'ERR_NODOSUM_REMOTE_ERROR' || code === unknownOutcome)
  )
}

function historyEntryOf({ code, message, cause }: NodosumError): HistoryEntry {
  const remote = cause instanceof RemoteError ? cause : null
  const privateRanges = rangesToSend(message) ?? (remote?.isMarked && [])
  return {
    code,
    message,
    ...(privateRanges && { privateRanges }),
    ...(remote?.data && {
      name: remote.name,
      stack: utf8Decode(remote.data.bytes)?.slice(0, stackLengthMax),
    }),
  }
}

const runFlags = ['isRequested', 'awaitsChildren', 'pausesGroup']

/** The frame does not tell `replay` from `drain`. A job whose key was busy has not run. */
function parseRun(text: unknown): Pick<Interruption & { kind: 'postponed' }, 'why' | 'run'> {
  if (typeof text !== 'string') return { why: 'key-busy' }
  const run = Object.fromEntries(
    Object.entries(parseRecord(text)).filter(([name, value]) =>
      runFlags.includes(name) ? value === true : Number.isFinite(value),
    ),
  )
  return { why: run.isRequested ? 'requested' : 'drain', run }
}

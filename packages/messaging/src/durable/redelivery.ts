import {
  type DeliveryFailure,
  delivererDeniedCode,
  keyMovedCode,
  type PostponedRun,
  parseRecord,
  permanentCode,
  postponedCode,
  retryAfterCode,
  stackLengthMax,
  stoppedCode,
} from '@nodosum/jobs/internal'
import { type ErrorCode, isNodosumError, type StoredMessage, utf8Decode } from '@nodosum/kernel'
import { rangesToSend } from '@nodosum/kernel/internal'
import { isServerDenial, RemoteError } from '../base/failure.ts'
import { returnedName } from '../environment/running-jobs.ts'

/** Failures after which the handler may have started. */
const inDoubtCodes: ReadonlySet<string> = new Set<ErrorCode>([
  'ERR_NODOSUM_REMOTE_ERROR',
  'ERR_NODOSUM_DELIVERY_UNKNOWN',
])

/** Errors that use up a delivery attempt: the handler may have started, or the rejection is permanent. */
const attemptCodes: ReadonlySet<string> = new Set([
  ...inDoubtCodes,
  'ERR_NODOSUM_PAYLOAD_INVALID',
  'ERR_NODOSUM_IDEMPOTENCY_KEY_REUSED',
  'ERR_NODOSUM_DECODE_FAILED',
  'ERR_NODOSUM_MESSAGE_TOO_LARGE',
  'ERR_NODOSUM_ACL_DENIED',
])

/** Rejections after which another worker, or the next process, can take the job right away. */
const returnedCodes: ReadonlySet<string> = new Set<ErrorCode>([
  'ERR_NODOSUM_OVERLOAD',
  'ERR_NODOSUM_PEER_DRAINING',
  'ERR_NODOSUM_SHUT_DOWN',
])
const returnedDelayMs = 100

const interruptions = new Map<unknown, DeliveryFailure['interruption']>([
  [postponedCode, 'postponed'],
  [stoppedCode, 'stopped'],
])

/** Whether a handler may have received this message before. */
export function isRedelivered({ attempts, failures }: StoredMessage): boolean {
  return attempts > 1 || failures.some(({ code }) => inDoubtCodes.has(code))
}

/** Classifies a failed send for the retry policy of the outbox. */
export function classifyError(error: unknown): Omit<DeliveryFailure, 'atMs'> {
  if (!isNodosumError(error)) {
    const code = 'ERR_NODOSUM_INVARIANT_VIOLATED'
    return { code, message: String(error), mayHaveRun: true, isExcused: false }
  }
  const { code, message, cause, details } = error
  if (details.remoteCode === keyMovedCode && details.remoteName === returnedName)
    return { code: 'ERR_NODOSUM_DELIVERY_UNKNOWN', message, mayHaveRun: true, isExcused: true }
  const isGraceful =
    details.remoteCode === keyMovedCode ||
    isNodosumError(cause, 'ERR_NODOSUM_SHUT_DOWN') ||
    (isNodosumError(cause) && cause.details.isOrderly === true)
  const isPermanent = details.remoteCode === permanentCode
  let retryAfterMs =
    returnedCodes.has(code) && details.option === undefined ? returnedDelayMs : undefined
  const interruption = code === 'ERR_NODOSUM_CANCELLED' && interruptions.get(details.remoteCode)
  if (details.remoteCode === retryAfterCode || interruption)
    retryAfterMs = Number(details.retryAfterMs ?? 0)
  const privateRanges =
    rangesToSend(message) ?? (cause instanceof RemoteError && cause.isMarked && [])
  return {
    code,
    message,
    ...(privateRanges && { privateRanges }),
    // The job waits for a worker with the right, so that a wrong rule loses nothing.
    mayHaveRun: attemptCodes.has(code) && !isServerDenial(error),
    isExcused: isGraceful,
    isPermanent,
    ...(code === 'ERR_NODOSUM_NO_HANDLER' &&
      details.remoteCode === delivererDeniedCode && { needsOtherNode: true }),
    retryAfterMs,
    ...(interruption && { interruption }),
    ...(interruption &&
      typeof details.postponedRun === 'string' && { postponedRun: parseRun(details.postponedRun) }),
    ...(cause instanceof RemoteError &&
      cause.data && {
        name: cause.name,
        stack: utf8Decode(cause.data.bytes)?.slice(0, stackLengthMax),
      }),
  }
}

function parseRun(text: string): PostponedRun {
  return Object.fromEntries(
    Object.entries(parseRecord(text)).filter(([name, value]) =>
      name === 'isRequested' ? value === true : Number.isFinite(value),
    ),
  )
}

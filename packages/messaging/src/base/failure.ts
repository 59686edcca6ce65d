import { type ErrorCode, type HandledKey, isNodosumError, NodosumError } from '@nodosum/kernel'
import type { EncodedPayload, PayloadCodec } from '@nodosum/kernel/codec'
import {
  errorCatalog,
  keepMarks,
  markReceived,
  quoting,
  rangesToSend,
  restoreMarks,
  utf8Decode,
  utf8Encode,
  withoutStack,
} from '@nodosum/kernel/internal'
import type { LaneRefusal, OutgoingLane } from '../ports.ts'
import { type Failure, failureTextBytes } from '../wire/message-frames.ts'
import { errorStack } from './error-stack.ts'
import {
  delivererDeniedCode,
  keyMovedCode,
  postponedCode,
  RetryAfterError,
  retryAfterCode,
  stoppedCode,
} from './job-errors.ts'
import { type Limit, withLimit } from './limit.ts'
import { shareClass } from './shared-class.ts'
import { isTooLarge, type SizeLimit, tooLarge } from './size-limit.ts'
import { issuesMax } from './standard-schema.ts'

/** The codes by which a worker explains a rejection to the holder of a job. */
const jobCodes = [delivererDeniedCode, postponedCode, stoppedCode]

/** Wraps a failure that is ready to send: a rejection before the handler ran, or a cached failure. */
export class ReadyFailure extends Error {
  readonly failure: Failure

  constructor(failure: Failure) {
    super(failure.message)
    this.failure = failure
    // A cached failure can outlive the marks of its text.
    if (failure.privateRanges) markReceived(failure.message, failure.privateRanges)
  }
}
shareClass(ReadyFailure, 'ready-failure')

/** Builds the rejection for a payload that fails its schema. The handler does not run. */
export function inputRefused(message: string, issues: readonly string[]): ReadyFailure {
  const data = { bytes: utf8Encode(issues.join('\n')), cbor: false }
  return new ReadyFailure(refusal('ERR_NODOSUM_PAYLOAD_INVALID', message, { data }))
}

/** Whether a receiver's schema has refused a call's input, so that its handler has not run. */
export function isInputRefusal(error: unknown): error is NodosumError {
  if (!isNodosumError(error, 'ERR_NODOSUM_PAYLOAD_INVALID')) return false
  return error.details.node !== undefined && error.details.issues !== undefined
}

/** Wraps a handler error that the contract declares. */
export class DeclaredFailure extends Error {
  readonly code: string
  /** The validated error data. With an async schema, a promise of a snapshot taken when it was thrown. */
  readonly data: unknown

  constructor(code: string, message: string, data: unknown) {
    super(message)
    this.code = code
    this.data = data
  }
}
shareClass(DeclaredFailure, 'declared-failure')

/** An error thrown by a handler on another node. It is the `cause` of a `REMOTE_ERROR`. */
export class RemoteError extends Error {
  readonly code: string
  /** The data of a declared error, or the stack of a job's error. */
  readonly data: EncodedPayload | undefined
  readonly #isMarked: boolean

  constructor(failure: Failure) {
    super(failure.message)
    this.#isMarked = failure.privateRanges !== undefined
    keepMarks(this)
    this.name = failure.name
    this.code = failure.remoteCode
    this.data = failure.data
    // The remote stack trace is not transmitted.
    this.stack = `${failure.name}: ${failure.message}`
    // Hide the raw bytes when the error is printed. Typed calls decode them for the caller.
    Object.defineProperty(this, 'data', { enumerable: false })
  }

  /** Whether the sender has marked the text, or the stack of a job's error. */
  get isMarked(): boolean {
    return this.#isMarked
  }
}

/** Optional details of a rejection. */
interface RefusalDetails {
  /** Milliseconds until the call may be retried, or 0 if unknown. */
  readonly retryAfterMs?: number
  /** The validation issues of a payload. */
  readonly data?: EncodedPayload | undefined
  /** The limit that was reached. It is appended to the message. */
  readonly limit?: Limit
}

/** A declared contract error thrown by a remote handler, with its data still encoded. */
export interface DeclaredCause {
  readonly code: string
  readonly message: string
  readonly data: EncodedPayload
  readonly node: string
}

/** Extracts the declared error from a `REMOTE_ERROR`. Returns null for any other error. */
export function declaredCause(error: unknown): DeclaredCause | null {
  if (!isNodosumError(error, 'ERR_NODOSUM_REMOTE_ERROR')) return null
  const { cause, details } = error
  if (!(cause instanceof RemoteError) || cause.data === undefined) return null
  const { code, message, data } = cause
  return { code, message, data, node: String(details.node) }
}

/** Builds the wire form of a rejection by this node. */
export function refusal(
  code: ErrorCode,
  message: string,
  { retryAfterMs = 0, data, limit }: RefusalDetails = {},
): Failure {
  const failure = { code, name: '', remoteCode: '', retryable: false }
  const afterMs = Number.isFinite(retryAfterMs) ? Math.ceil(retryAfterMs) : 0
  const text = limit === undefined ? message : withLimit(message, limit)
  const limitData = limit && { bytes: utf8Encode(`${limit.option}\n${limit.value}`), cbor: false }
  return { ...failure, ...wireText(text), retryAfterMs: afterMs, data: limitData ?? data }
}

/** Rejects the node that makes a call, rather than the call. The remote code tells it from a missing handler. */
export function unservedFailure(message: string): Failure {
  return { ...refusal('ERR_NODOSUM_NO_HANDLER', message), remoteCode: delivererDeniedCode }
}

/** Fails a job without costing it an attempt. Unlike a rejection, it marks the next run as redelivered. */
export function keyMovedFailure(message: string): Failure {
  return handlerFailure({ code: keyMovedCode, message })
}

/** Returns the delay if the error only postpones its handler's work, and otherwise null. */
export function postponementMsOf(error: unknown): number | null {
  const isPostponed = error instanceof ReadyFailure && error.failure.remoteCode === postponedCode
  return isPostponed ? error.failure.retryAfterMs : null
}

/** Whether a handler has failed on purpose, to choose the time of its retry. */
export function asksForRetry(error: unknown): boolean {
  return error instanceof RetryAfterError
}

function wireText(message: string): Pick<Failure, 'message' | 'privateRanges'> {
  const privateRanges = rangesToSend(message)
  return privateRanges === undefined ? { message } : { message, privateRanges }
}

type KeyReuse = 'call' | 'headers'

const keyReuses: Record<KeyReuse, string> = {
  call: 'a different payload, method or caller',
  headers:
    'other headers; if some may change between repeats, list those that name the caller in layers.messaging.idempotencyCallerNames',
}

/** Builds the rejection for an idempotency key that was reused for a different call. */
export function keyReused(key: HandledKey, differs: KeyReuse = 'call'): ReadyFailure {
  const message = keyReusedMessage(key, differs)
  return new ReadyFailure(refusal('ERR_NODOSUM_IDEMPOTENCY_KEY_REUSED', message))
}

export function keyReusedMessage(
  { application, key }: HandledKey,
  differs: KeyReuse,
): ReturnType<typeof quoting> {
  const rest = ` of ${application} was already used with ${keyReuses[differs]}`
  return quoting('idempotency key ', key, rest)
}

export function invalid(message: string): NodosumError {
  return new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message)
}

export function nodeClosed(): NodosumError {
  return new NodosumError('ERR_NODOSUM_SHUT_DOWN', 'this node is closed')
}

/** Builds the error for a call that exceeds a local limit. */
export function limitReached(code: ErrorCode, message: string, limit: Limit): NodosumError {
  const details = { option: limit.option, limit: limit.value }
  return new NodosumError(code, withLimit(message, limit), { details })
}

/** Converts a handler error to its wire form. Handlers can throw anything, such as `{ code, message }`. */
export function handlerFailure(error: unknown): Failure {
  if (error instanceof ReadyFailure) return error.failure
  restoreMarks(error)
  const unknown = { code: '', name: 'Error', remoteCode: '', retryable: false, retryAfterMs: 0 }
  if (typeof error !== 'object' || error === null)
    return { ...unknown, ...wireText(textOf(() => error)) }
  const thrown: { name?: unknown; message?: unknown; code?: unknown; retryAfterMs?: unknown } =
    error
  const remoteCode = textOf(() => thrown.code ?? '')
  const afterMs = remoteCode === retryAfterCode ? Number(textOf(() => thrown.retryAfterMs)) : 0
  return {
    ...unknown,
    name: textOf(() => thrown.name ?? 'Error'),
    ...wireText(textOf(() => thrown.message ?? thrown.code ?? error)),
    remoteCode,
    retryAfterMs: Number.isSafeInteger(afterMs) && afterMs > 0 ? afterMs : 0,
    retryable: isDeclaredRetryable(error),
  }
}

/** Like `handlerFailure`, with the error's stack and causes as the data. */
export function jobFailure(error: unknown): Failure {
  if (error instanceof ReadyFailure) return error.failure
  const [failure, stack] = [handlerFailure(error), errorStack(error)]
  // Even an empty list of ranges keeps the causes in a stored stack out of logs.
  const marked = rangesToSend(stack) && { privateRanges: [] }
  return { ...marked, ...failure, data: { bytes: utf8Encode(stack), cbor: false } }
}

/** A rethrown Nodosum error is never retryable: it comes from a nested request that was already retried. */
function isDeclaredRetryable(error: object): boolean {
  if (isNodosumError(error)) return false
  try {
    return (error as { retryable?: unknown }).retryable === true
  } catch {
    return false
  }
}

/** Like `handlerFailure`, but also encodes the data of a declared error. */
export function declaredFailure(
  error: unknown,
  codec: PayloadCodec,
  bytesMax: number,
): Failure | Promise<Failure> {
  if (!(error instanceof DeclaredFailure)) return handlerFailure(error)
  const { code, message, data } = error
  const root = `${code} data`
  const withData = (encoded: EncodedPayload): Failure => {
    const described = { code: '', name: 'ContractError', ...wireText(message), remoteCode: code }
    const failure = { ...described, retryable: false, retryAfterMs: 0, data: encoded }
    return withinLimit(failure, { bytesMax, where: 'here' })
  }
  try {
    if (!(data instanceof Promise)) return withData(codec.encode(data, root))
    return data.then(withData).catch(handlerFailure)
  } catch (unfit) {
    return handlerFailure(unfit)
  }
}

/** Replaces a declared error whose data is too large with `MESSAGE_TOO_LARGE`. Other failures are unchanged. */
export function withinLimit(failure: Failure, { bytesMax, where }: SizeLimit): Failure {
  if (failure.data === undefined || failure.code !== '') return failure
  const { length } = failure.data.bytes
  const textBytes = failureTextBytes(failure)
  if (!isTooLarge(length, textBytes, bytesMax)) return failure
  const what = `the data of ${failure.remoteCode}`
  return handlerFailure(tooLarge(what, length, textBytes, bytesMax, where))
}

/** Stringifies a property of a thrown value, whose getters may throw. */
function textOf(read: () => unknown): string {
  try {
    return String(read())
  } catch {
    return ''
  }
}

/** Converts a received failure to the error that the caller gets. */
export function errorOf(failure: Failure, peer: string): NodosumError {
  markReceived(failure.message, failure.privateRanges)
  if (Object.hasOwn(errorCatalog, failure.code)) {
    const code = failure.code as ErrorCode
    const { retryAfterMs, remoteCode } = failure
    const details = {
      node: peer,
      ...dataOf(failure),
      ...(retryAfterMs > 0 && { retryAfterMs }),
      ...(jobCodes.includes(remoteCode) && { remoteCode }),
    }
    // The stack would show only the socket that has delivered the rejection.
    return withoutStack(() => new NodosumError(code, `${peer}: ${failure.message}`, { details }))
  }
  return new NodosumError('ERR_NODOSUM_REMOTE_ERROR', `${peer}: ${failure.message}`, {
    cause: withoutStack(() => new RemoteError(failure)),
    details: {
      node: peer,
      remoteName: failure.name,
      remoteMessage: failure.message,
      remoteCode: failure.remoteCode,
      remoteRetryable: failure.retryable,
      ...(failure.retryAfterMs > 0 && { retryAfterMs: failure.retryAfterMs }),
    },
  })
}

/** Builds the error for the messages whose outcome was still open at `event`. */
export function unconfirmed(peer: string, event: string, reason: NodosumError): NodosumError {
  const message = `${peer} did not confirm before ${event}: ${reason.message}`
  return new NodosumError('ERR_NODOSUM_DELIVERY_UNKNOWN', message, { cause: reason })
}

/** Builds the error for calls on a lane that the peer rejected. */
export function laneError({ code, message }: LaneRefusal, peer: string): NodosumError {
  const lane = { name: '', remoteCode: code, retryable: false, retryAfterMs: 0 }
  return errorOf({ code, message, ...lane }, peer)
}

/** Extracts the validation issues, the exceeded limit or the facts of a postponement, for `details`. */
function dataOf({ code, remoteCode, data }: Failure): {
  postponedRun?: string
  issues?: string[]
  option?: string
  limit?: number
} {
  const lines = data === undefined || data.cbor ? undefined : utf8Decode(data.bytes)?.split('\n')
  if (lines === undefined) return {}
  if (code === 'ERR_NODOSUM_PAYLOAD_INVALID') return { issues: lines.slice(0, issuesMax) }
  if (remoteCode === postponedCode) return { postponedRun: lines.join('') }
  const [option, value] = lines
  return option === undefined || value === undefined ? {} : { option, limit: Number(value) }
}

/** Returns the first error in a cause chain that is more specific than `NOT_CONNECTED`, or null. */
export function reasonOf(error: unknown): NodosumError | null {
  let each = error
  // Limit the depth, because a cause chain can be circular.
  for (let depth = 0; depth < 16 && isNodosumError(each); depth++) {
    if (each.code !== 'ERR_NODOSUM_NOT_CONNECTED') return each
    each = each.cause
  }
  return null
}

/** Builds a `NOT_CONNECTED` error whose cause is the last connection failure. */
export function notConnected(message: string, last: unknown): NodosumError {
  const reason = reasonOf(last)
  const text = reason === null ? message : `${message}: ${reason.code}: ${reason.message}`
  const cause = reason ?? last ?? undefined
  return new NodosumError('ERR_NODOSUM_NOT_CONNECTED', text, { cause })
}

/**
 * Returns a retryable error for a call that was still buffered when the peer lost the session, for example
 * after a long partition. Returns null if the call may have arrived or the session ended for another reason.
 */
export function neverSent(
  { lastSent }: OutgoingLane,
  sequence: number,
  reason: NodosumError,
): NodosumError | null {
  if (lastSent === undefined || sequence <= lastSent) return null
  if (reason.code !== 'ERR_NODOSUM_CONNECTION_LOST') return null
  return notConnected('the session ended before the request was sent', reason)
}

/** The rejection of a request or stream whose deadline passed before the receiver could read it. */
export function expiredInBuffers(timeoutMs: number): Failure {
  const message = `the call's timeout of ${timeoutMs} ms passed before the node could read it`
  return refusal('ERR_NODOSUM_OVERLOAD', message)
}

/** Whether a call was not sent, because its target may not run the application. */
export function isServerDenial(error: unknown): boolean {
  return isNodosumError(error) && error.details.deniedServer !== undefined
}

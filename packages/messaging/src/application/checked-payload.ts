import { isNodosumError } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import { validateOutgoing } from '../base/declared-fields.ts'
import type { Schema, ValidationResult } from '../base/standard-schema.ts'
import { payloadInvalid, type Subject, unwrap } from '../contracts/implement.ts'
import type { MessageMethod } from '../contracts/method.ts'
import type { Environment } from '../environment/environment.ts'
import type { Metadata } from '../middleware/outgoing-middleware.ts'
import { type CapturedMessage, checkAtomicSize } from '../receive/handoff-check.ts'

interface Waiting {
  readonly leftMs: number
  readonly signal?: AbortSignal | undefined
}

/**
 * Validates a value, and returns a snapshot of what is sent of it. It returns a promise only if the schema does.
 *
 * @throws `PAYLOAD_INVALID`, also if the validation times out
 */
export function captureOutgoing(
  environment: Pick<Environment, 'codec' | 'waits'>,
  subject: Subject,
  schema: Schema,
  value: unknown,
  root: string,
  waiting: Waiting,
): EncodedPayload | Promise<EncodedPayload> {
  const { codec } = environment
  const validation = validateOutgoing(codec, schema, value, root)
  if (!(validation instanceof Promise)) return codec.take(unwrap(subject, root, validation), root)
  return awaitValidation(environment, subject, root, validation, waiting) as Promise<EncodedPayload>
}

/** Resolves with the value of an asynchronous validation. @throws `PAYLOAD_INVALID`, also if it times out */
export async function awaitValidation(
  { waits }: Pick<Environment, 'waits'>,
  subject: Subject,
  root: string,
  validation: Promise<ValidationResult>,
  { leftMs, signal }: Waiting,
): Promise<unknown> {
  try {
    return unwrap(subject, root, await waits.during(validation, leftMs, signal))
  } catch (error) {
    if (!isNodosumError(error, 'ERR_NODOSUM_NOT_CONNECTED')) throw error
    const issue = `${root}: validation timed out after ${Math.round(leftMs)} ms`
    throw payloadInvalid(subject, root, [issue])
  }
}

/** Options of `node.broadcastAtomic`. */
export interface AtomicBroadcastOptions {
  /** The exact set of receivers. Default: all ready members that run the application, including this node. */
  readonly to?: readonly string[] | undefined
  /** Timeout for the members to store the message and reach agreement. Default: 5,000 ms. */
  readonly deadlineMs?: number | undefined
}

/**
 * Encodes the payload of `node.broadcastAtomic` immediately, and resolves once it has passed validation.
 *
 * @throws `MESSAGE_TOO_LARGE`; `PAYLOAD_INVALID`, also if validation exceeds `deadlineMs`
 */
export async function captureMessage(
  environment: Pick<Environment, 'codec' | 'waits' | 'messageBytesMax'>,
  method: MessageMethod,
  payload: unknown,
  { headers, correlationId }: Metadata,
  deadlineMs: number,
): Promise<CapturedMessage> {
  const metadata = { headers: headers && { ...headers }, correlationId }
  const waiting = { leftMs: deadlineMs }
  const { bytes, cbor } = await captureOutgoing(
    environment,
    method,
    method.payload,
    payload,
    'payload',
    waiting,
  )
  const captured = { bytes, cbor, ...metadata }
  checkAtomicSize(captured, environment.messageBytesMax)
  return captured
}

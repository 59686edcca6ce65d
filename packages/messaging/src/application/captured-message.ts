import type { MessageMethod } from '../contracts/method.ts'
import type { Environment } from '../environment/environment.ts'
import type { Metadata } from '../middleware/outgoing-middleware.ts'
import { type CapturedMessage, checkAtomicSize } from '../receive/handoff-check.ts'
import { captureOutgoing } from './checked-payload.ts'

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

/** Converts a call into a stored job, and a stored job into the message of one attempt. */
import type { StoredMessage } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import type { SendOptions } from '../base/call-options.ts'
import type { StoredCall } from '../base/stored-call.ts'
import { type Target, targetWithKey } from '../base/target.ts'
import type { Environment } from '../environment/environment.ts'
import type { LaneClass } from '../ports.ts'
import type { Handlers } from '../receive/handlers.ts'
import type { Envelope } from '../wire/envelope.ts'
import type { JobTerms } from '../wire/job-terms.ts'
import { isRedelivered } from './redelivery.ts'

export type EnvelopeFields = { readonly [Name in keyof Envelope]?: Envelope[Name] | undefined }

/** The lane on which a job travels to its worker. */
export interface JobLane {
  readonly name: string
  readonly class: LaneClass
  readonly policy: { readonly isControl: boolean }
  deliver(
    message: StoredMessage,
    call: StoredCall,
    job?: JobTerms,
    worker?: string,
  ): Promise<unknown>
}

/** Returns a function that stores the job for one target. */
export function enqueuer(
  { name, class: laneClass }: JobLane,
  { application, traffic }: Handlers,
  environment: Pick<Environment, 'options' | 'outbox'>,
  { bytes, cbor }: EncodedPayload,
  options: SendOptions,
  method: string | null,
  isBroadcast?: true,
): (to: Target) => Promise<string> {
  const { headers, correlationId, idempotencyKey, transaction } = options
  const { redeliveryMinMs, redeliveryMaxMs, handlerTimeoutMs, priority, orderingKey } = options
  const isAwaited = (options.confirm ?? 'accepted') !== 'accepted'
  const notBeforeMs = options.notBefore?.getTime()
  const { expiresInMs = environment.options.expiresInMs } = options
  const { deliveriesMax = environment.options.deliveriesMax } = options
  return (given) => {
    const to = idempotencyKey === undefined ? given : targetWithKey(given, idempotencyKey)
    const call: StoredCall = {
      to,
      isOwnerImplied: to !== given || undefined,
      lane: name,
      class: laneClass,
      method,
      cbor,
      deliveriesMax,
      notBeforeMs,
      headers,
      correlationId,
      idempotencyKey,
      isBroadcast,
      redeliveryMinMs,
      redeliveryMaxMs,
      handlerTimeoutMs,
      priority,
      orderingKey,
    }
    const message = { application, call, payload: bytes, expiresInMs, transaction, isAwaited }
    return environment.outbox.enqueue(message).catch((error: unknown) => {
      traffic.countNotStored()
      throw error
    })
  }
}

export function attemptEnvelope(
  message: StoredMessage,
  call: StoredCall,
  job: JobTerms | undefined,
): EnvelopeFields {
  const { method, headers, correlationId, idempotencyKey } = call
  const redelivered = isRedelivered(message)
  const attempt = redelivered ? Math.max(job ? 1 : 2, message.attempts) : 1
  const storedId = message.id
  return {
    method,
    headers,
    attempt,
    redelivered,
    correlationId,
    idempotencyKey,
    storedId,
    job,
  }
}

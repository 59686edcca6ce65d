/** Converts a call into a stored job, and a stored job into the message of one attempt. */

import type { NodeId, StoredMessage } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import type { JobTerms } from '@nodosum/kernel/internal'
import { copyExpiresInMs, neverExpiresInMs } from '@nodosum/kernel/internal'
import {
  copiedTarget,
  copyOf,
  type Enqueuer,
  type Envelope,
  type EnvelopeFields,
  type Environment,
  invalid,
  type JobTicket,
  type LaneClass,
  ownOptionsOf,
  type SendOptions,
  type StoredCall,
  type Target,
  targetWithKey,
} from '@nodosum/messaging/internal'
import type { NewMessage } from '../engine/outbox.ts'
import { isRedelivered } from './job-frames.ts'

export type DurableMessage = NewMessage<StoredCall> & { readonly call: StoredCall }

/** The lane on which a job travels to its worker. */
export interface JobLane {
  readonly name: string
  readonly class: LaneClass
}

export function enqueuerOf(
  environment: Pick<Environment, 'options' | 'directory'>,
  outbox: { enqueue(message: DurableMessage): Promise<string> },
  digest: string | null,
): Enqueuer {
  return (
    { name, class: laneClass },
    { application, traffic },
    payload,
    options,
    method,
    isBroadcast,
  ) => {
    const lane = { application, name, class: laneClass }
    return (to) => {
      const message = durableMessage(
        lane,
        environment.options,
        payload,
        options,
        method,
        to,
        isBroadcast && { isDisposable: environment.directory.isDisposable?.(to as NodeId) },
      )
      return outbox.enqueue(withDigest(message, digest)).catch((error: unknown) => {
        traffic.countNotStored()
        throw error
      })
    }
  }
}

/** Lets the workers of an event's job compare their subscribers with its emitter's. */
export function withDigest<Job extends DurableMessage>(job: Job, digest: string | null): Job {
  if (digest === null || job.batch === undefined) return job
  return { ...job, call: { ...job.call, subscribers: digest } }
}

export function durableMessage(
  lane: Pick<JobLane, 'name' | 'class'> & { readonly application: string },
  defaults: Environment['options'],
  { bytes, cbor }: EncodedPayload,
  options: SendOptions &
    Pick<StoredCall, 'ownOptions'> & { readonly ticket?: JobTicket | undefined },
  method: string | null,
  given: Target,
  copy?: { readonly isDisposable: boolean | undefined },
): DurableMessage & { readonly expiresInMs: number } {
  const { idempotencyKey } = options
  const to = idempotencyKey === undefined ? given : targetWithKey(given, idempotencyKey)
  const [group, ownOptions] = [options.ticket?.group, options.ownOptions ?? ownOptionsOf(options)]
  if (group === undefined && ownOptions.includes('groupConcurrencyMax'))
    throw invalid('groupConcurrencyMax requires a group: node.enqueue(method, payload, { group })')
  const call: StoredCall = {
    to: copiedTarget(to),
    isOwnerImplied: to !== given || undefined,
    lane: lane.name,
    class: lane.class,
    method,
    cbor,
    deliveriesMax: options.deliveriesMax ?? defaults.deliveriesMax,
    notBeforeMs: options.notBefore?.getTime(),
    headers: options.headers && copyOf(options.headers),
    correlationId: options.correlationId,
    idempotencyKey,
    isBroadcast: copy && true,
    isDisposable: copy?.isDisposable || undefined,
    crashesMax: options.crashesMax,
    redeliveryMinMs: options.redeliveryMinMs,
    redeliveryMaxMs: options.redeliveryMaxMs,
    handlerTimeoutMs: options.handlerTimeoutMs,
    priority: options.priority,
    orderingKey: options.orderingKey,
    ownOptions: method === null ? undefined : ownOptions,
    group,
    groupConcurrencyMax: options.groupConcurrencyMax,
    deadLettersKeptMs: options.deadLettersKeptMs,
    features: options.ticket?.features,
  }
  return {
    application: lane.application,
    call,
    payload: bytes,
    expiresInMs:
      options.expiresInMs ?? defaults.expiresInMs ?? (copy ? copyExpiresInMs : neverExpiresInMs),
    transaction: options.transaction,
    isAwaited: (options.confirm ?? 'accepted') !== 'accepted',
    ownId: options.ticket?.ownId,
    batch: options.ticket?.batch,
  }
}

export function attemptEnvelope(
  message: StoredMessage,
  call: StoredCall,
  job: JobTerms | undefined,
  group: Envelope['group'],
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
    ...(group && { group }),
  }
}

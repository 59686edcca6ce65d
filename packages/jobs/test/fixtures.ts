import {
  type FailedDelivery,
  type MessageStore,
  NodosumError,
  type Random,
  type Scheduler,
  type StoredMessage,
  seededRandom,
  silentLogger,
} from '@nodosum/kernel'
import { silentAudit } from '@nodosum/kernel/internal'
import { z } from 'zod'
import type { Ending } from '../src/engine/ending.ts'
import { type OutboxOptions, outboxFields } from '../src/options.ts'
import type { DeliveryFailure, Envelope, OutboxDependencies } from '../src/ports.ts'

export const defaults: OutboxOptions = z.object(outboxFields).parse({})
export const noJitter: Random = { ...seededRandom('jobs'), float: () => 0 }
export const firstPage = { after: 0, limit: 10_000 }

export const job: StoredMessage = {
  id: 'job',
  application: 'mail',
  envelope: '{"deliveriesMax":3}',
  payload: Uint8Array.of(1),
  acceptedMs: 0,
  expiresMs: 1e9,
  dueMs: 0,
  attempts: 0,
  position: 1,
  failures: [],
}

/** Entries of a failure history. */
export const thrown: FailedDelivery = {
  atMs: 1_000,
  code: 'ERR_NODOSUM_REMOTE_ERROR',
  message: 'no such product',
}
export const inDoubt: FailedDelivery = {
  atMs: 1_000,
  code: 'ERR_NODOSUM_DELIVERY_UNKNOWN',
  message: 'connection lost',
}
export const crash: FailedDelivery = { ...inDoubt, isCrash: true }

/** The outcomes of deliveries. */
export const threw: DeliveryFailure = { ...thrown, mayHaveRun: true, isExcused: false }
export const lostContact: DeliveryFailure = { ...threw, ...inDoubt }
export const noTarget: DeliveryFailure = {
  ...threw,
  code: 'ERR_NODOSUM_NO_TARGET',
  mayHaveRun: false,
}

export function storeFailure(): NodosumError {
  return new NodosumError('ERR_NODOSUM_STORE_FAILED', 'the disk has failed')
}

function endingOf(failure: DeliveryFailure): Ending {
  const { mayHaveRun, isExcused, isPermanent, needsOtherNode, retryAfterMs, ...error } = failure
  if (error.code === inDoubt.code) return { kind: 'unknown', isOrderly: isExcused, error }
  if (!mayHaveRun)
    return { kind: 'refused', isOrderly: isExcused, needsOtherNode, retryAfterMs, error }
  if (isExcused) return { kind: 'returned', why: 'key-moved', retryAfterMs, error }
  return { kind: 'failed', isPermanent, retryAfterMs, error }
}

/** `deliver` fails by rejecting with a `DeliveryFailure`. */
export function outboxDependencies(
  store: MessageStore,
  scheduler: Scheduler,
): Omit<OutboxDependencies<Envelope>, 'deliver'> {
  return {
    store: store,
    scheduler,
    self: 'a',
    options: defaults,
    random: seededRandom('jobs'),
    logger: silentLogger,
    audit: silentAudit,
    format: { describe: (summary) => summary, decode: (payload) => payload },
    endingOf: (error) => endingOf(error as DeliveryFailure),
  }
}

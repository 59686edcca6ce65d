import type { EncodedPayload } from '@nodosum/kernel/codec'
import { type CallOptions, described } from '@nodosum/kernel/options/internal'
import { type TransactionBinder, withBoundTransaction } from '../base/bind-transaction.ts'
import { checkJobOptions } from '../base/bullmq-options.ts'
import { copiedOptions } from '../base/copied-options.ts'
import { EventBatch } from '../base/event-batch.ts'
import { invalid } from '../base/failure.ts'
import type { JobTicket } from '../base/stored-call.ts'
import {
  type EmitOptions,
  type EnqueueCalls,
  type Enqueued,
  enqueueOptions,
} from '../contracts/enqueue-call.ts'
import { type EventDefinition, isEvent } from '../contracts/event.ts'
import type { JobMethod } from '../contracts/method.ts'
import type { Subscribers } from '../contracts/subscribers.ts'
import type { OutgoingChain } from '../middleware/outgoing-middleware.ts'

export const emitCall = 'emit(event, payload, options)'

const names = ['transaction', 'orderingKey', 'group', 'headers', 'correlationId']
const emitOptions: CallOptions = new Map([...enqueueOptions].filter(([one]) => names.includes(one)))

/** What the jobs of one event have in common. */
export interface Emitted {
  readonly payload: EncodedPayload
  /** Added to the ticket of each job. */
  readonly ticket: JobTicket
}

/** Neither function may await what is ready, so that the jobs reach a transaction before the caller's COMMIT. */
interface EmitDependencies {
  readonly subscribers: Subscribers
  readonly outgoing: OutgoingChain | null
  binder(): TransactionBinder | null
  /** Validates and encodes the payload. */
  encode(event: EventDefinition, payload: unknown): EncodedPayload | Promise<EncodedPayload>
  /** Reports a refusal by rejecting, never by throwing. */
  store(job: JobMethod, options: EmitOptions, emitted: Emitted): Promise<Enqueued>
}

/** Implements `emit` for nodes and job clients. */
export function emitter(dependencies: EmitDependencies): EnqueueCalls['emit'] {
  const { subscribers, outgoing, binder, encode, store } = dependencies

  function storeAll(
    jobs: readonly JobMethod[],
    payload: EncodedPayload,
    options: EmitOptions,
  ): Promise<Enqueued[]> {
    const batch = new EventBatch(jobs.length)
    const emitted = { payload, ticket: { batch } }
    return batch.settle(jobs.map((job) => store(job, options, emitted)))
  }

  return async (event, payload, given) => {
    if (!isEvent(event)) {
      const { application, name } = Object(event) as Partial<JobMethod>
      const what = application ? `the method ${application}.${name}` : described(event)
      throw invalid(`${emitCall} expects the result of event(), not ${what}`)
    }
    checkJobOptions(emitCall, given, emitOptions)
    const options = copiedOptions(given ?? {})
    const jobs = subscribers.of(event)
    const emit = (bound: EmitOptions): Promise<Enqueued[]> => {
      const encoded = encode(event, payload)
      return encoded instanceof Promise
        ? encoded.then((later) => storeAll(jobs, later, bound))
        : storeAll(jobs, encoded, bound)
    }
    if (outgoing === null) return await withBoundTransaction(binder(), options, emit)
    // Once for the event. Around each job, a middleware that runs calls in turn would wait for ever.
    const call = { kind: 'send', application: event.name, method: null, payload } as const
    // A middleware that skips the call returns null.
    return (await outgoing.run(call, options, emit)) ?? []
  }
}

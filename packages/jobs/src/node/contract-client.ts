/** Enqueues and looks up the jobs of contracts through the database alone. */

import type { DatabaseClient, Logger, MessageStore, NodeId } from '@nodosum/kernel'
import { type EncodedPayload, PayloadCodec } from '@nodosum/kernel/codec'
import { neverExpiresInMs } from '@nodosum/kernel/internal'
import { systemRandom, systemScheduler } from '@nodosum/kernel/node'
import type { SubscribingContract } from '@nodosum/messaging'
import {
  type Emitted,
  type EnqueueCalls,
  type Enqueued,
  type EnqueueOptions,
  emitCall,
  emitter,
  enqueuedOf,
  enqueueMany,
  enqueueManyCall,
  invalid,
  isTooLarge,
  type MessageMethod,
  messagingOptions,
  type PreparedJob,
  Subscribers,
  type TransactionBinder,
  tooLarge,
  validateOutput,
  withBoundTransaction,
} from '@nodosum/messaging/internal'
import type { JobLookups, JobOverview } from '../queries/job-api.ts'
import { clientJobs } from './job-client.ts'
import { withDigest } from './job-envelope.ts'
import { type BuiltJob, buildJob, jobSchemas } from './job-schemas.ts'
import { parseStoredCall } from './stored-json.ts'
import { headerBytesOf } from './stored-size.ts'

/** Access rules match a job client by this name or URI. */
const sender = { from: 'database-client' as NodeId, identity: 'spiffe://nodosum/database-client' }

/** The default of `layers.streams.messageBytesMax`. A client cannot ask the workers for theirs. */
const bytesMax = 1_048_576

/** A process that uses jobs through the database, without being a node. It needs no closing. */
export interface JobClient extends EnqueueCalls {
  readonly jobs: JobLookups & JobOverview
}

/** @param openStore gets the client's name. It is called on first use, and again after a failure */
export function jobClient(
  openStore: (name: string, transaction?: DatabaseClient) => Promise<MessageStore>,
  logger: Logger,
  binder: TransactionBinder | null = null,
  contracts?: readonly SubscribingContract[],
): JobClient {
  const scheduler = systemScheduler()
  const random = systemRandom()
  const options = messagingOptions.defaults()
  const codec = new PayloadCodec({
    depthMax: options.payloadDepthMax,
    itemsMax: options.payloadItemsMax,
    bytesMax,
  })
  const subscribers = new Subscribers(contracts)
  const parts = { codec, options, scheduler, sender: () => sender }
  const { jobs, append } = clientJobs({
    ...{
      sender,
      scheduler,
      random,
      logger,
      codec,
      binder,
      expiresInMs: options.expiresInMs ?? neverExpiresInMs,
    },
    schemas: jobSchemas(parts),
    parseEnvelope: parseStoredCall,
    openStore: (transaction) => openStore(sender.from, transaction),
  })

  /** It awaits nothing that is ready, so that a job reaches a transaction before the caller's COMMIT. */
  function prepare(
    method: MessageMethod,
    value: unknown,
    given: EnqueueOptions | undefined,
    name = enqueueManyCall,
    emitted?: Emitted,
  ): PreparedJob | Promise<PreparedJob> {
    if (given?.idempotencyKey !== undefined)
      throw invalid(`${name} does not take idempotencyKey; use id`)
    const checked = (job: BuiltJob): PreparedJob => {
      const [bytes, headerBytes] = [job.payload.length, headerBytesOf(job.call)]
      if (isTooLarge(bytes, headerBytes, bytesMax))
        throw tooLarge('the job', bytes, headerBytes, bytesMax)
      const store = async (): Promise<Enqueued> => {
        const [{ features }, { ownId }] = [job.call, job]
        const messageId = await append(
          name,
          withDigest(job, subscribers.digest),
          given?.to !== undefined,
        )
        return enqueuedOf(messageId, features && { features, ownId })
      }
      return { bytes, store }
    }
    const built = buildJob(parts, name, method, value, given, emitted)
    return built instanceof Promise ? built.then(checked) : checked(built)
  }

  return {
    enqueue: (method, value, given) =>
      withBoundTransaction(binder, given, async (bound) => {
        const job = prepare(method, value, bound, 'client.enqueue(method, payload, options)')
        return await (job instanceof Promise ? await job : job).store()
      }),
    enqueueMany: (...call) => enqueueMany({ scheduler, binder, prepare }, ...call),
    emit: emitter({
      subscribers,
      outgoing: null,
      binder: () => binder,
      encode: (event, payload) => {
        const declared = validateOutput(event.payload, payload, 'payload', event, codec)
        if (declared instanceof Promise) return declared as Promise<EncodedPayload>
        return codec.take(declared, 'payload')
      },
      store: async (job, given, emitted) =>
        await (prepare(job, null, given, emitCall, emitted) as PreparedJob).store(),
    }),
    jobs,
  }
}

/** Enqueues and looks up jobs through the database alone. It runs no engine, so nothing happens between calls. */
import {
  answerQuery,
  answerRequest,
  appendWithOwnId,
  checkTransaction,
  formatRoute,
  type JobLookups,
  JobWaiters,
  jobLookups,
  type QueryContext,
  type TransactionBinder,
  withBoundTransaction,
  withOwnId,
} from '@nodosum/jobs/internal'
import {
  type DatabaseClient,
  type Logger,
  type MessageStore,
  type NodeId,
  newBootId,
  type SqlClient,
  silentAudit,
} from '@nodosum/kernel'
import { PayloadCodec } from '@nodosum/kernel/codec'
import { systemRandom, systemScheduler } from '@nodosum/kernel/node'
import { invalid } from '../base/failure.ts'
import { isTooLarge, tooLarge } from '../base/size-limit.ts'
import {
  type EnqueueCalls,
  type Enqueued,
  type EnqueueOptions,
  enqueuedOf,
} from '../contracts/enqueue-call.ts'
import { enqueueMany, enqueueManyCall, type PreparedJob } from '../contracts/enqueue-many.ts'
import type { MessageMethod } from '../contracts/method.ts'
import { messagingOptions } from '../options.ts'
import { clientStore } from './client-store.ts'
import { type BuiltJob, buildJob, jobSchemas } from './job-schemas.ts'
import { formatStoredCall, parseStoredCall } from './stored-json.ts'
import { headerBytesOf } from './stored-size.ts'

/** Access rules match a job client by this name or URI. */
const sender = { from: 'database-client' as NodeId, identity: 'spiffe://nodosum/database-client' }

/** The default of `layers.streams.messageBytesMax`. A client cannot ask the workers for theirs. */
const bytesMax = 1_048_576

/** A process that uses jobs through the database, without being a node. It needs no closing. */
export interface JobClient extends EnqueueCalls {
  readonly jobs: JobLookups
}

/** @param openStore gets the client's name. It is called on first use, and again after a failure */
export function jobClient(
  openStore: (name: string, transaction?: DatabaseClient) => Promise<MessageStore>,
  logger: Logger,
  binder: TransactionBinder | null = null,
): JobClient {
  const scheduler = systemScheduler()
  const random = systemRandom()
  const options = messagingOptions.defaults()
  const codec = new PayloadCodec({
    depthMax: options.payloadDepthMax,
    itemsMax: options.payloadItemsMax,
    bytesMax,
  })
  const parts = { codec, options, scheduler, sender: () => sender }
  const open = clientStore((transaction) => openStore(sender.from, transaction))

  async function context(transaction?: DatabaseClient): Promise<QueryContext> {
    return {
      store: await open(transaction),
      self: sender.from,
      caller: sender,
      access: null,
      control: undefined,
      audit: silentAudit,
      ...{ nowMs: Date.now(), expiresInMs: options.expiresInMs, parseEnvelope: parseStoredCall },
      locate: async () => 'gone',
      handoffInFlight: () => null,
      attemptOf: () => ({}),
    }
  }

  /** Like `append`, it awaits nothing that is ready, so that a job reaches a transaction before the caller's COMMIT. */
  function prepare(
    method: MessageMethod,
    value: unknown,
    given: EnqueueOptions | undefined,
    name = enqueueManyCall,
  ): PreparedJob | Promise<PreparedJob> {
    if (given?.idempotencyKey !== undefined)
      throw invalid(`${name} does not take idempotencyKey; use id`)
    const checked = (job: BuiltJob): PreparedJob => {
      const [bytes, headerBytes] = [job.payload.length, headerBytesOf(job.call)]
      if (isTooLarge(bytes, headerBytes, bytesMax))
        throw tooLarge('the job', bytes, headerBytes, bytesMax)
      return { bytes, store: () => append(name, job, given) }
    }
    const built = buildJob(parts, name, method, value, given)
    return built instanceof Promise ? built.then(checked) : checked(built)
  }

  async function append(
    name: string,
    { application, payload, ownId, transaction, ...built }: BuiltJob,
    given: EnqueueOptions | undefined,
  ): Promise<Enqueued> {
    const opening = open(transaction)
    const [store, nowMs] = [opening instanceof Promise ? await opening : opening, Date.now()]
    checkTransaction(store, transaction, `${name} with a transaction`)
    // Each id is random, because a platform may restore many processes from one snapshot.
    const { id, call } = withOwnId(application, `${newBootId(random)}.1`, built.call)
    const { priority = 0, orderingKey, notBeforeMs = 0, features } = call
    // Only a member knows the workers of a target.
    const route =
      given?.to === undefined ? formatRoute(features ? { upgraded: true } : {}) : 'unrouted'
    const job = {
      id,
      application,
      payload,
      envelope: formatStoredCall(call),
      attempts: 0,
      acceptedMs: nowMs,
      dueMs: notBeforeMs > nowMs ? notBeforeMs : 0,
      expiresMs: Math.max(nowMs, notBeforeMs) + built.expiresInMs,
      placement: { route, priority, orderingKey, isRunning: false },
    }
    if (ownId === undefined) await store.append(job, transaction as SqlClient | undefined)
    const messageId = ownId ? await appendWithOwnId(store, job, ownId, transaction) : id
    return enqueuedOf(messageId, features && { features, ownId })
  }

  const jobs = jobLookups({
    ...{ ...jobSchemas(parts), codec, random, logger, context },
    binder: () => binder,
    waiters: new JobWaiters({
      scheduler,
      self: sender.from,
      ended: async (ids) => await (await open()).shared?.ended?.(ids),
    }),
    // The credentials of the database are its authority.
    authorize: () => undefined,
    ask: async (request, { transaction } = {}) => {
      const own = { ...(await context(transaction)), transaction }
      const answer = await (request.kind === 'query'
        ? answerQuery(request, own)
        : answerRequest(request, own))
      return answer === null ? [] : [answer]
    },
  })
  return {
    enqueue: (method, value, given) =>
      withBoundTransaction(binder, given, async (bound) => {
        const job = prepare(method, value, bound, 'client.enqueue(method, payload, options)')
        return await (job instanceof Promise ? await job : job).store()
      }),
    enqueueMany: (...call) => enqueueMany({ scheduler, binder, prepare }, ...call),
    jobs,
  }
}

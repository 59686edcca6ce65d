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
  requireShared,
  withOwnId,
} from '@nodosum/jobs/internal'
import {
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
import { type EnqueueCall, enqueuedOf } from '../contracts/enqueue-call.ts'
import { messagingOptions } from '../options.ts'
import { buildJob, jobSchemas } from './job-schemas.ts'
import { formatStoredCall, parseStoredCall } from './stored-json.ts'
import { headerBytesOf } from './stored-size.ts'

/** Access rules match a job client by this name or URI. */
const sender = { from: 'database-client' as NodeId, identity: 'spiffe://nodosum/database-client' }

/** The default of `layers.streams.messageBytesMax`. A client cannot ask the workers for theirs. */
const bytesMax = 1_048_576

/** A process that uses jobs through the database, without being a node. It needs no closing. */
export interface JobClient extends EnqueueCall {
  readonly jobs: JobLookups
}

/** @param openStore gets the client's name. It is called on first use, and again after a failure */
export function jobClient(
  openStore: (name: string) => Promise<MessageStore>,
  logger: Logger,
): JobClient {
  const [scheduler, random, options] = [
    systemScheduler(),
    systemRandom(),
    messagingOptions.defaults(),
  ]
  const codec = new PayloadCodec({
    depthMax: options.payloadDepthMax,
    itemsMax: options.payloadItemsMax,
    bytesMax,
  })
  const parts = { codec, options, scheduler, sender: () => sender }
  let opening: Promise<MessageStore> | null = null

  async function context(): Promise<QueryContext> {
    opening ??= openStore(sender.from)
    try {
      const store = await opening
      requireShared(store, 'createJobClient(options)')
      return {
        ...{
          store,
          self: sender.from,
          caller: sender,
          access: null,
          control: undefined,
          audit: silentAudit,
        },
        ...{ nowMs: Date.now(), expiresInMs: options.expiresInMs, parseEnvelope: parseStoredCall },
        ...{
          locate: async () => 'gone' as const,
          handoffInFlight: () => null,
          attemptOf: () => ({}),
        },
      }
    } catch (error) {
      opening = null
      throw error
    }
  }

  const enqueue: JobClient['enqueue'] = async (method, value, given) => {
    const name = 'client.enqueue(method, payload, options)'
    if (given?.idempotencyKey !== undefined)
      throw invalid(`${name} does not take idempotencyKey; use id`)
    const { application, payload, ownId, transaction, ...built } = await buildJob(
      parts,
      name,
      method,
      value,
      given,
    )
    const headerBytes = headerBytesOf(built.call)
    if (isTooLarge(payload.length, headerBytes, bytesMax))
      throw tooLarge('the job', payload.length, headerBytes, bytesMax)
    const { store, nowMs } = await context()
    checkTransaction(store, transaction, `${name} with a transaction`)
    // Each id is random, because a platform may restore many processes from one snapshot.
    const { id, call } = withOwnId(application, `${newBootId(random)}.1`, built.call)
    const { priority = 0, orderingKey, notBeforeMs = 0, features } = call
    // Only a member knows the workers of a target.
    const route =
      given?.to === undefined ? formatRoute(features ? { upgraded: true } : {}) : 'unrouted'
    const job = {
      ...{
        id,
        application,
        payload,
        envelope: formatStoredCall(call),
        attempts: 0,
        acceptedMs: nowMs,
      },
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
    waiters: new JobWaiters({ scheduler }),
    // The credentials of the database are its authority.
    authorize: () => undefined,
    ask: async (request, { transaction } = {}) => {
      const own = { ...(await context()), transaction }
      const answer = await (request.kind === 'query'
        ? answerQuery(request, own)
        : answerRequest(request, own))
      return answer === null ? [] : [answer]
    },
  })
  return { enqueue, jobs }
}

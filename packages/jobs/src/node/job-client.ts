/** Enqueues and looks up jobs through the database alone. It runs no engine, so nothing happens between calls. */

import {
  type DatabaseClient,
  type Logger,
  type MessageStore,
  type NodeId,
  newBootId,
} from '@nodosum/kernel'
import { type EncodedPayload, PayloadCodec } from '@nodosum/kernel/codec'
import {
  acceptStore,
  neverExpiresInMs,
  parseStreamName,
  silentAudit,
} from '@nodosum/kernel/internal'
import { systemRandom, systemScheduler } from '@nodosum/kernel/node'
import { type EnqueueCalls, messagingOptions, type SubscribingContract } from '@nodosum/messaging'
import {
  invalid,
  isRule,
  Subscribers,
  type TransactionBinder,
  validate,
  validateOutput,
} from '@nodosum/messaging/internal'
import { enqueueCalls, type Producer } from '../enqueue/enqueue-calls.ts'
import { type JobWriter, storeJobs } from '../enqueue/store-jobs.ts'
import type { JobLookups, JobOverview } from '../queries/job-api.ts'
import { JobLists } from '../queries/job-lists.ts'
import { jobLookups } from '../queries/job-lookups.ts'
import type { QueryContext } from '../queries/query-context.ts'
import { answerQuery } from '../queries/query-table.ts'
import type { FoundStore } from '../queries/store-finder.ts'
import { resultBytesMaxOf } from '../records/job-results.ts'
import type { StoredCall } from '../records/stored-call.ts'
import { requireShared } from '../store/require-shared.ts'
import { JobWaiters } from '../waiters/job-waiters.ts'
import { formatRoute } from '../workers/worker-route.ts'
import { formatStoredCall, parseStoredCall } from './stored-json.ts'
import { checkSize } from './stored-size.ts'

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
  const [scheduler, random] = [systemScheduler(), systemRandom()]
  const options = messagingOptions.defaults()
  const { payloadDepthMax: depthMax, payloadItemsMax: itemsMax } = options
  const codec = new PayloadCodec({ depthMax, itemsMax, bytesMax })
  const subscribers = new Subscribers(contracts)
  const { open, current } = clientStore((transaction) => openStore(sender.from, transaction))

  const writerOf = (store: MessageStore): JobWriter<StoredCall> => ({
    store,
    nowMs: Date.now,
    // Each id is random, because a platform may restore many processes from one snapshot.
    newId: () => `${newBootId(random)}.1`,
    formatEnvelope: formatStoredCall,
    routeOf: (_id, _application, call) => routeWithoutMembers(call),
    expect: null,
  })

  const producer: Producer = {
    name: 'client',
    scheduler,
    options,
    subscribers,
    serversStore: (transaction) =>
      current()?.shared ?? Promise.resolve(open(transaction)).then(({ shared }) => shared),
    logger,
    sender,
    binder,
    outgoing: null,
    encode: (subject, payload) => {
      const declared = validateOutput(subject.payload, payload, 'payload', subject, codec)
      if (declared instanceof Promise) return declared as Promise<EncodedPayload>
      return codec.take(declared, 'payload')
    },
    parse: (method, { bytes, cbor }) =>
      validate(method.payload, codec.decode(bytes, cbor), 'payload'),
    laneOf: (_application, name = 'default') => ({
      name: parseStreamName(name, 'lane'),
      class: 'interactive',
    }),
    check: (job) => {
      if (job.call.idempotencyKey !== undefined)
        throw invalid('a job client does not take idempotencyKey; use id')
      checkSize(job, bytesMax)
    },
    store: async (jobs, transaction) => {
      const signed = jobs.map((job) => {
        producer.check(job)
        const digest = job.call.subscribers ?? ((job.isOfEvent && subscribers.digest) || undefined)
        return { ...job, call: { ...job.call, sender, subscribers: digest } }
      })
      const opening = open(transaction)
      const store = opening instanceof Promise ? await opening : opening
      return await storeJobs(writerOf(store), signed, { transaction })
    },
  }

  async function context(transaction?: DatabaseClient): Promise<QueryContext> {
    const store = await open(transaction)
    return {
      store,
      writer: writerOf(store),
      self: sender.from,
      caller: sender,
      access: null,
      control: undefined,
      audit: silentAudit,
      logger,
      nowMs: Date.now(),
      expiresInMs: neverExpiresInMs,
      parseEnvelope: parseStoredCall,
      resultBytesMax: resultBytesMaxOf(codec),
      locate: async () => 'gone',
      queueOf: () => undefined,
      handoffInFlight: () => null,
      betweenHandoffs: (write) => write(),
      attemptOf: () => ({}),
    }
  }

  const jobs = jobLookups({
    producer,
    codec,
    random,
    context,
    waiters: new JobWaiters({
      scheduler,
      self: sender.from,
      ended: async (ids) => await (await open()).shared?.ended(ids),
    }),
    // The credentials of the database are its authority.
    authorize: () => undefined,
    ask: async (query, { transaction } = {}) => {
      const answer = await answerQuery(query, { ...(await context(transaction)), transaction })
      return answer === null ? [] : [answer]
    },
  })
  const stores = async (): Promise<FoundStore[]> => [
    { id: String((await open()).shared?.id), nodes: [sender.from], error: null },
  ]
  // The store has a timeout of its own.
  const lists = new JobLists(
    { codec, timeoutMs: 0 },
    {
      all: stores,
      ask: async (_, query) => answerQuery(query, await context()),
    },
  )
  const overview = { list: lists.list.bind(lists), count: lists.count.bind(lists) } as JobOverview
  return { ...enqueueCalls(producer), jobs: { ...jobs, ...overview } }
}

/** Only a member knows the workers of a target, so the first claim routes such a job. */
function routeWithoutMembers({ to, features }: StoredCall): string {
  const isAny = isRule(to) && to.kind === 'any' && (to.tags ?? to.canary) === undefined
  return isAny ? formatRoute(features ? { upgraded: true } : {}) : 'unrouted'
}

/** Opens a job client's store on first use. A call in a transaction waits for no other connection, and gets an open store at once. */
function clientStore(openStore: (transaction?: DatabaseClient) => Promise<MessageStore>): {
  readonly open: (transaction?: DatabaseClient) => MessageStore | Promise<MessageStore>
  readonly current: () => MessageStore | null
} {
  /** By transaction, because one caller's rollback must not fail the others. The pool's key is the function `open`. */
  const openings = new WeakMap<object, Promise<MessageStore>>()
  /** Writes only for calls in transactions, because its opening may not have tested the pool's client. */
  let opened: MessageStore | null = null

  async function open(transaction?: DatabaseClient): Promise<MessageStore> {
    const key = transaction ?? open
    const opening = openings.get(key) ?? openStore(transaction).then(acceptStore)
    openings.set(key, opening)
    try {
      const store = await opening
      requireShared(store, 'createJobClient(options)')
      opened = store
      return store
    } catch (error) {
      openings.delete(key)
      throw error
    }
  }

  return {
    open: (transaction) =>
      transaction !== undefined && opened !== null ? opened : open(transaction),
    current: () => opened,
  }
}

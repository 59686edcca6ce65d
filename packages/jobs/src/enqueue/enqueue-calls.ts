/**
 * `enqueue`, `enqueueMany` and `emit`, for nodes and job clients. They await nothing that is ready, so that a job
 * reaches a transaction before the caller's COMMIT.
 */

import type { DatabaseClient, Logger, Scheduler, SharedJobs } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import { type CallOptions, described } from '@nodosum/kernel/options/internal'
import type {
  EmitOptions,
  EnqueueCalls,
  Enqueued,
  EventDefinition,
  MessageMethod,
} from '@nodosum/messaging'
import {
  checkJobOptions,
  checkMethod,
  copiedOptions,
  type Environment,
  invalid,
  isEvent,
  type Subscribers,
  type TransactionBinder,
  withBoundTransaction,
} from '@nodosum/messaging/internal'
import { type EventJob, eventFamily, withCause } from '../records/families.ts'
import type { JobFeatures, StoredCall } from '../records/stored-call.ts'
import { enqueueMany, enqueueManyCall } from './enqueue-many.ts'
import { type ClientEvent, storeClientEvent } from './event-subscribers.ts'
import {
  type CallJob,
  type CheckedOptions,
  checkedOptions,
  enqueueOptions,
  type JobSubject,
  newJob,
} from './new-job.ts'
import { type PayloadParser, warnOfUnusedRate, withPayloadKeys } from './payload-keys.ts'

const emitCall = 'emit(event, payload, options)'
const emitNames = ['id', 'transaction', 'orderingKey', 'group', 'headers', 'correlationId']
const emitOptions: CallOptions = new Map(
  [...enqueueOptions].filter(([name]) => emitNames.includes(name)),
)

/** What differs between a node and a job client. */
export interface Producer extends PayloadParser {
  /** How errors name the object that has the calls. */
  readonly name: 'node' | 'client'
  readonly scheduler: Scheduler
  readonly options: Parameters<typeof newJob>[2]
  readonly subscribers: Subscribers
  /** Returns the store in which the servers record their subscribers, at once if it is open. Null on a server. */
  readonly serversStore:
    | ((transaction?: DatabaseClient) => SharedJobs | null | Promise<SharedJobs | null>)
    | null
  readonly logger: Logger
  readonly outgoing: Environment['outgoing']
  /** This process, as the access rules of a worker see it. */
  readonly sender: StoredCall['sender']
  /** Null until the store is open. */
  readonly binder: TransactionBinder | null
  /** Validates and encodes a payload. It returns a promise only if the schema does. */
  encode(
    subject: MessageMethod | EventDefinition,
    payload: unknown,
  ): EncodedPayload | Promise<EncodedPayload>
  /** @throws `CONFIG_INVALID` for an invalid name */
  laneOf(application: string, name: string | undefined): JobSubject['lane']
  /** @throws if this process may not store the job, or if no worker could receive it */
  check(job: CallJob): void
  /** Runs `check` on each job, and passes them to `storeJobs`. */
  store(jobs: readonly CallJob[], transaction: DatabaseClient | undefined): Promise<Enqueued[]>
}

export function enqueueCalls(producer: Producer): EnqueueCalls {
  const { scheduler, subscribers, serversStore, logger, outgoing } = producer
  const enqueueCall = `${producer.name}.enqueue(method, payload, options)`

  /** Runs `store` inside the outgoing middleware, with the caller's transaction bound. */
  async function storeOne(
    { application, name: method }: MessageMethod,
    payload: unknown,
    options: CheckedOptions,
    store: (options: CheckedOptions) => Promise<Enqueued[]>,
  ): Promise<Enqueued> {
    if (outgoing === null)
      return (await withBoundTransaction(producer.binder, options, store))[0] as Enqueued
    // A middleware that skips the call leaves this as it is.
    let result = { id: options.id ?? null, messageId: null, status: 'added' } as unknown as Enqueued
    await outgoing.run({ kind: 'send', application, method, payload }, options, async (changed) => {
      result = (await store(changed))[0] as Enqueued
      return result.messageId
    })
    return result
  }

  const enqueue: EnqueueCalls['enqueue'] = async (method, payload, given) => {
    checkMethod(enqueueCall, 'message', method)
    const checked = checkedOptions(enqueueCall, given, scheduler.wallMs())
    return await storeOne(method, payload, checked, (options) =>
      whenReady(producer.encode(method, payload), (encoded) =>
        whenReady(contractJob(producer, enqueueCall, method, encoded, options), (job) =>
          producer.store([job], options.transaction),
        ),
      ),
    )
  }

  const emit: EnqueueCalls['emit'] = async (event, payload, given) => {
    if (!isEvent(event)) {
      const { application, name } = Object(event) as Partial<MessageMethod>
      const what = application ? `the method ${application}.${name}` : described(event)
      throw invalid(`${emitCall} expects the result of event(), not ${what}`)
    }
    checkJobOptions(emitCall, given, emitOptions)
    const own = subscribers.of(event)
    const store = ({ id, ...options }: EmitOptions): Promise<Enqueued[]> =>
      whenReady(producer.encode(event, payload), async (encoded) => {
        const { transaction } = options
        const storeFor = eventStore(producer, event, encoded, options, id?.toWellFormed())
        if (serversStore === null) return await storeFor(own)
        const emitted = { event, subscribers, transaction, logger, store: storeFor }
        return await storeClientEvent(emitted, serversStore(transaction))
      })
    const options = copiedOptions(given ?? {})
    if (outgoing === null) return await withBoundTransaction(producer.binder, options, store)
    // Once for the event. Around each job, a middleware that runs calls in turn would wait for ever.
    const call = { kind: 'send', application: event.name, method: null, payload } as const
    // A middleware that skips the call returns null.
    return (await outgoing.run(call, options, store)) ?? []
  }

  return {
    enqueue,
    emit,
    enqueueMany: (method, payloads, shared) =>
      enqueueMany(scheduler, producer.binder, method, payloads, shared, async (payload, given) => {
        const checked = checkedOptions(enqueueManyCall, given, scheduler.wallMs())
        const encoded = await producer.encode(method, payload)
        const keyed = await withPayloadKeys(producer, method, encoded, checked)
        const jobOf = (options: CheckedOptions): CallJob =>
          keyedJob(producer, enqueueManyCall, method, encoded, options)
        producer.check(jobOf(keyed))
        return {
          bytes: encoded.bytes.length,
          orderingKey: keyed.orderingKey,
          store: () =>
            storeOne(method, payload, keyed, (options) =>
              producer.store([jobOf(options)], options.transaction),
            ),
        }
      }),
  }
}

/** Returns the function that stores the jobs of one `emit`. A client may call it again, for further subscribers. */
function eventStore(
  producer: Producer,
  event: EventDefinition,
  payload: EncodedPayload,
  options: CheckedOptions,
  id: string | undefined,
): ClientEvent['store'] {
  const cause = { event: event.name, id }
  const earlier: EventJob[] = []
  let isRepeat = false
  return async (methods, subscribers) => {
    if (methods.length === 0 || isRepeat) return []
    const family = id === undefined ? undefined : eventFamily(event, id, methods, [...earlier])
    const building = allReady(methods, (one) =>
      contractJob(producer, emitCall, one, payload, options),
    )
    const jobs = (building instanceof Promise ? await building : building).map((job) => {
      const features = withCause(job.call.features as JobFeatures, cause, family && event.keepMs)
      return { ...job, call: { ...job.call, features, subscribers }, isOfEvent: true, family }
    })
    const stored = await producer.store(jobs, options.transaction)
    isRepeat = stored[0]?.status === 'kept'
    for (const [at, { application, name }] of family && !isRepeat ? methods.entries() : [])
      earlier.push([application, name, (stored[at] as Enqueued).messageId])
    return stored
  }
}

/** Builds the job of a contract's method. It returns a promise only if the method's keys need an async schema. */
export function contractJob(
  producer: Producer,
  call: string,
  declared: MessageMethod,
  payload: EncodedPayload,
  options: CheckedOptions,
): CallJob | Promise<CallJob> {
  const keyed = withPayloadKeys(producer, declared, payload, options, call === emitCall)
  return keyed instanceof Promise
    ? keyed.then((later) => keyedJob(producer, call, declared, payload, later))
    : keyedJob(producer, call, declared, payload, keyed)
}

function whenReady<Value, Result>(
  value: Value | Promise<Value>,
  next: (value: Value) => Promise<Result>,
): Promise<Result> {
  return value instanceof Promise ? value.then(next) : next(value)
}

function allReady<Item, Result>(
  items: readonly Item[],
  build: (item: Item) => Result | Promise<Result>,
): Result[] | Promise<Result[]> {
  const results: Result[] = []
  for (const [at, item] of items.entries()) {
    const result = build(item)
    // One at a time, so that no rejection is left without a handler.
    if (result instanceof Promise)
      return result.then(async (one) => [
        ...results,
        one,
        ...(await allReady(items.slice(at + 1), build)),
      ])
    results.push(result)
  }
  return results
}

/** @param options has the keys of the payload */
function keyedJob(
  producer: Producer,
  call: string,
  declared: MessageMethod,
  payload: EncodedPayload,
  options: CheckedOptions,
): CallJob {
  const { application, name: method } = declared
  const lane = producer.laneOf(application, options.lane)
  if (options.group === undefined) warnOfUnusedRate(producer.logger, declared)
  return newJob({ call, application, method, declared, payload, lane }, options, producer.options)
}

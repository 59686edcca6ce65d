import { type CallOptions, callFlag } from '@nodosum/kernel/options/internal'
import { checkJobOptions } from '../base/bullmq-options.ts'
import { checkContractCall, enqueueCall } from '../base/call-checks.ts'
import { copyOf } from '../base/copied-options.ts'
import { invalid } from '../base/failure.ts'
import { ownIdOption } from '../base/job-options.ts'
import type { InputOf, Schema } from '../base/standard-schema.ts'
import type { JobTicket } from '../base/stored-call.ts'
import type { TargetRule } from '../base/target.ts'
import type { EventDefinition } from './event.ts'
import { attemptsOption, isJob, withAttempts } from './job-definition.ts'
import type { MessageMethod } from './method.ts'
import type { TypedSendOptions } from './typed-calls.ts'

/** Options of `node.enqueue`. They override those of the method. */
export interface EnqueueOptions
  extends Omit<
    TypedSendOptions<string | TargetRule>,
    'guarantee' | 'confirm' | 'timeoutMs' | 'signal'
  > {
  /** Your own id, of up to 200 bytes. While a job of this method with this id is unfinished, no second is added. */
  readonly id?: string | undefined
  /** With `id`: replaces a job that is not running, and runs after one that is. Default: the first job is kept. */
  readonly replace?: boolean | undefined
  /** A name of up to 200 bytes, such as a tenant, by which `node.jobs` filters. Only with `groupConcurrencyMax` does it affect when jobs run. */
  readonly group?: string | undefined
  /** Maximum number of attempts, 1 to 100. */
  readonly attempts?: number | undefined
  /** Delays the first attempt. A negative delay counts as 0. */
  readonly delayMs?: number | undefined
}

/** Options of `node.enqueueMany`. They apply to every job. */
export interface EnqueueManyOptions<Payload = unknown>
  extends Omit<EnqueueOptions, 'id' | 'idempotencyKey'> {
  /** Returns the options of one job, such as its `id`. They override the shared ones. */
  readonly each?:
    | ((payload: Payload, index: number) => Omit<EnqueueOptions, 'transaction'>)
    | undefined
}

/** Options of `node.emit`. They apply to the job of every subscriber. */
export type EmitOptions = Pick<
  EnqueueOptions,
  'transaction' | 'orderingKey' | 'group' | 'headers' | 'correlationId'
>

/** The result of `node.enqueue`. */
export interface Enqueued {
  /** Your own id, or else `messageId`. Pass it to `node.jobs`, with the method. */
  readonly id: string
  /** Identifies this run of the job in logs, the dashboard and the CLI. */
  readonly messageId: string
  /** `kept` if an unfinished job has the id, so that this call's payload was dropped. */
  readonly status: 'added' | 'kept' | 'replaced'
}

/** The call that stores one job. */
export interface EnqueueCall {
  /**
   * Stores a job, and resolves when it is on disk or written in your transaction.
   *
   * @throws `PAYLOAD_INVALID`, `CONFIG_INVALID`, `ACL_DENIED` and the errors of the store
   */
  enqueue<Payload extends Schema>(
    method: MessageMethod<Payload>,
    payload: InputOf<Payload>,
    options?: EnqueueOptions,
  ): Promise<Enqueued>
}

/** The calls that store jobs. */
export interface EnqueueCalls extends EnqueueCall {
  /**
   * Validates all payloads, then stores one job for each, in batches. Resolves with the results in the same order.
   * Without `transaction`, a failure to store one job can leave others stored. Do not change the payloads meanwhile.
   *
   * @throws the errors of `enqueue`. For an invalid job, `details.index` is its place in the array
   */
  enqueueMany<Payload extends Schema>(
    method: MessageMethod<Payload>,
    payloads: readonly InputOf<Payload>[],
    options?: EnqueueManyOptions<InputOf<Payload>>,
  ): Promise<Enqueued[]>
  /**
   * Stores one job for each subscriber of the event, all or none. Resolves with them, in the order of the option
   * `subscribers`, when they are on disk or written in your transaction.
   *
   * @throws the errors of `enqueue`; `CONFIG_INVALID` if this process lacks the option `subscribers`
   */
  emit<Payload extends Schema>(
    event: EventDefinition<Payload>,
    payload: InputOf<Payload>,
    options?: EmitOptions,
  ): Promise<Enqueued[]>
}

const delayMsMax = 3_153_600_000_000

export const enqueueOptions: CallOptions = new Map([
  ['id', ownIdOption],
  ['group', ownIdOption],
  ['replace', callFlag],
  ['attempts', attemptsOption],
  [
    'delayMs',
    {
      takes: 'a number of milliseconds, up to 100 years',
      accepts: (value) => typeof value === 'number' && value <= delayMsMax,
    },
  ],
  ...enqueueCall.known,
])

/** Translates the arguments of `enqueue` into those of `send`. @throws `CONFIG_INVALID` */
export function parseEnqueue(
  method: MessageMethod,
  given: EnqueueOptions | undefined,
  wallMs: number,
  call: string = enqueueCall.call,
): { readonly options: TypedSendOptions; readonly ticket: JobTicket | undefined } {
  checkJobOptions(call, given, enqueueOptions)
  const { id, group, replace = false, delayMs, ...rest } = withAttempts(call, copyOf(given ?? {}))
  checkContractCall('enqueue', method, rest)
  if (replace && id === undefined) throw invalid(`${call}: replace requires id`)
  if (id !== undefined && rest.idempotencyKey !== undefined)
    throw invalid(`${call} takes either id or idempotencyKey`)
  if (delayMs !== undefined && rest.notBefore !== undefined)
    throw invalid(`${call} takes either delayMs or notBefore`)
  if (Array.isArray(rest.to))
    throw invalid(`${call}: to cannot be a list; enqueue one job for each node`)
  const notBefore =
    Number(delayMs) > 0 ? new Date(Math.ceil(wallMs + Number(delayMs))) : rest.notBefore
  const options = { ...rest, notBefore, guarantee: 'at-least-once' } as const
  const ticket =
    group === undefined ? ticketOf(method) : { ...ticketOf(method), group: group.toWellFormed() }
  if (id === undefined) return { options, ticket }
  const features = { keepMs: 0, ...ticket?.features, id: id.toWellFormed() }
  return { options, ticket: { ...ticket, features, ownId: { replaces: replace, status: 'added' } } }
}

export function ticketOf(method: MessageMethod): JobTicket | undefined {
  if (!isJob(method)) return undefined
  return {
    features: {
      keepMs: method.keepMs,
      hasResult: method.result && true,
      keepsPayload: method.keepPayload,
    },
  }
}

export function enqueuedOf(messageId: string, ticket: JobTicket | undefined): Enqueued {
  return {
    id: ticket?.features?.id ?? messageId,
    messageId,
    status: ticket?.ownId?.status ?? 'added',
  }
}

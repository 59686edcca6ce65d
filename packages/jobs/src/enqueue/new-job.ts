/** Checks the options of a call, and turns them and its contract's into the envelope of a job. */

import type { EncodedPayload } from '@nodosum/kernel/codec'
import { copyExpiresInMs, neverExpiresInMs } from '@nodosum/kernel/internal'
import { type CallOptions, callFlag } from '@nodosum/kernel/options/internal'
import type {
  EnqueueOptions,
  JobOptions,
  LaneClass,
  MessageMethod,
  SendOptions,
  Target,
} from '@nodosum/messaging'
import {
  attemptsOption,
  checkBackoff,
  checkJobOptions,
  checkTarget,
  copiedOptions,
  copiedTarget,
  copyOf,
  invalid,
  isJob,
  jobOptions,
  ownIdOption,
  targetWithKey,
  typedSendOptions,
  withAttempts,
} from '@nodosum/messaging/internal'
import type { OutboxOptions } from '../options.ts'
import type { JobFeatures, StoredCall } from '../records/stored-call.ts'
import type { NewJob } from './store-jobs.ts'

const delayMsMax = 3_153_600_000_000
const onlyForSend = ['guarantee', 'confirm', 'timeoutMs', 'signal']
const groupLimits = ['groupConcurrencyMax', 'groupRate'] as const
const jobOptionNames = [...jobOptions.keys()] as (keyof JobOptions)[]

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
  ...[...typedSendOptions].filter(([name]) => !onlyForSend.includes(name)),
])

/** The valid options of any call that stores a job. */
export interface CheckedOptions
  extends SendOptions,
    Pick<EnqueueOptions, 'id' | 'replace' | 'group' | 'lane'> {
  readonly to?: Target | undefined
}

/** Returns a copy that has `attempts` as `deliveriesMax`, and `delayMs` as `notBefore`. @throws `CONFIG_INVALID` */
export function checkedOptions(
  call: string,
  given: EnqueueOptions | undefined,
  wallMs: number,
): CheckedOptions {
  if (given === undefined) return {}
  checkJobOptions(call, given, enqueueOptions)
  const { id, replace, idempotencyKey, delayMs, notBefore, to } = given
  if (replace && id === undefined) throw invalid(`${call}: replace requires id`)
  if (id !== undefined && idempotencyKey !== undefined)
    throw invalid(`${call} takes either id or idempotencyKey`)
  if (delayMs !== undefined && notBefore !== undefined)
    throw invalid(`${call} takes either delayMs or notBefore`)
  if (Array.isArray(to))
    throw invalid(`${call}: to cannot be a list; enqueue one job for each node`)
  if (to !== undefined) checkTarget(call, to)
  const options = withAttempts(call, copiedOptions(given))
  checkBackoff(call, options)
  if (delayMs === undefined || delayMs <= 0) return options
  return { ...options, notBefore: new Date(Math.ceil(wallMs + delayMs)) }
}

/** What a call has been given, apart from its options. */
export interface JobSubject {
  /** Names the call in errors. */
  readonly call: string
  readonly application: string
  readonly method: string | null
  /** Undefined if the call has no contract. */
  readonly declared: MessageMethod | undefined
  readonly payload: EncodedPayload
  readonly lane: { readonly name: string; readonly class: LaneClass }
  /** For one copy of a broadcast. `isDisposable` is set if its receiver has no disk. */
  readonly copy?: { readonly isDisposable: boolean } | undefined
}

export type CallJob = NewJob<StoredCall>

/** @throws `CONFIG_INVALID` if the options of the call contradict those of the contract */
export function newJob(
  { call: name, application, method, declared, payload, lane, copy }: JobSubject,
  options: CheckedOptions,
  defaults: Pick<OutboxOptions, 'deliveriesMax' | 'expiresInMs'>,
): CallJob {
  const { to: given = { kind: 'any', key: null }, idempotencyKey, group } = options
  const limit = group === undefined && groupLimits.find((one) => options[one] !== undefined)
  if (limit) throw invalid(`${limit} requires a group: node.enqueue(method, payload, { group })`)
  const to = idempotencyKey === undefined ? given : targetWithKey(given, idempotencyKey)
  const option = <Name extends keyof JobOptions>(one: Name): JobOptions[Name] =>
    options[one] ?? declared?.job?.[one]
  const groupRate = option('groupRate')
  const call: StoredCall = {
    to: copiedTarget(to),
    isOwnerImplied: to !== given || undefined,
    lane: lane.name,
    class: lane.class,
    method,
    cbor: payload.cbor,
    deliveriesMax: option('deliveriesMax') ?? defaults.deliveriesMax,
    notBeforeMs: options.notBefore?.getTime(),
    headers: options.headers && copyOf(options.headers),
    correlationId: options.correlationId,
    idempotencyKey,
    isBroadcast: copy && true,
    isDisposable: copy?.isDisposable || undefined,
    crashesMax: option('crashesMax'),
    redeliveryMinMs: option('redeliveryMinMs'),
    redeliveryMaxMs: option('redeliveryMaxMs'),
    handlerTimeoutMs: option('handlerTimeoutMs'),
    priority: option('priority'),
    orderingKey: options.orderingKey,
    ownOptions:
      method === null ? undefined : jobOptionNames.filter((one) => options[one] !== undefined),
    group: group?.toWellFormed(),
    groupConcurrencyMax: option('groupConcurrencyMax'),
    groupRate: groupRate && { max: groupRate.max, perMs: Math.ceil(groupRate.perMs) },
    deadLettersKeptMs: option('deadLettersKeptMs'),
    features: copy ? undefined : featuresOf(declared, options.id),
  }
  checkBackoff(name, call)
  return {
    application,
    call,
    payload: payload.bytes,
    expiresInMs:
      option('expiresInMs') ?? defaults.expiresInMs ?? (copy ? copyExpiresInMs : neverExpiresInMs),
    replaces: options.replace,
    isAwaited: (options.confirm ?? 'accepted') !== 'accepted',
  }
}

/** @param ownId the caller's own id */
export function featuresOf(
  method: MessageMethod | undefined,
  ownId?: string,
): JobFeatures | undefined {
  const id = ownId?.toWellFormed()
  if (method === undefined || !isJob(method)) return id === undefined ? id : { keepMs: 0, id }
  const { keepMs, result, keepPayload } = method
  return { keepMs, hasResult: result && true, keepsPayload: keepPayload, id }
}

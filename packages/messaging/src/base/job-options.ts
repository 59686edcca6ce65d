import {
  type CallOption,
  type CallOptions,
  callDuration,
  checkCallOptions,
  described,
} from '@nodosum/kernel/options/internal'
import { invalid } from './failure.ts'

/** Options of a job, that is, a message with `guarantee`. A call's options override those of its method. */
export interface JobOptions {
  /** How long the job may wait and be retried, 1 ms to a year. Default: the node's `expiresInMs`, or else no limit. */
  readonly expiresInMs?: number | undefined
  /** Maximum number of attempts, 1 to 100. Default: the node's `deliveriesMax` (25). */
  readonly deliveriesMax?: number | undefined
  /**
   * Counts crashes of the worker apart from failures, 0 to 100. The job runs again after this many crashes, which
   * use no attempts, and the next one dead-letters it. Default: each crash uses an attempt.
   */
  readonly crashesMax?: number | undefined
  /** The first backoff, 1 ms to a day. It doubles with each attempt; jitter adds up to as much. Default: 100. */
  readonly redeliveryMinMs?: number | undefined
  /** The longest backoff before jitter, 1 ms to a day. Default: the node's `redeliveryMaxMs` (an hour). */
  readonly redeliveryMaxMs?: number | undefined
  /** Aborts the handler's `signal` and fails the attempt after this time, 1 ms to a day. Default: none. */
  readonly handlerTimeoutMs?: number | undefined
  /** An application's jobs with a higher priority start first: an integer from -1,000 to 1,000. Default: 0. */
  readonly priority?: number | undefined
  /**
   * At most this many of an application's jobs with the same `group` run at once in the cluster, 1 to 1,000. It does not
   * limit a job without a group. Requires PostgreSQL. Default: no limit.
   */
  readonly groupConcurrencyMax?: number | undefined
  /**
   * At most `max` of an application's jobs with the same `group` start within any period of `perMs`, which may be up to a
   * day. It does not limit a job without a group. Requires PostgreSQL. Default: no limit.
   */
  readonly groupRate?: { readonly max: number; readonly perMs: number } | undefined
  /**
   * Deletes the job's dead letter after this time, 0 to a year; with 0, none is stored. It never extends the node's
   * `deadLettersKeptMs`, and never goes below the method's `keepMs`. Default: the node's, or else no limit.
   */
  readonly deadLettersKeptMs?: number | undefined
}

/** Limits on an application's jobs across all its workers. Give every worker the same. */
export interface ClusterLimits {
  /** Maximum number of jobs that run at once. */
  readonly clusterConcurrencyMax?: number | undefined
  /** At most `max` jobs start within any period of `perMs`, which may be up to a day. */
  readonly clusterRate?: { readonly max: number; readonly perMs: number } | undefined
}

export function integer(min: number, max: number): CallOption {
  return {
    takes: `an integer from ${min} to ${max}`,
    accepts: (value) =>
      Number.isInteger(value) && (value as number) >= min && (value as number) <= max,
  }
}

/** Upper limit of `expiresInMs`: one year. */
const expiresInMsLimit = 31_536_000_000

export function millisecondsFrom(min: number): CallOption {
  return {
    takes: `a number of milliseconds from ${min} to ${expiresInMsLimit}`,
    accepts: (value) => typeof value === 'number' && value >= min && value <= expiresInMsLimit,
  }
}

const upToAYear = millisecondsFrom(1)

/** The options of a method or schedule that only its workers read, so they are not stored with its jobs. */
export const handlerOptions: CallOptions = new Map([['expectedDurationMs', upToAYear]])

export const rateMax = 100_000

const rateOption: CallOption = {
  takes: `{ max, perMs }, with 1 to ${rateMax} jobs per 1 ms to a day`,
  describe: (value) => {
    if (described(value) !== 'an object') return described(value)
    const fields = Object.entries(value as object).slice(0, 4)
    return `{ ${fields.map(([name, own]) => `${name.slice(0, 32)}: ${described(own)}`).join(', ')} }`
  },
  accepts: (value) => {
    const { max, perMs, ...others } = (value ?? {}) as Record<string, unknown>
    const hasOthers = Object.keys(others).length > 0
    return !hasOthers && integer(1, rateMax).accepts(max) && callDuration(1).accepts(perMs)
  },
}

export const jobOptions: CallOptions = new Map([
  ['expiresInMs', upToAYear],
  ['deliveriesMax', integer(1, 100)],
  ['crashesMax', integer(0, 100)],
  ['redeliveryMinMs', callDuration(1)],
  ['redeliveryMaxMs', callDuration(1)],
  ['handlerTimeoutMs', callDuration(1)],
  ['priority', integer(-1_000, 1_000)],
  ['groupConcurrencyMax', integer(1, 1_000)],
  ['groupRate', rateOption],
  ['deadLettersKeptMs', millisecondsFrom(0)],
])

/** @throws `CONFIG_INVALID` if the first backoff is above the longest */
export function checkBackoff(call: string, options: JobOptions): void {
  const { redeliveryMinMs: minMs, redeliveryMaxMs: maxMs } = options
  if (minMs === undefined || maxMs === undefined || minMs <= maxMs) return
  throw invalid(`${call}: redeliveryMinMs (${minMs}) must not exceed redeliveryMaxMs (${maxMs})`)
}

export const transactionOptions: CallOptions = new Map([
  [
    'transaction',
    {
      takes: 'the transaction of a SQL client',
      // The store knows the client libraries, and rejects any other object.
      accepts: (value) => Object(value) === value,
    },
  ],
])

export const workerOptions: CallOptions = new Map([
  ['handlerConcurrencyMax', integer(1, 65_536)],
  ['clusterConcurrencyMax', integer(1, 1_000_000)],
  ['clusterRate', rateOption],
])

const idBytesMax = 200

export const ownIdOption: CallOption = {
  takes: `a string of 1 to ${idBytesMax} bytes`,
  accepts: (value) =>
    typeof value === 'string' && value !== '' && Buffer.byteLength(value) <= idBytesMax,
}

/** What replaces each option of BullMQ. The closest spelling would often be the wrong advice. */
const equivalents: ReadonlyMap<string, string> = new Map([
  ['jobId', 'enqueue(method, payload, { id })'],
  ['deduplication', 'enqueue(method, payload, { id, replace })'],
  ['debounce', 'enqueue(method, payload, { id, replace: true, delayMs })'],
  ['delay', 'enqueue(method, payload, { delayMs })'],
  ['backoff', 'job({ redeliveryMinMs }), or a RetryAfterError from the handler'],
  ['removeOnComplete', 'job({ keepMs })'],
  ['removeOnFail', 'job({ deadLettersKeptMs }), or node.deadLetters.purge()'],
  ['repeat', 'node.jobs.setSchedule()'],
  ['pattern', 'setSchedule(method, payload, { cron })'],
  ['every', 'setSchedule(method, payload, { everyMs })'],
  ['tz', 'setSchedule(method, payload, { timeZone })'],
  ['concurrency', 'implement(handlers, { handlerConcurrencyMax })'],
  ['maxStalledCount', 'job({ crashesMax })'],
  ['lockDuration', 'postgresStore(client, { jobLeaseMs })'],
  ['limiter', 'implement(handlers, { clusterRate: { max, perMs } }), or job({ groupRate })'],
])

/** Like `checkCallOptions`, but names the equivalent of a BullMQ option. @throws `CONFIG_INVALID` */
export function checkJobOptions(call: string, given: unknown, known: CallOptions): void {
  for (const name in given as object) {
    const equivalent = known.has(name) ? undefined : equivalents.get(name)
    if (equivalent === undefined) continue
    throw invalid(`${call} has no option '${name}'; for this option of BullMQ, use ${equivalent}`)
  }
  checkCallOptions(call, given, known)
}

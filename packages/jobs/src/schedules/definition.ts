import { NodosumError } from '@nodosum/kernel'
import {
  type CallOption,
  type CallOptions,
  callChoice,
  callDuration,
  described,
} from '@nodosum/kernel/options/internal'
import { handlerOptions, integer, jobOptions } from '@nodosum/messaging/internal'
import { ambiguityOf } from './cron.ts'
import type { JobContext, RetryOptions, ScheduleJobs } from './ports.ts'
import { describeTiming, type Timing, ticksOf } from './timing.ts'

/** The options of `node.schedule`. Give either `cron` or `everyMs`. */
export interface ScheduleOptions extends RetryOptions {
  /** A cron expression of five fields, or six with leading seconds. */
  readonly cron?: string | undefined
  /** An interval from 100 ms to a year. Ticks fall on its multiples since the Unix epoch. */
  readonly everyMs?: number | undefined
  /** The IANA time zone of `cron`, such as `Europe/Berlin`. Default: `UTC`. */
  readonly timeZone?: string | undefined
  /** Attempts before a tick is dead-lettered, 1 to 100. `deliveriesMax`, as for a message, means the same. Default: 10. */
  readonly attempts?: number | undefined
  /** The missed ticks to run: the `latest` unless a newer one is due (default), `all`, or none (`skip`). */
  readonly missed?: 'latest' | 'all' | 'skip' | undefined
  /** How late a tick must be to count as missed, from a second to a day. Default: 60,000. */
  readonly missedAfterMs?: number | undefined
  /** Applies to a tick that is due while an earlier one is running or retrying. Default: `wait`. */
  readonly overlap?: 'wait' | 'skip' | 'allow' | undefined
  /** How long a run may take before the health check reports it as stuck, 1 ms to a year. Default: five minutes. */
  readonly expectedDurationMs?: number | undefined
}

/** The argument of a schedule's handler. */
export interface ScheduleContext extends JobContext {
  /** The time for which the tick was planned, however late it runs. */
  readonly plannedAt: Date
  /** Whether the tick comes from `trigger`. */
  readonly isManual: boolean
}

export interface Definition {
  readonly name: string
  readonly timing: Timing
  readonly missed: NonNullable<ScheduleOptions['missed']>
  readonly missedAfterMs: number
  readonly overlap: NonNullable<ScheduleOptions['overlap']>
  readonly expectedDurationMs?: number | undefined
  readonly retry: RetryOptions & { readonly deliveriesMax: number }
}

export const scheduleCall = 'node.schedule(name, options, handler)'

const yearMs = 31_536_000_000
/** Lower than for other jobs, because a tick that is retrying holds up the next. */
const deliveriesMaxDefault = 10

function text(meaning: string, lengthMax: number): CallOption {
  return {
    takes: `${meaning} of at most ${lengthMax} characters`,
    accepts: (value) => typeof value === 'string' && value !== '' && value.length <= lengthMax,
  }
}

export const timingOptions: CallOptions = new Map([
  ['cron', text('a cron expression', 256)],
  ['everyMs', integer(100, yearMs)],
  ['timeZone', text('an IANA time zone', 64)],
])

const scheduleOptions: CallOptions = new Map([
  ...timingOptions,
  ...handlerOptions,
  ['attempts', jobOptions.get('deliveriesMax') as CallOption],
  ['missed', callChoice('latest', 'all', 'skip')],
  ['missedAfterMs', callDuration(1_000)],
  ['overlap', callChoice('wait', 'skip', 'allow')],
])

/** Validates the arguments of `node.schedule` and fills in the defaults. @throws `CONFIG_INVALID` */
export function parseDefinition(
  name: string,
  options: ScheduleOptions,
  jobs: ScheduleJobs,
  nowMs: number,
): Definition {
  // The name and the planned time must fit in a job id of 64 characters.
  if (typeof name !== 'string' || !/^[\w.-]{1,40}$/.test(name)) {
    const rule = 'takes a name of 1 to 40 characters of A-Z a-z 0-9 . _ -'
    throw invalid(`${rule}, not ${described(name)}${nameHint(name)}`)
  }
  jobs.checkOptions(scheduleCall, options ?? null, scheduleOptions)
  const { cron, everyMs, timeZone, expectedDurationMs, attempts, ...policy } = options
  const { missed = 'latest', missedAfterMs = 60_000, overlap = 'wait', ...retry } = policy
  if (missed === 'all' && overlap === 'skip')
    throw invalid(
      "cannot combine missed: 'all' with overlap: 'skip', which would skip the missed ticks",
    )
  if (attempts !== undefined && retry.deliveriesMax !== undefined)
    throw invalid('takes attempts or deliveriesMax, not both')
  return {
    ...{ name, missed, missedAfterMs, overlap, expectedDurationMs },
    timing: parseTiming({ cron, everyMs, timeZone }, nowMs),
    retry: { ...retry, deliveriesMax: attempts ?? retry.deliveriesMax ?? deliveriesMaxDefault },
  }
}

/** Suggests a valid name that resembles an invalid one, if there is any. */
function nameHint(name: unknown): string {
  if (typeof name !== 'string') return ''
  const words = name.split(/[^\w.-]+/).filter((word) => word !== '')
  return words.length === 0 ? '' : `; use "${words.join('.').slice(0, 40)}"`
}

export function parseTiming(
  { cron, everyMs, timeZone }: ScheduleOptions,
  nowMs: number,
  call: string = scheduleCall,
): Timing {
  if (cron === undefined && everyMs !== undefined) {
    if (timeZone !== undefined)
      throw invalid('takes timeZone only with cron, not with everyMs', call)
    return { everyMs }
  }
  if (cron === undefined || everyMs !== undefined)
    throw invalid('takes either cron or everyMs', call)
  const timing = { cron, timeZone: timeZone ?? 'UTC' }
  const ambiguity = ambiguityOf(cron, timing.timeZone)
  if (ambiguity !== null) throw invalid(`cannot use ${describeTiming(timing)}: ${ambiguity}`, call)
  let reason = 'it matches no date'
  try {
    if (Number.isFinite(ticksOf(timing)(nowMs))) return timing
  } catch (error) {
    reason = (error as Error).message.replace('CronPattern: ', '')
    if (reason.includes('Invalid time zone'))
      reason = `${timeZone} is not a time zone; use an IANA name such as Europe/Paris`
  }
  throw invalid(`cannot use ${describeTiming(timing)}: ${reason}`, call)
}

function invalid(problem: string, call: string = scheduleCall): NodosumError {
  return new NodosumError('ERR_NODOSUM_CONFIG_INVALID', `${call} ${problem}`)
}

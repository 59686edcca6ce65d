import {
  type CallOption,
  type CallOptions,
  callFlag,
  described,
} from '@nodosum/kernel/options/internal'
import { copiedOptions } from '../base/copied-options.ts'
import { invalid } from '../base/failure.ts'
import {
  checkBackoff,
  checkJobOptions,
  handlerOptions,
  type JobOptions,
  jobOptions,
  millisecondsFrom,
} from '../base/job-options.ts'
import type { OutputOf, Schema } from '../base/standard-schema.ts'
import {
  checkProperties,
  type EventDefinition,
  isEvent,
  type MessageDefinition,
} from './definitions.ts'

/** A job, whose handler can report progress, run steps and return a result. */
export interface JobDefinition<
  Payload extends Schema = Schema,
  Result extends Schema = Schema,
  Progress extends Schema = Schema,
> extends MessageDefinition<Payload> {
  readonly result: Result | undefined
  readonly progress: Progress | undefined
  readonly keepMs: number
  readonly keepPayload?: true
  /** The event to which the job subscribes. */
  readonly on?: EventDefinition<Payload>
  /** The fields of the payload from which a job takes its group and its ordering key. */
  readonly groupBy?: string | null
  readonly orderingKeyBy?: string | null
}

/** The fields of a payload that hold a string or a number. */
type KeyField<Value> = {
  [Name in keyof Value]-?: NonNullable<Value[Name]> extends string | number ? Name : never
}[Value extends readonly unknown[] | string ? never : keyof Value] &
  string

const keyField: CallOption = {
  takes: "the name of a field of the payload, such as 'tenant', or null",
  accepts: (value) => value === null || (typeof value === 'string' && value !== ''),
}

const dayMs = 86_400_000

export const attemptsOption = jobOptions.get('deliveriesMax') as CallOption

const definitionOptions: CallOptions = new Map([
  ['attempts', attemptsOption],
  ['keepMs', millisecondsFrom(0)],
  ['keepPayload', callFlag],
  ['groupBy', keyField],
  ['orderingKeyBy', keyField],
  ...jobOptions,
  ...handlerOptions,
])

/**
 * Defines a job for `node.enqueue`, or with `on` a subscriber of an event. It is stored, and runs at least once.
 *
 * @throws `CONFIG_INVALID`, naming the invalid property
 */
export function job<
  Payload extends Schema,
  Result extends Schema = Schema<void>,
  Progress extends Schema = Schema<never>,
>(
  definition: (
    | {
        /** The schema of the payload, from any Standard Schema library. */
        readonly payload: Payload
        readonly on?: undefined
      }
    | {
        /** Each `emit` of this event enqueues the job, with the event's payload. List the contract in the option `subscribers`. */
        readonly on: EventDefinition<Payload>
        readonly payload?: undefined
      }
  ) & {
    /** The schema of what the handler returns, for `jobs.result`. */
    readonly result?: Result
    /** The schema of what the handler passes to `context.progress`. */
    readonly progress?: Progress
    /** Maximum number of attempts, 1 to 100. Default: the node's `deliveriesMax` (25). */
    readonly attempts?: number | undefined
    /** How long a finished job is kept, up to a year. Default: a day with `result`, `progress` or `keepPayload`, and otherwise 0. */
    readonly keepMs?: number | undefined
    /** Whether a finished job keeps its payload, for `jobs.list` and the dashboard. Default: false. */
    readonly keepPayload?: boolean | undefined
    /** How long a job may run without progress before it is reported as stuck, 1 ms to a year. It aborts nothing. */
    readonly expectedDurationMs?: number | undefined
    /** The field of the payload that is each job's `group`, or null for none. It overrides the option of `emit`, but not that of `enqueue`. */
    readonly groupBy?: KeyField<NoInfer<OutputOf<Payload>>> | null | undefined
    /** Like `groupBy`, for the `orderingKey`. With null, a subscriber ignores the emitter's key. */
    readonly orderingKeyBy?: KeyField<NoInfer<OutputOf<Payload>>> | null | undefined
  } & JobOptions,
): JobDefinition<Payload, NoInfer<Result>, NoInfer<Progress>> {
  const call = 'job({ payload, result, progress, attempts })'
  const kept = ['result', 'progress'].filter((name) => name in Object(definition))
  const source = isSubscriber(definition) ? [] : ['payload']
  checkProperties(call, definition, [...source, ...kept], Object.keys(Object(definition)))
  const { on, payload = on?.payload as Payload, result, progress, ...given } = definition
  checkJobOptions(call, given, definitionOptions)
  if (given.keepPayload) kept.push('keepPayload')
  const {
    keepMs = kept.length > 0 ? dayMs : 0,
    keepPayload,
    expectedDurationMs,
    groupBy,
    orderingKeyBy,
    ...options
  } = withAttempts(call, given)
  checkBackoff(call, options)
  if (keepMs === 0 && kept.length > 0)
    throw invalid(`${call}: ${kept[0]} requires a keepMs above 0`)
  const message = {
    kind: 'message',
    guarantee: 'at-least-once',
    job: Object.freeze(copiedOptions(options)),
    ...(keepPayload && { keepPayload }),
    ...(on && { on }),
    ...(groupBy !== undefined && { groupBy }),
    ...(orderingKeyBy !== undefined && { orderingKeyBy }),
    ...(expectedDurationMs && { expectedDurationMs }),
  } as const
  return Object.freeze({ ...message, payload, result, progress, keepMs })
}

/** @throws `CONFIG_INVALID` for an invalid `on`, such as the undefined of an import cycle */
function isSubscriber(definition: unknown): boolean {
  const given = Object(definition) as { readonly on?: unknown; readonly payload?: unknown }
  const { on, payload } = given
  if (on === undefined && (payload !== undefined || !('on' in given))) return false
  if (!isEvent(on))
    throw invalid(`job({ on }): on must be the result of event(), not ${described(on)}`)
  if (payload !== undefined)
    throw invalid('job({ on }) takes either on or payload: the event has the schema')
  return true
}

export function isJob<Method extends MessageDefinition>(
  method: Method,
): method is Method & JobDefinition {
  return 'keepMs' in method
}

/** Renames `attempts` to the engine's `deliveriesMax`. */
export function withAttempts<
  Options extends JobOptions & { readonly attempts?: number | undefined },
>(call: string, { attempts, ...options }: Options): Omit<Options, 'attempts'> {
  if (attempts === undefined) return options
  if (options.deliveriesMax === undefined) return { ...options, deliveriesMax: attempts }
  throw invalid(`${call}: attempts is also given as deliveriesMax; give only one`)
}

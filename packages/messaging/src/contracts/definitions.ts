import { parseEventName } from '@nodosum/kernel/internal'
import { type CallOptions, checkCallOptions, described } from '@nodosum/kernel/options/internal'
import { copiedOptions } from '../base/copied-options.ts'
import { invalid } from '../base/failure.ts'
import {
  checkBackoff,
  handlerOptions,
  type JobOptions,
  jobOptions,
  millisecondsFrom,
} from '../base/job-options.ts'
import { isSchema, type Schema } from '../base/standard-schema.ts'

/** A method's declared errors: the schema of each error's data, by code. */
export type ErrorSchemas = Readonly<Record<string, Schema>>

/** A request-response method. */
export interface RequestDefinition<
  In extends Schema = Schema,
  Out extends Schema = Schema,
  Errors extends ErrorSchemas = ErrorSchemas,
> {
  readonly kind: 'request'
  readonly input: In
  readonly output: Out
  readonly errors: Errors
  readonly idempotent: boolean
}

/** A one-way message, with no reply. */
export interface MessageDefinition<Payload extends Schema = Schema> {
  readonly kind: 'message'
  readonly payload: Payload
  /** The default delivery guarantee of every `send`. */
  readonly guarantee?: 'at-least-once' | undefined
  /** The default options of the method's jobs. */
  readonly job?: JobOptions | undefined
  readonly expectedDurationMs?: number | undefined
}

/** A method that replies with a stream of items. */
export interface StreamingDefinition<
  In extends Schema = Schema,
  Item extends Schema = Schema,
  Errors extends ErrorSchemas = ErrorSchemas,
> {
  readonly kind: 'streaming'
  readonly input: In
  readonly item: Item
  readonly errors: Errors
}

/** A publish/subscribe channel whose keys are made at run time. */
export interface TopicDefinition<Part extends string = string, Payload extends Schema = Schema> {
  readonly kind: 'topic'
  readonly key: readonly Part[]
  readonly payload: Payload
}

/** A method definition that is not yet part of a contract. */
export type Definition = RequestDefinition | MessageDefinition | StreamingDefinition

/** Maximum number of errors that one method may declare. */
export const errorsMax = 64

const errorCodePattern = /^[A-Z][A-Z0-9_]{0,63}$/

/**
 * Defines a request-response method.
 *
 * @param definition `input` and `output`: schemas from any Standard Schema library. `errors`: up to 64
 * upper-case codes, each with the schema of its data. `idempotent`: the handler can safely run twice, so the
 * request is retried after an unknown outcome.
 * @throws `CONFIG_INVALID`, naming the invalid property
 */
export function request<
  In extends Schema,
  Out extends Schema,
  Errors extends ErrorSchemas = Record<never, Schema>,
>(definition: {
  /** The schema of the request, from any Standard Schema library. */
  readonly input: In
  /** The schema of the reply. */
  readonly output: Out
  /** Typed errors that reach the caller with their data: upper-case codes, each with the schema of its data. */
  readonly errors?: Errors
  /** The handler can safely run twice, so the request is retried after an unknown outcome. Default: false. */
  readonly idempotent?: boolean
}): RequestDefinition<In, Out, Errors> {
  const call = 'request({ input, output, errors, idempotent })'
  checkProperties(call, definition, ['input', 'output'], ['errors', 'idempotent'])
  const { input, output, idempotent = false } = definition
  if (typeof idempotent !== 'boolean') {
    throw invalid(`${call}: idempotent must be true or false, not ${described(idempotent)}`)
  }
  const errors = checkErrors(call, definition.errors)
  return Object.freeze({ kind: 'request', input, output, errors, idempotent })
}

/**
 * Defines a one-way message.
 *
 * @throws `CONFIG_INVALID`, naming the invalid property
 */
export function message<Payload extends Schema>(
  definition: {
    /** The schema of the payload, from any Standard Schema library. */
    readonly payload: Payload
    /** Delivers every `send` of this message at least once; see `SendOptions.guarantee`. */
    readonly guarantee?: 'at-least-once' | undefined
    /** How long a job may run without progress before it is reported as stuck, 1 ms to a year. It aborts nothing. */
    readonly expectedDurationMs?: number | undefined
  } & JobOptions,
): MessageDefinition<Payload> {
  const call = 'message({ payload, guarantee })'
  checkProperties(
    call,
    definition,
    ['payload'],
    ['guarantee', ...jobOptions.keys(), ...handlerOptions.keys()],
  )
  const { payload, guarantee, expectedDurationMs, ...job } = definition
  checkCallOptions(call, { expectedDurationMs }, handlerOptions)
  checkCallOptions(call, job, jobOptions)
  checkBackoff(call, job)
  const [option] =
    Object.entries({ ...job, expectedDurationMs }).find(([, value]) => value !== undefined) ?? []
  if (guarantee === undefined && option !== undefined) {
    throw invalid(`${call}: ${option} requires guarantee: 'at-least-once'`)
  }
  if (guarantee === undefined) return Object.freeze({ kind: 'message', payload })
  if (guarantee !== 'at-least-once') {
    throw invalid(`${call}: guarantee must be 'at-least-once', not ${described(guarantee)}`)
  }
  return Object.freeze({
    kind: 'message',
    payload,
    guarantee,
    ...(expectedDurationMs && { expectedDurationMs }),
    ...(option && { job: Object.freeze(copiedOptions(job)) }),
  })
}

/**
 * Defines a method that replies with a stream of items, with backpressure from the caller.
 *
 * @throws `CONFIG_INVALID`, naming the invalid property
 */
export function streaming<
  In extends Schema,
  Item extends Schema,
  Errors extends ErrorSchemas = Record<never, Schema>,
>(definition: {
  /** The schema of the request, from any Standard Schema library. */
  readonly input: In
  /** The schema of each item that the handler yields. */
  readonly item: Item
  /** Typed errors that reach the caller with their data: upper-case codes, each with the schema of its data. */
  readonly errors?: Errors
}): StreamingDefinition<In, Item, Errors> {
  const call = 'streaming({ input, item, errors })'
  checkProperties(call, definition, ['input', 'item'], ['errors'])
  const { input, item } = definition
  const errors = checkErrors(call, definition.errors)
  return Object.freeze({ kind: 'streaming', input, item, errors })
}

/** Maximum number of parts in a topic's key. */
export const keyPartsMax = 4

const keyPartPattern = /^[A-Za-z][A-Za-z0-9_]{0,63}$/

export const anyPayload: Schema = {
  '~standard': { version: 1, vendor: 'nodosum', validate: (value) => ({ value }) },
}

/**
 * Defines a topic for `node.publish` and `node.subscribe`.
 *
 * @throws `CONFIG_INVALID`, naming the invalid property
 */
export function topic<
  const Part extends string = never,
  Payload extends Schema = Schema,
>(definition: {
  /** The names of up to four key parts, such as `['tenant', 'room']`. Default: none. */
  readonly key?: readonly Part[]
  /** The schema of the payload, from any Standard Schema library. Default: any plain data or bytes. */
  readonly payload?: Payload
}): TopicDefinition<Part, Payload> {
  const call = 'topic({ key, payload })'
  checkProperties(call, definition, 'payload' in Object(definition) ? ['payload'] : [], ['key'])
  const { key = [], payload = anyPayload as Payload } = definition
  const isPart = (part: unknown): boolean =>
    typeof part === 'string' && keyPartPattern.test(part) && !(part in Object.prototype)
  if (
    !Array.isArray(key) ||
    key.length > keyPartsMax ||
    new Set(key.filter(isPart)).size < key.length
  ) {
    throw invalid(
      `${call}: key must list at most ${keyPartsMax} distinct names of 1 to 64 letters, digits and _`,
    )
  }
  return Object.freeze({ kind: 'topic', key: [...key], payload })
}

export function checkProperties(
  call: string,
  definition: unknown,
  schemas: readonly string[],
  others: readonly string[],
): void {
  if (typeof definition !== 'object' || definition === null) {
    throw invalid(`${call} expects an object, not ${described(definition)}`)
  }
  for (const part of schemas) {
    const schema = (definition as Record<string, unknown>)[part]
    if (!isSchema(schema)) throw invalid(`${call}: ${part} ${describeNonSchema(schema)}`)
  }
  for (const part of Object.keys(definition)) {
    if (schemas.includes(part) || others.includes(part)) continue
    throw invalid(`${call}: unknown property ${part}`)
  }
}

function checkErrors<Errors extends ErrorSchemas>(
  call: string,
  errors: Errors | undefined,
): Errors {
  if (errors === undefined) return {} as Errors
  if (typeof errors !== 'object' || errors === null || Array.isArray(errors)) {
    throw invalid(`${call}: errors must be an object of schemas by code, not ${described(errors)}`)
  }
  const entries = Object.entries(errors)
  if (entries.length > errorsMax) {
    throw invalid(`${call}: ${entries.length} errors declared; the limit is ${errorsMax}`)
  }
  for (const [code, schema] of entries) {
    if (!errorCodePattern.test(code) || code.startsWith('ERR_NODOSUM')) {
      const rule = 'must be 1 to 64 characters from A-Z 0-9 _, and must not start with ERR_NODOSUM'
      throw invalid(`${call}: an error code ${rule}; got ${described(code)}`)
    }
    if (!isSchema(schema)) throw invalid(`${call}: errors.${code} ${describeNonSchema(schema)}`)
  }
  return Object.freeze({ ...errors })
}

function describeNonSchema(value: unknown): string {
  return `must be a Standard Schema, such as z.object({}), not ${described(value)}`
}

/** Something that has happened. It belongs to no contract, so that two modules can subscribe to each other. */
export interface EventDefinition<Payload extends Schema = Schema> {
  readonly kind: 'event'
  readonly name: string
  readonly payload: Payload
  readonly keepMs: number
}

const eventOptions: CallOptions = new Map([['keepMs', millisecondsFrom(1)]])

/**
 * Defines an event for `node.emit`. A job subscribes to it with `job({ on })`.
 *
 * @param name 1 to 64 characters from `A-Z a-z 0-9 . _ -`, such as `orders.placed`. Subscribers are matched by it
 * @throws `CONFIG_INVALID`
 */
export function event<Payload extends Schema>(
  name: string,
  definition: {
    /** The schema of the payload, from any Standard Schema library. */
    readonly payload: Payload
    /** How long an `id` and the outcomes of its jobs are kept, 1 ms to a year. Default: a day. */
    readonly keepMs?: number | undefined
  },
): EventDefinition<Payload> {
  const call = 'event(name, { payload })'
  parseEventName(name, call)
  checkProperties(call, definition, ['payload'], ['keepMs'])
  const { payload, keepMs = 86_400_000 } = definition
  checkCallOptions(call, { keepMs }, eventOptions)
  return Object.freeze({ kind: 'event', name, payload, keepMs })
}

export function isEvent(value: unknown): value is EventDefinition {
  return (value as EventDefinition | null | undefined)?.kind === 'event'
}

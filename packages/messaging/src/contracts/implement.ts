import { NodosumError } from '@nodosum/kernel'
import type { PayloadCodec } from '@nodosum/kernel/codec'
import { isThenable } from '@nodosum/kernel/internal'
import { type CallOptions, described } from '@nodosum/kernel/options/internal'
import { validateOutgoing } from '../base/declared-fields.ts'
import { DeclaredFailure, inputRefused, invalid } from '../base/failure.ts'
import { type ClusterLimits, checkJobOptions, workerOptions } from '../base/job-options.ts'
import {
  type InputOf,
  type OutputOf,
  type Schema,
  type ValidationResult,
  validate,
} from '../base/standard-schema.ts'
import { isKeyedState } from '../base/state-brand.ts'
import { ContractError, declarationOf, isContractError } from './contract-error.ts'
import type {
  Definition,
  EventDefinition,
  MessageDefinition,
  RequestDefinition,
  StreamingDefinition,
} from './definitions.ts'
import type { MethodHandler, RequestHandler } from './handler.ts'
import { callHandler, HandlerContext, type MessageContext } from './handler-context.ts'
import type { JobAttempt, JobContext } from './job-context.ts'
import { isJob, type JobDefinition } from './job-definition.ts'
import { KeyedQueue } from './keyed-queue.ts'
import type { Definitions, MethodName, MethodOf, TopicMethod } from './method.ts'
import type { Subscribers } from './subscribers.ts'

const implementOptions: CallOptions = new Map([
  ...workerOptions,
  ['state', { takes: 'the result of keyedState()', accepts: isKeyedState }],
])

/** The type of a method's handler. The handler receives the input as parsed by its schema. */
export type HandlerOf<D> =
  D extends RequestDefinition<infer In, infer Out, infer _Errors>
    ? (input: OutputOf<In>, context: MessageContext) => InputOf<Out> | Promise<InputOf<Out>>
    : D extends StreamingDefinition<infer In, infer Item, infer _Errors>
      ? (input: OutputOf<In>, context: MessageContext) => AsyncIterable<InputOf<Item>>
      : D extends JobDefinition<infer Payload, infer Result, infer Progress>
        ? (
            payload: OutputOf<Payload>,
            context: JobContext<InputOf<Progress>>,
          ) => InputOf<Result> | Promise<InputOf<Result>>
        : D extends MessageDefinition<infer Payload>
          ? (payload: OutputOf<Payload>, context: MessageContext) => void | Promise<void>
          : never

/** A handler for every method but the topics. */
export type HandlersOf<Methods extends Definitions> = {
  readonly [Name in keyof Methods as Methods[Name]['kind'] extends 'topic'
    ? never
    : Name]: HandlerOf<Methods[Name]>
}

const brand: symbol = Symbol.for('nodosum.implementation')

/** The handlers of an application, ready to be registered. */
export interface Implementation {
  readonly application: string
  readonly limits?:
    | (ClusterLimits & {
        /** Overrides the option `layers.messaging.handlerConcurrencyMax` for this application. */
        readonly handlerConcurrencyMax?: number | undefined
        /** The application's state per key, from `keyedState`. */
        readonly state?: object | undefined
      })
    | undefined
  /** @internal */
  readonly methods: ReadonlyMap<string, MethodHandler>
  /** @internal */
  readonly topics: readonly string[]
}

/** Whether a value was returned by a contract's `implement`. */
export function isImplementation(value: unknown): value is Implementation {
  return typeof value === 'object' && value !== null && brand in value
}

/** What a value was validated for, as errors name it. */
export type Subject = MethodName | EventDefinition

type AnyMethod = MethodOf<Definition>

/** @throws `CONFIG_INVALID`, listing every problem with the handlers */
export function implementation(
  application: string,
  declared: Readonly<Record<string, AnyMethod | TopicMethod>>,
  handlers: unknown,
  limits?: Implementation['limits'],
): Implementation {
  checkJobOptions(`${application}.implement(handlers, limits)`, limits, implementOptions)
  const where = `${application}.implement(handlers)`
  if (typeof handlers !== 'object' || handlers === null) {
    throw invalid(
      `${where} expects an object with a handler for each method, not ${described(handlers)}`,
    )
  }
  const given = handlers as Readonly<Record<string, unknown>>
  const problems: string[] = []
  const methods: Record<string, AnyMethod> = {}
  const topics: string[] = []
  for (const [name, method] of Object.entries(declared)) {
    if (method.kind === 'topic') topics.push(name)
    else methods[name] = method
  }
  for (const name of Object.keys(methods)) {
    const handler = given[name]
    if (handler === undefined) problems.push(`${name} has no handler`)
    else if (typeof handler !== 'function') {
      problems.push(`${name} is ${described(handler)}, not a function`)
    }
  }
  for (const name of Object.keys(given)) {
    // Ignore properties that are not functions.
    if (typeof given[name] === 'function' && !Object.hasOwn(methods, name))
      problems.push(
        topics.includes(name)
          ? `${name} is a topic: use node.subscribe()`
          : `the contract has no method ${name}`,
      )
  }
  if (problems.length > 0) throw invalid(`${where}: ${problems.join('; ')}`)
  const all = Object.entries(methods).map(([name, method]): [string, MethodHandler] => [
    name,
    wrapHandler(method, (given[name] as RequestHandler).bind(handlers)),
  ])
  const made: Implementation = {
    application,
    methods: new Map(all),
    topics,
    ...(limits && { limits }),
  }
  Object.defineProperty(made, brand, { value: true })
  return Object.freeze(made)
}

function wrapHandler(method: AnyMethod, handler: RequestHandler): MethodHandler {
  if (method.kind === 'request')
    return { kind: 'request', handle: wrapRequestHandler(method, handler) }
  if (method.kind === 'message' && isJob(method)) {
    const run: RequestHandler = (payload, context) =>
      (context as JobAttempt).run(method, () => handler(payload, context))
    return {
      kind: 'message',
      handle: wrapMessageHandler(method, run),
      payload: method.payload,
      expectedDurationMs: method.expectedDurationMs,
      isJob: true,
      keepMs: method.keepMs,
      on: method.on?.name,
    }
  }
  if (method.kind === 'message')
    return {
      kind: 'message',
      handle: wrapMessageHandler(method, handler),
      payload: method.payload,
      expectedDurationMs: method.expectedDurationMs,
      hasGuarantee: method.guarantee !== undefined,
    }
  return {
    kind: 'streaming',
    open: async (payload, context) => {
      const validation = await validate(method.input, payload, 'input')
      const input = unwrapInput(validation, method, 'input')
      const open = (): AsyncIterator<unknown> => iteratorOf(method, handler(input, context))
      const { middleware } = context as HandlerContext
      return middleware ? middleware.stream(open, input, context as HandlerContext) : open()
    },
    check: (item, codec) => validateOutput(method.item, item, 'item', method, codec),
    failure: (error, codec) => toDeclaredFailure(method, error, codec),
  }
}

function iteratorOf(method: MethodName, items: unknown): AsyncIterator<unknown> {
  const iterator = (items as AsyncIterable<unknown> | undefined)?.[Symbol.asyncIterator]?.()
  if (iterator !== undefined) return iterator
  const what = `the handler of ${method.application}.${method.name} returned ${described(items)}`
  throw invalid(`${what}: write it as async *${method.name}(input, context) { yield … }`)
}

/**
 * Validates the input, runs the handler and validates its reply. If any step is async, the reply is encoded
 * as soon as it is available, because the handler may reuse the object for its next reply.
 */
function wrapRequestHandler(
  method: AnyMethod & { kind: 'request' },
  handler: RequestHandler,
): RequestHandler {
  const { input, output } = method
  const run = (validation: ValidationResult, context: MessageContext, isLate: boolean): unknown => {
    const value = unwrapInput(validation, method, 'input')
    const codec = HandlerContext.codecOf(context)
    let result: unknown
    try {
      result = callHandler('request', handler, value, context)
    } catch (error) {
      throw toDeclaredFailure(method, error, codec)
    }
    if (!isThenable(result)) {
      const reply = validateOutput(output, result, 'reply', method, codec)
      return isLate ? encodeReply(reply, codec) : reply
    }
    return result.then(
      (later) => encodeReply(validateOutput(output, later, 'reply', method, codec), codec),
      (error: unknown) => {
        throw toDeclaredFailure(method, error, codec)
      },
    )
  }
  return (payload, context) => {
    const validation = validate(input, payload, 'input')
    if (!(validation instanceof Promise)) return run(validation, context, false)
    return validation.then((later) => run(later, context, true))
  }
}

function encodeReply(reply: unknown, codec: PayloadCodec): unknown {
  return reply instanceof Promise ? reply : codec.take(reply, 'reply')
}

/** Validates the payload and runs the handler, preserving message order. */
function wrapMessageHandler(
  method: AnyMethod & { kind: 'message' },
  handler: RequestHandler,
): RequestHandler {
  const queue = new KeyedQueue()
  const run = (validation: ValidationResult, context: MessageContext): unknown =>
    callHandler('message', handler, unwrapInput(validation, method, 'payload'), context)
  return (payload, context) => {
    const validation = validate(method.payload, payload, 'payload')
    if (!(validation instanceof Promise) && queue.isEmpty) return run(validation, context)
    return queue.run(`${context.lane}/${context.from}`, validation, (later) => run(later, context))
  }
}

/** Returns the schema's output. @throws `ReadyFailure` */
function unwrapInput(validation: ValidationResult, method: AnyMethod, root: string): unknown {
  if (validation.issues === null) return validation.value
  throw inputRefused(formatIssues(method, root, validation.issues), validation.issues)
}

/**
 * Validates an outgoing value and returns its declared fields, ready to be encoded. If the schema is async,
 * returns a promise of a snapshot.
 */
export function validateOutput(
  schema: Schema,
  value: unknown,
  root: string,
  method: Subject,
  codec: PayloadCodec,
): unknown {
  const validation = validateOutgoing(codec, schema, value, root)
  if (validation instanceof Promise) return validation.then((later) => unwrap(method, root, later))
  const declared = unwrap(method, root, validation)
  // A promise is no payload, and must not be taken for that of an async schema. Encoding refuses it.
  return declared instanceof Promise ? codec.take(declared, root) : declared
}

/** Returns the value of a validation. @throws `PAYLOAD_INVALID` */
export function unwrap(method: Subject, root: string, validation: ValidationResult): unknown {
  if (validation.issues === null) return validation.value
  throw payloadInvalid(method, root, validation.issues)
}

export function payloadInvalid(
  method: Subject,
  root: string,
  issues: readonly string[],
): NodosumError {
  const message = formatIssues(method, root, issues)
  return new NodosumError('ERR_NODOSUM_PAYLOAD_INVALID', message, { details: { issues } })
}

/** Do not reword: `errorFields` matches "does not fit" to redact the issues from logs. */
function formatIssues(method: Subject, root: string, issues: readonly string[]): string {
  const name =
    'application' in method ? `${method.application}.${method.name}` : `the event ${method.name}`
  return `${root} does not fit ${name}: ${issues.join('; ')}`
}

/** Converts a declared error with valid data to a `DeclaredFailure`. Undeclared errors pass through. */
function toDeclaredFailure(method: AnyMethod, error: unknown, codec: PayloadCodec): unknown {
  if (method.kind === 'message' || !(error instanceof ContractError)) return error
  const { code, message } = error
  const schema = Object.hasOwn(method.errors, code) ? method.errors[code] : undefined
  if (schema === undefined) return error
  const isOwn = isContractError(error as unknown, method)
  const passed = declarationOf(error)
  // Another method's error needs the same schema object, because a code such as NOT_FOUND may mean something else there.
  if (!isOwn && passed?.schema !== schema) return error
  const data = isOwn ? error.data : passed?.data
  try {
    const checked = validateOutput(schema, data, `${code} data`, method, codec)
    return new DeclaredFailure(code, message, checked)
  } catch (invalidData) {
    return invalidData
  }
}

/** Checks the arguments of `node.implement`. @throws `CONFIG_INVALID` */
export function checkImplementations(
  given: readonly unknown[],
  isImplemented: (id: string) => boolean,
  subscribers: Subscribers,
): void {
  const seen = new Set<string>()
  for (const one of given) {
    if (!isImplementation(one))
      throw invalid(
        `node.implement takes the results of contract.implement({ … }), not ${described(one)}`,
      )
    if (seen.has(one.application) || isImplemented(one.application))
      throw invalid(`contract ${one.application} is already implemented on this node`)
    subscribers.checkListed(one.application, one.methods)
    seen.add(one.application)
  }
}

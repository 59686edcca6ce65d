import { isNodosumError } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import { withBoundTransaction } from '../base/bind-transaction.ts'
import { checkContractCall } from '../base/call-checks.ts'
import { copiedOptions, copiedTarget } from '../base/copied-options.ts'
import { validateOutgoing } from '../base/declared-fields.ts'
import { declaredCause } from '../base/failure.ts'
import { type Schema, type ValidationResult, validate } from '../base/standard-schema.ts'
import type { JobTicket } from '../base/stored-call.ts'
import type { Target } from '../base/target.ts'
import { ContractError, withDeclaration } from '../contracts/contract-error.ts'
import { ownOptionsOf, withGuarantee } from '../contracts/declared-guarantee.ts'
import type { ErrorSchemas } from '../contracts/definitions.ts'
import {
  type EnqueueCalls,
  type Enqueued,
  type EnqueueOptions,
  enqueuedOf,
  parseEnqueue,
  ticketOf,
} from '../contracts/enqueue-call.ts'
import { enqueueMany, enqueueManyCall, type PreparedJob } from '../contracts/enqueue-many.ts'
import { payloadInvalid, type Subject, unwrap } from '../contracts/implement.ts'
import { isJob } from '../contracts/job-definition.ts'
import type {
  MessageMethod,
  MethodName,
  RequestMethod,
  StreamingMethod,
} from '../contracts/method.ts'
import type { Subscribers } from '../contracts/subscribers.ts'
import type {
  TypedCalls,
  TypedRequestOptions,
  TypedSendOptions,
  TypedStreamOptions,
} from '../contracts/typed-calls.ts'
import type { Environment } from '../environment/environment.ts'
import type { RequestContract, Waiting } from '../request/request-call.ts'
import type { StreamCall } from '../request/stream-call.ts'
import type { Application } from './application.ts'
import { emitCall, emitter } from './emit.ts'
import type { Lane } from './lane.ts'

/** The default target: any ready member, chosen again for each attempt. */
const anyTarget: Target = { kind: 'any', key: null }

/**
 * Creates the typed calls of one node.
 *
 * Schemas may validate synchronously or asynchronously. With a synchronous schema, a call is sent before the
 * method returns, so calls keep their order.
 */
export function contractCalls(
  environment: Pick<
    Environment,
    'codec' | 'outbox' | 'scheduler' | 'waits' | 'outgoing' | 'options'
  >,
  application: (id: string) => Application,
  subscribers: Subscribers,
): TypedCalls & EnqueueCalls {
  const { codec, outbox, scheduler, waits, outgoing } = environment
  const contracts = new WeakMap<RequestMethod, RequestContract>()

  /** Validates a received value. @throws `PAYLOAD_INVALID`, as a rejection if the schema is async */
  function check(
    method: MethodName,
    schema: Schema,
    value: unknown,
    root: string,
    waiting: Waiting,
  ): unknown {
    const validation = validate(schema, value, root)
    if (!(validation instanceof Promise)) return unwrap(method, root, validation)
    return awaitValidation(method, root, validation, waiting)
  }

  /** Resolves with a snapshot of what is sent of a value. */
  async function capture(
    method: MethodName,
    schema: Schema,
    value: unknown,
    root: string,
    waiting: Waiting,
  ): Promise<EncodedPayload> {
    const validation = validateOutgoing(codec, schema, value, root)
    if (!(validation instanceof Promise)) return codec.take(unwrap(method, root, validation), root)
    return (await awaitValidation(method, root, validation, waiting)) as EncodedPayload
  }

  async function awaitValidation(
    method: Subject,
    root: string,
    validation: Promise<ValidationResult>,
    { leftMs, signal }: Waiting,
  ): Promise<unknown> {
    try {
      return unwrap(method, root, await waits.during(validation, leftMs, signal))
    } catch (error) {
      if (!isNodosumError(error, 'ERR_NODOSUM_NOT_CONNECTED')) throw error
      const issue = `${root}: validation timed out after ${Math.round(leftMs)} ms`
      throw payloadInvalid(method, root, [issue])
    }
  }

  /** Converts a remote error to a `ContractError` if the method declares it. */
  async function explain(
    method: MethodName & { readonly errors: ErrorSchemas },
    error: unknown,
    leftMs: number,
  ): Promise<unknown> {
    const declared = declaredCause(error)
    if (declared === null) return error
    const { code, data, message, node } = declared
    // The code may be unknown here, because the peer may run another version of the contract.
    const schema = Object.hasOwn(method.errors, code) ? method.errors[code] : undefined
    if (schema === undefined) return error
    try {
      const waiting = { leftMs, signal: undefined }
      const value = codec.decode(data.bytes, data.cbor)
      const checked = await check(method, schema, value, `${code} data`, waiting)
      const origin = { application: method.application, method: method.name, node }
      return withDeclaration(new ContractError(origin, code, checked, message), {
        schema,
        data: value,
      })
    } catch (invalidData) {
      return invalidData
    }
  }

  function newContract(method: RequestMethod): RequestContract {
    const contract: RequestContract = {
      idempotent: method.idempotent,
      read: (reply, waiting) => check(method, method.output, reply, 'reply', waiting),
      explain: (error, leftMs) => explain(method, error, leftMs),
    }
    contracts.set(method, contract)
    return contract
  }

  function request(
    method: RequestMethod,
    input: unknown,
    options?: TypedRequestOptions,
  ): Promise<unknown> {
    checkContractCall('request', method, options)
    const endpoint = application(method.application)
    const to = options?.to ?? anyTarget
    const contract = contracts.get(method) ?? newContract(method)
    const { name } = method
    const leftMs = options?.timeoutMs ?? endpoint.policy.settings.requestTimeoutMs
    const validation = validateOutgoing(codec, method.input, input, 'input')
    if (!(validation instanceof Promise))
      return endpoint.request(to, unwrap(method, 'input', validation), options, name, contract)
    const endMs = scheduler.nowMs() + leftMs
    const [target, copy] = [copiedTarget(to), copiedOptions(options)]
    const waiting = { leftMs, signal: options?.signal }
    return awaitValidation(method, 'input', validation, waiting).then((payload) => {
      const left = { ...copy, timeoutMs: Math.max(1, endMs - scheduler.nowMs()) }
      return endpoint.request(target, payload, left, name, contract)
    })
  }

  /** Creates `send` or `broadcast`. If the schema is async, the payload and options are copied up front. */
  function sender<Result>(
    name: 'send' | 'broadcast',
    deliver: (
      lane: Lane,
      payload: unknown,
      options: TypedSendOptions | undefined,
      method: string,
    ) => Promise<Result>,
  ): (
    method: MessageMethod,
    payload: unknown,
    options?: TypedSendOptions,
    ticket?: JobTicket,
    validated?: EncodedPayload,
  ) => Promise<Result> {
    return (method, payload, given, ticket, validated) => {
      try {
        const options = withGuarantee(method, given)
        checkContractCall(name, method, options)
        // The options of a job are a copy by now.
        if (name === 'send' && (ticket !== undefined || isJob(method)))
          Object.assign(options as object, { ticket: ticket ?? ticketOf(method) })
        if (options !== given) Object.assign(options as object, { ownOptions: ownOptionsOf(given) })
        const endpoint = application(method.application)
        const lane = options?.lane === undefined ? endpoint : endpoint.lane(options.lane)
        if (validated !== undefined) return deliver(lane, validated, options, method.name)
        const validation = validateOutgoing(codec, method.payload, payload, 'payload')
        if (!(validation instanceof Promise))
          return deliver(lane, unwrap(method, 'payload', validation), options, method.name)
        const leftMs = options?.timeoutMs ?? lane.policy.settings.sendTimeoutMs
        const waiting = { leftMs, signal: options?.signal }
        const captured = awaitValidation(method, 'payload', validation, waiting)
        const copy = copiedOptions(options)
        return withBoundTransaction(outbox.store, copy, (bound) =>
          captured.then((snapshot) => deliver(lane, snapshot, bound, method.name)),
        )
      } catch (error) {
        return Promise.reject(error as Error)
      }
    }
  }

  const send = sender('send', (lane, payload, options, method) =>
    lane.send(options?.to ?? anyTarget, payload, options, method),
  )

  const enqueue: EnqueueCalls['enqueue'] = async (method, payload, given) =>
    await storeJob(method, payload, parseEnqueue(method, given, scheduler.wallMs()))

  async function prepare(
    method: MessageMethod,
    payload: unknown,
    given: EnqueueOptions,
  ): Promise<PreparedJob> {
    const parsed = parseEnqueue(method, given, scheduler.wallMs(), enqueueManyCall)
    const leftMs = application(method.application).policy.settings.sendTimeoutMs
    const waiting = { leftMs, signal: undefined }
    const encoded = await capture(method, method.payload, payload, 'payload', waiting)
    return { bytes: encoded.bytes.length, store: () => storeJob(method, payload, parsed, encoded) }
  }

  async function storeJob(
    method: MessageMethod,
    payload: unknown,
    { options, ticket }: ReturnType<typeof parseEnqueue>,
    validated?: EncodedPayload,
  ): Promise<Enqueued> {
    const store = (changed: TypedSendOptions): Promise<unknown> =>
      send(method, payload, changed, ticket, validated)
    const call = {
      kind: 'send',
      application: method.application,
      method: method.name,
      payload,
    } as const
    return enqueuedOf(
      (await (outgoing?.run(call, options, store) ?? store(options))) as string,
      ticket,
    )
  }

  const emit = emitter({
    subscribers,
    outgoing,
    binder: () => outbox.store,
    encode: (event, payload) => {
      const validation = validateOutgoing(codec, event.payload, payload, 'payload')
      if (!(validation instanceof Promise))
        return codec.take(unwrap(event, 'payload', validation), 'payload')
      const waiting = { leftMs: environment.options.sendTimeoutMs, signal: undefined }
      return awaitValidation(event, 'payload', validation, waiting) as Promise<EncodedPayload>
    },
    store: async (job, given, emitted) => {
      const parsed = parseEnqueue(job, given, scheduler.wallMs(), emitCall)
      const ticket = { ...parsed.ticket, ...emitted.ticket }
      const messageId = await send(job, null, parsed.options, ticket, emitted.payload)
      return enqueuedOf(messageId as string, ticket)
    },
  })

  function stream(
    method: StreamingMethod,
    input: unknown,
    options?: TypedStreamOptions,
  ): StreamCall {
    checkContractCall('stream', method, options)
    const endpoint = application(method.application)
    const copied = copiedOptions(options) ?? {}
    const leftMs = copied.timeoutMs ?? endpoint.policy.settings.requestTimeoutMs
    const waiting = { leftMs, signal: copied.signal }
    const payload = capture(method, method.input, input, 'input', waiting)
    // Avoid an unhandled rejection. The first `next()` reports the error to the caller.
    payload.catch(() => undefined)
    return endpoint.stream({
      method: method.name,
      to: copied.to ?? anyTarget,
      options: copied,
      payload,
      check: async (item) => check(method, method.item, item, 'item', waiting),
      explain: (error) => explain(method, error, leftMs),
    })
  }

  return {
    // Not an async function, which would add microtask latency to every call.
    request: (method: RequestMethod, input: unknown, options?: TypedRequestOptions) => {
      try {
        return request(method, input, options)
      } catch (error) {
        return Promise.reject(error as Error)
      }
    },
    send: (method: MessageMethod, payload: unknown, options?: TypedSendOptions) =>
      send(method, payload, options),
    enqueue,
    enqueueMany: (...call) => enqueueMany({ scheduler, binder: outbox.store, prepare }, ...call),
    emit,
    broadcast: sender('broadcast', (lane, payload, options, method) =>
      lane.broadcast(payload, options, method),
    ),
    stream,
  } as TypedCalls & EnqueueCalls
}

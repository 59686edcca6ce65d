import { checkContractCall, checkRequest } from '../base/call-checks.ts'
import type { RequestOptions } from '../base/call-options.ts'
import { copiedOptions, copiedTarget } from '../base/copied-options.ts'
import { validateOutgoing } from '../base/declared-fields.ts'
import { declaredCause } from '../base/failure.ts'
import { withBoundTransaction } from '../base/outbox-port.ts'
import { type Schema, validate } from '../base/standard-schema.ts'
import type { Target } from '../base/target.ts'
import { ContractError, withDeclaration } from '../contracts/contract-error.ts'
import type { ErrorSchemas } from '../contracts/definitions.ts'
import { unwrap } from '../contracts/implement.ts'
import type {
  MessageMethod,
  MethodName,
  RequestMethod,
  StreamingMethod,
} from '../contracts/method.ts'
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
import { awaitValidation, captureOutgoing } from './checked-payload.ts'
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
  environment: Environment,
  application: (id: string) => Application,
): TypedCalls {
  const { codec, jobs, scheduler } = environment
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
    return awaitValidation(environment, method, root, validation, waiting)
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
    return awaitValidation(environment, method, 'input', validation, waiting).then((payload) => {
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
      method: MessageMethod,
    ) => Promise<Result>,
  ): (method: MessageMethod, payload: unknown, options?: TypedSendOptions) => Promise<Result> {
    return (method, payload, options) => {
      try {
        checkContractCall(name, method, options)
        const endpoint = application(method.application)
        const lane = options?.lane === undefined ? endpoint : endpoint.lane(options.lane)
        const validation = validateOutgoing(codec, method.payload, payload, 'payload')
        if (!(validation instanceof Promise))
          return deliver(lane, unwrap(method, 'payload', validation), options, method)
        const leftMs = options?.timeoutMs ?? lane.policy.settings.sendTimeoutMs
        const waiting = { leftMs, signal: options?.signal }
        const captured = awaitValidation(environment, method, 'payload', validation, waiting)
        const copy = copiedOptions(options)
        return withBoundTransaction(jobs.outbox.binder, copy, (bound) =>
          captured.then((snapshot) => deliver(lane, snapshot, bound, method)),
        )
      } catch (error) {
        return Promise.reject(error as Error)
      }
    }
  }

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
    const payload = Promise.try(
      captureOutgoing,
      environment,
      method,
      method.input,
      input,
      'input',
      waiting,
    )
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
    send: sender('send', (lane, payload, options, method) =>
      lane.send(options?.to ?? anyTarget, payload, options, method.name, method),
    ),
    broadcast: sender('broadcast', (lane, payload, options, method) =>
      lane.broadcast(payload, options, method.name, method),
    ),
    stream,
  } as TypedCalls
}

export interface NamedCall {
  readonly to: Target
  readonly payload: unknown
  readonly options?: RequestOptions
}

/**
 * Calls a method by name, for tools that do not have its contract. Only the receiver validates the payload.
 * Errors declared in the receiver's contract arrive as `ContractError`s.
 *
 * @param method null for the untyped handler
 */
export function requestByName(
  application: Application,
  method: string | null,
  { to, payload, options }: NamedCall,
  { codec }: Pick<Environment, 'codec'>,
): Promise<unknown> {
  checkRequest(to, options)
  const contract: RequestContract = {
    idempotent: false,
    isManual: true,
    read: (reply) => reply,
    explain: async (error) => {
      const declared = declaredCause(error)
      if (declared === null || method === null) return error
      const { code, data, message, node } = declared
      const origin = { application: application.id, method, node }
      return new ContractError(origin, code, codec.decode(data.bytes, data.cbor), message)
    },
  }
  return application.request(to, payload, options, method, contract)
}

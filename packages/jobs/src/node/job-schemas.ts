/** Applies a contract's schemas and options for the engine, which does not know contracts. */

import type { EncodedPayload, PayloadCodec } from '@nodosum/kernel/codec'
import { neverExpiresInMs } from '@nodosum/kernel/internal'
import {
  type Emitted,
  type EnqueueOptions,
  type Environment,
  type JobMethod,
  type MessageMethod,
  ownOptionsOf,
  parseEnqueue,
  type Schema,
  type StoredCall,
  ticketOf,
  unwrap,
  validate,
  validateOutput,
  withGuarantee,
} from '@nodosum/messaging/internal'
import type { CheckValue } from '../attempts/ports.ts'
import { encodeValue } from '../records/job-values.ts'
import type { DurableMessage } from './job-envelope.ts'
import { durableMessage } from './job-envelope.ts'
import type { JobSchemas } from './ports.ts'
import { formatStoredCall } from './stored-json.ts'

interface JobSchemasDependencies extends Pick<Environment, 'options' | 'scheduler'> {
  readonly codec: PayloadCodec
  sender(): StoredCall['sender']
}

export type BuiltJob = DurableMessage & { readonly expiresInMs: number }

/**
 * Builds a job that does not pass through a lane before it is stored. Returns a promise only if the schema does.
 *
 * @param emitted for the job of an event, whose payload has been validated
 */
export function buildJob(
  { codec, options: defaults, scheduler, sender }: JobSchemasDependencies,
  call: string,
  method: MessageMethod,
  payload: unknown,
  given: EnqueueOptions | undefined,
  emitted?: Emitted,
): BuiltJob | Promise<BuiltJob> {
  const parsed = parseEnqueue(method, given, scheduler.wallMs(), call)
  const options = {
    ...withGuarantee(method, parsed.options),
    ticket: emitted ? { ...parsed.ticket, ...emitted.ticket } : parsed.ticket,
    ownOptions: ownOptionsOf(parsed.options),
  }
  const lane = {
    application: method.application,
    name: options.lane ?? 'default',
    class: 'interactive',
  } as const
  const build = (encoded: EncodedPayload): BuiltJob => {
    const to = options.to ?? { kind: 'any', key: null }
    const job = durableMessage(lane, defaults, encoded, options, method.name, to)
    return { ...job, call: { ...job.call, sender: sender() } }
  }
  if (emitted !== undefined) return build(emitted.payload)
  const declared = validateOutput(method.payload, payload, 'payload', method, codec)
  return declared instanceof Promise ? declared.then(build) : build(codec.take(declared, 'payload'))
}

export const checkValue: CheckValue = (declared, part, value, codec) => {
  const method = declared as JobMethod
  return validateOutput(method[part] as Schema, value, part, method, codec)
}

export function jobSchemas(dependencies: JobSchemasDependencies): JobSchemas {
  return {
    currentOptions: (method: MessageMethod) => {
      const { deliveriesMax, expiresInMs = neverExpiresInMs } = dependencies.options
      return {
        method: method.name,
        declared: method.job ?? {},
        defaults: { deliveriesMax, expiresInMs },
        features: ticketOf(method)?.features,
      }
    },
    parse: async (method, part, value) => {
      const schema = method[part] as Schema | undefined
      return schema && unwrap(method, part, await validate(schema, value, part))
    },
    formatEnvelope: formatStoredCall,
    template: async (name, method, payload, options) => {
      const job = await buildJob(dependencies, name, method as MessageMethod, payload, options)
      const { codec } = dependencies
      const text = encodeValue(
        codec,
        codec.decode(job.payload, job.call.cbor),
        "a schedule's payload",
      )
      return { envelope: formatStoredCall(job.call), payload: text, expiresInMs: job.expiresInMs }
    },
  }
}

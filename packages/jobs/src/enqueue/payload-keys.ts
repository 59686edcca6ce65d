/** Reads the group and the ordering key that a job takes from its payload. Every way in does so before it builds the job. */

import type { Logger } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import type { CallOption } from '@nodosum/kernel/options/internal'
import type { JobMethod, MessageMethod } from '@nodosum/messaging'
import { payloadInvalid, unwrap, type ValidationResult } from '@nodosum/messaging/internal'
import { type CheckedOptions, enqueueOptions } from './new-job.ts'

type PayloadKeys = Pick<CheckedOptions, 'group' | 'orderingKey'>

export interface PayloadParser {
  /** Returns what a handler will get. It returns a promise only if the schema does. */
  parse(
    method: MessageMethod,
    payload: EncodedPayload,
  ): ValidationResult | Promise<ValidationResult>
}

const sources = [
  ['group', 'groupBy'],
  ['orderingKey', 'orderingKeyBy'],
] as const

/**
 * Returns the options of a call with the keys of the payload, at once unless the schema is async.
 *
 * @param isEmit the field then overrides the option, because an emitter knows less than its subscriber
 * @throws `PAYLOAD_INVALID` if a field is no valid key. The job would otherwise lose its order or its limit
 */
export function withPayloadKeys<Options extends PayloadKeys>(
  parser: PayloadParser,
  method: MessageMethod | undefined,
  payload: EncodedPayload,
  options: Options,
  isEmit = false,
): Options | Promise<Options> {
  const fields = (method ?? {}) as Pick<JobMethod, 'groupBy' | 'orderingKeyBy'>
  if (fields.groupBy === undefined && fields.orderingKeyBy === undefined) return options
  const declared = method as MessageMethod
  const chosen = sources.filter(
    ([name, by]) => fields[by] !== undefined && (isEmit || options[name] === undefined),
  )
  const withKeys = (parsed: unknown): Options => ({
    ...options,
    ...Object.fromEntries(
      chosen.map((source) => [source[0], keyOf(declared, source, fields[source[1]], parsed)]),
    ),
  })
  if (chosen.every(([, by]) => fields[by] === null)) return withKeys(null)
  const read = (validation: ValidationResult): Options =>
    withKeys(unwrap(declared, 'payload', validation))
  const validation = parser.parse(declared, payload)
  return validation instanceof Promise ? validation.then(read) : read(validation)
}

const warned = new WeakSet<MessageMethod>()

/** Call it for a job without a group. That may be intended, but is more often a forgotten or misspelt `groupBy`. */
export function warnOfUnusedRate(logger: Logger, declared: MessageMethod): void {
  if (declared.job?.groupRate === undefined || warned.has(declared)) return
  warned.add(declared)
  const { application, name: method, groupBy } = declared as JobMethod
  const remedy = groupBy ? `its payload has no ${groupBy}` : 'set groupBy, or pass the option group'
  logger.warn(
    { event: 'job.rate_unused', application, method },
    `a job of ${application}.${method} has no group, so its groupRate does not apply: ${remedy}`,
  )
}

function keyOf(
  method: MessageMethod,
  [name, by]: (typeof sources)[number],
  field: string | null | undefined,
  payload: unknown,
): string | undefined {
  const value: unknown = field ? Object(payload)[field] : undefined
  if (value === undefined || value === null) return undefined
  const key = Number.isFinite(value) ? String(value) : value
  const { accepts, takes } = enqueueOptions.get(name) as CallOption
  if (accepts(key)) return key as string
  const issue = `payload.${field}: as the field of ${by}, it must be a number or ${takes}`
  throw payloadInvalid(method, 'payload', [issue])
}
